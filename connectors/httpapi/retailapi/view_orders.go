package retailapi

import (
	"errors"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/deadline"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// This file shows a place that only serves an order its own lines of it.

// readPart returns an order with the caller's share, which is nil if the whole order is the caller's.
func (r reading) readPart(key string) (*orderrow.State, orderShare, error) {
	s, err := readServedOrder(r.ctx, r.stages, r.Caller, key)
	if err != nil || hasWholeOrder(r.Caller, s) {
		return s, nil, err
	}
	share, err := readShare(r.ctx, r.stages, r.Caller, s)
	return s, share, err
}

func (r reading) narrowOrder(s orderrow.State) (state.Visitable, error) {
	if hasWholeOrder(r.Caller, &s) {
		return &s, nil
	}
	_, share, err := r.readPart(s.Order)
	if err != nil || share == nil {
		return &s, err
	}
	s.Lines, s.Reserved = r.narrowLines(s.Lines, share), 0
	for _, l := range s.Lines {
		s.Reserved += l.Reserved()
	}
	s.Decisions = route.MapBodies(s.Decisions, r.narrowExplanation)
	s.Deadlines = selectItems(s.Deadlines, func(d *orderrow.Deadline) bool { return r.HasLocation(d.Location) })
	s.Shipments = selectItems(s.Shipments, r.narrowShipment)
	s.Returns = selectItems(s.Returns, func(back *orderrow.Return) bool { return r.HasLocation(back.Location) })
	s.History = selectItems(s.History, func(change *event.OrderChanged) bool {
		isOfWholeOrder := change.Location == "" && len(change.Lines) == 0
		change.Lines = selectItems(change.Lines, func(l *event.ChangedLine) bool {
			hasPlaces := len(l.Parts) > 0
			l.Parts = r.narrowParts(l.Parts)
			return len(l.Parts) > 0 || share[l.Line] > 0 && (!hasPlaces || r.HasLocation(change.Location))
		})
		return isOfWholeOrder || len(change.Lines) > 0 || r.HasLocation(change.Location)
	})
	return &s, nil
}

// narrowShipment keeps the goods that have left the caller's locations, and reports whether there are any.
func (v view) narrowShipment(s *orderrow.Shipment) bool {
	if v.HasLocation(s.Location) {
		return true
	}
	s.Lines = selectItems(s.Lines, func(l *orderrow.ShippedLine) bool {
		l.Parts = v.narrowParts(l.Parts)
		l.Quantity = sumParts(l.Parts)
		return len(l.Parts) > 0
	})
	s.Carrier, s.TrackingNumber = "", "" // they may be those of another location's parcel
	return len(s.Lines) > 0
}

// narrowLines shows fees and discounts only with all the goods, since a discount may name any of these.
func (v view) narrowLines(lines []orderrow.Line, share orderShare) []orderrow.Line {
	hasAllGoods := !slices.ContainsFunc(lines, func(l orderrow.Line) bool { return !l.WithoutStock && share[l.Line] == 0 })
	return selectItems(lines, func(l *orderrow.Line) bool {
		l.Parts = v.narrowReserved(l.Parts)
		return hasAllGoods || share[l.Line] > 0
	})
}

func (v view) narrowExplanation(d explanation.DecisionRow) explanation.DecisionRow {
	d.Places = selectItems(d.Places, func(p *explanation.PlaceTerms) bool { return v.HasLocation(p.Location) })
	if len(d.Plans) > 0 && !v.hasEveryLocation(d.Plans[0].Locations) {
		d.Plans = nil // another plan would pass for the best
	}
	d.Plans = selectItems(d.Plans, func(p *explanation.PlanCost) bool { return v.hasEveryLocation(p.Locations) })
	d.Deliveries = v.narrowDeliveries(d.Deliveries)
	return d
}

func (v view) hasEveryLocation(locations []string) bool {
	return !slices.ContainsFunc(locations, func(l string) bool { return !v.HasLocation(l) })
}

func (r reading) narrowDecision(d order.DecisionState) (state.Visitable, error) {
	if r.HasLocation(d.Decision.Origin.Location) {
		return &d, nil
	}
	s, err := readOrder(r.ctx, r.stages, d.Order)
	if err != nil || hasWholeOrder(r.Caller, s) {
		return &d, err
	}
	if d.WhyNot != nil {
		if err := r.RequireLocation("why_not", d.WhyNot.Location); err != nil {
			return nil, err
		}
	}
	d.Decision = r.narrowExplanation(d.Decision)
	d.Lines = selectItems(d.Lines, func(l *explanation.LineExplanation) bool {
		l.Parts = r.narrowParts(l.Parts)
		l.Candidates = selectItems(l.Candidates, func(c *explanation.LineOffered) bool { return r.HasLocation(c.Location) })
		return len(l.Parts) > 0
	})
	return &d, nil
}

func (r reading) narrowReservation(s order.ReservationState) (state.Visitable, error) {
	_, share, err := r.readPart(order.ReservationPrefix + s.Reservation)
	if err != nil || share == nil {
		return &s, err
	}
	s.Decisions = route.MapBodies(s.Decisions, r.narrowExplanation)
	s.Lines = selectItems(s.Lines, func(l *order.ReservedLine) bool {
		l.Parts = r.narrowParts(l.Parts)
		return share[l.Line] > 0
	})
	return &s, nil
}

// mayShowForeignFacts reports whether an item may have the lines or the deadline of other locations. It spares most
// items a lookup of their order.
func (v view) mayShowForeignFacts(item *order.OrderItem) bool {
	switch {
	case v.HasLocation(item.Location):
		return false
	case v.isForeignDeadline(item.Deadline):
		return true
	case item.Lines == 1:
		return false
	}
	hasNoServer := func(s string) bool { return s != "reserved" && s != "shipped" && s != "returned" }
	return !v.hasEveryLocation(item.ServedBy) || slices.ContainsFunc(item.States, hasNoServer)
}

func (v view) isForeignDeadline(d *deadline.Next) bool {
	return d != nil && d.Location != "" && !v.HasLocation(d.Location)
}

// narrowItem sums the caller's lines. It returns nil if the filter skus has matched only others, which it would reveal.
func (r reading) narrowItem(item order.OrderItem, skus []string) (state.Visitable, error) {
	if !r.mayShowForeignFacts(&item) {
		return &item, nil
	}
	s, share, err := r.readPart(item.Order)
	if errors.Is(err, connectors.ErrNotFound) { // it has just expired
		return nil, nil
	}
	if err != nil || share == nil {
		return &item, err
	}
	lines, err := r.tenant().SelectLines(r.ctx, r.narrowLines(s.Lines, share))
	if err != nil {
		return nil, err
	}
	matches := skus == nil
	item.Lines, item.Amount = int64(len(lines)), 0
	for _, l := range lines {
		item.Amount += event.Amount(l.UnitPrice, l.Quantity, l.Decimals)
		matches = matches || slices.Contains(skus, l.SKU) || l.Bundle != nil && slices.Contains(skus, l.Bundle.SKU)
	}
	if !matches {
		return nil, nil
	}
	if len(item.Goods) > 0 {
		item.Goods = order.ListGoods(lines)
	}
	if r.isForeignDeadline(item.Deadline) {
		own := selectItems(s.Deadlines, func(d *orderrow.Deadline) bool { return r.HasLocation(d.Location) })
		item.Deadline = deadline.ChooseEarliest(own, s.PromisedBy)
	}
	return &item, nil
}
