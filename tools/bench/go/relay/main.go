// Forwards TCP connections, and delays their bytes in each direction. Unlike netem, it needs no privileges.
//
//	relay LISTEN_ADDRESS TARGET_ADDRESS DELAY
package main

import (
	"bytes"
	"log"
	"net"
	"os"
	"runtime"
	"syscall"
	"time"
)

const (
	chunkBytes = 256 << 10
	maxChunks  = 256
)

type chunk struct {
	data []byte
	due  time.Time
}

func main() {
	// A goroutine keeps its processor during Nanosleep, which must not delay the others.
	runtime.GOMAXPROCS(8)
	delay, err := time.ParseDuration(os.Args[3])
	exitOn(err)
	listener, err := net.Listen("tcp", os.Args[1])
	exitOn(err)
	for {
		client, err := listener.Accept()
		exitOn(err)
		server, err := net.Dial("tcp", os.Args[2])
		exitOn(err)
		go forward(client, server, delay)
		go forward(server, client, delay)
	}
}

func exitOn(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func forward(from, to net.Conn, delay time.Duration) {
	chunks := make(chan chunk, maxChunks)
	go func() {
		defer close(chunks)
		buffer := make([]byte, chunkBytes)
		for {
			size, err := from.Read(buffer)
			if err != nil {
				return
			}
			chunks <- chunk{bytes.Clone(buffer[:size]), time.Now().Add(delay)}
		}
	}()
	defer to.Close()
	for next := range chunks {
		// time.Sleep would round up to a millisecond.
		for left := time.Until(next.due); left > 0; left = time.Until(next.due) {
			duration := syscall.NsecToTimespec(left.Nanoseconds())
			syscall.Nanosleep(&duration, nil)
		}
		if _, err := to.Write(next.data); err != nil {
			from.Close()
		}
	}
}
