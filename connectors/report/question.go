package report

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/vocabulary"
)

// Question asks for a report.
type Question struct {
	Measure     string                 `json:"measure"` // the report's name
	By          []string               `json:"by"`      // the dimensions; empty means the report's default ones, and `total` means none
	Filters     map[string]string      `json:"filters,omitempty" doc:"the required value of each filtered dimension"`
	From        string                 `json:"from,omitempty" doc:"the first day"`
	To          string                 `json:"to,omitempty" doc:"the last day"`
	Places      []string               `json:"places,omitempty" doc:"the locations to which the token is limited"` // nil: all
	Brands      []string               `json:"brands,omitempty" doc:"the brands to which the token is limited"`    // nil: all
	Compare     string                 `json:"compare,omitempty" enum:"previous,year" doc:"the earlier period that the days are compared with"`
	LocalDays   bool                   `json:"local_days,omitempty" doc:"true if a measure that defaults to UTC days uses each location's time zone instead"`
	Consistency connectors.Consistency `json:"-"`
}

// Total in [Question.By] asks for no dimension.
const Total = "total"

// ErrQuestion is a question that can't be answered as it is asked.
var ErrQuestion = errors.New("invalid report request")

func refusef(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrQuestion, fmt.Sprintf(format, args...))
}

// Validate returns an [ErrQuestion] that says what is wrong.
func (q Question) Validate() error {
	_, err := checkQuestion(q)
	return err
}

// query is a checked question.
type query struct {
	Question
	measure *measure
	layout  *sumLayout // also has the sums of the figures that are hidden from brands
	by      []dimension
	filters fact

	filtered     []dimension // those that have a filter
	isUnfiltered bool        // also by the token, which spares each line of a journal a call
}

func checkQuestion(asked Question) (*query, error) {
	at := slices.IndexFunc(measures, func(m *measure) bool { return m.name == asked.Measure })
	if at < 0 {
		return nil, refusef("there is no measure %q", asked.Measure)
	}
	q := &query{Question: asked, measure: measures[at], layout: newSumLayout(measures[at].figures)}
	for _, check := range []func() error{q.checkGrouping, q.checkFilters, q.checkDays, q.checkComparison, q.checkBrands} {
		if err := check(); err != nil {
			return nil, err
		}
	}
	q.isUnfiltered = len(q.filtered) == 0 && q.Places == nil && q.Brands == nil
	return q, nil
}

func (q *query) findDimension(name string) (dimension, error) {
	names := nameDimensions(q.measure.dimensions)
	if at := slices.Index(names, name); at >= 0 {
		return q.measure.dimensions[at], nil
	}
	return 0, refusef("%s has no dimension %q; it has %s", q.Measure, name, strings.Join(names, ", "))
}

func (q *query) checkGrouping() error {
	if len(q.By) == 0 {
		q.By = nameDimensions(q.measure.usual)
	} else if slices.Equal(q.By, []string{Total}) {
		q.By = nil
	}
	for _, name := range slices.Concat(q.By, nameDimensions(q.measure.always)) {
		d, err := q.findDimension(strings.TrimSpace(name))
		if err != nil {
			return err
		}
		if !slices.Contains(q.by, d) {
			q.by = append(q.by, d)
		}
	}
	if at := slices.Index(q.by, byStyle); at >= 0 && !slices.Contains(q.by, byBrand) { // two brands may name a style alike
		q.by = slices.Insert(q.by, at, byBrand)
	}
	q.By = nameDimensions(q.by)
	return nil
}

func (q *query) checkFilters() error {
	for _, name := range slices.Sorted(maps.Keys(q.Filters)) {
		d, err := q.findDimension(name)
		if err != nil {
			return err
		}
		q.filters[d], _ = vocabulary.Find(Dimensions[d].Values, q.Filters[name])
		if d == byCurrency {
			q.filters[d] = strings.ToUpper(strings.TrimSpace(q.filters[d]))
		}
		if err := checkValue(name, d, q.filters[d]); err != nil {
			return err
		}
		if q.filters[d] != "" {
			q.filtered = append(q.filtered, d)
		}
	}
	return nil
}

func (q *query) checkDays() error {
	for _, end := range [...]struct{ name, day string }{{"from", q.From}, {"to", q.To}} {
		if end.day == "" {
			continue
		}
		if _, err := q.findDimension(Dimensions[byDay].Name); err != nil {
			return err
		}
		if err := checkValue(end.name, byDay, end.day); err != nil {
			return err
		}
	}
	if q.To != "" && q.From > q.To {
		return refusef("from %s is after to %s", q.From, q.To)
	}
	return nil
}

func (q *query) checkBrands() error {
	if q.Brands != nil && !q.measure.forBrands {
		return refusef("%s cannot be limited to brands", q.Measure)
	}
	if q.Brands != nil {
		q.measure = new(*q.measure)
		q.measure.figures = slices.DeleteFunc(slices.Clone(q.measure.figures), func(f figure) bool { return f.isShared })
	}
	return nil
}

const monthLayout = "2006-01"

// checkValue refuses a value that no row can have, since an empty report would hide the mistake.
func checkValue(name string, d dimension, value string) error {
	c := &Dimensions[d]
	if layout := c.findLayout(); layout != "" {
		if _, err := time.Parse(layout, value); err != nil {
			return refusef("%s %q is not a %s such as %s", name, value, c.Type, "2026-11-20"[:len(layout)])
		}
	}
	if c.Values != nil && !slices.Contains(c.Values, value) {
		return refusef("%s %q is not one of %s", name, value, strings.Join(c.Values, ", "))
	}
	return nil
}

// uses reports whether the question groups or filters by a dimension.
func (q *query) uses(d dimension) bool { return q.filters[d] != "" || slices.Contains(q.by, d) }

// hasBrand reports whether the token may see what belongs to a brand.
func (q *query) hasBrand(brand string) bool {
	return q.Brands == nil || slices.Contains(q.Brands, brand)
}

// admits reports whether a fact passes the filters, apart from those on some dimensions.
func (q *query) admits(f *fact, ignored []dimension) bool {
	return q.hasDay(f[byDay]) && q.passesFilters(f, ignored)
}

// hasDay reports whether a day is in the period.
func (q *query) hasDay(day string) bool {
	return q.From <= day && (q.To == "" || day != "" && day <= q.To)
}

// passesFilters is [query.admits] without the period.
func (q *query) passesFilters(f *fact, ignored []dimension) bool {
	return q.isUnfiltered || q.passesEachFilter(f, ignored)
}

func (q *query) passesEachFilter(f *fact, ignored []dimension) bool {
	for _, d := range q.filtered {
		if q.filters[d] != f[d] && !slices.Contains(ignored, d) {
			return false
		}
	}
	return (q.Places == nil || slices.Contains(q.Places, f[byPlace])) && q.hasBrand(f[byBrand])
}
