package acceptance

import (
	"math/rand/v2"
	"path/filepath"
	"testing"
	"time"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// nodeFiles are the kinds of files of a replica.
var nodeFiles = []string{
	"log/*.wal", "log/mark", "log/wal-meta.db",
	"state/*.sst", "state/MANIFEST-*", "state/OPTIONS-*", "state/manifest-mark",
	"snapshots/*/meta.json", "snapshots/*/state/*.sst", "snapshots/*/state/MANIFEST-*", "snapshots/*/state/OPTIONS-*", "snapshots/*/state/manifest-mark",
}

// One bit after the other turns over in the files of a node that is killed and
// started again, in each kind of file: the replica is replaced, or the bit does no
// harm. In the end all replicas are the same and every order is decided once.
func TestFlippedBitsOfNodes(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full) // turns bits over in the files of processes
	t.Run("two", func(t *testing.T) { flipBitsOfNodes(t, 2) })
	t.Run("five", func(t *testing.T) { flipBitsOfNodes(t, 5) })
}

// flipBitsOfNodes flips so many bits in each kind of file, one at a time.
func flipBitsOfNodes(t *testing.T, count int) {
	r := newTrial(t, 100, func(int) string { return snapshots })
	dice, found := rand.New(rand.NewPCG(1, 1)), 0
	for _, pattern := range nodeFiles {
		for range count {
			victim := r.followerWith(pattern)
			old := r.replica(victim)
			r.kill(victim)
			path := newest(t, r.group(victim), pattern)
			var at int
			changeFile(t, path, func(b []byte) []byte {
				at = dice.IntN(len(used(b)))
				b[at] ^= 1 << dice.IntN(8)
				return b
			})
			r.start(victim)
			r.caughtUp(victim)
			if r.replica(victim) != old {
				found++
			}
			t.Logf("byte %d of %s: n%d had %s, has %s", at, filepath.Base(path), victim+1, old, r.replica(victim))
		}
	}
	r.finish()
	t.Logf("%d flips in %d kinds of files: %d replicas replaced", count*len(nodeFiles), len(nodeFiles), found)
	if found == 0 {
		t.Error("want some flips found")
	}
}

// followerWith waits for a follower that has a kind of file. One that was replaced
// has a snapshot only after some more orders.
func (r *trial) followerWith(pattern string) (found int) {
	r.t.Helper()
	asked := false
	process.WaitUntil(r.t, time.Minute, "a follower with "+pattern, func() bool {
		_, others := r.followers()
		for _, i := range others {
			if len(finished(r.t, r.group(i), pattern)) > 0 {
				found = i
				return true
			}
		}
		if !asked {
			r.orders.more.Add(5000)
			asked = true
		}
		return false
	})
	return found
}
