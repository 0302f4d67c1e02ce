package retailapi

import (
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/till"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/state"
)

var orderEntries = []accessEntry{
	entryFor(func(e *event.OrderPlaced) eventAccess {
		return eventAccess{
			brand:    func(s sending) error { return s.sender.AdoptOrder(s.ctx, e) },
			location: e.Location,
			check:    func(s sending) error { return s.checkPlacing(s.ctx, e.Order, e.Reservation) },
			links:    buyerLinks(&e.Customer, &e.PaymentToken),
		}
	}),
	entryFor(func(e *event.OrderHeader) eventAccess {
		return eventAccess{
			location: e.Location,
			check:    func(s sending) error { return s.checkPlacing(s.ctx, e.Order, e.Reservation) },
			links:    buyerLinks(&e.Customer, &e.PaymentToken),
		}
	}),
	fixedEntry(eventAccess{}, &event.OrderLine{}),
	entryFor(func(e *event.OrderCancelled) eventAccess {
		return eventAccess{
			brand: func(s sending) error { return s.sender.AdoptDocument(s.ctx, &e.Order, &e.Document, e.Lines) },
			owner: func(s sending) error { return s.checkOrigin(s.ctx, e.Order, false) },
		}
	}),
	entryFor(func(e *event.OrderIntervened) eventAccess {
		return eventAccess{
			brand: func(s sending) error { return s.sender.QualifyAll(&e.Order) },
			owner: func(s sending) error { return s.checkOrigin(s.ctx, e.Order, false) },
		}
	}),
	entryFor(func(e *event.OrderProgress) eventAccess {
		return eventAccess{
			job:      access.RoleGuide,
			brand:    func(s sending) error { return s.sender.AdoptProgress(s.ctx, s.eventType, e) },
			location: e.Location,
			check:    func(s sending) error { return s.checkShare(s.ctx, e.Order, false) },
		}
	}),
	entryFor(func(e *event.OrderRejected) eventAccess {
		return eventAccess{
			job:      access.RoleGuide,
			brand:    func(s sending) error { return s.sender.AdoptDocument(s.ctx, &e.Order, &e.Document, e.Lines) },
			location: e.Location,
			check:    func(s sending) error { return s.checkShare(s.ctx, e.Order, false) },
		}
	}),
	entryFor(func(e *event.OrderShipped) eventAccess {
		return eventAccess{
			job: access.RoleGuide,
			brand: func(s sending) error {
				return s.sender.AdoptDocument(s.ctx, &e.Order, &e.Document, e.Lines, e.Substitutes...)
			},
			location: e.Location,
			check:    func(s sending) error { return s.checkShipment(s.ctx, e, false) },
		}
	}),
	entryFor(func(e *event.OrderCollected) eventAccess {
		return eventAccess{
			job:      access.RoleGuide,
			brand:    func(s sending) error { return s.sender.AdoptHandover(s.ctx, e) },
			location: e.Location,
			check: func(s sending) error {
				sent := &event.OrderShipped{Order: e.Order, Location: e.Location, Lines: e.Lines, Substitutes: e.Substitutes}
				return s.checkShipment(s.ctx, sent, true)
			},
		}
	}),
	entryFor(func(e *event.ShipmentVoided) eventAccess {
		return eventAccess{
			brand:    func(s sending) error { return s.sender.AdoptDocument(s.ctx, &e.Order, &e.Document, e.Lines) },
			location: e.Location,
			check:    func(s sending) error { return s.checkVoid(s.ctx, e) },
		}
	}),
	// A return's order is not checked, because goods may come back at any shop.
	entryFor(func(e *event.ReturnReceived) eventAccess {
		return eventAccess{
			job:      access.RoleGuide,
			brand:    func(s sending) error { return s.sender.AdoptReturn(s.ctx, e) },
			location: e.Location,
		}
	}),
	entryFor(func(e *event.SaleCompleted) eventAccess {
		return eventAccess{
			brand:    func(s sending) error { return s.sender.AdoptSale(s.ctx, e) },
			location: e.Location,
			links:    buyerLinks(&e.Customer, &e.PaymentToken),
			trim:     func(s sending) ([]string, error) { return s.trimSale(s.ctx, e) },
		}
	}),

	entryFor(func(r *event.AllocationDecided) recordAccess {
		return recordAccess{
			owners:       listAllocationOwners(r),
			forLocations: func(v view) state.Visitable { return v.narrowAllocation(r) },
			forBrands:    tenancy.DescribeAllocation(r),
		}
	}),
	entryFor(func(r *event.FulfilmentOrder) recordAccess { return recordAt(r.Location) }),
	entryFor(func(r *event.AllocationReleased) recordAccess {
		return recordAccess{
			owners: listPartOwners(r.Lines, partsOfReleased),
			forLocations: func(v view) state.Visitable {
				part := *r
				part.Lines = selectServedLines(v, r.Lines, partsOfReleased)
				return &part
			},
			forBrands: tenancy.DescribeRelease(r),
		}
	}),
	entryFor(func(r *event.OrderChanged) recordAccess {
		return recordAccess{
			owners: listChangeOwners(r),
			forLocations: func(v view) state.Visitable {
				part := *r
				part.Lines = v.narrowChanged(r)
				return &part
			},
			forBrands: tenancy.DescribeChange(r),
		}
	}),

	entryFor(func(a *orderrow.State) answerAccess {
		return answerAccess{
			owners:       listOrderOwners(a),
			order:        a.Order,
			brandOwner:   func(r reading) error { return r.tenant().CheckOrder(r.ctx, a.Order, a.Lines) },
			forLocations: func(r reading) (state.Visitable, error) { return r.narrowOrder(*a) },
			forBrands:    func(r reading) (state.Visitable, error) { return r.tenant().NarrowOrder(r.ctx, *a) },
		}
	}),
	entryFor(func(a *order.OrderItem) answerAccess {
		return answerAccess{forLocations: func(r reading) (state.Visitable, error) {
			return r.narrowItem(*a, r.filters["sku"])
		}}
	}),
	fixedEntry(answerAccess{}, &till.SaleItem{}, &statistics.TotalsAnswer{}),
}
