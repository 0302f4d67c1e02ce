package verify

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/node"
	"anabranch.dev/engine/raftlog"
	"anabranch.dev/state"
	"anabranch.dev/state/pebblestate"
)

// replicaCheck reads all files of one replica and adds its findings to a report. It changes nothing,
// and goes on after a finding.
type replicaCheck struct {
	cfg       Config
	report    *Report
	offline   *node.Offline
	replica   *node.OfflineReplica
	name      string // of the node
	summary   Replica
	memberIDs []string // replicas that log and snapshots name as members
}

func (c *replicaCheck) addFinding(part Part, place, text string) {
	c.report.addFinding(c.name, c.replica.Group, part, place, text)
}

// checkAll runs every check. An error means that checking could not continue.
func (c *replicaCheck) checkAll(ctx context.Context) error {
	c.summary = Replica{Node: c.name, Group: c.replica.Group, Replica: c.replica.ID}
	if err := c.replica.RecordedDamage(); err != nil {
		c.addFinding(Note, "damaged", err.Error())
	}
	if entries, err := os.ReadDir(c.replica.Dir); err != nil || len(entries) == 0 {
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if c.replica.Made {
			c.addFinding(Log, filepath.Base(c.replica.Dir), "its files are gone")
		}
		return nil
	}
	if dir, ok := c.replica.SeedDir(); ok {
		return c.checkSeed(ctx, dir)
	}
	snapshots := c.checkSnapshots()
	c.checkLog()
	c.checkMembership()
	if err := c.checkState(ctx); err != nil {
		return err
	}
	for _, s := range snapshots {
		if err := c.checkSnapshotState(ctx, s); err != nil {
			return err
		}
	}
	c.report.Replicas = append(c.report.Replicas, c.summary)
	return nil
}

// checkSeed checks a restored replica that has never been opened.
func (c *replicaCheck) checkSeed(ctx context.Context, dir string) error {
	c.reportProgress("state of the new incarnation")
	found, err := c.inspectState(ctx, dir, func(place string, err error) { c.addFinding(statePart(place), "seed/"+place, err.Error()) })
	if err != nil {
		return err
	}
	c.recordState(found)
	if found.Reader != nil {
		err = c.checkRows(found)
	}
	c.report.Replicas = append(c.report.Replicas, c.summary)
	return errors.Join(err, found.Close())
}

func (c *replicaCheck) recordState(found *pebblestate.Inspection) {
	c.summary.Tables, c.summary.Bytes, c.summary.Rows, c.summary.Applied, c.summary.digests = found.Tables, found.Bytes, found.Rows, found.Applied, found.Digests
}

func (c *replicaCheck) reportProgress(what string) {
	c.cfg.Progress(fmt.Sprintf("node %s, group %d: %s", c.name, c.replica.Group, what))
}

// checkSnapshots compares the snapshots' files with their metadata.
func (c *replicaCheck) checkSnapshots() []raftlog.InspectedSnapshot {
	c.reportProgress("snapshots")
	list := raftlog.InspectSnapshots(filepath.Join(c.replica.Dir, "snapshots"), func(place string, err error) { c.addFinding(Snapshot, place, err.Error()) })
	for _, s := range list {
		c.summary.Snapshot = max(c.summary.Snapshot, s.Index)
		c.memberIDs = append(c.memberIDs, s.Replicas...)
	}
	return list
}

func (c *replicaCheck) checkLog() {
	c.reportProgress("log")
	found := raftlog.Inspection{
		Dir: filepath.Join(c.replica.Dir, "log"), Group: uint64(c.replica.Group), Snapshot: c.summary.Snapshot,
		Entry: func(_ uint64, data []byte) error {
			if err := c.cfg.Codec.Decode(data, new(core.Entry)); err != nil {
				return fmt.Errorf("entry is not readable: %w", err)
			}
			return nil
		},
		Fault: func(place string, err error) { c.addFinding(logPart(place), place, err.Error()) },
	}.Run()
	c.summary.First, c.summary.Last, c.summary.Records = found.First, found.Last, found.Records
	c.memberIDs = append(c.memberIDs, found.Replicas...)
}

