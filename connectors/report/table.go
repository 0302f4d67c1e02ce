package report

import (
	"cmp"
	"maps"
	"math/big"
	"slices"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// table turns the scans of one period into rows and their totals.
//
// The totals are what the same question gets without dimensions. Mostly they are the sums of the rows. But a customer of
// two brands is in two rows and still one customer, so such a question has a second scan for its totals.
type table struct {
	rows   *scan
	totals *scan // if they follow from the rows, it is nil until those are complete
}

func beginTable(q *query, plan *topology.Plan, view connectors.View) (t *table, err error) {
	t = new(table)
	if t.rows, err = beginScan(q, plan, view); err != nil {
		return nil, err
	}
	needsOwnScan := slices.ContainsFunc(q.by, func(d dimension) bool {
		isSummedOver := !slices.Contains(q.measure.always, d)
		isNoSum := t.rows.computeRows != nil || q.measure.omitsRows || slices.Contains(q.measure.overlapping, d)
		return isSummedOver && isNoSum
	})
	if !needsOwnScan {
		return t, nil
	}
	if t.totals, err = beginScan(q.askForTotal(), plan, view); err != nil {
		return nil, err
	}
	if j := t.rows.journal; j != nil && j.canCountTotals {
		j.totals, t.totals.journal = t.totals, nil
	}
	return t, nil
}

// askForTotal returns the question with only the dimensions that its measure always has, in the same order.
func (q *query) askForTotal() *query {
	total := *q
	total.by = slices.DeleteFunc(slices.Clone(q.by), func(d dimension) bool { return !slices.Contains(q.measure.always, d) })
	total.By = nameDimensions(total.by)
	return &total
}

func (t *table) listScans() []*scan {
	if t.totals == nil {
		return []*scan{t.rows}
	}
	return []*scan{t.rows, t.totals}
}

func (t *table) buildAnswer() *Answer {
	s := t.rows
	a := &Answer{Question: s.Question, Rows: s.listRows(), Limits: s.measure.listLimits(s.measure.limits)}
	a.Totals = t.listTotals(a.Rows)
	a.Warnings = append([]string{}, s.warnings...)
	if s.limits != nil {
		a.Limits = s.measure.listLimits(s.limits)
	}
	for _, p := range s.view.Positions() {
		a.Positions = append(a.Positions, Position{p.Group, p.Index, p.LogTime.Wall()})
	}
	if len(a.Positions) > 1 {
		a.Limits = append(a.Limits,
			"Events that were in transit between Raft groups when the report was computed are not counted yet.")
	}
	for _, d := range s.by {
		a.Columns = append(a.Columns, Dimensions[d])
	}
	a.Columns = append(a.Columns, s.measure.listFigures()...)
	return a
}

// listTotals returns the totals in the columns of the rows, with nil for each dimension that they are summed over.
func (t *table) listTotals(rows [][]any) [][]any {
	by := t.rows.by
	if len(by) == len(t.rows.measure.always) {
		t.totals = t.rows
		return slices.Clone(rows)
	}
	if t.totals == nil {
		t.totals = t.rows.sumRows()
	}
	s := t.totals
	totals := s.listRows()
	for i, cells := range totals {
		totals[i] = append(make([]any, len(by)), cells[len(s.by):]...)
		for j, d := range s.by {
			totals[i][slices.Index(by, d)] = cells[j]
		}
	}
	return totals
}

// sumRows returns the scan that the question's total would have had.
func (s *scan) sumRows() *scan {
	total := &scan{query: s.askForTotal(), rows: map[string]*row{}, bases: map[string]int64{}}
	for _, x := range s.rows {
		sum := total.openRow(s.describeRow(x.values))
		for i := range x.sums {
			sum.sums[i] = sum.sums[i].Add(x.sums[i])
		}
	}
	for _, base := range s.bases {
		total.bases[""] += base // without the dimensions that the measure always has, a total has none
	}
	return total
}

func (s *scan) listRows() [][]any {
	rows := [][]any{}
	if s.computeRows != nil {
		rows = append(rows, s.computeRows()...)
	}
	compareRows := s.compareRows
	if compareRows == nil {
		compareRows = func(x, y *row) int { return s.compareValues(x.values, y.values) }
	}
	for _, x := range slices.SortedFunc(maps.Values(s.rows), compareRows) {
		cells := make([]any, 0, len(x.values)+len(s.measure.figures)+len(productColumns))
		for _, value := range x.values {
			cells = append(cells, value)
		}
		rows = append(rows, s.appendFigures(cells, x))
	}
	return rows
}

func (s *scan) appendFigures(cells []any, x *row) []any {
	for i := range s.measure.figures {
		cells = append(cells, s.computeCell(x, &s.measure.figures[i]))
	}
	return cells
}

// compareValues orders two rows by the values of their dimensions.
func (q *query) compareValues(x, y []string) int {
	for i, d := range q.by {
		if x[i] != y[i] {
			return Dimensions[d].compareTexts(x[i], y[i])
		}
	}
	return 0
}

// compareTexts orders two values of a column that is no figure.
func (c *Column) compareTexts(a, b string) int {
	if len(a) != len(b) && c.Name == Dimensions[byRating].Name {
		return cmp.Compare(len(a), len(b)) // 9 comes before 10
	}
	if c.Values == nil {
		return strings.Compare(a, b)
	}
	return cmp.Or(cmp.Compare(slices.Index(c.Values, a), slices.Index(c.Values, b)), strings.Compare(a, b))
}

func (s *scan) computeCell(x *row, f *figure) any {
	sum := s.readSum(x, f.sum)
	switch {
	case f.Type == TypeCount:
		count, _ := sum.Narrow()
		return int64(count)
	case f.Type == TypeMoney && !f.isMean:
		return sum.String()
	}
	divisor := s.readSum(x, f.divisor).Millionths()
	if divisor.Sign() == 0 {
		return nil
	}
	if f.isMean {
		divisor.Mul(divisor, big.NewInt(int64(state.One)))
	}
	return formatQuotient(sum.Millionths(), divisor)
}

func (s *scan) readSum(x *row, sum sumName) state.WideDecimal {
	if sum == sumOfBase {
		return state.Decimal(s.bases[s.joinBaseKey(s.describeRow(x.values))]).Widen()
	}
	return *x.findSum(sum)
}
