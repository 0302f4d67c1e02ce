package sim

import (
	"errors"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/memstate"
)

// RegroupPaths lists the rare paths that a set of runs with [Config.Regroups] must cover.
var RegroupPaths = []string{"regrouped to more", "regrouped to fewer", "regrouped to one", "regrouped after a pause", "regrouped without a pause",
	"regrouping refused", "regrouped with undelivered records", "regrouped below the newest level", "leader changed in a pause"}

const maxRegrouped = 4 // groups

// scheduleRegroups repeatedly saves the cluster, stops it, and restores it into another number of groups, as
// `anabranch snapshot restore --groups` does. All other faults go on meanwhile. Nothing may be lost or doubled.
func (w *world) scheduleRegroups() {
	if !w.cfg.Regroups {
		return
	}
	w.runAfter(w.randomTime(100*state.Millisecond, 900*state.Millisecond), func() {
		switch {
		case w.healed != 0:
		case w.rng.IntN(2) == 0 && !slices.ContainsFunc(w.groups, func(g *group) bool { return !g.isUpgraded() }):
			w.tracef("the cluster is to pause")
			w.pausing = true
			w.pauseCluster(nil)
		default:
			w.regroupAtOnce(8)
		}
	})
}

// pauseCluster does what `anabranch cluster pause` does: it asks until all groups are paused and idle at the
// same indexes twice. The old cluster then runs on for a while after it was saved.
func (w *world) pauseCluster(before []int) {
	var idle []int
	for _, g := range w.groups {
		switch l := g.leader; {
		case !l.isActive():
		case !l.machines.IsPaused():
			l.proposeControl(core.Control{Kind: core.ControlPause})
		default:
			if records, _ := l.r.core.OutboxDepth(); records == 0 && l.r.core.LaneMessages() == 0 {
				idle = append(idle, l.r.applied)
			}
		}
	}
	if len(idle) < len(w.groups) || !slices.Equal(idle, before) {
		w.runAfter(50*state.Millisecond, func() { w.pauseCluster(idle) })
		return
	}
	saved, decided, term := w.saveGroups(), w.countDecided(), w.groups[0].term
	w.runAfter(w.randomTime(0, 1500*state.Millisecond), func() {
		if w.groups[0].term != term {
			w.countPath("leader changed in a pause")
		}
		if n := w.countDecided() - decided; n != 0 {
			w.failf("V5: %d records were decided after the paused cluster was saved", n)
		}
		if err := w.restoreGroups(saved); err != nil {
			w.failf("regroup a paused cluster: %w", err)
		}
		w.countPath("regrouped after a pause")
	})
}

// regroupAtOnce regroups a cluster that is saved under load and dies at that moment. It waits for one at
// which no record is on Kafka without an acknowledgement, because such a record would rightly come twice.
func (w *world) regroupAtOnce(tries int) {
	if tries == 0 || w.healed != 0 {
		w.scheduleRegroups()
		return
	}
	if !slices.ContainsFunc(w.groups, func(g *group) bool { return !g.isSavable() }) {
		switch err := w.restoreGroups(w.saveGroups()); {
		case err == nil:
			w.countPath("regrouped without a pause")
			return
		case errors.Is(err, core.ErrNotDrained):
			w.countPath("regrouping refused")
		default:
			w.failf("regroup: %w", err)
		}
	}
	w.runAfter(w.randomTime(state.Millisecond, 50*state.Millisecond), func() { w.regroupAtOnce(tries - 1) })
}

func (g *group) isSavable() bool {
	l := g.leader
	if !l.isActive() || l.r.applied < len(g.log) || l.r.core.Halted() != nil {
		return false
	}
	for rec := range l.r.core.VisitPendingRecords {
		if slices.ContainsFunc(g.w.kafka.records, func(r *operators.Record) bool { return r.ID == rec.ID }) {
			return false
		}
	}
	return true
}

func (w *world) countDecided() (n int) {
	for _, o := range w.kafka.outputs {
		n += len(o.emitted)
	}
	return n
}

// savedGroups implements [core.OldGroups].
type savedGroups []savedGroup

type savedGroup struct {
	core  *core.Core
	store *memstate.Store
}

func (s savedGroups) ReadGroup(group int, read func(*core.Core, state.Reader) error) error {
	view := s[group].store.View()
	return errors.Join(read(s[group].core, view), view.Close())
}

