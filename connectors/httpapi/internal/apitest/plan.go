package apitest

import (
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// NewPlan returns a plan that takes in and emits some shipped events, but has none of the shipped operators.
// Its stage depot has the query ledger, whose lookup is /v1/ledgers/{depot}. Its stage hub has none.
func NewPlan(t *testing.T) *topology.Plan {
	t.Helper()
	b := topology.New("depots")
	topology.Attach(b, "depot", depot{})
	topology.Attach(b, "hub", hub{})
	plan, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// depot and hub only declare ports: a [Cluster] answers in their place.
type (
	depot struct{}
	hub   struct{}
)

// Declare implements [operators.Operator].
func (depot) Declare(d *operators.Declaration) {
	counted := operators.On(d, "stock.counted", func(operators.Context, *event.StockCounted) error { return nil })
	counted.Source = &operators.Source{Topic: "stock", Key: func(v state.Visitable) string { return v.(*event.StockCounted).SKU }}
	operators.Emits[event.StockLevel](d, "stock.level").Sink = &operators.Sink{Topic: "stock-levels"}
	ledger := operators.Answers(d, "ledger", func(_ operators.Reader, q *DepotQuestion) (*DepotQuestion, error) { return q, nil })
	ledger.Lookup = &operators.Lookup{Route: "/v1/ledgers/{depot}", Help: "The ledger of a depot"}
}

// Declare implements [operators.Operator].
func (hub) Declare(d *operators.Declaration) {
	placed := operators.On(d, "order.placed", func(operators.Context, *event.OrderPlaced) error { return nil })
	placed.Source = &operators.Source{Topic: "sales", Key: func(v state.Visitable) string { return v.(*event.OrderPlaced).Order }}
	operators.Emits[event.AllocationDecided](d, "allocation.decided").Sink = &operators.Sink{Topic: "allocations"}
	operators.Emits[event.AllocationDecided](d, "allocation.failed").Sink = &operators.Sink{Topic: "allocations"}
}

// DepotQuestion has a field of every type that can be a parameter.
type DepotQuestion struct {
	Carrier string        `v:"carrier" enum:"post,courier" doc:"only this carrier's"`
	Late    bool          `v:"late" default:"true"`
	Limit   int64         `v:"limit" default:"10" minimum:"1" maximum:"50"`
	Floor   int64         `v:"floor" enum:"1,2"`
	Serial  uint64        `v:"serial"`
	Weight  state.Decimal `v:"min_weight" minimum:"0"`
	Since   state.Time    `v:"since"`
	Waited  state.Time    `v:"waited_us"`
	Routes  []string      `v:"routes" hidden:"true"`
}

// Visit implements [state.Visitable].
func (q *DepotQuestion) Visit(v state.Visitor) {
	v.String("carrier", &q.Carrier)
	v.Bool("late", &q.Late)
	v.Int("limit", &q.Limit)
	v.Int("floor", &q.Floor)
	v.Uint("serial", &q.Serial)
	v.Decimal("min_weight", &q.Weight)
	v.Time("since", &q.Since)
	v.Time("waited_us", &q.Waited)
	state.VisitStrings(v, "routes", &q.Routes)
}

// DeclareLookup adds a lookup to a stage of the plan. It can be asked only if it replaces one of the stage's queries.
func DeclareLookup(plan *topology.Plan, stage, name, route string, question func() state.Visitable) {
	q := &operators.QueryPort{Stage: stage, Name: name, NewQuestion: question, NewAnswer: NewDepotQuestion,
		Lookup: &operators.Lookup{Route: route, Help: "The parcels that wait in a depot"}}
	if declared := plan.Query(stage, name); declared != nil {
		*declared = *q
		return
	}
	declaration := plan.Stage(stage).Decl
	declaration.Queries = append(declaration.Queries, q)
}

// NewDepotQuestion returns an empty [DepotQuestion].
func NewDepotQuestion() state.Visitable { return new(DepotQuestion) }
