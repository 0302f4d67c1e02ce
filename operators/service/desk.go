package service

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Desk holds all agents and queues under [event.DeskKey].
//
// Invariants: an agent's load is the number of their tickets. An agent who is free is indexed under each of
// their skills and under anySkill, and none of those queues has a ticket.
type Desk struct {
	Status    operators.In[event.AgentStatus] `call:"updateAgent" topic:"interactions" key:"deskKeyOf(e)" since:"feature.ServiceRouting"`
	Requested operators.In[RouteRequested]    `name:"route.requested" call:"routeContact" since:"feature.ServiceRouting"`
	Released  operators.In[Released]          `name:"contact.released" call:"releaseContact" since:"feature.ServiceRouting"`
	Led       operators.In[event.SaleLed]     `name:"sale.led" call:"countSale" since:"feature.ServiceRouting"`

	Transferred operators.In[event.ServiceTransferred] `call:"transferContact" topic:"interactions" key:"deskKeyOf(e)" since:"feature.ContactTransfers"`

	Routed operators.Out[Routed] `name:"contact.routed"` // to the contact
	Off    policy.OffReporter    `opts:"part"`

	Policies operators.Broadcast[event.Policy] `name:"policies"`

	Overview operators.Query[OverviewQuestion, Overview] `name:"service" call:"queryOverview" route:"/v1/service" key:"event.DeskKey" help:"The supervisor's view of queues and agents"`
	Agent    operators.Query[AgentQuestion, AgentView]   `name:"agent" call:"queryAgent" route:"/v1/agents/{id}" key:"event.DeskKey" help:"A service agent's status, contacts and results"`

	ticketQuery operators.Query[Ref, Ticket] `name:"ticket" call:"queryTicket"`

	totals  operators.Table[Totals] `name:"totals" rows:"1"`
	agents  operators.Table[Agent]  `name:"agents" rows:"maxAgents"`                                  // row: the agent
	groups  operators.Table[Group]  `name:"groups" rows:"maxTickets"`                                 // row: the skill
	tickets operators.Table[Ticket] `name:"tickets" rows:"maxTickets"`                                // row: see [Ref.ticketRow]
	free    operators.Table[Link]   `name:"free" rows:"maxAgents*(event.MaxSkillGroups+1)"`           // to an agent; row: see [Agent.freeRow]
	queues  operators.Table[Link]   `name:"queues" rows:"event.MaxWaitingLimit*event.MaxSkillGroups"` // to a ticket; row: skill, turn
	held    operators.Table[Link]   `name:"held" rows:"maxTickets"`                                   // to a ticket; row: agent, turn
	robot   operators.Table[Ref]    `name:"robot" lifetime:"event.MaxContactTimeout+ticketGrace"`     // row: as in tickets

	forgetTimer operators.Timer `name:"forget" call:"forgetAgent"` // id: the agent
}

const (
	// Limit (customers): Service agents.
	// Beyond (refusal): The status of a further agent is rejected with `agent_invalid`.
	maxAgents = 20_000
	// No limit: the queues and the agents can hold no more.
	maxTickets = event.MaxWaitingLimit + maxAgents*event.MaxAgentCapacity
	maxSkill   = 100 // bytes
	// agentMemory is for how long an agent who is not available keeps their results.
	agentMemory = 92 * state.Day
	// ticketGrace is how long after its expiry a ticket is taken to have lost its release.
	ticketGrace = state.Hour
	// anySkill names the group of all agents.
	anySkill = ""
)

func deskKeyOf(state.Visitable) string { return event.DeskKey }

// CodeAgentInvalid rejects a status that is beyond the limits of an agent.
//
// Dead letter: An `agent.status` exceeds the limit on skills, capacity or agents, or has a skill that is empty or over
// 100 bytes. Or the event is a partial update that lists an unknown field in `keep`, or that predates the agent's
// current status. See docs/reference/limits.md#customers-and-service.
// Remedy: Fix the sender.
const CodeAgentInvalid = "agent_invalid"

