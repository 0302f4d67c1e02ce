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
	if by.Sales != 0 && o.shared.load().countsSales {
		o.reporter.counter.CorrectShares(o.c, by.Sales)
	}
	if by.Spent == 0 {
		return
	}
	// To the buyer's history, a part of a discount is cancelled, or is given again on the day of the order.
	p := &intake.Parked{Kind: intake.KindNotice + "order.cancelled", Time: o.c.EventTime(), Document: "discount " + strconv.FormatInt(by.Number, 10),
		Lines: []event.Line{{Quantity: 1, UnitPrice: min(by.Spent, -by.Spent)}}}
	if by.Spent < 0 {
		p.Kind, p.Time = intake.KindNotice+factPlaced, o.head.Placed
	}
	o.notifier.emitFacts(p)
}
