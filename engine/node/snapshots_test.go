package node

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/backup"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/pebblestate"
)

// load produces numbers for names, in turn, until it is stopped.
type load struct {
	stop chan struct{}
	done chan int // rounds produced
}

const loadNames = 10

func (r *rig) load(from int) *load {
	l := &load{stop: make(chan struct{}), done: make(chan int, 1)}
	go func() {
		for i := from; ; i++ {
			select {
			case <-l.stop:
				l.done <- i
				return
			default:
				produce(r.t, r.broker.Addr(), round(i)...)
			}
		}
	}()
	return l
}

func round(i int) (lines [][]byte) {
	for n := range loadNames {
		lines = append(lines, countertest.Line(fmt.Sprint("k", i, "-", n), fmt.Sprint("name", n), 1))
	}
	return lines
}

func (l *load) end() (rounds int) {
	close(l.stop)
	return <-l.done
}

// sums waits until every name's total is what was produced.
func (r *rig) sums(rounds int) {
	r.t.Helper()
	for n := range loadNames {
		eventually(r.t, fmt.Sprintf("total %d of name%d", rounds, n), func() bool {
			return r.sum(r.follower(), fmt.Sprint("name", n), connectors.Linearizable) >= int64(rounds)
		})
		if got := r.sum(r.follower(), fmt.Sprint("name", n), connectors.Linearizable); got != int64(rounds) {
			r.t.Errorf("name%d = %d; want %d", n, got, rounds)
		}
	}
}

// save saves a snapshot through a node.
func (r *rig) save(i int) string {
	r.t.Helper()
	dir := filepath.Join(r.t.TempDir(), "saved")
	if _, err := (backup.Saver{Dir: dir, From: r.nodes[i]}).Save(patient(r.t)); err != nil {
		r.t.Fatal(err)
	}
	return dir
}

// restore makes all nodes anew of a snapshot.
func (r *rig) restore(dir string) {
	r.t.Helper()
	for i := range r.cfgs {
		r.cfgs[i].Dir = filepath.Join(r.t.TempDir(), "node")
		restoreNode(r.t, r.cfgs[i], dir)
	}
}

func restoreNode(t testing.TB, cfg Config, dir string) {
	t.Helper()
	if err := Restore(patient(t), cfg, readRestoreOptions(t, cfg, dir)); err != nil {
		t.Fatal(err)
	}
}

func readRestoreOptions(t testing.TB, cfg Config, dir string) RestoreOptions {
	t.Helper()
	m, err := backup.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	cfg = cfg.WithDefaults()
	incarnation, err := m.CheckTarget(backup.Target{Cluster: cfg.Cluster, Topology: cfg.Plan.Name, FeatureLevel: core.Level, Shards: cfg.Shards,
		Groups: cfg.Groups, Clock: m.Clock, Lateness: cfg.Lateness, Fingerprint: cfg.Fingerprint})
	if err != nil {
		t.Fatal(err)
	}
	r := RestoreOptions{Incarnation: incarnation, Snapshot: m.Sum, Origin: m.Origin, GoLive: m.Clock != cfg.Clock,
		Extract: func(g int, to string) error { return backup.ExtractGroup(t.Context(), dir, m.Groups[g], to) }}
	for _, g := range m.Groups {
		r.Parts = append(r.Parts, RestorePart{Index: g.Index, Term: g.Term})
	}
	return r
}

// A snapshot saved under load is one cut of all groups: restored as a new cluster
// it goes on from there, and every input comes to its decision.
func TestSnapshotUnderLoadIsRestored(t *testing.T) {
	t.Parallel()
	r := startRig(t, func(_ int, cfg *Config) { cfg.Groups, cfg.BalanceEvery = 2, 100*time.Millisecond })
	r.spread(2)
	l := r.load(0)
	for n := range loadNames {
		eventually(t, "some decisions", func() bool { return r.sum(0, fmt.Sprint("name", n), connectors.Stale) > 5 })
	}
	var dirs []string
	for range 3 { // each at another moment of the load
		dirs = append(dirs, r.save(r.follower()))
	}
	after := r.sum(0, "name3", connectors.Linearizable)
	eventually(t, "decisions after the cut", func() bool { return r.sum(0, "name3", connectors.Stale) > after+5 })
	rounds := l.end()
	r.sums(rounds)
	for i := range r.nodes {
		r.stop(i)
	}

	dir := dirs[1]
	r.restore(dir)
	var compared []string
	for g := range 2 {
		compared = append(compared, sameRows(t, backup.GroupDir(dir, g), filepath.Join(r.cfgs[0].Dir, fmt.Sprintf("group-%d", g), "seed", "state"), g)...)
	}
	for n := range loadNames {
		if sum := fmt.Sprintf("name%d} tally/sum ", n); !slices.ContainsFunc(compared, func(row string) bool { return strings.Contains(row, sum) }) {
			t.Errorf("the sum of name%d is not among the %d rows of the snapshot", n, len(compared))
		}
	}
	r.startAll()
	r.nodes[0].mustForm()
	r.ready()
	l = r.load(rounds)
	rounds = l.end()
	r.sums(rounds)
	r.same()
	s, err := r.nodes[1].Status(patient(t))
	if err != nil || s.Incarnation != 2 {
		t.Errorf("Status = incarnation %d, %v; want 2", s.Incarnation, err)
	}
	delivered := map[string]bool{}
	for _, v := range consume(t, r.broker.Addr(), "t.totals", rounds*loadNames) {
		delivered[v] = true
	}
	for n := range loadNames {
		for i := 1; i <= rounds; i++ {
			if v := fmt.Sprintf("name%d=%d", n, i); !delivered[v] {
				t.Errorf("%s was never delivered", v)
			}
		}
	}
	// A node that loses its directory comes back into the new incarnation.
	gone := r.follower()
	r.stop(gone)
	if err := os.RemoveAll(r.cfgs[gone].Dir); err != nil {
		t.Fatal(err)
	}
	r.start(gone)
	r.ready()
	if got := r.nodes[gone].dir.Incarnation(); got != 2 {
		t.Errorf("incarnation of a node that came back = %d; want 2", got)
	}
	r.same()
}

