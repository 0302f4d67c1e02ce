package brandrecord

import (
	"cmp"
	"maps"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file turns the lines of a purchase or a refund into what each brand is paid or pays back.

// namePurchase tells an identifier's purchases apart, and sorts the oldest first.
func namePurchase(f *event.Fact) string {
	at := operators.RowNumber(uint64(cmp.Or(f.Ordered, f.Time)))
	if isExchange(f) {
		return operators.RowKey(at, "", f.Receipt, "returned")
	}
	return operators.RowKey(at, f.Order, f.Receipt)
}

// isExchange reports whether goods come back on a later receipt. They share the discounts that come back with them.
func isExchange(f *event.Fact) bool { return profile.IsRefund(f) && f.Order == "" && f.Ordered == 0 }

// isCorrection reports whether a line is a brand's part of a discount, without any goods.
func isCorrection(line *event.Fact) bool {
	return line.SKU == "" && line.Quantity == 0 && profile.IsPurchaseOrRefund(line)
}

// isUndoing reports whether a fact takes goods out of an earlier purchase.
func isUndoing(f *event.Fact) bool { return profile.IsRefund(f) && !isExchange(f) }

// canBeginPurchase reports whether the lines of a fact whose purchase is unknown have anything to share.
func canBeginPurchase(lines []event.Fact) bool {
	switch f := &lines[0]; {
	case isUndoing(f): // only the share of failed goods overtakes its order; otherwise the purchase is older than what is kept
		return f.Amount < 0 && f.Kind != "return.received"
	case isExchange(f): // a discount that comes back without goods is the shop's
		return slices.ContainsFunc(lines, func(l event.Fact) bool { return l.Amount >= 0 })
	}
	return true
}

// shareDiscounts adds a fact's lines to their stored purchase, and returns both results of [Purchase.shareFact].
func (k *Keeper) shareDiscounts(key, ownID string, lines []event.Fact) []event.Fact {
	c, f := k.Home.Context(), &lines[0]
	name := namePurchase(f)
	p, known := k.purchases.Get(c, purchaseRow(key, name))
	if !known || p.hasExpired(c.LogTime()) {
		p = Purchase{Identifier: key, Name: name}
		k.deleteExpired(key)
		if !canBeginPurchase(lines) {
			return lines
		}
	}
	p.Changed, p.Lines = c.LogTime(), slices.Clone(p.Lines)
	goods, corrections := p.shareFact(c.Level(), lines)
	k.purchases.Put(c, purchaseRow(key, name), &p)
	if !isUndoing(f) && p.countBytes() >= maxPurchaseBytes {
		k.countOverflow(&p, goods)
	}
	if len(p.Lines) == 0 { // a move or an erasure looks for purchases only where there are records
		k.records.Put(c, recordRow("", key), k.openRecord(key, ownID, "", f.Time))
	}
	return append(goods, corrections...)
}

// shareFact adds a fact's lines. It returns the goods among them at what was paid for them, and a correction for
// each brand whose amount changes by more or less than those.
func (p *Purchase) shareFact(level uint8, lines []event.Fact) (goods, corrections []event.Fact) {
	f, sign, apply := lines[0], state.Decimal(1), p.applyPurchase
	if isUndoing(&f) {
		sign, apply = -1, p.applyRefund
	}
	changes := map[string]state.Decimal{}
	p.addPaid(changes, -sign)
	if level >= feature.MinorUnits && slices.ContainsFunc(lines, p.showsBrands) {
		changes[""] -= sign * p.Discount
		p.IsByBrand, p.Discount = true, 0
	}
	if p.IsByBrand {
		lines = takeDiscounts(lines, changes)
	}
	goods = apply(lines, changes)
	p.addPaid(changes, sign)
	for _, brand := range slices.Sorted(maps.Keys(changes)) {
		if changes[brand] != 0 {
			f.NarrowTo(event.FactItem{Brand: brand, Amount: changes[brand]})
			corrections = append(corrections, f)
		}
	}
	return goods, corrections
}

// showsBrands reports whether a line shows that its order names the brands of its discounts. The line either has a
// brand, or cancels a discount that the goods' amounts already include.
func (p *Purchase) showsBrands(line event.Fact) bool {
	if line.Amount >= 0 || line.Kind == "return.received" {
		return false
	}
	return line.Brand != "" || line.Kind == "order.cancelled" && p.Discount == 0 && len(p.Lines) > 0
}

// takeDiscounts adds each discount to the change of its brand, and returns the other lines.
func takeDiscounts(lines []event.Fact, changes map[string]state.Decimal) (goods []event.Fact) {
	for _, l := range lines {
		if l.Amount < 0 {
			changes[l.Brand] += l.Amount
		} else {
			goods = append(goods, l)
		}
	}
	return goods
}

// deleteExpired deletes more of an identifier's old purchases than its caller adds.
func (k *Keeper) deleteExpired(key string) {
	c := k.Home.Context()
	for _, row := range k.purchases.FirstKeys(c, operators.RowKey(key), 2) {
		if k.purchases.Stored(c, row).hasExpired(c.LogTime()) {
			k.purchases.Delete(c, row)
		}
	}
}

func (k *Keeper) countOverflow(p *Purchase, goods []event.Fact) {
	for i := range goods {
		if at, _ := p.findLine(&goods[i]); at < 0 {
			operators.CountForgotten(k.Home.Context(), "brand_purchase_lines", 1)
		}
	}
}

// applyPurchase adds lines, and returns their goods less their shares. It takes those amounts off the brands' changes.
func (p *Purchase) applyPurchase(lines []event.Fact, changes map[string]state.Decimal) (goods []event.Fact) {
	var positions []int
	for i := range lines {
		if l := &lines[i]; l.Amount < 0 {
			p.Discount -= l.Amount
		} else {
			goods, positions = append(goods, *l), append(positions, p.addGoods(l))
		}
	}
	shares := p.listShares()
	for i, at := range positions {
		if at >= 0 {
			g, price := &goods[i], p.Lines[at].Price
			g.Amount -= event.ShareOf(min(shares[at], price), 0, g.Amount, price)
			changes[g.Brand] -= g.Amount
		}
	}
	return goods
}

// applyRefund is applyPurchase for lines that are cancelled or returned.
func (p *Purchase) applyRefund(lines []event.Fact, changes map[string]state.Decimal) (goods []event.Fact) {
	for _, l := range lines {
		if l.Amount < 0 {
			var charge state.Decimal // such as for restocking
			if l.Kind == "return.received" {
				charge = max(0, -l.Amount-max(0, p.Discount))
			}
			p.Discount += l.Amount + charge
			changes[l.Brand] -= charge
			continue
		}
		if amount, known := p.removeGoods(&l); known {
			l.Amount = amount
			changes[l.Brand] -= amount
		}
		goods = append(goods, l)
	}
	return goods
}

// addCorrection changes what was spent on the day of a purchase. It is no touch, and not in the timeline, since
// another brand's line may have caused it.
func (k *Keeper) addCorrection(x *Record, line *event.Fact) {
	discount := event.Fact{Kind: "order.placed", Time: cmp.Or(line.Ordered, line.Time), Currency: line.Currency, Amount: min(line.Amount, -line.Amount)}
	if isTakenBack := profile.IsRefund(line) == (line.Amount < 0); isTakenBack {
		discount.Kind = "order.cancelled"
		if !isExchange(line) {
			discount.Ordered = discount.Time
		}
	}
	var spent profile.PartialProfile
	spent.AddFact(k.convertLine(x, &discount), k.Home.ValueRules())
	spent.First, spent.Last = event.Touch{}, event.Touch{}
	x.History.AddPartial(&spent, k.Home.ValueRules())
}
