package importfile

import (
	"fmt"
	"slices"
	"strings"
)

// subjectReview compares the events of each order, receipt and shelf across all files, and passes on those that count.
type subjectReview struct {
	*reader
	notes            rowNotes
	unshipped        int // past orders of which nothing else is said
	hasShipments     bool
	hasUnshippedRows bool // in a table
}

func (r *reader) reviewSubjects() error {
	s := &subjectReview{reader: r, notes: rowNotes{}}
	var rows []*Row
	err := r.subjects.Visit(func(_, value []byte) error {
		row := decodeRow(value, r.files)
		if len(rows) > 0 && (row.Subject == "" || row.Subject != rows[0].Subject) {
			s.reviewRows(rows)
			rows = rows[:0]
		}
		if rows = append(rows, row); len(rows) > maxRecordRows {
			return fmt.Errorf("%s: more than %d events belong to this order, receipt or inventory position; "+
				"check that its number or SKU is read from the right column", row.Position, maxRecordRows)
		}
		return r.ctx.Err()
	})
	if len(rows) > 0 {
		s.reviewRows(rows)
	}
	r.addRowNotes(s.notes)
	if s.hasShipments && s.unshipped > 0 || s.hasUnshippedRows {
		r.addNote("the history has no shipment for %d of its orders; "+
			"they are treated as shipped on the order date from an unknown location; "+
			"import orders that are still open with --open-orders", s.unshipped)
	}
	return err
}

// reviewRows takes the events of one subject in the order of their times.
func (s *subjectReview) reviewRows(rows []*Row) {
	var repeats map[*Row]bool
	lead := rows[0]
	switch rows[0].Phase {
	case phaseStock:
		rows = s.reviewShelf(rows)
	case phaseTrade:
		var isSkipped bool
		if repeats, isSkipped = s.findRepeats(rows); isSkipped {
			return
		}
		s.checkCancelled(rows)
		lead = s.followOrder(rows)
	}
	for i, row := range rows {
		isReplaced := row.Type == TypeCount && i < len(rows)-1
		s.emitRow(row, lead, !repeats[row] && !isReplaced)
	}
}

// emitRow passes a row on. In a dry run, all rows of a subject take the turn of its leading one.
func (s *subjectReview) emitRow(row, lead *Row, isSummed bool) {
	e := s.parseEvent(row.Event)
	if shorter := s.identifiers.dropShared(e); shorter != nil {
		row.Event, row.Buyer, e = shorter, 0, s.parseEvent(shorter)
		if row.Type == typeLink && e.Member("identifiers").Len() < 2 {
			s.notes.add(row.Position, 1, "skipped, because the row links nothing once its shared identifier is removed")
			return
		}
	}
	if dependsOnStandIn(row, e) {
		s.notes.add(row.Position, 1, "skipped, because the row's identifier is masked or a placeholder")
		return
	}
	if isSummed {
		s.Preview.addEvent(row, e, row.Type == TypeCount && s.scale.isWeighed[row.Key])
	}
	if s.config.IsDryRun {
		s.References.addRow(row, e)
	}
	key := append(s.key[:0], byte(row.Phase))
	if row.Type == TypeCount { // so that a node loads each SKU once
		key.addSortedText(row.Key)
	} else if s.config.IsDryRun {
		key = lead.appendOrder(key)
		key.addSortedText(row.Subject)
	}
	s.key, s.value = row.appendOrder(key), row.encode(s.value[:0])
	s.sorted.Add(s.key, s.value)
	s.Events++
}

