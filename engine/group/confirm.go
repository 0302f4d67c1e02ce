package group

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/planted"
)

// leaderChecks confirms for linearizable reads that this replica still leads. Waiting reads
// share one check, but a read only uses a check that began after it arrived. The queries
// of a [connectors.BeginRead] all arrived at that call.
type leaderChecks struct {
	consensus *consensus

	mu   sync.Mutex   // guards what follows
	next *leaderCheck // not begun yet
	busy bool         // runChecks is running
	last *leaderCheck // the latest that has succeeded
}

type leaderCheck struct {
	done  chan struct{}
	began time.Time // only its monotonic reading counts
	term  uint64
	err   error
}

// awaitCheck returns a term in which this replica certainly led after the read began. Of the checks that have
// ended, it uses only one of the term that the caller leads in.
func (v *leaderChecks) awaitCheck(ctx context.Context, leads uint64) (term uint64, err error) {
	start, hasStart := connectors.FindReadStart(ctx)
	v.mu.Lock()
	if hasStart && v.last != nil && v.last.term == leads && v.last.began.After(start) {
		v.mu.Unlock()
		return leads, ctx.Err()
	}
	if v.next == nil {
		v.next = &leaderCheck{done: make(chan struct{})}
	}
	check := v.next
	if !v.busy {
		v.busy = true
		v.consensus.tasks.Go(v.runChecks)
	}
	v.mu.Unlock()
	select {
	case <-ctx.Done():
		return 0, ctx.Err()
	case <-check.done:
		return check.term, check.err
	}
}

// runChecks runs checks until no read waits for one.
func (v *leaderChecks) runChecks() {
	for {
		v.mu.Lock()
		check := v.next
		v.next, v.busy = nil, check != nil
		v.mu.Unlock()
		if check == nil {
			return
		}
		check.began = time.Now()
		check.term, check.err = v.consensus.confirmLeader()
		if check.err == nil {
			v.mu.Lock()
			v.last = check
			v.mu.Unlock()
		}
		close(check.done)
	}
}

// confirmLeader repeats Raft's check, which sends heartbeats at once, until a majority has
// answered requests that were sent after the call began.
func (c *consensus) confirmLeader() (term uint64, err error) {
	term = c.raft.CurrentTerm()
	round := c.transport.confirmations.beginRound()
	for {
		if err := c.raft.VerifyLeader().Error(); err != nil {
			return 0, fmt.Errorf("%w: %w", connectors.ErrUnavailable, err)
		}
		if term != c.raft.CurrentTerm() {
			return 0, fmt.Errorf("%w: %w", connectors.ErrUnavailable, errLeadershipLost)
		}
		if planted.Is("group: late answers count for a check of the leadership") ||
			c.transport.confirmations.hasMajority(c.listVoters(), raft.ServerID(c.cfg.Replica), term, round) {
			return term, nil
		}
	}
}

// confirmations counts followers' responses by the round in which the request was sent.
//
// Raft's own check accepts any response that arrives after the check began, even a delayed
// one. Its sender may by then follow a newer leader, which has acknowledged newer writes.
type confirmations struct {
	mu      sync.Mutex // guards what follows
	round   uint64
	replies map[raft.ServerID]confirmation // the newest of each replica
}

// confirmation says that a replica followed the leader of a term after a round had begun.
type confirmation struct{ term, round uint64 }

func (c *confirmations) beginRound() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.round++
	return c.round
}

func (c *confirmations) currentRound() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.round
}

func (c *confirmations) recordResponse(replica raft.ServerID, term, round uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.replies == nil {
		c.replies = map[raft.ServerID]confirmation{}
	}
	if old := c.replies[replica]; term > old.term || term == old.term && round > old.round {
		c.replies[replica] = confirmation{term, round}
	}
}

// hasMajority reports whether most voters, always counting own, confirmed a term in a round
// or later.
func (c *confirmations) hasMajority(voters []raft.Server, own raft.ServerID, term, round uint64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := 0
	for _, v := range voters {
		if r := c.replies[v.ID]; v.ID == own || r.term == term && r.round >= round {
			n++
		}
	}
	return n > len(voters)/2
}
