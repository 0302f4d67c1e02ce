package textfile

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"
)

// Text returns a cell of the current row in NFC, without blanks around it.
func (t *Table) Text(column int) string {
	// A copy, or the caller would keep the whole row in memory.
	return strings.Clone(cleanCell(t.row[t.positions[column]]))
}

// Cells returns the current row by Columns, cleaned as by [Table.Text]. The slice is reused. The strings stay
// valid, but each keeps its whole line in memory.
func (t *Table) Cells() []string {
	t.cells = t.cells[:0]
	for _, at := range t.positions {
		t.cells = append(t.cells, cleanCell(t.row[at]))
	}
	return t.cells
}

func cleanCell(cell string) string {
	cell = strings.TrimSpace(cell)
	if isASCII(cell) {
		return cell
	}
	return norm.NFC.String(strings.ReplaceAll(cell, "\u00a0", " "))
}

// Reject ends the reading with an error about a cell of the current row.
func (t *Table) Reject(column int, cause string) {
	t.failRow(fmt.Errorf("%s %q %s", t.Columns[column], t.Text(column), cause))
}

func (t *Table) rejectOnError(column int, err error) {
	if err != nil {
		t.Reject(column, err.Error())
	}
}

// Value is [Table.Text] for a cell that a spreadsheet may have taken for a number:
// 17850.0 is 17850, and 1.8E+04 is an error.
func (t *Table) Value(column int) string {
	s, err := ParseIdentifier(t.Text(column), true)
	t.rejectOnError(column, err)
	return s
}

// ID is [Table.Value] for a key, which unlike a phone number has no groups of digits.
func (t *Table) ID(column int) string {
	s, err := ParseIdentifier(t.Text(column), false)
	t.rejectOnError(column, err)
	return s
}

// RequiredID is [Table.ID] for a cell that must not be empty.
func (t *Table) RequiredID(column int) string {
	s := t.ID(column)
	if s == "" {
		t.Reject(column, "is empty")
	}
	return s
}

// Int returns a whole number.
func (t *Table) Int(column int) int64 {
	n := t.Millionths(column)
	if n%1e6 != 0 {
		t.Reject(column, "is not a whole number")
	}
	return n / 1e6
}

// Millionths returns a number with a decimal point or comma. 1,234 and 1.234 are read by
// the mark of earlier numbers; between commas, that is a point at first.
func (t *Table) Millionths(column int) int64 {
	s := t.Text(column)
	if t.mark == 0 {
		t.mark = ShowMark(s)
	}
	number, err := ParseNumber(s, t.mark)
	if errors.Is(err, ErrMarkOpen) && t.separator == ',' && !strings.Contains(s, ",") {
		t.mark = '.'
		number, err = ParseNumber(s, t.mark)
	}
	n, ok := ParseMillionths(number.Plain)
	switch {
	case errors.Is(err, ErrMarkOpen):
		t.Reject(column, err.Error()+"; save numbers without thousands separators, and avoid exactly three decimal places")
	case errors.Is(err, ErrOtherMark):
		t.Reject(column, err.Error()+" from the earlier numbers")
	case !ok, number.Unit != "": // The caller could not tell grams from kilograms.
		t.Reject(column, "is not a number within ±10¹²")
	}
	return n
}

// ParseMillionths parses a number within ±10¹², which may have a decimal point and an
// exponent, and rounds it to six places.
func ParseMillionths(s string) (n int64, ok bool) {
	f, err := strconv.ParseFloat(s, 64)
	if err != nil || strings.Trim(s, digits+"+-.eE") != "" || math.Abs(f) > 1e12 {
		return 0, false
	}
	whole, fraction := math.Modf(f)
	return int64(whole)*1e6 + int64(math.Round(fraction*1e6)), true
}

// Time returns a date or a time. One without an offset is in UTC.
func (t *Table) Time(column int) time.Time {
	at, _, err := ParseTime(t.Text(column), "", time.UTC)
	if err != nil {
		t.Reject(column, err.Error()+"; write it as YYYY-MM-DD hh:mm:ss")
	}
	return at
}
