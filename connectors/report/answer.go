package report

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"
	"unicode"

	"anabranch.dev/state"
)

// Answer is a finished report.
type Answer struct {
	Question  Question   `json:"question" doc:"with the dimensions that were used"`
	Columns   []Column   `json:"columns" doc:"the dimensions, then the figures"`
	Rows      [][]any    `json:"rows" doc:"each has a cell for each column. They are sorted by their dimensions"`
	Positions []Position `json:"positions" doc:"the entry of each group's log at which the report is true"`
	Limits    []string   `json:"limits" doc:"what bounds the figures of this measure"`
	Warnings  []string   `json:"warnings" doc:"what this answer lacks, such as counts that are switched off. Show them"`
}

// Position is an entry of a group's log.
type Position struct {
	Group   int       `json:"group"`
	Index   uint64    `json:"index"`
	LogTime time.Time `json:"log_time"`
}

// String implements [fmt.Stringer].
func (p Position) String() string {
	return fmt.Sprintf("group %d at index %d (%s)", p.Group, p.Index, p.LogTime.Format(time.RFC3339))
}

func (s *scan) buildAnswer() *Answer {
	a := &Answer{Question: s.Question, Rows: [][]any{}, Limits: slices.Clone(s.measure.limits)}
	if s.computeRows != nil {
		a.Rows = append(a.Rows, s.computeRows()...)
	}
	a.Warnings = append([]string{}, s.warnings...)
	if s.limits != nil {
		a.Limits = slices.Clone(s.limits)
	}
	for _, p := range s.view.Positions() {
		a.Positions = append(a.Positions, Position{p.Group, p.Index, p.LogTime.Wall()})
	}
	if len(a.Positions) > 1 {
		a.Limits = append(a.Limits, "What was on its way from one group to another at these positions is not counted yet.")
	}
	for _, d := range s.by {
		a.Columns = append(a.Columns, Dimensions[d])
	}
	a.Columns = append(a.Columns, s.measure.listFigures()...)
	for _, x := range slices.SortedFunc(maps.Values(s.rows), s.compareRows) {
		cells := make([]any, 0, len(a.Columns))
		for _, value := range x.values {
			cells = append(cells, value)
		}
		for i := range s.measure.figures {
			cells = append(cells, s.computeCell(x, &s.measure.figures[i]))
		}
		a.Rows = append(a.Rows, cells)
	}
	return a
}

func (s *scan) compareRows(x, y *row) int {
	for i, d := range s.by {
		natural, a, b := Dimensions[d].Values, x.values[i], y.values[i]
		if a != b {
			return cmp.Or(cmp.Compare(slices.Index(natural, a), slices.Index(natural, b)), strings.Compare(a, b))
		}
	}
	return 0
}

func (s *scan) computeCell(x *row, f *figure) any {
	readSum := func(number int) *big.Int {
		if number == sumOfBase {
			return big.NewInt(s.bases[x.base])
		}
		return &x.sums[number]
	}
	switch {
	case f.Type == TypeCount:
		return readSum(f.sum).Int64()
	case f.Type == TypeMoney:
		return formatQuotient(readSum(f.sum), big.NewInt(int64(state.One)))
	case readSum(f.divisor).Sign() == 0:
		return nil
	}
	return formatQuotient(readSum(f.sum), readSum(f.divisor))
}

// formatQuotient rounds to six places and shows at least two, as a [state.Decimal] does.
func formatQuotient(a, b *big.Int) string {
	text := new(big.Rat).SetFrac(a, b).FloatString(6)
	return text[:len(text)-4] + strings.TrimRight(text[len(text)-4:], "0")
}

// MarshalCSV returns the report as RFC 4180. A last column says what the report is true of, in the first row only,
// so that the file stays one table that any program can read and sum.
func (a *Answer) MarshalCSV() ([]byte, error) {
	records := make([][]string, 1+max(1, len(a.Rows)))
	for i := range records {
		records[i] = make([]string, len(a.Columns)+1)
	}
	for j, c := range a.Columns {
		records[0][j] = c.Name
		for i, cells := range a.Rows {
			if !c.IsFigure() {
				records[i+1][j] = escapeFormula(cells[j].(string))
			} else if cells[j] != nil {
				records[i+1][j] = fmt.Sprint(cells[j])
			}
		}
	}
	records[0][len(a.Columns)], records[1][len(a.Columns)] = "notes", escapeFormula(strings.Join(a.ListNotes(), " "))
	var text bytes.Buffer
	w := csv.NewWriter(&text)
	w.UseCRLF = true
	err := w.WriteAll(records)
	return text.Bytes(), err
}

// escapeFormula puts an apostrophe before what a spreadsheet would run. Depending on its language, a
// spreadsheet also begins a cell after a semicolon, a tab or a line break, whatever the quotes say.
func escapeFormula(text string) string {
	var escaped strings.Builder
	beginsCell := true
	for _, r := range text {
		if beginsCell && strings.ContainsRune("=+-@＝＋－＠", r) {
			escaped.WriteByte('\'')
		}
		escaped.WriteRune(r)
		beginsCell = strings.ContainsRune(";\t\r\n", r) || beginsCell && (r == '"' || unicode.IsSpace(r) || !unicode.IsGraphic(r))
	}
	return escaped.String()
}

// ListNotes says in sentences what the report is true of: its warnings, filters, positions and limits.
func (a *Answer) ListNotes() (notes []string) {
	for _, warning := range a.Warnings {
		notes = append(notes, "Warning: "+warning)
	}
	var filters, positions []string
	addFilter := func(name, value string) {
		if value != "" {
			filters = append(filters, fmt.Sprintf("%s %q", name, value))
		}
	}
	q := &a.Question
	for _, d := range Dimensions {
		addFilter(d.Name, q.Filters[d.Name])
	}
	addFilter("from", q.From)
	addFilter("to", q.To)
	addFilter("the token's places", strings.Join(q.Places, ", "))
	if filters != nil {
		notes = append(notes, "Only "+strings.Join(filters, ", ")+".")
	}
	for _, p := range a.Positions {
		positions = append(positions, p.String())
	}
	return append(append(notes, "As of "+strings.Join(positions, ", ")+"."), a.Limits...)
}
