package node

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/countertest"
)

// wantWatched reads records until each name's total has come once for each of some rounds, and in order.
func wantWatched(t *testing.T, watched <-chan connectors.Watched, names, first, rounds int) {
	t.Helper()
	sums, positions, ctx := map[string]int64{}, map[uint64]uint64{}, patient(t)
	for range names * rounds {
		select {
		case w := <-watched:
			total := w.Record.Payload.Value.(*countertest.Total)
			if sums[total.Name]++; w.Lost != 0 || total.Sum != int64(first)+sums[total.Name] || w.Record.Position <= positions[w.Record.Shard] {
				t.Fatalf("watched %+v at %d, after %d lost; want the sum %d after position %d", total, w.Record.Position, w.Lost, int64(first)+sums[total.Name], positions[w.Record.Shard])
			}
			positions[w.Record.Shard] = w.Record.Position
		case <-ctx.Done():
			t.Fatalf("watched the totals %v; want %d of %d", sums, names, rounds)
		}
	}
}

func (r *rig) submitRound(at, round, names int) {
	for name := range names {
		r.submit(at, fmt.Sprint(round, "/", name), fmt.Sprint("name-", name))
	}
}

func TestEveryFeedIsCompleteWhileASupplierIsKilled(t *testing.T) {
	t.Parallel()
	const names, rounds = 16, 6
	r := startSparseRig(t, 4, 4, 3, nil)
	r.submit(0, "before", "unwatched")
	at, victim := r.findLacking(0), r.leads(0)
	feeds := map[int]<-chan connectors.Watched{}
	for i, n := range r.nodes {
		feeds[i] = n.Watch(t.Context())
	}
	for round := range rounds {
		if r.submitRound(at, round, names); round == rounds/2 {
			r.cutOff(victim)
			delete(feeds, victim)
		}
	}
	for _, watched := range feeds {
		wantWatched(t, watched, names, 0, rounds)
	}
}

// The three founders have everything, so their feeds also change over to the relay.
func TestEveryFeedIsCompleteWhileReplicasMove(t *testing.T) {
	t.Parallel()
	const names = 8
	r := startSome(t, 4, func(_ int, cfg *Config) { cfg.Groups, cfg.ReplicationFactor = 2, 3 })
	var feeds []<-chan connectors.Watched
	for _, n := range r.nodes[:3] {
		if feeds = append(feeds, n.Watch(t.Context())); n.relay.TestingIsRelaying() {
			t.Error("records are relayed although every node has every group")
		}
	}
	r.start(3)
	again(t, "add n4", func() (connectors.Membership, error) { return r.nodes[0].AddNode(patient(t), "n4", r.cfgs[3].Peer) })
	round, moved := 0, 0
	eventually(t, "a replica that has left", func() bool {
		if len(feeds) == 3 && r.nodes[3].gate.IsOpen() {
			feeds = append(feeds, r.nodes[3].Watch(t.Context()))
		}
		r.submitRound(0, round, names)
		for _, watched := range feeds {
			wantWatched(t, watched, names, round, 1)
		}
		if round++; slices.ContainsFunc(r.nodes[:3], func(n *running) bool { return n.views.TestingCountRunning() < 2 }) {
			moved++
		}
		return moved == 3
	})
}

// deafConn hears nothing from the address that is stored in deafTo.
type deafConn struct {
	net.Conn
	address string
	deafTo  *atomic.Value
}

func (c deafConn) Read(b []byte) (int, error) {
	for {
		if n, err := c.Conn.Read(b); err != nil || c.deafTo.Load() != c.address {
			return n, err
		}
	}
}

// The records are applied while the watcher waits for a node that hangs, so another one must have kept them.
func TestFeedGetsWhatAHangingSupplierHasMissed(t *testing.T) {
	t.Parallel()
	deafTo := make([]atomic.Value, 4)
	r := startSparseRig(t, 4, 1, 3, func(i int, cfg *Config) {
		cfg.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
			if err != nil {
				return nil, err
			}
			return deafConn{conn, address, &deafTo[i]}, nil
		}
	})
	at, leader := r.findLacking(0), r.leads(0)
	if r.nodes[leader].relay.TestingKeepsRecords() {
		t.Error("records are kept although nobody watches")
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	watched := r.nodes[at].Watch(ctx)
	deafTo[at].Store(r.cfgs[leader].Peer)
	for round := range 3 {
		r.submitRound(leader, round, 4)
	}
	wantWatched(t, watched, 4, 0, 3)
	stop()
	eventually(t, "the end of the relay", func() bool { return !r.nodes[at].relay.TestingIsRelaying() })
}

func TestRelayThatDoesNotKnowWhereToBeginGetsNoHistory(t *testing.T) {
	t.Parallel()
	r := startSparseRig(t, 2, 1, 1, nil)
	holder := r.leads(0)
	r.nodes[holder].relay.TestingKeepRecords()
	r.submitRound(holder, 0, 5)
	if a, err := r.nodes[holder].relay.TestingServeRecords(patient(t), 0, 0); err != nil || len(a.Records) > 0 || a.From <= 5 {
		t.Errorf("serveRecords = %+v, %v; want only the position after the five records", a, err)
	}
}

func TestFeedCountsRecordsThatNoNodeHasKept(t *testing.T) {
	t.Parallel()
	r := startSparseRig(t, 2, 1, 1, nil)
	n, holder := r.nodes[r.findLacking(0)], r.leads(0)
	r.submitRound(holder, 0, 5)
	watched := n.Watch(t.Context())
	n.watchers.TestingRewind(0, 3) // as if the watch had begun before the holder's restart
	r.submit(holder, "last", "last")
	if w := <-watched; w.Lost != 3 || w.Record.Key != "last" {
		t.Errorf("watched %s after %d lost; want the last after 3", w.Record.Key, w.Lost)
	}
}
