package tenancy

import (
	"context"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Record is what the live feed must know of a record to give each tenant its part.
type Record struct {
	skus   []string
	narrow func(t *Tenant) state.Visitable // returns nil if nothing is the tenant's
}

// MayFollow reports whether a tenant gets records of this type. It is false for the zero value.
func (r Record) MayFollow() bool { return r.narrow != nil }

// DivideRecord looks up the brands of a record's goods, once for all who read it. It reads stale, so it needs no leader.
func DivideRecord(ctx context.Context, stages *backend.Stages, payload state.Visitable,
	describe func(state.Visitable) Record) (access.RecordParts, error) {
	r, products := describe(payload), newCatalogue(stages, connectors.Stale)
	if err := products.load(ctx, r.skus); err != nil {
		return nil, err
	}
	return func(c *access.Caller, payload state.Visitable) state.Visitable {
		if narrow := describe(payload).narrow; narrow != nil {
			return narrow(&Tenant{caller: c, products: products})
		}
		return nil
	}, nil
}

// DescribeAllocation gives each tenant its lines of a decision.
func DescribeAllocation(r *event.AllocationDecided) Record {
	skus := listSKUs(r.Lines, skuOfDecided)
	for _, l := range r.Lines {
		if l.Bundle != nil {
			skus = append(skus, l.Bundle.SKU)
		}
	}
	return Record{skus, func(t *Tenant) state.Visitable { return t.narrowDecided(*r) }}
}

// DescribeRelease gives each tenant its released lines.
func DescribeRelease(r *event.AllocationReleased) Record {
	return Record{listSKUs(r.Lines, skuOfReleased), func(t *Tenant) state.Visitable { return t.narrowReleased(*r) }}
}

// DescribeChange gives each tenant its changed lines.
func DescribeChange(r *event.OrderChanged) Record {
	return Record{listSKUs(r.Lines, skuOfChanged), func(t *Tenant) state.Visitable { return t.narrowChange(*r) }}
}

// DescribeStockRecord gives the whole record to the SKU's brand.
func DescribeStockRecord(whole state.Visitable, sku string) Record {
	return Record{[]string{sku}, func(t *Tenant) state.Visitable { return showIf(t.hasSKU(sku), whole) }}
}

// DescribeReservationRecord gives the whole record to the brand that has placed the reservation.
func DescribeReservationRecord(whole state.Visitable, number string) Record {
	return Record{narrow: func(t *Tenant) state.Visitable { return showIf(t.hasMade(number), whole) }}
}

func showIf(isOwn bool, part state.Visitable) state.Visitable {
	if !isOwn {
		return nil
	}
	return part
}

func (t *Tenant) narrowDecided(r event.AllocationDecided) state.Visitable {
	r.Lines = selectLines(t, r.Lines, skuOfDecided)
	r.Cost, r.Candidate, r.Deliveries = event.Cost{}, 0, hideDeliveryPrices(r.Deliveries)
	r.Joins = nil // the parcel may have only other brands' goods
	var parts []event.Part
	for i := range r.Lines {
		l := &r.Lines[i]
		l.Bundle, parts = t.narrowBundle(l.Bundle), append(parts, l.Parts...)
	}
	if t.hasMade(r.Order) {
		return &r
	}
	r.Attempt, r.More, r.Page = 0, false, 0
	r.Because, r.Deliveries = "", selectDeliveries(r.Deliveries, parts)
	return showIf(len(r.Lines) > 0, &r)
}

func (t *Tenant) narrowReleased(r event.AllocationReleased) state.Visitable {
	r.Lines = selectLines(t, r.Lines, skuOfReleased)
	if !t.hasMade(r.Order) {
		r.Attempt = 0
	}
	return showIf(len(r.Lines) > 0, &r)
}

// narrowChange leaves out the shipments of the retailer's orders, which are records only once some line has departed from its decision.
func (t *Tenant) narrowChange(r event.OrderChanged) state.Visitable {
	r.Lines = selectLines(t, r.Lines, skuOfChanged)
	if t.hasMade(r.Order) {
		return &r
	}
	r.Because, r.Author, r.Reason, r.VerifiedAuthor = "", "", "", nil
	return showIf(len(r.Lines) > 0 && r.Change != event.ChangeShipped, &r)
}

func skuOfDecided(l *event.DecidedLine) string   { return l.SKU }
func skuOfReleased(l *event.ReleasedLine) string { return l.SKU }
