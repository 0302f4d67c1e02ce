package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// TraitsChanged ("traits.changed") sets or removes a person's traits. Unlisted traits are unchanged.
type TraitsChanged struct {
	_ operators.Input `type:"traits.changed"`

	Identifiers []Identifier  `v:"identifiers" rules:"required"` // the person's identifiers
	Traits      []TraitChange `v:"traits" rules:"required"`      // the traits to change, each listed at most once
}

// TraitChange has either a value or is a withdrawal.
type TraitChange struct {
	// A trait declared in the `traits` policy, such as `age_band`; see docs/reference/features/profiles.md#traits.
	Trait string `v:"trait" privacy:"reason" rules:"lower"`
	// One of the trait's declared values; required unless `withdrawn` is true.
	Value     string `v:"value" privacy:"reason" rules:"lower"`
	Withdrawn bool   `v:"withdrawn"` // true removes the trait from the person
}

// Trait is the latest word on one trait of a person.
type Trait struct {
	Trait string     `v:"trait"` // the trait's name
	Value string     `v:"value"` // empty if it was withdrawn; a profile lists no such trait
	Time  state.Time `v:"time"`  // event time
}

// FactTraitsChanged is the trigger that follows [TraitsChanged]. It does not enter the timeline.
const FactTraitsChanged = "traits.changed"
