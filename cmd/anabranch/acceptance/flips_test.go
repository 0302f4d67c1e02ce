package acceptance

import (
	"fmt"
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
//
// It is always the same node. A bad block may lie unread until the first scrub, half a minute after the start. A flip on another
// node could so leave two of three replicas damaged, and then the cluster rightly stops.
func flipBitsOfNodes(t *testing.T, count int) {
	r := newTrial(t, 100, func(int) string { return snapshots })
	dice, found := rand.New(rand.NewPCG(1, 1)), 0
	_, followers := r.followers()
	victim := followers[0]
	for _, pattern := range nodeFiles {
		for range count {
			old := r.killWithFile(victim, pattern)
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

// killWithFile kills a node at a moment when it has a kind of file, and returns the name of its replica.
func (r *trial) killWithFile(node int, pattern string) (replica string) {
	r.t.Helper()
	for {
		r.awaitFile(node, pattern)
		replica = r.replica(node)
		r.kill(node)
		if len(finished(r.t, r.group(node), pattern)) > 0 {
			return replica
		}
		r.start(node) // it has just found an earlier flip, and put its files aside
		r.caughtUp(node)
	}
}

// awaitFile waits until a node has a kind of file. A replica that was replaced has a snapshot only after some more orders.
func (r *trial) awaitFile(node int, pattern string) {
	r.t.Helper()
	hasFile := func() bool { return len(finished(r.t, r.group(node), pattern)) > 0 }
	if !hasFile() {
		r.orders.more.Add(5000)
		process.WaitUntil(r.t, time.Minute, fmt.Sprintf("%s on n%d", pattern, node+1), hasFile)
	}
}
