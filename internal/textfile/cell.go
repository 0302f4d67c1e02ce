package textfile

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"
)

// Text returns a cell of the current row in NFC, without blanks around it.
func (t *Table) Text(column int) string {
	cell := strings.TrimSpace(t.row[t.positions[column]])
	// A copy, or the caller would keep the whole row in memory.
	return strings.Clone(norm.NFC.String(strings.ReplaceAll(cell, "\u00a0", " ")))
}

// Reject ends the reading with an error about a cell of the current row.
func (t *Table) Reject(column int, cause string) {
	t.failRow(fmt.Errorf("%s %q %s", t.Columns[column], t.Text(column), cause))
}

const digits = "0123456789"

var (
	zeroFraction = regexp.MustCompile(`^\d+[.,]00?$`)
	scientific   = regexp.MustCompile(`^\d([.,]\d+[eE]\+?|[eE]\+)\d+$`)
	// roundInR is how R writes a round number: exactly, and only if that is shorter. Tools that
	// round write a capital E or more digits.
	roundInR = regexp.MustCompile(`^\d(\.\d{0,3}[1-9])?e\+(0\d|1[01])$`)
	// grouped captures a number's integer part in groups of three, and its fraction.
	grouped   = regexp.MustCompile(`^([-+]?[1-9]\d{0,2}(?:(?:,\d{3})+|(?:\.\d{3})+|(?:[ '\x{202f}]\d{3})+))([.,]\d+)?$`)
	ungrouper = strings.NewReplacer(",", "", ".", "", " ", "", "'", "", "\u202f", "")
)

// Value is [Table.Text] for a cell that a spreadsheet may have taken for a number:
// 17850.0 is 17850, and 1.8E+04 is an error.
func (t *Table) Value(column int) string {
	s := t.Text(column)
	switch {
	case !strings.ContainsAny(s, ".,+#"):
	case zeroFraction.MatchString(s):
		return s[:strings.IndexAny(s, ".,")]
	case scientific.MatchString(s):
		if n, ok := ParseMillionths(s); ok && roundInR.MatchString(s) {
			if plain := strconv.FormatInt(n/1e6, 10); len(s) < len(plain) {
				return plain
			}
		}
		t.Reject(column, "has an exponent and may have lost digits; export the column as text")
	case s == "#N/A", s[0] == '#' && strings.ContainsAny(s[len(s)-1:], "!?#"):
		t.Reject(column, "is a spreadsheet's error value")
	}
	return s
}

// ID is [Table.Value] for a key, which unlike a phone number has no groups of digits.
func (t *Table) ID(column int) string {
	s := t.Value(column)
	if strings.Trim(s, digits) != "" && grouped.MatchString(s) {
		t.Reject(column, "has thousands separators; export the column as text")
	}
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
	if len(s) > 4 && grouped.MatchString(s) {
		parts := grouped.FindStringSubmatch(s)
		switch marks := strings.Trim(s, digits+"+-"); {
		case marks == t.mark, marks == "." && t.mark == "" && t.rows.Comma == ',':
		case t.mark == "" && (marks == "." || marks == ","):
			t.Reject(column, "may have a decimal mark or a thousands separator; save numbers without separators and not with three places")
		case parts[2] == "" || !strings.Contains(parts[1], parts[2][:1]):
			s = ungrouper.Replace(parts[1]) + parts[2]
		}
	}
	n, ok := ParseMillionths(strings.Replace(s, ",", ".", 1))
	if !ok {
		t.Reject(column, "is not a number within ±10¹²")
	}
	if i := strings.IndexAny(s, ".,"); i >= 0 {
		if t.mark != "" && t.mark != s[i:i+1] {
			t.Reject(column, "has another decimal mark than the numbers before it")
		}
		t.mark = s[i : i+1]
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

// timeLayouts are those in which day and month cannot be confused, the commonest first.
var timeLayouts = func() (layouts []string) {
	for _, date := range []string{"2006-01-02", "20060102", "2006/1/2", "2.1.2006", "2 Jan 2006"} {
		for _, clock := range []string{" 15:04:05", "T15:04:05", "", " 15:04", "T15:04", " 15:04:05Z07:00", "T15:04:05Z07:00", " 15:04:05Z07", " 15:04:05 Z0700", "T15:04:05Z0700"} {
			layouts = append(layouts, date+clock)
		}
	}
	return layouts
}()

// ListTimeLayouts returns the forms of times whose dates are in the order "dmy" or "mdy", or nil for another.
func ListTimeLayouts(order string) (layouts []string) {
	start, known := map[string]string{"dmy": "2/1/", "mdy": "1/2/"}[order]
	if !known {
		return nil
	}
	for _, mark := range []string{"/", ".", "-"} {
		for _, year := range []string{"2006", "06"} {
			for _, clock := range []string{" 15:04", " 15:04:05", "", " 3:04 PM", " 3:04:05 PM"} {
				layouts = append(layouts, strings.ReplaceAll(start, "/", mark)+year+clock)
			}
		}
	}
	return layouts
}

// Time returns a date or a time. One without an offset is in [Table.Zone].
func (t *Table) Time(column int) time.Time {
	s, isUTC := strings.CutSuffix(t.Text(column), " UTC")
	zone := t.Zone
	if isUTC || zone == nil {
		zone = time.UTC
	}
	for _, layouts := range [][]string{t.TimeLayouts, timeLayouts} {
		for _, layout := range layouts {
			if at, err := time.ParseInLocation(layout, s, zone); err == nil {
				return at.UTC()
			}
		}
	}
	cause := "is not a date"
	if i := strings.IndexAny(s, "/-"); t.TimeLayouts == nil && (i == 1 || i == 2) {
		cause = "is in a form that puts either the day or the month first"
	}
	t.Reject(column, cause+"; write it as YYYY-MM-DD hh:mm:ss"+t.DateOrderHint)
	return time.Time{}
}
