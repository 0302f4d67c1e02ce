package till

import (
	"cmp"
	"errors"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/order/importmark"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/rehearsal"
	"anabranch.dev/state"
)

func findImportedKey(e *event.SaleImported) string {
	switch {
	case e.Sold != nil:
		return ReceiptKey(e.Sold)
	case e.Returned != nil:
		return JoinReceiptKey(e.Returned.ReceiptLocation, e.Returned.Receipt)
	}
	return ""
}

// CodeReceiptUnknown refuses a return that can't be booked without its sale.
//
// Dead letter: A return has only negative prices and unknown SKUs, and its receipt may still arrive. Or an imported
// return references a receipt that has not been imported, which the import command reports without a dead letter.
// Remedy: Send or import the sale, then redrive or re-import the return. Or resend the goods with positive prices.
const CodeReceiptUnknown = "receipt_unknown"

func (o *Sales) importSale(c operators.Context, imported *event.SaleImported) error {
	e := imported.Sold
	if e == nil {
		return o.importReturn(c, imported.Returned)
	}
	_, err := event.CheckReceiptLines(e.Lines, c.Level())
	if err == nil {
		e = dropEmptyLines(e)
		if len(e.Lines) == 0 {
			return nil
		}
	}
	err = cmp.Or(err, o.markSale(c, e))
	if errors.Is(err, operators.ErrDuplicate) && c.Level() >= feature.HistoryCounts {
		return o.recountSale(c, e)
	}
	if err != nil {
		return err
	}
	e = o.readSigns(c, e)
	resolved, err := event.ResolveLines(c, o.Products, e.Lines, e.Currency)
	if err != nil {
		return err
	}
	unit := findUnit(c.Level(), e)
	booked := o.countPastSale(c, e, trade.ListResolved(resolved, e.Lines), unit)
	if who := identity.BuyerIdentifiers(e.Customer, e.PaymentToken); len(who) > 0 {
		o.BuyerNotified.Emit(c, identity.AnchorKey(who), o.describeForBuyer(c, booked, resolved, unit))
	}
	// Its content is kept for returns, past ones too. A till that begins at 1 each day must leave room for live sales.
	isRecent := c.EventTime() > c.LogTime()-ReceiptLifetime
	if !isRecent && o.contents.Count(c) > maxPastRows {
		operators.CountForgotten(c, "past_receipts", 1)
		return nil
	}
	if isRecent && o.findReceipt(c) == nil { // a topic may still bring it
		o.storeReceipt(c, e)
	}
	var days int64
	for i := range booked.Lines {
		days = max(days, trade.ReturnDays(c, o.Products, o.Policies, booked.Lines[i].SKU))
	}
	until := max(c.EventTime()+findRetention(c.Level(), days), c.LogTime()+ReceiptLifetime)
	until += state.Time(intake.HashID(c.Key())) * state.Second % state.Day
	o.storeContents(c, e, booked.Lines, noteBundles(resolved), unit, until)
	if who := identity.ListReceiptHolders(c, identity.BuyerIdentifiers(e.Customer, e.PaymentToken)); who != nil {
		o.Kept.Emit(c, event.IdentifierKey(who[0]), &event.ActivityRecorded{Identifiers: who,
			Fact: event.Fact{Case: receiptCase(c.EventTime(), c.Key()), Time: c.EventTime(), Until: until}})
	}
	return nil
}

// recountSale answers a known sale. If an earlier release has imported it, the reports may still lack it.
func (o *Sales) recountSale(c operators.Context, e *event.SaleCompleted) error {
	// The amounts are those that the earlier release has stored for refunds, so they ignore the currency's minor unit.
	booked := *trade.ReadReceiptRefund(min(c.Level(), feature.SignedRefunds), e)
	resolved, err := event.ResolveLines(c, o.Products, booked.Lines, "")
	if err != nil { // its products have changed since, so it counts as it was written
		resolved = nil
	}
	sold, isDue := o.Marks.ClaimSaleRecount(c, e)
	if isDue {
		resolved, booked.Lines = trade.ListResolved(resolved, booked.Lines), nil
		for _, l := range resolved {
			booked.Lines = append(booked.Lines, l.Line)
		}
		o.countSaleAs(c, event.KindRecount, sold, &booked, resolved, 0)
	}
	return operators.ErrDuplicateNoted
}

