package till

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// This file tells the ledger of credit and the daily sums what receipts are worth.

// stateSale sends a receipt's total. Goods that come back on it are of no known sale, so they lower this one.
func (o *Sales) stateSale(c operators.Context, e *event.SaleCompleted) {
	s := &event.SaleStated{Time: c.EventTime(), Channel: e.Channel, Location: e.Location, Staff: e.Staff, Currency: e.Currency,
		Buyer: identity.AnchorKey(identity.BuyerIdentifiers(e.Customer, e.PaymentToken))}
	for i := range e.Lines {
		s.Sold += event.LineAmount(&e.Lines[i])
	}
	s.Fulfillers = []event.Fulfiller{{Location: e.Location, Amount: s.Sold}}
	o.Stated.Emit(c, event.ReceiptSale(c.Key(), s.Time), s)
}

// stateRefund sends what a return has paid back. It does so after credit is switched off too.
func (o *Sales) stateRefund(c operators.Context, sold state.Time, goods []trade.GoodsLine) {
	if o.Policies.Get(c, policy.NameCredit) == nil || operators.IsImport(c) {
		return
	}
	e := new(event.SaleRefunded)
	for i := range goods {
		e.Amount += goods[i].Amount
	}
	o.Reversed.Emit(c, event.ReceiptSale(c.Key(), sold), e)
}

// countSale counts what a receipt sells.
func (o *Sales) countSale(c operators.Context, e *event.SaleCompleted) {
	s := event.Statistic{Subject: event.StatisticSales, Location: e.Location, Origin: e.Location, Channel: e.Channel, Currency: e.Currency}
	trade.CountGoods(c, o.Statistics, s, c.EventTime(), trade.ListPositiveGoods(e.Lines))
}
