package service

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// OverviewQuestion asks for the supervisor's view, with a page of its agents.
type OverviewQuestion struct {
	Skill string `v:"skill" doc:"list only the agents with this skill"`
	From  string `v:"from" doc:"first agent to list: the previous page's next value"`
	Limit int64  `v:"limit" default:"50" minimum:"1" maximum:"1000" doc:"how many agents to list"`

	Free bool `v:"free" since:"feature.ContactTransfers" rare:"true" doc:"list only the agents who can take a further contact"`
}

// Overview is the supervisor's view.
type Overview struct {
	Enabled  bool  `v:"enabled"`   // whether service routing is enabled
	Waiting  int64 `v:"waiting"`   // the number of queued contacts
	Load     int64 `v:"load"`      // contacts that are with agents
	Capacity int64 `v:"capacity"`  // the total capacity of the available agents
	Handled  int64 `v:"handled"`   // the number of contacts that were assigned to agents
	Resolved int64 `v:"resolved"`  // the number of contacts that agents have resolved
	LedSales int64 `v:"led_sales"` // the orders and receipts within 24 hours after an agent served the customer
	Unserved int64 `v:"unserved"`  // ended unresolved, with neither agent nor robot

	RobotHandled  int64 `v:"robot_handled"`  // the number of contacts that the bot has handled
	RobotResolved int64 `v:"robot_resolved"` // the number of contacts that the bot has resolved

	Groups []GroupLine `v:"groups"` // the skill groups
	Agents []AgentLine `v:"agents"` // the agents
	Next   string      `v:"next"`   // the agent that the next page begins with

	GroupsLeftOut bool `v:"groups_left_out" since:"feature.SteppedScans" rare:"true"` // there are more than 1,000 skill groups
}

// GroupLine describes a skill group. An agent counts in each of their groups.
type GroupLine struct {
	Skill       string     `v:"skill"`           // empty: all agents, and the contacts that any of them may take
	Available   int64      `v:"available"`       // the number of available agents
	Load        int64      `v:"load"`            // the number of assigned contacts
	Capacity    int64      `v:"capacity"`        // the number of contacts that the agents can handle at once
	Waiting     int64      `v:"waiting"`         // the number of queued contacts
	LongestWait state.Time `v:"longest_wait_us"` // how long the oldest queued contact has waited
}

// AgentLine describes an agent in the overview.
type AgentLine struct {
	Agent    string `v:"agent"`
	Status   string `v:"status"`    // available, suspended or away
	Load     int64  `v:"load"`      // the number of contacts that are assigned to the agent
	Capacity int64  `v:"capacity"`  // the number of contacts that the agent can handle at once
	Handled  int64  `v:"handled"`   // the number of contacts that were assigned to the agent, including open ones
	Resolved int64  `v:"resolved"`  // the number of contacts that the agent has resolved
	LedSales int64  `v:"led_sales"` // the orders and receipts within 24 hours after the agent served the customer
}

// maxGroupLines bounds an overview, since contacts may name any skill.
//
// Limit (customers): Skill groups in the supervisor's view.
// Beyond (refusal): Further groups appear only in the totals, and the response has `groups_left_out`.
const maxGroupLines = 1_000

func (o *Desk) queryOverview(r operators.Reader, q *OverviewQuestion) (*Overview, error) {
	t, _ := o.totals.Get(r, "")
	v := &Overview{Enabled: policy.Service(r, o.Policies).Service.Enabled, Waiting: t.Waiting, Handled: t.Agents.Handled, Resolved: t.Agents.Resolved,
		LedSales: t.Agents.LedSales, Unserved: t.Unserved, RobotHandled: t.Robot.Handled, RobotResolved: t.Robot.Resolved}
	o.agents.Scan(r, "", func(_ string, a *Agent) bool {
		v.addAgent(a, q)
		return true
	})
	listed := 0
	o.groups.Scan(r, "", func(skill string, g *Group) bool {
		if line := v.findGroup(skill); line != nil && g.Waiting > 0 {
			line.Waiting, line.LongestWait = g.Waiting, r.LogTime()-o.readFirstTicket(r, skill, g).Since
		}
		listed++
		return listed <= maxGroupLines // one more, for which findGroup has no room
	})
	return v, nil
}