// findRepeats finds an order or sale that comes again, which a node answers as known if it is equal.
func (s *subjectReview) findRepeats(rows []*Row) (repeats map[*Row]bool, isSkipped bool) {
	if len(rows) == 1 {
		return nil, false
	}
	repeats = map[*Row]bool{}
	firsts := map[string]*Row{} // by label
	for _, row := range rows {
		first := firsts[row.Label()]
		if first == nil || row.Type != typeOrder && row.Time != first.Time {
			firsts[row.Label()] = row
			continue
		}
		if row.Type != typeOrder && row.Type != typeSale {
			repeats[row] = string(row.Event) == string(first.Event)
			continue
		}
		repeats[row] = true
		what := s.describeDifference(first, row)
		switch answer := row.from.file.assume.answer(askSameNumber); {
		case what == "":
			s.notes.add(row.Position, 1, "duplicates another event, and is counted once")
		case answer == "":
			s.addDoubt(row.Position, askSameNumber, "%s has the same order or receipt number, but differs in its %s",
				first.Position, what)
		case answer == "skip":
			for _, other := range rows {
				s.refuseRow(other.Position, other.Label(), fmt.Errorf("%s and %s have the same order or receipt "+
					"number, but differ in their %s", first.Position, row.Position, what))
			}
			return nil, true
		}
	}
	return repeats, false
}

// describeDifference returns nothing for two versions of an order or sale that are alike.
func (s *subjectReview) describeDifference(a, b *Row) string {
	describe := func(row *Row) (buyer, lines []string, currency string) {
		e := s.parseEvent(row.Event)
		for _, id := range listIdentifiers(e) {
			buyer = append(buyer, id.key())
		}
		for _, l := range e.Member("lines").All {
			lines = append(lines, fmt.Sprint(readMember(l, "sku"), " ", readDecimal(l, "quantity"), " ", readDecimal(l, "unit_price")))
		}
		slices.Sort(buyer)
		slices.Sort(lines)
		return buyer, lines, readMember(e, "currency")
	}
	buyerA, linesA, currencyA := describe(a)
	buyerB, linesB, currencyB := describe(b)
	switch f := a.from.file; {
	case a.Time != b.Time:
		return "date"
	case !slices.Equal(buyerA, buyerB):
		return "buyer"
	case !strings.EqualFold(currencyA, currencyB):
		return "currency"
	case f == b.from.file && f.isTable && !f.isGrouped:
		return "row (a mapping combines rows only if it sets group)"
	case !slices.Equal(linesA, linesB):
		return "lines"
	}
	return ""
}

// checkCancelled asks about a purchase that an unused column takes back, unless an event does that too.
func (s *subjectReview) checkCancelled(rows []*Row) {
	if slices.ContainsFunc(rows, func(row *Row) bool { return row.Type == typeCancelled || row.Type == typeReturned }) {
		return
	}
	for _, row := range rows {
		if row.from.cancelledBy == "" || row.Type != typeOrder && row.Type != typeSale || row.from.file.assume.answer(askCancelled) != "" {
			continue
		}
		if !s.takesGoodsBack(row) {
			s.addDoubt(row.Position, askCancelled, "the column %q marks the row as cancelled or refunded, "+
				"but it would be imported as a purchase", row.from.cancelledBy)
		}
	}
}

// takesGoodsBack reports whether a receipt has a negative quantity, or an open order a cancelled one.
func (s *subjectReview) takesGoodsBack(row *Row) bool {
	for _, l := range row.Open {
		if l.Cancelled > 0 {
			return true
		}
	}
	return hasNegativeLine(s.parseEvent(row.Event))
}

// followOrder lets what follows an order come after it, whatever its time. It returns the order, or else the first row.
func (s *subjectReview) followOrder(rows []*Row) *Row {
	var placed *Row
	for _, row := range rows {
		if row.Type == typeOrder && (placed == nil || len(row.Open) > 0) {
			placed = row
		}
	}
	if placed == nil {
		return rows[0]
	}
	isEnded := false
	for _, row := range rows {
		row.Time, row.Buyer = max(row.Time, placed.Time), placed.Buyer
		s.hasShipments = s.hasShipments || row.Type == typeShipped
		isEnded = isEnded || row.Type != typeOrder || len(row.Open) > 0
	}
	if !isEnded {
		s.unshipped++
		s.hasUnshippedRows = s.hasUnshippedRows || placed.from.file.isTable
	}
	return placed
}
