package credit_test

import (
	"slices"
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/campaign"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/credits"
)

// pathsRig plays the homes of the buyer's identifier, whose messages may come in any order.
type pathsRig struct{ *operatortest.Network }

func newPathsRig(t *testing.T) pathsRig {
	n := operatortest.NewNetwork(storytest.BuildPlan(t, &credits.Feature{}), 1)
	n.Now = 20_000 * state.Day
	return pathsRig{n}
}

func (r pathsRig) tellPaths(at state.Time, change event.EarlierSalesChanged) {
	ins := r.Plan.Stage("identifier").Decl.Ins
	input := r.Plan.Input("identity.split") // borrowed, since only inputs can be delivered to
	input.Port = ins[slices.IndexFunc(ins, func(in *operators.InPort) bool { return in.Name == "customer.requested" })]
	input.Key = func(state.Visitable) string { return event.IdentifierKey(buyer[0]) }
	r.Tell(input.Type, &event.CustomerRequest{Time: at, Earlier: &change})
	r.Settle()
}

func (r pathsRig) addSale(number int64, at state.Time) {
	r.tellPaths(at, event.EarlierSalesChanged{Number: number, Added: &event.EarlierSale{Sale: "order:A", Time: at}})
}

func (r pathsRig) findTable(name string) (*state.Table, state.CellID) {
	stage := r.Plan.Stage(credits.StagePath)
	at := slices.IndexFunc(stage.Decl.Tables, func(t *state.Table) bool { return t.Name == name })
	return stage.Decl.Tables[at], state.CellID{Stage: stage.ID, Key: event.IdentifierKey(buyer[0])}
}

func TestOvertakenSaleIsRenewed(t *testing.T) {
	for number, want := range map[int64]bool{1: true, 3: false} {
		r := newPathsRig(t)
		r.tellPaths(r.Now, event.EarlierSalesChanged{Number: 2})
		r.Now += state.Second
		r.Settle()
		r.addSale(number, r.Now-state.Hour)
		table, cell := r.findTable("renewals")
		if got := r.Store.Cell(cell).Get(table, "").(*campaign.Renewal).Running.From != ""; got != want {
			t.Errorf("sale of change %d is renewed after change 2 = %t; want %t", number, got, want)
		}
	}
}

func TestSaleThatCrossesAnErasureIsNotKept(t *testing.T) {
	r := newPathsRig(t)
	table, cell := r.findTable("earlier_sales")
	r.addSale(1, r.Now-state.Hour)
	before := r.Store.Cell(cell).Count(table)
	r.Tell("subject.erased", &event.SubjectErased{Identifiers: buyer})
	r.Settle()
	r.addSale(2, r.Now-state.Minute)
	if after := r.Store.Cell(cell).Count(table); before != 1 || after != 0 {
		t.Errorf("%d sales are kept before the erasure, and %d after it; want 1 and 0", before, after)
	}
}
