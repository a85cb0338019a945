// Sends every kind of message with the official 5.x client for Go, and consumes them, until its standard input ends.
//
// Arguments and events: as java/grpc/batonmq/e2e/GrpcClient.java.
package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"batonmq/e2e/wire"

	rocketmq "github.com/apache/rocketmq-clients/golang/v5"
	"github.com/apache/rocketmq-clients/golang/v5/credentials"
)

var topics = []string{"orders", "steps", "later", "payments"}

type event struct {
	Event   string `json:"event"`
	Body    string `json:"body,omitempty"`
	Attempt int32  `json:"attempt,omitempty"`
}

type sender struct {
	producer rocketmq.Producer
	suffix   string
}

func main() {
	options := wire.Arguments()
	suffix := options.Text("suffix")
	config := func() *rocketmq.Config {
		return &rocketmq.Config{
			Endpoint:      options.Text("endpoint"),
			ConsumerGroup: options.Text("group"),
			Credentials:   &credentials.SessionCredentials{},
		}
	}
	var seen sync.Map
	subscriptions := map[string]*rocketmq.FilterExpression{}
	own := []string{}
	for _, topic := range topics {
		subscriptions[topic+suffix] = rocketmq.SUB_ALL
		own = append(own, topic+suffix)
	}
	consumer, err := rocketmq.NewPushConsumer(config(),
		rocketmq.WithPushAwaitDuration(5*time.Second),
		rocketmq.WithPushSubscriptionExpressions(subscriptions),
		rocketmq.WithPushMessageListener(&rocketmq.FuncMessageListener{Consume: func(message *rocketmq.MessageView) rocketmq.ConsumerResult {
			body, attempt := string(message.GetBody()), message.GetDeliveryAttempt()
			wire.Emit(event{"received", body, attempt})
			seen.Store(body, true)
			if slowMs := options.Number("slowMs", 0); body == "in 2 s" && slowMs > 0 {
				time.Sleep(time.Duration(slowMs) * time.Millisecond)
				wire.Emit(event{Event: "handled"})
			}
			if body == "rejected once" && attempt == 1 {
				return rocketmq.FAILURE
			}
			return rocketmq.SUCCESS
		}}))
	must(err)
	producer, err := rocketmq.NewProducer(config(),
		rocketmq.WithTopics(own...),
		rocketmq.WithTransactionChecker(&rocketmq.TransactionChecker{Check: func(message *rocketmq.MessageView) rocketmq.TransactionResolution {
			wire.Emit(event{Event: "asked", Body: string(message.GetBody())})
			if string(message.GetBody()) == "forgotten" {
				return rocketmq.COMMIT
			}
			return rocketmq.UNKNOWN
		}}))
	must(err)
	must(consumer.Start())
	must(producer.Start())

	send := sender{producer, suffix}
	for !hasAll(&seen) {
		send.message("orders", "begin orders", func(*rocketmq.Message) {})
		send.message("steps", "begin steps", inGroup("first"))
		send.message("later", "begin later", after(0))
		must(send.transaction("begin payments").Commit())
		time.Sleep(500 * time.Millisecond)
	}
	wire.Emit(event{Event: "ready"})
	send.message("orders", "rejected once", func(*rocketmq.Message) {})
	for n := 0; n < 5; n++ {
		send.message("steps", fmt.Sprintf("step %d", n), inGroup("g"))
	}
	send.message("later", "in 2 s", after(2*time.Second))
	must(send.transaction("paid").Commit())
	must(send.transaction("rolled back").RollBack())
	send.transaction("forgotten")
	wire.Emit(event{Event: "sent"})
	wire.AwaitStop()
}

func hasAll(seen *sync.Map) bool {
	for _, topic := range topics {
		if _, found := seen.Load("begin " + topic); !found {
			return false
		}
	}
	return true
}

func inGroup(name string) func(*rocketmq.Message) {
	return func(message *rocketmq.Message) { message.SetMessageGroup(name) }
}

func after(delay time.Duration) func(*rocketmq.Message) {
	return func(message *rocketmq.Message) { message.SetDelayTimestamp(time.Now().Add(delay)) }
}

func (send sender) message(topic, body string, with func(*rocketmq.Message)) {
	message := &rocketmq.Message{Topic: topic + send.suffix, Body: []byte(body)}
	with(message)
	_, err := send.producer.Send(context.Background(), message)
	must(err)
}

func (send sender) transaction(body string) rocketmq.Transaction {
	transaction := send.producer.BeginTransaction()
	message := &rocketmq.Message{Topic: "payments" + send.suffix, Body: []byte(body)}
	_, err := send.producer.SendWithTransaction(context.Background(), message, transaction)
	must(err)
	return transaction
}

func must(err error) {
	if err != nil {
		wire.Fail(err)
	}
}
