package gate

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Offer is how far a movement has come in offering its free units to a crowded window. The passes take the three classes of the
// ranking in turn, and carry the likeliest passages of a class from step to step.
type Offer struct {
	Kind string `v:"kind"` // of the movement
	Pass int64  `v:"pass"`
	From string `v:"from"` // the row at which the pass goes on, or "" for its first

	Best []string `v:"best"` // the rows of the likeliest passages so far
}

// Limit (stores): Units of a sale or shipment that still need a matching RFID tag at a busy exit. Up to this limit, all
// candidate tags are ranked together, and the most likely tags are matched.
// Beyond (forgets ranked_passages): Candidate tags are processed in batches and ranked only within each batch, so an
// alert may report the wrong tag of the right SKU. The metric counts those batches.
const rankedUnits = 32

// The passes of an offer.
const (
	passTills  = iota
	passAfter  // the tags that left from the movement's time on
	passBefore // the others
)

// offerCover gives a movement's free units to passages that lack one: those at tills first, then
// the nearest in time, but those that left before a sale last.
func (o *Operator) offerCover(c operators.Context, m *Movement) {
	if m.freeUnits() <= 0 {
		return
	}
	rows := findStepRows(c, &o.offerSteps)
	waiting, next := o.listVerdicts(c, o.findWindow(c, m), rows, func(v *Verdict) bool { return o.waitsFor(c, v, m) })
	if next == "" {
		o.coverWaiting(c, m, waiting)
		return
	}
	if !o.offers.HasRows(c) { // resetting a running timer could postpone it for ever
		o.offerSteps.Start(c, "")
	}
	o.offers.Set(c, m.rowKey(), Offer{Kind: m.Kind})
}

// findWindow returns the passages that a movement may cover; see canCover.
func (o *Operator) findWindow(c operators.Context, m *Movement) window {
	if m.Kind == event.BookedSale {
		return window{sku: m.SKU, from: m.From - tillWindow, until: m.Until}
	}
	return window{sku: m.SKU, from: max(m.From, m.Time-o.readPolicy(c).DockWait), until: m.Until}
}

func (o *Operator) waitsFor(c operators.Context, v *Verdict, m *Movement) bool {
	return v.needsCover() && o.canCover(c, m, &v.Passage)
}

// continueOffer makes a step of the location's first offer.
func (o *Operator) continueOffer(c operators.Context, _ string) (operators.Progress, error) {
	for _, row := range o.offers.FirstKeys(c, "", 1) {
		offer, _ := o.offers.Get(c, row)
		m, _ := o.tableOf(offer.Kind).Get(c, row)
		if m.freeUnits() > 0 {
			o.advanceOffer(c, &m, &offer)
		}
		if m.freeUnits() > 0 && offer.Pass <= passBefore {
			o.offers.Set(c, row, offer)
		} else {
			o.offers.Delete(c, row)
		}
	}
	return operators.MoreIf(o.offers.HasRows(c), ""), nil
}

func (o *Operator) advanceOffer(c operators.Context, m *Movement, offer *Offer) {
	w, role := o.findWindow(c, m), event.RoleExit
	switch offer.Pass {
	case passTills:
		w.from, w.until, role = m.Time-tillWindow, min(w.until, m.Time+tillWindow), event.RoleTill
	case passAfter:
		w.from = m.Time
	case passBefore:
		w.until = m.Time - 1
	}
	w.row = offer.From
	rows := findStepRows(c, &o.offerSteps)
	// A faint passage is left out, because a step can't know whether a later one finds a likelier tag.
	waiting, next := o.listVerdicts(c, w, rows, func(v *Verdict) bool {
		return v.Passage.Role == role && !v.Passage.IsFaint && o.waitsFor(c, v, m)
	})
	waiting = append(o.takeBest(c, m, offer), waiting...)
	isRanked := next == "" // no later step can find a likelier passage
	if offer.Pass == passAfter {
		// These come likeliest first, but only a sale prefers them all to the tags that left before it.
		isRanked = m.Kind == event.BookedSale
	}
	switch {
	case isRanked || len(waiting) == 0:
		o.coverWaiting(c, m, waiting)
	case m.freeUnits() > rankedUnits:
		operators.CountForgotten(c, "ranked_passages", 1)
		o.coverWaiting(c, m, waiting)
	default:
		sortWaiting(c, m, waiting)
		for i := range min(int64(len(waiting)), m.freeUnits()) {
			offer.Best = append(offer.Best, waiting[i].Passage.rowKey())
		}
	}
	offer.From = next
	if next == "" {
		offer.Pass++
	}
}

