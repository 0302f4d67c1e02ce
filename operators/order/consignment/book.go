package consignment

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// Goods are what a consignment has of one SKU.
type Goods struct {
	SKU   string       `v:"sku"`
	Claim int64        `v:"claim"`
	Store string       `v:"store"`
	From  []event.Part `v:"from"`
	Sent  state.Time   `v:"sent"` // event time
}

// Book keeps the goods that are on their way, also those that the order no longer wants, and tells their SKUs what becomes of them.
type Book struct {
	Rows     *orderrow.Rows
	Goods    operators.Table[Goods] // by document, claim and position
	Parcels  operators.Table[orderrow.Parcel]
	Progress operators.Table[orderrow.Progress]
	Moved    operators.Out[event.ConsignmentMoved]
}

// Send books what was packed.
func (b *Book) Send(c operators.Context, k *Packer, document string, at state.Time) {
	for i, sku := range k.skus {
		g := Goods{SKU: sku, Claim: k.AtStore.Attempt, Store: k.AtStore.Location, Sent: at}
		for _, p := range k.parts[sku] {
			g.From = trade.AddPart(g.From, event.Part{Location: p.From.Location, Pool: p.From.Pool, Quantity: p.From.Quantity})
		}
		b.Goods.Set(c, operators.RowKey(document)+operators.RowNumber(uint64(g.Claim))+operators.RowNumber(uint64(i)), g)
		b.Moved.Emit(c, sku, &event.ConsignmentMoved{Order: c.Key(), Claim: g.Claim, Step: event.ConsignmentSent,
			Location: g.Store, Pool: k.AtStore.Pool, Parts: k.parts[sku], Time: at})
	}
	b.Rows.Head.EditExtras().Consigned++
	if k.IsAwaited { // the goods count as picked, so that no edit moves them, and the store has yet to get them ready
		calledAt := b.Rows.ReadProgress(k.AtStore.Location).ReadyAt // by which its promise counts only once
		b.Progress.Set(c, k.AtStore.Location, orderrow.Progress{Attempt: b.Rows.Head.Attempt, ReadyAt: calledAt})
	}
}

// HasSentAfter reports whether any goods that are on their way left after a time.
func (b *Book) HasSentAfter(c operators.Context, at state.Time) bool {
	return b.hasGoods(c, func(g *Goods) bool { return g.Sent > at })
}

// HasSentFrom reports whether any goods are on their way from a location.
func (b *Book) HasSentFrom(c operators.Context, location string) bool {
	return b.hasGoods(c, func(g *Goods) bool {
		return slices.ContainsFunc(g.From, func(p event.Part) bool { return p.Location == location })
	})
}

func (b *Book) hasGoods(c operators.Context, matches func(*Goods) bool) (found bool) {
	b.Goods.Scan(c, "", func(_ string, g *Goods) bool {
		found = matches(g)
		return !found
	})
	return found
}

// Receive books the arrival of all that is on its way to a store, and reports whether there was any.
func (b *Book) Receive(c operators.Context, store string, at state.Time) (hasArrived bool) {
	for _, row := range b.Goods.Keys(c, "") {
		if g, _ := b.Goods.Get(c, row); g.Store == store {
			b.Moved.Emit(c, g.SKU, &event.ConsignmentMoved{Order: c.Key(), Claim: g.Claim, Step: event.ConsignmentArrived, Time: at})
			b.Goods.Delete(c, row)
			hasArrived = true
		}
	}
	if hasArrived && store == b.Rows.Head.ReadExtras().Store {
		x := b.Rows.Head.EditExtras()
		x.Arrived = x.Consigned
	}
	return hasArrived
}

// Void returns the goods with a document to where they were sent from, unless they have arrived. It reports their claims,
// and one of those places.
func (b *Book) Void(c operators.Context, document string, at state.Time) (claims map[int64]bool, source string) {
	claims = map[int64]bool{}
	for _, row := range b.Goods.Keys(c, operators.RowKey(document)) {
		g, _ := b.Goods.Get(c, row)
		e := &event.ConsignmentMoved{Order: c.Key(), Claim: g.Claim, Step: event.ConsignmentVoided, Time: at}
		for _, p := range g.From {
			e.Parts = append(e.Parts, event.ConsignedPart{From: event.HoldPart{Location: p.Location, Pool: p.Pool, Quantity: p.Quantity}})
		}
		b.Moved.Emit(c, g.SKU, e)
		b.Goods.Delete(c, row)
		claims[g.Claim], source = true, g.From[0].Location
	}
	return claims, source
}
