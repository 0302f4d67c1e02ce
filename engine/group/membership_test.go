package group

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestWipedFollowerRejoins has it come back under a new id while load goes on.
func TestWipedFollowerRejoins(t *testing.T) {
	c := newTrio(t, shortLog)
	stop := c.load("a")
	c.addMany("b", 100)
	lost := c.follower()
	if err := c.close(lost.node); err != nil {
		t.Fatal(err)
	}
	if err := c.leader().TakeSnapshot(); err != nil {
		t.Fatal(err)
	}
	c.rejoin(lost.node)
	if index, _ := lost.storage.snapshots.Newest(); index == 0 {
		t.Error("no snapshot was installed; want one, as the log is truncated")
	}
	eventually(t, "three voters", func() bool {
		s, err := c.leader().Status(context.Background())
		return err == nil && s.Voters == 3
	})
	members, index := c.leader().Members()
	if len(members) != 3 || index < 2 || strings.Contains(fmt.Sprint(members), firstVoters[lost.node]) {
		t.Errorf("Members() = %v, %d; want three without %s", members, index, firstVoters[lost.node])
	}

	// The old id is nobody's any more.
	_, err := c.leader().streams.layer.Dial(firstVoters[lost.node], time.Second)
	if err == nil || !strings.Contains(err.Error(), "replica is "+lost.replica()) {
		t.Errorf("stream to %s = %v; want it refused", firstVoters[lost.node], err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), longest)
	defer cancel()
	if _, err := c.leader().AdmitReplica(ctx, firstVoters[lost.node], 0); !errors.Is(err, ErrSuperseded) {
		t.Errorf("Admit(%s) = %v; want %v", firstVoters[lost.node], err, ErrSuperseded)
	}

	n := stop()
	c.expectSame("a", n)
	c.expectSame("b", 100)
	// It counts: with it, one of the others may go.
	c.kill(c.leader().node)
	c.add("last", "b")
	c.expectSame("b", 101)
}

// After a long copy, a new replica has more log to replay than lies between two snapshots.
func TestLogIsKeptUntilANewReplicaVotes(t *testing.T) {
	c := newTrio(t, func(_ int, cfg *Config) { cfg.SnapshotBytes = 16 }) // far less than a snapshot, which bounds what is kept
	joiner, leader := c.follower(), c.leader()
	if err := c.close(joiner.node); err != nil {
		t.Fatal(err)
	}
	compact := func(name string) (first uint64) {
		c.addMany(name, 30)
		err := leader.TakeSnapshot()
		if err == nil {
			first, err = leader.storage.log.FirstIndex()
		}
		if err != nil {
			t.Fatal(err)
		}
		return first
	}
	compact("a")
	joiner.generation++
	joiner.voters, joiner.dir = nil, filepath.Join(t.TempDir(), "joiner")
	c.open(joiner.node)
	eventually(t, "admission", func() bool {
		_, err := leader.AdmitReplica(t.Context(), joiner.replica(), 0)
		return err == nil
	})
	eventually(t, "the joiner has a snapshot", func() bool { return joiner.storage.snapshotIndex() > 0 })
	sent := joiner.storage.snapshotIndex()
	compact("b")
	if first := compact("c"); first > sent+1 {
		t.Errorf("log begins at %d while the replica catches up; want all after the snapshot at %d", first, sent)
	}
	if leader.maySweep() {
		t.Error("the leader may sweep while the replica catches up; that would delete the log")
	}
	eventually(t, "a sweep is allowed once the replica votes", func() bool {
		_, err := leader.AdmitReplica(t.Context(), joiner.replica(), joiner.AppliedIndex())
		return err == nil && leader.maySweep()
	})
}

func TestNonvoterNeverVotes(t *testing.T) {
	const timeout = 60 * time.Millisecond
	c := newTrio(t, func(_ int, cfg *Config) { cfg.Timeout = timeout })
	c.addMany("a", 10)
	joiner := c.follower()
	if err := c.close(joiner.node); err != nil {
		t.Fatal(err)
	}
	joiner.generation++
	joiner.voters, joiner.dir = nil, filepath.Join(t.TempDir(), "joiner")
	c.open(joiner.node)
	ctx, cancel := context.WithTimeout(context.Background(), longest)
	defer cancel()
	var step Admission
	eventually(t, "admission", func() (ok bool) {
		var err error
		step, err = c.leader().AdmitReplica(ctx, joiner.replica(), 0)
		return err == nil
	})
	if step != AdmitAdded {
		t.Errorf("first Admit = %q; want %q", step, AdmitAdded)
	}
	if step, err := c.leader().AdmitReplica(ctx, joiner.replica(), 1); err != nil || step != AdmitCatchingUp {
		t.Errorf("Admit of a replica that knows only the first members = %q, %v; want %q, however short the log", step, err, AdmitCatchingUp)
	}
	eventually(t, "the joiner has caught up", func() bool { return joiner.AppliedIndex() == c.leader().CommitIndex() })
	if s, err := joiner.Status(ctx); err != nil || s.Role != "joining" || s.Replica != joiner.replica() || s.Voters != 2 || joiner.IsVoter() {
		t.Errorf("Status = %+v, %v; want %s joining two voters", s.GroupStatus, err, joiner.replica())
	}
	// One of two voters is not enough, whatever the joiner would say.
	c.kill(c.leader().node)
	if within(10*timeout, func() bool { return c.leading() != nil }) {
		t.Fatalf("%s leads with the vote of a replica that has none", c.leading().replica())
	}
}

func TestRemoveKeepsQuorum(t *testing.T) {
	c := newTrio(t, nil)
	c.addMany("a", 5)
	l := c.leader()
	dead, other := c.members[(l.node+1)%3], c.members[(l.node+2)%3]
	c.kill(dead.node)
	ctx, cancel := context.WithTimeout(context.Background(), longest)
	defer cancel()
	eventually(t, "a refusal", func() bool { // the dead one was heard of just now
		if l.streams.answeredWithin(dead.replica(), l.cfg.Timeout) {
			return false
		}
		err := l.RemoveReplica(ctx, other.replica())
		if !errors.Is(err, ErrNoQuorum) {
			t.Fatalf("Remove(%s) = %v; want %v", other.replica(), err, ErrNoQuorum)
		}
		return true
	})
	if err := l.RemoveReplica(ctx, dead.replica()); err != nil {
		t.Errorf("Remove(%s) = %v; want it removed", dead.replica(), err)
	}
	if err := other.RemoveReplica(ctx, dead.replica()); !errors.Is(err, ErrNotLeader) {
		t.Errorf("Remove on a follower = %v; want %v", err, ErrNotLeader)
	}
	c.add("more", "a")
	c.expectSame("a", 6)
}
