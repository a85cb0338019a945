package main

import (
	"context"
	"time"

	rocketmq "github.com/apache/rocketmq-client-go/v2"
	"github.com/apache/rocketmq-client-go/v2/consumer"
	"github.com/apache/rocketmq-client-go/v2/primitive"
)

func (names target) options(more ...consumer.Option) []consumer.Option {
	return append([]consumer.Option{
		consumer.WithNameServer(names.nameServers),
		consumer.WithGroupName(names.topic),
		consumer.WithInstance(names.topic),
		consumer.WithConsumeFromWhere(consumer.ConsumeFromFirstOffset),
	}, more...)
}

// Messages that are not acknowledged are redelivered.
func (names target) push(selector consumer.MessageSelector, take func(*primitive.MessageExt) error, more ...consumer.Option) error {
	client, err := rocketmq.NewPushConsumer(names.options(more...)...)
	if err != nil {
		return err
	}
	err = client.Subscribe(names.topic, selector, func(_ context.Context, messages ...*primitive.MessageExt) (consumer.ConsumeResult, error) {
		for _, message := range messages {
			if err := take(message); err != nil {
				return consumer.ConsumeRetryLater, err
			}
		}
		return consumer.ConsumeSuccess, nil
	})
	if err != nil {
		return err
	}
	return client.Start()
}

func always(taken taken) func(*primitive.MessageExt) error {
	return func(message *primitive.MessageExt) error {
		taken(message)
		return nil
	}
}

func push(names target, taken taken) error {
	return names.push(consumer.MessageSelector{}, always(taken))
}

func orderly(names target, taken taken) error {
	return names.push(consumer.MessageSelector{}, always(taken), consumer.WithConsumerOrder(true))
}

func broadcasting(names target, taken taken) error {
	return names.push(consumer.MessageSelector{}, always(taken), consumer.WithConsumerModel(consumer.BroadCasting))
}

// Filters for even numbers.
func bySQL(names target, taken taken) error {
	return names.push(consumer.MessageSelector{Type: consumer.SQL92, Expression: "parity = 'even'"}, always(taken))
}

func pull(names target, taken taken) error {
	client, err := rocketmq.NewPullConsumer(names.options()...)
	if err != nil {
		return err
	}
	if err := client.Subscribe(names.topic, consumer.MessageSelector{Type: consumer.TAG, Expression: "*"}); err != nil {
		return err
	}
	if err := client.Start(); err != nil {
		return err
	}
	go func() {
		for {
			request, err := client.Poll(context.Background(), time.Second)
			if err != nil {
				continue // nothing new
			}
			for _, message := range request.GetMsgList() {
				taken(message)
			}
			client.ACK(context.Background(), request, consumer.ConsumeSuccess)
		}
	}()
	return nil
}

func replying(names target, taken taken) error {
	replier, err := target{names.nameServers, names.topic + "-replies"}.producer()
	if err != nil {
		return err
	}
	return names.push(consumer.MessageSelector{}, func(message *primitive.MessageExt) error {
		reply, err := consumer.CreateReplyMessage(message, message.Body)
		if err != nil {
			return err
		}
		reply.Body = message.Body // the client has taken it for properties
		if err := acknowledged(replier.SendSync(context.Background(), reply)); err != nil {
			return err
		}
		taken(message)
		return nil
	})
}
