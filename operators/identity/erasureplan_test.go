package identity

import (
	"slices"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

func TestPlanErasure(t *testing.T) {
	type named = []event.Standing
	of := func(key, customer string, types ...string) event.Standing {
		return event.Standing{Identifier: key, Customer: customer, Types: types}
	}
	contested := func(key, customer string, types ...string) event.Standing {
		return event.Standing{Identifier: key, Customer: customer, Types: types, IsContested: true}
	}
	unknown := func(key string) event.Standing { return event.Standing{Identifier: key} }
	shared := func(key string) event.Standing { return event.Standing{Identifier: key, Excluded: Shared} }
	erased := func(key string) event.Standing { return event.Standing{Identifier: key, Excluded: Erased} }
	bob, bobsEmail := of("account:bob", "bob", "account"), of("email:bob", "bob", "email")
	annsLaptop, annsPhone := of("cookie:1", "ann", "account"), of("phone:1", "ann", "account", "phone")
	both, onlyFirst := []string{"", ""}, []string{"", OtherCustomer}

	guards := NewGuards(policy.Default(policy.NameIdentity).Identity)
	for name, c := range map[string]struct {
		named named
		want  []string
	}{
		"unknown identifiers":      {named{unknown("email:1"), unknown("cookie:1")}, both},
		"only a device":            {named{annsLaptop}, []string{""}},
		"only a shared device":     {named{shared("cookie:1")}, []string{Shared}},
		"only the family's laptop": {named{contested("cookie:1", "ann", "account")}, []string{Contested}},
		"family laptop of another": {named{bob, contested("cookie:1", "ann", "account")}, []string{"", Contested}},
		"own family laptop":        {named{bob, contested("cookie:1", "bob", "account")}, both},
		"another's laptop":         {named{bob, annsLaptop}, onlyFirst},
		"anonymous cookie":         {named{bob, of("cookie:1", "visitor")}, both},
		"unlinked email":           {named{bob, of("email:1", "guest", "email")}, both},
		"unlinked loyalty card":    {named{bob, of("loyalty:1", "member", "loyalty")}, both},
		"two accounts":             {named{bob, of("account:2", "second", "account")}, both},
		"shared phone":             {named{bobsEmail, shared("phone:1")}, []string{"", Shared}},
		"shared email":             {named{annsPhone, shared("email:1")}, []string{"", Shared}},
		"phone of another account": {named{bob, annsPhone}, onlyFirst},
		"phone of another email":   {named{bobsEmail, of("phone:1", "ann", "email", "phone")}, onlyFirst},
		"misspelt account":         {named{unknown("account:bbo"), annsLaptop}, onlyFirst},
		"device beside shared":     {named{shared("phone:1"), annsLaptop}, []string{Shared, OtherCustomer}},
		"repeat with the laptop":   {named{erased("account:bob"), annsLaptop}, onlyFirst},
		"repeat with the phone":    {named{erased("email:bob"), annsPhone}, onlyFirst},
		"repeat with two cookies":  {named{erased("cookie:2"), annsLaptop}, onlyFirst},
		"returned, old spelling":   {named{erased("phone:2"), annsPhone}, both},

		"account of another cardholder": {
			named{of("loyalty:bob", "bob", "loyalty"), of("account:ann", "ann", "account", "loyalty")}, onlyFirst},
		"account of the same cardholder": {
			named{of("loyalty:b", "bob", "account", "loyalty"), of("account:b", "bob", "account", "loyalty")}, both},
		"second email of another account": {
			named{of("email:bob", "bob", "email"), contested("email:home", "ann", "account", "email")},
			[]string{"", Contested}},
		"visitor at a known laptop": {named{of("device:1", "visitor"), annsLaptop}, onlyFirst},
	} {
		named, want := slices.Clone(c.named), slices.Clone(c.want)
		for range 2 { // the order must not matter
			if got := guards.PlanErasure(named); !slices.Equal(got, want) {
				t.Errorf("%s: PlanErasure(%+v) = %q; want %q", name, named, got, want)
			}
			slices.Reverse(named)
			slices.Reverse(want)
		}
	}
}
