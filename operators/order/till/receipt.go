package till

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"strings"
	"time"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// ReceiptLifetime is how long a receipt number is known.
//
// Limit (retention): A receipt number.
// Beyond: Another sale may reuse the number.
const ReceiptLifetime = 31 * state.Day

// CodeReceiptReused is the code of a sale whose number another one has.
//
// Dead letter: Another sale at the location had this receipt number in the last 31 days.
// Remedy: Include the POS terminal and date in receipt numbers, and resend the sale.
const CodeReceiptReused = "receipt_reused"

// repeatedWithin is how far the times of a resent sale may differ, since a till may restamp it.
// Beyond it the number counts as reused, as by a till that restarts at 1 each day.
const repeatedWithin = 12 * state.Hour

// Receipt tells a resent sale from a reused number.
type Receipt struct {
	Time state.Time `v:"time"` // of the sale
	Sold uint64     `v:"sold"` // hash of what was sold
	// Booked is the log time of a sale that was stored with its content. Sold is then set only when that goes.
	Booked  state.Time      `v:"booked" since:"feature.OneRowReceipts"`
	Content *ReceiptContent `v:"content" since:"feature.OneRowReceipts"`
	// FirstRow is the first line number of a sale that was read from one row for each line.
	FirstRow int64 `v:"first_row" since:"feature.LineRows" rare:"true"`
}

const rowReceipt = "receipt"

// repeatError returns the error for a known number: a duplicate, or a reuse.
func (r *Receipt) repeatError(at state.Time, lines []event.Line) error {
	if r.hashContent() == hashSale(lines) && max(r.Time-at, at-r.Time) <= repeatedWithin {
		return operators.ErrDuplicate
	}
	return operators.Rejectf(CodeReceiptReused,
		"another sale, at time %s, already has this receipt number; "+
			"include the POS terminal and date in receipt numbers", r.Time)
}

// findFirstRow returns the [Receipt.FirstRow] of a sale, or 0.
func findFirstRow(c operators.Context, e *event.SaleCompleted) int64 {
	if operators.LinesOf(c) != operators.LinesNumbered {
		return 0
	}
	return slices.MinFunc(e.Lines, func(a, b event.Line) int { return cmp.Compare(a.Line, b.Line) }).Line
}

// checkSameRows rejects further rows of a booked receipt. Rows with the same goods would otherwise be duplicates.
func (r *Receipt) checkSameRows(firstRow int64) error {
	if r.FirstRow == 0 || firstRow == 0 || firstRow == r.FirstRow {
		return nil
	}
	return operators.Rejectf(CodeReceiptReused, "the receipt was booked without line %d; "+
		"send all rows of a receipt in one record, or add the line number to the receipt number", firstRow)
}

func (r *Receipt) hashContent() uint64 {
	if r.Content != nil {
		return hashSale(r.Content.Lines)
	}
	return r.Sold
}

// hashSale tells lists of lines apart.
func hashSale(lines []event.Line) uint64 {
	b := make([]byte, 0, 256)
	for i := range lines {
		l := &lines[i]
		b = binary.AppendVarint(append(append(b, l.SKU...), 0), l.Quantity)
		b = binary.AppendVarint(b, int64(l.UnitPrice))
	}
	sum := sha256.Sum256(b)
	return binary.BigEndian.Uint64(sum[:])
}

// ReceiptContent is a chunk of a sale's lines, kept for returns. It names no
// person: the buyer is kept as a case, where an erasure finds them.
type ReceiptContent struct {
	Location string       `v:"location"`
	Currency string       `v:"currency"`
	Lines    []event.Line `v:"lines"` // with parts in place of bundles

	Notes []LineNote `v:"notes" since:"feature.TillReceipts" rare:"true"` // none, or one for each line

	Reclaimed *trade.Reclaimed `v:"reclaimed" since:"feature.SpreadDiscounts" rare:"true"` // in the first chunk, once a return has met a discount

	// HasMinorUnits says that the receipt has discounts, and that they were prorated in whole minor units.
	HasMinorUnits bool `v:"minor_units" since:"feature.MinorUnits" rare:"true"`
	// Channel is empty for [usualChannel], and for a sale that was booked below feature.MinorUnits.
	Channel string `v:"channel" since:"feature.MinorUnits" rare:"true"`
}

