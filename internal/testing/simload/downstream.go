package simload

import (
	"maps"
	"math/rand/v2"
	"slices"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
)

// downstream is a workload for the consumers of state topics. It runs the shop of [Orders] beside the customers of
// [People], and adds holds, moves, consents, erasures and changes of the outputs policy. At rest, the latest records of each
// topic must equal the state (downstream_check.go).
type downstream struct {
	shop   *Orders
	people *People
	admin  Load // sends what the other two don't

	isOff bool // the optional topics
}

// RunDownstream simulates the consumers of all state topics. The configuration may ask for restores.
func RunDownstream(cfg sim.Config) (*sim.Report, error) {
	people, err := NewPeople(120)
	if err != nil {
		return nil, err
	}
	// The three senders share a source, so their ids begin far apart.
	people.n = 1_000_000
	w := &downstream{shop: newOrders(people.plan, 40), people: people, admin: Load{plan: people.plan, n: 2_000_000}, isOff: true}
	w.shop.isDescribed = true // orders may overtake the master data, because these checks hold for any outcome
	cfg.Calm, cfg.Republishes, cfg.Without = true, true, append(slices.Clone(cfg.Without), sim.Upgrades)
	return sim.Run(cfg, w, w.checkTopics, checkAssertions)
}

// Plan implements sim.Workload.
func (w *downstream) Plan() *topology.Plan { return w.people.plan }

// Topics implements sim.Workload.
func (w *downstream) Topics() []sim.Topic { return w.people.Topics() }

// Delivered implements sim.Workload.
func (w *downstream) Delivered(rec *operators.Record, r *rand.Rand, now state.Time, emit func(sim.Input)) {
	w.shop.Delivered(rec, r, now, emit)
}

// Produce implements sim.Workload. Its last policy switches the topics on.
func (w *downstream) Produce(r *rand.Rand, now state.Time, emit func(sim.Input)) bool {
	hasMore := w.shop.Produce(r, now, emit)
	if r.IntN(2) == 0 || !w.people.opened {
		w.people.Produce(r, now, emit)
	}
	switch n := r.IntN(120); {
	case w.isOff && (n < 8 || !hasMore), n == 0 && hasMore:
		w.switchTopics(now, emit)
	case n < 12 && len(w.shop.byNumber) > 0:
		w.intervene(r, now, emit)
	case n < 18:
		w.changeConsent(r, now, emit)
	case n < 21:
		named := randomIdentifier(r, r.IntN(persons))
		w.admin.n++
		erasure := w.admin.newEvent("subject.erased", now, &event.SubjectErased{Identifiers: []event.Identifier{named}})
		emit(sim.Input{Key: event.IdentifierKey(named), Command: &erasure})
	}
	return hasMore
}

func (w *downstream) switchTopics(now state.Time, emit func(sim.Input)) {
	w.isOff = !w.isOff
	outputs := &event.OutputsPolicy{FulfilmentOrders: !w.isOff, CustomerStates: !w.isOff, KeepFinished: keepFinished}
	w.admin.n++
	e := w.admin.newEvent("policy.published", now, &event.PolicyPublished{Name: policy.NameOutputs, Outputs: outputs})
	emit(sim.Input{Key: policy.NameOutputs, Command: &e})
}

func (w *downstream) changeConsent(r *rand.Rand, now state.Time, emit func(sim.Input)) {
	e := &event.ConsentChanged{Identifiers: []event.Identifier{randomIdentifier(r, r.IntN(persons))}, Purpose: "marketing",
		Granted: r.IntN(2) == 0}
	w.admin.sendEvent(emit, retail.TopicIdentities, "consent.changed", now, e, 0)
}

// keepFinished is longer than a cluster at rest waits for a timer, so some finished orders remain in the end.
const keepFinished = 10 * state.Second

func (w *downstream) intervene(r *rand.Rand, now state.Time, emit func(sim.Input)) {
	e := &event.OrderIntervened{Order: pick(r, slices.Sorted(maps.Keys(w.shop.byNumber))), Author: "desk", Reason: "test",
		Action: pick(r, []string{event.InterventionHold, event.InterventionRelease, event.InterventionMove})}
	w.admin.sendEvent(emit, retail.TopicSales, "order.intervened", now, e, 0)
}
