package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/datadir"
)

// alter changes the one file that matches, as rot does.
func alter(t testing.TB, change func(b []byte) []byte, pattern ...string) {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(pattern...))
	if err != nil || len(found) != 1 {
		t.Fatalf("files %v = %v, %v; want one", pattern, found, err)
	}
	b, err := os.ReadFile(found[0])
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.Remove(found[0]), os.WriteFile(found[0], change(b), 0o644)); err != nil { // it may be linked
		t.Fatal(err)
	}
}

func flip(at int) func(b []byte) []byte {
	return func(b []byte) []byte { b[at] ^= 4; return b }
}

// quarantine lists what was put aside on a node, oldest first.
func (r *rig) quarantine(i int) []string {
	r.t.Helper()
	list, err := filepath.Glob(filepath.Join(r.cfgs[i].Dir, datadir.QuarantineDir, "group-0-*"))
	if err != nil {
		r.t.Fatal(err)
	}
	slices.Sort(list)
	return list
}

// replaced waits until a node has a healthy replica of a generation.
func (r *rig) replaced(i, generation int) {
	r.t.Helper()
	want := fmt.Sprintf("%s.%d", r.cfgs[i].ID, generation)
	var s connectors.GroupStatus
	defer func() {
		if r.t.Failed() {
			r.t.Logf("replica of node %d: %+v", i+1, s)
		}
	}()
	eventually(r.t, "replica "+want, func() bool {
		s = r.replica(i)
		return s.Replica == want && s.Damaged == "" && s.Role != "joining" && s.Voters == 3
	})
	r.ready()
}

// A replica whose files are damaged while its node is stopped is put aside, with
// the reason, and replaced by one that takes its state from the others.
func TestDamagedReplicaIsReplaced(t *testing.T) {
	t.Parallel()
	r := startRig(t, nil)
	produce(t, r.broker.Addr(), lines(0, 60)...)
	r.expect("a", 60)
	bad := r.follower()
	dir := r.cfgs[bad].Dir + "/group-0"
	const keptInQuarantine = 2
	total := 60
	for generation, tt := range []struct {
		name   string
		damage func()
	}{
		{"log", func() { alter(t, flip(400), dir, "log", "*.wal") }},
		{"state", func() { alter(t, flip(200), dir, "state", "*.sst") }},
		{"snapshot", func() { alter(t, flip(30), dir, "snapshots", "*", "meta.json") }},
		{"directory", func() {
			if err := os.RemoveAll(dir); err != nil {
				t.Fatal(err)
			}
		}},
	} {
		if tt.name == "snapshot" {
			if err := r.nodes[bad].replicas.Group(0).TakeSnapshot(); err != nil {
				t.Fatal(err)
			}
		}
		before := r.quarantine(bad)
		r.stop(bad)
		tt.damage()
		produce(t, r.broker.Addr(), lines(total, total+30)...) // life goes on
		total += 30
		r.start(bad)
		r.replaced(bad, generation+2)
		r.expect("a", total)
		if tt.name == "directory" {
			continue // there is nothing to put aside
		}
		after := r.quarantine(bad)
		if len(after) != min(len(before)+1, keptInQuarantine) {
			t.Fatalf("%s: quarantine holds %v; want one more than %v, %d at most", tt.name, after, before, keptInQuarantine)
		}
		reason, err := os.ReadFile(filepath.Join(after[len(after)-1], "reason.txt"))
		if err != nil || !strings.Contains(string(reason), group.ErrDamaged.Error()) || !strings.Contains(string(reason), fmt.Sprintf("%s.%d", r.cfgs[bad].ID, generation+1)) {
			t.Errorf("%s: reason in quarantine = %q, %v; want the replica and what is wrong", tt.name, reason, err)
		}
	}
	r.same()
	r.stop(r.leader()) // the replica counts
	produce(t, r.broker.Addr(), lines(total, total+30)...)
	r.expect("a", total+30)
}

// Two of three damaged: no file is touched, and it is said why. When one of
// them is well again, the other is replaced.
func TestDamagedMajorityIsRefused(t *testing.T) {
	t.Parallel()
	r := startRig(t, nil)
	produce(t, r.broker.Addr(), lines(0, 60)...)
	r.expect("a", 60)
	for i := range r.nodes {
		r.stop(i)
	}
	saved := copyDir(t, r.cfgs[1].Dir)
	for _, i := range []int{0, 1} {
		alter(t, flip(400), r.cfgs[i].Dir, "group-0", "log", "*.wal")
	}
	r.startAll()
	const advice = "'anabranch cluster recover' can rebuild the cluster from the surviving nodes, if you accept possible data loss"
	for i, other := range []string{"n2 is damaged too", "n1 is damaged too"} {
		eventually(t, "a refusal", func() bool {
			s := r.replica(i)
			return s.Role == "damaged" && strings.Contains(s.Damaged, other) && strings.Contains(s.Damaged, "n3") && strings.Contains(s.Damaged, advice)
		})
		if why := r.nodes[i].readiness.WhyNotReady(); !strings.Contains(why, "damaged on this node") {
			t.Errorf("node %d is not ready because %q; want the damage", i+1, why)
		}
		if put := r.quarantine(i); len(put) > 0 {
			t.Errorf("node %d has put aside %v; want its files untouched", i+1, put)
		}
	}
	r.stop(1)
	r.cfgs[1].Dir = saved
	r.start(1)
	r.replaced(0, 2)
	r.expect("a", 60)
}

func TestDamagedOfTwoIsRefused(t *testing.T) {
	t.Parallel()
	r := newRig(t, 2, nil)
	r.startAll()
	r.nodes[1].mustForm()
	r.ready()
	r.submit(0, "1", "a")
	r.stop(0)
	alter(t, flip(400), r.cfgs[0].Dir, "group-0", "log", "*.wal")
	r.start(0)
	eventually(t, "a refusal", func() bool { return strings.Contains(r.replica(0).Damaged, "one of two members is not a quorum") })
	if put := r.quarantine(0); len(put) > 0 {
		t.Errorf("put aside %v; want the files untouched", put)
	}
}
