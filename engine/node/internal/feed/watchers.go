package feed

import (
	"cmp"
	"context"
	"runtime"
	"sync"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
)

// Watchers passes outgoing records to subscribers. It never blocks a group: a subscriber that falls behind loses
// records and is told how many.
//
// The records come straight from this node's replicas or, while some node lacks some group, from the [Relay].
// A group numbers its records without gaps, so each is passed on once and a gap is counted, whoever supplies them.
type Watchers struct {
	tails *tails

	mu      sync.Mutex // guards what follows
	all     map[*watcher]struct{}
	next    []uint64 // by group, the position of the record that is due; 0 if that is not known
	relayed bool
	begun   bool // the relay has found where the groups are
}

// NewWatchers returns the watchers of a node with so many groups. Nobody is subscribed.
func NewWatchers(groups int) *Watchers {
	return &Watchers{tails: &tails{groups: make([]tail, groups)}, next: make([]uint64, groups)}
}

type watcher struct {
	ch   chan connectors.Watched
	lost int
}

// watchBuffer is how many records a watcher may be behind before it loses some.
const watchBuffer = 4096

// addWatcher subscribes until ctx ends, then closes the channel.
func (s *Watchers) addWatcher(ctx context.Context, relayed bool) <-chan connectors.Watched {
	w := &watcher{ch: make(chan connectors.Watched, watchBuffer)}
	s.mu.Lock()
	if len(s.all) == 0 && !s.begun {
		s.all, s.relayed = map[*watcher]struct{}{}, relayed
		clear(s.next)
	}
	s.all[w] = struct{}{}
	s.mu.Unlock()
	context.AfterFunc(ctx, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.all, w)
		close(w.ch) // nobody sends any more: senders hold the lock
	})
	return w.ch
}

func (s *Watchers) needsRelay(spread bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.all) > 0 && (spread || s.relayed)
}

func (s *Watchers) hasBegun() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.begun
}

// startAt sets the next position of a group, unless a record of it was passed on already.
func (s *Watchers) startAt(id int, next uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.next[id] = cmp.Or(s.next[id], next)
}

// beginRelay takes the next positions of the groups. A watch that began without the relay goes on from its own.
func (s *Watchers) beginRelay(next []uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id := 0; s.relayed && id < len(next); id++ {
		s.next[id] = cmp.Or(s.next[id], next[id])
	}
	s.relayed, s.begun = true, true
}

// endRelayIfIdle reports whether the last watcher has left. The next one then begins anew.
func (s *Watchers) endRelayIfIdle() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.begun = len(s.all) > 0
	return !s.begun
}

func (s *Watchers) nextOf(id int) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.next[id]
}

// NewPublisher returns the function that runs on a group's apply goroutine. It lets the watchers run before the entry's
// rows are stored: waking another thread for them would take longer.
func (s *Watchers) NewPublisher(id int) func([]*operators.Record) {
	return func(records []*operators.Record) {
		awaited := s.tails.appendRecords(id, records)
		s.mu.Lock()
		direct := len(s.all) > 0 && !s.relayed
		if direct {
			s.sendLocked(id, records)
		}
		s.mu.Unlock()
		if direct || awaited {
			runtime.Gosched()
		}
	}
}

// relayRecords passes on records, after those before a position were found to be gone.
func (s *Watchers) relayRecords(id int, from uint64, records []*operators.Record) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.begun {
		return
	}
	if s.next[id] == 0 { // no replica answered at the start, so any may have been missed. One is counted
		s.next[id] = max(from-1, 1)
	}
	s.skipLocked(id, from)
	s.sendLocked(id, records)
}

func (s *Watchers) sendLocked(id int, records []*operators.Record) {
	for _, r := range records {
		if r.Position >= s.next[id] {
			s.skipLocked(id, r.Position)
			s.offerLocked(r)
			s.next[id] = r.Position + 1
		}
	}
}

// skipLocked counts the records before a position as lost.
func (s *Watchers) skipLocked(id int, to uint64) {
	if next := s.next[id]; next != 0 && to > next {
		for w := range s.all {
			w.lost += int(to - next)
		}
		s.next[id] = to
	}
}

func (s *Watchers) offerLocked(r *operators.Record) {
	for w := range s.all {
		select {
		case w.ch <- connectors.Watched{Record: r, Lost: w.lost}:
			w.lost = 0
		default:
			w.lost++
		}
	}
}
