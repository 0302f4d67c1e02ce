package group

import (
	"context"
	"errors"
	"testing"

	"github.com/hashicorp/raft"

	"anabranch.dev/connectors"
)

// What was asked for before a check began doesn't count in it, nor does what a
// follower of another term says; this replica needs no answer of its own.
func TestConfirmations(t *testing.T) {
	voters := []raft.Server{{ID: "a"}, {ID: "b"}, {ID: "c"}, {ID: "d"}, {ID: "e"}}
	var c confirmations
	before := c.currentRound()
	round := c.beginRound()
	for _, step := range []struct {
		replica     raft.ServerID
		term, round uint64
		want        bool
	}{
		{"b", 2, before, false}, // late
		{"c", 2, before, false},
		{"x", 2, round, false}, // no voter
		{"b", 1, round, false}, // another term
		{"b", 2, round, false}, // two of five
		{"a", 2, round, false}, // ourselves
		{"c", 2, c.beginRound(), true},
		{"d", 3, round, true},
		{"c", 2, before, true}, // a late one takes nothing back
	} {
		c.recordResponse(step.replica, step.term, step.round)
		if got := c.hasMajority(voters, "a", 2, round); got != step.want {
			t.Errorf("majority after %+v = %v; want %v", step, got, step.want)
		}
	}
	if c.hasMajority(voters, "a", 2, c.beginRound()) {
		t.Error("a new round is confirmed by answers of the one before")
	}
}

// A check that is carried out when the replica leads again, in another term, says
// nothing about who led meanwhile.
func TestCheckOfALaterTerm(t *testing.T) {
	c := newTrio(t, nil)
	first := c.leader()
	first.checks.mu.Lock()
	first.checks.busy = true // another check is under way
	first.checks.mu.Unlock()
	answered := make(chan error, 1)
	go func() { answered <- first.AwaitConsistency(context.Background(), connectors.Linearizable) }()
	eventually(t, "a read that waits for its check", func() bool {
		first.checks.mu.Lock()
		defer first.checks.mu.Unlock()
		return first.checks.next != nil
	})
	ctx, cancel := context.WithTimeout(context.Background(), longest)
	defer cancel()
	second := c.members[(first.node+1)%3]
	for _, hand := range []struct{ from, to *member }{{first, second}, {second, first}} {
		eventually(t, "a hand-over", func() bool { return hand.from.TransferLeadership(ctx, nodeName(hand.to.node)) == nil })
		eventually(t, "the named node leads", hand.to.Leading)
	}
	first.tasks.Go(first.checks.runChecks)
	if err := <-answered; !errors.Is(err, connectors.ErrUnavailable) {
		t.Errorf("Fresh = %v; want %v", err, connectors.ErrUnavailable)
	}
}

func TestQueriesOfOneReadShareACheck(t *testing.T) {
	c := newTrio(t, nil)
	leader := c.leader()
	wantChecks := func(ctx context.Context, what string, want uint64) {
		t.Helper()
		before := leader.transport.confirmations.currentRound()
		for range 3 {
			err := leader.AwaitConsistency(ctx, connectors.Linearizable)
			if err != nil {
				t.Fatal(err)
			}
		}
		got := leader.transport.confirmations.currentRound() - before
		if got != want {
			t.Errorf("%s took %d checks; want %d", what, got, want)
		}
	}
	wantChecks(t.Context(), "three queries", 3)
	wantChecks(connectors.BeginRead(t.Context()), "one read of three queries", 1)
	wantChecks(connectors.BeginRead(t.Context()), "the next read", 1)

	// The leader does not know yet that it has lost its followers.
	c.kill((leader.node + 1) % 3)
	c.kill((leader.node + 2) % 3)
	err := leader.AwaitConsistency(connectors.BeginRead(t.Context()), connectors.Linearizable)
	if !errors.Is(err, connectors.ErrUnavailable) {
		t.Errorf("a read that begins without a majority = %v; want %v", err, connectors.ErrUnavailable)
	}
}
