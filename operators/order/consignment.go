package order

import (
	"maps"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// This file follows the goods that other places send to the store of a pickup. A consignment is what one
// order.shipped sends there. It is no sale: the units stay reserved until they are collected.
//
// From the moment they leave, the order counts them as reserved at the store, under a claim of the consignment's own. The
// SKU keeps them in transit, and makes that claim as they arrive. So whatever ends a reservation, such as a
// cancellation or an expiry, needs no case for goods on their way: the SKU then lets them arrive as free stock.
//
// A [packer] makes a consignment, and the [consignmentBook] knows those that are on their way.

// consignedGoods are what a consignment has of one SKU.
type consignedGoods struct {
	SKU   string       `v:"sku"`
	Claim int64        `v:"claim"`
	Store string       `v:"store"`
	From  []event.Part `v:"from"`
	Sent  state.Time   `v:"sent"` // event time
}

// consignmentBook keeps the goods that are on their way, also those that the order no longer wants, and tells their SKUs what becomes of them.
type consignmentBook struct {
	rows     *orderrow.Rows
	goods    operators.Table[consignedGoods] // by document, claim and position
	parcels  operators.Table[orderrow.Parcel]
	progress operators.Table[orderrow.Progress]
	Moved    operators.Out[event.ConsignmentMoved]
}

// sendGoods books what was packed.
func (b *consignmentBook) sendGoods(c operators.Context, k *packer, document string, at state.Time) {
	for i, sku := range k.skus {
		g := consignedGoods{SKU: sku, Claim: k.atStore.Attempt, Store: k.atStore.Location, Sent: at}
		for _, p := range k.parts[sku] {
			g.From = orderrow.AddPart(g.From, event.Part{Location: p.From.Location, Pool: p.From.Pool, Quantity: p.From.Quantity})
		}
		b.goods.Set(c, operators.RowKey(document)+operators.RowNumber(uint64(g.Claim))+operators.RowNumber(uint64(i)), g)
		sent := &event.ConsignmentMoved{Order: c.Key(), Claim: g.Claim, Step: event.ConsignmentSent,
			Location: g.Store, Pool: k.atStore.Pool, Parts: k.parts[sku], Time: at}
		if c.Level() >= feature.Parcels {
			sent.Document = document
		}
		if k.isImplied {
			sent.Earliest = b.rows.Head.Placed
		}
		b.Moved.Emit(c, sku, sent)
	}
	b.rows.Head.EditExtras().Consigned++
	if k.isAwaited { // the goods count as picked, so that no edit moves them, and the store has yet to get them ready
		calledAt := b.rows.ReadProgress(k.atStore.Location).ReadyAt // by which its promise counts only once
		b.progress.Set(c, k.atStore.Location, orderrow.Progress{Attempt: b.rows.Head.Attempt, ReadyAt: calledAt})
	}
}

// nameGoods tells the SKUs of a parcel the number that a late report has given it.
func (b *consignmentBook) nameGoods(c operators.Context, parcel *orderrow.Shipment) {
	b.tellSKUs(c, parcel, event.ConsignmentMoved{Step: event.ConsignmentNamed})
}

// trackGoods tells the SKUs of a parcel its tracking number, under which the store may book it in.
func (b *consignmentBook) trackGoods(c operators.Context, parcel *orderrow.Shipment, number string) {
	b.tellSKUs(c, parcel, event.ConsignmentMoved{Step: event.ConsignmentTracked, Tracking: event.HashTracking(number)})
}

func (b *consignmentBook) tellSKUs(c operators.Context, parcel *orderrow.Shipment, e event.ConsignmentMoved) {
	e.Order, e.Location, e.Document = c.Key(), parcel.Store, parcel.Document
	for _, sku := range slices.Sorted(maps.Keys(sumShipped(parcel.Lines))) {
		b.Moved.Emit(c, sku, new(e))
	}
}

// hasSentAfter reports whether any goods that are on their way left after a time.
func (b *consignmentBook) hasSentAfter(c operators.Context, at state.Time) bool {
	return b.goods.HasRow(c, func(g *consignedGoods) bool { return g.Sent > at })
}

// hasSentFrom reports whether any goods are on their way from a location.
func (b *consignmentBook) hasSentFrom(c operators.Context, location string) bool {
	return b.goods.HasRow(c, func(g *consignedGoods) bool {
		return slices.ContainsFunc(g.From, func(p event.Part) bool { return p.Location == location })
	})
}

// receiveGoods books the arrival of all that is on its way to a store, and reports whether there was any.
func (b *consignmentBook) receiveGoods(c operators.Context, store string, at state.Time) (hasArrived bool) {
	for _, row := range b.goods.Keys(c, "") {
		if g, _ := b.goods.Get(c, row); g.Store == store {
			b.Moved.Emit(c, g.SKU, &event.ConsignmentMoved{Order: c.Key(), Claim: g.Claim, Step: event.ConsignmentArrived, Time: at})
			b.goods.Delete(c, row)
			hasArrived = true
		}
	}
	if hasArrived && store == b.rows.Head.ReadExtras().Store {
		x := b.rows.Head.EditExtras()
		x.Arrived = x.Consigned
	}
	return hasArrived
}

// voidGoods returns the goods with a document to where they were sent from, unless they have arrived. It reports their claims,
// and one of those places.
func (b *consignmentBook) voidGoods(c operators.Context, document string, at state.Time) (claims map[int64]bool, source string) {
	claims = map[int64]bool{}
	for _, row := range b.goods.Keys(c, operators.RowKey(document)) {
		g, _ := b.goods.Get(c, row)
		e := &event.ConsignmentMoved{Order: c.Key(), Claim: g.Claim, Step: event.ConsignmentVoided, Time: at}
		for _, p := range g.From {
			e.Parts = append(e.Parts, event.ConsignedPart{From: event.HoldPart{Location: p.Location, Pool: p.Pool, Quantity: p.Quantity}})
		}
		b.Moved.Emit(c, g.SKU, e)
		b.goods.Delete(c, row)
		claims[g.Claim], source = true, g.From[0].Location
	}
	return claims, source
}
