package event

import "slices"

// TraitsPolicy says which coarse traits, such as an age band, a customer may have. See
// docs/reference/features/profiles.md#traits.
type TraitsPolicy struct {
	Enabled  bool            `v:"enabled"`  // whether traits are accepted and shown
	Declared []DeclaredTrait `v:"declared"` // up to 16 traits, and at least one if the policy is enabled
}

// DeclaredTrait is a trait with all values that it may have.
type DeclaredTrait struct {
	Trait  string   `v:"trait" privacy:"kept"`  // the trait's name: 1 to 40 characters from `a-z`, `0-9`, `-` and `_`
	Values []string `v:"values" privacy:"kept"` // the trait's 1 to 32 allowed values, in the same format as `trait`
}

// DefaultTraitsPolicy returns the built-in policy, which is switched off. Its lists must be empty,
// since a document that leaves a list out clears it.
func DefaultTraitsPolicy() *TraitsPolicy {
	return &TraitsPolicy{}
}

// FindTrait returns the declaration of a trait, or nil.
func (p *TraitsPolicy) FindTrait(name string) *DeclaredTrait {
	if i := slices.IndexFunc(p.Declared, func(d DeclaredTrait) bool { return d.Trait == name }); i >= 0 {
		return &p.Declared[i]
	}
	return nil
}
