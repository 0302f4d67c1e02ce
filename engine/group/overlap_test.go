package group

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"anabranch.dev/engine/raftlog"
)

// purgeLog takes a snapshot and deletes the log before it, as an erasure does.
func (m *member) purgeLog() (snapshot uint64) {
	m.t.Helper()
	if err := m.TakeSnapshot(); err != nil {
		m.t.Fatal(err)
	}
	snapshot = m.storage.snapshotIndex()
	if err := m.storage.logStore.purgeBefore(snapshot); err != nil {
		m.t.Fatal(err)
	}
	return snapshot
}

func (m *member) readEntry(index uint64) *raft.Log {
	m.t.Helper()
	entry := new(raft.Log)
	if err := m.storage.logStore.GetLog(index, entry); err != nil {
		m.t.Fatal(err)
	}
	return entry
}

func (m *member) newHeader() raft.RPCHeader { return newElectionRequest(m.replica()).RPCHeader }

func TestFollowerAcceptsRepeatedEntriesThatItHasCompacted(t *testing.T) {
	t.Parallel()
	c := newTrio(t, nil)
	c.addMany("a", 10)
	c.expectSame("a", 10)
	leader, follower := c.leader(), c.follower()
	snapshot := follower.purgeLog()
	c.add("after the snapshot", "a")
	c.expectSame("a", 11)

	for _, through := range []uint64{snapshot - 3, snapshot - 2, snapshot, snapshot + 1} {
		previous := leader.readEntry(snapshot - 3)
		request := &raft.AppendEntriesRequest{RPCHeader: leader.newHeader(), Term: leader.raft.CurrentTerm(),
			PrevLogEntry: previous.Index, PrevLogTerm: previous.Term}
		for index := previous.Index + 1; index <= through; index++ {
			request.Entries = append(request.Entries, leader.readEntry(index))
		}
		var response raft.AppendEntriesResponse
		err := leader.transport.AppendEntries("", follower.transport.LocalAddr(), request, &response)
		if err != nil || !response.Success {
			t.Errorf("entries %d to %d: %+v, %v; want success", previous.Index+1, through, response, err)
		}
	}
	c.add("last", "a")
	c.expectSame("a", 12)
}

// The follower's later entries may be a former leader's, which the request has not checked.
func TestTrimmedRequestCommitsNothingBeyondItsEntries(t *testing.T) {
	for _, through := range []uint64{4, 6, 9} {
		request := appendRequest(2, 5, through)
		request.LeaderCommitIndex = 20
		trimAppliedEntries(request, 7)
		if request.LeaderCommitIndex != through || len(request.Entries) != int(max(through, 7)-7) {
			t.Errorf("entries 5 to %d: commits %d and keeps %d entries",
				through, request.LeaderCommitIndex, len(request.Entries))
		}
	}
}

func TestFollowerSkipsSnapshotThatItsLogCovers(t *testing.T) {
	t.Parallel()
	c := newTrio(t, nil)
	c.addMany("a", 10)
	c.expectSame("a", 10)
	leader, follower := c.leader(), c.follower()
	snapshot := follower.purgeLog()
	term := leader.raft.CurrentTerm()
	send := func(term, index uint64) (success bool) {
		const content = "not a snapshot" // installing it would fail
		request := &raft.InstallSnapshotRequest{RPCHeader: leader.newHeader(), SnapshotVersion: 1, Term: term,
			LastLogIndex: index, LastLogTerm: leader.readEntry(index).Term, Size: int64(len(content)),
			Configuration: raft.EncodeConfiguration(initialConfiguration(firstVoters))}
		var response raft.InstallSnapshotResponse
		to := follower.transport.LocalAddr()
		if err := leader.transport.InstallSnapshot("", to, request, &response, strings.NewReader(content)); err != nil {
			t.Errorf("snapshot at %d: %v", index, err)
		}
		return response.Success
	}
	if !send(term, snapshot-3) || !send(term, snapshot) {
		t.Error("a snapshot of applied entries is refused")
	}
	if send(term-1, snapshot) {
		t.Error("a former leader's snapshot is accepted")
	}
	stored := follower.readEntry(snapshot)
	nothingApplied := &overlap{log: follower.storage.logStore, snapshots: follower.storage.snapshots,
		applied: func() uint64 { return 0 }}
	if !nothingApplied.hasEntry(stored.Index, stored.Term) || nothingApplied.hasEntry(stored.Index, stored.Term+1) {
		t.Error("an entry that is not applied yet must count if, and only if, its term matches")
	}
	c.add("last", "a")
	c.expectSame("a", 11)
}