// sameRows compares a group's state in a snapshot with the one made of it: all
// shards have equal digests and rows but the group's own, where one row differs. It returns the rows.
func sameRows(t testing.TB, saved, made string, g int) []string {
	t.Helper()
	plan, err := countertest.Plan()
	if err != nil {
		t.Fatal(err)
	}
	look := func(dir string) (digests map[state.Shard]state.Digest, rows []string) {
		found, err := pebblestate.Inspect(patient(t), pebblestate.Options{Dir: dir, Tables: core.Tables(plan), Codec: codec.New()}, func(place string, err error) {
			t.Errorf("%s: %s: %v", dir, place, err)
		})
		if err != nil {
			t.Fatal(err)
		}
		digests = map[state.Shard]state.Digest{}
		for _, d := range found.Digests {
			digests[d.Shard] = d.Digest
		}
		for _, shard := range found.Shards {
			err := found.Reader.Rows(shard, func(id state.CellID, tab *state.Table, row string, v state.Visitable) bool {
				b, err := codec.New().Append(nil, core.Level, v)
				if err != nil {
					t.Fatal(err)
				}
				rows = append(rows, fmt.Sprintf("%v %s %q %x", id, tab, row, b))
				return true
			})
			if err != nil {
				t.Fatal(err)
			}
		}
		if err := found.Close(); err != nil {
			t.Fatal(err)
		}
		return digests, rows
	}
	before, rowsBefore := look(saved)
	after, rowsAfter := look(made)
	own := core.GroupShard(16, g)
	for shard, d := range before {
		if shard != own && after[shard] != d {
			t.Errorf("digest of shard %d = %s; want %s", shard, after[shard], d)
		}
	}
	if len(rowsBefore) != len(rowsAfter) {
		t.Fatalf("%d rows before, %d after; want as many", len(rowsBefore), len(rowsAfter))
	}
	var differ []string
	for i := range rowsBefore {
		if rowsBefore[i] != rowsAfter[i] {
			differ = append(differ, rowsAfter[i])
		}
	}
	// A restore also forgets the Kafka cluster.
	differ = slices.DeleteFunc(differ, func(row string) bool { return strings.Contains(row, "!group/kafka") })
	if len(differ) != 1 || !strings.Contains(differ[0], "group") {
		t.Errorf("rows that differ: %q; want the group's own", differ)
	}
	return rowsAfter
}

// A machine that is switched off does not keep the cluster from being saved, nor the
// others from deleting what they have kept for that.
func TestSaveWithoutOneNode(t *testing.T) {
	t.Parallel()
	var off atomic.Pointer[string]
	r := startRig(t, func(_ int, cfg *Config) {
		cfg.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			if gone := off.Load(); gone != nil && address == *gone {
				<-ctx.Done()
				return nil, ctx.Err()
			}
			return new(net.Dialer).DialContext(ctx, "tcp", address)
		}
	})
	r.stop(0)
	off.Store(&r.cfgs[0].Peer)
	leader := r.leader()
	if _, err := backup.Open(r.save(r.follower())); err != nil {
		t.Error(err)
	}
	if left, err := filepath.Glob(filepath.Join(r.cfgs[leader].Dir, "group-0", "backup", "*")); err != nil || len(left) > 0 {
		t.Errorf("the leader keeps %v, %v; want nothing", left, err)
	}
}

// leave stops a node, keeps its directory as it is then, and starts it again: what
// is decided afterwards is not in what is kept.
func (r *rig) leave(i int) string {
	r.t.Helper()
	r.stop(i)
	dir := copyDir(r.t, r.cfgs[i].Dir)
	r.start(i)
	r.ready()
	return dir
}

// listing is all files of a directory with their sizes.
func listing(t testing.TB, dir string) (list []string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, e os.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		info, err := e.Info()
		if err == nil {
			list = append(list, fmt.Sprint(path, info.Size(), info.ModTime().UnixNano()))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return list
}
