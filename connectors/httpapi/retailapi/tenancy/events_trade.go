package tenancy

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"golang.org/x/sync/errgroup"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/state"
)

// This file adopts the events of orders, reservations and tills. A tenant may do anything with an order that it has
// placed. In one of the retailer's it may act only on lines of its own, which the event must name.

func (s *Sender) findRuleOfTrade(payload state.Visitable) rule {
	switch e := payload.(type) {
	case *event.OrderPlaced:
		return ruleOf(e, s.AdoptOrder)
	case *event.OrderIntervened:
		return func(context.Context, string) error { return s.qualifyAll(&e.Order) }
	case *event.OrderProgress:
		return func(ctx context.Context, eventType string) error { return s.adoptProgress(ctx, eventType, e) }
	case *event.OrderCancelled:
		return s.ruleOfDocument(document{&e.Order, &e.Document, e.Lines, nil})
	case *event.OrderRejected:
		return s.ruleOfDocument(document{&e.Order, &e.Document, e.Lines, nil})
	case *event.OrderShipped:
		return s.ruleOfDocument(document{&e.Order, &e.Document, e.Lines, e.Substitutes})
	case *event.OrderCollected:
		return ruleOf(e, s.adoptHandover)
	case *event.ShipmentVoided:
		return s.ruleOfDocument(document{&e.Order, &e.Document, e.Lines, nil})
	case *event.ReturnReceived:
		return ruleOf(e, s.adoptReturn)
	case *event.SaleCompleted:
		return ruleOf(e, s.adoptSale)
	case *event.ReservationPlaced:
		return ruleOf(e, s.adoptReservation)
	case *event.ReservationCancelled:
		return func(context.Context, string) error { return s.qualifyAll(&e.Reservation) }
	}
	return nil
}

// AdoptOrder gives the names in an order of the tenant's their stored form.
func (s *Sender) AdoptOrder(ctx context.Context, e *event.OrderPlaced) error {
	s.drop("staff", &e.Staff)
	owner := s.limitToMaker(e.Order)
	if err := owner.qualifyAll(&e.Order, &e.Reservation); err != nil {
		return err
	}
	s.placed[e.Order] = true
	return owner.adoptOwnLines(ctx, e.Lines)
}

func (s *Sender) adoptReservation(ctx context.Context, e *event.ReservationPlaced) error {
	if err := s.qualifyAll(&e.Reservation); err != nil {
		return err
	}
	return s.limitToMaker(e.Reservation).adoptOwnLines(ctx, e.Lines)
}

// adoptOwnLines adopts the lines of a sale of the tenant's own. A discount needs no product, so it may have any name.
func (t *Tenant) adoptOwnLines(ctx context.Context, lines []event.Line) error {
	if err := t.loadMeanings(ctx, listSKUs(lines, skuOfSent)); err != nil {
		return err
	}
	for i := range lines {
		l := &lines[i]
		sku, isFound, err := t.findSKU(l.SKU)
		if err != nil {
			return err
		}
		if !isFound && l.UnitPrice >= 0 {
			return t.refuseSKU(l.SKU)
		}
		l.SKU = sku
	}
	return t.checkParts(ctx, lines)
}

// checkParts refuses a bundle that the retailer has given the tenant, and has put the goods of others into.
func (t *Tenant) checkParts(ctx context.Context, lines []event.Line) error {
	for _, l := range lines {
		bundle := cmp.Or(t.products.find(l.SKU), new(event.Product))
		parts := listSKUs(bundle.Parts, func(p *event.BundlePart) string { return p.SKU })
		if err := t.loadOwners(ctx, parts); err != nil {
			return err
		}
		if slices.ContainsFunc(parts, func(sku string) bool { return !t.hasSKU(sku) }) {
			return t.caller.RefuseBrand("bundle " + l.SKU + " has a part that is no product of the token's brands")
		}
	}
	return nil
}

func skuOfSent(l *event.Line) string { return l.SKU }

// document is what the events that change an order have in common.
type document struct {
	order, number *string
	lines         []event.Line
	substitutes   []event.Substitute
}

func (s *Sender) ruleOfDocument(d document) rule {
	return func(ctx context.Context, _ string) error { return s.adoptDocument(ctx, d) }
}

