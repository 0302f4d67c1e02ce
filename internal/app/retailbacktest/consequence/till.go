package consequence

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/till"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/ordering"
)

// Only an SKU knows whether a sale finds stock. It is told neither the sale's price nor the receipt of a return,
// so those are noted as their events pass.

// receiptReturn is the note of a return that names a receipt.
type receiptReturn struct {
	cause   operators.Cause
	receipt string // its row among the lost units
}

func (t *trial) wrapTills() {
	sales := t.Plan.Stage(ordering.StageReceipt).Operator.(*till.Sales)
	wrapInput(sales.Sold, func(c operators.Context, e *event.SaleCompleted, next handler) error {
		t.sale = e
		return next(c, e)
	})
	wrapInput(t.orders.Returned, func(c operators.Context, e *event.ReturnReceived, next handler) error {
		if t.lost.Lines > 0 && e.NamesReceipt() {
			t.returns.addNote(e.Document, &receiptReturn{c.Cause(), operators.RowKey(e.ReceiptLocation, e.Receipt)})
		}
		return next(c, e)
	})
	wrapInput(t.stock.Moved, t.followTillReturn)
}

// followSale loses the units that history had on the shelf and the trial lacks. What the till has sold beyond
// history's book was there all the same, and so it is in the trial.
func (t *trial) followSale(c operators.Context, e *event.GoodsMoved, lacking int64, next handler) error {
	if e.Kind != inventory.KindSale { // a step of EPCIS may be reversed, and nothing pairs it with its other end
		t.countIf(lacking > 0, notCovered)
		return next(c, e)
	}
	if t.overrides.isClosed(e.Location, c.EventTime()) {
		lacking = e.Quantity
	}
	if lacking <= 0 {
		return next(c, e)
	}
	row := operators.RowKey(e.Location, e.Document)
	earlier, _ := t.lostUnits.Get(c, row)
	t.lostUnits.Set(c, row, amount{earlier.n + lacking})

	line, currency := t.findSoldLine(c, e)
	t.uses[saleLost]++
	t.lost.Lines++
	t.lostGoods += event.Amount(state.One, lacking, line.Decimals)
	if currency != "" {
		t.lost.Value[currency] += event.Amount(line.UnitPrice, lacking, line.Decimals)
	}
	return moveRest(c, e, lacking, next)
}

// findSoldLine returns the line of a movement's receipt. If another sale has come in between, as it
// may while a shard moves, the product's price stands in.
func (t *trial) findSoldLine(c operators.Context, e *event.GoodsMoved) (_ event.Line, currency string) {
	if sale := t.sale; sale != nil && sale.Receipt == e.Document && sale.Location == e.Location {
		resolved, err := event.ResolveLines(c, t.stock.Products, sale.Lines, sale.Currency)
		for _, l := range trade.ListResolved(resolved, sale.Lines) {
			if err == nil && l.Line.Line == e.Line && l.Line.SKU == e.SKU {
				return l.Line, sale.Currency
			}
		}
	}
	if p := t.stock.Products.Get(c, e.SKU); p != nil {
		return event.Line{UnitPrice: p.Price, Decimals: p.Decimals}, p.Currency
	}
	return event.Line{}, ""
}

// followTillReturn takes the units that a receipt has lost off its returns.
func (t *trial) followTillReturn(c operators.Context, e *event.GoodsMoved, next handler) error {
	if e.Kind != inventory.KindReturn {
		return next(c, e)
	}
	note := t.returns.findNote(intake.TrimDocument(e.Document), func(r *receiptReturn) bool { return r.cause == c.Cause() })
	if note == nil {
		return next(c, e)
	}
	lost, _ := t.lostUnits.Get(c, note.receipt)
	unsold := min(lost.n, e.Quantity)
	if unsold == 0 {
		return next(c, e)
	}
	t.uses[returnLost]++
	t.lostUnits.Set(c, note.receipt, amount{lost.n - unsold})
	return moveRest(c, e, unsold, next)
}

// moveRest books a movement without some of its units.
func moveRest(c operators.Context, e *event.GoodsMoved, without int64, next handler) error {
	rest := *e
	rest.Quantity -= without
	if rest.Quantity == 0 {
		return nil
	}
	return next(c, &rest)
}