func (v *Overview) addAgent(a *Agent, q *OverviewQuestion) {
	available, capacity := int64(0), int64(0)
	if a.Available {
		available, capacity = 1, a.Capacity
	}
	v.Load, v.Capacity = v.Load+a.Load, v.Capacity+capacity
	groups := a.listGroups()
	for _, skill := range groups {
		if g := v.findGroup(skill); g != nil {
			g.Available, g.Load, g.Capacity = g.Available+available, g.Load+a.Load, g.Capacity+capacity
		}
	}
	switch {
	case a.Staff < q.From || !slices.Contains(groups, q.Skill) || q.Free && !a.isFree():
	case int64(len(v.Agents)) < q.Limit:
		v.Agents = append(v.Agents, AgentLine{a.Staff, a.describeStatus(), a.Load, a.Capacity, a.Results.Handled, a.Results.Resolved, a.Results.LedSales})
	case v.Next == "":
		v.Next = a.Staff
	}
}

// findGroup returns a group's line, which it adds if there is room.
func (v *Overview) findGroup(skill string) *GroupLine {
	i, found := slices.BinarySearchFunc(v.Groups, skill, func(g GroupLine, skill string) int { return cmp.Compare(g.Skill, skill) })
	if !found {
		if len(v.Groups) == maxGroupLines {
			v.GroupsLeftOut = true
			return nil
		}
		v.Groups = slices.Insert(v.Groups, i, GroupLine{Skill: skill})
	}
	return &v.Groups[i]
}

func (a *Agent) describeStatus() string {
	switch {
	case !a.Available:
		return "away"
	case a.Suspended:
		return "suspended"
	}
	return "available"
}

// AgentQuestion asks for one agent.
type AgentQuestion struct {
	ID string `v:"id"`
}

// AgentView describes an agent.
type AgentView struct {
	Agent    string        `v:"agent"`
	Status   string        `v:"status"`    // available, suspended or away
	Reason   string        `v:"reason"`    // the reason that the agent gave for the status
	Updated  state.Time    `v:"updated"`   // the event time of the latest status, even if it changed nothing
	Skills   []string      `v:"skills"`    // the agent's skills
	Load     int64         `v:"load"`      // the number of contacts that are assigned to the agent
	Capacity int64         `v:"capacity"`  // the number of contacts that the agent can handle at once
	Handled  int64         `v:"handled"`   // the number of contacts that were assigned to the agent, including open ones
	Resolved int64         `v:"resolved"`  // the number of contacts that the agent has resolved
	LedSales int64         `v:"led_sales"` // the orders and receipts within 24 hours after the agent served the customer
	Contacts []ContactLine `v:"contacts"`  // the oldest first

	Suspended bool `v:"suspended" since:"feature.ContactTransfers" rare:"true"` // also while they are away
}

// ContactLine is a contact that an agent has.
type ContactLine struct {
	Contact  string     `v:"contact"`
	Assigned state.Time `v:"assigned"` // when the contact was assigned
	Expires  state.Time `v:"expires"`  // when the contact times out
}

func (o *Desk) queryAgent(r operators.Reader, q *AgentQuestion) (*AgentView, error) {
	a := o.agents.Stored(r, q.ID)
	if a == nil {
		return nil, nil
	}
	v := &AgentView{Agent: a.Staff, Status: a.describeStatus(), Reason: a.Reason, Updated: a.Updated, Skills: a.Skills, Load: a.Load,
		Capacity: a.Capacity, Handled: a.Results.Handled, Resolved: a.Results.Resolved, LedSales: a.Results.LedSales}
	v.Suspended = a.Suspended && operators.LevelOf(r) >= feature.ContactTransfers
	for _, t := range o.listHeldTickets(r, a) {
		v.Contacts = append(v.Contacts, ContactLine{t.Ref.Contact, t.Since, t.Until})
	}
	return v, nil
}

func (o *Desk) queryTicket(r operators.Reader, q *Ref) (*Ticket, error) {
	return o.tickets.Stored(r, q.ticketRow()), nil
}

// CaseParties says where a case's contact is going on, and with whom.
type CaseParties struct {
	Location   string `v:"location"`
	Identifier string `v:"identifier"` // its key; empty if the contact is anonymous
}

func (o *Contacts) queryCase(r operators.Reader, _ *operators.NoQuestion) (*CaseParties, error) {
	contact := o.contacts.Stored(r, "")
	if contact == nil || contact.Live == nil {
		return nil, nil
	}
	return &CaseParties{Location: contact.Live.Fact.Location, Identifier: contact.Live.Identifier}, nil
}