// checkMembership requires that the replica's files name it as a member. Another node's files would
// pass every other check.
func (c *replicaCheck) checkMembership() {
	if c.replica.ID == "" || !c.replica.Made || len(c.memberIDs) == 0 || slices.Contains(c.memberIDs, c.replica.ID) {
		return
	}
	slices.Sort(c.memberIDs)
	c.addFinding(Identity, filepath.Base(c.replica.Dir), fmt.Sprintf("the files do not belong to replica %s: "+
		"they list the replicas %s", c.replica.ID, strings.Join(slices.Compact(c.memberIDs), ", ")))
}

func (c *replicaCheck) checkState(ctx context.Context) error {
	c.reportProgress("state")
	dir := filepath.Join(c.replica.Dir, "state")
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) && !c.replica.Made {
		return nil // a new replica that a crash cut short
	}
	found, err := c.inspectState(ctx, dir, func(place string, err error) { c.addFinding(statePart(place), place, err.Error()) })
	if err != nil {
		return err
	}
	c.recordState(found)
	switch {
	case found.Newer > 0: // this build is too old to judge the state
		err = &core.UnknownLevel{Knows: core.Level, Needs: uint64(found.Newer)}
	case found.Reader != nil:
		c.checkAppliedIndex(found.Applied)
		err = c.checkRows(found)
	}
	return errors.Join(err, found.Close())
}

func (c *replicaCheck) inspectState(ctx context.Context, dir string, fault func(place string, err error)) (*pebblestate.Inspection, error) {
	return pebblestate.Inspect(ctx, pebblestate.Options{Dir: dir, Tables: core.Tables(c.cfg.Plan), Codec: c.cfg.Codec, Knows: core.Level}, fault)
}

// checkAppliedIndex checks that the log continues where the state ends.
func (c *replicaCheck) checkAppliedIndex(index uint64) {
	index = max(index, c.summary.Snapshot) // an older state is replaced by the snapshot
	switch end := max(c.summary.Last, c.summary.Snapshot); {
	case index > end:
		c.addFinding(Applied, "state",
			fmt.Sprintf("the state is at entry %d, but the log ends at %d", index, end))
	case c.summary.First > 1 && index+1 < c.summary.First:
		c.addFinding(Applied, "state",
			fmt.Sprintf("the state is at entry %d, but the log begins at %d", index, c.summary.First))
	}
}

// checkRows checks the invariants of core and topology, on rows whose checksums have passed.
func (c *replicaCheck) checkRows(found *pebblestate.Inspection) error {
	if !c.offline.Known {
		return nil // how many shards and groups there are is not known
	}
	c.reportProgress("rows")
	if err := core.Inspect(c.coreConfig(), found.Reader, found.Shards, func(place, what string) { c.addFinding(Core, place, what) }); err != nil {
		return err
	}
	partial, err := core.ReadPartialShards(found.Reader, c.offline.Shards, c.replica.Group)
	if err != nil {
		return err
	}
	whole := slices.DeleteFunc(slices.Clone(found.Shards), func(s state.Shard) bool { return partial[s] })
	return c.cfg.Invariants(core.WithInlineRows(found.Reader, c.cfg.Plan, c.cfg.Codec), whole, func(place, what string) { c.addFinding(Invariant, place, what) })
}

func (c *replicaCheck) checkSnapshotState(ctx context.Context, s raftlog.InspectedSnapshot) error {
	if !s.Whole {
		return nil // checkSnapshots has reported it
	}
	c.reportProgress("snapshot " + s.ID)
	found, err := c.inspectState(ctx, s.State, func(place string, err error) {
		c.addFinding(Snapshot, "snapshots/"+s.ID+"/"+place, err.Error())
	})
	if err != nil {
		return err
	}
	// Its index may be that of an entry that does nothing to the state.
	if found.Reader != nil && found.Applied > s.Index {
		c.addFinding(Snapshot, "snapshots/"+s.ID, fmt.Sprintf("its state is at entry %d", found.Applied))
	}
	return found.Close()
}
