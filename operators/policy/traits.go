package policy

import (
	"cmp"
	"fmt"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// NameTraits names the policy that says which traits a customer may have.
const NameTraits = "traits"

var builtInTraits = Default(NameTraits)

// Traits returns the traits policy in force. It must not be modified.
func Traits(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.Policy {
	return cmp.Or(policies.Get(r, NameTraits), builtInTraits)
}

// Limits that keep traits coarse.
const (
	// Limit (policies): Declared traits.
	// Beyond (refusal): The policy is rejected with `policy_invalid`.
	MaxTraits = 16
	// Limit (policies): Values of one trait.
	// Beyond (refusal): The policy is rejected with `policy_invalid`.
	maxTraitValues = 32
)

func (k *checker) checkTraits(p *event.TraitsPolicy) {
	if n := len(p.Declared); n > MaxTraits || n == 0 && p.Enabled {
		k.faultf("declared: %d traits, but must have 1 to %d", n, MaxTraits)
		return
	}
	var names []string
	for i, d := range p.Declared {
		field := fmt.Sprintf("declared[%d]", i)
		names = k.checkTraitWord(field+".trait", d.Trait, names)
		if n := len(d.Values); n == 0 || n > maxTraitValues {
			k.faultf("%s.values: %d entries, but must have 1 to %d", field, n, maxTraitValues)
			continue
		}
		var values []string
		for _, value := range d.Values {
			values = k.checkTraitWord(field+".values", value, values)
		}
	}
}

// checkTraitWord accepts only what survives the decoder, which drops free text from an event. It refuses the
// colon too, because conditions put that between a trait and its value.
func (k *checker) checkTraitWord(field, word string, words []string) []string {
	isForeign := func(r rune) bool { return !strings.ContainsRune("abcdefghijklmnopqrstuvwxyz0123456789-_", r) }
	if word == "" || len(word) > maxName || strings.ContainsFunc(word, isForeign) {
		k.faultf("%s: %q is not 1 to %d characters from a-z, 0-9, - and _", field, word, maxName)
		return words
	}
	return k.checkUniqueName(field, word, words)
}
