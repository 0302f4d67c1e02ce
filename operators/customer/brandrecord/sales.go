package brandrecord

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
)

// VisitPaidLines visits the lines of a customer's purchases and refunds as their brands' records count them: goods at what was
// paid for them, and corrections without goods where a share of a discount moves. It needs no record, only the facts as they came.
// If a line's purchase is among the facts, the line has that purchase's location and channel.
func VisitPaidLines(facts []event.Fact, visit func(line *event.Fact)) {
	purchases, sellers := map[string]*Purchase{}, indexSellers(facts)
	var lines []event.Fact
	for i := range facts {
		f := &facts[i]
		if !profile.IsPurchaseOrRefund(f) {
			continue
		}
		lines = lines[:0]
		for item := range f.Goods {
			lines = append(lines, *f)
			lines[len(lines)-1].NarrowTo(item)
		}
		name := namePurchase(f)
		if purchases[name] == nil && canBeginPurchase(lines) {
			purchases[name] = new(Purchase)
		}
		if p := purchases[name]; p != nil {
			goods, corrections := p.shareFact(feature.MinorUnits, lines)
			lines = append(goods, corrections...)
		}
		for j := range lines {
			if seller := sellers[name]; seller != nil {
				lines[j].Location, lines[j].Channel = seller.Location, seller.Channel
			}
			visit(&lines[j])
		}
	}
}

// indexSellers returns the fact that says where each purchase was made. The facts of an order's edits have no location.
func indexSellers(facts []event.Fact) map[string]*event.Fact {
	sellers := map[string]*event.Fact{}
	for i := range facts {
		f := &facts[i]
		if !profile.IsPurchaseOrRefund(f) || profile.IsRefund(f) {
			continue
		}
		if name := namePurchase(f); sellers[name] == nil || sellers[name].Location == "" {
			sellers[name] = f
		}
	}
	return sellers
}
