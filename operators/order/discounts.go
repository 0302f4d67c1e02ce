package order

import (
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/money"
	"anabranch.dev/operators/order/trade"
)

// settleDiscounts tells totals, reports and the buyer how the shares of the discounts have moved with the goods.
func (o *Order) settleDiscounts() {
	spread := money.Load(o.level, &o.rows)
	if spread == nil {
		return
	}
	by := spread.TakeCorrections(operators.IsImport(o.c))
	o.totals.correctTotal(trade.OutcomeCancelled, event.TotalsAdded{Amount: by.Cancelled})
	o.totals.correctTotal(trade.OutcomeFailed, event.TotalsAdded{Amount: by.Failed})
	o.totals.correctTotal(trade.OutcomeAllocated, event.TotalsAdded{Amount: -by.Failed})
	o.totals.correctTotal(trade.OutcomeShipped, event.TotalsAdded{Amount: by.Shipped})
	if len(by.Sales) > 0 && o.shared.load().countsSales {
		o.reporter.counter.CorrectShares(o.c, by.Sales)
	}
	if money.IsByBrand(o.c, o.Products, spread) {
		changes, number := spread.DivideByBrand(o.c, o.Products, by.Spent)
		for i, change := range changes {
			o.notifier.notifyDiscount(change, number, int64(i))
		}
	} else if by.Spent != 0 {
		o.notifier.notifyDiscount(event.BrandAmount{Amount: by.Spent}, by.Number, 0)
	}
}

// notifyDiscount corrects what the buyer has spent. To the buyer's history, a part of a discount is cancelled, or is
// given again on the day of the order. The two numbers identify the fact.
func (nt *notifier) notifyDiscount(spent event.BrandAmount, number, line int64) {
	p := &intake.Parked{Kind: intake.KindNotice + "order.cancelled", Time: nt.c.EventTime(),
		Document: "discount " + strconv.FormatInt(number, 10), Lines: []event.Line{{Line: line}}}
	if spent.Amount < 0 {
		p.Kind, p.Time = intake.KindNotice+factPlaced, nt.head.Placed
	}
	nt.emitFacts(p, event.FactItem{Brand: spent.Brand, Amount: min(spent.Amount, -spent.Amount)})
}

// loadBrandSpread returns nil unless the buyer's history must be told each brand's discount.
func (nt *notifier) loadBrandSpread() *money.Spread {
	if nt.head.ReadExtras().Proration == nil {
		return nil
	}
	if spread := money.Load(nt.level, &nt.rows); money.IsByBrand(nt.c, nt.Products, spread) {
		return spread
	}
	return nil
}
