package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/internal/testing/countertest"
)

// startSome forms a cluster of the first three of several nodes. The others know
// those and themselves.
func startSome(t testing.TB, nodes int, each func(i int, cfg *Config)) *rig {
	t.Helper()
	r := newRig(t, nodes, func(i int, cfg *Config) {
		all := cfg.Join
		cfg.Join = slices.Clone(all[:3])
		if i >= 3 {
			cfg.Join = append(cfg.Join, all[i])
		}
		if each != nil {
			each(i, cfg)
		}
	})
	for i := range 3 {
		r.start(i)
	}
	r.nodes[0].mustForm()
	r.ready()
	return r
}

// state is that of a member as a node knows it, "removed" if it is none.
func (r *rig) state(i int, node string) string {
	id := r.nodes[i].dir.Identity()
	if m := id.FindMember(node); m != nil {
		return datadir.DisplayState(m.State)
	}
	return "removed"
}

// becomes waits until all nodes that run know a member to be in a state.
func (r *rig) becomes(node, state string) {
	r.t.Helper()
	eventually(r.t, fmt.Sprintf("%s is %s everywhere", node, state), func() bool {
		for i := range r.nodes {
			if r.nodes[i] != nil && r.nodes[i].gate.IsOpen() && r.state(i, node) != state {
				return false
			}
		}
		return true
	})
}

// again makes a change until it is no longer refused for want of a leader.
func again(t testing.TB, what string, fn func() (connectors.Membership, error)) (m connectors.Membership) {
	t.Helper()
	eventually(t, what, func() bool {
		var err error
		m, err = fn()
		if err != nil && !errors.Is(err, connectors.ErrUnavailable) && !errors.Is(err, connectors.ErrUnknown) {
			t.Fatalf("%s: %v", what, err)
		}
		return err == nil
	})
	return m
}

// refused fails unless a change is refused with a word.
func refused(t testing.TB, want string, fn func() (connectors.Membership, error)) {
	t.Helper()
	if m, err := fn(); err == nil || !strings.Contains(err.Error(), want) {
		t.Fatalf("change = %+v, %v; want it refused: %s", m, err, want)
	}
}

// removed waits until a node has ended because it was removed, and starts it
// again, which must be refused.
func (r *rig) removed(i int) {
	r.t.Helper()
	select {
	case err := <-r.nodes[i].done:
		if !errors.Is(err, ErrRemoved) {
			r.t.Fatalf("node %d: Run = %v; want ErrRemoved", i+1, err)
		}
	case <-patient(r.t).Done():
		r.t.Fatalf("node %d does not notice that it was removed", i+1)
	}
	r.nodes[i].stop()
	r.nodes[i] = nil
	if n, err := Open(r.cfgs[i]); !errors.Is(err, ErrRemoved) {
		r.t.Errorf("Open of node %d, which was removed = %v, %v; want ErrRemoved", i+1, n, err)
	}
	r.sound(i)
}

// sound fails unless a stopped node's directory has nothing wrong with it but
// for its groups' files.
func (r *rig) sound(i int) {
	r.t.Helper()
	o, err := OpenOffline(r.cfgs[i].Dir, func(place string, err error) { r.t.Errorf("node %d: %s: %v", i+1, place, err) })
	if err != nil {
		r.t.Fatal(err)
	}
	if err := o.Close(); err != nil || !o.Known {
		r.t.Errorf("node %d: identity known: %v, %v", i+1, o.Known, err)
	}
}

// submitting submits events one after the other, 100 at least, until it is ended, and
// tells how many.
func (r *rig) submitting(i int) (end func() int) {
	on, stop := context.WithCancel(r.t.Context())
	var count atomic.Int64
	var running sync.WaitGroup
	running.Go(func() {
		for on.Err() == nil {
			e := countertest.Event(fmt.Sprint("e", count.Load()), "a", 1)
			ctx, cancel := context.WithTimeout(context.Background(), longest)
			_, err := r.nodes[i].Submit(ctx, e, false)
			cancel()
			if err == nil {
				count.Add(1) // else again, with the same id
			}
		}
	})
	r.t.Cleanup(running.Wait) // if the test fails before the end
	return func() int {
		eventually(r.t, "100 events go through", func() bool { return count.Load() >= 100 })
		stop()
		running.Wait()
		return int(count.Load())
	}
}

