package event

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/feature"
	"anabranch.dev/internal/vocabulary"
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

// MergeSpellings returns the entry in force for each purpose, medium and brand, with the known words in their usual spelling.
func (s Consents) MergeSpellings() (merged []Consent) {
	if s.level < feature.Spellings {
		return s.list
	}
	positions := map[[3]string]int{}
	for _, x := range s.list {
		x.Purpose, _ = vocabulary.Find(ConsentPurposes, x.Purpose)
		x.Medium, _ = vocabulary.Find(ContactMedia, x.Medium)
		scope := [3]string{foldScope(x.Purpose), foldScope(x.Medium), foldScope(x.Brand)}
		if i, isKnown := positions[scope]; !isKnown {
			positions[scope] = len(merged)
			merged = append(merged, x)
		} else if x.Overrides(&merged[i]) {
			merged[i] = x
		}
	}
	return merged
}

// foldScope keeps a mere dash apart from an empty field, as covers does.
func foldScope(value string) string { return cmp.Or(vocabulary.Fold(value), value) }

// covers reports whether the purpose, medium or brand that an entry states applies to the one that is asked about.
func (s Consents) covers(x *Consent, stated, asked string) bool {
	switch {
	case stated == "" || stated == asked:
		return true
	case IsSameWord(s.level, stated, ""): // a dash for "any" is enough to withdraw, but not to allow
		return !x.Granted
	}
	return IsSameWord(s.level, stated, asked)
}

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
