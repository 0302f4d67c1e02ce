package bench

import (
	"sync"
	"time"

	"anabranch.dev/state"
)

// moveMeter records when decisions became visible and when shards were moving.
type moveMeter struct {
	mu       sync.Mutex // guards what follows
	at       []time.Time
	records  []uint8
	decided  int
	released int64
	spans    map[state.Shard][]span
}

// MoveTimes holds the results of [Move], in microseconds.
type MoveTimes struct {
	Groups    int  `json:"groups"`
	Moves     int  `json:"moves"`
	CalledOff int  `json:"called_off"`
	Took      Gaps `json:"took_us"` // as the node reports it
	// Visible is the time from when an order is due until its decision is visible.
	Visible MoveVisible `json:"visible_us"`
	Longest MovePause   `json:"longest_pause_us"`
	// Cancelled counts cancelled orders, whose keys have a second record.
	Cancelled int64 `json:"cancelled"`
}

// MoveVisible are the latencies of orders before the moves and during them.
type MoveVisible struct {
	Before Latency `json:"before"`
	During Latency `json:"during"`
}

// MovePause is the longest that an order waited for its visible decision.
type MovePause struct {
	All float64 `json:"all"`
	// Moving covers only orders whose own shard was moving while they waited.
	Moving       float64 `json:"moving"`
	MovingOrders int     `json:"moving_orders"`
}

// span is the interval [from, to).
type span struct{ from, to time.Time }

func newMoveMeter() *moveMeter { return &moveMeter{spans: map[state.Shard][]span{}} }

// recordDecision notes a record of order n and reports whether it is the first.
func (m *moveMeter) recordDecision(n int, at time.Time) (first bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for n >= len(m.at) {
		m.at = append(m.at, make([]time.Time, n+1)...)
		m.records = append(m.records, make([]uint8, len(m.at)-len(m.records))...)
	}
	m.records[n] = min(m.records[n], 254) + 1
	switch m.records[n] {
	case 1:
		m.at[n] = at
		m.decided++
	case 2:
		m.released++
	}
	return m.records[n] == 1
}

// countOrders returns how many orders have a record, and how many have several.
func (m *moveMeter) countOrders() (decided int, more int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.decided, m.released
}

func (m *moveMeter) recordMove(s state.Shard, from, to time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.spans[s] = append(m.spans[s], span{from, to})
}

// fillReport summarises the latency of orders due before the moves, during them, and overall.
func (m *moveMeter) fillReport(r *MoveTimes, due func(n int) time.Time, before, during span, sharding state.Sharding) {
	m.mu.Lock()
	defer m.mu.Unlock()
	calm, moving := newHistogram(), newHistogram()
	var all, own time.Duration
	for n, at := range m.at {
		if at.IsZero() {
			continue // lost, or never produced
		}
		from := due(n)
		pause := at.Sub(from)
		switch {
		case before.contains(from):
			recordDuration(calm, pause)
		case during.contains(from):
			recordDuration(moving, pause)
		}
		all = max(all, pause)
		for _, s := range m.spans[sharding.ShardOf(orderID(n), true)] {
			if from.Before(s.to) && at.After(s.from) {
				own = max(own, pause)
				r.Longest.MovingOrders++
				break
			}
		}
	}
	r.Visible = MoveVisible{Before: latencyOf(calm), During: latencyOf(moving)}
	r.Longest.All, r.Longest.Moving, r.Cancelled = toMicros(all), toMicros(own), m.released
}

func (s span) contains(t time.Time) bool { return !t.Before(s.from) && t.Before(s.to) }
