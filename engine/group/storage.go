package group

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/hashicorp/raft"

	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/lib/faultdisk"
)

// storage is the group's directory, with the Raft log and the snapshots in it. It repairs
// what a crash left unfinished, and guarantees that the log continues the state without a
// gap. Its fields are set during [Open] and never change, so it needs no lock.
type storage struct {
	cfg     *Config
	failure *failure

	snapshots *raftlog.Snapshots
	log       *raftlog.Log
	logStore  *logStore // log, as Raft sees it

	isFillingReplica func() bool // see [membership.isFillingReplica]
}

// Directories that hold the state, and temporary copies of it.
const (
	stateDir      = "state"
	oldStateDir   = "state.old"  // replaced, and being removed
	incomingDir   = "incoming"   // about to replace the state
	checkpointDir = "checkpoint" // about to become a snapshot
	recheckDir    = "recheck"    // a snapshot that is being scrubbed
	backupDir     = "backup"
)

// Raft's keys in the stable store.
var (
	currentTermKey  = []byte("CurrentTerm")
	lastVoteTermKey = []byte("LastVoteTerm")
)

func (d *storage) pathOf(name string) string { return filepath.Join(d.cfg.Dir, name) }

// snapshotIndex returns the index of the newest snapshot, 0 if there is none.
func (d *storage) snapshotIndex() uint64 {
	index, _ := d.snapshots.Newest()
	return index
}

func (d *storage) openSnapshots() (err error) {
	if err := raftlog.MakeDir(d.cfg.Dir); err != nil {
		return err
	}
	if err := ReadDamageNote(d.cfg.Dir); err != nil {
		return err
	}
	if d.snapshots, err = raftlog.OpenSnapshots(d.pathOf("snapshots")); err != nil {
		return err
	}
	// Copies left by the last run may hold data that has been erased since.
	for _, name := range []string{backupDir, incomingDir, recheckDir, checkpointDir, oldStateDir} {
		err = errors.Join(err, faultdisk.RemoveAll(d.pathOf(name)))
	}
	return errors.Join(err, d.installSeed())
}

func (d *storage) openLog() (err error) {
	snapshotIndex, snapshotTerm := d.snapshots.Newest()
	o := raftlog.Options{
		Dir: d.pathOf("log"), Group: uint64(d.cfg.Core.Group), Durability: d.cfg.Durability, Snapshot: snapshotIndex,
		OnSync:  d.cfg.Metrics.ObserveSync,
		OnFault: func(err error) { d.failure.stopReplica("log", fmt.Errorf("log: %w", err)) },
	}
	o.OnVerify = func(checked, records uint64) {
		d.cfg.Opening(fmt.Sprintf("%d of %d log records checked", checked, records))
	}
	d.cfg.Disk(&o)
	if d.log, err = raftlog.Open(o); err != nil {
		return err
	}
	// A group that starts from a seed has a snapshot, but no term yet.
	if term, err := d.log.GetUint64(currentTermKey); err != nil || term >= snapshotTerm {
		return err
	}
	return d.log.SetUint64(currentTermKey, snapshotTerm)
}

// prepareLog makes the log ready for Raft, or refuses it if it does not fit the state's
// applied index.
func (d *storage) prepareLog(applied uint64) error {
	first, last, err := d.log.Bounds()
	if err != nil {
		return err
	}
	snapshot := d.snapshotIndex()
	isReplaced, err := d.isLogReplaced(first, last)
	if err != nil {
		return err
	}
	if isReplaced { // the replica stopped while installing the snapshot
		if err := d.log.DeleteRange(first, last); err != nil {
			return err
		}
		first, last = 0, 0
	}
	applied = max(applied, snapshot) // a snapshot may be at an entry that leaves the state alone
	if end := max(last, snapshot); applied > end {
		return fmt.Errorf("%w: it ends at entry %d, but the state is at entry %d", raftlog.ErrBehind, end, applied)
	}
	if applied+1 < first {
		return fmt.Errorf("%w: the state is at entry %d, but the log begins at entry %d",
			raftlog.ErrBehind, applied, first)
	}
	d.logStore, err = newLogStore(d.log, d.failure.stopReplica, func() uint64 { return d.snapshots.RetainLogFrom(d.cfg.SnapshotBytes, d.isFillingReplica()) })
	if err != nil {
		return err
	}
	d.logStore.archiver, d.logStore.snapshotIndex = d.cfg.Archiver, d.snapshotIndex
	trailing := countTrailing(d.cfg, last-first+1, d.log.TotalBytes())
	d.logStore.neededFrom.Store(snapshot - min(snapshot, trailing))
	return nil
}

// isLogReplaced reports whether the log ends before the newest snapshot, or has a former leader's entry in its place.
func (d *storage) isLogReplaced(first, last uint64) (bool, error) {
	index, term := d.snapshots.Newest()
	switch {
	case last == 0 || index < first:
		return false, nil
	case last < index:
		return true, nil
	}
	var entry raft.Log
	err := d.log.GetLog(index, &entry)
	return err == nil && entry.Term != term, err
}

// undoPartialBootstrap resets the term if a bootstrap stopped between writing the term and
// the first entry. Raft would take that for existing state and wait for a configuration.
func (d *storage) undoPartialBootstrap() error {
	if last, err := d.log.LastIndex(); err != nil || last > 0 || d.snapshotIndex() > 0 || len(d.cfg.Voters) == 0 {
		return err
	}
	if term, err := d.logStore.GetUint64(currentTermKey); err != nil || term != 1 {
		return err
	}
	if vote, err := d.logStore.GetUint64(lastVoteTermKey); err != nil || vote != 0 {
		return err
	}
	return d.logStore.SetUint64(currentTermKey, 0)
}

// restoreState replaces the files of the closed state by the newest snapshot's.
func (d *storage) restoreState() error {
	incoming := d.pathOf(incomingDir)
	if err := faultdisk.RemoveAll(incoming); err != nil {
		return err
	}
	if err := d.snapshots.ExtractNewest(incoming); err != nil {
		return err
	}
	// The snapshot's sender may have other stages.
	if err := faultdisk.RemoveAll(d.pathOf(topologyFile)); err != nil {
		return err
	}
	return replaceDir(incoming, d.pathOf(stateDir), d.pathOf(oldStateDir))
}

// replaceDir moves a directory into the place of another, which is renamed to old and then
// removed. A crash leaves the target complete or missing, which [replica.openState] repairs
// from the snapshot.
func replaceDir(from, to, old string) error {
	if err := faultdisk.RemoveAll(old); err != nil {
		return err
	}
	if err := faultdisk.Rename(to, old); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := faultdisk.Rename(from, to); err != nil {
		return err
	}
	// Without the sync the old directory may come back, with files missing.
	if err := faultdisk.SyncDir(filepath.Dir(to)); err != nil {
		return err
	}
	return faultdisk.RemoveAll(old)
}

// closeLog leaves d.log set: the eraser may be about to list its files.
func (d *storage) closeLog(committed uint64) error {
	if d.log == nil {
		return nil
	}
	return d.log.Close(committed)
}
