package order

import (
	"maps"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// A label is often printed after the goods were booked out, so a later report may bring a parcel's tracking number.
// That report becomes an event of [intake.KindTracked], which moves no goods.

// Tracking says who carries a shipment, and under which number.
type Tracking struct {
	Carrier   string     `v:"carrier"`
	CarrierAt state.Time `v:"carrier_at"` // event time of the latest report with a carrier
	Number    string     `v:"number"`
	NumberAt  state.Time `v:"number_at"` // event time of the latest report with a number

	IsErased bool `v:"erased"` // the buyer was erased, so no repeated report may bring the number back
}

// recogniseParcel turns a shipment with tracking into an event of [intake.KindTracked] if it is about a booked parcel,
// although it is no exact repeat. It may leave out the lines, or state those that the first report has left out.
func (lg *shipmentLog) recogniseParcel(p *intake.Parked) {
	number := intake.TrimDocument(p.Document)
	if number == "" || p.Renewed || p.IsFurtherRow || p.Cumulative && len(p.Lines) > 0 {
		return
	}
	lg.storeImplied(p)
	if lg.findParcel(p, operators.RowKey(number)) == nil {
		return
	}
	lg.documentLog.ForgetShipment(lg.c, p.Document) // a void would take it for a second parcel
	p.Kind, p.Document = intake.KindTracked, number
}

// applyTracking notes the carrier and the tracking number of a booked parcel. A report without news is a duplicate.
func (lg *shipmentLog) applyTracking(p *intake.Parked) error {
	lg.storeImplied(p)
	hasChanged := lg.trackParcel(p)
	if !hasChanged && p.Since == 0 { // a parked event must succeed, or its rows would stay
		return operators.ErrDuplicateNoted // its time stays, so that an older report does not win later
	}
	return nil
}

// trackCumulative keeps the tracking of a cumulative report that has added no goods.
func (lg *shipmentLog) trackCumulative(p *intake.Parked) {
	if p.Cumulative && p.HasTracking() {
		lg.trackParcel(p)
	}
}

func (lg *shipmentLog) trackParcel(p *intake.Parked) (hasChanged bool) {
	if s := lg.findParcel(p, operators.RowKey(intake.TrimDocument(p.Document))); s != nil {
		return lg.updateTracking(s, p)
	}
	if !p.Cumulative {
		return false
	}
	// A sender of totals may number each report anew. It means the latest parcel, but replaces no tracking number.
	s := lg.findParcel(p, "")
	if s == nil {
		return false
	}
	known, _ := lg.tracking.Get(lg.c, s.key)
	if known.Number != "" {
		return false
	}
	return lg.updateTracking(s, p)
}

// findParcel returns the latest shipment with a prefix that agrees with a report, or nil. A report from before a void
// is about the voided shipment.
func (lg *shipmentLog) findParcel(p *intake.Parked, prefix string) (found *storedShipment) {
	candidates := lg.readShipments(lg.c, prefix)
	if len(candidates) == 0 {
		return nil
	}
	reported, numbered := lg.sumReported(p), lg.listNumbered(p, candidates)
	hasSameGoods := func(lines []orderrow.ShippedLine) bool {
		switch {
		case len(p.Lines)+len(p.Substitutes) == 0:
			return true
		case len(lines) == 0: // they are not known
			return p.Kind == intake.KindTracked
		case p.Cumulative:
			return !slices.ContainsFunc(lines, func(l orderrow.ShippedLine) bool { return reported[l.SKU] == 0 })
		}
		missing := maps.Clone(numbered)
		for _, l := range lines {
			delete(missing, l.Line)
		}
		return len(missing) == 0 && maps.Equal(sumShipped(lines), reported)
	}
	for i := range candidates {
		s := &candidates[i]
		if s.VoidedAt != 0 && s.VoidedAt <= p.Time || !mayHaveLeft(&s.Shipment, p.Location) || !hasSameGoods(s.Lines) {
			continue
		}
		if s.VoidedAt != 0 {
			return s
		}
		found = s
	}
	return found
}

// listNumbered returns the order's lines that a report means by their numbers: those that could still ship, or are in
// one of some shipments. Two lines of one SKU may be reported one after the other, under one shipment number.
func (lg *shipmentLog) listNumbered(p *intake.Parked, shipments []storedShipment) map[int64]bool {
	isShipped, numbered := map[int64]bool{}, map[int64]bool{}
	for _, s := range shipments {
		for _, l := range s.Lines {
			isShipped[l.Line] = true
		}
	}
	for _, g := range p.Lines {
		l, _ := lg.rows.ReadLine(g.Line)
		hasRoom := p.Kind == intake.KindShipped && g.Quantity <= l.RoomFor(intake.KindShipped)
		if l.SKU == g.SKU && !l.WithoutStock && (hasRoom || isShipped[l.Line]) {
			numbered[l.Line] = true
		}
	}
	return numbered
}

// sumReported returns a report's units of each SKU, as a listed shipment has them.
func (lg *shipmentLog) sumReported(p *intake.Parked) map[string]int64 {
	units := map[string]int64{}
	if len(p.Lines) > 0 {
		isGoods := map[string]bool{}
		for _, l := range lg.rows.ListLines(nil) {
			isGoods[l.SKU] = isGoods[l.SKU] || !l.WithoutStock
		}
		for _, l := range orderrow.ExpandBundles(lg.level, &lg.rows, p.Lines, intake.KindShipped) {
			if hasStock, isOrdered := isGoods[l.SKU]; l.UnitPrice >= 0 && (hasStock || !isOrdered) {
				units[l.SKU] += l.Quantity
			}
		}
	}
	for _, s := range p.Substitutes {
		units[s.SKU] += s.Quantity
	}
	return units
}

// updateTracking gives each field the value of the latest report that has one. It reports whether a value has changed.
func (lg *shipmentLog) updateTracking(s *storedShipment, p *intake.Parked) (hasChanged bool) {
	before, _ := lg.tracking.Get(lg.c, s.key)
	t := before
	if p.Carrier != "" && p.Time >= t.CarrierAt {
		t.Carrier, t.CarrierAt = p.Carrier, p.Time
	}
	if p.TrackingNumber != "" && p.Time >= t.NumberAt && !t.IsErased {
		t.Number, t.NumberAt = p.TrackingNumber, p.Time
	}
	if t != before {
		lg.tracking.Set(lg.c, s.key, t)
	}
	if t.Number != before.Number && s.State == event.ChangeSentToStore {
		lg.consignments.trackGoods(lg.c, &s.Shipment, t.Number)
	}
	return t.Carrier != before.Carrier || t.Number != before.Number
}

// eraseTrackingNumbers removes the numbers by which a carrier could name the buyer.
func (sl *shipmentList) eraseTrackingNumbers(c operators.Context) {
	if c.Level() < feature.Parcels {
		return
	}
	for _, key := range sl.tracking.Keys(c, "") {
		t, _ := sl.tracking.Get(c, key)
		t.Number, t.IsErased = "", true
		sl.tracking.Set(c, key, t)
	}
}
