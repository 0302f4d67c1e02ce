package report

import (
	"fmt"
	"math/big"
	"slices"
	"time"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// This file compares a period with an earlier one. Both are scanned in one view, and their rows are joined afterwards.

// Values of [Question.Compare].
const (
	ComparePrevious = "previous" // the period that ends the day before
	CompareYear     = "year"     // the same period a year before
)

// Suffixes of the columns that a comparison adds to a figure.
const (
	SuffixBefore = "_before"
	SuffixChange = "_change"
)

// Period is a span of days.
type Period struct {
	From string `json:"from" doc:"the first day"`
	To   string `json:"to" doc:"the last day"`
}

// distance is how far the earlier period lies back. One of its fields is 0.
type distance struct{ months, days int }

// weeksOfYear lets a day be compared with the same weekday, as retailers do.
const weeksOfYear = 52

func (q *query) checkComparison() error {
	switch {
	case q.Compare == "":
		return nil
	case q.Compare != ComparePrevious && q.Compare != CompareYear:
		return refusef("compare %q is neither %s nor %s", q.Compare, ComparePrevious, CompareYear)
	case !slices.Contains(q.measure.dimensions, byDay):
		return refusef("%s has no day dimension, so there is no period to compare with", q.Measure)
	case q.From == "" || q.To == "":
		return refusef("a comparison needs both 'from' and 'to'")
	case q.filters[byDay]+q.filters[byMonth]+q.filters[byCohort] != "":
		return refusef("a comparison cannot filter by day, month or cohort; set the period with 'from' and 'to'")
	case (q.uses(byMonth) || q.uses(byCohort)) && q.measureDistance().months == 0:
		return refusef("to compare by month, 'from' and 'to' must span whole months, and day must not be a dimension")
	case q.findEarlierStart().Year() < 1:
		return refusef("there is no period before %s to %s", q.From, q.To)
	}
	return nil
}

// parseDay takes a day that has been checked.
func parseDay(day string) time.Time {
	t, _ := time.Parse(time.DateOnly, day)
	return t
}

// measureDistance goes back by months if the period is whole months. A report by day goes back by days, so that each has a partner.
func (q *query) measureDistance() distance {
	start, end := parseDay(q.From), parseDay(q.To).AddDate(0, 0, 1)
	byMonths := start.Day() == 1 && end.Day() == 1 && !q.uses(byDay)
	switch {
	case byMonths && q.Compare == CompareYear:
		return distance{months: 12}
	case byMonths:
		return distance{months: 12*(end.Year()-start.Year()) + int(end.Month()-start.Month())}
	case q.Compare == CompareYear:
		return distance{days: 7 * weeksOfYear}
	}
	const secondsOfDay = 24 * 60 * 60 // a time.Duration would overflow after 292 years
	return distance{days: int((end.Unix() - start.Unix()) / secondsOfDay)}
}

func (q *query) findEarlierStart() time.Time {
	back := q.measureDistance()
	return parseDay(q.From).AddDate(0, -back.months, -back.days)
}

func (q *query) askOfEarlierPeriod() *query {
	back, earlier := q.measureDistance(), *q
	end := parseDay(q.To).AddDate(0, 0, 1).AddDate(0, -back.months, -back.days)
	earlier.From, earlier.To, earlier.Compare = q.findEarlierStart().Format(time.DateOnly), end.AddDate(0, 0, -1).Format(time.DateOnly), ""
	return &earlier
}

// addComparison puts the figures of the earlier period beside those of the answer.
func (q *query) addComparison(a *Answer, now, before *table) {
	earlier := before.buildAnswer()
	a.Compared = &Period{earlier.Question.From, earlier.Question.To}
	a.Rows = q.joinRows(side{now.rows, a.Rows}, side{before.rows, earlier.Rows})
	a.Totals = q.joinRows(side{now.totals, a.Totals}, side{before.totals, earlier.Totals})
	a.Columns = a.Columns[:len(q.by)]
	for _, f := range q.measure.figures {
		a.Columns = append(a.Columns, f.Column, Column{f.Name + SuffixBefore, f.Type,
			"The same figure in the earlier period", f.Values})
		if f.hasChange() {
			a.Columns = append(a.Columns, Column{Name: f.Name + SuffixChange, Type: TypeShare, Help: "Relative change since the earlier period"})
		}
	}
	for _, warning := range earlier.Warnings {
		if !slices.Contains(a.Warnings, warning) {
			a.Warnings = append(a.Warnings, "In the earlier period: "+warning)
		}
	}
	if kept := q.measure.daysKept; kept > 0 && q.findEarlierStart().Before(a.Positions[0].LogTime.AddDate(0, 0, -kept)) {
		a.Warnings = append(a.Warnings, fmt.Sprintf("The earlier period begins more than %d days ago, so its figures may be incomplete.", kept))
	}
}

func (f *figure) hasChange() bool { return f.Type == TypeCount || f.Type == TypeMoney }

// pair is the figures that the two periods have for the same dimensions. A period without such a row has nil.
type pair struct {
	dimensions  []any
	values      []string // the same, with "" for nil
	now, before []any
}

// side is the rows of one period, in the columns of the question, and the scan that has summed them.
type side struct {
	scan *scan
	rows [][]any
}

// joinRows returns a row for each combination of dimensions that either period has.
func (q *query) joinRows(now, before side) [][]any {
	pairs := make(map[string]*pair, len(now.rows))
	var listed []*pair // those of this period come first, in their order, so little is left to sort
	openPair := func(dimensions []any) *pair {
		values := make([]string, len(dimensions))
		for i, cell := range dimensions {
			values[i], _ = cell.(string)
		}
		key := operators.RowKey(values...)
		if pairs[key] == nil {
			pairs[key] = &pair{dimensions: dimensions, values: values}
			listed = append(listed, pairs[key])
		}
		return pairs[key]
	}
	n, back := len(q.by), q.measureDistance()
	for _, cells := range now.rows {
		openPair(cells[:n]).now = cells[n:]
	}
	for _, cells := range before.rows {
		openPair(q.moveRow(cells[:n], back)).before = cells[n:]
	}
	rows := [][]any{}
	slices.SortFunc(listed, func(x, y *pair) int { return q.compareValues(x.values, y.values) })
	for _, p := range listed {
		if p.now == nil {
			p.now = now.scan.listEmptyFigures(q.by, p.dimensions)
		}
		if p.before == nil {
			p.before = before.scan.listEmptyFigures(q.by, q.moveRow(p.dimensions, distance{-back.months, -back.days}))
		}
		rows = append(rows, q.listCells(p))
	}
	return rows
}

// moveRow gives a row the day or the month that it is compared with.
func (q *query) moveRow(dimensions []any, by distance) []any {
	moved := slices.Clone(dimensions)
	for i, d := range q.by {
		value, _ := moved[i].(string)
		if layout := Dimensions[d].findLayout(); layout != "" && value != "" {
			t, _ := time.Parse(layout, value) // the scan has formatted it
			moved[i] = t.AddDate(0, by.months, by.days).Format(layout)
		}
	}
	return moved
}

func (q *query) listCells(p *pair) []any {
	const cellsOfFigure = 3
	cells := make([]any, 0, len(p.dimensions)+cellsOfFigure*len(p.now)+len(productColumns))
	cells = append(cells, p.dimensions...)
	for i, f := range q.measure.figures {
		now, before := p.now[i], p.before[i]
		cells = append(cells, now, before)
		if f.hasChange() {
			cells = append(cells, computeChange(now, before))
		}
	}
	return cells
}

// listEmptyFigures returns those of a row for which nothing was counted. Its base, such as all buyers, may still be above 0.
func (s *scan) listEmptyFigures(by []dimension, dimensions []any) []any {
	if s.measure.omitsRows { // the row may be hidden, so 0 could be wrong
		return make([]any, len(s.measure.figures))
	}
	if s.emptyFigures != nil && len(s.bases) == 0 { // then they are the same for all rows
		return s.emptyFigures
	}
	empty := newRow(s.layout)
	for _, d := range s.by {
		value, _ := dimensions[slices.Index(by, d)].(string)
		empty.values = append(empty.values, value)
	}
	s.emptyFigures = s.appendFigures(nil, empty)
	return s.emptyFigures
}

// computeChange returns (now − before) ÷ |before|, or nil if there was nothing before.
func computeChange(now, before any) any {
	if before == int64(0) || before == "0.00" { // which spares a first year all parsing
		return nil
	}
	change, base := parseSum(now), parseSum(before)
	if change == nil || base == nil || base.Sign() == 0 {
		return nil
	}
	change.Sub(change, base)
	return formatQuotient(change, base.Abs(base))
}

// parseSum returns a count, or the millionths of an amount. It returns nil for an empty cell.
func parseSum(cell any) *big.Int {
	switch cell := cell.(type) {
	case int64:
		return big.NewInt(cell)
	case string:
		if amount, isValid := state.ParseWideDecimal(cell); isValid {
			return amount.Millionths()
		}
	}
	return nil
}
