package report

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/topology"
)

// measure is one kind of report.
type measure struct {
	name, help string
	role       string // that a token needs
	stage      string // that is scanned
	dimensions []dimension
	usual      []dimension // if a question names none
	always     []dimension // across which its figures can't be summed
	figures    []figure
	limits     []string

	// begin returns the function that reads one key. r serves only for reading policies.
	begin func(s *scan, r operators.Reader) (readKey, error)
}

type readKey func(r operators.Reader) error

// figure is a column that shows one of a row's sums, or the quotient of two. Sums are numbered as [scan.add] takes them.
type figure struct {
	Column
	sum, divisor int
}

// sumOfBase numbers the sum that [scan.addToBase] adds to.
const sumOfBase = -1

func newCount(name string, sum int, help string) figure {
	return figure{Column: Column{Name: name, Type: TypeCount, Help: help}, sum: sum}
}

func newAmount(sum int, help string) figure {
	return figure{Column: Column{Name: "amount", Type: TypeMoney, Help: help}, sum: sum}
}

func newShare(name string, sum, divisor int, help string) figure {
	return figure{Column{Name: name, Type: TypeShare, Help: help}, sum, divisor}
}

// newComputed returns a figure whose cells come from [scan.computeRows].
func newComputed(name, columnType, help string) figure {
	return figure{Column: Column{Name: name, Type: columnType, Help: help}}
}

var measures = []*measure{
	anonymousOrders, conversion, salesByOrigin, salesByFulfiller, returns, feedback, unmetDemand, emptySearches,
	customers, customerStages, stageFlow, revisit, repurchase, penetration, segments, credits, points, scores, lift,
}

// Measure describes a kind of report.
type Measure struct {
	Name       string   `json:"name"`
	Help       string   `json:"help"`
	Role       string   `json:"role" doc:"that a token needs. One that is limited to locations also needs the dimension place"`
	Dimensions []string `json:"dimensions" doc:"that it can be grouped and filtered by. With day it takes from and to"`
	DefaultBy  []string `json:"default_by"`
	AlwaysBy   []string `json:"always_by" doc:"added to every question, since its figures can't be summed across them"`
	Figures    []Column `json:"figures" doc:"its columns after those of the dimensions"`
	Limits     []string `json:"limits"`
}

// HasPlaces reports whether the measure's rows can be limited to locations.
func (m *Measure) HasPlaces() bool { return slices.Contains(m.Dimensions, Dimensions[byPlace].Name) }

// ListMeasures describes the measures whose stages a plan of the shipped operators has.
func ListMeasures(plan *topology.Plan) (list []Measure) {
	for _, m := range measures {
		if plan.Stage(m.stage) != nil {
			list = append(list, Measure{m.name, m.help, m.role, nameDimensions(m.dimensions), nameDimensions(m.usual), nameDimensions(m.always), m.listFigures(), m.limits})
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
