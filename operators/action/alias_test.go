package action_test

import (
	"fmt"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// A purchase takes back an offer at the end of a chain of aliases, in whatever order they heard
// of each other. Later ones find the aliases forgotten.
func TestAliasIsKeptWhileItHasOffers(t *testing.T) {
	const aliases = 3
	p := plan(t)
	for seed := range uint64(30) {
		n := operatortest.NewNetwork(p, seed)
		happen := func(customer, kind, id string) {
			n.Tell("action.asked", &event.ActionAsked{Causes: []string{id},
				Trigger: event.Fact{Kind: kind, Source: "s", ID: id, Time: n.Now - state.Minute, Until: n.Now},
				Portrait: event.Portrait{Customer: customer, Media: []string{"push"}, Last: n.Now,
					Consents: []event.Consent{{Purpose: "marketing", Granted: true, Time: 1}}}})
			n.Settle()
		}
		happen("c0", "visit.ended", "visit")
		for _, i := range n.Rand.Perm(aliases) {
			n.Tell("customer.succeeded", &event.CustomerSucceeded{Customer: fmt.Sprint("c", i+1), Former: fmt.Sprint("c", i), Version: int64(i + 1)})
			n.Settle()
		}
		for i := range aliases {
			happen("c3", "sale.completed", fmt.Sprint("sale", i))
		}
		withdrawn := false
		for _, r := range n.Records {
			e, ok := r.Payload.Value.(*event.ActionWithdrawn)
			withdrawn = withdrawn || ok && e.Customer == "c0"
		}
		if !withdrawn {
			t.Fatalf("seed %d: the offer under his first id was not taken back", seed)
		}
		stage := p.Stage("action")
		for _, table := range stage.Decl.Tables {
			if rows := n.Store.Cell(state.CellID{Stage: stage.ID, Key: "c3"}).Count(table); table.Name == "others" && rows > 0 {
				t.Fatalf("seed %d: he keeps %d aliases; want none", seed, rows)
			}
		}
	}
}
