package replay

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// This file checks the result of a replay by its rows, without the rules that have led to it.

// compareDigest returns an [ErrDiverged] unless the digests of a group's shards add up to the archived sum.
func (r *Replay) compareDigest(g *group, archived state.Digest) error {
	return g.readStore(func(view state.Reader) error {
		var sum state.Digest
		for s := range r.groups.countShards() {
			digest, err := view.Digest(state.Shard(s))
			if err != nil {
				return fmt.Errorf("group %d: %w", g.Config.Group, err)
			}
			sum = sum.Add(digest)
		}
		if sum != archived {
			return fmt.Errorf("%w: group %d, entry %d at %s: the digest is %s after the replay, but %s in the archive",
				ErrDiverged, g.Config.Group, g.read, g.core.LogTime(), sum, archived)
		}
		return nil
	})
}

// noteLanes remembers the lanes on which an entry applies or acknowledges. All others are as consistent as in the snapshot.
func (r *Replay) noteLanes(e *core.Entry) {
	for i := range e.Items {
		if l, ok := r.groups.findLane(&e.Items[i]); ok {
			r.lanes[l] = true
		}
	}
}

func (r *Replay) checkCut(cut Cut) error {
	if !slices.ContainsFunc(cut.Groups, func(g GroupCut) bool { return !g.Waits }) {
		return fmt.Errorf("%w: every group is waiting for another group; group 0 stopped after entry %d",
			ErrInconsistent, cut.Groups[0].Index)
	}
	for s := range r.groups[0].Config.Shards {
		if err := r.groups.checkOwner(state.Shard(s)); err != nil {
			return err
		}
	}
	byEnds := func(a, b lane) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.to, b.to)) }
	for _, l := range slices.SortedFunc(maps.Keys(r.lanes), byEnds) {
		acked, sent := r.groups.readSender(l)
		if applied := r.groups.readReceiver(l); acked > applied || applied > sent {
			return fmt.Errorf("%w: the message queue from shard %d to %d has acknowledged %d, "+
				"applied %d and sent %d; want acknowledged <= applied <= sent",
				ErrInconsistent, l.from, l.to, acked, applied, sent)
		}
	}
	return nil
}

// checkOwner requires that one group has a shard. Its old group may not have heard of that yet, but must not serve it.
func (gs groups) checkOwner(s state.Shard) error {
	newest := gs.findPlacement(s)
	for id, g := range gs {
		if id == newest.Group && g.core.Causes().PlacementOf(s) != newest {
			return fmt.Errorf("%w: shard %d has not arrived in group %d, "+
				"although another group has recorded that move", ErrInconsistent, s, id)
		}
		if id != newest.Group && g.core.ServesShard(s) {
			return fmt.Errorf("%w: groups %d and %d both own shard %d", ErrInconsistent, id, newest.Group, s)
		}
	}
	return nil
}
