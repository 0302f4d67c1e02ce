package simload

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// timetable is a workload whose input is fixed in advance, so that two clusters can be given the
// same. At each tick, a second or more after the last, one thing happens to scarce goods and one
// to a shopper.
type timetable struct {
	Load
	outage   sim.Outage
	consents [persons][]consentChange
	clicks   map[string]click // by event id
	outcomes []string         // what the cluster has made of it, sorted
}

type consentChange struct {
	at      state.Time
	granted bool
}

type click struct {
	who int
	at  state.Time
}

const (
	firstTick     = 3 * state.Second // the shop has opened by then
	reminderDelay = 8 * state.Second
	ruleAtOnce    = "at_once"
	ruleReminder  = "reminder"
)

// CompareOutage gives one load to a cluster that runs without a fault, and to one that is down for
// part of it and catches up amid faults (V16). Both must decide and offer the same, and neither
// may offer without consent.
func CompareOutage(cfg sim.Config) (*sim.Report, error) {
	r := rand.New(rand.NewPCG(cfg.Seed, 4))
	outage := sim.Outage{After: firstTick + state.Time(5+r.IntN(10))*state.Second, Lasts: state.Time(5+r.IntN(120)) * state.Second}
	outage.After += state.Time(r.Int64N(int64(5 * state.Millisecond))) // a tick is under way
	shop, err := New(0)
	if err != nil {
		return nil, err
	}
	newTimetable := func() *timetable { return &timetable{Load: *shop, outage: outage, clicks: map[string]click{}} }
	live, down := newTimetable(), newTimetable()
	cfg.Outage = &sim.Outage{}
	first, err := sim.Run(cfg, live, live.Check, live.checkConsent, live.noteOutcomes)
	if err != nil {
		return first, fmt.Errorf("the cluster that runs: %w", err)
	}
	cfg.Outage = &outage
	report, err := sim.Run(cfg, down, down.Check, down.checkConsent, down.noteOutcomes, func(*sim.Final) []error {
		return compareOutcomes(live.outcomes, down.outcomes)
	})
	if err != nil {
		return report, fmt.Errorf("the cluster that is down for %d s: %w", outage.Lasts/state.Second, err)
	}
	report.Add(first)
	return report, nil
}

// Topics implements sim.Workload.
func (t *timetable) Topics() []sim.Topic {
	return append(t.Load.Topics(), sim.Topic{Alias: retail.TopicIdentities, Partitions: identityPartitions},
		sim.Topic{Alias: retail.TopicClicks, Partitions: clickPartitions})
}

// Delivered implements sim.Workload and does nothing.
func (t *timetable) Delivered(*operators.Record, *rand.Rand, state.Time, func(sim.Input)) {}

// Produce implements sim.Workload. It emits everything at once, each input with its delay.
func (t *timetable) Produce(r *rand.Rand, start state.Time, emit func(sim.Input)) bool {
	t.publishPolicies(start, emit)
	for i := range places {
		t.sendLocation(r, i, start, emit)
	}
	var open []string // orders that are neither shipped nor cancelled
	end := t.outage.After + t.outage.Lasts + 5*state.Second
	for after := firstTick; after < end || len(open) > 0; after += state.Second {
		later := func(in sim.Input) {
			in.After = after
			emit(in)
		}
		if len(open) > 2 || len(open) > 0 && (after >= end || r.IntN(4) == 0) {
			t.endOrder(r, open[0], start+after, later)
			open = open[1:]
		} else if order := t.changeGoods(r, start+after, later); order != "" {
			open = append(open, order)
		}
		t.actAsShopper(r, start+after, later)
		if after > t.outage.After && r.IntN(8) == 0 && len(open) == 0 { // a lull, in which only timers fire
			after += state.Time(r.IntN(40)) * state.Second
		}
	}
	return false
}

