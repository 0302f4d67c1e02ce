package tenancy

import (
	"context"
	"slices"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/till"
	"anabranch.dev/operators/tenant"
)

// resolveReceipt gives a return's receipt number its stored form, by the rules of [Tenant.ResolveOrder]. It reports
// whether the receipt is one of the retailer's that has a line of the tenant.
func (s *Sender) resolveReceipt(ctx context.Context, e *event.ReturnReceived) (isRetailers bool, err error) {
	number, own := e.Receipt, s.Qualify(e.Receipt)
	if own == number || e.Order != "" || !s.stages.HasLevel(feature.ReturnChecks) {
		return false, s.QualifyAll(&e.Receipt)
	}
	retailers, isExplicit := strings.CutPrefix(number, tenant.Separator)
	hasShare, err := s.hasShareOfReceipt(ctx, e, retailers)
	switch {
	case err != nil:
		return false, err
	case isExplicit && !hasShare:
		return false, problem.Of("receipt "+retailers+" of the retailer", connectors.ErrNotFound)
	case !hasShare:
		return false, s.QualifyAll(&e.Receipt)
	}
	if !isExplicit {
		known, err := s.readReceipt(ctx, e, own)
		if err != nil {
			return false, err
		}
		if known != nil || s.sold[till.JoinReceiptKey(e.ReceiptLocation, own)] {
			return false, refuseAmbiguous("receipts", number, own)
		}
	}
	e.Receipt = retailers
	return true, nil
}

func (t *Tenant) hasShareOfReceipt(ctx context.Context, e *event.ReturnReceived, number string) (bool, error) {
	sold, err := t.readReceipt(ctx, e, number)
	if err != nil || sold == nil {
		return false, err
	}
	err = t.loadOwners(ctx, sold.SKUs)
	return slices.ContainsFunc(sold.SKUs, t.hasSKU), err
}

// readReceipt returns the receipt with a number at the location and on the day that a return names, or nil.
func (t *Tenant) readReceipt(ctx context.Context, e *event.ReturnReceived, number string) (*till.SoldAnswer, error) {
	key, question := till.JoinReceiptKey(e.ReceiptLocation, number), &till.SoldQuestion{Day: e.ReceiptDay}
	return backend.QueryIfKnown[till.SoldAnswer](ctx, t.stages, "receipt", "sold", key, question)
}

// adoptRetailersLines adopts a return against a receipt of the retailer's. As in the retailer's orders, even a discount
// must have an SKU of the tenant's.
func (s *Sender) adoptRetailersLines(ctx context.Context, number *string, lines []event.Line) error {
	if err := s.QualifyAll(number); err != nil {
		return err
	}
	var skus []*string
	for i := range lines {
		skus = append(skus, &lines[i].SKU)
	}
	if err := s.ResolveSKUs(ctx, skus...); err != nil {
		return err
	}
	return s.checkParts(ctx, lines)
}
