package sim

import (
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// Kinds of faults, which [Config.Without] can disable.
const (
	Crashes   = "crashes"   // of replicas and of nodes
	Elections = "elections" // of other leaders while the old ones live
	Tails     = "tails"     // proposals of a deposed leader commit
	Installs  = "installs"  // of snapshots on replicas that lag
	Halts     = "halts"     // groups stopped by an entry that nobody can apply
	Stalls    = "stalls"    // replicas that apply nothing for a while
	Clocks    = "clocks"    // leaders' clocks jump
	Brokers   = "brokers"   // Kafka away, transactions failed, refused or of unknown outcome
	Topics    = "topics"    // input lost, topics recreated or given more partitions
	Networks  = "networks"  // messages between groups lost, late and doubled
	Moves     = "moves"     // of shards
	Upgrades  = "upgrades"  // from a release to the newest build, of some replicas before others

	Twins          = "twins"      // another cluster of the same name on the same Kafka
	ProgressLosses = "progress"   // the progress topic deleted or shortened
	Outages        = "outages"    // of the whole cluster, compared with one that runs
	Recoveries     = "recoveries" // of a cluster that has lost most of its nodes
	Regroups       = "regroups"   // restores into another number of groups
	Resizes        = "resizes"    // nodes join, a zone is lost, nodes leave
	Links          = "links"      // one link at a time is cut, between two nodes or to Kafka
)

// FaultKinds lists all kinds of faults.
func FaultKinds() []string {
	return []string{Crashes, Elections, Tails, Installs, Halts, Stalls, Clocks, Brokers, Topics, Networks, Moves,
		Upgrades, Twins, ProgressLosses, Outages, Recoveries, Regroups, Resizes, Links}
}

func (w *world) isDisabled(kind string) bool { return slices.Contains(w.cfg.Without, kind) }

// scheduleFaults injects faults at random intervals until healing.
func (w *world) scheduleFaults() {
	if w.healed != 0 {
		return
	}
	w.runAfter(w.stretch(w.randomTime(20*state.Millisecond, 600*state.Millisecond), faultStretch), func() {
		if w.hasFaults() {
			w.injectFault()
		}
		w.scheduleFaults()
	})
}

// injectFault injects one random fault, unless its kind is disabled.
func (w *world) injectFault() {
	g := w.groups[w.rng.IntN(len(w.groups))]
	r := g.replicas[w.rng.IntN(len(g.replicas))]
	n := w.rng.IntN(23)
	if w.isDisabled(faultKind(n)) {
		return
	}
	switch {
	case n < 6:
		if r.up {
			r.crash()
		}
	case n < 8:
		if l := g.leader; l != nil && l.alive {
			l.r.crash()
		}
	case n < 9:
		r.quarantine()
	case n < 10:
		w.crashNode(r.id)
	case n < 14:
		g.electLeader()
	case n < 15:
		w.countPath("broker away")
		w.kafka.downUntil = w.now + w.randomTime(0, 2*state.Second)
	case n < 18:
		w.countPath("replica stalled")
		r.stalled = w.now + w.randomTime(0, state.Second)
	case n < 20:
		r.stalled = w.now + state.Second
		w.runAfter(w.randomTime(200*state.Millisecond, state.Second), r.installSnapshot)
	case n < 22:
		g.jumpClock()
	default:
		g.injectHalt()
	}
}

// faultKind maps the draw of injectFault to its kind.
func faultKind(n int) string {
	switch {
	case n < 10:
		return Crashes
	case n < 14:
		return Elections
	case n < 15:
		return Brokers
	case n < 18:
		return Stalls
	case n < 20:
		return Installs
	case n < 22:
		return Clocks
	default:
		return Halts
	}
}

// crashNode takes a node down, with its replicas of all groups.
func (w *world) crashNode(node int) {
	w.countPath("node crashed")
	if w.cluster != nil {
		w.cluster.nodes[node].downUntil = w.now + w.randomTime(50*state.Millisecond, state.Second)
	}
	for _, g := range w.groups {
		if r := g.replicaOn(node); r != nil && r.up {
			r.crash()
		}
	}
}

// jumpClock steps the leader's wall clock. Log time follows it forward but never back.
// A node ends its leadership after such a step, and begins another with the new time. Here that takes a new term.
func (g *group) jumpClock() {
	l := g.leader
	if l == nil || !l.alive {
		return
	}
	by := g.w.randomTime(-10*state.Second, 10*state.Second)
	if by < 0 {
		g.w.countPath("clock of a leader jumps back")
	} else {
		g.w.countPath("clock of a leader jumps forward")
	}
	l.r.skew += by
	g.w.maxSkew += max(by, 0)
	g.w.tracef("g%d r%d: the clock jumps by %d us", g.id, l.r.id, by)
	l.stop()
	if slices.Contains(g.listCandidates(), l.r) {
		g.beginTerm(l.r)
	} else {
		g.electLeader()
	}
}

// leapClock sometimes starts a leadership with a clock that is far ahead for a few
// seconds. Log time must not follow it.
func (l *leadership) leapClock() {
	w := l.w
	if w.cfg.Clock != core.ClockWall || w.isDisabled(Clocks) || l.r.core.LogTime() == 0 || !w.faultOneIn(10) {
		return
	}
	w.countPath("clock of a leader is 40 days ahead")
	l.leap = 40 * state.Day
	w.runAfter(w.randomTime(state.Second, 3*state.Second), func() {
		if l.r.g.leader == l {
			l.r.g.electLeader()
		}
	})
}

// healFaults ends all faults once the workload's delayed inputs have arrived and the cluster
// is resized or restored, and the last cut is over. All work must then finish.
func (w *world) healFaults() {
	if w.kafka.delayed > 0 || w.isResizing() || w.archive.isRestoring() || w.cuts.isActive() {
		w.runAfter(100*state.Millisecond, w.healFaults)
		return
	}
	w.tracef("healed")
	w.healed, w.kafka.downUntil = w.now, 0
	for _, g := range w.groups {
		for _, r := range g.replicas {
			r.stalled = 0
			r.restart()
		}
		if g.leader == nil || !g.leader.alive {
			g.electLeader()
		}
	}
}
