// Every kind of producer and consumer of the unmodified Go client, side by side. Each of kinds has a topic of its name after prefix, a
// producer that sends the numbers 0 .. count-1 to it one after the other, each until it is acknowledged, and a consumer.
//
// Arguments and events are those of java/programs/batonmq/e2e/EveryKind.java.
package main

import (
	"strings"
	"sync"
	"time"

	"batonmq/e2e/wire"

	"github.com/apache/rocketmq-client-go/v2/primitive"
)

type event struct {
	Event string `json:"event"`
	Kind  string `json:"kind,omitempty"`
	N     int    `json:"n"`
	Queue int    `json:"queue"`
	Why   string `json:"why,omitempty"`
}

type kind struct {
	begin   func(names target) (send, error)
	consume func(names target, taken taken) error
}

// The topic and consumer group of one client type.
type target struct {
	nameServers []string
	topic       string
}

type send func(message *primitive.Message, number int) error
type taken func(message *primitive.MessageExt)

var kinds = map[string]kind{
	"SYNC":          {plain, push},
	"ASYNC":         {async, pull},
	"BATCH":         {batch, pull},
	"ORDERED":       {ordered, orderly},
	"DELAYED":       {delayed, push},
	"TRANSACTIONAL": {transactional, push},
	"REQUEST":       {request, replying},
	"BROADCAST":     {plain, broadcasting},
	"FILTERED":      {plain, bySQL},
}

func main() {
	options := wire.Arguments()
	var sending sync.WaitGroup
	for _, name := range strings.Split(options.Text("kinds"), ",") {
		names := target{strings.Split(options.Text("namesrv"), ";"), options.Text("prefix") + name}
		err := kinds[name].consume(names, func(message *primitive.MessageExt) {
			if number := wire.NumberOf(message.Body); number >= 0 {
				wire.Emit(event{Event: "consumed", Kind: name, N: number, Queue: message.Queue.QueueId})
			}
		})
		if err != nil {
			wire.Fail(err)
		}
		send, err := kinds[name].begin(names)
		if err != nil {
			wire.Fail(err)
		}
		sending.Add(1)
		go func() {
			defer sending.Done()
			sendAll(name, names.topic, send, options.Number("count", 1), options.Number("rate", 10))
		}()
	}
	wire.Emit(event{Event: "ready"})
	go func() {
		sending.Wait()
		wire.Emit(event{Event: "sent"})
	}()
	wire.AwaitStop()
	wire.Emit(event{Event: "done"})
}

func sendAll(name, topic string, send send, count, rate int) {
	for number := 0; number < count; number++ {
		for {
			message := primitive.NewMessage(topic, wire.Body(number, 64))
			message.WithProperty("parity", []string{"even", "odd"}[number%2])
			err := send(message, number)
			if err == nil {
				break
			}
			wire.Emit(event{Event: "rejected", Kind: name, N: number, Why: err.Error()})
			time.Sleep(50 * time.Millisecond)
		}
		wire.Emit(event{Event: "acked", Kind: name, N: number})
		time.Sleep(time.Second / time.Duration(rate))
	}
}
