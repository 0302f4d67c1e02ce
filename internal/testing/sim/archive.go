package sim

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/objectstore"
	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
	"anabranch.dev/state/memstate"
)

// The archive's times and sizes, scaled down to a run of some seconds.
const (
	shipInterval     = 20 * time.Millisecond
	snapshotInterval = 2 * time.Second
	archiveRetention = 6 * time.Second
	pieceBytes       = 8 << 10
	spoolEntries     = 16 // that a replica keeps for the archive
	digestEvery      = 8  // entries
)

var errStore = errors.New("the object store is away")

// archiver writes the archive of a run with [Config.Restores], with the production code of package archive.
type archiver struct {
	w         *world
	store     *objectstore.Memory
	downUntil state.Time
	isReading bool // for a restore, which an administrator would repeat until the store answers

	writer    *archive.Writer
	spools    map[*replica]*spool
	copies    map[string]*memstate.Store // a snapshot's file holds only a key of this map
	cut       connectors.Snapshot        // being uploaded
	timelines []*timeline                // by incarnation, from 1
	decided   map[string]bool            // the ids of all records of all timelines
	restores  int                        // still to come
}

func startArchive(w *world) {
	if w.cfg.Restores == 0 {
		return
	}
	a := &archiver{w: w, copies: map[string]*memstate.Store{}, decided: map[string]bool{}, restores: w.cfg.Restores}
	a.store = &objectstore.Memory{Now: func() time.Time { return w.now.Wall() }, Fault: a.injectFault}
	w.archive = a
	a.beginTimeline()
	a.runRound()
	a.scheduleRestore()
}

func (a *archiver) config() archive.Config {
	return archive.Config{Store: a.store, Cluster: "sim", Key: []byte("key"), Parallel: 1}
}

func (a *archiver) beginTimeline() {
	writer, err := archive.NewWriter(a.config(), "OWN", archive.TimelineID{Incarnation: a.w.incarnation, ClusterID: "sim"})
	if err != nil {
		panic(err)
	}
	a.writer, a.spools = writer, map[*replica]*spool{}
	a.timelines = append(a.timelines, newTimeline(a.w))
}

func (a *archiver) injectFault(op objectstore.Operation, _ string) error {
	switch w := a.w; {
	case a.isReading:
	case w.now < a.downUntil, w.faultOneIn(100):
		w.countPath("object store failed")
		return errStore
	case op == objectstore.OpPut && w.faultOneIn(20):
		w.countPath("reply of the object store lost")
		return objectstore.ErrReplyLost
	}
	return nil
}

// checkError fails the run unless an error is one that was injected.
func (a *archiver) checkError(err error) {
	if err != nil && !errors.Is(err, errStore) && !errors.Is(err, objectstore.ErrReplyLost) {
		a.w.failf("archive: %w", err)
	}
}

// runRound lets every replica ship, and the first group's leader look after snapshots.
func (a *archiver) runRound() {
	w := a.w
	if a.restores == 0 { // nothing would read it
		return
	}
	if w.now > a.downUntil && w.faultOneIn(80) {
		a.downUntil = w.now + w.randomTime(0, state.Second)
	}
	for _, g := range w.groups {
		for _, r := range g.replicas {
			if r.up && r.stalled <= w.now {
				a.ensureSpool(r).stepShipper()
			}
		}
	}
	if w.groups[0].leader.isActive() && !slices.ContainsFunc(w.groups, func(g *group) bool { return g.findNewest() == nil }) {
		a.checkError(a.uploadIfDue())
	}
	w.runAfter(w.randomTime(5*state.Millisecond, 40*state.Millisecond), a.runRound)
}

func (a *archiver) uploadIfDue() error {
	ctx, now := context.Background(), a.w.now.Wall()
	due, _, err := a.writer.IsSnapshotDue(ctx, now, len(a.w.groups), snapshotInterval)
	if !due || err != nil {
		return err
	}
	if _, err := a.writer.UploadSnapshot(ctx, now, a); err != nil {
		return err
	}
	_, err = a.writer.Prune(ctx, now, archiveRetention)
	return err
}

// findNewest returns a running replica that has applied all that any has, or nil.
func (g *group) findNewest() *replica {
	for _, r := range g.replicas {
		if r.up && r.applied == len(g.results) && r.core.Halted() == nil {
			return r
		}
	}
	return nil
}

// TakeSnapshot implements connectors.Snapshots. The newest states of one instant are a consistent cut.
func (a *archiver) TakeSnapshot(context.Context) (connectors.Snapshot, error) {
	a.cut = connectors.Snapshot{Cluster: "sim", Origin: "OWN", Shards: a.w.cfg.Shards, Clock: string(a.w.cfg.Clock)}
	for _, g := range a.w.groups {
		r := g.findNewest()
		name := fmt.Sprintf("%d-%d-%d", a.w.incarnation, g.id, r.applied)
		a.copies[name] = r.store.Clone()
		a.cut.Parts = append(a.cut.Parts, connectors.SnapshotPart{Group: g.id, Index: uint64(r.applied), LogTime: r.core.LogTime(),
			Files: []connectors.SnapshotFile{{Name: name, Size: int64(len(name))}}})
	}
	return a.cut, nil
}

// DescribeSnapshot implements connectors.Snapshots.
func (a *archiver) DescribeSnapshot(context.Context, string) (connectors.Snapshot, error) {
	return a.cut, nil
}

// ReadSnapshot implements connectors.Snapshots.
func (a *archiver) ReadSnapshot(_ context.Context, _ string, _ int, file string, offset int64) ([]byte, error) {
	return []byte(file[offset:]), nil
}

// DropSnapshot implements connectors.Snapshots.
func (a *archiver) DropSnapshot(context.Context, string) error { return nil }

// recordOutput sees each entry that a replica applies. a may be nil.
func (a *archiver) recordOutput(r *replica, e *core.Entry, out *core.Output, isFirst bool) {
	if a == nil {
		return
	}
	s := a.ensureSpool(r)
	for _, erasure := range out.Erasures {
		s.erasures = append(s.erasures, archive.Erasure{Group: r.g.id, Index: out.Index, Event: erasure})
	}
	if !isFirst {
		return
	}
	a.timelines[len(a.timelines)-1].recordEntry(r, e, out)
	for _, rec := range out.Records {
		a.recordDecision(rec.ID)
	}
}

func (a *archiver) recordDecision(id string) {
	if a.decided[id] {
		a.w.failf("V5: %s is the id of two decisions", id)
	}
	a.decided[id] = true
}
