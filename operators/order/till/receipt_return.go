package till

import (
	"cmp"
	"errors"
	"slices"
	"strconv"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// This file holds a return against the receipt that it names. The return's own key, in package order,
// recognises repeats and books the goods. It asks the receipt's key, in [Sales], what comes back.

// ReturnClaimed (return → receipt) is a return that names a receipt.
type ReturnClaimed struct {
	Zone string // the time zone of the selling location
	// Direct says that the return's call waits for the answer, and fails with its refusal. Otherwise a
	// refusal is the dead letter of this message, which can be redriven.
	Direct bool
	event.ReturnReceived
}

// Visit puts the return's fields at the top, where a dead letter shows them.
func (e *ReturnClaimed) Visit(v state.Visitor) {
	v.String("zone", &e.Zone)
	v.Bool("direct", &e.Direct)
	e.ReturnReceived.Visit(v)
}

// ReturnMatched ("return.matched", receipt → return) answers a [ReturnClaimed].
type ReturnMatched struct {
	Code     string               `v:"code"`   // of a refusal
	Detail   string               `v:"detail"` // only for a direct claim
	Return   event.ReturnReceived `v:"return"`
	Currency string               `v:"currency"` // the receipt's
	Goods    []trade.GoodsLine    `v:"goods"`    // none if the receipt's lines are unknown

	Sold state.Time `v:"sold" since:"feature.LateReturns" rare:"true"` // 0 if the receipt is unknown

	Channel string `v:"channel" since:"feature.MinorUnits" rare:"true"` // the sale's, if it is known
}

// FindDayEnd returns when the day that the return names has ended in every time zone. It stands for the time of a
// receipt that is unknown, as old ones are.
func (e *ReturnMatched) FindDayEnd() state.Time {
	day, _ := reference.ParseDay(e.Return.ReceiptDay)
	return state.Time(day+1)*state.Day + 12*state.Hour
}

func refuseReturn(e *ReturnClaimed, code string) (string, *ReturnMatched) {
	return e.Document, &ReturnMatched{Code: code}
}

func (o *Sales) matchReturn(c operators.Context, e *ReturnClaimed) error {
	answer := &ReturnMatched{Return: e.ReturnReceived}
	var refusal *operators.Rejection
	err := o.takeBack(c, e, c.EventTime(), answer)
	if e.Direct && errors.As(err, &refusal) {
		answer = &ReturnMatched{Code: refusal.Code, Detail: refusal.DetailAt(c.Level())}
	} else if err != nil {
		return err
	} else if answer.Sold == 0 {
		o.keepEarlyReturn(c, e, answer)
	}
	o.Matched.Emit(c, e.Document, answer)
	return nil
}

// findReturnRow returns the key under which a receipt knows a return.
func findReturnRow(e *ReturnClaimed) string {
	content := intake.HashGoods(intake.DropLineNumbers(e.Lines), nil, e.Location, e.Pool)
	return operators.RowNumber(event.HashContent([]int64{int64(content)}, e.Document))
}

// takeBack notes what comes back of a sale at some time, and completes the answer.
// It writes nothing if it refuses.
func (o *Sales) takeBack(c operators.Context, e *ReturnClaimed, at state.Time, answer *ReturnMatched) error {
	sale := o.findSale(c, &operators.Scratch[salesScratch](c).zones, e.Zone, e.ReceiptDay)
	if sale == nil {
		return o.checkEarlyReturn(c, answer)
	}
	if c.Level() >= feature.LateReturns {
		answer.Sold = sale.time
	}
	if sale.lines == nil { // only the time is left, or the sale is older than feature.SaleContent
		return o.checkLegacyPeriod(c, e.Lines, sale.time)
	}
	// A repeat that is sent before the first is answered is not known at the return's own key yet.
	row := findReturnRow(e)
	if o.returns.Stored(c, row) != nil {
		return operators.ErrDuplicate
	}
	goods, credit, err := o.takeReturn(c, sale, &e.ReturnReceived)
	if err := cmp.Or(err, o.checkLegacyPeriod(c, e.Lines, sale.time)); err != nil {
		return err
	}
	o.returns.Set(c, row, intake.Document{Time: at})
	o.storeReturned(c, sale)
	o.stateRefund(c, sale, credit)
	if operators.Scratch[salesScratch](c).scores.IsOn(c, o.Policies) && !operators.IsImport(c) {
		o.PlaceObserved.Emit(c, e.ReceiptLocation, event.ObserveFault(event.ObservedRefund, "receipt", e.Receipt, e.ReceiptDay))
	}
	for i := range goods {
		p := o.Products.Get(c, goods[i].SKU)
		goods[i].WithoutStock = goods[i].Quantity == 0 || p != nil && p.WithoutStock
		if !goods[i].IsEmpty() {
			o.notifyRefund(c, e, at, sale, row, &goods[i], p)
		}
	}
	answer.Currency, answer.Goods = sale.currency, trade.ListGoods(goods)
	answer.Channel = o.findChannel(c, sale, e)
	return nil
}

// findSale returns the sale of the day that a return names, in either form in which [Sales.storeSale] keeps it, or nil.
func (o *Sales) findSale(c operators.Reader, zones *reference.TimeZones, zone, date string) (sale *storedSale) {
	zones.UseLevel(operators.LevelOf(c))
	isNamed := func(t state.Time) bool { return zones.LocalDate(zone, t) == date }
	if r := o.findReceipt(c); r != nil && isNamed(r.Time) {
		sale = (&storedSale{time: r.Time})
		if r.Content != nil {
			sale.addChunk("", r.Content)
			return sale
		}
	}
	// Rows begin with the time in UTC, which is at most a day from the local one. A till may use the number every day.
	day, _ := reference.ParseDay(date)
	end := reference.FormatDay(day + 2)
	o.contents.ScanFrom(c, "", reference.FormatDay(day-1), func(row string, chunk *ReceiptContent) bool {
		if t, ok := parseSaleTime(row); ok && isNamed(t) {
			if sale == nil || sale.time != t {
				sale = &storedSale{time: t}
			}
			sale.addChunk(row, chunk)
		}
		return row < end
	})
	return sale
}

// storeReturned writes the chunks of which something has come back.
func (o *Sales) storeReturned(c operators.Context, sale *storedSale) {
	notes := sale.notes
	for i, chunk := range sale.chunks {
		n := len(chunk.Lines)
		hasNotes := len(chunk.Notes) > 0 || slices.ContainsFunc(notes[:n], func(x LineNote) bool { return x != LineNote{} })
		hasChanged := hasNotes && !slices.Equal(chunk.Notes, notes[:n])
		if i == 0 && sale.reclaimed != nil {
			chunk.Reclaimed, hasChanged = sale.reclaimed, true
		}
		if hasChanged {
			chunk.Notes = notes[:n]
			if sale.rows[i] != "" {
				o.contents.Set(c, sale.rows[i], chunk)
			} else {
				r, _ := o.receipts.Get(c, rowReceipt)
				r.Content = &chunk
				o.receipts.Set(c, rowReceipt, r)
			}
		}
		notes = notes[n:]
	}
}

// notifyRefund sends the fact of a returned line to the receipt's case, which alone knows the buyer.
func (o *Sales) notifyRefund(
	c operators.Context, e *ReturnClaimed, at state.Time, sale *storedSale, id string, l *trade.RefundLine, p *event.Product,
) {
	msg := &event.ActivityRecorded{Fact: event.Fact{
		Kind: "return.received", Time: at, Source: event.SourceAllocation, ID: operators.RowKey(e.Receipt, id, strconv.FormatInt(l.Line, 10)),
		Channel: e.Channel, Location: e.Location, Currency: sale.currency, Receipt: e.Receipt, Ordered: sale.time,
	}}
	msg.Fact.NarrowTo(trade.NewRefundItem(c.Level(), l, p))
	o.Refunded.Emit(c, receiptCase(sale.time, c.Key()), msg)
}
