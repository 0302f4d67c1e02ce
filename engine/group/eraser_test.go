package group

import (
	"errors"
	"io"
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// A copy from before an erasure, which somebody still fetches, has who was erased in it:
// the replica is not done before it is gone.
func TestErasureWaitsForCopies(t *testing.T) {
	cfg := config(t, t.TempDir(), &broker{})
	r := start(t, cfg)
	r.add("1", "anna", 1)
	if _, err := r.BeginCopy("old"); err != nil {
		t.Fatal(err)
	}
	r.erase("anna")
	if err := r.sweepFiles(t.Context()); err != nil {
		t.Fatal(err)
	}
	if e, err := r.ErasureStatus(); err != nil || e.State != connectors.ErasureSweeping {
		t.Errorf("Erasure beside a copy from before = %+v, %v; want it %s", e, err, connectors.ErasureSweeping)
	}
	if err := r.DropCopy("old"); err != nil {
		t.Fatal(err)
	}
	if e, err := r.ErasureStatus(); err != nil || e.State != connectors.ErasureDone {
		t.Errorf("Erasure without it = %+v, %v; want it %s", e, err, connectors.ErasureDone)
	}
	r.mustEnd()
}

// The leader's snapshot may be older than the leader's sweep, so the replica is not done while it receives one.
func TestErasureWaitsForReceivedSnapshot(t *testing.T) {
	r := start(t, config(t, t.TempDir(), &broker{}))
	r.add("1", "anna", 1)
	r.erase("anna")
	if err := r.sweepFiles(t.Context()); err != nil {
		t.Fatal(err)
	}
	sink, err := r.eraser.storage.snapshots.Create(1, 1_000, 9, raft.Configuration{}, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := sink.Write(nil); err != nil {
		t.Fatal(err)
	}
	if e, err := r.ErasureStatus(); err != nil || e.State != connectors.ErasureSweeping {
		t.Errorf("erasure while a snapshot arrives = %+v, %v; want %s", e, err, connectors.ErasureSweeping)
	}
	if err := sink.Cancel(); err != nil {
		t.Fatal(err)
	}
	if e, err := r.ErasureStatus(); err != nil || e.State != connectors.ErasureDone {
		t.Errorf("erasure after the snapshot is deleted = %+v, %v; want %s", e, err, connectors.ErasureDone)
	}
	r.mustEnd()
}

// Nor is the replica done between accepting such a snapshot and installing it.
func TestErasureWaitsForInstalledSnapshot(t *testing.T) {
	r := start(t, config(t, t.TempDir(), &broker{}))
	r.add("1", "anna", 1)
	r.erase("anna")
	if err := r.sweepFiles(t.Context()); err != nil {
		t.Fatal(err)
	}
	snapshots := r.eraser.storage.snapshots
	stored, err := snapshots.List()
	if err != nil {
		t.Fatal(err)
	}
	meta, stream, err := snapshots.Open(stored[0].ID)
	if err != nil {
		t.Fatal(err)
	}
	snapshots.SetVerifier(nil) // the copy has another index than its state
	sink, err := snapshots.Create(1, meta.Index+1_000, meta.Term, meta.Configuration, meta.ConfigurationIndex, nil)
	if err != nil {
		t.Fatal(err)
	}
	_, err = io.Copy(sink, stream)
	if err := errors.Join(err, stream.Close(), sink.Close()); err != nil {
		t.Fatal(err)
	}
	if e, err := r.ErasureStatus(); err != nil || e.State != connectors.ErasureSweeping {
		t.Errorf("erasure before a snapshot is installed = %+v, %v; want %s", e, err, connectors.ErasureSweeping)
	}
	r.mustEnd()
}

// A sweep counts only if it comes after an operator's last step.
func TestErasureWaitsForOperators(t *testing.T) {
	cfg := config(t, t.TempDir(), &broker{})
	for _, input := range cfg.Core.Plan.Inputs {
		handle := input.Port.Handle
		input.Port.Handle = func(c operators.Context, e state.Visitable) error {
			c.(operators.Deferring).SetErasing(c.Cause().ID == "begin")
			return handle(c, e)
		}
	}
	r := start(t, cfg)
	check := func(when string, done bool) {
		if e, err := r.ErasureStatus(); err != nil || (e.State == connectors.ErasureDone) != done {
			t.Errorf("Erasure %s = %+v, %v; want done to be %t", when, e, err, done)
		}
	}
	r.erase("anna")
	for _, id := range []string{"begin", "end"} {
		r.add(id, "anna", 1)
		check("at the "+id, false)
		// Erasures that never all end must not put off the sweep for ever.
		early, late := r.isSweepDue(connectors.ErasureUndelivered, sweepPatience-1), r.isSweepDue(connectors.ErasureUndelivered, sweepPatience)
		if early || late != (id == "begin") {
			t.Errorf("at the %s a sweep is due: %t before its patience ends and %t then; want it only then, and while the erasure is unfinished", id, early, late)
		}
		if err := r.sweepFiles(t.Context()); err != nil {
			t.Fatal(err)
		}
		check("swept after the "+id, id == "end")
	}
	r.mustEnd()
}

// erase erases a name, as a row that another group has published.
func (r *running) erase(name string) {
	r.t.Helper()
	tables := core.Tables(r.cfg.Core.Plan)
	erased := tables[slices.IndexFunc(tables, func(t *state.Table) bool { return t.Name == "erased" })]
	r.HandleLane(&core.Lane{Incarnation: 1, To: uint64(core.GroupShard(testShards, 0)), First: 1,
		Messages: []core.Message{{Kind: core.KindBroadcast, Port: uint64(erased.ID), Key: name, Deleted: true}}})
	eventually(r.t, "the erasure", func() bool {
		e, err := r.ErasureStatus()
		return err == nil && e.Index > 0
	})
}
