package node

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/state/codec"
)

func startAlone(t *testing.T, configure func(cfg *Config)) *rig {
	r := newRig(t, 1, func(_ int, cfg *Config) { configure(cfg) })
	r.startAll()
	r.ready()
	return r
}

// compactOften makes a node delete its log as soon as it may.
func compactOften(cfg *Config) {
	cfg.SnapshotBytes = 1 << 20
	cfg.Disk = func(o *raftlog.Options) { o.SegmentBytes = 256 << 10 }
}

// submitAndCompact writes 50 commands, which are more than the 2 MiB that stay behind a snapshot.
func (r *rig) submitAndCompact(round string) {
	r.t.Helper()
	for i := range 50 {
		r.submitNote(fmt.Sprint(round, i), note{"bert", strings.Repeat("x", 100<<10)})
	}
	if err := r.nodes[0].replicas.Group(0).TakeSnapshot(); err != nil {
		r.t.Fatal(err)
	}
}

func (s *testStore) expectOneRange(t *testing.T, commands int) {
	t.Helper()
	_, catalog := s.readCatalog(t)
	if got := len(s.listCommands(t)); got != commands || len(catalog.Ranges) != 1 || catalog.Ranges[0].EndsInGap {
		t.Errorf("the archive has %d commands and %d ranges; want %d in one range without a gap", got, len(catalog.Ranges), commands)
	}
}

func TestArchiveFollowsLeaderLevelAndLayout(t *testing.T) {
	tier.Require(t, tier.Full)
	t.Parallel()
	store := newTestStore()
	r := newRig(t, 4, func(i int, cfg *Config) {
		spread(0)(i, cfg)
		cfg.Archive, cfg.MaxLevel = store.newArchive(), 1
	})
	r.foundOn(3)
	r.awaitArchived(0)
	sent := 0
	for i := range 3 { // Each restart changes leaders.
		sent += r.submitEverywhere(fmt.Sprint("restart", i))
		r.cfgs[i].ReplicationFactor = 2
		r.replace(i, core.Level)
	}
	eventually(t, "the upgrade", func() bool {
		u, err := r.nodes[0].Upgrade(patient(t))
		return err == nil && u.Level == core.Level
	})
	sent += r.submitEverywhere("raised")
	r.awaitLayout(3, 2)
	r.cfgs[3].MaxLevel, r.cfgs[3].ReplicationFactor = core.Level, 2
	r.addHolder(3)
	r.awaitLayout(4, 2)
	sent += r.submitEverywhere("moved")
	r.awaitArchived(3)
	store.expectOneRange(t, sent*len(spreadNames))
	for i := range r.nodes {
		r.awaitArchiveAlarm(i, "")
	}
}

func TestSpoolOutlastsAbsentStore(t *testing.T) {
	t.Parallel()
	store := newTestStore()
	r := startAlone(t, func(cfg *Config) {
		cfg.Plan, cfg.Archive = planWithErasures(t), store.newArchive()
		compactOften(cfg)
	})
	r.awaitArchived(0)
	store.isAbsent.Store(true)
	r.submitAndCompact("before")
	r.stop(0)
	r.start(0)
	r.ready()
	r.submitAndCompact("after")
	r.awaitArchiveAlarm(0, "archive_failing: archive /archive: the node can't upload its log")
	r.awaitArchiveAlarm(0, "archive_behind")
	store.isAbsent.Store(false)
	r.awaitArchived(0)
	store.expectOneRange(t, 100)
	r.awaitArchiveAlarm(0, "")
	eventually(t, "the spool is deleted", func() bool {
		first, _, err := r.nodes[0].replicas.Group(0).CommittedBounds()
		return err == nil && first > 10
	})
}

// No further snapshot comes to compact the log, as on a disk that is too full to take entries.
func TestSpoolOfEarlierRunIsDeleted(t *testing.T) {
	t.Parallel()
	store := newTestStore()
	store.isAbsent.Store(true)
	r := startAlone(t, func(cfg *Config) {
		cfg.Plan, cfg.Archive = planWithErasures(t), store.newArchive()
		compactOften(cfg)
	})
	r.submitAndCompact("before")
	r.stop(0)
	r.cfgs[0].Archive.SpoolBytes = 1 << 20
	r.start(0)
	r.ready()
	eventually(t, "the spool is deleted", func() bool {
		first, _, err := r.nodes[0].replicas.Group(0).CommittedBounds()
		return err == nil && first > 10
	})
}

