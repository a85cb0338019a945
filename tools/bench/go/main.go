// Runs timed rounds against Kafka or NATS JetStream, for tools/bench/comparison.
//
//	load kafka|nats ADDRESS,ADDRESS,ADDRESS
//
// Each line of standard input is a command as JSON, and is answered by one line with the event "result".
package main

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	replicas   = 3
	retryPause = 10 * time.Millisecond
)

// A system has one topic at a time. Servers are identified by the index of their address.
type system interface {
	create(topic string, queues int) error
	// leader returns the leader of the first queue, or an error unless all replicas are in sync.
	leader() (int, error)
	// connect replaces the client for send and read.
	connect(c command) error
	// send returns when count messages have been acknowledged.
	send(body []byte, count int) error
	// read consumes the topic, which has count messages, from its start.
	read(count int) error
	remove() error
}

type command struct {
	Action, Topic                                     string
	Queues, Server, Bytes, Lanes, Count, Ms, LingerMs int
	MaxOperations                                     int64
	IsFailover                                        bool
}

type result struct {
	Event     string    `json:"event"`
	Error     string    `json:"error,omitempty"`
	Leader    int       `json:"leader"`
	Messages  int       `json:"messages"`
	Seconds   float64   `json:"seconds"`
	Latencies []float32 `json:"latencies"`
}

func main() {
	addresses := strings.Split(os.Args[2], ",")
	target := map[string]system{"kafka": &kafka{addresses: addresses}, "nats": &jetStream{addresses: addresses}}[os.Args[1]]
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for input.More() {
		var c command
		if err := input.Decode(&c); err != nil {
			panic(err)
		}
		r, err := execute(target, c)
		if err != nil {
			r.Error = err.Error()
		}
		r.Event = "result"
		if err := output.Encode(r); err != nil {
			panic(err)
		}
	}
}

func execute(target system, c command) (result, error) {
	switch c.Action {
	case "create":
		return result{}, target.create(c.Topic, c.Queues)
	case "leader":
		leader, err := target.leader()
		return result{Leader: leader}, err
	case "connect":
		return result{}, target.connect(c)
	case "send":
		body := make([]byte, c.Bytes)
		rand.Read(body)
		return closedLoop(c, func() error { return target.send(body, c.Count) })
	case "read":
		return closedLoop(c, func() error { return target.read(c.Count) })
	case "remove":
		return result{}, target.remove()
	}
	return result{}, fmt.Errorf("unknown action %q", c.Action)
}

// closedLoop repeats the operation in each lane until c.Ms have passed or c.MaxOperations (if set) have begun.
// In a failover, an operation is repeated until it succeeds.
func closedLoop(c command, operation func() error) (result, error) {
	var lanes sync.WaitGroup
	var begun atomic.Int64
	latencies, failures := make([][]float32, c.Lanes), make([]error, c.Lanes)
	began := time.Now()
	end := began.Add(time.Duration(c.Ms) * time.Millisecond)
	for lane := range c.Lanes {
		lanes.Go(func() {
			for since := began; since.Before(end) && (c.MaxOperations == 0 || begun.Add(1) <= c.MaxOperations); {
				for err := operation(); err != nil; err = operation() {
					if !c.IsFailover {
						failures[lane] = err
						return
					}
					time.Sleep(retryPause)
				}
				now := time.Now()
				latencies[lane] = append(latencies[lane], float32(now.Sub(since).Seconds()*1000))
				since = now
			}
		})
	}
	lanes.Wait()
	all := slices.Concat(latencies...)
	return result{Messages: len(all) * c.Count, Seconds: time.Since(began).Seconds(), Latencies: all}, errors.Join(failures...)
}
