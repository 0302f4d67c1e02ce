package group

import (
	"context"
	"time"

	"github.com/hashicorp/raft"
)

// blockage replaces a leader whose heartbeats reach the followers, but whose entries don't. A wrong MTU has this
// effect. Raft would keep that leader, and could not transfer the leadership, because no follower can catch up.
//
// Followers with slow disks stop commits too, but a new leader would not help then. So the leader asks the followers
// where their logs end. A follower that responds is not busy with entries, because one goroutine handles both.
type blockage struct {
	cfg       *Config
	failure   *failure
	consensus *consensus
}

// blockedChecks is how many checks in a row, Config.Timeout apart, must find the same blocked state.
const blockedChecks = 3

// replicationState changes whenever replication makes progress.
type replicationState struct {
	term, commit uint64
	logEnds      uint64 // the sum over the followers that have responded
}

// logEnd is the index of a follower's last entry.
type logEnd struct {
	follower raft.ServerID
	index    uint64
}

func (b *blockage) watchCommits(ctx context.Context) {
	c := b.consensus
	var previous replicationState
	var awaited uint64 // the end of the leader's log at the previous check
	blocked := 0
	for range receiveAll(ctx, b.failure, time.Tick(b.cfg.Timeout)) {
		current := replicationState{term: c.raft.CurrentTerm(), commit: c.CommitIndex()}
		isOverdue := current.commit < awaited && c.leadsOthers()
		awaited = c.transport.lastIndex()
		var successor raft.ServerID
		if isOverdue {
			successor, current.logEnds = b.findSuccessor(ctx)
		}
		if successor == "" || current != previous {
			blocked = 0
		}
		previous = current
		if blocked++; blocked == blockedChecks {
			blocked = 0
			b.startElection(successor)
		}
	}
}

// findSuccessor returns the follower with the longest log, or "" if too few followers respond to elect it. The leader
// will not vote for a shorter log than its own.
func (b *blockage) findSuccessor(ctx context.Context) (successor raft.ServerID, sumOfEnds uint64) {
	ends := b.fetchLogEnds(ctx)
	if len(ends) <= len(b.consensus.listVoters())/2 {
		return "", 0
	}
	longest := ends[0]
	for _, end := range ends {
		sumOfEnds += end.index
		if end.index > longest.index {
			longest = end
		}
	}
	return longest.follower, sumOfEnds
}

// fetchLogEnds returns the log ends of the voters that respond within Config.Timeout.
func (b *blockage) fetchLogEnds(ctx context.Context) (ends []logEnd) {
	t, followers := b.consensus.transport, b.consensus.responsiveVoters()
	responses := make(chan logEnd, len(followers))
	for _, s := range followers {
		t.serving.Go(func() {
			// Raft rejects a request of term 0 without any effect, and its response has the follower's last index.
			q := &raft.AppendEntriesRequest{RPCHeader: newRPCHeader(b.cfg.Replica)}
			var a raft.AppendEntriesResponse
			if string(s.ID) != b.cfg.Replica && t.NetworkTransport.AppendEntries(s.ID, s.Address, q, &a) == nil {
				responses <- logEnd{s.ID, a.LastLog}
			}
		})
	}
	ctx, cancel := context.WithTimeout(ctx, b.cfg.Timeout)
	defer cancel()
	for range followers {
		end, err := receiveOne(ctx, b.failure, responses)
		if err != nil {
			break
		}
		ends = append(ends, end)
	}
	return ends
}

func (b *blockage) startElection(successor raft.ServerID) {
	b.cfg.Log.Warn("heartbeats reach the followers, but entries don't; asking a follower to take over; "+
		"check the MTU of this node's network", "follower", successor)
	b.consensus.transport.serving.Go(func() {
		if err := b.consensus.requestElection(successor); err != nil {
			b.cfg.Log.Warn("follower not asked to take over", "follower", successor, "err", err)
		}
	})
}
