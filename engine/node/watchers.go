package node

import (
	"context"
	"runtime"
	"sync"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
)

// watchers passes outgoing records to subscribers as they are applied. It never blocks a
// group: a subscriber that falls behind loses records and is told how many.
type watchers struct {
	mu  sync.Mutex // guards what follows
	all map[*watcher]struct{}
}

type watcher struct {
	ch   chan connectors.Watched
	lost int
}

// watchBuffer is how many records a watcher may be behind before it loses some.
const watchBuffer = 4096

// addWatcher subscribes until ctx ends, then closes the channel.
func (s *watchers) addWatcher(ctx context.Context) <-chan connectors.Watched {
	w := &watcher{ch: make(chan connectors.Watched, watchBuffer)}
	s.mu.Lock()
	if s.all == nil {
		s.all = map[*watcher]struct{}{}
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

// publishRecords runs on the groups' apply goroutines. It lets the watchers run before the entry's
// rows are stored: waking another thread for them would take longer.
func (s *watchers) publishRecords(records []*operators.Record) {
	if s.sendRecords(records) {
		runtime.Gosched()
	}
}

func (s *watchers) sendRecords(records []*operators.Record) (watched bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for w := range s.all {
		for _, r := range records {
			select {
			case w.ch <- connectors.Watched{Record: r, Lost: w.lost}:
				w.lost = 0
			default:
				w.lost++
			}
		}
	}
	return len(s.all) > 0
}