// markSale stores the mark of a sale, unless an import or a live event has brought it before.
func (o *Sales) markSale(c operators.Context, e *event.SaleCompleted) error {
	if err := o.Marks.MarkSale(c, e); err != nil {
		return err
	}
	live := o.findReceipt(c)
	if live == nil {
		return nil
	}
	at, lines := c.EventTime(), trade.ReadReceiptRefund(c.Level(), e).Lines
	if c.Level() >= feature.MinorUnits {
		lines = o.readAsBooked(c, e, live)
	}
	switch {
	case live.Time != at && !errors.Is(live.repeatError(at, lines), operators.ErrDuplicate):
		return nil
	case live.Content == nil:
		return operators.ErrDuplicateNoted
	}
	booked := importmark.Summary{Time: live.Time, Currency: live.Content.Currency, Lines: live.Content.Lines}
	return importmark.CompareLive(c, "receipt", e.Receipt, booked, e.Currency, lines)
}

// countPastSale tells totals, reports and forecasts of a sale, and returns it with parts in place of bundles.
func (o *Sales) countPastSale(
	c operators.Context, e *event.SaleCompleted, lines []event.ResolvedLine, unit state.Decimal,
) *event.SaleCompleted {
	booked := *e
	booked.Lines, booked.EPCs = nil, nil
	var sold, returned []trade.GoodsLine
	for _, l := range lines {
		booked.Lines = append(booked.Lines, l.Line)
		if l.Quantity < 0 {
			returned = append(returned, trade.NewGoodsLine(l))
		} else {
			sold = append(sold, trade.NewGoodsLine(l))
		}
	}
	trade.EmitGoodsTotal(c, o.Totals, e.Currency, trade.OutcomeSold, sold)
	o.reportPastDemand(c, e.Location, sold, 1)
	trade.DropAmountUnits(c, o.Products, returned)
	deductReturnedShares(returned, lines, unit)
	s := event.Statistic{Location: e.Location, Channel: e.Channel, Currency: e.Currency}
	o.countPastReturn(c, s, e.Location, e.Channel, returned)
	if c.Level() >= feature.HistoryCounts || policy.CountsSales(c, o.Policies) {
		o.countSale(c, &booked, lines, unit)
	}
	if len(sold) > 0 {
		o.Counted.Emit(c, e.Location, event.CountOrder(e.Location, e.Channel, c.EventTime(), e.Customer))
	}
	return &booked
}

func (o *Sales) importReturn(c operators.Context, e *event.ReturnReceived) error {
	if err := o.Marks.MarkReceiptReturn(c, e); err != nil {
		return err
	}
	claim, answer := &ReturnClaimed{ReturnReceived: *e}, new(ReturnMatched)
	if l := o.Locations.Get(c, e.ReceiptLocation); l != nil {
		claim.Zone = l.Timezone
	}
	switch err := o.takeBack(c, claim, c.EventTime(), answer); {
	case errors.Is(err, operators.ErrDuplicate):
		return operators.ErrDuplicateNoted
	case err != nil:
		return err
	case len(answer.Goods) == 0:
		return operators.Rejectf(CodeReceiptUnknown, "receipt %q of location %q and day %q has not been imported", e.Receipt, e.ReceiptLocation, e.ReceiptDay)
	}
	s := event.Statistic{Location: e.Location, Channel: e.Channel, Currency: answer.Currency, Reason: e.Reason}
	o.countPastReturn(c, s, e.ReceiptLocation, cmp.Or(answer.Channel, e.Channel), answer.Goods)
	return nil
}

// countPastReturn tells totals, reports and forecasts of goods that came back, where and as s says.
func (o *Sales) countPastReturn(
	c operators.Context, s event.Statistic, origin, channel string, goods []trade.GoodsLine,
) {
	trade.EmitGoodsTotal(c, o.Totals, s.Currency, trade.OutcomeReturned, goods)
	o.countReturn(c, s, origin, channel, goods)
	o.reportPastDemand(c, s.Location, goods, -1)
}

func (o *Sales) reportPastDemand(c operators.Context, location string, goods []trade.GoodsLine, sign int64) {
	for _, g := range goods {
		if !g.WithoutStock && trade.IsRecentDemand(c, o.Policies, c.EventTime()) {
			o.PastDemand.Emit(c, g.SKU, &event.DemandImported{Location: location, Time: c.EventTime(), Units: sign * g.Quantity, Demands: max(0, sign)})
		}
	}
}

func (o *Sales) rehearseImport(r operators.Reader, q *rehearsal.Question) (*rehearsal.Answer, error) {
	return rehearsal.Run(r, q, rehearsal.Stage{Inputs: []*operators.InPort{o.Imported.InPort}}), nil
}
