// One producer and one consumer of the official 5.x client for Go, without retries of their own, until standard input ends.
//
// Arguments and events: as java/grpc/batonmq/e2e/GrpcTraffic.java.
package main

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"batonmq/e2e/wire"

	rocketmq "github.com/apache/rocketmq-clients/golang/v5"
	"github.com/apache/rocketmq-clients/golang/v5/credentials"
)

const (
	pause     = 20 * time.Millisecond
	invisible = 20 * time.Second
	timeLimit = 30 * time.Second
	// Unlike the other official clients, this one returns an error when there is no message.
	messageNotFound = 40401
)

type numbered struct {
	Event string `json:"event"`
	N     int    `json:"n"`
	Ms    int64  `json:"ms"`
}

type failed struct {
	Event string `json:"event"`
	Call  string `json:"call"`
	Error string `json:"error"`
}

// traffic tracks the messages that were sent but not yet acknowledged.
type traffic struct {
	topic    string
	producer rocketmq.Producer
	consumer rocketmq.SimpleConsumer
	stopping atomic.Bool
	lock     sync.Mutex
	open     map[int]bool
	done     map[int]bool
}

func main() {
	options := wire.Arguments()
	config := func() *rocketmq.Config {
		return &rocketmq.Config{
			Endpoint:      options.Text("endpoint"),
			ConsumerGroup: options.Text("group"),
			Credentials:   &credentials.SessionCredentials{},
		}
	}
	topic := options.Text("topic")
	commit := &rocketmq.TransactionChecker{Check: func(*rocketmq.MessageView) rocketmq.TransactionResolution { return rocketmq.COMMIT }}
	producer, err := rocketmq.NewProducer(config(),
		rocketmq.WithTopics(topic), rocketmq.WithMaxAttempts(1), rocketmq.WithTransactionChecker(commit))
	must(err)
	consumer, err := rocketmq.NewSimpleConsumer(config(),
		rocketmq.WithSimpleAwaitDuration(5*time.Second),
		rocketmq.WithSimpleSubscriptionExpressions(map[string]*rocketmq.FilterExpression{topic: rocketmq.SUB_ALL}))
	must(err)
	for _, client := range []any{producer, consumer} {
		client.(interface{ SetRequestTimeout(time.Duration) }).SetRequestTimeout(timeLimit)
	}
	must(producer.Start())
	must(consumer.Start())

	one := &traffic{topic: topic, producer: producer, consumer: consumer, open: map[int]bool{}, done: map[int]bool{}}
	wire.Emit(failed{Event: "ready"})
	var working sync.WaitGroup
	working.Add(2)
	go func() { defer working.Done(); one.produce() }()
	go func() { defer working.Done(); one.consume() }()
	wire.AwaitStop()
	one.stopping.Store(true)
	working.Wait()
	wire.Emit(failed{Event: "done"})
}

func succeeded(call string, err error) bool {
	if err != nil {
		wire.Emit(failed{"failed", call, err.Error()})
	}
	return err == nil
}

func (one *traffic) produce() {
	for n := 0; !one.stopping.Load(); n++ {
		start := time.Now()
		if succeeded("send", one.send(n)) {
			one.lock.Lock()
			if !one.done[n] {
				one.open[n] = true
			}
			one.lock.Unlock()
			wire.Emit(numbered{"sent", n, time.Since(start).Milliseconds()})
		}
		time.Sleep(pause)
	}
}

// send takes every kind of message in turn.
func (one *traffic) send(n int) error {
	message := &rocketmq.Message{Topic: one.topic, Body: []byte(strconv.Itoa(n))}
	switch n % 4 {
	case 1:
		message.SetMessageGroup("g")
	case 2:
		message.SetDelayTimestamp(time.Now().Add(time.Second))
	case 3:
		transaction := one.producer.BeginTransaction()
		if _, err := one.producer.SendWithTransaction(context.Background(), message, transaction); err != nil {
			return err
		}
		return transaction.Commit()
	}
	_, err := one.producer.Send(context.Background(), message)
	return err
}

func (one *traffic) isOpen() bool {
	one.lock.Lock()
	defer one.lock.Unlock()
	return len(one.open) > 0
}

func (one *traffic) consume() {
	for !one.stopping.Load() || one.isOpen() {
		messages, err := one.consumer.Receive(context.Background(), 16, invisible)
		var status *rocketmq.ErrRpcStatus
		if errors.As(err, &status) && status.Code == messageNotFound {
			continue
		}
		succeeded("receive", err)
		for _, message := range messages {
			n, err := strconv.Atoi(string(message.GetBody()))
			must(err)
			wire.Emit(numbered{Event: "received", N: n})
			if succeeded("ack", one.consumer.Ack(context.Background(), message)) {
				one.lock.Lock()
				one.done[n] = true
				delete(one.open, n)
				one.lock.Unlock()
			}
		}
	}
}

func must(err error) {
	if err != nil {
		wire.Fail(err)
	}
}
