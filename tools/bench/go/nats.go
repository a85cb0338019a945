package main

import (
	"context"
	"fmt"
	"strconv"
	"sync/atomic"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// prefetch is about as many messages of 1 KB as Kafka's client fetches from eight partitions.
const prefetch = 8000

// jetStream uses one stream with a subject per queue, as a replica group has one log for all its queues.
type jetStream struct {
	addresses []string
	stream    string
	subjects  []string
	client    jetstream.JetStream
	sends     atomic.Int64
}

func (j *jetStream) create(topic string, queues int) error {
	j.stream, j.subjects = topic, make([]string, queues)
	for i := range j.subjects {
		j.subjects[i] = fmt.Sprintf("%s.%d", topic, i)
	}
	if err := j.connect(command{}); err != nil {
		return err
	}
	_, err := j.client.CreateStream(context.Background(), jetstream.StreamConfig{Name: topic, Subjects: j.subjects, Replicas: replicas})
	return err
}

func (j *jetStream) leader() (int, error) {
	stream, err := j.client.Stream(context.Background(), j.stream)
	if err != nil {
		return 0, err
	}
	cluster := stream.CachedInfo().Cluster
	current := 1
	for _, replica := range cluster.Replicas {
		if replica.Current {
			current++
		}
	}
	if current != replicas {
		return 0, fmt.Errorf("expected %d current replicas, found %d", replicas, current)
	}
	return strconv.Atoi(cluster.Leader)
}

func (j *jetStream) connect(c command) error {
	if j.client != nil {
		j.client.Conn().Close()
	}
	connection, err := nats.Connect(j.addresses[c.Server])
	if err != nil {
		return err
	}
	j.client, err = jetstream.New(connection)
	return err
}

// send pipelines a batch. The client combines the writes of concurrent calls.
func (j *jetStream) send(body []byte, count int) (err error) {
	subject := j.subjects[int(j.sends.Add(1))%len(j.subjects)]
	if count == 1 {
		_, err = j.client.Publish(context.Background(), subject, body)
		return err
	}
	acks := make([]jetstream.PubAckFuture, count)
	for i := range acks {
		if acks[i], err = j.client.PublishAsync(subject, body); err != nil {
			return err
		}
	}
	for _, ack := range acks {
		select {
		case <-ack.Ok():
		case err = <-ack.Err():
			return err
		}
	}
	return nil
}

// read uses an ordered consumer, which needs no acknowledgements.
func (j *jetStream) read(count int) error {
	consumer, err := j.client.OrderedConsumer(context.Background(), j.stream, jetstream.OrderedConsumerConfig{})
	if err != nil {
		return err
	}
	messages, err := consumer.Messages(jetstream.PullMaxMessages(prefetch))
	if err != nil {
		return err
	}
	defer messages.Stop()
	for range count {
		if _, err := messages.Next(); err != nil {
			return err
		}
	}
	return nil
}

func (j *jetStream) remove() error {
	return j.client.DeleteStream(context.Background(), j.stream)
}
