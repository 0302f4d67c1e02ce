package till

import (
	"cmp"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/order/importmark"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/rehearsal"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// Sales books sales, and holds returns against them (receipt_return.go). Its key is a [ReceiptKey].
//
// A sale happened: it is never refused for lack of stock. Its receipt number is a
// business key of its location, so a till that sends a receipt again within 31 days
// sells nothing twice. Another sale under the same number is refused, not taken for a
// repeat: it would vanish unseen.
type Sales struct {
	Sold     operators.In[event.SaleCompleted] `call:"bookSale" topic:"sales" key:"ReceiptKey(e)" opts:"idempotent"`
	Returned operators.In[ReturnClaimed]       `name:"return.received" call:"matchReturn" answer:"Matched" refuse:"refuseReturn" since:"feature.TillReceipts"`

	Moved         operators.Out[event.GoodsMoved]       `name:"goods.moved"`                                                 // to each line's SKU
	Totals        operators.Out[event.TotalsAdded]      `name:"totals.added"`                                                // to the currency
	BuyerNotified operators.Out[event.SaleCompleted]    `name:"sale.told" shared:"true"`                                     // to the buyer, if known
	Kept          operators.Out[event.ActivityRecorded] `name:"receipt.kept" shared:"true"`                                  // to the buyer: a case that lasts for the return period
	Counted       operators.Out[event.OrdersCounted]    `name:"orders.counted" shared:"true"`                                // to the location
	Matched       operators.Out[ReturnMatched]          `name:"return.matched" since:"feature.TillReceipts"`                 // to the return's document
	Refunded      operators.Out[event.ActivityRecorded] `name:"receipt.refunded" since:"feature.TillReceipts" shared:"true"` // to the receipt's case
	PlaceObserved operators.Out[event.PlaceObserved]    `name:"place.observed" since:"feature.PlaceScores"`                  // to the location
	Stated        operators.Out[event.SaleStated]       `name:"sale.stated" since:"feature.Credits" shared:"true"`           // this and the next: to the ledger
	Reversed      operators.Out[event.SaleRefunded]     `name:"sale.refunded" since:"feature.Credits" shared:"true"`
	Statistics    operators.Out[event.StatisticAdded]   `name:"statistic.added" since:"feature.Statistics"`
	Journal       operators.Out[journal.Batch]          `name:"trade.counted" since:"feature.TradeJournal"`

	// The line's SKU publishes the alert, as it does for a stock review.
	Alert operators.Out[event.StockAlert] `name:"receipt.alerted" since:"feature.MinorUnits"`

	// For imports.
	Imported   operators.In[event.SaleImported]    `name:"sale.imported" call:"importSale" key:"findImportedKey(e)" since:"feature.Imports"`
	PastDemand operators.Out[event.DemandImported] `name:"demand.imported" since:"feature.Imports" shared:"true"`
	Locations  operators.Broadcast[event.Location] `name:"locations"`
	Marks      importmark.Book                     `opts:"part" shared:"true"`

	rehearsalQuery operators.Query[rehearsal.Question, rehearsal.Answer] `name:"rehearsal" call:"rehearseImport"`

	soldQuery   operators.Query[SoldQuestion, SoldAnswer]      `name:"sold" call:"answerSold"`
	returnQuery operators.Query[ReturnQuestion, ReturnVerdict] `name:"return" call:"answerReturn"`

	Products operators.Broadcast[event.Product] `name:"products"`
	Policies operators.Broadcast[event.Policy]  `name:"policies"`

	receipts     operators.Table[Receipt]         `name:"receipts" lifetime:"ReceiptLifetime" opts:"main"`
	contents     operators.Table[ReceiptContent]  `name:"contents" rows:"maxContentRows"`             // by time of sale and chunk
	returns      operators.Table[intake.Document] `name:"returns" lifetime:"intake.DocumentLifetime"` // by a hash of number and content
	expiryTimer  operators.Timer                  `name:"expiry" call:"deleteContents"`               // id: the prefix of a sale's contents
	receiptTimer operators.Timer                  `name:"receipt" call:"expireReceipt"`               // of a receipt that was stored with its content

	earlyReturns operators.Table[EarlyReturn] `name:"early_returns" rows:"maxEarlyReturns" lifetime:"ReceiptLifetime"` // keyed as returns
}

// No limit: it allows for a sale or return of the most lines, each of which tells its SKU and its buyer.
const maxEffects = 8 * event.MaxLines

// limits are the bounds that had other values at earlier feature levels.
type limits struct {
	effects, contentRows int        // 0 leaves the core's limit
	inlineLines          int        // that a receipt's own row can hold
	lateDays             int64      // for which content is kept after the return period
	keptForCredit        state.Time // from the time of the sale
}

var limitsByLevel = listLimits(limits{effects: maxEffects, contentRows: maxRaisedRows, inlineLines: contentLines,
	lateDays: lateReturnDays, keptForCredit: maxContentDays * state.Day})

// FindRaisedLimit tells the core which limits of a call the largest receipts need raised.
func (o *Sales) FindRaisedLimit(level uint8, code string, t *state.Table) int {
	switch {
	case code == operators.CodeTooManyEmits:
		return limitsByLevel[level].effects
	case code == operators.CodeTooManyRows && t == o.contents.Spec:
		return limitsByLevel[level].contentRows
	}
	return 0
}

// salesScratch is the memory that all calls of [Sales] reuse.
type salesScratch struct {
	zones  reference.TimeZones
	scores policy.ScoresSwitch

	policies              operators.BroadcastVersion // of what follows
	creditOn, countsSales bool

	writer    journal.Writer
	items     []event.StatisticItem
	movements operators.Slab[event.GoodsMoved]
	totals    operators.Slab[event.TotalsAdded]
}

// ReceiptKey is the location and number of a sale's receipt: tills of two places may count alike.
func ReceiptKey(e *event.SaleCompleted) string { return JoinReceiptKey(e.Location, e.Receipt) }

// JoinReceiptKey returns the key of a receipt.
func JoinReceiptKey(location, receipt string) string {
	return escaper.Replace(location) + "/" + receipt
}

// escaper keeps the slash in a key the first one, so that no two receipts share a key.
var escaper = strings.NewReplacer("~", "~0", "/", "~1")

func (o *Sales) bookSale(c operators.Context, e *event.SaleCompleted) error {
	irregular, err := event.CheckReceiptLines(e.Lines, c.Level())
	if err := cmp.Or(
		event.CheckName("receipt", e.Receipt),
		event.CheckChannel(e.Channel),
		event.CheckCurrency(e.Currency),
		event.CheckName("location", e.Location),
		err,
	); err != nil {
		return err
	}
	if irregular {
		e = dropEmptyLines(e)
	}
	if len(e.Lines) == 0 { // nothing was sold, so the receipt's number stays free
		return nil
	}
	before := o.receipts.Stored(c, rowReceipt)
	if before != nil && !before.isAwaited() {
		lines := o.readAsBooked(c, e, before)
		return cmp.Or(before.checkSameRows(findFirstRow(c, e)), before.repeatError(c.EventTime(), lines))
	}
	sent := e
	if irregular {
		e = o.readRefund(c, e)
	}
	resolved, err := event.ResolveLines(c, o.Products, e.Lines, e.Currency)
	booked, sells, unit := e, true, state.Decimal(0)
	if irregular || resolved != nil || err != nil { // a void's discount may have been rejected as goods
		void := trade.ReadVoid(c, o.Products, sent)
		isVoid := void != sent
		if isVoid {
			e = void
			resolved, err = event.ResolveLines(c, o.Products, e.Lines, e.Currency)
		}
		if err != nil {
			return err
		}
		unit = findUnit(c.Level(), e)
		booked, sells = o.bookMixedLines(c, e, trade.ListResolved(resolved, e.Lines), unit, isVoid)
		o.alertUnclear(c, e, resolved)
	} else {
		o.bookPlainLines(c, e)
	}
	if who := identity.BuyerIdentifiers(e.Customer, e.PaymentToken); len(who) > 0 {
		o.BuyerNotified.Emit(c, identity.AnchorKey(who), o.describeForBuyer(c, booked, resolved, unit))
	}
	memory := operators.Scratch[salesScratch](c)
	if memory.policies.Update(c) {
		memory.creditOn, memory.countsSales = policy.Credit(c, o.Policies).Credit.Enabled, policy.CountsSales(c, o.Policies)
	}
	if memory.countsSales {
		o.countSale(c, booked, resolved, unit)
	}
	if sells {
		o.Counted.Emit(c, e.Location, event.CountOrder(e.Location, e.Channel, c.EventTime(), e.Customer))
		if memory.creditOn {
			o.stateSale(c, e, booked.Lines, resolved, unit)
		}
		if memory.scores.IsOn(c, o.Policies) {
			o.PlaceObserved.Emit(c, e.Location, event.ObserveCase(event.ObservedSale, len(e.Customer) == 0))
		}
	} else if memory.creditOn && sumExchanged(c.Level(), e.Lines) > 0 {
		o.stateSale(c, e, booked.Lines, resolved, unit)
	}
	if c.Level() >= feature.SaleContent {
		o.storeSale(c, e, booked.Lines, noteBundles(resolved), unit)
	} else {
		o.storeReceipt(c, e)
	}
	if before != nil {
		o.matchEarlyReturns(c)
	}
	return nil
}

// alertUnclear reports the lines that the till may have meant differently from how they were read.
func (o *Sales) alertUnclear(c operators.Context, e *event.SaleCompleted, resolved []event.ResolvedLine) {
	for _, l := range trade.ListUnclear(c, o.Products, e.Lines, resolved) {
		o.Alert.Emit(c, l.SKU, &event.StockAlert{Kind: event.AlertReturnUnclear, Location: e.Location, Pool: e.Pool,
			Document: "receipt/" + e.Receipt, Quantity: l.Quantity})
	}
}

// bookPlainLines books a receipt that only sells goods from a shelf, as most do.
func (o *Sales) bookPlainLines(c operators.Context, e *event.SaleCompleted) {
	memory := operators.Scratch[salesScratch](c)
	total := memory.totals.New()
	*total = event.TotalsAdded{Currency: e.Currency, Outcome: trade.OutcomeSold, Documents: 1, Lines: int64(len(e.Lines))}
	for i := range e.Lines {
		l := &e.Lines[i]
		total.Units += event.WholeUnits(l.Quantity, l.Decimals)
		total.Amount += event.LineAmount(l)
		moved := memory.movements.New()
		*moved = event.GoodsMoved{
			SKU: l.SKU, Kind: "sale", Document: e.Receipt, Line: l.Line,
			Location: e.Location, Pool: e.Pool, Quantity: l.Quantity, EPCs: trade.LineEPCs(c, e.EPCs, i),
		}
		o.Moved.Emit(c, l.SKU, moved)
	}
	o.Totals.Emit(c, e.Currency, total)
}

// bookMixedLines books any other receipt. It returns it with parts in place of bundles, and reports whether it sells anything.
func (o *Sales) bookMixedLines(
	c operators.Context, e *event.SaleCompleted, resolved []event.ResolvedLine, unit state.Decimal, isVoid bool,
) (_ *event.SaleCompleted, sells bool) {
	booked, all := *e, resolved
	booked.Lines, booked.EPCs = make([]event.Line, 0, len(resolved)), nil
	var sold, returned []trade.GoodsLine
	for i, l := range e.Lines {
		var parts []trade.GoodsLine
		for len(resolved) > 0 && (parts == nil || resolved[0].Bundle != nil && resolved[0].Bundle.Line == l.Line) {
			parts, booked.Lines, resolved = append(parts, trade.NewGoodsLine(resolved[0])), append(booked.Lines, resolved[0].Line), resolved[1:]
		}
		m := event.GoodsMoved{Kind: "sale", Document: e.Receipt, Location: e.Location, Pool: e.Pool}
		if l.Quantity < 0 {
			m.Kind, m.Document = "return", "receipt/"+e.Receipt // a return's own number may be the same
			m.IfStocked = isVoid && o.Products.Get(c, l.SKU) == nil
			trade.DropAmountUnits(c, o.Products, parts)
			returned = append(returned, parts...)
		} else {
			sold, sells = append(sold, parts...), sells || l.IsSold()
		}
		trade.EmitMovements(c, o.Moved, o.Products, m, parts, e.EPCs.At(i))
	}
	trade.EmitGoodsTotal(c, o.Totals, e.Currency, trade.OutcomeSold, sold)
	trade.EmitGoodsTotal(c, o.Totals, e.Currency, trade.OutcomeReturned, returned)
	deductReturnedShares(returned, all, unit)
	s := event.Statistic{Location: e.Location, Channel: e.Channel, Currency: e.Currency}
	o.countReturn(c, s, e.Location, e.Channel, returned)
	return &booked, sells
}