func TestErasureOutlastsGap(t *testing.T) {
	t.Parallel()
	store := newTestStore()
	r := startAlone(t, func(cfg *Config) {
		cfg.Plan, cfg.Archive = planWithErasures(t), store.newArchive()
		cfg.Archive.SpoolBytes = 1 << 20
		compactOften(cfg)
	})
	r.awaitArchived(0)
	store.isAbsent.Store(true)
	r.submitNote("erase", note{Name: "anna"})
	journal := r.cfgs[0].Dir + ".erasures"
	if _, err := os.Stat(journal); err != nil {
		t.Fatalf("an erasure is answered, and would not outlast a kill: %v", err)
	}
	r.submitAndCompact("lost")
	r.awaitArchiveAlarm(0, "will have a gap")
	r.stop(0)
	store.isAbsent.Store(false)
	r.start(0)
	r.ready()
	r.awaitArchived(0)

	reader, catalog := store.readCatalog(t)
	if len(catalog.Ranges) != 2 || !catalog.Ranges[0].EndsInGap || slices.Contains(store.listCommands(t), "erase") {
		t.Fatalf("the archive has %d ranges; want two, with the erasure in a gap between them", len(catalog.Ranges))
	}
	erasures, err := reader.ReadErasures(t.Context(), catalog)
	if err != nil || len(erasures) != 1 {
		t.Fatalf("ReadErasures = %+v, %v; want one", erasures, err)
	}
	if event, err := codec.New().Append(nil, core.Level, &erasures[0].Event); err != nil || !bytes.Contains(event, []byte("anna")) {
		t.Errorf("the archived erasure is %q, %v; want anna's", event, err)
	}
	if _, err := os.Stat(journal); err == nil {
		t.Error("the file of erasures is left after their upload")
	}
	if want := "anabranch_archive_gaps_total 1"; !strings.Contains(r.metrics(0), want) {
		t.Errorf("the metrics lack %s", want)
	}
}

// The store never answers, so whatever waited for it would wait for ever.
func TestNothingWaitsForHangingStore(t *testing.T) {
	t.Parallel()
	store := newTestStore()
	store.hangs.Store(true)
	r := startAlone(t, func(cfg *Config) { cfg.Archive = store.newArchive() })
	r.submit(0, "1", "a")
	r.awaitArchiveAlarm(0, "archive_behind")
	r.nodes[0].stop()
	eventually(t, "the stop", func() bool { return len(r.nodes[0].done) > 0 })
}

func TestStopArchivesTheRest(t *testing.T) {
	t.Parallel()
	store := newTestStore()
	r := startAlone(t, func(cfg *Config) { cfg.Archive = store.newArchive() })
	r.awaitArchived(0)
	r.stop(0)
	r.cfgs[0].Archive.Interval = time.Hour
	r.start(0)
	r.submit(0, "last", "a")
	r.stop(0)
	store.expectOneRange(t, 1)
}

func TestSnapshotsAreRenewedAndPruned(t *testing.T) {
	tier.Require(t, tier.Full)
	t.Parallel()
	store := newTestStore()
	r := startAlone(t, func(cfg *Config) {
		cfg.Archive = store.newArchive()
		cfg.Archive.Interval, cfg.Archive.SnapshotEvery, cfg.Archive.Retention = 2*time.Millisecond, time.Second, time.Second
	})
	r.awaitArchived(0)
	first := r.nodes[0].ReadArchive().Snapshot
	eventually(t, "the first snapshot is replaced", func() bool {
		_, catalog := store.readCatalog(t)
		return catalog.Timelines[0].Snapshots[0].Taken.After(first)
	})
}

func TestNodesNoticeSeparateStores(t *testing.T) {
	t.Parallel()
	r := startRig(t, func(i int, cfg *Config) {
		cfg.Archive = newTestStore().newArchive()
		cfg.Archive.Retention = time.Duration(i+1) * time.Hour
	})
	r.awaitArchiveAlarm(0, "archive.retention_days differs between nodes n1 and n3")
	r.awaitArchiveAlarm(r.follower(), "the nodes write to different archives")
}

func TestFollowerArchivesForLeaderWithout(t *testing.T) {
	t.Parallel()
	store := newTestStore()
	r := startRig(t, func(_ int, cfg *Config) { cfg.BalanceEvery = time.Hour })
	follower := r.follower()
	r.stop(follower)
	r.cfgs[follower].Archive = store.newArchive()
	r.start(follower)
	r.awaitArchiveAlarm(follower, "there is no archive on n")
	r.awaitArchived(follower)
	r.submit(0, "1", "a")
	r.awaitArchived(follower)
	store.expectOneRange(t, 1)
}
