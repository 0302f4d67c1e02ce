package order_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/customers"
)

// Level 6 joins the facts of a shipment's lines. Timelines, values and actions must not show it,
// whichever rules a shipment triggers.
func TestLevelsTellCustomersAlike(t *testing.T) {
	for name, rule := range map[string]event.ActionRule{
		"default":  {},
		"at once":  {On: []string{event.FactShipped, "customer.value"}, Once: event.OncePerTrigger},
		"by item":  {On: []string{event.FactShipped}, Once: event.OncePerItem, After: state.Day},
		"warranty": {On: []string{event.FactShipped}, Once: event.OncePerItem, After: state.Day, Warranty: true},
	} {
		t.Run(name, func(t *testing.T) {
			want := runShipments(t, rule, -1)
			for _, raiseAt := range []int{0, 9} {
				got := runShipments(t, rule, raiseAt)
				for i := range min(len(got), len(want)) {
					if got[i] != want[i] {
						t.Fatalf("raised at order %d: result %d differs:\n got %s\nwant %s", raiseAt, i, got[i], want[i])
					}
				}
				if len(got) != len(want) {
					t.Errorf("raised at order %d: %d results; want %d", raiseAt, len(got), len(want))
				}
			}
		})
	}
}

var buyers = []event.Identifier{{Type: "loyalty", Value: "1"}, {Type: "email", Value: "1"}}

const shippedSKUs = 200

// runShipments logs what two identifiers of one person get to see of their orders, from level 5 on.
func runShipments(t *testing.T, rule event.ActionRule, raiseAt int) []string {
	rig, err := operatortest.NewRigAt(5, 1, retailPlan(t), start)
	s := &randomShop{shopSize: shopSize{skus: shippedSKUs}, Rand: rand.New(rand.NewPCG(1, 7)), t: t, rig: rig}
	s.check(err)
	var offers []*operators.Record
	rig.Emitted = func(r *operators.Record) {
		if d := operatortest.DeadLetterOf(r); d != nil {
			t.Errorf("dead letter %+v", d)
		} else if strings.HasPrefix(r.Type, "action") || strings.HasPrefix(r.Type, "customer") {
			s.note(r.Type, r.ID, r.Payload.Value)
		}
		if r.Type == "action.offered" {
			offers = append(offers, r)
		}
	}
	s.openShop(rule)
	for n := range 24 {
		switch n {
		case raiseAt:
			s.check(rig.Raise(6))
		case 15:
			s.tellEvent("identity.linked", &event.IdentityLinked{Identifiers: buyers, Authenticated: true})
		}
		s.placeAndShip(fmt.Sprint("O", n), buyers[n%2], []int{1, 3, 40, 70, 9, 2, 260}[n%7])
		s.noteCustomer(buyers[n%2])
		_, err := rig.Step([]state.Time{0, state.Hour, 6 * state.Day}[n%3])
		s.check(err)
		for _, r := range offers[max(0, len(offers)-3):] {
			alert, err := rig.Query(customers.StageAction, "alert", r.Key, &action.AlertQuestion{ID: r.ID})
			s.check(err)
			s.note(alert)
		}
	}
	if len(offers) == 0 {
		t.Error("nothing was offered")
	}
	s.tellEvent("subject.erased", &event.SubjectErased{Identifiers: buyers})
	s.check(rig.Stored(func(row state.StoredRow) {
		if row.Cell.Stage == state.StageID(state.IDOf(customers.StageCustomer)) && strings.Contains(string(row.Value), event.FactShipped) {
			t.Errorf("row %q of %v has a shipment after the erasure", row.Row, row.Cell)
		}
	}))
	return s.log
}

// openShop stocks the SKUs, of which one has a name too long to be joined, and adds a rule to the default ones.
func (s *randomShop) openShop(rule event.ActionRule) {
	s.describePlace("shop")
	for n := range s.skus {
		p := &event.Product{SKU: fmt.Sprint("S", n), Brand: fmt.Sprint("B", n%3), Category: "C", WarrantyDays: int64(n % 4)}
		if n == 7 {
			p.Category = strings.Repeat("C", 450)
		}
		s.tellEvent("product", p)
		s.tellEvent("stock.counted", &event.StockCounted{SKU: p.SKU, Location: "shop", Pool: "online", Quantity: 1000})
	}
	if rule.On != nil {
		rule.Rule, rule.Action, rule.Purpose, rule.To = "thanks", "thank", event.PurposeService, event.ToCustomer
		rule.Valid, rule.Propensity, rule.Context, rule.Lever = state.Day, state.One/2, state.One, state.One
		p := *policy.Default(policy.NameActions).Actions
		p.Rules[len(p.Rules)-1] = rule // in place of the welcome, which earlier levels refuse
		s.tellEvent("policy.published", &event.PolicyPublished{Name: policy.NameActions, Actions: &p})
	}
}

// placeAndShip ships an order in two parts, at once or apart, and under one document or two.
func (s *randomShop) placeAndShip(number string, buyer event.Identifier, size int) {
	lines := make([]event.Line, size)
	for i := range lines {
		lines[i] = event.Line{SKU: s.pickSKU(), Quantity: 2}
	}
	o := newOrder(number, lines...)
	o.Customer = []event.Identifier{buyer}
	s.tellEvent("order.placed", o)
	part := slices.Clone(lines[:(size+1)/2])
	part[0].Quantity = 1
	s.tellEvent("order.shipped", &event.OrderShipped{Order: number, Document: "D1", Lines: part})
	_, err := s.rig.Step(state.Time(s.IntN(2)) * 20 * state.Minute)
	s.check(err)
	if size == 9 { // the shipment changes the customer's strategy
		p := *policy.Default(policy.NameValue).Value
		p.Strategies = []event.Strategy{{Strategy: strings.ToLower(number)}}
		s.tellEvent("policy.published", &event.PolicyPublished{Name: policy.NameValue, Value: &p})
	}
	s.tellEvent("order.shipped", &event.OrderShipped{Order: number, Document: fmt.Sprint("D", 1+s.IntN(2))})
}

func (s *randomShop) noteCustomer(buyer event.Identifier) {
	key := event.IdentifierKey(buyer)
	status, err := s.rig.Query(customers.StageIdentifier, "place", key, &operators.NoQuestion{})
	s.check(err)
	view, err := s.rig.Query(customers.StageCustomer, "customer", status.(*identity.Status).Home, &customer.Question{Identifier: key})
	s.check(err)
	s.note(view.(*customer.View).Profile)
	for _, f := range view.(*customer.View).Timeline {
		s.note(f)
	}
}
