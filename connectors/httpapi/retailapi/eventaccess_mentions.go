package retailapi

import (
	"context"
	"slices"

	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/operators/service"
	"anabranch.dev/state"
)

// This file checks the transfers, cases, tags and employees that an event mentions. One that the cluster
// does not know is nobody's.

func (k *eventCheck) findTransfer(ctx context.Context, sku, document string) (*inventory.TransferEnds, error) {
	if backend.CheckKey("transfer", document) != nil || !k.stages.HasLevel(feature.OwnerQueries) {
		return nil, nil
	}
	return backend.QueryIfKnown[inventory.TransferEnds](ctx, k.stages, "inventory", "transfer", sku, &inventory.TransferQuestion{Document: document})
}

// checkArrival admits both ends of a transfer, since its goods may come back to their sender.
func (k *eventCheck) checkArrival(ctx context.Context, e *event.StockReceived) error {
	ends, err := k.findTransfer(ctx, e.SKU, e.Transfer)
	if err != nil || ends == nil {
		return err
	}
	return k.caller.RequireOwner("transfer "+e.Transfer, ends.From, ends.To)
}

// checkDispatch refuses to add to another's transfer, which would also change its date.
func (k *eventCheck) checkDispatch(ctx context.Context, e *event.StockTransferred) error {
	ends, err := k.findTransfer(ctx, e.SKU, e.Document)
	if err != nil || ends == nil || ends.From == "" && ends.To == e.To { // an old transfer does not know its sender
		return err
	}
	return k.caller.RequireOwner("the sender of transfer "+e.Document, ends.From)
}

// checkCase lets only its own customer carry a contact on at another location. An event replaces the contact's subject and customer.
func (k *eventCheck) checkCase(ctx context.Context, e *event.ServiceContacted) error {
	if !k.stages.HasLevel(feature.OwnerQueries) {
		return nil
	}
	parties, err := backend.QueryIfKnown[service.CaseParties](ctx, k.stages, "contact", "case", e.Case, &operators.NoQuestion{})
	if err != nil || parties == nil || k.caller.HasLocation(parties.Location) {
		return err
	}
	if strongest := identity.AnchorKey(e.Customer); strongest != "" {
		h, err := k.links.findHolder(ctx, strongest)
		if err != nil || slices.Contains(h.keys, parties.Identifier) {
			return err
		}
	}
	return k.caller.RefuseLocation("case " + e.Case + " is open at another location, " +
		"and the event does not identify the case's customer")
}

// trimSale drops from a sale what would harm another location. The sale has happened, so it is not refused.
func (k *eventCheck) trimSale(ctx context.Context, sale *event.SaleCompleted) (dropped []string, err error) {
	charges, err := k.chargesForeignStaff(ctx, sale)
	if err != nil {
		return nil, err
	}
	if charges {
		sale.Staff = ""
		dropped = append(dropped, "staff")
	}
	foreign, err := k.listForeignTags(ctx, slices.Concat(sale.EPCs...))
	if err != nil || len(foreign) == 0 {
		return dropped, err
	}
	for i, codes := range sale.EPCs {
		sale.EPCs[i] = selectItems(codes, func(code *string) bool { return !slices.Contains(foreign, *code) })
	}
	return append(dropped, "lines[].epcs"), nil
}

// chargesForeignStaff reports whether a receipt would lower the credit of another location's employee. They may earn credit anywhere.
func (k *eventCheck) chargesForeignStaff(ctx context.Context, sale *event.SaleCompleted) (bool, error) {
	var amount state.Decimal
	for _, l := range sale.Lines {
		worth := event.Amount(max(l.UnitPrice, -l.UnitPrice), max(l.Quantity, -l.Quantity), l.Decimals)
		if l.Quantity < 0 || l.UnitPrice < 0 { // two minus signs may be a refund too
			worth = -worth
		}
		amount += worth
	}
	if amount >= 0 || !k.stages.HasLevel(feature.OwnerQueries) {
		return false, nil
	}
	workplace, err := backend.QueryIfKnown[credit.Workplace](ctx, k.stages, "account", "workplace", sale.Staff, &operators.NoQuestion{})
	return workplace != nil && k.isForeign(workplace.Location), err
}

// listForeignTags returns the tags that another location's readers see. Once sold, they would pass its exits without an alert.
func (k *eventCheck) listForeignTags(ctx context.Context, codes []string) ([]string, error) {
	return backend.ReadFound(ctx, codes, func(ctx context.Context, code string) (*string, error) {
		tag, err := backend.QueryIfKnown[rfid.TagStatus](ctx, k.stages, "tag", "status", rfid.IdentifyTag(code).EPC, &operators.NoQuestion{})
		if tag != nil && tag.Present && k.isForeign(tag.Location) {
			return &code, nil
		}
		return nil, err
	})
}
