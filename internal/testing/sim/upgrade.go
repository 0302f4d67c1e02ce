package sim

import (
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// Simulated builds know the newest feature level, or only the one before, which was
// released.
const (
	newest   = core.Level
	released = core.FirstLevel
)

// upgrades has some clusters go over to the next feature level while all else happens.
// Until then each replica may come back as either build.
func (w *world) upgrades() {
	if !w.mixed {
		return
	}
	w.after(w.between(200*state.Millisecond, 3*state.Second), func() {
		w.tracef("all replicas are to know level %d", newest)
		w.upgrading = true
		w.upgrade()
	})
}

// build draws which level a replica knows that starts.
func (w *world) build() uint64 {
	switch {
	case w.upgrading:
		return newest
	case w.mixed:
		return released + uint64(w.rng.IntN(2))
	default:
		return newest
	}
}

// formed is the first entry of a group none of whose builds is older: as the founders
// of a new cluster do, it puts the newest level in force.
func (w *world) formed() []byte {
	raise := core.Control{Kind: core.ControlRaise, Level: newest}
	return w.encode(&core.Entry{Level: core.FirstLevel, Items: []core.Item{{Control: &raise}}})
}

// inForce is the highest level in force in a group that is known of: what groups say to
// each other is written at it.
func (w *world) inForce() uint8 {
	level := uint64(core.FirstLevel)
	for _, g := range w.groups {
		for _, r := range g.replicas {
			if r.up {
				level = max(level, r.core.Level())
			}
		}
	}
	return uint8(level)
}

// upgrade restarts one replica after the other that is of the older build. Once there
// is none, the groups are raised, each for itself: for a while they are at two levels.
func (w *world) upgrade() {
	defer w.after(w.between(50*state.Millisecond, 500*state.Millisecond), w.upgrade)
	for _, g := range w.groups {
		for _, r := range g.replicas {
			if r.up && r.core.Knows() < newest { // one that is down comes back as the newer build
				w.count("replica upgraded")
				r.crash()
				return
			}
		}
	}
	for _, g := range w.groups {
		if l := g.leader; l != nil && l.alive && l.tenure != nil && !g.raised() && w.rng.IntN(2) == 0 {
			w.count("feature level raised")
			l.command(core.Control{Kind: core.ControlRaise, Level: newest})
		}
	}
}

// raised reports whether a group is at the newest level, as its leader knows.
func (g *group) raised() bool {
	l := g.leader
	return l != nil && l.r.up && l.r.core.Level() == newest
}
