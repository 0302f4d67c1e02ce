package tenancy

import (
	"cmp"
	"context"
	"slices"

	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/till"
	"anabranch.dev/operators/rfid"
)

// This file adopts the events of orders, reservations and tills. A tenant may do anything with an order that it has
// placed. In one of the retailer's it may act only on lines of its own, which the event must name.

// AdoptOrder gives the names in an order of the tenant's their stored form.
func (s *Sender) AdoptOrder(ctx context.Context, e *event.OrderPlaced) error {
	s.drop("staff", &e.Staff)
	owner := s.limitToMaker(e.Order)
	if err := owner.QualifyAll(&e.Order, &e.Reservation); err != nil {
		return err
	}
	s.placed[e.Order] = true
	return owner.adoptOwnLines(ctx, e.Lines)
}

// AdoptReservation gives the names in a reservation their stored form.
func (s *Sender) AdoptReservation(ctx context.Context, e *event.ReservationPlaced) error {
	if err := s.QualifyAll(&e.Reservation); err != nil {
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
			return t.caller.RefuseBrand("bundle " + l.SKU + " has a component that is not a product of the token's brands")
		}
	}
	return nil
}

func skuOfSent(l *event.Line) string { return l.SKU }

// AdoptDocument adopts, in place, the fields that the events which change an order have in common.
func (s *Sender) AdoptDocument(ctx context.Context, orderKey, number *string, lines []event.Line, substitutes ...event.Substitute) (err error) {
	if *orderKey, err = s.ResolveOrder(ctx, *orderKey); err != nil {
		return err
	}
	if err := s.QualifyAll(number); err != nil {
		return err
	}
	var skus []*string
	for i := range substitutes {
		skus = append(skus, &substitutes[i].SKU, &substitutes[i].Replaces)
	}
	if *orderKey == "" || s.hasMade(*orderKey) {
		owner := s.limitToMaker(cmp.Or(*orderKey, *number))
		if err := owner.adoptOwnLines(ctx, lines); err != nil {
			return err
		}
		return owner.ResolveSKUs(ctx, skus...)
	}
	for i := range lines {
		skus = append(skus, &lines[i].SKU)
	}
	if len(skus) == 0 {
		return s.caller.RefuseBrand("order " + *orderKey + " belongs to the retailer, " +
			"so the event must list the lines that it applies to")
	}
	if err := s.ResolveSKUs(ctx, skus...); err != nil {
		return err
	}
	return s.checkParts(ctx, lines)
}

// AdoptHandover is only for the tenant's own orders, since a handover may have all goods of an order sent to its store.
func (s *Sender) AdoptHandover(ctx context.Context, e *event.OrderCollected) error {
	if err := s.AdoptDocument(ctx, &e.Order, &e.Document, e.Lines, e.Substitutes...); err != nil || s.hasMade(e.Order) {
		return err
	}
	return s.caller.RefuseBrand("order " + e.Order + " belongs to the retailer, so only the retailer can report its collection")
}

// AdoptProgress lets a tenant accept an order of the retailer's at a place that holds goods of its lines.
// That the whole order is ready, only the retailer can say.
func (s *Sender) AdoptProgress(ctx context.Context, eventType string, e *event.OrderProgress) (err error) {
	if e.Order, err = s.ResolveOrder(ctx, e.Order); err != nil || s.hasMade(e.Order) {
		return err
	}
	if eventType != "order.picking" {
		return s.caller.RefuseBrand("order " + e.Order + " belongs to the retailer, " +
			"so only the retailer can report that it is ready")
	}
	known, err := s.readOrder(ctx, e.Order)
	if err != nil {
		return err
	}
	isOwnThere := func(l orderrow.Line) bool {
		return s.hasSKU(l.SKU) && slices.ContainsFunc(l.Parts, func(p orderrow.ReservedPart) bool { return p.Location == e.Location })
	}
	if known == nil || !slices.ContainsFunc(known.Lines, isOwnThere) {
		return s.caller.RefuseBrand("order " + e.Order + " belongs to the retailer, " +
			"so the event must specify a location where the brand's goods are reserved for the order")
	}
	return nil
}

// AdoptReturn is [Sender.AdoptDocument], and also adopts the receipt and the tags.
func (s *Sender) AdoptReturn(ctx context.Context, e *event.ReturnReceived) error {
	isRetailers, err := s.resolveReceipt(ctx, e)
	if err != nil {
		return err
	}
	if isRetailers {
		err = s.adoptRetailersLines(ctx, &e.Document, e.Lines)
	} else {
		err = s.AdoptDocument(ctx, &e.Order, &e.Document, e.Lines)
	}
	if err != nil {
		return err
	}
	return s.dropOtherTags(ctx, e.EPCs)
}

// AdoptSale gives the names in a receipt their stored form, and drops the employee and the tags of other brands.
func (s *Sender) AdoptSale(ctx context.Context, e *event.SaleCompleted) error {
	s.drop("staff", &e.Staff)
	if err := s.QualifyAll(&e.Receipt); err != nil {
		return err
	}
	s.sold[till.ReceiptKey(e)] = true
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
	return backend.ReadEach(ctx, codes, func(ctx context.Context, code string) (string, error) {
		tag, err := backend.QueryIfKnown[rfid.TagStatus](ctx, s.stages, "tag", "status", rfid.IdentifyTag(code).EPC, &operators.NoQuestion{})
		if tag == nil {
			return "", err
		}
		return tag.SKU, nil
	})
}