// stopLeaderWithLongerLog stops a leader with uncommitted entries. The others then commit an entry and compact
// their logs. The counter "a" is 2 afterwards.
func stopLeaderWithLongerLog(t *testing.T) (c *trio, former *member) {
	c = newTrio(t, nil)
	c.add("first", "a")
	const uncommitted = 200
	eventually(t, "a leader with entries that no other replica has", func() bool {
		former = c.leader()
		others := []int{(former.node + 1) % 3, (former.node + 2) % 3}
		for _, i := range others {
			c.kill(i)
		}
		end := former.raft.LastIndex() + uncommitted
		var last raft.Future
		for range uncommitted {
			last = former.raft.Barrier(0)
		}
		last.Error() // The leader gives up.
		isLong := former.raft.LastIndex() >= end
		if isLong {
			c.kill(former.node)
		}
		for _, i := range others {
			c.open(i)
		}
		return isLong
	})
	c.add("second", "a")
	c.expectSame("a", 2)
	for _, m := range c.members {
		if m != former {
			m.purgeLog()
		}
	}
	return c, former
}

func TestFormerLeaderWithLongerLogCatchesUpFromSnapshot(t *testing.T) {
	t.Parallel()
	c, former := stopLeaderWithLongerLog(t)
	c.open(former.node)
	c.add("third", "a")
	c.expectSame("a", 3)
}

func TestFormerLeaderThatStoppedWhileInstallingSnapshotCatchesUp(t *testing.T) {
	t.Parallel()
	c, former := stopLeaderWithLongerLog(t)
	snapshots := filepath.Join(former.dir, "snapshots")
	if err := os.CopyFS(snapshots, os.DirFS(filepath.Join(c.leader().dir, "snapshots"))); err != nil {
		t.Fatal(err)
	}
	c.open(former.node)
	c.add("third", "a")
	c.expectSame("a", 3)
}

func TestEmptyLogRefusesEntriesBeforeItsSnapshot(t *testing.T) {
	t.Parallel()
	log, err := raftlog.Open(raftlog.Options{Dir: t.TempDir(), Durability: raftlog.Disk})
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close(0)
	store := &logStore{log: log, snapshotIndex: func() uint64 { return 7 }}
	if err := store.StoreLog(&raft.Log{Index: 7, Term: 1}); !errors.Is(err, errCoveredBySnapshot) {
		t.Errorf("entry 7 after a snapshot at 7: %v", err)
	}
}

// The survivor with the later term is elected. The other has a former leader's uncommitted entries in its seed.
func TestSurvivorTakesTheLeadersSeed(t *testing.T) {
	t.Parallel()
	for name, otherIndex := range map[string]uint64{"of a longer log": 40, "of an equally long log": 30} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newTrio(t, nil)
			c.add("first", "a")
			c.expectSame("a", 1)
			c.close(0)
			c.addMany("a", 4)
			c.expectSame("a", 5)
			c.stopAll()
			c.b = &broker{}
			c.shape = func(_ int, cfg *Config) { cfg.Core.Incarnation++ }
			for i, last := range []raft.Log{{Index: 30, Term: 8}, {Index: otherIndex, Term: 7}} {
				m, cfg, dir := c.members[i], c.config(i), t.TempDir()
				seed := SeedConfig{Core: cfg.Core, OpenStore: cfg.OpenStore, From: filepath.Join(m.dir, stateDir),
					Dir: dir, Index: last.Index, Term: last.Term}
				if _, err := MakeSeed(t.Context(), seed); err != nil {
					t.Fatal(err)
				}
				m.dir, m.voters = dir, firstVoters[:2]
			}
			defer c.stopAll() // before the directories are removed
			c.open(0)
			c.open(1)
			c.addMany("b", 30)
			c.expectSame("b", 30)
			c.expectSame("a", 1)
		})
	}
}