func TestAddDrainRemove(t *testing.T) {
	t.Parallel()
	r := startSome(t, 5, func(_ int, cfg *Config) { cfg.Groups, cfg.BalanceEvery = 2, 200*time.Millisecond })
	end := r.submitting(1)
	n2 := r.nodes[1]
	r.start(3)
	r.start(4)
	refused(t, "does not respond", func() (connectors.Membership, error) { return n2.AddNode(patient(t), "n6", "127.0.0.1:1") })
	refused(t, "node, n4, is at", func() (connectors.Membership, error) { return n2.AddNode(patient(t), "n6", r.cfgs[3].Peer) })
	var adding sync.WaitGroup
	for i := 3; i < 5; i++ { // at the same time, at different nodes
		adding.Go(func() {
			again(t, "add", func() (connectors.Membership, error) {
				return r.nodes[i-2].AddNode(patient(t), r.cfgs[i].ID, r.cfgs[i].Peer)
			})
		})
	}
	adding.Wait()
	r.becomes("n4", "member")
	r.becomes("n5", "member")
	r.ready()
	for _, n := range r.nodes { // a removal goes by the last probe of whoever leads then
		eventually(t, "the new members are known to vote", func() bool {
			return n.membership.TestingIsHealthyVoter("n4") && n.membership.TestingIsHealthyVoter("n5")
		})
	}

	refused(t, "n1 is not drained", func() (connectors.Membership, error) { return n2.RemoveNode(patient(t), "n1", true) })
	again(t, "drain", func() (connectors.Membership, error) { return n2.DrainNode(patient(t), "n1", false) })
	eventually(t, "n1 leads nothing", func() bool {
		return n2.router.LeaderOf(0) != "n1" && n2.router.LeaderOf(1) != "n1" && n2.router.LeaderOf(0) != ""
	})
	if err := n2.Transfer(patient(t), 0, "n1"); err == nil || !strings.Contains(err.Error(), "n1 is draining") {
		t.Errorf("Transfer to a drained node = %v; want it refused", err)
	}
	again(t, "undo", func() (connectors.Membership, error) { return n2.DrainNode(patient(t), "n1", true) })
	r.becomes("n1", "member")
	again(t, "drain", func() (connectors.Membership, error) { return n2.DrainNode(patient(t), "n1", false) })
	m := again(t, "remove", func() (connectors.Membership, error) { return n2.RemoveNode(patient(t), "n1", false) })
	if m.State != "leaving" {
		t.Errorf("remove = %+v; want it leaving", m)
	}
	r.removed(0)
	r.becomes("n1", "removed")
	if m := again(t, "remove again", func() (connectors.Membership, error) { return n2.RemoveNode(patient(t), "n1", false) }); m.Members != 4 {
		t.Errorf("remove again = %+v; want 4 members", m)
	}
	r.expect("a", end())
	r.nodes = r.nodes[1:] // without the one that is gone
	r.same()
	for i, n := range r.nodes {
		for id := range 2 {
			if members, _ := n.replicas.Group(id).Members(); len(members) != 4 {
				t.Errorf("node %d, group %d: %v; want four replicas", i+2, id, members)
			}
		}
	}
}

// A cluster of one grows, and goes on without the node that it began with.
func TestGrowFromOne(t *testing.T) {
	t.Parallel()
	r := newRig(t, 2, func(i int, cfg *Config) {
		if i == 0 {
			cfg.Join = nil
		}
	})
	r.start(0)
	r.ready()
	r.submit(0, "e0", "a")
	r.start(1)
	n2 := r.nodes[1]
	eventually(t, "n2 is told how it gets in", func() bool {
		return strings.Contains(n2.readiness.WhyNotReady(), "node n2 is not a member of cluster test")
	})
	again(t, "add", func() (connectors.Membership, error) { return r.nodes[0].AddNode(patient(t), "n2", r.cfgs[1].Peer) })
	r.becomes("n2", "member")
	r.stop(0) // with the usual timeouts from now on
	r.start(0)
	r.ready()
	r.submit(1, "e1", "a")
	again(t, "drain", func() (connectors.Membership, error) { return n2.DrainNode(patient(t), "n1", false) })
	again(t, "remove", func() (connectors.Membership, error) { return n2.RemoveNode(patient(t), "n1", false) })
	r.removed(0)
	eventually(t, "n2 is alone", n2.dir.IsAlone)
	r.submit(1, "e2", "a")
	r.expect("a", 3)
}
