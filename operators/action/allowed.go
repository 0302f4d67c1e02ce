package action

import (
	"slices"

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
