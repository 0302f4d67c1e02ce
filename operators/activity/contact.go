package activity

import (
	"cmp"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// This file passes service contacts on to package service. An identifier lists its contacts, and sends
// its erasure after them on the same lane.

const (
	// Limit (customers): Service contacts per customer identifier within the longest contact timeout.
	// Beyond (forgets named_contacts): Further contacts are routed as anonymous.
	maxContacts     = 1_000
	contactListTime = event.MaxContactTimeout + state.Hour
)

// routeContact sends a contact to be routed. It is not named if it is anonymous, or from before an erasure.
// An identifier with more than maxContacts is no person's, so these go without it too.
func (o *Interactions) routeContact(c operators.Context, e *event.ServiceContacted, f event.Fact, named bool) {
	f.Kind, f.Time, f.Source, f.ID = event.FactServiceContacted, c.EventTime(), c.Cause().Source, c.Cause().ID
	name, opened := cmp.Or(e.Case, f.ID), &event.ContactOpened{Fact: f, Skill: e.Skill, Person: e.Person}
	named = named && identity.CanStore(e.Customer)
	if named && (o.contacts.Count(c) < maxContacts || o.contacts.Stored(c, name) != nil) {
		opened.Identifiers = identity.StrongestFirst(e.Customer)
		o.contacts.Set(c, name, CaseRef{Time: f.Time})
	} else if named {
		operators.CountForgotten(c, "named_contacts", 1)
	}
	o.OpenContact.Emit(c, name, opened)
}

func (o *Interactions) recordDedication(c operators.Context, e *event.AgentDedicated) error {
	o.emitFact(c, event.FactAgentDedicated, e.Customer, event.Fact{Staff: e.Staff})
	if !policy.Service(c, o.Policies).Service.Enabled {
		o.Off.Report(c, policy.SwitchService, "agent.dedicated")
	}
	return nil
}

// resolveContact passes a resolution on once routing has been published. Contacts that were
// routed before it was switched off again still have agents to free.
func (o *Cases) resolveContact(c operators.Context, e *event.ServiceResolved) {
	if o.Policies.Get(c, policy.NameService) == nil {
		return
	}
	resolved := &event.ServiceResolved{Case: e.Case}
	if c.Level() >= feature.ServiceReports {
		resolved.Staff = e.Staff
	}
	o.ResolveContact.Emit(c, c.Key(), resolved)
}

// reportRating passes on a score for a case or an employee, without its customer. One without a case goes to a key
// that no contact has.
func (o *Interactions) reportRating(c operators.Context, e *event.FeedbackGiven) {
	if e.Score > 0 && (e.Case != "" || e.Staff != "") {
		o.Rated.Emit(c, cmp.Or(e.Case, "staff/"+e.Staff),
			&event.FeedbackGiven{Case: e.Case, Staff: e.Staff, Channel: e.Channel, Location: e.Location, Score: e.Score})
	}
}
