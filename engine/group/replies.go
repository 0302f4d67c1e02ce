package group

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// replies routes the outcomes of commands and controls to the callers that wait for them.
// It never blocks the apply goroutine, and takes no other lock under its own.
type replies struct {
	mu      sync.Mutex // guards what follows
	waiting map[replyKey][]*waiter
	count   int
	max     int
}

type replyKey struct {
	control    bool
	source, id string
}

// waiter is one caller. Its channel is never blocked on: a command has at most
// two replies, its outcome and its answer.
type waiter struct {
	key   replyKey
	shard state.Shard // of the event's primary key, or noShard
	ch    chan reply
}

const noShard = state.Shard(1<<16 - 1)

type reply struct {
	core.Reply
	index   uint64
	lost    bool  // the leadership ended or the shard left: the outcome is unknown
	refused error // why it was never proposed
}

// requester says who makes a request.
type requester uint8

const (
	byClient requester = iota
	// byMover is exempt from the limit: clients that wait for a moving shard must not block
	// its move. The mover takes one step per shard at a time.
	byMover
)

// addWaiter registers a caller, or returns nil when there are too many.
func (r *replies) addWaiter(key replyKey, shard state.Shard, by requester) *waiter {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.count >= r.max && by != byMover {
		return nil
	}
	w := &waiter{key: key, shard: shard, ch: make(chan reply, 4)}
	if r.waiting == nil {
		r.waiting = map[replyKey][]*waiter{}
	}
	r.waiting[key] = append(r.waiting[key], w)
	r.count++
	return w
}

func (r *replies) removeWaiter(w *waiter) {
	r.mu.Lock()
	defer r.mu.Unlock()
	list := r.waiting[w.key]
	if i := slices.Index(list, w); i >= 0 {
		r.count--
		list = slices.Delete(list, i, i+1)
	}
	if len(list) == 0 {
		delete(r.waiting, w.key)
		return
	}
	r.waiting[w.key] = list
}

// publishOutput hands out an entry's replies. The core gives none for a skip, which has
// succeeded once its entry is applied and the halt is gone.
func (r *replies) publishOutput(out *core.Output, entry *core.Entry) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.waiting) == 0 {
		return
	}
	for _, c := range out.Replies {
		key := replyKey{source: c.Source, id: c.ID}
		if c.ControlReply(c.ID) {
			key = replyKey{control: true, id: c.ID}
		}
		r.sendLocked(key, reply{Reply: c, index: out.Index})
	}
	for i := range entry.Items {
		k := entry.Items[i].Control
		if k == nil || k.Kind != core.ControlSkip {
			continue
		}
		if h := out.Halt; h == nil || h.Index != k.Index || h.Message != k.Message {
			r.sendLocked(replyKey{control: true, id: k.ID}, reply{Reply: core.Reply{ID: k.ID, Outcome: core.OutcomeApplied}, index: out.Index})
		}
	}
}

func (r *replies) sendLocked(key replyKey, v reply) {
	for _, w := range r.waiting[key] {
		w.sendReply(v)
	}
}

func (w *waiter) sendReply(v reply) {
	select {
	case w.ch <- v:
	default: // the caller has all it can use
	}
}

// abandonShard tells the waiters of a shard that has left that their outcome is unknown.
func (r *replies) abandonShard(s state.Shard) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, list := range r.waiting {
		for _, w := range list {
			if w.shard == s {
				w.sendReply(reply{lost: true})
			}
		}
	}
}

// abandonAll tells all waiters that their outcome is unknown.
func (r *replies) abandonAll() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for key := range r.waiting {
		r.sendLocked(key, reply{lost: true})
	}
}

func (w *waiter) sendRefusal(why error) { w.sendReply(reply{refused: why}) }

func (w *waiter) awaitReply(ctx context.Context) (reply, error) {
	select {
	case <-ctx.Done():
		return reply{}, fmt.Errorf("%w: %w", connectors.ErrUnknown, ctx.Err())
	case r := <-w.ch:
		switch {
		case r.lost:
			return reply{}, connectors.ErrUnknown
		case r.refused != nil:
			return reply{}, r.refused
		}
		return r, nil
	}
}