// publishPolicies sets the shortest life of a reservation, and rules that offer at every click.
func (t *timetable) publishPolicies(at state.Time, emit func(sim.Input)) {
	allocation := *policy.Default(policy.NameAllocation).Allocation
	allocation.ReservationTTL = state.Minute
	actions := *policy.Default(policy.NameActions).Actions
	rule := event.ActionRule{Rule: ruleAtOnce, Action: "re_engage", Purpose: event.PurposeMarketing, On: []string{"cart.added"}, To: event.ToCustomer,
		Once: event.OncePerTrigger, Valid: state.Hour, Propensity: state.One / 2, Context: state.One, Lever: state.One, Say: "come back"}
	reminder := rule
	reminder.Rule, reminder.On, reminder.After = ruleReminder, []string{"product.favourited"}, reminderDelay
	actions.Rules, actions.Caps, actions.Nothing = []event.ActionRule{rule, reminder}, nil, 0
	for _, p := range []*event.PolicyPublished{{Name: policy.NameAllocation, Allocation: &allocation}, {Name: policy.NameActions, Actions: &actions}} {
		t.n++
		emit(sim.Input{Command: new(t.newEvent("policy.published", at, p)), Key: p.Name})
	}
}

func (t *timetable) sendLocation(r *rand.Rand, i int, at state.Time, emit func(sim.Input)) {
	t.sendEvent(emit, retail.TopicReference, "location", at, &event.Location{Location: locationName(i), Kind: "store", Channel: "own_store",
		Timezone: "UTC", ShippingCost: state.Decimal(1+r.IntN(9)) * state.One, Pools: []string{"store"}}, 0)
}

// changeGoods sends a receipt, a count, new costs of a place or an order, whose number it returns.
func (t *timetable) changeGoods(r *rand.Rand, at state.Time, emit func(sim.Input)) (order string) {
	const scarce = 3 // SKUs
	sku, place, document := r.IntN(scarce), locationName(r.IntN(places)), fmt.Sprint("d-", t.n)
	switch n := r.IntN(10); {
	case n < 4:
		t.sendEvent(emit, retail.TopicStock, "stock.received", at, &event.StockReceived{SKU: skuName(sku), Location: place, Quantity: 1 + r.Int64N(3), Document: document}, 0)
	case n < 5:
		t.sendEvent(emit, retail.TopicStock, "stock.counted", at, &event.StockCounted{SKU: skuName(sku), Location: place, Quantity: r.Int64N(2), Document: document}, 0)
	case n < 6:
		t.sendLocation(r, r.IntN(places), at, emit)
	default:
		o := &event.OrderPlaced{Order: fmt.Sprint("o-", t.n), Channel: "own_online", Currency: "EUR"}
		for line := range 1 + r.IntN(2) {
			o.Lines = append(o.Lines, event.Line{Line: int64(line + 1), SKU: skuName((sku + line) % scarce), Quantity: 1 + r.Int64N(2), UnitPrice: state.One})
		}
		t.placed = append(t.placed, o)
		t.sendEvent(emit, retail.TopicSales, "order.placed", at, o, 0)
		return o.Order
	}
	return ""
}

func (t *timetable) endOrder(r *rand.Rand, order string, at state.Time, emit func(sim.Input)) {
	if r.IntN(3) == 0 {
		t.sendEvent(emit, retail.TopicSales, "order.cancelled", at, &event.OrderCancelled{Order: order, Document: "end-" + order, Currency: "EUR"}, 0)
		return
	}
	t.sendEvent(emit, retail.TopicSales, "order.shipped", at, &event.OrderShipped{Order: order, Document: "end-" + order}, 0)
}

// actAsShopper gives or withdraws consent, or clicks.
func (t *timetable) actAsShopper(r *rand.Rand, at state.Time, emit func(sim.Input)) {
	who := r.IntN(persons / 2)
	ids := []event.Identifier{{Type: "device", Value: fmt.Sprint("d-", who), Authenticated: true}}
	if r.IntN(3) == 0 || len(t.consents[who]) == 0 {
		granted := !t.hasConsent(who, at)
		t.consents[who] = append(t.consents[who], consentChange{at, granted})
		t.sendEvent(emit, retail.TopicIdentities, "consent.changed", at, &event.ConsentChanged{Identifiers: ids, Purpose: "marketing", Granted: granted}, 0)
		return
	}
	kind := []string{"cart.added", "product.favourited"}[r.IntN(2)]
	t.sendEvent(emit, retail.TopicClicks, kind, at, &event.Click{Session: fmt.Sprint("s-", who), Customer: ids, SKU: fmt.Sprint("seen-", t.n), Quantity: 1, Channel: "own_online"}, 0)
	t.clicks[t.sent[len(t.sent)-1].Events[0].ID] = click{who, at}
}

func (t *timetable) hasConsent(who int, at state.Time) (granted bool) {
	for _, c := range t.consents[who] {
		if c.at <= at {
			granted = c.granted
		}
	}
	return granted
}