// usualChannel is not stored, so that most receipts need no room for their channel.
const usualChannel = "own_store"

// noteTerms adds what a refund must know of its sale, besides the lines.
func (r *ReceiptContent) noteTerms(c operators.Context, channel string, unit state.Decimal) {
	r.HasMinorUnits = unit != 0
	if channel != usualChannel && c.Level() >= feature.MinorUnits {
		r.Channel = channel
	}
}

// LineNote says of which bundle a sold line is a part, and how much of it has come back.
type LineNote struct {
	Returned   int64  `v:"returned"`
	Bundle     string `v:"bundle"` // its SKU
	BundleLine int64  `v:"bundle_line"`
	Each       int64  `v:"each"` // units in one bundle

	Reversed state.Decimal `v:"reversed" since:"feature.MinorUnits" rare:"true"` // see [trade.Item.Reversed]
}

// noteBundles returns nil if no line is a part.
func noteBundles(lines []event.ResolvedLine) (notes []LineNote) {
	for i := range lines {
		if b := lines[i].Bundle; b != nil {
			if notes == nil {
				notes = make([]LineNote, len(lines))
			}
			notes[i] = LineNote{Bundle: b.SKU, BundleLine: b.Line, Each: b.Each}
		}
	}
	return notes
}

const (
	contentLines = 64 // fit into a row even with the longest SKUs
	// Limit (retention, days): A POS sale's location, currency and lines. If attribution is disabled, this period is a
	// maximum: the data is kept for the products' longest return period plus the grace period for late returns.
	// Beyond: A return against the receipt is recorded as a return without an order.
	maxContentDays = 365 // as long as a case is kept
	// Limit (retention, days): A POS sale's buyer and lines after the return period has ended, as a grace period for
	// late returns. If attribution is enabled, the lines are kept longer.
	// Beyond: A return no longer changes the buyer's customer value. Once the lines have expired, the return is
	// recorded as a return without an order.
	lateReturnDays = 14

	// maxContentRows allows for a number that is reused after each [ReceiptLifetime].
	// No limit: [maxRaisedRows] replaces it from feature.LargeShipments on.
	maxContentRows = 13 * event.MaxLines / contentLines
	// Limit (orders, times 64): Lines kept for returns, across all sales with one receipt number. Lines of sales with
	// bundles count twice.
	// Beyond (refusal): The sale is rejected with `too_many_rows`.
	maxRaisedRows = 2 * maxContentRows
	// Limit (orders, times 64): Lines already stored under a receipt number when a historical sale with that number is
	// imported.
	// Beyond (forgets past_receipts): The imported sale is counted, but its lines are not kept for returns.
	maxPastRows = maxContentRows / 2
)

// findRetention returns how long the content of a sale with a return period is kept.
func findRetention(level uint8, days int64) state.Time {
	days += limitsByLevel[level].lateDays
	return state.Time(min(days, maxContentDays)) * state.Day
}

// storeSale keeps a receipt, and its content for as long as any of its lines is expected back. Bundles
// are kept as the parts that were sold, beside the hash of the lines that were sent.
func (o *Sales) storeSale(
	c operators.Context, e *event.SaleCompleted, lines []event.Line, notes []LineNote, unit state.Decimal,
) {
	var days int64
	for i := range e.Lines {
		days = max(days, trade.ReturnDays(c, o.Products, o.Policies, e.Lines[i].SKU))
	}
	for i := range notes {
		days = max(days, trade.ReturnDays(c, o.Products, o.Policies, lines[i].SKU))
	}
	from := max(c.LogTime(), c.EventTime())
	periodEnd, until := from+state.Time(min(days, maxContentDays))*state.Day, from+findRetention(c.Level(), days)
	if notes == nil && len(e.Lines) <= limitsByLevel[c.Level()].inlineLines && periodEnd < c.LogTime()+ReceiptLifetime {
		content := &ReceiptContent{Location: e.Location, Currency: e.Currency, Lines: e.Lines}
		content.noteTerms(c, e.Channel, unit)
		o.receipts.Put(c, rowReceipt, &Receipt{Time: c.EventTime(), Booked: c.LogTime(), FirstRow: findFirstRow(c, e),
			Content: content})
		o.receiptTimer.Set(c, "", periodEnd)
	} else {
		o.storeReceipt(c, e)
		o.storeContents(c, e, lines, notes, unit, until)
	}
	if who := identity.ListReceiptHolders(c, identity.BuyerIdentifiers(e.Customer, e.PaymentToken)); who != nil {
		o.Kept.Emit(c, event.IdentifierKey(who[0]), &event.ActivityRecorded{Identifiers: who,
			Fact: event.Fact{Case: receiptCase(c.EventTime(), c.Key()), Time: c.EventTime(), Until: until}})
	}
}

