package node

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/layout"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/state"
)

// spread gives a rig four groups with so many replicas, and deals the nodes to three zones in turn.
func spread(factor int) func(int, *Config) {
	return func(i int, cfg *Config) {
		cfg.Groups, cfg.ReplicationFactor, cfg.Zone = 4, factor, string(rune('a'+i%3))
	}
}

// foundOn forms a cluster of the first nodes of a rig. The others can be added later.
func (r *rig) foundOn(founders int) {
	r.t.Helper()
	for i := range founders {
		r.cfgs[i].Join = r.cfgs[i].Join[:founders]
		r.start(i)
	}
	r.nodes[0].mustForm()
	r.ready()
}

func (r *rig) addHolder(i int) {
	r.t.Helper()
	r.start(i)
	again(r.t, "add a node", func() (connectors.Membership, error) {
		return r.nodes[0].AddNode(patient(r.t), r.cfgs[i].ID, r.cfgs[i].Peer)
	})
}

// awaitLayout waits until no replica has to move, and each running node has just the files that the layout gives it.
func (r *rig) awaitLayout(members, factor int) (l *layout.Layout) {
	r.t.Helper()
	eventually(r.t, "the replicas have followed", func() bool {
		id := r.nodes[0].dir.Identity()
		if l = id.Layout; l == nil || len(id.Members) != members || int(l.Factor) != factor || r.nodes[0].layoutController.DescribeLayout().MovesLeft > 0 {
			return false
		}
		for i, n := range r.nodes {
			if n == nil {
				continue
			}
			if v := r.nodes[0].peers.ViewOf(n.cfg.ID); i > 0 && (!v.IsFresh() || v.Hello.Stage != string(datadir.StageFormed)) {
				return false
			}
			for g := range l.Groups {
				if _, err := os.Stat(n.dir.GroupDir(g)); (err == nil) != l.Holds(n.cfg.ID, g) {
					return false
				}
			}
		}
		return r.nodes[0].layoutController.DescribeLayout().MovesLeft == 0 && r.nodes[0].dir.Layout() == l
	})
	r.ready()
	return l
}

// submitEverywhere brings an event for each of several names in at every running node, and returns how many that are per name.
func (r *rig) submitEverywhere(round string) (count int) {
	r.t.Helper()
	for i, n := range r.nodes {
		if n == nil {
			continue
		}
		for _, name := range spreadNames {
			r.submit(i, fmt.Sprint(round, i, name), name)
		}
		count++
	}
	return count
}

var spreadNames = strings.Fields("a b c d e f g h i j k l")

func (r *rig) expectEverywhere(total int) {
	r.t.Helper()
	for i, n := range r.nodes {
		for _, name := range spreadNames {
			if n != nil && r.sum(i, name, connectors.Linearizable) != int64(total) {
				r.t.Errorf("node %d: total of %s is not %d", i+1, name, total)
			}
		}
	}
}

func TestFoundersShareTheGroups(t *testing.T) {
	r := newRig(t, 6, spread(3))
	r.foundOn(6)
	l := r.awaitLayout(6, 3)
	if l.Version != 1 {
		t.Errorf("layout has version %d; want the founding one to need no move", l.Version)
	}
	total := r.submitEverywhere("first")
	for shard := range 8 { // nodes that hold neither group must hear of it
		if err := r.nodes[shard%6].Move(patient(t), shard, (r.nodes[0].placements.GroupOf(state.Shard(shard))+1)%4); err != nil {
			t.Fatal(err)
		}
	}
	total += r.submitEverywhere("moved")
	r.stop(2) // zone c
	r.stop(5)
	total += r.submitEverywhere("zone lost")
	r.expectEverywhere(total)
	list, err := r.nodes[0].Erasures(patient(t), false)
	if unknown := slices.DeleteFunc(slices.Clone(list), func(e connectors.Erasure) bool { return e.State != connectors.ErasureUnknown }); err != nil || len(list) != 12 || len(unknown) != 4 {
		t.Errorf("Erasures = %+v, %v; want twelve replicas, of which the lost zone's four are unknown", list, err)
	}
}

func TestReplicasFollowNodes(t *testing.T) {
	for _, factor := range []int{1, 3} {
		t.Run(fmt.Sprint("factor ", factor), func(t *testing.T) {
			r := newRig(t, 4, spread(factor))
			r.foundOn(3)
			total := r.submitEverywhere("three")
			r.addHolder(3)
			if l := r.awaitLayout(4, factor); l.CountReplicas("n4") == 0 {
				t.Fatalf("layout is %v; want a share on the new node", l.Groups)
			}
			for _, n := range r.nodes {
				if got, want := n.HotMemory(), n.cfg.HotMemory/4*int64(r.nodes[0].dir.Layout().CountReplicas(n.cfg.ID)); got != want {
					t.Errorf("node %s: HotMemory() = %d; want its groups' %d", n.cfg.ID, got, want)
				}
			}
			total += r.submitEverywhere("four")
			again(t, "drain n4", func() (connectors.Membership, error) { return r.nodes[0].DrainNode(patient(t), "n4", false) })
			again(t, "remove n4", func() (connectors.Membership, error) { return r.nodes[0].RemoveNode(patient(t), "n4", false) })
			leaving := r.nodes[3]
			r.nodes[3] = nil
			total += r.submitEverywhere("leaving")
			for g, held := range r.awaitLayout(3, factor).Groups {
				if len(held.Holders) != factor {
					t.Errorf("group %d lives on %v; want %d nodes", g, held.Holders, factor)
				}
			}
			if err := <-leaving.done; !errors.Is(err, ErrRemoved) {
				t.Errorf("Run of the removed node = %v; want %v", err, ErrRemoved)
			}
			r.expectEverywhere(total)
		})
	}
}

