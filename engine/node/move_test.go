package node

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/state"
)

// leads is the node that leads a group.
func (r *rig) leads(group int) (leader int) {
	r.t.Helper()
	eventually(r.t, fmt.Sprint("a leader of group ", group), func() bool {
		for i, n := range r.nodes {
			if n != nil && n.replicas.Group(group) != nil && n.replicas.Group(group).Leading() {
				leader = i
				return true
			}
		}
		return false
	})
	return leader
}

// freeze has a shard of the first group frozen for as long as the test likes: its
// new group, the second, takes no step of the move. goOn lets it and waits until
// the shard has arrived. The hold ends with the new group's leader, so that tests
// of this do not run beside others.
func (r *rig) freeze(shard state.Shard) (goOn func()) {
	r.t.Helper()
	to := r.nodes[r.leads(1)].replicas.Group(1)
	if err := to.HoldLanes(patient(r.t), "test", time.Minute); err != nil {
		r.t.Fatal(err)
	}
	moved := make(chan error, 1)
	go func() { moved <- r.nodes[0].Move(patient(r.t), int(shard), 1) }()
	eventually(r.t, "a frozen shard", func() bool {
		for _, n := range r.nodes {
			if !n.replicas.Group(0).Frozen(shard) {
				return false
			}
		}
		return true
	})
	return func() {
		r.t.Helper()
		if err := to.ReleaseLanes(patient(r.t), "test"); err != nil {
			r.t.Fatal(err)
		}
		if err := <-moved; err != nil {
			r.t.Fatalf("Move = %v; want it moved", err)
		}
	}
}

// nameIn finds a name whose shard belongs to the first group.
func (r *rig) nameIn() (name string, shard state.Shard) {
	for i := 0; ; i++ {
		name = fmt.Sprint("name", i)
		if shard = state.ShardOf(name, r.cfgs[0].Shards); r.nodes[0].placements.GroupOf(shard) == 0 {
			return name, shard
		}
	}
}

// countProposals counts the commands that were ever proposed.
func (r *rig) countProposals() (commands float64) {
	for i := range r.nodes {
		n, _ := r.nodes[i].cfg.Metrics.SumMetric("anabranch_group_entry_events")
		commands += n
	}
	return commands
}

// TestCommandsWaitForAFrozenShard submits commands, at every node and as many as
// may wait, for a shard that is on the move. None of them gets into the log
// before the shard has arrived, and none of them keeps it from arriving.
func TestCommandsWaitForAFrozenShard(t *testing.T) {
	const requests = 3
	r := startRig(t, func(_ int, cfg *Config) {
		cfg.Groups, cfg.BalanceEvery, cfg.MaxRequests = 2, 100*time.Millisecond, requests
	})
	r.spread(2)
	name, shard := r.nameIn()
	r.submit(0, "before", name)
	goOn := r.freeze(shard)

	before := r.countProposals()
	for i, n := range r.nodes {
		err := shortly(t, func(ctx context.Context) error {
			_, err := n.Submit(ctx, countertest.Event(fmt.Sprint("early", i), name, 1), false)
			return err
		})
		if !errors.Is(err, connectors.ErrUnavailable) {
			t.Errorf("node %d: Submit while the shard is frozen = %v; want it unavailable", i+1, err)
		}
	}
	if n := r.countProposals() - before; n != 0 {
		t.Errorf("%v commands were proposed while their shard was frozen; want 0", n)
	}

	var waiting sync.WaitGroup
	for i, n := range r.nodes {
		for k := range requests {
			waiting.Go(func() {
				e := countertest.Event(fmt.Sprint("late", i, k), name, 1)
				reply, err := n.Submit(patient(t), e, false)
				// All come at once to the new group, and a slow machine may take longer than a
				// request waits.
				for again := patient(t); (errors.Is(err, connectors.ErrOverloaded) || leaderless(err)) && again.Err() == nil; {
					reply, err = n.Submit(again, e, false)
				}
				if err != nil || reply.Outcome != core.OutcomeApplied {
					t.Errorf("node %d: Submit = %+v, %v; want it applied", i+1, reply, err)
				}
			})
		}
	}
	eventually(t, "as many requests as may wait", func() bool {
		for _, n := range r.nodes {
			if n.router.TestingCountWaiting() < requests {
				return false
			}
		}
		return true
	})
	if n := r.countProposals() - before; n != 0 {
		t.Errorf("%v commands were proposed while their shard was frozen; want 0", n)
	}
	goOn()
	waiting.Wait()
	if sum, want := r.sum(0, name, connectors.Linearizable), int64(1+len(r.nodes)*requests); sum != want {
		t.Errorf("sum = %d; want %d", sum, want)
	}
}

// TestMessagesWaitForAFrozenShard tells a name through Kafka while its shard is on
// the move: what one group has for it there waits for the other group to have it.
func TestMessagesWaitForAFrozenShard(t *testing.T) {
	const rounds = 10
	r := startRig(t, func(_ int, cfg *Config) { cfg.Groups, cfg.BalanceEvery = 2, 100*time.Millisecond })
	r.spread(2)
	name, shard := r.nameIn()
	told := 0
	tell := func() {
		for range rounds {
			var lines [][]byte
			for range partitions {
				lines = append(lines, countertest.Line(fmt.Sprint("k", told), name, 1))
				told++
			}
			produce(t, r.broker.Addr(), lines...)
		}
	}
	tell()
	goOn := r.freeze(shard)
	tell()
	goOn()
	tell()
	r.expect(name, told)
}

// A node that was away while a shard moved does not take it for being where it was.
func TestMoveAskedOfNodeThatIsBehind(t *testing.T) {
	t.Parallel()
	r := startRig(t, func(_ int, cfg *Config) { cfg.Groups = 2 })
	const shard = 3
	from := r.nodes[0].placements.GroupOf(shard)
	r.stop(2)
	if err := r.nodes[0].Move(patient(t), shard, 1-from); err != nil {
		t.Fatal(err)
	}
	r.start(2)
	eventually(t, "a move", func() bool { return r.nodes[2].Move(patient(t), shard, from) == nil })
	eventually(t, "the shard where it was moved to", func() bool { return r.nodes[0].placements.GroupOf(shard) == from })
}

// TestMoveIsRefused asks for moves that can't be.
func TestMoveIsRefused(t *testing.T) {
	t.Parallel()
	n := start(t, newConfig(t, t.TempDir(), startBroker(t, 0, allTopics...).Addr()))
	if err := n.Ready(patient(t)); err != nil {
		t.Fatal(err)
	}
	for _, m := range []struct {
		shard, group int
		want         string
	}{{-1, 0, "not found"}, {9999, 0, "not found"}, {0, 1, "not found"}, {0, 0, ""}} {
		err := n.Move(patient(t), m.shard, m.group)
		if (err == nil) != (m.want == "") || err != nil && !strings.Contains(err.Error(), m.want) {
			t.Errorf("Move(%d, %d) = %v; want %q", m.shard, m.group, err, m.want)
		}
	}
	if got := n.replicas.Group(0).Moves(); len(got) != 0 {
		t.Errorf("Moves() = %v; want none", got)
	}
	n.mustEnd()
}
