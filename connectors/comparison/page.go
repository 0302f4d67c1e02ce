package comparison

import (
	"bytes"
	_ "embed" // the page's template
	"fmt"
	"html/template"
	"math"
	"slices"
	"time"
)

//go:embed page.html
var pageText string

// chartedPlaces is how many places get bars. All are in a table below those.
const chartedPlaces = 15

// page is what the template reads.
type page struct {
	*Result
	Headlines []Figure
	Tables    []pageTable
	Curves    []curveChart
	AllPlaces *pageTable // nil if all are charted
}

// pageTable is a section with a bar for each value.
type pageTable struct {
	Section
	Runs []Run
	// Scales are the values of a full bar, by figure. Without them there are no bars.
	Scales []float64
}

// MarshalHTML returns a page that has no script and loads nothing.
func (r *Result) MarshalHTML() ([]byte, error) {
	t, err := template.New("page").Funcs(template.FuncMap{
		"time":  func(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05") + " UTC" },
		"money": func(a Amount) string { return formatNumber(a.Float(), 2) },
		"count": func(n int64) string { return formatNumber(float64(n), 0) },
	}).Parse(pageText)
	if err != nil {
		return nil, err
	}
	var text bytes.Buffer
	err = t.Execute(&text, r.layOutPage())
	return text.Bytes(), err
}

func (r *Result) layOutPage() *page {
	p := &page{Result: r}
	for _, s := range r.ListSections() {
		p.Tables = append(p.Tables, pageTable{s, r.Runs, scaleByWholes(s.Figures)})
		for _, f := range s.Figures {
			if !f.IsPart && !math.IsNaN(f.Values[0]) && slices.Contains([]string{"offers", "suppressions", "parcels", "fill rate", "promises kept"}, f.Label) {
				p.Headlines = append(p.Headlines, f)
			}
		}
	}
	for i, m := range r.Runs[0].Money {
		cost := r.tabulateMoney(i).Figures[0]
		cost.Label += " in " + m.Currency
		p.Headlines = slices.Insert(p.Headlines, i, cost)
		if chart, differs := r.chartCost(i); differs {
			p.Curves = append(p.Curves, chart)
		}
	}
	places, busiest := r.TabulatePlaces(chartedPlaces), 0.0
	for _, f := range places.Figures {
		busiest = max(busiest, slices.Max(f.Values))
	}
	if busiest > 0 {
		p.Tables = append(p.Tables, pageTable{places, r.Runs, slices.Repeat([]float64{busiest}, len(places.Figures))})
	}
	if places.Omitted > 0 {
		p.AllPlaces = &pageTable{Section: r.TabulatePlaces(math.MaxInt), Runs: r.Runs}
	}
	return p
}

// scaleByWholes draws a part to the scale of its whole. The counts below a rate get no bars.
func scaleByWholes(figures []Figure) (scales []float64) {
	scale := 0.0
	for _, f := range figures {
		switch {
		case f.format == asRate:
			scales, scale = append(scales, 1), 0
			continue
		case !f.IsPart:
			scale = slices.Max(f.Values)
		}
		scales = append(scales, scale)
	}
	return scales
}

// MeasureBar returns the length of a bar in per cent.
func (t pageTable) MeasureBar(figure, run int) string {
	value, scale := t.Figures[figure].Values[run], t.Scales[figure]
	if scale == 0 || math.IsNaN(value) {
		return "0"
	}
	return fmt.Sprintf("%.1f", min(100, 100*value/scale))
}

// curveChart shows how each run's cost departs from history's as time passes. Its plane is 100 by 100.
type curveChart struct {
	Currency    string
	Top, Bottom string
	Points      []string // by run
}

func (r *Result) chartCost(currency int) (chart curveChart, differs bool) {
	history := &r.Runs[0].Money[currency]
	var curves [][]float64
	var top, bottom float64
	for _, run := range r.Runs {
		sums := []float64{0}
		for i, cost := range run.Money[currency].CostOverTime {
			sums = append(sums, sums[i]+(cost.Float()-history.CostOverTime[i].Float()))
		}
		curves = append(curves, sums)
		top, bottom = max(top, slices.Max(sums)), min(bottom, slices.Min(sums))
	}
	if top == bottom {
		return chart, false
	}
	chart = curveChart{Currency: history.Currency, Top: formatNumber(top, 2), Bottom: formatNumber(bottom, 2)}
	for _, sums := range curves {
		var points []byte
		for i, sum := range sums {
			points = fmt.Appendf(points, "%.2f,%.2f ", 100*float64(i)/float64(len(sums)-1), 100*(top-sum)/(top-bottom))
		}
		chart.Points = append(chart.Points, string(points))
	}
	return chart, true
}
