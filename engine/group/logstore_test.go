package group

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/hashicorp/raft"

	"anabranch.dev/engine/raftlog"
)

// rot spoils the record of an event in a replica's log. It goes by the event's
// id, because not every byte of a segment is of a record.
func rot(t *testing.T, dir, event string) {
	t.Helper()
	name := only(t, dir, "log", "*.wal")
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	at := bytes.Index(data, []byte(event))
	if at < 0 {
		t.Fatalf("%s has no record of %s", name, event)
	}
	data[at] ^= 1
	f, err := os.OpenFile(name, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.WriteAt(data[at:at+1], int64(at)); err != nil {
		t.Fatal(err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
}

// TestBadRecordWhileRunning has a leader meet a rotten record when it reads it
// for a follower that was away: it hands over and stops, and nothing panics.
func TestBadRecordWhileRunning(t *testing.T) {
	c := newTrio(t, nil)
	away := c.follower()
	if err := c.close(away.node); err != nil {
		t.Fatal(err)
	}
	c.addMany("a", 2*cachedEntries)
	l := c.leader()
	rot(t, l.dir, "a-100")
	c.open(away.node)
	c.expectDamaged(l.node, raftlog.ErrCorrupt.Error())
	c.add("more", "a")
	c.rejoin(l.node)
	c.expectSame("a", 2*cachedEntries+1)
}

// TestBadCommittedRecordWhileRunning has a record rot after it was checked and
// before it is applied, where Raft would panic.
func TestBadCommittedRecordWhileRunning(t *testing.T) {
	cfg := config(t, t.TempDir(), &broker{})
	r := start(t, cfg)
	for i := range 30 {
		r.add(fmt.Sprintf("event-%d", i), "a", 1)
	}
	r.mustEnd()
	g, err := Open(config(t, cfg.Dir, &broker{}))
	if err != nil {
		t.Fatal(err)
	}
	rot(t, cfg.Dir, "event-20")
	if err := run(t, g).wait(); !errors.Is(err, ErrDamaged) {
		t.Errorf("Run = %v; want %v", err, ErrDamaged)
	}
}

// TestBadCommittedRecordOfNewLeader has a replica that has just been elected meet a
// record that it can't read, after all were down. Raft's main goroutine ends with it,
// in the state of a leader.
func TestBadCommittedRecordOfNewLeader(t *testing.T) {
	var c *trio
	var armed atomic.Bool
	c = newTrio(t, func(node int, cfg *Config) {
		cfg.Disk = func(o *raftlog.Options) {
			o.Fault = func(op raftlog.Op, _ string) error {
				if op != raftlog.OpRead || !armed.Load() {
					return nil
				}
				m := c.up[node].Load()
				if m != nil && m.started.Load() && m.raft.State() == raft.Leader && wouldPanic() && armed.CompareAndSwap(true, false) {
					return syscall.EIO
				}
				return nil
			}
		}
	})
	c.addMany("a", 5)
	c.stopAll()
	armed.Store(true)
	for i := range c.members {
		c.open(i)
	}
	bad := -1
	eventually(t, "a fault", func() bool {
		bad = slices.IndexFunc(c.members[:], func(m *member) bool { return m.isStopped() })
		return bad >= 0
	})
	c.expectDamaged(bad, "input/output error")
	c.add("more", "a")
	c.rejoin(bad)
	c.expectSame("a", 6)
}

// TestReadAfterStop reads the log as Raft may do for its metrics after it has been shut
// down: the replica has stopped in order all the same.
func TestReadAfterStop(t *testing.T) {
	cfg := config(t, t.TempDir(), &broker{})
	r := start(t, cfg)
	r.add("1", "a", 1)
	r.mustEnd()
	r = start(t, cfg) // what it has not written itself is not in memory
	r.mustEnd()
	if err := r.storage.logStore.GetLog(1, new(raft.Log)); err == nil || r.Err() != nil {
		t.Errorf("read of a closed log: %v; fault %v, want an error and no fault", err, r.Err())
	}
}

// A new leader replaces a follower's last command by entries that never reach the FSM. The
// follower has applied them as soon as they are committed, though no command follows.
func TestCommandReplacedByNoops(t *testing.T) {
	log, err := raftlog.Open(raftlog.Options{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close(0)
	s, err := newLogStore(log, func(_ string, err error) { t.Error(err) }, func() uint64 { return 0 })
	if err != nil {
		t.Fatal(err)
	}
	s.beforeWrite, s.afterWrite = func([]*raft.Log) {}, func([]*raft.Log) {}
	s.snapshotIndex = func() uint64 { return 0 }
	if err := errors.Join(
		s.StoreLogs([]*raft.Log{{Index: 1, Type: raft.LogCommand}, {Index: 2, Type: raft.LogBarrier}, {Index: 3, Type: raft.LogCommand}}),
		s.DeleteRange(3, 3),
		s.StoreLogs([]*raft.Log{{Index: 3, Type: raft.LogNoop}, {Index: 4, Type: raft.LogBarrier}}),
	); err != nil {
		t.Fatal(err)
	}
	if before, after := s.skipNoops(0, 4), s.skipNoops(1, 4); before != 0 || after != 4 {
		t.Errorf("applied = %d before the first command and %d after it; want 0 and 4", before, after)
	}
}