// checkConsent holds each offer against the timetable. A click needs consent when it came, a reminder
// at some time between a second before it was due and a second after it was sent.
func (t *timetable) checkConsent(f *sim.Final) (errs []error) {
	for _, rec := range f.Records {
		offer, ok := rec.Payload.Value.(*event.ActionOffered)
		if !ok {
			continue
		}
		c, known := t.clicks[rec.Cause.ID]
		from, until := c.at, c.at
		if offer.Rule == ruleReminder {
			from, until = c.at+reminderDelay-state.Second, rec.Time+state.Second
		}
		grantedLater := slices.ContainsFunc(t.consents[c.who], func(x consentChange) bool { return x.granted && x.at > from && x.at <= until })
		if !known || !t.hasConsent(c.who, from) && !grantedLater {
			errs = append(errs, fmt.Errorf("V16: the offer %s after click %s lacks consent", offer.Rule, rec.Cause.ID))
		}
		f.Counts["offer with consent: "+offer.Rule]++
	}
	return errs
}

// noteOutcomes writes down the decisions and releases of all orders, and what clicks led to at once.
func (t *timetable) noteOutcomes(f *sim.Final) []error {
	racers := findRacers(f)
	for _, rec := range f.Records {
		switch p := rec.Payload.Value.(type) {
		case *event.AllocationDecided:
			if racers[loss{rec.Cause.ID, p.Order}] {
				t.outcomes = append(t.outcomes, describeRace(rec.Cause.ID, p)...)
				continue
			}
			t.outcomes = append(t.outcomes, fmt.Sprintf("%s attempt %d: %v, cost %s, %s", p.Order, p.Attempt, p.Lines, p.Cost, p.Because))
		case *event.AllocationReleased:
			t.outcomes = append(t.outcomes, fmt.Sprintf("%s released: %s", p.Order, p.Reason))
		case *event.ActionOffered:
			if p.Rule == ruleAtOnce {
				t.outcomes = append(t.outcomes, "offer after click "+rec.Cause.ID)
			}
		}
	}
	slices.Sort(t.outcomes)
	f.Counts["outcome compared"] += int64(len(t.outcomes))
	return nil
}

// loss says that an order has lost units in the shortfall that an event has caused.
type loss struct{ cause, order string }

// findRacers returns the losses that share their cause with the loss of an order in another group. Such orders are
// sourced again at the same time, and message delays decide their sequence, with or without an outage.
func findRacers(f *sim.Final) map[loss]bool {
	var losses []loss
	for _, rec := range f.Records {
		if p, ok := rec.Payload.Value.(*event.AllocationReleased); ok && p.Reason == "shortfall" {
			losses = append(losses, loss{rec.Cause.ID, p.Order})
		}
	}
	groupOf := func(l loss) int { return f.GroupOf(f.ShardOf("allocation", l.order)) }
	racers := map[loss]bool{}
	for _, l := range losses {
		racers[l] = slices.ContainsFunc(losses, func(other loss) bool {
			return other.cause == l.cause && groupOf(other) != groupOf(l)
		})
	}
	return racers
}

// describeRace returns the outcomes of a racer's decision. They say how many units each line has got, and which units
// the racers have got together. They leave open which racer has got which location.
func describeRace(cause string, p *event.AllocationDecided) (outcomes []string) {
	for _, l := range p.Lines {
		var units int64
		for _, part := range l.Parts {
			units += part.Quantity
			unit := fmt.Sprintf("replacement after %s: %s at %s/%s", cause, l.SKU, part.Location, part.Pool)
			outcomes = append(outcomes, slices.Repeat([]string{unit}, int(part.Quantity))...)
		}
		l.Parts = nil
		outcomes = append(outcomes, fmt.Sprintf("%s attempt %d: %v, %d units", p.Order, p.Attempt, l, units))
	}
	return outcomes
}

func compareOutcomes(live, down []string) []error {
	if slices.Equal(live, down) {
		return nil
	}
	only := func(these, others []string) string {
		return strings.Join(slices.DeleteFunc(slices.Clone(these), func(s string) bool { return slices.Contains(others, s) }), "\n  ")
	}
	return []error{fmt.Errorf("V16: only live:\n  %s\nonly after the outage:\n  %s", only(live, down), only(down, live))}
}
