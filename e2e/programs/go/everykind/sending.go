package main

import (
	"context"
	"errors"
	"strconv"
	"time"

	"batonmq/e2e/wire"

	rocketmq "github.com/apache/rocketmq-client-go/v2"
	"github.com/apache/rocketmq-client-go/v2/primitive"
	"github.com/apache/rocketmq-client-go/v2/producer"
)

const responseTimeout = 5 * time.Second

// One client per producer: with a shared client, transaction checks reach only one producer.
func (names target) sender() []producer.Option {
	name := names.topic + "-p"
	return []producer.Option{
		producer.WithNameServer(names.nameServers),
		producer.WithGroupName(name),
		producer.WithInstanceName(name),
	}
}

func (names target) producer(more ...producer.Option) (rocketmq.Producer, error) {
	client, err := rocketmq.NewProducer(append(names.sender(), more...)...)
	if err != nil {
		return nil, err
	}
	return client, client.Start()
}

func acknowledged(result *primitive.SendResult, err error) error {
	if err == nil && result.Status != primitive.SendOK {
		return errors.New("status " + strconv.Itoa(int(result.Status)))
	}
	return err
}

func plain(names target) (send, error) {
	client, err := names.producer()
	return func(message *primitive.Message, _ int) error {
		return acknowledged(client.SendSync(context.Background(), message))
	}, err
}

func async(names target) (send, error) {
	client, err := names.producer()
	return func(message *primitive.Message, _ int) error {
		outcome := make(chan error, 1)
		err := client.SendAsync(context.Background(), func(_ context.Context, result *primitive.SendResult, err error) {
			outcome <- acknowledged(result, err)
		}, message)
		if err != nil {
			return err
		}
		select {
		case err = <-outcome:
			return err
		case <-time.After(responseTimeout):
			return errors.New("no response")
		}
	}, err
}

// Batches the numbered message with two unnumbered ones.
func batch(names target) (send, error) {
	client, err := names.producer()
	return func(message *primitive.Message, _ int) error {
		beside := func() *primitive.Message { return primitive.NewMessage(names.topic, []byte("beside")) }
		return acknowledged(client.SendSync(context.Background(), message, beside(), beside()))
	}, err
}

type byNumber struct{}

func (byNumber) Select(message *primitive.Message, queues []*primitive.MessageQueue, _ string) *primitive.MessageQueue {
	return queues[wire.NumberOf(message.Body)%len(queues)]
}

func ordered(names target) (send, error) {
	client, err := names.producer(producer.WithQueueSelector(byNumber{}))
	return func(message *primitive.Message, _ int) error {
		return acknowledged(client.SendSync(context.Background(), message))
	}, err
}

func delayed(names target) (send, error) {
	client, err := names.producer()
	return func(message *primitive.Message, _ int) error {
		return acknowledged(client.SendSync(context.Background(), message.WithDelayTimeLevel(1)))
	}, err
}

// Commits every transaction, immediately or when checked.
type commits struct{}

func (commits) ExecuteLocalTransaction(message *primitive.Message) primitive.LocalTransactionState {
	if wire.NumberOf(message.Body)%2 == 0 {
		return primitive.CommitMessageState
	}
	return primitive.UnknowState
}

func (commits) CheckLocalTransaction(*primitive.MessageExt) primitive.LocalTransactionState {
	return primitive.CommitMessageState
}

func transactional(names target) (send, error) {
	client, err := rocketmq.NewTransactionProducer(commits{}, names.sender()...)
	if err != nil {
		return nil, err
	}
	return func(message *primitive.Message, _ int) error {
		result, err := client.SendMessageInTransaction(context.Background(), message)
		if err != nil {
			return err
		}
		return acknowledged(result.SendResult, nil)
	}, client.Start()
}

// A request succeeds if the reply has the same number.
func request(names target) (send, error) {
	client, err := names.producer()
	return func(message *primitive.Message, number int) error {
		reply, err := client.Request(context.Background(), responseTimeout, message)
		if err == nil && wire.NumberOf(reply.Body) != number {
			return errors.New("the reply does not match the request")
		}
		return err
	}, err
}
