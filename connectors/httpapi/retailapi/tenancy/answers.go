package tenancy

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/coupon"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// This file shows a tenant its part of an answer. It works on copies, because an answer may share memory with the state.
//
// No tenant sees what serving an order costs. That is the retailer's secret, and its terms are learned from the orders of all.

// CheckOrder returns [connectors.ErrNotFound] for an order or a reservation of which nothing is the tenant's.
func (t *Tenant) CheckOrder(ctx context.Context, key string, lines []orderrow.Line) error {
	return t.requireOrder(ctx, key, listSKUs(lines, skuOfLine))
}

// CheckDecision is [Tenant.CheckOrder] for the lines of one decision.
func (t *Tenant) CheckDecision(ctx context.Context, d *order.DecisionState) error {
	return t.requireOrder(ctx, d.Order, listSKUs(d.Lines, func(l *explanation.LineExplanation) string { return l.SKU }))
}

func (t *Tenant) requireOrder(ctx context.Context, key string, skus []string) error {
	isOwn, err := t.hasOrder(ctx, key, skus)
	if err == nil && !isOwn {
		return connectors.ErrNotFound
	}
	return err
}

// NarrowReservation returns a reservation without its costs.
func NarrowReservation(r order.ReservationState) *order.ReservationState {
	r.Decisions = route.MapBodies(r.Decisions, hideCost)
	return &r
}

// NarrowCampaignQuestion has a campaign answer with the tenant's coupons alone. It may have counted for other
// brands while it was theirs, and filtering its pages afterwards would leave their traces in the cursor.
func NarrowCampaignQuestion(ctx context.Context, question state.Visitable) {
	if q, ok := question.(*coupon.CampaignQuestion); ok {
		q.Brands = access.CallerOf(ctx).Brands
	}
}

// NarrowQuote returns a quote without its cost.
func NarrowQuote(q order.Quote) *order.Quote {
	q.Cost, q.Deliveries = event.Cost{}, hideDeliveryPrices(q.Deliveries)
	return &q
}

// NarrowStock returns the stock of a tenant's SKU without how likely each place serves an order, which all orders have taught.
func NarrowStock(a inventory.StockAnswer) *inventory.StockAnswer {
	a.Places = slices.Clone(a.Places)
	for i := range a.Places {
		a.Places[i].Acceptance = 0
	}
	return &a
}

// selectLines returns copies of the lines whose SKUs are the tenant's. Their products must have been loaded.
func selectLines[L any](t *Tenant, lines []L, skuOf func(*L) string) []L {
	return slices.DeleteFunc(slices.Clone(lines), func(l L) bool { return !t.hasSKU(skuOf(&l)) })
}

// narrowBundle hides the name and the price of a bundle that is another's.
func (t *Tenant) narrowBundle(b *event.Bundle) *event.Bundle {
	if b == nil || !t.hasSKU(b.SKU) {
		return nil
	}
	return b
}

// SelectLines returns copies of the tenant's lines of an order, and for any other caller all of them.
func (t *Tenant) SelectLines(ctx context.Context, lines []orderrow.Line) ([]orderrow.Line, error) {
	if !t.caller.IsTenant() {
		return lines, nil
	}
	skus := listSKUs(lines, skuOfLine)
	for _, l := range lines {
		if l.Bundle != nil {
			skus = append(skus, l.Bundle.SKU)
		}
		skus = append(skus, l.Replaces)
	}
	if err := t.loadOwners(ctx, skus); err != nil {
		return nil, err
	}
	lines = selectLines(t, lines, skuOfLine)
	for i := range lines {
		lines[i].Bundle = t.narrowBundle(lines[i].Bundle)
		if !t.hasSKU(lines[i].Replaces) {
			lines[i].Replaces = ""
		}
	}
	return lines, nil
}

// NarrowOrder returns the tenant's part of an order that [Tenant.CheckOrder] has admitted.
func (t *Tenant) NarrowOrder(ctx context.Context, s orderrow.State) (_ *orderrow.State, err error) {
	if s.Lines, err = t.SelectLines(ctx, s.Lines); err != nil {
		return nil, err
	}
	s.Reserved = 0
	for _, l := range s.Lines {
		s.Reserved += l.Reserved()
	}
	if err := t.narrowDocuments(ctx, &s); err != nil {
		return nil, err
	}
	if t.hasMade(s.Order) {
		s.Decisions, s.History = route.MapBodies(s.Decisions, hideCost), slices.Clone(s.History)
		for i := range s.History {
			s.History[i].Lines = selectLines(t, s.History[i].Lines, skuOfChanged)
		}
		return &s, nil
	}
	if len(s.Lines) == 0 { // the token is also limited to locations, and those serve only the lines of others
		return nil, t.caller.RequireOwner("order " + s.Order)
	}
	return narrowRetailersOrder(&s), nil
}

