package report

import (
	"fmt"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/topology"
)

// measure is one kind of report.
type measure struct {
	name, help string
	role       string   // that a token needs
	jobs       []string // the job roles that may ask too
	stage      string   // that is scanned
	dimensions []dimension
	usual      []dimension // if a question names none
	always     []dimension // across which its figures can't be summed
	figures    []figure
	limits     []string
	daysKept   int // 0: no limit

	// overlapping are the dimensions by which one thing counts in several rows, so that the total is not their sum.
	overlapping []dimension
	// omitsRows says that small rows are left out, so that the total is not the sum of the rows either.
	omitsRows bool
	// forBrands says that a token which is limited to brands may ask. The measure's rows of one brand, and its
	// warnings and limits, must then be the same whatever the other brands have done.
	forBrands bool
	// ownStage is scanned for such a token in place of stage, if it is set.
	ownStage string

	// begin returns the function that reads one key. r serves only for reading policies.
	begin func(s *scan, r operators.Reader) (readKey, error) // returns nil if that stage is a journal; see [scan.addJournalScan]
}

var forMarketers = []string{"marketer"}

// findStage returns the stage that is scanned for a question.
func (q *query) findStage() string {
	if q.Brands != nil && q.measure.ownStage != "" {
		return q.measure.ownStage
	}
	return q.measure.stage
}

type readKey func(r operators.Reader) error

// figure is a column that shows one of a row's sums, or the quotient of two.
type figure struct {
	Column
	sum, divisor sumName
	isMean       bool // a decimal that is divided by a count
	isShared     bool // it depends on the lines of other brands, so a token that is limited to brands does not get it
}

func newCount(name string, sum sumName, help string) figure {
	return figure{Column: Column{Name: name, Type: TypeCount, Help: help}, sum: sum}
}

func newAmount(name string, sum sumName, help string) figure {
	return figure{Column: Column{Name: name, Type: TypeMoney, Help: help}, sum: sum}
}

// newMeanAmount returns a figure that divides a sum of money by a count.
func newMeanAmount(name string, sum, count sumName, help string) figure {
	return figure{Column: Column{Name: name, Type: TypeMoney, Help: help}, sum: sum, divisor: count, isMean: true}
}

func newShare(name string, sum, divisor sumName, help string) figure {
	return figure{Column: Column{Name: name, Type: TypeShare, Help: help}, sum: sum, divisor: divisor}
}

// newMeanShare returns a figure that divides a sum of decimals by a count.
func newMeanShare(name string, sum, count sumName, help string) figure {
	return figure{Column: Column{Name: name, Type: TypeShare, Help: help}, sum: sum, divisor: count, isMean: true}
}

func newScore(name string, sum, divisor sumName, help string) figure {
	return figure{Column: Column{Name: name, Type: TypeScore, Help: help}, sum: sum, divisor: divisor}
}

// newMeanScore returns a figure that divides a sum of decimals by a count.
func newMeanScore(name string, sum, count sumName, help string) figure {
	return figure{Column: Column{Name: name, Type: TypeScore, Help: help}, sum: sum, divisor: count, isMean: true}
}

// newComputed returns a figure whose cells come from [scan.computeRows].
func newComputed(name, columnType, help string) figure {
	return figure{Column: Column{Name: name, Type: columnType, Help: help}}
}

var measures = slices.Concat(tradeMeasures, customerMeasures, performanceMeasures,
	[]*measure{lift, offers, offerGroups, reviews})

// Measure describes a kind of report.
type Measure struct {
	Name       string   `json:"name"` // the measure's name
	Help       string   `json:"help"` // what the measure reports
	Role       string   `json:"role" doc:"the role that a token needs. A token that is limited to locations can use only measures with the dimension place"`
	Jobs       []string `json:"jobs,omitempty" doc:"job roles that are accepted instead of role"`
	Dimensions []string `json:"dimensions" doc:"the dimensions for grouping and filtering. A measure with day also accepts the from and to parameters"`
	DefaultBy  []string `json:"default_by"` // the dimensions that group the rows by default
	AlwaysBy   []string `json:"always_by" doc:"dimensions that are added to every request, because figures cannot be summed across them"`
	Figures    []Column `json:"figures" doc:"the columns that follow the dimension columns"`
	Limits     []string `json:"limits"` // the measure's limitations
	ForBrands  bool     `json:"for_brands" doc:"true if a token that is limited to brands may request the measure, for its own brands only"`
}

// HasPlaces reports whether the measure's rows can be limited to locations.
func (m *Measure) HasPlaces() bool { return slices.Contains(m.Dimensions, Dimensions[byPlace].Name) }

// ListMeasures describes the measures whose stages a plan of the shipped operators has.
func ListMeasures(plan *topology.Plan) (list []Measure) {
	for _, m := range measures {
		if plan.Stage(m.stage) != nil {
			list = append(list, Measure{Name: m.name, Help: m.help, Role: m.role, Jobs: m.jobs,
				Dimensions: nameDimensions(m.dimensions), DefaultBy: nameDimensions(m.usual), AlwaysBy: nameDimensions(m.always),
				Figures: m.listFigures(), Limits: m.listLimits(m.limits), ForBrands: m.forBrands})
		}
	}
	return list
}

func (m *measure) listFigures() (list []Column) {
	for _, f := range m.figures {
		list = append(list, f.Column)
	}
	return list
}

// listLimits puts how long the figures are kept before their other limits.
func (m *measure) listLimits(others []string) []string {
	if m.daysKept == 0 {
		return slices.Clone(others)
	}
	return append([]string{fmt.Sprintf("Figures are kept for %d days after they last changed.", m.daysKept)}, others...)
}
