package node

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/countertest"
)

// Every node answers everything.
func TestForwarding(t *testing.T) {
	t.Parallel()
	r := startRig(t, nil)
	ctx := patient(t)
	forwarder := r.follower()
	n := r.nodes[forwarder]
	watched := n.Watch(ctx)
	produce(t, r.broker.Addr(), []byte("garbage"), countertest.Line("1", "a", 1))
	for range 2 { // a total and a dead letter
		if w := <-watched; w.Record == nil || w.Lost != 0 {
			t.Fatalf("watched on a follower: %+v; want a record", w)
		}
	}
	consume(t, r.broker.Addr(), "t.dead-letters", 1)
	eventually(t, "the follower says who reads the inputs", func() bool {
		s, err := n.Status(ctx)
		return err == nil && len(s.Inputs) > 0 && s.Inputs[0].State == "read by "+s.Groups[0].Leader
	})

	reply, err := n.Submit(ctx, countertest.Event("x", "a", 1), true)
	if err != nil {
		t.Fatal(err)
	}
	if stage, key, err := n.FindDecision(ctx, reply.Decision); err != nil || stage != countertest.Stage || key != "a" {
		t.Errorf("FindDecision(%s) = %s, %s, %v; want %s, a", reply.Decision, stage, key, err, countertest.Stage)
	}
	if _, err := n.Submit(ctx, countertest.Event("bad", "a", -1), false); err != nil {
		t.Fatal(err)
	}
	letters, err := n.DeadLetters(ctx, connectors.DeadLetterFilter{})
	if err != nil || len(letters) != 2 {
		t.Fatalf("DeadLetters = %v, %v; want 2", letters, err)
	}
	for _, first := range []string{letters[0].ID, connectors.DeadLetterCursor(&letters[0])} {
		if after, err := n.DeadLetters(ctx, connectors.DeadLetterFilter{After: first}); err != nil || len(after) != 1 || after[0].ID != letters[1].ID {
			t.Errorf("DeadLetters after %s = %v, %v; want the second", first, after, err)
		}
	}
	if d, err := n.DeadLetter(ctx, letters[0].ID); err != nil || d.ID != letters[0].ID {
		t.Errorf("DeadLetter = %v, %v; want the first", d, err)
	}
	if reply, err := n.Redrive(ctx, letters[0].ID); err != nil || reply.Outcome != core.OutcomeDeadLetter {
		t.Errorf("Redrive = %+v, %v; want another dead letter", reply, err)
	}
	if reply, err := n.Redrive(ctx, letters[0].ID); err != nil || reply.Code != core.CodeDeadLetterUnknown {
		t.Errorf("Redrive again = %+v, %v; want it refused", reply, err)
	}
	if after, err := n.DeadLetters(ctx, connectors.DeadLetterFilter{After: connectors.DeadLetterCursor(&letters[0])}); err != nil || len(after) != 2 {
		t.Errorf("DeadLetters after the first, which is gone = %v, %v; want 2", after, err)
	}
	if err := n.Skip(ctx, 0, 1, 1); !errors.Is(err, connectors.ErrNotFound) {
		t.Errorf("Skip of a group that is not halted = %v; want %v", err, connectors.ErrNotFound)
	}
	if _, _, err := n.Ask(ctx, countertest.Stage, countertest.Query, "nobody", &countertest.Question{}, connectors.Linearizable); !errors.Is(err, connectors.ErrNotFound) || err.Error() != connectors.ErrNotFound.Error() {
		t.Errorf("Ask for nobody = %v; want %v, in the leader's words", err, connectors.ErrNotFound)
	}

	list, err := n.Nodes(ctx)
	if err != nil || len(list) != 3 {
		t.Fatalf("Nodes = %v, %v; want 3", list, err)
	}
	for i, s := range list {
		if s.Node != fmt.Sprintf("n%d", i+1) || s.HTTP != fmt.Sprintf("http-%d", i+1) || s.Peer != r.cfgs[i].Peer || !s.Ready || len(s.Groups) != 1 {
			t.Errorf("Nodes[%d] = %+v; want n%d, ready, with a group", i, s, i+1)
		}
	}
	for _, tt := range []struct {
		node int
		want string
	}{
		{r.leader(), "anabranch_node_members 3"},
		{r.leader(), "anabranch_node_members_reached 3"},
		{r.leader(), `anabranch_group_votes{group="0"} 1`},
		{r.leader(), "anabranch_node_clock_offset_seconds "},
		{forwarder, `anabranch_node_forwarded_calls_total{call="submit",outcome="ok"} 2`},
		{forwarder, `anabranch_node_forwarded_calls_total{call="ask",outcome="error"} 1`},
	} {
		eventually(t, tt.want, func() bool { return strings.Contains(r.metrics(tt.node), tt.want) })
	}
	// Only the leader reports this, about a second after it asks, and on a busy machine another node may lead by then.
	eventually(t, "the leader to report a follower without lag", func() bool {
		return strings.Contains(r.metrics(r.leader()), `anabranch_group_follower_lag_entries{group="0",node="`+r.cfgs[r.follower()].ID+`"} 0`)
	})

	target := (r.leader() + 1) % 3
	if err := n.Transfer(ctx, 0, r.cfgs[target].ID); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the node that it was handed to leads alone", func() bool { // the old one may not have noticed yet
		return r.nodes[target].replicas.Group(0).Leading() && r.leader() == target
	})
	if err := n.Transfer(ctx, 0, "n9"); !errors.Is(err, connectors.ErrNotFound) {
		t.Errorf("Transfer to a stranger = %v; want %v", err, connectors.ErrNotFound)
	}
	gone := r.follower()
	r.stop(gone)
	other := r.nodes[r.follower()]
	if list, err := other.Nodes(ctx); err != nil || list[gone].Unreachable == "" {
		t.Errorf("Nodes = %+v, %v; want a reason why node %d does not answer", list, err, gone+1)
	}
}

// An event that comes before the first leader is not refused for a level that the cluster is about to have.
func TestFirstEventWaitsForFoundingLevel(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t, 3, nil), patient(t)
	r.startAll()
	var submitters sync.WaitGroup
	defer submitters.Wait()
	for _, n := range r.nodes {
		submitters.Go(func() {
			e := countertest.Event(n.cfg.ID, "a", 1)
			e.Payload.Value.(*countertest.Added).More = 5 // a field of level 2
			select {
			case <-n.gate.Opened():
			case <-ctx.Done():
			}
			reply, err := n.Submit(ctx, e, false)
			for leaderless(err) && ctx.Err() == nil {
				reply, err = n.Submit(ctx, e, false)
			}
			if err != nil || reply.Outcome != core.OutcomeApplied && reply.Outcome != core.OutcomeDuplicate {
				t.Errorf("Submit at %s = %+v, %v; want it applied", n.cfg.ID, reply, err)
			}
		})
	}
	r.nodes[0].mustForm()
}

// If the leader answered them, the next ones would go back to the state that the replica starts with.
func TestStartingReplicaAnswersStaleReads(t *testing.T) {
	t.Parallel()
	r := startRig(t, nil)
	follower := r.follower()
	r.submit(r.leader(), "1", "a")
	for range 3 {
		eventually(t, "the sum on the follower", func() bool { return r.sum(follower, "a", connectors.Stale) == 1 })
		r.stop(follower)
		r.start(follower)
		r.sum(follower, "a", connectors.Stale)
		if strings.Contains(r.metrics(follower), `anabranch_node_forwarded_calls_total{call="ask"`) {
			t.Fatal("a starting follower has asked the leader for a stale read; want its own replica's answer")
		}
	}
}