// Agent is an agent's latest status, load and results.
type Agent struct {
	Staff     string     `v:"staff"`
	Available bool       `v:"available"`
	Suspended bool       `v:"suspended"`
	Capacity  int64      `v:"capacity"`
	Skills    []string   `v:"skills"`
	Reason    string     `v:"reason"`
	Updated   state.Time `v:"updated"` // event time of the status
	Load      int64      `v:"load"`
	Turn      int64      `v:"turn"` // of the last assignment
	Results   Results    `v:"results"`
	LastSale  string     `v:"last_sale"`
}

// Results are running totals.
type Results struct {
	Handled  int64 `v:"handled"` // contacts that were assigned
	Resolved int64 `v:"resolved"`
	LedSales int64 `v:"led_sales"`
}

// Totals counts over all agents.
type Totals struct {
	Turn     int64   `v:"turn"` // numbers the desk's decisions
	Waiting  int64   `v:"waiting"`
	Agents   Results `v:"agents"`
	Robot    Results `v:"robot"`
	Unserved int64   `v:"unserved"` // contacts that ended unresolved, with neither agent nor robot
}

// Group counts the tickets of a skill. A group without any has no row.
type Group struct {
	Waiting int64 `v:"waiting"`
	Active  int64 `v:"active"` // with agents who were chosen from this group
	// Head is a turn before which nothing waits. A search from the queue's start would step over all the
	// deleted rows that the disk still has.
	Head int64 `v:"head"`
}

// Ticket is a contact that is with an agent, or else waits in some queues.
type Ticket struct {
	Ref    Ref        `v:"ref"`
	Turn   int64      `v:"turn"` // of the decision that put it there
	Agent  string     `v:"agent"`
	Skills []string   `v:"skills"` // the groups that count it
	Since  state.Time `v:"since"`
	Until  state.Time `v:"until"`

	EarlierWait state.Time `v:"earlier_wait_us" since:"feature.ContactTransfers" rare:"true"` // in the queues from which it was transferred
}

// Link is a row of an index.
type Link struct {
	Row string `v:"row"`
}

func (a *Agent) hasRoom() bool { return a.Available && a.Load < a.Capacity }
func (a *Agent) isFree() bool  { return a.hasRoom() && !a.Suspended }

// listGroups returns the groups that the agent serves.
func (a *Agent) listGroups() []string { return append([]string{anySkill}, a.Skills...) }

// freeRow sorts a group's agents by the share of their capacity that is in use, and then by how long
// ago they last got a contact.
func (a *Agent) freeRow(skill string) string {
	share := uint64(a.Load) << 32 / uint64(a.Capacity)
	return operators.RowKey(skill, operators.RowNumber(share), operators.RowNumber(uint64(a.Turn)), a.Staff)
}

// updateAgent takes an agent's status. It is stored while
// routing is off too, so that agents can sign in before it begins.
func (o *Desk) updateAgent(c operators.Context, e *event.AgentStatus) error {
	a, known := o.agents.Get(c, e.Staff)
	e, err := completeStatus(*e, &a)
	if err != nil {
		return err
	}
	skills := slices.Compact(slices.Sorted(slices.Values(e.Skills)))
	switch {
	case e.Capacity > event.MaxAgentCapacity:
		return operators.Rejectf(CodeAgentInvalid, "capacity %d, at most %d", e.Capacity, event.MaxAgentCapacity)
	case len(skills) > event.MaxSkillGroups:
		return operators.Rejectf(CodeAgentInvalid, "%d skills, at most %d", len(skills), event.MaxSkillGroups)
	case slices.ContainsFunc(skills, func(s string) bool { return s == "" || len(s) > maxSkill }):
		return operators.Rejectf(CodeAgentInvalid, "a skill must have 1 to %d bytes", maxSkill)
	case !known && o.agents.Count(c) >= maxAgents:
		return operators.Rejectf(CodeAgentInvalid, "there are %d agents already", maxAgents)
	case c.EventTime() < a.Updated && len(e.Keep) > 0: // the newer one may have changed other fields, so this change would be lost
		return operators.Rejectf(CodeAgentInvalid,
			"the agent already has a newer status, so this partial update was not applied; "+
				"resend it with a current time")
	case c.EventTime() < a.Updated: // a newer status has overtaken it
		return nil
	}
	tx := o.beginTxn(c)
	if !tx.policy.Service.Enabled {
		o.Off.Report(c, policy.SwitchService, "agent.status")
	}
	tx.unindexAgent(&a)
	a.Staff, a.Available, a.Suspended, a.Skills, a.Reason, a.Updated = e.Staff, e.Available, e.Suspended, skills, e.Reason, c.EventTime()
	a.Capacity = cmp.Or(e.Capacity, tx.policy.Service.Capacity)
	if a.Available {
		o.forgetTimer.Clear(c, a.Staff)
	} else {
		o.forgetTimer.Set(c, a.Staff, c.LogTime()+agentMemory)
	}
	if planted.Is("service: a new status forgets the load") {
		a.Load = 0
	}
	tx.dropLostTickets(&a)
	tx.fillAgent(&a)
	if !a.Available && c.Level() >= feature.ServingStaff {
		o.recallContacts(c, &a)
	}
	tx.storeTotals()
	return nil
}

