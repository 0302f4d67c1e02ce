package event

import "slices"

// Purposes of a consent.
const (
	consentMarketing = "marketing"
	consentProfile   = "profiling"
	consentAutomated = "automated_decision"
)

// ConsentPurposes lists them.
var ConsentPurposes = []string{consentMarketing, consentProfile, consentAutomated}

// Consents are a customer's consents and refusals.
type Consents []Consent

// findLatest returns the latest entry that covers a purpose, medium and brand. Empty fields
// cover all, and at the same time a refusal wins.
func (s Consents) findLatest(purpose, medium, brand string) (last *Consent) {
	for i := range s {
		x := &s[i]
		if x.Purpose != "" && x.Purpose != purpose || x.Medium != "" && x.Medium != medium || x.Brand != "" && x.Brand != brand {
			continue
		}
		if last == nil || x.Time > last.Time || x.Time == last.Time && !x.Granted {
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
	return slices.ContainsFunc(s, func(x Consent) bool { return s.AllowsMarketing(x.Medium, brand) })
}

// AllowsSegment reports whether the customer may be put into a segment.
func (s Consents) AllowsSegment(d *Segment) bool {
	last := s.findLatest(d.Purpose, d.Medium, d.Brand)
	return (d.Purpose == "" || last != nil && last.Granted) && !s.OptedOut()
}
