package comparison

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Section is a table with a column for each run.
type Section struct {
	Title   string
	Figures []Figure
	Omitted int // further figures

	runs []Run
}

// Figure is one number of every run.
type Figure struct {
	Label  string
	IsPart bool      // of the figure above it
	Values []float64 // by run; NaN where there is none
	format format
}

type format int

const (
	asCount format = iota
	asMoney
	asRate
)

// Text returns a run's value.
func (f Figure) Text(run int) string {
	switch value := f.Values[run]; {
	case math.IsNaN(value):
		return "-"
	case f.format == asRate:
		return formatNumber(100*value, 2) + " %"
	case f.format == asMoney || value != math.Trunc(value):
		return formatNumber(value, 2)
	default:
		return formatNumber(value, 0)
	}
}

// Change says how a run's value differs from history's. It is empty if they are equal, or can't be compared.
func (f Figure) Change(run int) string {
	change, sign := f.Values[run]-f.Values[0], "+"
	if change < 0 {
		change, sign = -change, "-"
	}
	switch {
	case change == 0 || math.IsNaN(change):
		return ""
	case f.format == asRate:
		return sign + formatNumber(100*change, 2) + " points"
	case f.Values[0] == 0:
		return "new"
	}
	return sign + formatNumber(100*change/f.Values[0], 2) + " %"
}

// formatNumber groups the thousands.
func formatNumber(value float64, decimals int) string {
	text := strconv.FormatFloat(math.Abs(value), 'f', decimals, 64)
	whole, _, _ := strings.Cut(text, ".")
	for at := len(whole) - 3; at > 0; at -= 3 {
		text = text[:at] + "," + text[at:]
	}
	if value < 0 {
		return "-" + text
	}
	return text
}

// addFigure takes a label that begins with a space for a part, and leaves out a part that is 0 in all runs.
func (s *Section) addFigure(label string, as format, read func(*Run) float64) {
	f := Figure{format: as}
	f.Label, f.IsPart = strings.CutPrefix(label, " ")
	for i := range s.runs {
		f.Values = append(f.Values, read(&s.runs[i]))
	}
	if !f.IsPart || slices.Max(f.Values) != 0 {
		s.Figures = append(s.Figures, f)
	}
}

func (s *Section) addCount(label string, read func(*Run) int64) {
	s.addFigure(label, asCount, func(r *Run) float64 { return float64(read(r)) })
}

func (s *Section) addRate(label string, read func(*Run) *float64) {
	s.addFigure(label, asRate, func(r *Run) float64 { return *cmp.Or(read(r), new(math.NaN())) })
}

// addParts adds a part for each name that any run has counted.
func (s *Section) addParts(read func(*Run) map[string]int64) {
	all := map[string]int64{}
	for i := range s.runs {
		maps.Copy(all, read(&s.runs[i]))
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		s.addCount(" "+name, func(r *Run) int64 { return read(r)[name] })
	}
}

// ListSections returns the totals. Actions come first, since a result has them only if it is about them.
func (r *Result) ListSections() (sections []Section) {
	if r.Runs[0].Actions != nil {
		sections = append(sections, r.tabulateActions())
	}
	for i := range r.Runs[0].Money {
		sections = append(sections, r.tabulateMoney(i))
	}
	return append(sections, r.tabulateOrders())
}

func (r *Result) tabulateMoney(currency int) Section {
	s := Section{Title: "Money in " + r.Runs[0].Money[currency].Currency, runs: r.Runs}
	add := func(label string, read func(*Money) Amount) {
		s.addFigure(label, asMoney, func(r *Run) float64 { return read(&r.Money[currency]).Float() })
	}
	add("cost", func(m *Money) Amount { return m.Cost })
	add(" shipping", func(m *Money) Amount { return m.Terms.Shipping })
	add(" handling", func(m *Money) Amount { return m.Terms.Handling })
	add(" split", func(m *Money) Amount { return m.Terms.Split })
	add(" capacity", func(m *Money) Amount { return m.Terms.Capacity })
	add(" acceptance", func(m *Money) Amount { return m.Terms.Acceptance })
	add(" rules", func(m *Money) Amount { return m.Terms.Rules })
	if r.ServesUnequally() {
		add("cost of the common orders", func(m *Money) Amount { return m.CommonCost })
	}
	add("lost order sales", func(m *Money) Amount { return m.LostOrders })
	add("lost POS sales", func(m *Money) Amount { return m.LostTillSales })
	return s
}

