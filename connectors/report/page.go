package report

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"
	"strings"
)

// Page asks for some rows of a finished report. It is no part of the [Question], so all pages can come from one [Run].
type Page struct {
	Sort   string // a column, with a leading minus for descending order; empty: by the dimensions
	Offset int    // rows to skip
	Limit  int    // 0: all
}

// SelectPage returns a copy of the answer with the rows of a page, and whether more follow. Its totals are those of all rows.
//
// Amounts of different currencies can't be compared. So if the page is sorted by an amount, each currency is ranked
// by itself, and the offset and the limit count within each.
func (a *Answer) SelectPage(p Page) (page *Answer, hasMore bool, err error) {
	rankings, err := a.rankRows(p.Sort)
	if err != nil {
		return nil, false, err
	}
	page = new(*a)
	page.Rows = [][]any{}
	for _, rows := range rankings {
		rows = rows[min(p.Offset, len(rows)):]
		if p.Limit > 0 && len(rows) > p.Limit {
			rows, hasMore = rows[:p.Limit], true
		}
		page.Rows = append(page.Rows, rows...)
	}
	return page, hasMore, nil
}

// rankRows returns one sorted list of rows, or one for each currency.
func (a *Answer) rankRows(sort string) (rankings [][][]any, err error) {
	if sort == "" {
		return [][][]any{a.Rows}, nil
	}
	var names []string
	for _, c := range a.Columns {
		names = append(names, c.Name)
	}
	name, isDescending := strings.CutPrefix(sort, "-")
	at := slices.Index(names, name)
	if at < 0 {
		return nil, refusef("sort %q is not a column of this report; the columns are %s", name, strings.Join(names, ", "))
	}
	column, currencyAt := &a.Columns[at], slices.Index(names, Dimensions[byCurrency].Name)
	ranked := make([]rankedRow, len(a.Rows))
	for i, cells := range a.Rows {
		ranked[i] = newRankedRow(cells, column, at)
		if column.Type == TypeMoney && currencyAt >= 0 {
			ranked[i].currency = cells[currencyAt].(string)
		}
	}
	slices.SortStableFunc(ranked, func(x, y rankedRow) int {
		return cmp.Or(strings.Compare(x.currency, y.currency), x.compare(&y, column, isDescending))
	})
	for i, r := range ranked {
		if i == 0 || r.currency != ranked[i-1].currency {
			rankings = append(rankings, nil)
		}
		rankings[len(rankings)-1] = append(rankings[len(rankings)-1], r.cells)
	}
	return rankings, nil
}

// rankedRow is a row whose sorting cell is parsed once.
type rankedRow struct {
	cells    []any
	currency string     // only if the cell is an amount
	text     string     // empty if the cell is
	figure   *big.Float // nil unless the cell is a number
}

// figureBits tell any two figures apart, although a sum can outgrow 64 bits.
const figureBits = 192

func newRankedRow(cells []any, column *Column, at int) rankedRow {
	r := rankedRow{cells: cells}
	if cells[at] != nil {
		r.text = fmt.Sprint(cells[at])
	}
	if column.IsFigure() {
		r.figure, _ = new(big.Float).SetPrec(figureBits).SetString(r.text)
	}
	return r
}

// compare puts empty cells last in both directions.
func (r *rankedRow) compare(other *rankedRow, column *Column, isDescending bool) int {
	if r.text == "" || other.text == "" {
		return cmp.Compare(len(other.text), len(r.text))
	}
	if isDescending {
		r, other = other, r
	}
	if r.figure != nil && other.figure != nil {
		return r.figure.Cmp(other.figure)
	}
	return column.compareTexts(r.text, other.text)
}