func (s *Sender) adoptDocument(ctx context.Context, d document) (err error) {
	if *d.order, err = s.ResolveOrder(ctx, *d.order); err != nil {
		return err
	}
	if err := s.qualifyAll(d.number); err != nil {
		return err
	}
	var skus []*string
	for i := range d.substitutes {
		skus = append(skus, &d.substitutes[i].SKU, &d.substitutes[i].Replaces)
	}
	if *d.order == "" || s.hasMade(*d.order) {
		owner := s.limitToMaker(cmp.Or(*d.order, *d.number))
		if err := owner.adoptOwnLines(ctx, d.lines); err != nil {
			return err
		}
		return owner.ResolveSKUs(ctx, skus...)
	}
	for i := range d.lines {
		skus = append(skus, &d.lines[i].SKU)
	}
	if len(skus) == 0 {
		return s.caller.RefuseBrand("order " + *d.order + " is the retailer's, so the event must name its lines")
	}
	if err := s.ResolveSKUs(ctx, skus...); err != nil {
		return err
	}
	return s.checkParts(ctx, d.lines)
}

// adoptHandover is only for the tenant's own orders, since a handover may have all goods of an order sent to its store.
func (s *Sender) adoptHandover(ctx context.Context, e *event.OrderCollected) error {
	if err := s.adoptDocument(ctx, document{&e.Order, &e.Document, e.Lines, e.Substitutes}); err != nil || s.hasMade(e.Order) {
		return err
	}
	return s.caller.RefuseBrand("order " + e.Order + " is the retailer's, who hands it over")
}

// adoptProgress lets a tenant accept an order of the retailer's at a place that holds goods of its lines.
// That the whole order is ready, only the retailer can say.
func (s *Sender) adoptProgress(ctx context.Context, eventType string, e *event.OrderProgress) (err error) {
	if e.Order, err = s.ResolveOrder(ctx, e.Order); err != nil || s.hasMade(e.Order) {
		return err
	}
	if eventType != "order.picking" {
		return s.caller.RefuseBrand("order " + e.Order + " is the retailer's, who says when it is ready")
	}
	known, err := s.readOrder(ctx, e.Order)
	if err != nil {
		return err
	}
	isOwnThere := func(l order.Line) bool {
		return s.hasSKU(l.SKU) && slices.ContainsFunc(l.Parts, func(p order.ReservedPart) bool { return p.Location == e.Location })
	}
	if known == nil || !slices.ContainsFunc(known.Lines, isOwnThere) {
		return s.caller.RefuseBrand("order " + e.Order + " is the retailer's, so the event must name a location that holds the token's goods")
	}
	return nil
}

func (s *Sender) adoptReturn(ctx context.Context, e *event.ReturnReceived) error {
	if err := s.qualifyAll(&e.Receipt); err != nil {
		return err
	}
	if err := s.adoptDocument(ctx, document{&e.Order, &e.Document, e.Lines, nil}); err != nil {
		return err
	}
	return s.dropOtherTags(ctx, e.EPCs)
}

func (s *Sender) adoptSale(ctx context.Context, e *event.SaleCompleted) error {
	s.drop("staff", &e.Staff)
	if err := s.qualifyAll(&e.Receipt); err != nil {
		return err
	}
	if err := s.limitToMaker(e.Receipt).adoptOwnLines(ctx, e.Lines); err != nil {
		return err
	}
	return s.dropOtherTags(ctx, e.EPCs)
}

// dropOtherTags keeps only the tags of the tenant's goods. Once sold, another's would pass the exits without an alert.
func (s *Sender) dropOtherTags(ctx context.Context, byLine event.LineEPCs) error {
	codes := slices.Concat(byLine...)
	skus, err := s.readTaggedSKUs(ctx, codes)
	if err != nil {
		return err
	}
	if err := s.loadOwners(ctx, skus); err != nil {
		return err
	}
	isOther := map[string]bool{}
	for i, code := range codes {
		if !s.hasSKU(skus[i]) {
			isOther[code] = true
		}
	}
	for i := range byLine {
		byLine[i] = slices.DeleteFunc(byLine[i], func(code string) bool { return isOther[code] })
	}
	if len(isOther) > 0 {
		s.dropped = append(s.dropped, "lines[].epcs")
	}
	return nil
}

// readTaggedSKUs returns the SKU of each tag, or "" if it has none.
func (s *Sender) readTaggedSKUs(ctx context.Context, codes []string) ([]string, error) {
	skus := make([]string, len(codes))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(questionsAtOnce)
	for i, code := range codes {
		group.Go(func() error {
			tag, _, err := backend.Query[rfid.TagStatus](ctx, s.stages, "tag", "status", rfid.IdentifyTag(code).EPC, &rfid.TagQuestion{}, connectors.Linearizable)
			if errors.Is(err, connectors.ErrNotFound) {
				return nil
			}
			if err == nil {
				skus[i] = tag.SKU
			}
			return err
		})
	}
	return skus, group.Wait()
}
