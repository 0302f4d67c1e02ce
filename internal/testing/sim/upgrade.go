package sim

import (
	"fmt"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// The paths of an upgrade, which seeds must cover for each released level.
const (
	pathReplicaUpgraded = "replica upgraded from level %d"
	pathLevelRaised     = "feature level raised from %d"
)

func listUpgradePaths() (paths []string) {
	for _, level := range feature.Released {
		paths = append(paths, fmt.Sprintf(pathReplicaUpgraded, level), fmt.Sprintf(pathLevelRaised, level))
	}
	return paths
}

// pickBuilds returns the feature levels that a run's builds know, oldest first. The cluster is formed
// by the first: the newest build or, in a run with an upgrade, a release.
func (w *world) pickBuilds() []uint64 {
	if w.cfg.Clock != core.ClockWall || w.rng.IntN(2) != 0 || w.isDisabled(Upgrades) || w.cfg.Resizes { // a layout needs the newest level
		return []uint64{feature.Newest}
	}
	return append(slices.Clone(feature.Released[w.rng.IntN(len(feature.Released)):]), feature.Newest)
}

// scheduleUpgrade starts a rolling upgrade in runs with mixed builds. Until then a
// replica may restart as any of them.
func (w *world) scheduleUpgrade() {
	if len(w.builds) == 1 {
		return
	}
	w.runAfter(w.randomTime(200*state.Millisecond, 3*state.Second), func() {
		w.tracef("all replicas are to know level %d", feature.Newest)
		w.upgrading = true
		w.advanceUpgrade()
	})
}

// pickBuildLevel returns the feature level that a starting replica knows.
func (w *world) pickBuildLevel() uint64 {
	if w.upgrading || len(w.builds) == 1 {
		return feature.Newest
	}
	return w.builds[w.rng.IntN(len(w.builds))]
}

// foundingEntry is the first entry of a group. As in a new cluster, it raises the group to the level
// of the build that forms it.
func (w *world) foundingEntry() []byte {
	raise := core.NewFoundingRaise(w.builds[0])
	if w.cfg.NeverNew {
		raise = &core.Control{Kind: core.ControlRaise, Level: w.builds[0]}
	}
	return w.encodeEntry(&core.Entry{Level: core.FirstLevel, Items: []core.Item{{Control: raise}}})
}

// levelInForce is the highest level on any live replica. Messages between groups are
// encoded at it.
func (w *world) levelInForce() uint8 {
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

// advanceUpgrade restarts one replica of an old build. When none is left it raises the
// groups independently, so their levels differ for a while.
func (w *world) advanceUpgrade() {
	defer w.runAfter(w.randomTime(50*state.Millisecond, 500*state.Millisecond), w.advanceUpgrade)
	for _, g := range w.groups {
		for _, r := range g.replicas {
			if r.up && r.core.Knows() < feature.Newest { // one that is down comes back as the newer build
				w.countPath(fmt.Sprintf(pathReplicaUpgraded, r.core.Knows()))
				r.crash()
				return
			}
		}
	}
	for _, g := range w.groups {
		if l := g.leader; l.isActive() && !g.isUpgraded() && w.rng.IntN(2) == 0 {
			w.countPath(fmt.Sprintf(pathLevelRaised, l.r.core.Level()))
			l.proposeControl(core.Control{Kind: core.ControlRaise, Level: feature.Newest})
		}
	}
}

// isUpgraded reports whether the group's leader is at the newest level.
func (g *group) isUpgraded() bool {
	l := g.leader
	return l != nil && l.r.up && l.r.core.Level() == feature.Newest
}
