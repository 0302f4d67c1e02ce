package operatortest

import (
	"fmt"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// Snapshot saves the state of a group, counted from 0, for [Rig.Crash]. The group keeps its log from then on.
func (r *Rig) Snapshot(group int) {
	g := r.groups[group]
	g.snapshot, g.log = g.store.Clone(), nil
}

// Crash discards a group's core and store. It recovers them as a replica does, from the stored bytes of the latest
// [Rig.Snapshot] and the log after it. It returns an error if the recovered state differs from the lost state.
// Messages between groups stay in flight, and no output is repeated.
func (r *Rig) Crash(group int) error {
	if err := r.recoverGroup(r.groups[group]); err != nil {
		return fmt.Errorf("recover group %d: %w", group, err)
	}
	return nil
}

func (r *Rig) recoverGroup(g *group) error {
	if g.snapshot == nil {
		return fmt.Errorf("no snapshot up to entry %d", g.index)
	}
	store, err := g.snapshot.Reopen(core.Tables(r.plan))
	if err != nil {
		return err
	}
	recovered, err := core.New(g.config, store)
	if err != nil {
		return err
	}
	index := g.snapshot.Applied()
	for _, b := range g.log {
		index++
		var entry core.Entry
		if err := r.codec.Decode(slices.Clone(b), &entry); err != nil {
			return fmt.Errorf("decode entry %d: %w", index, err)
		}
		if out := recovered.Apply(index, &entry); out.Halt != nil {
			return fmt.Errorf("halted at entry %d: %s", index, out.Halt.Code)
		}
	}
	for s := range state.Shard(shards + len(r.groups)) {
		if store.Digest(s) != g.store.Digest(s) {
			return fmt.Errorf("shard %d differs after entry %d", s, index)
		}
	}
	g.core, g.store = recovered, store
	return nil
}
