package retailapi

import (
	"reflect"
	"slices"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/internal/apitest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
)

var testEntries = newAccessTable(accessEntries)

// MaySend tells the external tests whether a brand may send events of a type.
func MaySend(payload state.Visitable) bool {
	a, _ := findAccess[eventAccess](testEntries, payload)
	return a.brand != nil
}

func buildRetailPlan(t *testing.T) *topology.Plan {
	t.Helper()
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

func newInput(topic, name string, v state.Visitable) *topology.Input {
	stream := operators.Stream{New: func() state.Visitable { return v }}
	return &topology.Input{Topic: topic, Type: name, Port: &operators.InPort{Stream: stream}}
}

func TestTypeWithoutEntryNeedsAllRights(t *testing.T) {
	p, all := newAccessPolicy(nil, nil), access.ListRoles()
	// A user's type, and a shipped type that has a location but no entry.
	for _, v := range []state.Visitable{&apitest.DepotQuestion{}, &event.Fact{Location: "here"}} {
		newValue := func() state.Visitable { return v }
		out := &operators.OutPort{Stream: operators.Stream{New: newValue}}
		for use, got := range map[string]access.Rule{
			"event":  p.FindEventRule(newInput("interactions", "coupon.redeemed", v)),
			"record": p.FindRecordRule(&topology.SinkLink{Topic: "alerts", Port: out}),
		} {
			if !reflect.DeepEqual(got, access.AllRightsOnly) {
				t.Errorf("rule of the %s %T = %+v; want all rights", use, v, got)
			}
		}
		if got := p.ListRecordOwners(v); got != nil {
			t.Errorf("ListRecordOwners(%T) = %v; want none", v, got)
		}
		for _, c := range []*access.Caller{
			{Name: "all", Roles: all},
			{Name: "fewer roles", Roles: all[1:]},
			{Name: "store", Roles: all, Locations: []string{"here"}},
			{Name: "brand", Roles: all, Brands: []string{"acme"}},
		} {
			ctx := access.WithCaller(t.Context(), c)
			_, errEvent := p.NewEventCheck(c)(ctx, &operators.Event{Payload: state.Nested{Value: v}})
			_, errList := p.NarrowList(ctx, &operators.List{NewItem: newValue}, &connectors.PageQuestion{})
			for use, err := range map[string]error{"event": errEvent, "list": errList, "answer": p.CheckOwner(ctx, "it", v)} {
				if (err == nil) != (c.Name == "all") {
					t.Errorf("%s %T for the token %q = %v; want only all rights admitted", use, v, c.Name, err)
				}
			}
		}
	}
}

func TestUsersPortWithShippedTypeGetsItsTopicsRule(t *testing.T) {
	for topic, want := range map[string]access.Rule{
		"interactions": access.Allow(access.ScopeOwn, access.RoleAct),
		"vouchers":     access.AllRightsOnly,
	} {
		got := newAccessPolicy(nil, nil).FindEventRule(newInput(topic, "voucher.used", &event.CouponRedeemed{}))
		if !reflect.DeepEqual(got, want) {
			t.Errorf("rule on the topic %s = %+v; want %+v", topic, got, want)
		}
	}
}

// Without an entry, a route would reject the roles that its documented rule admits.
func TestShippedLookupsAndListsHaveEntries(t *testing.T) {
	plan := buildRetailPlan(t)
	lookups, errLookups := httpapi.ListLookups(plan, Features()...)
	lists, errLists := httpapi.FindLists(plan)
	if errLookups != nil || errLists != nil {
		t.Fatal(errLookups, errLists)
	}
	var answers []state.Visitable
	for _, l := range lookups {
		answers = append(answers, l.NewAnswer())
	}
	for _, l := range lists {
		answers = append(answers, l.NewItem())
	}
	for _, v := range answers {
		if _, found := findAccess[answerAccess](testEntries, v); !found {
			t.Errorf("%T has no access entry; add one beside its route's rule", v)
		}
	}
}

// An entry that omits a customer's field grants too much, so the fields' names are a second check.
func TestEntriesCoverCustomerFields(t *testing.T) {
	hasField := func(v state.Visitable, name string) bool {
		fields := reflect.VisibleFields(reflect.TypeOf(v).Elem())
		return slices.ContainsFunc(fields, func(f reflect.StructField) bool { return f.Name == name })
	}
	plan := buildRetailPlan(t)
	for _, sink := range plan.Sinks {
		v := sink.Port.New()
		if a, found := findAccess[recordAccess](testEntries, v); found && hasField(v, "Customer") && !a.namesCustomer {
			t.Errorf("the entry of %T lacks namesCustomer", v)
		}
	}
	for _, in := range plan.Inputs {
		v := in.Port.New()
		a, found := findAccess[eventAccess](testEntries, v)
		if !found || a.brand == nil && a.owner == nil && !hasField(v, "Location") {
			continue // no limited token can send it
		}
		if hasField(v, "Customer") && a.links.identifiers == nil || hasField(v, "PaymentToken") && a.links.paymentToken == nil {
			t.Errorf("the entry of %T lacks links for its customer or its payment token", v)
		}
	}
}
