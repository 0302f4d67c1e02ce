package profile

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A shop often keeps the shipping when all goods come back. That must not keep the purchase day, whereas a haircut
// must. Both are non-stock products, so only the amount tells them apart: a day's non-stock products are a fee if they
// were bought beside goods, and cost at most [spendScale.largestFee]. A partial only sums them. The decision is made on
// the fold, so it depends neither on the order of arrival nor on when an amount was converted.

// keptFee is the part of a purchase that does not count as kept goods.
type keptFee struct {
	amount state.Decimal
	units  int64
}

// addNonStock records which part of the sums is a non-stock item's. The item must have been added to them.
func (p *PartialProfile) addNonStock(f *event.Fact, item *event.FactItem, d engagement, amount state.Decimal) {
	if d != bought && (!IsRefund(f) || f.Ordered == 0) {
		return
	}
	x := purchaseOf(f, item, amount)
	p.Purchases = addEntry(p.Purchases, Purchase{Day: x.Day, Brand: x.Brand, NonStockSpent: x.Spent, NonStockUnits: x.Units})
	p.Weeks = addEntry(p.Weeks, Week{Week: x.Day / daysPerWeek, NonStockSpent: x.Spent})
}

func (x *Purchase) hasNonStock() bool { return x.NonStockSpent != 0 || x.NonStockUnits != 0 }

// findFee returns the fee among one day's purchases, if any, and whether the customer has kept nothing else.
func findFee(day []Purchase, scale *spendScale) (fee keptFee, isAllLeft bool) {
	var paid, net state.Decimal
	var units int64
	for i := range day {
		x := &day[i]
		fee.amount, fee.units = saturatingAdd(fee.amount, x.NonStockSpent), fee.units+x.NonStockUnits
		paid, net, units = paid+x.Spent-x.Discounted, net+x.Spent-x.Refunded, units+x.Units
	}
	paidForGoods := findMissing(paid, fee.amount)
	fee.amount = max(0, min(fee.amount, net))
	if fee.units <= 0 || paidForGoods == 0 || fee.amount > scale.largestFee {
		return keptFee{}, false
	}
	// Units alone would mislead if a product has changed its kind between its sale and its refund.
	return fee, units <= fee.units && net-fee.amount <= paidForGoods/2
}

// findUnlistedFee returns the fee among a week's purchases that are no longer listed. Their days are not known apart,
// so the limit of one day applies to all of them. Otherwise a service could pass for several fees.
func (w *Week) findUnlistedFee(listed []Purchase, scale *spendScale) state.Decimal {
	fee := w.NonStockSpent
	for i := range listed {
		fee = findMissing(fee, listed[i].NonStockSpent)
	}
	if fee > scale.largestFee {
		return 0
	}
	return fee
}

// dropFeeDays returns p without the units of the listed days of which only a fee is left. It does not change p.
func (p *PartialProfile) dropFeeDays(scale *spendScale) *PartialProfile {
	rest := p
	for i := range p.Purchases {
		if p.Purchases[i].NonStockUnits <= 0 {
			continue
		}
		day := p.Purchases[i].Day
		if _, isAllLeft := findFee(p.findPurchases(day, 1), scale); !isAllLeft {
			continue
		}
		if rest == p {
			rest = new(*p)
			rest.Purchases = slices.Clone(p.Purchases)
		}
		clearUnits(rest.findPurchases(day, 1))
	}
	return rest
}

// clearUnits marks purchases as refunded in full, in place.
func clearUnits(list []Purchase) {
	for i := range list {
		list[i].Units, list[i].NonStockUnits, list[i].packed = 0, 0, ""
	}
}

// subtractFee returns the lot as it would be without its fee.
func (l *lot) subtractFee() lot {
	goods := *l
	goods.units, goods.fee = l.units-l.fee.units, keptFee{}
	goods.paid, goods.left = l.paid-l.fee.amount, max(0, l.left-l.fee.amount)
	return goods
}
