package service

import (
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Namesakes are the contacts of one name: a case, and one for each source that has used it as an event's id.
// Mostly there is one.
type Namesakes struct {
	Contacts []ContactView `v:"contacts"` // the case first
}

// ContactView describes a contact. Of one that has ended, only the first five fields are kept.
type ContactView struct {
	Source string     `v:"source"` // empty for a case
	State  string     `v:"state"`  // as in the list
	Agent  string     `v:"agent"`  // who has it, or with whom it has ended
	Heard  state.Time `v:"heard"`  // event time of the customer's newest message, or of the resolution
	IsLive bool       `v:"is_live"`

	Turn       int64      `v:"turn"` // of the desk's decision that was last published
	Expires    state.Time `v:"expires"`
	Identifier string     `v:"identifier"` // its key; empty if the contact is anonymous
	Kind       string     `v:"kind"`
	Medium     string     `v:"medium"`
	Skill      string     `v:"skill"`
	Order      string     `v:"order"`
	SKU        string     `v:"sku"`
}

func (o *Contacts) queryContact(r operators.Reader, _ *operators.NoQuestion) (*Namesakes, error) {
	found := &Namesakes{}
	o.contacts.Each(r, "", func(row string, c *Contact) {
		found.Contacts = append(found.Contacts, c.describe(row))
	})
	return found, nil
}

func (c *Contact) describe(row string) ContactView {
	l := c.Live
	if l == nil {
		ended := ContactView{State: c.describeState(), Heard: max(c.LastHeard, c.Resolved)}
		// LastAgent won't do: they may have passed it on to a queue.
		if c.Stint != nil && c.Stint.Details.Agent != Robot {
			ended.Agent = c.Stint.Details.Agent
		}
		return ended
	}
	return ContactView{Source: strings.TrimPrefix(row, sourcePrefix), State: c.describeState(), Agent: l.Agent, Heard: l.Heard, IsLive: true,
		Turn: l.Turn, Expires: l.Until, Identifier: l.Identifier,
		Kind: l.Fact.Reason, Medium: l.Fact.Medium, Skill: l.Skill, Order: l.Fact.Order, SKU: l.Fact.SKU}
}
