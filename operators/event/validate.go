package event

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Limits of one document.
const (
	MaxLines    = 8_000     // lines of one document
	MaxQuantity = 1_000_000 // units of one line
	MaxLine     = 1_000_000_000
	// Limit (events, bytes): A name, such as an order number, an SKU or a location.
	// Beyond (refusal): The event is rejected with `string_invalid`.
	MaxText = 512
	// MaxAmount is what the lines of one document may cost together, each counted without its sign.
	MaxAmount = 10_000_000_000 * state.One
)

// Dead letter codes. Those that the decoder also detects have the same names there.
const (
	CodeChannel       = "channel_unknown"
	CodeCurrency      = "currency_invalid"
	CodeMissing       = "missing_field"
	CodeName          = "string_invalid" // too long, or with control characters
	CodeNoLines       = "lines_missing"
	CodeLines         = "too_many_lines"
	CodeLine          = "line_invalid" // a line number below 1 or too high
	CodeLineTwice     = "line_duplicate"
	CodeQuantity      = "quantity_invalid"
	CodeQuantityLarge = "quantity_absurd"
	// Dead letter: A line's `decimals` are not 0 or 3, or differ from those of its product or of the order's line. Or
	// a `product` tries to change its `decimals`.
	// Remedy: Fix the sender, or use a new SKU. See docs/reference/topics/formats.md#weighed-goods.
	CodeDecimals = "decimals_mismatch"
	CodePrice    = "price_not_positive"
	CodeAmount   = "amount_absurd"
)

// CheckChannel refuses what is not one of the closed channel classes.
func CheckChannel(channel string) error {
	if !slices.Contains(ChannelClasses, channel) {
		return operators.Rejectf(CodeChannel, "channel %q is none of %v", channel, ChannelClasses)
	}
	return nil
}

// CheckCurrency refuses what is not three capital letters (ISO 4217).
func CheckCurrency(currency string) error {
	if len(currency) != 3 || !isUpper(currency[0]) || !isUpper(currency[1]) || !isUpper(currency[2]) {
		return operators.Rejectf(CodeCurrency, "currency %q is not an ISO 4217 code", currency)
	}
	return nil
}

func isUpper(c byte) bool { return c >= 'A' && c <= 'Z' }

// CheckName refuses a number, SKU or location that can't be part of a row key;
// what says which it is.
func CheckName(what, name string) error { return CheckKey(what, name, MaxText) }

// CheckKey is [CheckName] with a limit of maxBytes.
func CheckKey(what, name string, maxBytes int) error {
	if name == "" {
		return operators.Rejectf(CodeMissing, "%s is empty", what)
	}
	if len(name) > maxBytes {
		return operators.Rejectf(CodeName, "%s is %d bytes long, but the limit is %d", what, len(name), maxBytes)
	}
	for i := range len(name) {
		if name[i] < ' ' || name[i] == 0x7f {
			return operators.Rejectf(CodeName, "%s %q has a control character", what, name)
		}
	}
	return nil
}

// CheckLines refuses lines that are invalid: numbers that repeat, quantities
// that are not positive or absurd, and prices below minPrice or absurd.
//
// A document is accepted whole or not at all. The first fault found names the code of
// the dead letter; codes are stable, texts are for the log file.
func CheckLines(lines []Line, minPrice state.Decimal) error {
	if len(lines) == 0 {
		return operators.Rejectf(CodeNoLines, "no lines")
	}
	if len(lines) > MaxLines {
		return operators.Rejectf(CodeLines, "the event has %d lines, but the limit is %d", len(lines), MaxLines)
	}
	last, ascending := int64(0), true
	var amount state.Decimal
	for i := range lines {
		l := &lines[i]
		if err := checkLine(l, minPrice); err != nil {
			return err
		}
		if amount += Amount(max(l.UnitPrice, -l.UnitPrice), l.Quantity, l.Decimals); amount > MaxAmount {
			return operators.Rejectf(CodeAmount,
				"the total amount of the lines exceeds the limit of %s; check the prices and quantities", MaxAmount)
		}
		ascending = ascending && l.Line > last
		last = l.Line
	}
	if err := checkSameDecimals(lines); err != nil {
		return err
	}
	if ascending {
		return nil
	}
	return checkUnique(lines)
}

// LineAmount is what a line of a positive quantity costs. A discount is rounded as the price that it
// undoes. It can't overflow for a checked line.
func LineAmount(l *Line) state.Decimal {
	if l.UnitPrice < 0 {
		return -Amount(-l.UnitPrice, l.Quantity, l.Decimals)
	}
	return Amount(l.UnitPrice, l.Quantity, l.Decimals)
}

func checkLine(l *Line, minPrice state.Decimal) error {
	if l.Line < 1 || l.Line > MaxLine {
		return operators.Rejectf(CodeLine, "line number %d is out of range; use 1 to 1,000,000,000", l.Line)
	}
	if err := CheckName("sku", l.SKU); err != nil {
		return err
	}
	if l.Decimals != 0 && l.Decimals != Weighed {
		return operators.Rejectf(CodeDecimals, "line %d: %d decimals, want 0 or %d", l.Line, l.Decimals, Weighed)
	}
	if l.Quantity < 1 {
		return operators.Rejectf(CodeQuantity, "line %d: quantity %d is not positive", l.Line, l.Quantity)
	}
	if l.Quantity > MaxQuantity {
		return operators.Rejectf(CodeQuantityLarge, "line %d: quantity %d, at most %d", l.Line, l.Quantity, MaxQuantity)
	}
	if l.UnitPrice < minPrice {
		return operators.Rejectf(CodePrice, "line %d: unit price %s is below the minimum for this event type",
			l.Line, l.UnitPrice)
	}
	if most := MaxAmount / state.Decimal(WholeUnits(l.Quantity, l.Decimals)); l.UnitPrice > most || l.UnitPrice < -most {
		return operators.Rejectf(CodeAmount,
			"line %d: the amount exceeds the limit of %s; check the unit price and quantity", l.Line, MaxAmount)
	}
	return nil
}

// checkUnique finds a repeated number; called only for lines out of order.
func checkUnique(lines []Line) error {
	numbers := make([]int64, len(lines))
	for i := range lines {
		numbers[i] = lines[i].Line
	}
	slices.Sort(numbers)
	for i := 1; i < len(numbers); i++ {
		if numbers[i] == numbers[i-1] {
			return operators.Rejectf(CodeLineTwice, "line number %d is used twice", numbers[i])
		}
	}
	return nil
}
