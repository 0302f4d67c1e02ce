package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// TraitsChanged ("traits.changed") sets or withdraws some traits of a person, and leaves the others.
type TraitsChanged struct {
	_ operators.Input `type:"traits.changed"`

	Identifiers []Identifier  `v:"identifiers" rules:"required"` // the person's identifiers
	Traits      []TraitChange `v:"traits" rules:"required"`      // each at most once
}

// TraitChange has either a value or is a withdrawal.
type TraitChange struct {
	Trait     string `v:"trait" privacy:"reason" rules:"lower"` // one that the policy declares, such as `age_band`; see docs/reference/features/profiles.md#traits
	Value     string `v:"value" privacy:"reason" rules:"lower"` // one of its declared values; required unless it is `withdrawn`
	Withdrawn bool   `v:"withdrawn"`                            // the person no longer has the trait
}

// Trait is the latest word on one trait of a person.
type Trait struct {
	Trait string     `v:"trait"`
	Value string     `v:"value"` // empty if it was withdrawn; a profile lists no such trait
	Time  state.Time `v:"time"`  // event time
}

// FactTraitsChanged is the trigger that follows [TraitsChanged]. It does not enter the timeline.
const FactTraitsChanged = "traits.changed"