// saveGroups copies the leaders' states, through their stored bytes.
func (w *world) saveGroups() (saved savedGroups) {
	for _, g := range w.groups {
		store, err := g.leader.r.store.Clone().Reopen(w.tables)
		if err != nil {
			panic(err)
		}
		saved = append(saved, savedGroup{w.openCore(g.id, w.incarnation, store), store})
	}
	return saved
}

func (w *world) openCore(group int, incarnation uint64, store *memstate.Store) *core.Core {
	c, err := core.New(w.coreConfig(group, incarnation, feature.Newest), store)
	if err != nil {
		panic(err)
	}
	return c
}

// restoreGroups replaces the cluster with another number of groups. It changes nothing if that is refused.
func (w *world) restoreGroups(saved savedGroups) error {
	var r core.Regrouping
	for _, g := range saved {
		if err := r.AddGroup(g.core); err != nil {
			return err
		}
	}
	w.cfg.Groups = 1 + (len(saved)+w.rng.IntN(maxRegrouped-1))%maxRegrouped
	if w.cfg.Resizes {
		w.cfg.Groups = maxRegrouped
	}
	w.tracef("%d groups become %d", len(saved), w.cfg.Groups)
	w.incarnation++
	for _, g := range w.groups {
		g.retire()
	}
	w.groups, w.kafka.outputs, w.pausing = nil, nil, false
	for s := range w.placements {
		w.placements[s], w.previousGroup[s] = core.Placement{Shard: state.Shard(s), Group: w.initialGroup(state.Shard(s))}, -1
	}
	for id := range w.cfg.Groups {
		seed, again := w.makeSeed(&r, id, saved), w.makeSeed(&r, id, saved)
		if w.digestOf(seed) != w.digestOf(again) {
			w.failf("V6: g%d: two nodes have made different seeds", id)
		}
		w.startGroup(id, seed)
	}
	switch {
	case w.cfg.Groups == 1:
		w.countPath("regrouped to one")
	case w.cfg.Groups < len(saved):
		w.countPath("regrouped to fewer")
	default:
		w.countPath("regrouped to more")
	}
	if w.cfg.Resizes {
		w.foundCluster()
	} else {
		w.scheduleRegroups()
	}
	return nil
}

func (w *world) makeSeed(r *core.Regrouping, id int, saved savedGroups) *memstate.Store {
	store := memstate.New(w.tables, w.codec)
	c := w.openCore(id, w.incarnation, store)
	index, err := r.FillGroup(c, saved)
	if err != nil {
		panic(err)
	}
	c.BeginIncarnation(index+1, core.LanesContinue)
	return store
}

// retire stops a group for good, with the transactions that it has open.
func (g *group) retire() {
	g.retired, g.leader, g.tail = true, nil, nil
	for _, r := range g.replicas {
		if r.lead != nil {
			r.lead.stop()
		}
		r.up, r.lost = false, true
		r.restarts++
	}
	o := g.w.kafka.outputs[g.id]
	(&output{before: o}).fencePredecessors()
	g.w.checkOutput(o)
}

// startGroup starts a group from its seed. No model can follow its log from the beginning, as after a move.
func (w *world) startGroup(id int, seed *memstate.Store) {
	index := int(seed.Applied())
	g := &group{w: w, id: id, base: snapshot{index, seed}, log: make([]record, index), results: make([]applyResult, index),
		through: map[[2]uint64]uint64{}, moved: true}
	o, c := &output{group: id, incarnation: w.incarnation, epochs: make([]int, slots)}, w.openCore(id, w.incarnation, seed.Clone())
	for rec := range c.VisitPendingRecords {
		o.emitted = append(o.emitted, rec.ID)
	}
	if len(o.emitted) > 0 && w.cfg.Regroups {
		w.countPath("regrouped with undelivered records")
	}
	if c.Level() < feature.Newest && w.cfg.Regroups {
		w.countPath("regrouped below the newest level")
	}
	w.inspectStore(id, seed.Clone())
	w.groups, w.kafka.outputs = append(w.groups, g), append(w.kafka.outputs, o)
	for i := range w.cfg.Replicas {
		g.replicas = append(g.replicas, &replica{g: g, id: i})
	}
	g.replaceReplicas()
}
