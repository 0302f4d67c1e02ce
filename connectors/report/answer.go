package report

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Answer is a finished report.
type Answer struct {
	Question  Question   `json:"question" doc:"the report request, with the dimensions that were used"`
	Columns   []Column   `json:"columns" doc:"the dimensions, then the figures. A report by sku ends with the columns name and variant, if any of its products has a name or variant"`
	Rows      [][]any    `json:"rows" doc:"each row has one cell per column. Without sort, rows are ordered by their dimensions, but those of offer-groups by rule and effect"`
	Totals    [][]any    `json:"totals" doc:"the rows that by=total returns, in the same columns: a single row, or one row per value of the measure's always_by, such as each currency. The other dimensions are null"`
	Compared  *Period    `json:"compared,omitempty" doc:"the earlier period of a comparison. Each figure is then followed by NAME_before, and a count or an amount also by NAME_change"`
	Positions []Position `json:"positions" doc:"the log position of each group at which the report was computed"`
	Limits    []string   `json:"limits" doc:"limitations of this measure's figures"`
	Warnings  []string   `json:"warnings" doc:"notes on missing data, such as disabled counting. Show them to the user"`
}

// Position is an entry of a group's log.
type Position struct {
	Group   int       `json:"group"`
	Index   uint64    `json:"index"` // the log index that the report reflects
	LogTime time.Time `json:"log_time"`
}

// String implements [fmt.Stringer].
func (p Position) String() string {
	return fmt.Sprintf("group %d at index %d (%s)", p.Group, p.Index, p.LogTime.Format(time.RFC3339))
}

// formatQuotient rounds to six places and shows at least two, as a [state.Decimal] does.
func formatQuotient(a, b *big.Int) string {
	text := new(big.Rat).SetFrac(a, b).FloatString(6)
	return text[:len(text)-4] + strings.TrimRight(text[len(text)-4:], "0")
}

// MarshalCSV returns the report as RFC 4180. A last column says what the report is true of and gives its totals, in the
// first row only, so that the file stays one table that any program can read and sum.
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
	records[0][len(a.Columns)], records[1][len(a.Columns)] = "notes", escapeFormula(strings.Join(append(a.ListNotes(), a.describeTotals()...), " "))
	var text bytes.Buffer
	w := csv.NewWriter(&text)
	w.UseCRLF = true
	err := w.WriteAll(records)
	return text.Bytes(), err
}

// describeTotals puts each total into a sentence, unless the rows are the totals.
func (a *Answer) describeTotals() (sentences []string) {
	if !a.IsBrokenDown() {
		return nil
	}
	for _, cells := range a.Totals {
		var parts []string
		for i, cell := range cells {
			if cell != nil {
				parts = append(parts, fmt.Sprint(a.Columns[i].Name, " ", cell))
			}
		}
		sentences = append(sentences, "Total: "+strings.Join(parts, ", ")+".")
	}
	return sentences
}

// IsBrokenDown reports whether the rows have more dimensions than the totals, so that those add something.
func (a *Answer) IsBrokenDown() bool {
	return len(a.Totals) > 0 && slices.Contains(a.Totals[0][:len(a.Question.By)], nil)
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
	addFilter("the token's locations", strings.Join(q.Places, ", "))
	addFilter("the token's brands", strings.Join(q.Brands, ", "))
	if filters != nil {
		notes = append(notes, "Only "+strings.Join(filters, ", ")+".")
	}
	if a.Compared != nil {
		notes = append(notes, "Compared with "+a.Compared.From+" to "+a.Compared.To+".")
	}
	for _, p := range a.Positions {
		positions = append(positions, p.String())
	}
	return append(append(notes, "As of "+strings.Join(positions, ", ")+"."), a.Limits...)
}