// completeStatus fills in the fields that a status keeps. If its sender read and repeated them instead,
// an agent who signs in could undo the suspension that a supervisor has just set.
func completeStatus(e event.AgentStatus, a *Agent) (*event.AgentStatus, error) {
	for _, field := range e.Keep {
		switch field {
		case "available":
			e.Available, e.Reason = a.Available, a.Reason
		case "suspended":
			e.Suspended = a.Suspended
		case "capacity":
			e.Capacity = a.Capacity
		case "skills":
			e.Skills = a.Skills
		default:
			return nil, operators.Rejectf(CodeAgentInvalid, "keep has %q, want available, suspended, capacity or skills", field)
		}
	}
	return &e, nil
}

// recallContacts has the contacts of an agent who has signed out ask for a new route, since only they know
// their kinds and their customers' agents. Each keeps its ticket until then.
func (o *Desk) recallContacts(c operators.Context, a *Agent) {
	for _, t := range o.listHeldTickets(c, a) {
		o.Routed.Emit(c, t.Ref.Contact, &Routed{Ref: t.Ref, Reason: reasonAgentLeft})
	}
}

func (o *Desk) forgetAgent(c operators.Context, staff string) error {
	tx := o.beginTxn(c)
	a, _ := o.agents.Get(c, staff)
	tx.dropLostTickets(&a)
	o.agents.Delete(c, staff)
	return nil
}

// releaseContact frees an ended contact's place or agent, who then takes the next one that waits.
func (o *Desk) releaseContact(c operators.Context, e *Released) error {
	tx := o.beginTxn(c)
	resolved := e.Reason == EndResolved
	switch {
	case e.Robot && resolved:
		tx.totals.Robot.Resolved++
	case !e.Robot && e.Agent == "" && !resolved && e.Reason != "":
		tx.totals.Unserved++
	}
	row := e.Ref.ticketRow()
	if ref, _ := o.robot.Get(c, row); ref == e.Ref {
		o.robot.Delete(c, row)
	}
	if t, known := o.tickets.Get(c, row); known && t.Ref == e.Ref {
		tx.releaseTicket(&t, func(r *Results) {
			switch {
			case e.Agent != t.Agent: // it ended before it heard of this agent, who was never told
				r.Handled--
			case resolved:
				r.Resolved++
			}
		})
	}
	tx.storeTotals()
	return nil
}

func (o *Desk) countSale(c operators.Context, e *event.SaleLed) error {
	if a, known := o.agents.Get(c, e.Staff); known && a.LastSale != e.Document {
		tx := o.beginTxn(c)
		a.LastSale = e.Document
		tx.addResult(&a, func(r *Results) { r.LedSales++ })
		o.agents.Set(c, a.Staff, a)
		tx.storeTotals()
	}
	return nil
}

// deskTxn is the working state of one call at the desk.
type deskTxn struct {
	o      *Desk
	c      operators.Context
	policy *event.Policy
	totals Totals
}

func (o *Desk) beginTxn(c operators.Context) *deskTxn {
	totals, _ := o.totals.Get(c, "")
	return &deskTxn{o: o, c: c, policy: policy.Service(c, o.Policies), totals: totals}
}

func (tx *deskTxn) storeTotals() { tx.o.totals.Set(tx.c, "", tx.totals) }

// addResult counts something for an agent and for all of them.
func (tx *deskTxn) addResult(a *Agent, count func(*Results)) {
	count(&a.Results)
	count(&tx.totals.Agents)
}
