package action

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Reasons of a suppressed action.
const (
	ReasonOpenCase = "open_case"     // service first
	ReasonOptedOut = "opted_out"     // he wants no automated decisions, or no profile
	ReasonConsent  = "no_consent"    // for marketing by this medium
	ReasonQuiet    = "quiet_hours"   // where he is
	ReasonCap      = "frequency_cap" // it is enough for these days
	ReasonCoolDown = "cool_down"     // he has just bought it
)

// stopped says why a candidate is not allowed, and by which cap; "" if it is.
func (m *moment) stopped(c *candidate) (reason, limit string) {
	if c.rule.Purpose == event.PurposeMarketing {
		switch {
		case len(m.person.Cases) > 0:
			return ReasonOpenCase, ""
		case m.said().optedOut():
			return ReasonOptedOut, ""
		case !m.consents(c):
			return ReasonConsent, ""
		}
	}
	if c.rule.To == event.ToCustomer && m.quiet() {
		return ReasonQuiet, ""
	}
	if limit := m.capped(c.rule); limit != "" {
		return ReasonCap, limit
	}
	return "", ""
}

// quiet says whether it is a time of day when nothing is sent.
func (m *moment) quiet() bool { return m.quietFor() > 0 }

// quietFor is how long he is left alone from now on. It ends as far into the first hour after
// the night as this is into its own: what comes up over a night is not sent all at once.
func (m *moment) quietFor() state.Time {
	from, begins := reference.ParseMinute(m.p.QuietFrom)
	until, ends := reference.ParseMinute(m.p.QuietUntil)
	if !begins || !ends || from == until {
		return 0
	}
	_, minute := m.clock()
	if !reference.MinuteBetween(minute, from, until) {
		return 0
	}
	const day = 24 * 60
	awake := state.Time((from-until+day)%day) * state.Minute
	if awake == 0 { // he never is
		return state.Day
	}
	return state.Time((until-minute+day)%day)*state.Minute + m.now%min(state.Hour, awake)
}

// capped is the first cap that is reached, or "".
func (m *moment) capped(r *policy.ActionRule) string {
	for i := range m.p.Caps {
		limit := &m.p.Caps[i]
		if !counts(limit, r.Action, r.Purpose == event.PurposeMarketing) {
			continue
		}
		contacts := live(m.head.Contacts, m.now)
		if len(contacts) >= MaxContacts {
			return limit.Cap
		}
		today, _ := m.clock()
		zone, n := m.zone(), int64(0)
		for j := range contacts {
			x := &contacts[j]
			if !counts(limit, x.Action, x.Marketing) {
				continue
			}
			if day, _ := m.zones.Clock(zone, x.Time); day > today-limit.Days {
				n++
			}
		}
		if n >= limit.Most {
			return limit.Cap
		}
	}
	return ""
}

// live are the contacts that a cap can still look back to.
func live(contacts []event.Contact, now state.Time) []event.Contact {
	for len(contacts) > 0 && contacts[0].Time <= now-ContactsKept {
		contacts = contacts[1:]
	}
	return contacts
}

// counts says whether a cap counts an action, and stops it.
func counts(limit *event.ContactCap, action string, marketing bool) bool {
	if len(limit.Actions) == 0 {
		return marketing
	}
	return slices.Contains(limit.Actions, action)
}

// approached records that he was approached. If there is no room, the oldest contact
// goes that no cap counts.
func (m *moment) approached(id string, r *policy.ActionRule) {
	contacts := slices.Clone(live(m.head.Contacts, m.now))
	if len(contacts) >= MaxContacts {
		i := slices.IndexFunc(contacts, func(x event.Contact) bool {
			return !slices.ContainsFunc(m.p.Caps, func(limit event.ContactCap) bool { return counts(&limit, x.Action, x.Marketing) })
		})
		if i < 0 {
			return // nothing that is counted is offered now, and this is not
		}
		contacts = slices.Delete(contacts, i, i+1)
	}
	m.head.Contacts = append(contacts, event.Contact{Alert: id, Action: r.Action, Marketing: r.Purpose == event.PurposeMarketing, Time: m.now})
}

// Purposes of a consent.
const (
	consentMarketing = "marketing"
	consentProfile   = "profiling"
	consentAutomated = "automated_decision"
)

// said is what a customer has said of being approached.
type said []event.Consent

// lastWord is what he has said last that holds for a purpose, medium and brand. What
// names none holds for all. Of two at the same time the refusal counts.
func (s said) lastWord(purpose, medium, brand string) (last *event.Consent) {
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

// optedOut says whether he wants no automated decisions, or no profile.
func (s said) optedOut() bool {
	return slices.ContainsFunc([]string{consentAutomated, consentProfile}, func(purpose string) bool {
		last := s.lastWord(purpose, "", "")
		return last != nil && !last.Granted
	})
}

func (s said) allows(medium, brand string) bool {
	last := s.lastWord(consentMarketing, medium, brand)
	return last != nil && last.Granted
}

// welcomes says whether he allows that somebody is told to approach him about a brand. An
// employee who talks to him needs his consent to marketing by any medium: what is said is
// of his profile, but nothing is sent.
func (s said) welcomes(to *event.Addressee, brand string) bool {
	if to.Role == "" { // it is himself
		return s.allows(to.Medium, brand)
	}
	return slices.ContainsFunc(s, func(x event.Consent) bool { return s.allows(x.Medium, brand) })
}

// said is what he has said, as far as it is known: under a former id only a part of it was, and
// he may have refused under this one what he had allowed there.
func (m *moment) said() said {
	if !isOf(m.person, m.r.Key()) {
		return nil
	}
	return m.person.Consents
}

// isOf says whether a portrait is of all that is known of a customer now.
func isOf(p *event.Portrait, customer string) bool { return p.Customer == "" || p.Customer == customer }

// consents says whether he allows to be approached so.
func (m *moment) consents(c *candidate) bool {
	brand := ""
	if c.item != nil {
		brand = m.o.brandOf(m.r, c.item.SKU, c.item.interest)
	}
	return m.said().welcomes(&c.to, brand)
}

// speaksOf says whether an SKU may be named beside others: not where he wants to hear
// nothing of its brand.
func (m *moment) speaksOf(c *candidate, sku string, x *event.Interest) bool {
	return c.rule.Purpose != event.PurposeMarketing || m.said().welcomes(&c.to, m.o.brandOf(m.r, sku, x))
}

// medium is the first by which he wants to hear of a brand, or else the first at all.
func (m *moment) medium(brand string) string {
	for _, medium := range m.person.Media {
		if m.said().allows(medium, brand) {
			return medium
		}
	}
	return m.person.Media[0]
}

// brandOf is the brand of an SKU, by what he did about it or else by the reference data.
func (o *Operator) brandOf(r operators.Reader, sku string, x *event.Interest) string {
	if x != nil && x.Brand != "" {
		return x.Brand
	}
	if p := o.Products.Get(r, sku); p != nil {
		return p.Brand
	}
	return ""
}
