package tenancy

import (
	"context"
	"slices"

	"anabranch.dev/operators/order/orderrow"
)

// narrowDocuments keeps the tenant's goods in an order's shipments and returns. In an order of the retailer's, it drops
// those without any, and hides the numbers and reasons that others have given.
func (t *Tenant) narrowDocuments(ctx context.Context, s *orderrow.State) error {
	var skus []string
	for _, sent := range s.Shipments {
		skus = append(skus, listSKUs(sent.Lines, skuOfShipped)...)
	}
	for _, back := range s.Returns {
		skus = append(skus, listSKUs(back.Lines, skuOfReturned)...)
	}
	if err := t.loadOwners(ctx, slices.Compact(slices.Sorted(slices.Values(skus)))); err != nil {
		return err
	}
	isOwnOrder, shipments, returns := t.hasMade(s.Order), s.Shipments, s.Returns
	s.Shipments, s.Returns = nil, nil
	for _, sent := range shipments {
		sent.Lines = selectLines(t, sent.Lines, skuOfShipped)
		if !isOwnOrder && !t.hasMade(sent.Document) {
			sent.Document, sent.Carrier, sent.TrackingNumber = "", "", ""
			sent.Location = orderrow.FindLocation(sent.Lines) // an empty one would tell that others have left elsewhere
		}
		if isOwnOrder || len(sent.Lines) > 0 {
			s.Shipments = append(s.Shipments, sent)
		}
	}
	for _, back := range returns {
		back.Lines = selectLines(t, back.Lines, skuOfReturned)
		if !isOwnOrder && !t.hasMade(back.Document) {
			back.Document, back.Reason = "", ""
		}
		if isOwnOrder || len(back.Lines) > 0 {
			s.Returns = append(s.Returns, back)
		}
	}
	return nil
}

func skuOfShipped(l *orderrow.ShippedLine) string { return l.SKU }

func skuOfReturned(l *orderrow.ReturnedLine) string { return l.SKU }