// narrowRetailersOrder keeps what a brand needs to serve its lines. It lists what stays, so a new field is hidden.
// The numbers of attempts are among what goes, since they count those about the lines of others too.
func narrowRetailersOrder(s *orderrow.State) *orderrow.State {
	part := &orderrow.State{Order: s.Order, State: s.State, Placed: s.Placed, Currency: s.Currency, Origin: s.Origin, PromisedBy: s.PromisedBy,
		Destination: s.Destination, Backorder: s.Backorder, Reserved: s.Reserved, Lines: s.Lines, Service: s.Service, Imported: s.Imported}
	part.Shipments, part.Returns = s.Shipments, s.Returns
	if p := s.Pickup; p != nil {
		part.Pickup = &orderrow.PickupState{Location: p.Location, Nearest: p.Nearest, ShipToStore: p.ShipToStore}
	}
	if h := s.Hold; h != nil {
		part.Hold = &orderrow.Hold{Since: h.Since, Until: h.Until}
	}
	for _, d := range s.Deadlines {
		isOwn := func(p orderrow.ReservedPart) bool { return p.Location == d.Location && p.Attempt == d.Attempt }
		if slices.ContainsFunc(s.Lines, func(l orderrow.Line) bool { return slices.ContainsFunc(l.Parts, isOwn) }) {
			d.Attempt = 0
			part.Deadlines = append(part.Deadlines, d)
		}
	}
	for i := range part.Lines {
		l := &part.Lines[i]
		l.Parts = slices.Clone(l.Parts)
		for j := range l.Parts {
			l.Parts[j].Attempt, l.Parts[j].Round = 0, 0
		}
	}
	return part
}

func hideCost(d explanation.DecisionRow) explanation.DecisionRow {
	return explanation.DecisionRow{ID: d.ID, Attempt: d.Attempt, Round: d.Round, Time: d.Time, Failed: d.Failed, Because: d.Because,
		Policy: d.Policy, Origin: d.Origin, Decimals: d.Decimals, Deliveries: hideDeliveryPrices(d.Deliveries)}
}

// NarrowDecision returns the tenant's part of a decision that [Tenant.CheckDecision] has admitted.
func (t *Tenant) NarrowDecision(ctx context.Context, d order.DecisionState) (*order.DecisionState, error) {
	skuOf := func(l *explanation.LineExplanation) string { return l.SKU }
	if err := t.loadOwners(ctx, listSKUs(d.Lines, skuOf)); err != nil {
		return nil, err
	}
	part := &order.DecisionState{Order: d.Order, Decision: hideCost(d.Decision), Lines: selectLines(t, d.Lines, skuOf)}
	var parts []event.Part
	for i := range part.Lines {
		l := &part.Lines[i]
		l.Candidates, parts = hidePrices(l.Candidates), append(parts, l.Parts...)
	}
	if !t.hasMade(strings.TrimPrefix(d.Order, order.ReservationPrefix)) {
		row := &part.Decision
		row.Attempt, row.Round, row.Decimals = 0, 0, 0
		row.Because, row.Deliveries = "", selectDeliveries(row.Deliveries, parts)
	}
	return part, nil
}

// hidePrices sorts candidates by name, since their order would tell which is cheaper.
func hidePrices(candidates []explanation.LineOffered) []explanation.LineOffered {
	candidates = slices.Clone(candidates)
	for i := range candidates {
		c := &candidates[i]
		c.BidPrice = 0
		if strings.HasPrefix(c.Why, whyDearer) {
			c.Why = whyDearer
		}
	}
	slices.SortFunc(candidates, func(a, b explanation.LineOffered) int {
		return cmp.Or(strings.Compare(a.Location, b.Location), strings.Compare(a.Pool, b.Pool))
	})
	return candidates
}

// whyDearer is followed by an amount in a candidate's reason.
const whyDearer = "dearer"

// selectDeliveries returns the dates of the places that serve some parts.
func selectDeliveries(deliveries []event.Delivery, parts []event.Part) (shown []event.Delivery) {
	for _, d := range deliveries {
		if !d.Backordered && slices.ContainsFunc(parts, func(p event.Part) bool { return p.Location == d.Location }) {
			shown = append(shown, d)
		}
	}
	return shown
}

func hideDeliveryPrices(deliveries []event.Delivery) []event.Delivery {
	deliveries = slices.Clone(deliveries)
	for i := range deliveries {
		deliveries[i].Price, deliveries[i].Currency = 0, ""
	}
	return deliveries
}

func skuOfChanged(l *event.ChangedLine) string { return l.SKU }
