package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// kafka uses a partition per queue. The client's defaults include acks=all, idempotence and sticky partitioning.
type kafka struct {
	addresses []string
	topic     string
	queues    int
	client    *kgo.Client
	isReading bool
}

// admin uses a new client, which has no cached metadata.
func (k *kafka) admin(use func(*kadm.Client) error) error {
	admin, err := kadm.NewOptClient(kgo.SeedBrokers(k.addresses...))
	if err != nil {
		return err
	}
	defer admin.Close()
	return use(admin)
}

func (k *kafka) create(topic string, queues int) error {
	k.topic, k.queues, k.isReading = topic, queues, false
	return k.admin(func(admin *kadm.Client) error {
		_, err := admin.CreateTopic(context.Background(), int32(queues), replicas, nil, topic)
		if errors.Is(err, kerr.TopicAlreadyExists) {
			return nil
		}
		return err
	})
}

func (k *kafka) leader() (leader int, err error) {
	err = k.admin(func(admin *kadm.Client) error {
		topics, err := admin.ListTopics(context.Background(), k.topic)
		if err != nil {
			return err
		}
		partitions := topics[k.topic].Partitions
		for id := range int32(k.queues) {
			if inSync := partitions[id].ISR; len(inSync) != replicas {
				return fmt.Errorf("expected all replicas of partition %d in sync, found %v", id, inSync)
			}
		}
		leader = int(partitions[0].Leader)
		return nil
	})
	return leader, err
}

func (k *kafka) connect(c command) (err error) {
	if k.client != nil {
		k.client.Close()
	}
	// Compression would only exploit that all messages have the same body.
	options := []kgo.Opt{kgo.SeedBrokers(k.addresses[c.Server]), kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.ProducerLinger(time.Duration(c.LingerMs) * time.Millisecond)}
	if c.IsFailover {
		// The 3 s of RocketMQ's client. With its defaults, this client waits for a hung broker long after the election.
		options = append(options, kgo.ProduceRequestTimeout(2*time.Second), kgo.RequestTimeoutOverhead(time.Second),
			kgo.MetadataMinAge(100*time.Millisecond))
	}
	k.client, err = kgo.NewClient(options...)
	return err
}

// send avoids ProduceSync, which cuts the linger time short. The client batches the records of concurrent calls.
func (k *kafka) send(body []byte, count int) (err error) {
	results := make(chan error, count)
	done := func(_ *kgo.Record, err error) { results <- err }
	for range count {
		k.client.Produce(context.Background(), &kgo.Record{Topic: k.topic, Value: body}, done)
	}
	for range count {
		err = errors.Join(err, <-results)
	}
	return err
}

func (k *kafka) read(count int) error {
	if !k.isReading {
		k.client.AddConsumeTopics(k.topic)
		k.isReading = true
	}
	for count > 0 {
		fetches := k.client.PollFetches(context.Background())
		if err := fetches.Err(); err != nil {
			return err
		}
		count -= fetches.NumRecords()
	}
	starts := map[int32]kgo.EpochOffset{}
	for id := range int32(k.queues) {
		starts[id] = kgo.EpochOffset{Epoch: -1}
	}
	k.client.SetOffsets(map[string]map[int32]kgo.EpochOffset{k.topic: starts})
	return nil
}

func (k *kafka) remove() error {
	k.client.Close()
	k.client = nil
	return k.admin(func(admin *kadm.Client) error {
		_, err := admin.DeleteTopic(context.Background(), k.topic)
		return err
	})
}
