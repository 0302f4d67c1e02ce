package node

import (
	"os"
	"strings"
	"testing"

	"anabranch.dev/engine/node/internal/datadir"
)

// A node whose directory is gone finds the cluster, and rejoins under a name
// that none of its replicas ever had.
func TestWipedNodeRejoins(t *testing.T) {
	t.Parallel()
	r := startRig(t, nil)
	produce(t, r.broker.Addr(), lines(0, 60)...)
	r.expect("a", 60)
	wiped := r.follower()
	seen := map[string]bool{r.replica(wiped).Replica: true}
	for range 2 {
		r.stop(wiped)
		if err := os.RemoveAll(r.cfgs[wiped].Dir); err != nil {
			t.Fatal(err)
		}
		r.start(wiped)
		r.ready()
		name := r.replica(wiped).Replica
		if seen[name] || !strings.HasPrefix(name, r.cfgs[wiped].ID+".") {
			t.Errorf("replica after a wipe is %s; want a name that none had before (%v)", name, seen)
		}
		seen[name] = true
	}
	r.expect("a", 60)
	r.same()
	// It counts for the quorum again.
	r.stop((wiped + 1) % 3)
	produce(t, r.broker.Addr(), lines(60, 90)...)
	r.expect("a", 90)
}

// An old disk that is put back is known as that, and replaced.
func TestOldDiskPutBack(t *testing.T) {
	t.Parallel()
	r := startRig(t, nil)
	produce(t, r.broker.Addr(), lines(0, 30)...)
	r.expect("a", 30)
	node := r.follower()
	r.stop(node)
	old := copyDir(t, r.cfgs[node].Dir)
	if err := os.RemoveAll(r.cfgs[node].Dir); err != nil {
		t.Fatal(err)
	}
	r.start(node)
	r.ready()
	wiped := r.replica(node).Replica
	produce(t, r.broker.Addr(), lines(30, 60)...)
	r.expect("a", 60)
	r.stop(node)
	r.cfgs[node].Dir = old
	r.start(node)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("%+v", r.replica(node))
		}
	})
	eventually(t, "a replica newer than "+wiped, func() bool {
		s := r.replica(node)
		return datadir.GenerationOf(s.Replica) == datadir.GenerationOf(wiped)+1 && s.Voters == 3
	})
	r.ready()
	r.expect("a", 60)
	r.same()
}