// receiptCase is the key of the case that holds the buyer of a sale.
func receiptCase(sold state.Time, key string) string { return "receipt/" + sold.String() + "/" + key }

func (o *Sales) storeReceipt(c operators.Context, e *event.SaleCompleted) {
	o.receipts.Set(c, rowReceipt, Receipt{Time: c.EventTime(), Sold: hashSale(e.Lines), FirstRow: findFirstRow(c, e)})
}

func (o *Sales) storeContents(
	c operators.Context, e *event.SaleCompleted, lines []event.Line, notes []LineNote,
	unit state.Decimal, until state.Time,
) {
	prefix, chunk, size := c.EventTime().String()+"/", int64(0), contentLines
	if notes != nil {
		size /= 2 // a line may have two SKUs
	}
	for lines := range slices.Chunk(lines, size) {
		content := ReceiptContent{Location: e.Location, Currency: e.Currency, Lines: lines}
		content.noteTerms(c, e.Channel, unit)
		if notes != nil {
			content.Notes, notes = notes[:len(lines)], notes[len(lines):]
		}
		o.contents.Set(c, prefix+intake.ZeroPad(chunk, 3), content)
		chunk++
	}
	o.expiryTimer.Set(c, prefix, until)
}

// expireReceipt takes a receipt's content out. That renews the row's lifetime, so a second call deletes it.
func (o *Sales) expireReceipt(c operators.Context, _ string) error {
	r, _ := o.receipts.Get(c, rowReceipt)
	if r.Content != nil {
		o.keepForLateReturns(c, &r)
		o.receipts.Set(c, rowReceipt, Receipt{Time: r.Time, Sold: r.hashContent(), Booked: r.Booked, FirstRow: r.FirstRow})
		// A sale that was stamped ahead of log time stays within the age limit of events for longer.
		o.receiptTimer.Set(c, "", r.Booked+ReceiptLifetime+state.ExpiryGrain)
	} else if r.Booked != 0 { // else it has expired, and the number may be another sale's
		o.receipts.Delete(c, rowReceipt)
	}
	return nil
}

// keepForLateReturns gives a receipt's content a row of its own, since another sale may soon have the number.
func (o *Sales) keepForLateReturns(c operators.Context, r *Receipt) {
	if c.Level() < feature.LateReturns {
		return
	}
	prefix := r.Time.String() + "/"
	o.contents.Set(c, prefix+intake.ZeroPad(0, 3), *r.Content)
	o.expiryTimer.Set(c, prefix, c.LogTime()+lateReturnDays*state.Day)
}

// deleteContents waits while credit is on, because only a sale's lines say how much of it a late return takes back.
func (o *Sales) deleteContents(c operators.Context, prefix string) error {
	if policy.Credit(c, o.Policies).Credit.Enabled {
		sold, _ := parseSaleTime(prefix)
		if until := sold + limitsByLevel[c.Level()].keptForCredit; until > c.LogTime() {
			o.expiryTimer.Set(c, prefix, until)
			return nil
		}
	}
	o.contents.DeletePrefix(c, prefix)
	return nil
}

// parseSaleTime returns the time with which a row of contents begins.
func parseSaleTime(row string) (_ state.Time, ok bool) {
	text, _, _ := strings.Cut(row, "/")
	at, err := time.Parse(time.RFC3339Nano, text)
	return state.Time(at.UnixMicro()), err == nil
}
