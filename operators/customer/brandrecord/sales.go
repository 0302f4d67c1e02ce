package brandrecord

import (
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
)

// VisitPaidLines visits the lines of a customer's purchases and refunds as their brands' records count them: goods at what was
// paid for them, and corrections without goods where a share of a discount moves. It needs no record, only the facts as they came.
func VisitPaidLines(facts []event.Fact, visit func(line *event.Fact)) {
	purchases := map[string]*Purchase{}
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
			goods, corrections := p.shareFact(lines)
			lines = append(goods, corrections...)
		}
		for j := range lines {
			visit(&lines[j])
		}
	}
}
