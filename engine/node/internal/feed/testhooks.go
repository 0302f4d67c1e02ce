package feed

import "context"

// The tests of whole nodes, in package node, reach into this package through these methods. Nothing else calls them.

// TestingIsRelaying reports whether the watchers get their records from the relay.
func (rl *Relay) TestingIsRelaying() bool { return rl.watchers.hasBegun() }

// TestingKeepsRecords reports whether this node keeps its latest records for some relay.
func (rl *Relay) TestingKeepsRecords() bool { return rl.tails.kept.Load() }

// TestingKeepRecords has this node keep its latest records, as if some relay had asked.
func (rl *Relay) TestingKeepRecords() { rl.tails.keepRecords() }

// TestingServeRecords answers a relay that asks for a group's records from a position on.
func (rl *Relay) TestingServeRecords(ctx context.Context, id int, from uint64) (*recordsAnswer, error) {
	return rl.serveRecords(ctx, &recordsRequest{Group: uint64(id), From: from})
}

// TestingRewind makes the watchers expect a group's record from so many positions earlier.
func (s *Watchers) TestingRewind(id int, positions uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.next[id] -= positions
}