// ServesUnequally reports whether the runs' costs are not those of the same goods.
func (r *Result) ServesUnequally() bool {
	return slices.ContainsFunc(r.Runs, func(run Run) bool { return run.Orders.Common < run.Orders.Count })
}

func (r *Result) tabulateOrders() Section {
	s := Section{Title: "Orders", runs: r.Runs}
	s.addCount("orders", func(r *Run) int64 { return r.Orders.Count })
	s.addCount(" split", func(r *Run) int64 { return r.Orders.Split })
	s.addCount(" with failed units", func(r *Run) int64 { return r.Orders.Failed })
	s.addCount(" pickups", func(r *Run) int64 { return r.Orders.Pickups })
	s.addCount("parcels", func(r *Run) int64 { return r.Orders.Parcels })
	s.addFigure("distance in km", asCount, func(r *Run) float64 { return math.Round(r.Orders.Kilometres) })
	s.addRate("fill rate", func(r *Run) *float64 { return r.Orders.FillRate })
	s.addRate(" at the first decision", func(r *Run) *float64 { return r.Orders.FirstFillRate })
	s.addRate("promises kept", func(r *Run) *float64 { return r.Promises.Rate })
	s.addCount(" kept", func(r *Run) int64 { return r.Promises.Kept })
	s.addCount(" late", func(r *Run) int64 { return r.Promises.Late })
	s.addCount(" failed", func(r *Run) int64 { return r.Promises.Failed })
	s.addCount(" not yet due", func(r *Run) int64 { return r.Promises.Open })
	s.addFigure("lost order units", asCount, func(r *Run) float64 { return r.Orders.FailedUnits })
	s.addFigure("lost POS units", asCount, func(r *Run) float64 { return r.LostTillUnits })
	return s
}

func (r *Result) tabulateActions() Section {
	s := Section{Title: "Actions", runs: r.Runs}
	s.addCount("offers", func(r *Run) int64 { return r.Actions.Offers })
	s.addParts(func(r *Run) map[string]int64 { return r.Actions.ByAction })
	s.addCount("suppressions", func(r *Run) int64 { return r.Actions.Suppressions })
	s.addParts(func(r *Run) map[string]int64 { return r.Actions.ByReason })
	s.addCount("customers with an offer", func(r *Run) int64 { return r.Actions.Customers })
	s.addCount("escalations", func(r *Run) int64 { return r.Actions.Escalations })
	s.addCount("withdrawals", func(r *Run) int64 { return r.Actions.Withdrawals })
	return s
}

// TabulatePlaces returns the parcels of those places whose load changes most, and then of the busiest.
func (r *Result) TabulatePlaces(most int) Section {
	s := Section{Title: "Parcels by location"}
	for i, p := range r.Runs[0].Places {
		f := Figure{Label: p.Location}
		for _, run := range r.Runs {
			f.Values = append(f.Values, float64(run.Places[i].Parcels))
		}
		s.Figures = append(s.Figures, f)
	}
	spread := func(f Figure) float64 { return slices.Max(f.Values) - slices.Min(f.Values) }
	slices.SortStableFunc(s.Figures, func(a, b Figure) int {
		return cmp.Or(cmp.Compare(spread(b), spread(a)), cmp.Compare(b.Values[0], a.Values[0]))
	})
	s.Omitted = max(0, len(s.Figures)-most)
	s.Figures = s.Figures[:len(s.Figures)-s.Omitted]
	return s
}

// DescribeDiffering says how many of a run's decisions are not history's.
func (r *Run) DescribeDiffering() string {
	return formatNumber(float64(r.Differing), 0) + " of " + formatNumber(float64(r.Decisions), 0) + " decisions differ"
}

// ListUsedRules returns the rules that have changed something.
func (r *Run) ListUsedRules() []RuleUse {
	return slices.DeleteFunc(slices.Clone(r.Rules), func(u RuleUse) bool { return u.Count == 0 })
}
