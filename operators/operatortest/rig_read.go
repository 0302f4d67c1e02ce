package operatortest

import (
	"fmt"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// This file reads the state of a [Rig].

// Query asks a stage about a key.
func (r *Rig) Query(stage, query, key string, q state.Visitable) (state.Visitable, error) {
	return r.groupOfKey(stage, key).core.Query(stage, query, key, q)
}

// ReadKey calls fn with the reader that a query of a stage has for a key. The plan must have the stage.
func (r *Rig) ReadKey(stage, key string, fn func(operators.Reader)) {
	r.groupOfKey(stage, key).core.ReadKey(r.plan.Stage(stage), key, fn)
}

// Rows visits the rows of one key of a stage, table by table, in key order.
func (r *Rig) Rows(stage, key string, fn func(t *state.Table, row string, value state.Visitable)) error {
	s := r.plan.Stage(stage)
	if s == nil {
		return fmt.Errorf("plan %s: no stage %q", r.plan.Name, stage)
	}
	r.groupOfKey(stage, key).core.ReadKey(s, key, func(rows operators.Reader) {
		for _, t := range s.Decl.Tables {
			rows.ScanRows(t, "", "", func(row string, v state.Visitable) bool {
				fn(t, row, v)
				return true
			})
		}
	})
	return nil
}

// Stored visits every row of all groups as it is stored, those of the core too.
func (r *Rig) Stored(fn func(row state.StoredRow)) error {
	for n, g := range r.groups {
		view := g.store.View()
		for s := range state.Shard(shards + len(r.groups)) {
			if s < shards && r.dealShard(s, len(r.groups)) != n {
				continue
			}
			if err := view.Stored(s, func(row state.StoredRow) bool { fn(row); return true }); err != nil {
				return err
			}
		}
		if err := view.Close(); err != nil {
			return err
		}
	}
	return nil
}

// Erasure says when an erasure was last noted for sweeping, and whether one is unfinished.
func (r *Rig) Erasure() (noted state.Time, unfinished bool) {
	for _, g := range r.groups {
		_, at := g.core.LastErasure()
		noted, unfinished = max(noted, at), unfinished || g.core.HasUnfinishedErasure()
	}
	return noted, unfinished
}
