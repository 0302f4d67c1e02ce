package trade

import (
	"cmp"
	"maps"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A return or cancellation often numbers its own lines. If the purchase has the SKU at several prices, a stated price
// says more than such a number. But it may also be a partial refund, so it must fit a line exactly to select it.

// Choices are the lines of a purchase among which a stated price selects. Orders and receipts use the same rule.
type Choices struct {
	minorUnit state.Decimal
	bySKU     map[string][]*choice
	bundles   map[int64]*choice // by line number
}

// choice is a line of goods, a bundle or a bundle's component.
type choice struct {
	number, decimals int64
	price, paid      state.Decimal // of one unit, before and after discounts
	room             int64         // the units that the event can still take
	isComponent      bool
}

// NewChoices takes the currency of the purchase.
func NewChoices(currency string) *Choices {
	return &Choices{minorUnit: event.MinorUnit(currency), bySKU: map[string][]*choice{}, bundles: map[int64]*choice{}}
}

// Add lists a line of goods with its discount share. bundle is nil unless the line is a component.
func (cs *Choices) Add(l event.Line, bundle *event.Bundle, discount state.Decimal, room int64) {
	paid := l.UnitPrice
	if amount := event.LineAmount(&l); amount > 0 && discount > 0 {
		paid = event.ShareOf(l.UnitPrice, 0, max(0, amount-discount), amount)
	}
	cs.bySKU[l.SKU] = append(cs.bySKU[l.SKU], &choice{
		number: l.Line, decimals: l.Decimals, price: l.UnitPrice, paid: paid, room: room, isComponent: bundle != nil,
	})
	if bundle == nil {
		return
	}
	whole := cs.bundles[bundle.Line]
	if whole == nil {
		whole = &choice{number: bundle.Line, room: room}
		cs.bundles[bundle.Line], cs.bySKU[bundle.SKU] = whole, append(cs.bySKU[bundle.SKU], whole)
	}
	whole.price += event.Amount(l.UnitPrice, bundle.Each, l.Decimals)
	whole.paid += event.Amount(paid, bundle.Each, l.Decimals)
	whole.room = min(whole.room, room/max(1, bundle.Each))
}

// IsPaidPrice reports whether an event's line states what a discounted unit of its SKU has cost.
func (cs *Choices) IsPaidPrice(l *event.Line) bool {
	return slices.ContainsFunc(cs.bySKU[l.SKU], func(c *choice) bool { return cs.wasPaid(c, l.UnitPrice) })
}

// wasPaid allows for rounding, by which the units of one line differ.
func (cs *Choices) wasPaid(c *choice, price state.Decimal) bool {
	return c.paid != c.price && max(c.paid-price, price-c.paid) < cs.minorUnit
}

// SelectByPrice gives an event's lines the numbers of the lines that their prices select, and reports whether any
// number has changed. The selected lines then come first, so that no other line takes their units. It uses up the
// room of the choices, and does not change sent.
func (cs *Choices) SelectByPrice(sent []event.Line) (_ []event.Line, hasChanged bool) {
	for _, sku := range slices.Sorted(maps.Keys(cs.bySKU)) {
		slices.SortStableFunc(cs.bySKU[sku], func(a, b *choice) int { return cmp.Compare(a.number, b.number) })
	}
	var selected, open, others []event.Line
	for _, l := range sent { // a number and a price that agree are the best evidence
		if pieces := cs.take(l, func(c *choice) bool { return c.number == l.Line }); pieces != nil {
			selected = append(selected, pieces...)
		} else {
			open = append(open, l)
		}
	}
	for _, l := range open {
		if pieces := cs.take(l, func(c *choice) bool { return !c.isComponent }); pieces != nil {
			selected, hasChanged = append(selected, pieces...), true
		} else {
			others = append(others, l)
		}
	}
	if !hasChanged {
		return sent, false
	}
	return append(selected, others...), true
}

// take divides a line among the allowed choices that have its price. It returns nil unless they have room for all of it.
func (cs *Choices) take(l event.Line, isAllowed func(*choice) bool) (pieces []event.Line) {
	if l.UnitPrice <= 0 || len(cs.bySKU[l.SKU]) < 2 {
		return nil
	}
	var fitting []*choice
	var room int64
	for _, c := range cs.bySKU[l.SKU] {
		hasPrice := c.price == l.UnitPrice || cs.wasPaid(c, l.UnitPrice)
		if hasPrice && c.room > 0 && c.decimals == l.Decimals && room < l.Quantity && isAllowed(c) {
			fitting, room = append(fitting, c), room+c.room
		}
	}
	if room < l.Quantity {
		return nil
	}
	for _, c := range fitting {
		piece := l
		piece.Line, piece.Quantity = c.number, min(l.Quantity, c.room)
		pieces = append(pieces, piece)
		l.Quantity, c.room = l.Quantity-piece.Quantity, c.room-piece.Quantity
	}
	return pieces
}
