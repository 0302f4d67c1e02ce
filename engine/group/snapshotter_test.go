package group

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"

	"anabranch.dev/engine/raftlog"
)

func TestSnapshotAndTruncation(t *testing.T) {
	b := &broker{}
	cfg := config(t, t.TempDir(), b)
	cfg.TrailingEntries = 100
	r := start(t, cfg)
	for i := range 200 { // more than what trails a snapshot
		r.add(fmt.Sprint(i), "a", 1)
	}
	if err := r.TakeSnapshot(); err != nil {
		t.Fatal(err)
	}
	low, err := r.storage.log.FirstIndex()
	if err != nil || low <= 1 {
		t.Errorf("log begins at %d, %v after a snapshot; want it truncated", low, err)
	}
	index, _ := r.storage.snapshots.Newest()
	digest := func(r *running) string {
		list, err := r.Shards(context.Background())
		if err != nil {
			t.Fatal(err)
		}
		return fmt.Sprint(list)
	}
	for i := range 10 {
		r.add(fmt.Sprint(1000+i), "a", 1)
	}
	expectTotals(t, b, "a", 210)
	r.quiet()
	before := digest(r)
	killed := copyDir(t, cfg.Dir)
	r.mustEnd()

	// The state is gone, as after a crash while a snapshot was installed.
	if err := os.RemoveAll(filepath.Join(killed, "state")); err != nil {
		t.Fatal(err)
	}
	r = start(t, config(t, killed, b))
	if got := r.sum("a"); got != 210 {
		t.Errorf("sum from snapshot %d and log = %d; want 210", index, got)
	}
	if after := digest(r); after != before {
		t.Errorf("digests from snapshot and log = %s; want %s", after, before)
	}
	r.mustEnd()

	// A log that was truncated and no snapshot: refused.
	if err := os.RemoveAll(filepath.Join(killed, "state")); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(filepath.Join(killed, "snapshots")); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(config(t, killed, b)); !errors.Is(err, raftlog.ErrBehind) {
		t.Errorf("Open without state and snapshot = %v; want %v", err, raftlog.ErrBehind)
	}
}

// Raft may have no use for a checkpoint that the store is still writing.
func TestSnapshotWithoutUse(t *testing.T) {
	r := start(t, config(t, t.TempDir(), &broker{}))
	for i := range 20 {
		r.add(fmt.Sprint(i), "anna", 1)
		var s raft.FSMSnapshot
		var err error
		// An event is answered before its entry counts as applied. Raft, which calls
		// from the goroutine that applies, never sees the moment between.
		eventually(t, "the entry is applied", func() bool {
			s, err = r.fsm.Snapshot()
			return !errors.Is(err, errReplaying)
		})
		if err != nil {
			t.Fatal(err)
		}
		s.Release()
	}
	if err := r.TakeSnapshot(); err != nil {
		t.Fatal(err)
	}
}

func TestSnapshotWhenDue(t *testing.T) {
	cfg := config(t, t.TempDir(), &broker{})
	cfg.SnapshotBytes = 2 << 10
	r := start(t, cfg)
	for i := range 50 {
		r.add(fmt.Sprint(i), "a", 1)
	}
	newest := func() uint64 { index, _ := r.storage.snapshots.Newest(); return index }
	eventually(t, "a snapshot", func() bool { return newest() > 0 })
	before := newest()
	for i := range 50 {
		r.add(fmt.Sprint(100+i), "a", 1)
	}
	eventually(t, "the next snapshot", func() bool { return newest() > before })
	eventually(t, "one snapshot on disk", func() bool {
		entries, err := os.ReadDir(filepath.Join(cfg.Dir, "snapshots"))
		return err == nil && len(entries) == 1
	})
	r.mustEnd()
}

// A snapshot takes long to be sent, and the log goes on meanwhile: what follows it is
// still there when it has been installed, or the follower would never catch up.
func TestLogIsKeptBehindASnapshotThatIsSent(t *testing.T) {
	var c *trio
	var late, received atomic.Int64
	late.Store(-1)
	c = newTrio(t, func(i int, cfg *Config) {
		shortLog(i, cfg)
		open := cfg.OpenStore
		cfg.OpenStore = func(dir string, copy bool) (Store, error) {
			if late.Load() == int64(i) && filepath.Base(dir) == "check" && received.Add(1) < 4 {
				c.addMany(fmt.Sprint("while ", received.Load()), 30)
				if err := c.leader().TakeSnapshot(); err != nil {
					t.Error(err)
				}
			}
			return open(dir, copy)
		}
	})
	away := c.follower()
	if err := c.close(away.node); err != nil {
		t.Fatal(err)
	}
	// Nothing but a snapshot must help the follower: neither a request that was made before the log
	// was cut, nor the log of the other node, which may come to lead.
	const missed = maxAppendEntries + 30
	c.addMany("a", missed)
	c.expectSame("a", missed)
	for _, m := range c.members {
		if m == away {
			continue
		}
		if err := m.TakeSnapshot(); err != nil {
			t.Fatal(err)
		}
	}
	late.Store(int64(away.node))
	c.open(away.node)
	c.expectSame("a", missed)
	if n := received.Load(); n != 1 {
		t.Errorf("%d snapshots were sent; want one", n)
	}
}

// TestShortAbsenceNeedsNoSnapshot restarts a follower behind which the leader
// has taken a snapshot.
func TestShortAbsenceNeedsNoSnapshot(t *testing.T) {
	c := newTrio(t, nil)
	away := c.follower()
	if err := c.close(away.node); err != nil {
		t.Fatal(err)
	}
	c.addMany("a", 300)
	if err := c.leader().TakeSnapshot(); err != nil {
		t.Fatal(err)
	}
	c.open(away.node)
	c.expectSame("a", 300)
	if index, _ := away.storage.snapshots.Newest(); index > 0 {
		t.Errorf("a snapshot at %d was installed; want the log to do", index)
	}
	eventually(t, "applied up to the commit index", func() bool { return away.AppliedIndex() == c.leader().CommitIndex() })
}
