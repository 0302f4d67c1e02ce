package event

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/vocabulary"
)

// Purposes of a consent.
const (
	consentMarketing = "marketing"
	consentProfile   = "profiling"
	consentAutomated = "automated_decision"
)

// ConsentPurposes lists them.
var ConsentPurposes = []string{consentMarketing, consentProfile, consentAutomated}

// Consents are a customer's consents and refusals, as a feature level reads them.
//
// Release 0.3.0 stored them as they were spelt, and copies of them wait in reminders. So they are not
// rewritten, but compared regardless of their spelling wherever they are read.
type Consents struct {
	list  []Consent
	level uint8
}

// ConsentsAt returns the consents of a profile at a feature level.
func ConsentsAt(level uint8, list []Consent) Consents { return Consents{list, level} }

// Overrides reports whether a consent replaces another: the later wins, and at the same time the refusal.
func (x *Consent) Overrides(other *Consent) bool {
	return x.Time > other.Time || x.Time == other.Time && !x.Granted
}

// AlignSpellings returns the entries, each with the latest decision among all spellings of its purpose, medium and brand.
// So a program that looks for its own spelling finds it, and finds no consent that another spelling has withdrawn.
func (s Consents) AlignSpellings() []Consent {
	if s.level < feature.Spellings {
		return s.list
	}
	latest := map[[3]string]Consent{}
	for _, x := range s.list {
		if other, isKnown := latest[x.foldScopes()]; !isKnown || x.Overrides(&other) {
			latest[x.foldScopes()] = x
		}
	}
	aligned := slices.Clone(s.list)
	for i := range aligned {
		decision := latest[aligned[i].foldScopes()]
		aligned[i].Granted, aligned[i].Time = decision.Granted, decision.Time
	}
	return aligned
}

func (x *Consent) foldScopes() [3]string {
	return [3]string{foldScope(x.Purpose), foldScope(x.Medium), foldScope(x.Brand)}
}

// foldScope keeps a mere dash apart from an empty field, as covers does.
func foldScope(value string) string { return cmp.Or(vocabulary.Fold(value), value) }

// covers reports whether the purpose, medium or brand that an entry states applies to the one that is asked about.
func (s Consents) covers(x *Consent, stated, asked string) bool {
	switch {
	case stated == "" || stated == asked:
		return true
	case s.level < feature.Spellings:
		return false
	case !x.Granted && IsWildcard(stated): // it is enough to withdraw, but too vague to allow
		return true
	}
	return asked != "" && vocabulary.Equal(stated, asked)
}

// wildcards has the empty word because a mere dash spells it.
var wildcards = []string{"", "*", "all", "any"}

// IsWildcard reports whether a withdrawal's purpose, medium or brand stands for all of them.
func IsWildcard(value string) bool { return vocabulary.Index(wildcards, value) >= 0 }

// findLatest returns the latest entry that covers a purpose, medium and brand. Empty fields
// cover all, and at the same time a refusal wins.
func (s Consents) findLatest(purpose, medium, brand string) (last *Consent) {
	for i := range s.list {
		x := &s.list[i]
		if !s.covers(x, x.Purpose, purpose) || !s.covers(x, x.Medium, medium) || !s.covers(x, x.Brand, brand) {
			continue
		}
		if last == nil || x.Overrides(last) {
			last = x
		}
	}
	return last
}

// OptedOut reports whether the customer refuses automated decisions or profiling.
func (s Consents) OptedOut() bool {
	return slices.ContainsFunc([]string{consentAutomated, consentProfile}, func(purpose string) bool {
		last := s.findLatest(purpose, "", "")
		return last != nil && !last.Granted
	})
}

// AllowsMarketing reports whether the customer may be sent marketing for a brand by a medium.
func (s Consents) AllowsMarketing(medium, brand string) bool {
	last := s.findLatest(consentMarketing, medium, brand)
	return last != nil && last.Granted
}

// AllowsContact reports whether marketing for a brand may go to an addressee. An employee
// needs consent for any one medium: the profile is used, but nothing is sent.
func (s Consents) AllowsContact(to *Addressee, brand string) bool {
	if to.Role == "" { // the customer
		return s.AllowsMarketing(to.Medium, brand)
	}
	return slices.ContainsFunc(s.list, func(x Consent) bool { return s.AllowsMarketing(x.Medium, brand) })
}

// AllowsSegment reports whether the customer may be put into a segment.
func (s Consents) AllowsSegment(d *Segment) bool {
	last := s.findLatest(d.Purpose, d.Medium, d.Brand)
	return (d.Purpose == "" || last != nil && last.Granted) && !s.OptedOut()
}
