// A typical application with default settings: one ordered and one unordered producer/consumer pair. Four goroutines
// send sequentially without retrying; in ordered mode each has its own key.
//
// Ends when its standard input does, after the consumers have got what was acknowledged. Events: see tracker.go; ready.
package main

import (
	"context"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"batonmq/e2e/wire"

	rocketmq "github.com/apache/rocketmq-client-go/v2"
	"github.com/apache/rocketmq-client-go/v2/consumer"
	"github.com/apache/rocketmq-client-go/v2/primitive"
	"github.com/apache/rocketmq-client-go/v2/producer"
)

type signal struct {
	Event string `json:"event"`
}

type application struct {
	options wire.Options
	threads int
	stopped atomic.Bool
	sending sync.WaitGroup
}

func main() {
	options := wire.Arguments()
	app := &application{options: options, threads: options.Number("threads", 4)}
	unordered := newTracker("unordered", app.threads)
	ordered := newTracker("ordered", app.threads)
	app.consume(options.Text("topic"), unordered, false)
	app.consume(options.Text("orderedTopic"), ordered, true)
	app.produce(options.Text("topic"), unordered, producer.NewRoundRobinQueueSelector())
	app.produce(options.Text("orderedTopic"), ordered, producer.NewHashQueueSelector())
	wire.Emit(signal{"ready"})
	wire.AwaitStop()
	app.stopped.Store(true)
	app.sending.Wait()
	unordered.end()
	ordered.end()
}

func (app *application) nameServers() []string {
	return strings.Split(app.options.Text("namesrv"), ";")
}

func (app *application) produce(topic string, tracker *tracker, selector producer.QueueSelector) {
	client, err := rocketmq.NewProducer(
		producer.WithNameServer(app.nameServers()),
		producer.WithGroupName("shop-"+topic),
		producer.WithInstanceName("shop-"+topic),
		producer.WithQueueSelector(selector),
	)
	if err == nil {
		err = client.Start()
	}
	if err != nil {
		wire.Fail(err)
	}
	for thread := range app.threads {
		app.sending.Add(1)
		go func() {
			defer app.sending.Done()
			for number := thread; !app.stopped.Load(); number += app.threads {
				message := primitive.NewMessage(topic, wire.Body(number, 64)).WithShardingKey(strconv.Itoa(thread))
				result, err := client.SendSync(context.Background(), message)
				switch {
				case err != nil:
					tracker.failed(err.Error())
				case result.Status != primitive.SendOK:
					tracker.failed("status " + strconv.Itoa(int(result.Status)))
				default:
					tracker.acknowledged(number)
				}
			}
		}()
	}
}

func (app *application) consume(topic string, tracker *tracker, inOrder bool) {
	client, err := rocketmq.NewPushConsumer(
		consumer.WithNameServer(app.nameServers()),
		consumer.WithGroupName("billing-"+topic),
		consumer.WithInstance("billing-"+topic),
		consumer.WithConsumerOrder(inOrder),
		consumer.WithConsumeFromWhere(consumer.ConsumeFromFirstOffset),
	)
	if err != nil {
		wire.Fail(err)
	}
	err = client.Subscribe(topic, consumer.MessageSelector{}, func(_ context.Context, messages ...*primitive.MessageExt) (consumer.ConsumeResult, error) {
		for _, message := range messages {
			tracker.consumed(wire.NumberOf(message.Body))
		}
		return consumer.ConsumeSuccess, nil
	})
	if err == nil {
		err = client.Start()
	}
	if err != nil {
		wire.Fail(err)
	}
}
