package order

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// The door checks each document by itself. But an order puts the prices of one document together with the
// quantities of another: a shipment names no price, and an edit keeps the price of what has shipped. This file
// checks the result, so that every amount of one order fits into a Decimal.

const (
	// maxWorthUnits leaves the largest order room to be shipped as substitutes, which it lists beside what they replace.
	//
	// Limit (orders): Order amount in the order's currency, including over-shipped units, substitutes and units shipped
	// before an edit.
	// Beyond (refusal): The shipment, edit, cancellation or return, live or imported, is rejected with `amount_absurd`.
	maxWorthUnits = 20_000_000_000
	// maxWorth is that limit as an amount.
	maxWorth = maxWorthUnits * state.One
)

// worthSum adds up lines, each without its sign. The zero value has none.
type worthSum struct{ sum state.WideDecimal }

// addLine adds a quantity at a price.
func (w *worthSum) addLine(unitPrice state.Decimal, quantity, decimals int64) {
	w.sum = w.sum.Add(event.WideAmount(max(unitPrice, -unitPrice), quantity, decimals))
}

// checkGrowth refuses an event that makes an order worth more than [maxWorth]. An order that an earlier level has
// let grow beyond it can still be served and corrected.
func (w worthSum) checkGrowth(most *limits, before worthSum) error {
	if !w.sum.Exceeds(most.worth) || !w.sum.Exceeds(before.sum) {
		return nil
	}
	return operators.Rejectf(event.CodeAmount, "with these quantities at its prices, the order would be worth %s, at most %s", w.sum, maxWorth)
}

// checkMatchedUnits checks a document's quantities again once its lines have become those of its order. That has
// multiplied the quantities of bundles, and may have joined lines of one SKU.
func checkMatchedUnits(most *limits, lines []event.Line) error {
	for _, l := range lines {
		if l.Quantity > most.quantity {
			return operators.Rejectf(event.CodeQuantityLarge, "line %d of the order: quantity %d, at most %d", l.Line, l.Quantity, event.MaxQuantity)
		}
	}
	return nil
}

// checkMatchedWorth checks the worth of a document whose own prices count, once its lines have become those of its order.
// Lines that were joined have the price of the last.
func checkMatchedWorth(most *limits, lines []event.Line) error {
	var worth worthSum
	for _, l := range lines {
		worth.addLine(l.UnitPrice, l.Quantity, l.Decimals)
	}
	if worth.sum.Exceeds(most.worth) {
		return operators.Rejectf(event.CodeAmount,
			"after matching to the order's lines, the event's amount is %s, but the limit is %s; "+
				"give each SKU one price, split the event, or void a mistyped shipment", worth.sum, maxWorth)
	}
	return nil
}

// priceSubstitute returns a substitute's unit price: its own, or that at which it costs what was paid for the replaced goods.
func priceSubstitute(most *limits, sub *event.Substitute, paid state.Decimal) (state.Decimal, error) {
	if sub.UnitPrice != 0 {
		return sub.UnitPrice, nil
	}
	exact := (paid / state.Decimal(sub.Quantity)).Times(event.Scale(sub.Decimals))
	if exact.Exceeds(most.worth) {
		return 0, operators.Rejectf(event.CodeAmount, "substitute %s: a whole unit would cost %s, at most %s", sub.SKU, exact, maxWorth)
	}
	price, _ := exact.Narrow() // it wraps only at an earlier level
	return price, nil
}

// splitSubstitute returns the lines of a substitute, which have no numbers yet. Unless it has a price of its own, they
// cost exactly as much as the replaced goods. If no unit price achieves that, one unit takes the remainder in a
// second line.
func (sh *shipping) splitSubstitute(sub *event.Substitute, paid state.Decimal) ([]event.Line, error) {
	price, err := priceSubstitute(sh.limits(), sub, paid)
	l := event.Line{SKU: sub.SKU, Quantity: sub.Quantity, UnitPrice: price, Decimals: sub.Decimals}
	if err != nil || sub.UnitPrice != 0 || sh.level < feature.MinorUnits {
		return []event.Line{l}, err
	}
	one := event.Scale(sub.Decimals)
	if quantity := state.Decimal(sub.Quantity); sub.Decimals == event.Weighed {
		l.UnitPrice += paid % quantity * state.Decimal(one) / quantity // this is exact for up to one unit
	} else {
		l.UnitPrice -= price % event.MinorUnit(sh.head.Currency)
	}
	if event.LineAmount(&l) == paid {
		return []event.Line{l}, nil
	}
	last := l
	l.Quantity -= one
	last.Quantity, last.UnitPrice = one, paid-event.LineAmount(&l)
	if l.Quantity == 0 {
		return []event.Line{last}, nil
	}
	return []event.Line{l, last}, nil
}

// checkWorth refuses an event that has added units to the order, if it is now worth too much.
func (sh *shipping) checkWorth() error {
	var worth worthSum
	for _, l := range sh.rows.ListLines(nil) {
		worth.addLine(l.UnitPrice, l.Quantity, l.Decimals)
	}
	return worth.checkGrowth(sh.limits(), worthSum{})
}
