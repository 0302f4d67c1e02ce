package identity

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

// Codes of traits that are refused.
const (
	// Dead letter: A `traits.changed` arrived while the `traits` policy was disabled. See
	// docs/reference/features/profiles.md#traits.
	// Remedy: Publish the policy, then redrive.
	CodeTraitsOff = "traits_off"
	// Dead letter: The `traits` policy does not declare the trait.
	// Remedy: Fix the sender, or declare it and redrive.
	CodeTraitUnknown = "trait_unknown"
	// Dead letter: The `traits` policy does not declare the value. Free text is not accepted.
	// Remedy: Fix the sender, or declare it and redrive.
	CodeTraitValue = "trait_value_unknown"
	// Dead letter: The event lists a trait twice, or both withdraws and sets it.
	// Remedy: Fix the sender.
	CodeTraitInvalid = "trait_invalid"
)

// recordTraits gives traits to the event's subject.
func (o *Operator) recordTraits(c operators.Context, e *event.TraitsChanged) error {
	if err := validateIdentifiers(e.Identifiers, 1); err != nil {
		return o.refuseEvent(c, e.Identifiers, err)
	}
	if err := checkTraits(e.Traits, policy.Traits(c, o.Policies).Traits); err != nil {
		return o.refuseEvent(c, e.Identifiers, err)
	}
	traits := make([]event.Trait, len(e.Traits))
	for i, t := range e.Traits {
		traits[i] = event.Trait{Trait: t.Trait, Value: t.Value, Time: c.EventTime()}
	}
	tx, cause := o.beginTxn(c), c.Cause()
	sendSubjectRecipient(tx, e.Identifiers, c.EventTime())
	tx.linkCooccurring(e.Identifiers, c.EventTime(), cause.Source, cause.ID)
	withdrawn := slices.DeleteFunc(slices.Clone(traits), func(t event.Trait) bool { return t.Value != "" })
	if c.Level() < feature.Subjects {
		tx.recordLegacyTraits(e.Identifiers, traits, withdrawn)
		return tx.finishCall()
	}
	candidates, route := tx.guards.listCandidates(e.Identifiers), &event.SubjectRoute{Brand: findBrand(e.Identifiers)}
	tx.offerToCandidates(&event.MemberUpdated{Traits: traits, Route: route}, candidates)
	if len(withdrawn) > 0 && len(candidates) > 1 { // a withdrawal must hold even if they are not linked
		tx.sendToEach(candidates, event.RouteCopy, event.MemberUpdated{Traits: withdrawn})
	}
	return tx.finishCall()
}

// checkTraits refuses what the policy does not declare. A refusal quotes only the policy, since what was sent may
// be something that must not be known of a person.
func checkTraits(changes []event.TraitChange, p *event.TraitsPolicy) error {
	switch {
	case !p.Enabled:
		return operators.Rejectf(CodeTraitsOff,
			"customer traits are disabled; publish the traits policy with enabled: true")
	case len(changes) == 0:
		return operators.Rejectf(CodeTraitInvalid, "traits is empty; list at least one trait")
	}
	for i, t := range changes {
		switch declared := p.FindTrait(t.Trait); {
		case declared == nil:
			return operators.Rejectf(CodeTraitUnknown,
				"traits[%d].trait: the traits policy does not declare this trait; "+
					"correct the name, or declare the trait", i)
		case slices.ContainsFunc(changes[:i], func(x event.TraitChange) bool { return x.Trait == t.Trait }):
			return operators.Rejectf(CodeTraitInvalid, "traits[%d]: %s is there twice", i, operators.Public(t.Trait))
		case t.Withdrawn && t.Value != "":
			return operators.Rejectf(CodeTraitInvalid, "traits[%d]: %s is withdrawn, and also has a value", i, operators.Public(t.Trait))
		case !t.Withdrawn && !slices.Contains(declared.Values, t.Value):
			return operators.Rejectf(CodeTraitValue,
				"traits[%d].value: the traits policy does not declare this value for %s; correct or declare the value",
				i, operators.Public(t.Trait))
		}
	}
	return nil
}
