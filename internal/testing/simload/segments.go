package simload

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/customer/livesegment"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/customers"
)

// Segments is a workload in which people browse, buy, and give and withdraw consent, while their
// identifiers are linked, split and erased. The first policy comes when half of that has happened. Hold-outs begin and end throughout.
type Segments struct {
	crowd
	half   int               // of the actions
	probed map[string]string // customer id by event id
}

// RunSegments runs a seed with the given number of random actions.
func RunSegments(cfg sim.Config, actions int) (*sim.Report, error) {
	w := &Segments{half: actions / 2, probed: map[string]string{}}
	return w.runWorkload(cfg, actions, w)
}

func newSegmentsPolicy() *event.PolicyPublished {
	return &event.PolicyPublished{Name: policy.NameSegments, Segments: &event.SegmentsPolicy{ReviewEvery: state.Day, Declared: []event.Segment{
		{Segment: "all", When: "true", Purpose: "marketing", Live: true},
		{Segment: "browsers", When: "customer.favourites > 0 && customer.purchases == 0", Purpose: "marketing", Live: true},
		{Segment: "callable-buyers", When: "customer.purchases > 0 && 'phone' in customer.media", Purpose: "marketing", Live: true},
	}}}
}

// Produce implements sim.Workload.
func (w *Segments) Produce(r *rand.Rand, now state.Time, emit func(sim.Input)) bool {
	sendConsent := func(who event.Identifier, granted bool, after state.Time) {
		w.sendEvent(emit, retail.TopicIdentities, "consent.changed", now, &event.ConsentChanged{Identifiers: []event.Identifier{who}, Purpose: "marketing", Granted: granted}, after)
	}
	known := w.left > w.half || w.awaitPolicy(now, emit, newSegmentsPolicy(), func() {
		w.sendProbes(policy.NameSegments, func(who event.Identifier) {
			sendConsent(who, true, 0)
			w.probed[w.lastSent().ID] = identity.CustomerID(event.IdentifierKey(who), 0)
		})
	})
	if !known || r.IntN(4) > 0 { // the pauses spread the events over more faults
		return true
	}
	if r.IntN(8) == 0 {
		w.renewHoldOut(now, emit)
	}
	return w.sendActions(r, now, emit, func(who event.Identifier) {
		switch n, ids := r.IntN(10), []event.Identifier{who}; {
		case n < 5:
			sendConsent(who, n > 0 && personOf(who) >= w.erased, randomDelay(r)) // a new consent would bring an erased person back
		case n < 9:
			w.sendEvent(emit, retail.TopicClicks, "product.favourited", now, &event.Click{Session: "s", Channel: "own_online", SKU: "A", Customer: ids}, randomDelay(r))
		default:
			w.sendEvent(emit, retail.TopicSales, "sale.completed", now, &event.SaleCompleted{Receipt: fmt.Sprint(w.n), Channel: "own_store", Location: "till",
				Currency: "EUR", Customer: ids, Lines: []event.Line{{Line: 1, SKU: "B", Quantity: 1, UnitPrice: state.One}}}, randomDelay(r))
		}
	})
}

// Topics implements sim.Workload.
func (w *Segments) Topics() []sim.Topic {
	return append(w.crowd.Topics(), sim.Topic{Alias: retail.TopicClicks, Partitions: identityPartitions})
}

// Delivered implements sim.Workload.
func (w *Segments) Delivered(rec *operators.Record, _ *rand.Rand, _ state.Time, _ func(sim.Input)) {
	if rec.Type == "segment.entered" {
		for id, customer := range w.probed {
			if customer == rec.Key { // the cause may be the policy
				w.noteAnswer(id)
			}
		}
	}
}

// Check wants the records of each id and segment to alternate, and to add up to the segments of the final profiles.
func (w *Segments) Check(f *sim.Final) (errs []error) {
	folded, want := map[string]bool{}, map[string]bool{}
	for _, rec := range f.Records {
		if e, is := rec.Payload.Value.(*event.SegmentChanged); is {
			pair, enters := e.Customer+" in "+e.Segment, rec.Type == "segment.entered"
			if f.Counts[rec.Type+": "+e.Reason]++; folded[pair] == enters {
				errs = append(errs, fmt.Errorf("%s of %s does not alternate", rec.Type, pair))
			}
			folded[pair] = enters
		}
	}
	errs = append(errs, checkStageRows(f, []string{customers.StageCustomer}, func(home string, _ *state.Table, row string, v state.Visitable) error {
		if _, is := v.(*customer.Member); !is {
			return nil
		}
		view, err := queryKey[*customer.View](f, customers.StageCustomer, "customer", home, &customer.Question{Identifier: row})
		if err != nil {
			return err
		}
		for _, segment := range view.Segments {
			want[view.Profile.Customer+" in "+segment] = true
		}
		return nil
	})...)
	pairs := maps.Clone(folded)
	maps.Copy(pairs, want)
	for _, pair := range slices.Sorted(maps.Keys(pairs)) {
		if folded[pair] != want[pair] {
			errs = append(errs, fmt.Errorf("%s: the topic says %t, the profile %t", pair, folded[pair], want[pair]))
		}
	}
	errs = append(errs, checkHoldOutLedgers(f)...)
	isTombstone := func(v state.Visitable) bool {
		m, is := v.(*livesegment.Membership)
		return is && len(m.Segments) == 0
	}
	return append(errs, findErasedPersons(f, isTombstone, customers.StageMembership, customers.StageCustomer)...)
}
