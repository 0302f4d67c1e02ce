package service

import (
	"cmp"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// States of a contact in a list, besides waiting, robot and resolved.
const (
	contactAssigned   = "assigned"
	contactUnresolved = "unresolved"
)

// Lists implements [operators.Lister].
func (o *Contacts) Lists() []operators.List {
	return []operators.List{{
		Name: "contacts", Help: "Open service contacts, and ended contacts that have a case", Read: o.addContactItems,
		NewItem: func() state.Visitable { return new(ContactItem) },
		Filters: []operators.Filter{{Name: "state", Help: "contact state",
			Values: []string{reasonWaiting, ReasonRobot, contactAssigned, EndResolved, contactUnresolved}},
			{Name: "agent", Help: "current or last assigned agent"},
			{Name: "skill", Help: "requested skill"},
			{Name: "contact", Help: "exact contact id"}},
	}}
}

// ContactItem is a service contact in a list. Of one that has ended, only the first four fields are kept.
type ContactItem struct {
	Contact string     `v:"contact"`
	Time    state.Time `v:"time"`  // the time of the contact's newest event
	State   string     `v:"state"` // how far the contact has been handled
	Agent   string     `v:"agent"`
	Kind    string     `v:"kind"` // the kind of request
	Medium  string     `v:"medium"`
	Skill   string     `v:"skill"`
	Order   string     `v:"order"`

	Source string `v:"source" since:"feature.ContactTransfers" rare:"true"` // the source of the contact's event, if it has no case
}

func (o *Contacts) addContactItems(r operators.Reader, to operators.Listing) {
	o.contacts.Each(r, "", func(row string, c *Contact) {
		item := &ContactItem{Contact: r.Key(), Time: max(c.Resolved, c.LastAgent.Time), State: c.describeState(), Agent: c.LastAgent.Staff}
		if l := c.Live; l != nil {
			item.Time, item.Agent, item.Kind, item.Medium, item.Skill, item.Order = l.Heard, l.Agent, l.Fact.Reason, l.Fact.Medium, l.Skill, l.Fact.Order
		} else if row != "" {
			return
		}
		if operators.LevelOf(r) >= feature.ContactTransfers {
			item.Source = strings.TrimPrefix(row, sourcePrefix)
		}
		to.Add(r.Key()+strings.TrimPrefix(row, "source"), item.Time)
		to.Tag("state", item.State)
		to.Tag("agent", item.Agent)
		to.Tag("skill", item.Skill)
		to.Tag("contact", item.Contact)
		to.Show(item)
	})
}

func (c *Contact) describeState() string {
	switch {
	case c.Live == nil && c.Open:
		return contactUnresolved
	case c.Live == nil:
		return EndResolved
	case c.Live.Agent != "":
		return contactAssigned
	}
	return cmp.Or(c.Live.Reason, reasonWaiting)
}