func TestFactorTakesEffectOnceAllNodesHaveIt(t *testing.T) {
	r := newRig(t, 3, spread(0))
	r.foundOn(3)
	total := r.submitEverywhere("all")
	for i := range 3 {
		r.stop(i)
		r.cfgs[i].ReplicationFactor = 2
		r.start(i)
		r.ready()
		if l := r.nodes[i].layoutController.DescribeLayout(); i < 2 && (l.Factor != 0 || !strings.Contains(l.Waiting, "not active yet: node n")) {
			t.Fatalf("layout is %+v; want it to wait for the other nodes", l)
		}
	}
	for g, held := range r.awaitLayout(3, 2).Groups {
		if len(held.Holders) != 2 {
			t.Errorf("group %d lives on %v; want two nodes", g, held.Holders)
		}
	}
	r.expectEverywhere(total)
}

func TestFoundersMustAgreeOnTheFactor(t *testing.T) {
	r := newRig(t, 3, func(i int, cfg *Config) { cfg.ReplicationFactor = 3 - i/2 })
	r.startAll()
	if err := r.nodes[0].Init(patient(t)); err == nil || !strings.Contains(err.Error(), "node n3: replication factor is 2, not 3") {
		t.Errorf("Init = %v; want the node named that differs", err)
	}
}

func TestSurvivorsRecoverTheirShares(t *testing.T) {
	r := newRig(t, 4, spread(2))
	r.foundOn(4)
	total, l := r.submitEverywhere("before"), r.awaitLayout(4, 2)
	for i := range r.nodes {
		r.stop(i)
	}
	together := l.Groups[0].Holders // the other two nodes share the other groups
	_, err := Recover(patient(t), r.cfgs[0], RecoverOptions{Survivors: together})
	if err == nil || !strings.Contains(err.Error(), "none of these nodes has survived: restore a backup") {
		t.Errorf("Recover on %v = %v; want it refused", together, err)
	}
	other := slices.IndexFunc(r.cfgs, func(c Config) bool { return !slices.Contains(together, c.ID) })
	for _, i := range []int{0, other} {
		out, err := Recover(patient(t), r.cfgs[i], RecoverOptions{Survivors: []string{"n1", r.cfgs[other].ID}, Apply: true})
		if err != nil || len(out.Groups) != 2 || len(out.Shards) > 0 {
			t.Fatalf("node %d: Recover = %+v, %v; want its two groups, and no shard in dispute", i+1, out, err)
		}
		r.start(i)
	}
	if l := r.awaitLayout(2, 2); l.CountReplicas("n1") != 4 {
		t.Errorf("layout is %v; want two replicas of each group again", l.Groups)
	}
	r.expectEverywhere(total)
}

func TestSurvivorWithoutAReplicaRecovers(t *testing.T) {
	r := newRig(t, 4, func(_ int, cfg *Config) { cfg.ReplicationFactor = 3 })
	r.foundOn(4)
	total, l := r.submitEverywhere("before"), r.awaitLayout(4, 3)
	if l.CountReplicas("n4") != 0 {
		t.Fatalf("layout is %v; want nothing on n4", l.Groups)
	}
	// The other two replicas are enough to acknowledge an event, and a recovery keeps only what n1 has.
	for _, name := range spreadNames {
		r.awaitSum(name, int64(total))
	}
	for i := range r.nodes {
		r.stop(i)
	}
	for _, i := range []int{0, 3} {
		if _, err := Recover(patient(t), r.cfgs[i], RecoverOptions{Survivors: []string{"n1", "n4"}, Apply: true}); err != nil {
			t.Fatalf("node %d: Recover = %v", i+1, err)
		}
		r.start(i)
	}
	r.awaitLayout(2, 3)
	r.expectEverywhere(total)
}

func TestRemovalThatCannotEndIsRefusedOrExplained(t *testing.T) {
	r := newRig(t, 4, func(_ int, cfg *Config) { cfg.ReplicationFactor = 3 })
	r.foundOn(4)
	r.awaitLayout(4, 3)
	r.stop(3) // the only node that could take a replica
	// The drain may change the leader. One that still counted on n4 would begin a move to it.
	for _, n := range r.nodes[:3] {
		eventually(t, "n4 counts as silent", func() bool { return !n.peers.ViewOf("n4").IsFresh() })
	}
	again(t, "drain n3", func() (connectors.Membership, error) { return r.nodes[0].DrainNode(patient(t), "n3", false) })
	const why = "group 0 needs the replica on that node, because the group cannot currently use n4"
	eventually(t, "a refusal", func() bool {
		_, err := r.nodes[0].RemoveNode(patient(t), "n3", false)
		if err == nil {
			t.Fatal("RemoveNode = nil; want it refused")
		}
		return strings.Contains(err.Error(), "node n3 can't be removed: "+why)
	})
	r.stop(2)
	eventually(t, "the removal of the dead n3", func() bool {
		_, err := r.nodes[0].RemoveNode(patient(t), "n3", true)
		return err == nil
	})
	eventually(t, "an explanation", func() bool {
		return r.nodes[0].layoutController.DescribeLayout().Blocked == "node n3 can't leave: "+why
	})
	r.start(3)
	r.awaitLayout(3, 3)
}
