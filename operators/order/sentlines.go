package order

import (
	"cmp"
	"maps"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/state"
)

// A mapping may read an order from one row for each line; see [operators.Change.Lines]. Such an event adds or
// replaces its own lines. This file completes the event with the other lines, so that it becomes an ordinary edit.
//
// The order's own lines are not a sufficient base: they lack the edits that are parked, and may have other numbers
// than the sender's. So an order that has received rows also stores its lines as they were sent.

// CodeLineUnidentified rejects rows that could be further lines as well as a new version of the order.
//
// Dead letter: Rows of one order came in several records, and the mapping's `line` is a constant or `$position`. So
// additional lines cannot be distinguished from a new version of the order.
// Remedy: Map `line` to a column that identifies the row, and send the complete order again.
const CodeLineUnidentified = "line_unidentified"

// SentLine is the latest version of a line, with the sender's number.
type SentLine struct {
	Line event.Line `v:"line"`
	Time state.Time `v:"time"` // event time
}

func sentLineRow(l *event.Line) string { return operators.RowNumber(uint64(l.Line)) }

// describeRows is [versionLog.describeRepeat] for an event that may have only some of the order's lines.
func (vl *versionLog) describeRows(e *event.OrderPlaced) (repeat, error) {
	r, kind := vl.describeRepeat(e), operators.LinesOf(vl.c)
	// A reopening must not bring the cancelled lines back.
	if kind == "" || r.IsResent() || r.Cancelled && r.Reopens() {
		return r, nil
	}
	lines, statement := vl.readSentLines(), operators.ChangeOf(vl.c).Statement
	if kind == operators.LinesUnnumbered {
		return r, checkNoLineIsLost(&r, lines, statement)
	}
	if err := event.CheckLines(e.Lines, event.MinPrice(vl.level)); err != nil {
		return r, err
	}
	now := vl.c.EventTime()
	var hasChanged, hasLaterLine bool
	for _, l := range e.Lines {
		if known := lines[l.Line]; known.Time <= now {
			hasChanged = hasChanged || known.Line != l
			hasLaterLine = hasLaterLine || known.Time < now
			lines[l.Line] = SentLine{Line: l, Time: now}
		}
	}
	whole := *e
	whole.Lines = nil
	for _, number := range slices.Sorted(maps.Keys(lines)) {
		whole.Lines = append(whole.Lines, lines[number].Line)
	}
	r = vl.describeRepeat(&whole)
	r.sentLines, r.hasLaterLine = lines, hasLaterLine

	// Rows overtake each other if their keys differ. An older row still sets its own line, but no other term.
	if hasChanged && r.Age == terms.Older && !vl.hasEndedAfter(now) {
		vl.head.ReadTerms(&r.terms)
		r.sent = newVersion(&r.terms, r.newest.Time)
		r.Age = terms.SameTime
	}
	// A line may return to an earlier value. Within one timestamp, only an update can be told from a late copy.
	if hasChanged && r.Age == terms.SameTime && (hasLaterLine || statement == operators.StatementUpdate) {
		r.KnownContent = false
	}
	return r, nil
}

func (vl *versionLog) hasEndedAfter(at state.Time) bool {
	if vl.head.IsReservation() {
		return vl.documentLog.LatestDocument(vl.c, intake.KindCancelled, "") > at
	}
	return vl.documentLog.LatestClosing(vl.c) > at
}

// checkNoLineIsLost rejects a new version that lacks one of the order's SKUs. Inserted rows can't change the
// quantity of an existing line either.
func checkNoLineIsLost(r *repeat, known map[int64]SentLine, statement string) error {
	if c := terms.Classify(r.Repeat); c != terms.Edit && c != terms.Overtaken {
		return nil
	}
	// The sender may ask to replace the order. A database statement cannot, because it omits the unchanged rows.
	if r.SaysEdit && !r.IsReservation && statement == "" {
		return nil
	}
	identify := func(l event.Line) event.Line {
		if statement == operators.StatementInsert {
			return event.Line{SKU: l.SKU, Quantity: l.Quantity}
		}
		return event.Line{SKU: l.SKU}
	}
	sent := map[event.Line]bool{}
	for _, l := range r.terms.Lines {
		sent[identify(l)] = true
	}
	for _, number := range slices.Sorted(maps.Keys(known)) {
		if !sent[identify(known[number].Line)] {
			return operators.Rejectf(CodeLineUnidentified,
				"these rows would remove line %d from the order; map line to a column that identifies the row", number)
		}
	}
	return nil
}

// readSentLines returns the lines of the newest version by their numbers.
func (vl *versionLog) readSentLines() map[int64]SentLine {
	lines := map[int64]SentLine{}
	vl.sentLines.Each(vl.c, "", func(_ string, l *SentLine) { lines[l.Line.Line] = *l })
	if len(lines) == 0 {
		at := vl.readVersion().Time
		for _, l := range ListOrdered(vl.rows.CopyLines()) {
			lines[l.Line] = SentLine{Line: l, Time: at}
		}
	}
	return lines
}

// storeSentLines stores the lines of the newest version, if the order has received rows.
func (vl *versionLog) storeSentLines(r *repeat) {
	if r.sentLines == nil { // the version replaces all lines
		if operators.LinesOf(vl.c) == "" && !vl.sentLines.HasRows(vl.c) {
			return
		}
		vl.sentLines.DeletePrefix(vl.c, "")
	}
	for _, l := range r.terms.Lines { // all are written, so that they expire together
		vl.sentLines.Set(vl.c, sentLineRow(&l), SentLine{Line: l, Time: cmp.Or(r.sentLines[l.Line].Time, r.sent.Time)})
	}
}

// separateReturnedRow gives a further row of a return without an order its own document number.
func (rb *returnBooker) separateReturnedRow(c operators.Context, e *event.ReturnReceived) *event.ReturnReceived {
	if e.Order != "" {
		return e
	}
	isFurther := rb.documentLog.RecordRow(c, intake.KindReturned, e.Document, e.Lines)
	if isFurther {
		e = new(*e)
		e.Document += "#" + sentLineRow(&e.Lines[0])
	}
	return e
}
