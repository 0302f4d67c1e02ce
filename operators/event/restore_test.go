package event_test

import (
	"slices"
	"testing"

	"anabranch.dev/operators/event"
)

func TestSelectWithdrawnTraits(t *testing.T) {
	changes := []event.TraitChange{{Trait: "age_band", Value: "30s"}, {Trait: "diet", Withdrawn: true}}
	if got := (&event.TraitsChanged{Traits: changes[:1]}).SelectWithdrawals(); got != nil {
		t.Errorf("SelectWithdrawals of a value = %+v; want nil", got)
	}
	got := (&event.TraitsChanged{Traits: changes}).SelectWithdrawals().(*event.TraitsChanged)
	if !slices.Equal(got.Traits, changes[1:]) {
		t.Errorf("SelectWithdrawals = %+v; want %+v", got.Traits, changes[1:])
	}
}
