package operatortest

import "anabranch.dev/state"

// Stored visits every row of all groups as it is stored, those of the core too.
func (r *Rig) Stored(fn func(row state.StoredRow)) error {
	for n, g := range r.groups {
		view := g.store.View()
		for s := range state.Shard(shards + len(r.groups)) {
			if s < shards && int(s)%len(r.groups) != n {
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
		_, at := g.core.Erased()
		noted, unfinished = max(noted, at), unfinished || g.core.Erasing()
	}
	return noted, unfinished
}
