package importmark

import (
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// comparison collects in what a repeat differs from a mark.
type comparison struct {
	// isLenient is for two kinds of export of one order. Each has its own columns and defaults, so they need
	// only agree in lines, day and currency, and not name different buyers.
	isLenient   bool
	differences []string
}

// compareMarks returns [operators.ErrDuplicate], or a conflict that says what differs. Both marks must have details.
func compareMarks(kind, number string, stored, sent *Mark) error {
	was, is := stored.Details, sent.Details
	c := comparison{isLenient: was.IsOpen != is.IsOpen}
	c.compareLines(was, is)
	c.compareTimes(stored.Time, sent.Time)
	c.compareCurrencies(was.Currency, is.Currency)
	if !was.IsBuyerForgotten {
		c.compareBuyers(was.Buyer, is.Buyer, stored.Time == sent.Time)
		c.compareField("destination", was.Destination, is.Destination)
	}
	c.compareField("channel", was.Channel, is.Channel)
	c.compareField("location", was.Location, is.Location)
	c.compareField("pool", was.Pool, is.Pool)
	c.compareField("employee", was.Staff, is.Staff)
	c.compareField("reason", was.Reason, is.Reason)
	c.compareField("promise, pickup or delivery option", was.Delivery, is.Delivery)
	c.compareField("shipped_from", was.Shippers, is.Shippers)
	c.compareField("receipt_day", was.Day, is.Day)
	if c.differences == nil {
		return operators.ErrDuplicate
	}
	return c.rejectRow(kind, number, "was imported")
}

func (c *comparison) rejectRow(kind, number, how string) error {
	differences := operators.Public(strings.Join(c.differences, ", "))
	if number == "" {
		return operators.Rejectf(CodeImportConflict,
			"a similar %s %s with %s; if this row is a separate event, give the row a document number",
			kind, operators.Public(how), differences)
	}
	return operators.Rejectf(CodeImportConflict, "%s %s %s with %s; an import can't change existing records",
		kind, number, operators.Public(how), differences)
}

func (c *comparison) addDifference(format string, args ...any) {
	c.differences = append(c.differences, fmt.Sprintf(format, args...))
}

func (c *comparison) compareLines(was, is *Details) {
	switch {
	case was.SKUs != is.SKUs:
		c.addDifference("other lines")
	case was.Goods != is.Goods:
		c.addDifference("other lines (their quantities)")
	case is.Prices == 0: // one export of a document may have the prices, and another lack them
	case is.Prices != was.Prices && is.Prices != was.Booked:
		c.addDifference("other lines (their prices)")
	}
}

func (c *comparison) compareTimes(was, is state.Time) {
	if was != is && !(c.isLenient && mayBeSameDay(was, is)) {
		c.addDifference("another time (%s, not %s)", was, is)
	}
}

// compareCurrencies allows for a return that leaves its currency to its sale.
func (c *comparison) compareCurrencies(was, is string) {
	if was != is && was != "" && is != "" {
		c.addDifference("another currency (%s, not %s)", was, is)
	}
}

func (c *comparison) compareField(name string, was, is uint64) {
	switch {
	case was == is, c.isLenient:
	case was != 0 && is != 0:
		c.addDifference("another %s", name)
	case was == 0:
		c.addDifference("no %s", name)
	default:
		c.addDifference("the %s that this row lacks", name)
	}
}

func (c *comparison) compareBuyers(was, is []HashedIdentifier, isSameTime bool) {
	shared, sharesType := 0, false
	for _, id := range is {
		if slices.Contains(was, id) {
			shared++
		}
		sharesType = sharesType || slices.ContainsFunc(was, func(other HashedIdentifier) bool { return other.Type == id.Type })
	}
	switch {
	case len(was) == 0 || len(is) == 0:
		c.compareField("buyer", uint64(len(was)), uint64(len(is)))
	case !isSameTime: // an event's time chooses the version of the pseudonym key, so the hashes prove nothing
	case shared == 0 && sharesType:
		c.addDifference("another buyer")
	case !c.isLenient && shared < max(len(was), len(is)):
		c.addDifference("other identifiers of the buyer")
	}
}

// Summary is what is still known of an order or receipt that has come as a live event.
type Summary struct {
	Time     state.Time
	Currency string
	Lines    []event.Line
}

// CompareLive returns [operators.ErrDuplicateNoted] for the import of what has come as a live event, or a conflict.
// A producer stamps its events itself, so their times need only be of one day.
func CompareLive(c operators.Context, kind, number string, live Summary, currency string, lines []event.Line) error {
	if c.Level() < feature.ImportDetails {
		return operators.ErrDuplicateNoted
	}
	found := comparison{isLenient: true}
	found.compareLines(describeSold(live.Lines), describeSold(lines))
	found.compareTimes(live.Time, c.EventTime())
	found.compareCurrencies(live.Currency, currency)
	if found.differences == nil {
		return operators.ErrDuplicateNoted
	}
	return found.rejectRow(kind, number, "has come as a live event")
}

// CodeImportConflict refuses a row that contradicts what the cluster has under its number.
//
// Dead letter: An imported row conflicts with stored data for the same document number. The import command reports the
// row without a dead letter.
// Remedy: Send the change as a live event.
const CodeImportConflict = "import_conflict"