// takeBest removes the passages that an offer has carried, and returns those that still wait.
func (o *Operator) takeBest(c operators.Context, m *Movement, offer *Offer) (best []Verdict) {
	for _, row := range offer.Best {
		if v, known := o.passages.Get(c, row); known && o.waitsFor(c, &v, m) {
			best = append(best, v)
		}
	}
	offer.Best = nil
	return best
}

// sortWaiting puts first the passages that a movement is likeliest to explain.
func sortWaiting(c operators.Context, m *Movement, waiting []Verdict) {
	rank := func(p *Passage) state.Time {
		if p.Role == event.RoleTill {
			return timeBetween(p.Time, m.Time) - tillWindow - 1
		}
		if p.IsFaint && p.Earlier > 0 {
			return longestSpan + p.Time - m.Time
		}
		if p.IsFaint { // after the tags that left at about the same time
			return faintWalk + p.Time - m.Time
		}
		if leftBeforeSale(c, p, m) {
			return m.Until - p.Time
		}
		return timeBetween(p.Time, m.Time)
	}
	slices.SortStableFunc(waiting, func(a, b Verdict) int { return cmp.Compare(rank(&a.Passage), rank(&b.Passage)) })
}

// coverWaiting gives a movement's free units to the likeliest of some passages.
func (o *Operator) coverWaiting(c operators.Context, m *Movement, waiting []Verdict) {
	sortWaiting(c, m, waiting)
	operators.CountForgotten(c, "revised_passages", int(min(int64(len(waiting)), m.freeUnits())-maxRevised))
	for i := range min(int64(len(waiting)), m.freeUnits(), maxRevised) {
		if o.awaitsBuyer(c, &waiting[i], m) {
			o.buyerTimer.Set(c, m.rowKey(), o.findBuyerDeadline(c, m))
			o.learnFromEarlyTag(c, &waiting[i], m)
		} else {
			o.takeCover(c, &waiting[i], m)
		}
	}
}

// A sale without EPCs belongs to the first tags that leave after it. One that left just before it
// may be the buyer's too, since clocks differ, but gets only a unit that no later tag needs.
// Below feature.BuyerLeavesAfter the tag that is judged first keeps the sale.

func leftBeforeSale(c operators.Context, p *Passage, m *Movement) bool {
	return m.Kind == event.BookedSale && p.Role == event.RoleExit && p.Time < m.Time && c.Level() >= feature.BuyerLeavesAfter
}

// awaitsBuyer reports whether a sale must not withdraw a tag's alert yet, because its buyer may still
// be in the store. A tag without an alert is covered at once, and alerts if it loses the sale.
func (o *Operator) awaitsBuyer(c operators.Context, v *Verdict, m *Movement) bool {
	if !leftBeforeSale(c, &v.Passage, m) || c.LogTime() >= o.findBuyerDeadline(c, m) {
		return false
	}
	s, _ := o.suspects.Get(c, v.Incident+v.Passage.Tag.EPC)
	return s.Reported
}

// findBuyerDeadline returns until when a sale expects its buyer.
func (o *Operator) findBuyerDeadline(c operators.Context, m *Movement) state.Time {
	if m.Arrived == 0 {
		return m.Until
	}
	return min(m.Until, m.Time+o.readPolicy(c).SaleWindow)
}

// closeSale offers what no buyer has carried out to the tags that left before the sale.
func (o *Operator) closeSale(c operators.Context, row string) error {
	if m, known := o.sales.Get(c, row); known {
		o.offerCover(c, &m)
	}
	return nil
}
