package main

import (
	"regexp"
	"sync"
	"time"

	"batonmq/e2e/wire"
)

const (
	tickEvery  = 250 * time.Millisecond
	timeLimit  = 120 * time.Second
	maxReasons = 20
)

var digits = regexp.MustCompile(`\d+`)

type tick struct {
	Event   string `json:"event"`
	Mode    string `json:"mode"`
	Acked   int    `json:"acked"`
	Failed  int    `json:"failed"`
	PauseMs int64  `json:"pauseMs"`
	QuietMs int64  `json:"quietMs"`
}

type failure struct {
	Event string `json:"event"`
	Mode  string `json:"mode"`
	Why   string `json:"why"`
}

type sums struct {
	Event      string `json:"event"`
	Mode       string `json:"mode"`
	Acked      int    `json:"acked"`
	Failed     int    `json:"failed"`
	Lost       int    `json:"lost"`
	Disordered int    `json:"disordered"`
	Repeated   int    `json:"repeated"`
}

// numbers is a set of small integers.
type numbers []bool

func (set numbers) has(number int) bool {
	return number < len(set) && set[number]
}

func (set *numbers) add(number int) {
	for number >= len(*set) {
		*set = append(*set, make([]bool, number+1)...)
	}
	(*set)[number] = true
}

// tracker tracks the messages of one producer. It emits the same events as Tracker.java.
type tracker struct {
	sync.Mutex
	mode         string
	acked, got   numbers
	late         []int // came after a later one of its goroutine
	reasons      map[string]bool
	lastAck      []time.Time
	lastConsumed []int
	lastMessage  time.Time
	now          tick
	all          sums
}

func newTracker(mode string, threads int) *tracker {
	t := &tracker{
		mode: mode, reasons: map[string]bool{},
		lastAck: make([]time.Time, threads), lastConsumed: make([]int, threads),
		now: tick{Event: "tick", Mode: mode}, all: sums{Event: "end", Mode: mode},
	}
	go t.ticking()
	return t
}

func (t *tracker) acknowledged(number int) {
	t.Lock()
	defer t.Unlock()
	thread := number % len(t.lastAck)
	t.now.PauseMs = max(t.now.PauseMs, since(t.lastAck[thread]))
	t.lastAck[thread] = time.Now()
	t.now.Acked++
	t.all.Acked++
	t.acked.add(number)
}

func (t *tracker) failed(why string) {
	t.Lock()
	defer t.Unlock()
	t.now.Failed++
	t.all.Failed++
	reason := digits.ReplaceAllString(why, "N")
	if len(t.reasons) < maxReasons && !t.reasons[reason] {
		t.reasons[reason] = true
		wire.Emit(failure{"failed", t.mode, why})
	}
}

func (t *tracker) consumed(number int) {
	t.Lock()
	defer t.Unlock()
	t.now.QuietMs = max(t.now.QuietMs, since(t.lastMessage))
	t.lastMessage = time.Now()
	if t.got.has(number) {
		t.all.Repeated++
		return
	}
	t.got.add(number)
	thread := number % len(t.lastConsumed)
	if number < t.lastConsumed[thread] {
		t.late = append(t.late, number)
	}
	t.lastConsumed[thread] = max(number, t.lastConsumed[thread])
}

// end waits until all acknowledged messages are consumed and emits the totals.
func (t *tracker) end() {
	for end := time.Now().Add(timeLimit); t.missing() > 0 && time.Now().Before(end); {
		time.Sleep(100 * time.Millisecond)
	}
	t.all.Lost = t.missing()
	t.Lock()
	defer t.Unlock()
	for _, number := range t.late {
		// A failed send may be stored at any time, or never.
		if t.acked.has(number) {
			t.all.Disordered++
		}
	}
	wire.Emit(t.all)
}

func (t *tracker) missing() int {
	t.Lock()
	defer t.Unlock()
	missing := 0
	for number, isIn := range t.acked {
		if isIn && !t.got.has(number) {
			missing++
		}
	}
	return missing
}

func (t *tracker) ticking() {
	for range time.Tick(tickEvery) {
		t.Lock()
		for _, last := range t.lastAck {
			t.now.PauseMs = max(t.now.PauseMs, since(last))
		}
		t.now.QuietMs = max(t.now.QuietMs, since(t.lastMessage))
		wire.Emit(t.now)
		t.now = tick{Event: "tick", Mode: t.mode}
		t.Unlock()
	}
}

// since is 0 before the first one.
func since(last time.Time) int64 {
	if last.IsZero() {
		return 0
	}
	return time.Since(last).Milliseconds()
}
