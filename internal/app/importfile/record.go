package importfile

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors/mapping"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/textfile"
)

// record gives a mapping the rows at hand. It implements [mapping.Table]; cell.go reads single cells.
type record struct {
	file           *file
	findings       *Findings
	notes          rowNotes
	headers, names []string
	survey         *survey
	notations      []notation
	zones          map[string]*time.Location // by name; the table's has none

	computesQuantity bool // the mapping does, which loses its decimal places
	pricesByQuantity bool // it computes a price from the column of quantities

	rows      []tableRow
	texts     []byte // of the values that were read
	fault     error  // the first
	faultLine int

	timeCell       cell   // the first of those from which the mapping is joining a time
	signed         []cell // amounts with a currency's sign, which is their text
	openQuantities []cell // like 2.000, which only a weighed product makes clear; the text is as it was passed on
}

// cell is a place in a record, with a text.
type cell struct {
	row, column int
	text        string
}

func newRecord(config *Config, f *file, p *tablePlan, findings *Findings, notes rowNotes) *record {
	return &record{file: f, findings: findings, notes: notes, headers: p.source.headers, names: numberRepeats(p.source.names),
		survey: p.survey, zones: map[string]*time.Location{"": cmp.Or(config.Zone, time.UTC)}}
}

// noteArithmetic finds what a mapping computes with quantities, which matters if they are weights.
func (r *record) noteArithmetic(uses []*mapping.Use) {
	quantities := listColumns(uses, func(use *mapping.Use) bool { return use.As == mapping.AsQuantity })
	for _, use := range uses {
		switch {
		case use.As != mapping.AsNumber:
		case strings.HasSuffix(use.Field, "quantity"):
			r.computesQuantity = true
		case use.Field == "lines.unit_price" && slices.Contains(quantities, use.Column):
			r.pricesByQuantity = true
		}
	}
}

func (r *record) begin(rows []tableRow) {
	r.rows, r.texts, r.fault, r.faultLine = rows, r.texts[:0], nil, 0
	r.timeCell, r.signed, r.openQuantities = cell{}, r.signed[:0], r.openQuantities[:0]
}

func (r *record) locate(row int) Position { return Position{r.file.Path, r.rows[row].line} }

func (r *record) fail(row int, err error) {
	if r.fault == nil {
		r.fault, r.faultLine = err, r.rows[row].line
	}
}

// FindColumn implements [mapping.Table].
func (r *record) FindColumn(name string) int { return findName(r.names, name) }

// CountRows implements [mapping.Table].
func (r *record) CountRows() int { return len(r.rows) }

// ReadCell implements [mapping.Table].
func (r *record) ReadCell(row int, use *mapping.Use) (v wire.Value) {
	if row == mapping.AllRows {
		v, row = r.readShared(use)
	} else {
		v = r.parseCell(row, use)
	}
	if use.As == mapping.AsTime && v.Kind != wire.Absent && r.timeCell.text == "" {
		r.timeCell = cell{row, use.Column, r.rows[row].cells[use.Column]}
	}
	return v
}

// readShared returns the value that all rows have or leave empty, and a row that has it.
func (r *record) readShared(use *mapping.Use) (shared wire.Value, from int) {
	for row := range r.rows {
		if row > 0 && r.rows[row].cells[use.Column] == r.rows[row-1].cells[use.Column] {
			continue
		}
		switch v := r.parseCell(row, use); {
		case v.Kind == wire.Absent, isSameValue(v, shared, use):
		case shared.Kind == wire.Absent:
			shared, from = v, row
		case use.As == mapping.AsTime:
			isNear, isEarlier := r.compareTimes(string(v.Bytes()), string(shared.Bytes()), use.Column)
			if !isNear {
				r.doubtNumber(row, from, use, "time")
			}
			if isEarlier {
				shared, from = v, row
			}
		case strings.HasPrefix(use.Field, "customer."):
			r.doubtNumber(row, from, use, "buyer")
		default:
			r.fail(row, r.describeDifference(from, use))
		}
	}
	return shared, from
}

func isSameValue(a, b wire.Value, use *mapping.Use) bool {
	if use.As == mapping.AsTested || bytes.IndexByte(a.Bytes(), '@') > 0 {
		return bytes.EqualFold(a.Bytes(), b.Bytes())
	}
	return bytes.Equal(a.Bytes(), b.Bytes())
}

func (r *record) describeDifference(other int, use *mapping.Use) error {
	return fmt.Errorf("%s differs from line %d, which has the same order or receipt number",
		r.headers[use.Column], r.rows[other].line)
}

func (r *record) doubtNumber(row, other int, use *mapping.Use, what string) {
	switch r.file.assume.answer(askSameNumber) {
	case "":
		r.findings.addDoubt(r.locate(row), askSameNumber, "one order or receipt has more than one %s: %v",
			what, r.describeDifference(other, use))
	case "skip":
		r.fail(row, r.describeDifference(other, use))
	}
}

// compareTimes tells whether two cells can be of one order. Some systems give each line the time of its entry.
func (r *record) compareTimes(a, b string, column int) (isNear, isEarlier bool) {
	if textfile.IsClock(a) && textfile.IsClock(b) {
		a, b = "2000-01-01 "+a, "2000-01-01 "+b
	}
	zone, order := r.zones[""], r.notations[column].order
	x, _, errA := textfile.ParseTime(a, order, zone)
	y, _, errB := textfile.ParseTime(b, order, zone)
	if errA != nil || errB != nil {
		return errA == nil || errB == nil, errA != nil // so that the faulty one is read, and reported
	}
	isSameDay := x.In(zone).Format(time.DateOnly) == y.In(zone).Format(time.DateOnly)
	standTogether := r.rows[len(r.rows)-1].ordinal-r.rows[0].ordinal < len(r.rows)
	return x.Sub(y).Abs() <= time.Hour || isSameDay && standTogether, x.Before(y)
}

// checkCurrency compares the signs of the record's amounts with the currency of one of its events.
func (r *record) checkCurrency(code string) {
	for _, c := range r.signed {
		if !textfile.FitsCurrency(c.text, strings.ToUpper(code)) {
			r.findings.addDoubt(r.locate(c.row), askCurrency, "%s is in %s, but the currency is %s", r.headers[c.column], c.text, code)
		}
	}
}
