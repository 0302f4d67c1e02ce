package service

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file keeps tickets, agents and their indexes in step. Whoever changes an agent's load or status
// calls unindexAgent before, and storeAgent or fillAgent afterwards.

// findFirst returns where the first row of an index under a skill leads, or "". It begins at the row key from.
func findFirst(r operators.Reader, index operators.Table[Link], skill, from string) (row string) {
	if _, l := operators.Seek(r, index, operators.RowKey(skill), from); l != nil {
		return l.Row
	}
	return ""
}

func turnRow(name string, turn int64) string {
	return operators.RowKey(name, operators.RowNumber(uint64(turn)))
}

func (tx *deskTxn) unindexAgent(a *Agent) {
	if a.isFree() {
		for _, skill := range a.listGroups() {
			tx.o.free.Delete(tx.c, a.freeRow(skill))
		}
	}
}

func (tx *deskTxn) storeAgent(a *Agent) {
	tx.o.agents.Set(tx.c, a.Staff, *a)
	if a.isFree() {
		for _, skill := range a.listGroups() {
			tx.o.free.Set(tx.c, a.freeRow(skill), Link{a.Staff})
		}
	}
}

// fillAgent gives an agent the contacts that have waited longest for their skills, and stores the agent.
func (tx *deskTxn) fillAgent(a *Agent) {
	for a.isFree() && tx.totals.Waiting > 0 {
		t, skill := tx.findOldestTicket(a.listGroups())
		if t == nil {
			break
		}
		tx.removeTicket(t)
		tx.assignTicket(&Ticket{Ref: t.Ref, Skills: []string{skill}, Until: t.Until}, a, Routed{Reason: ReasonQueue, Skill: skill,
			Waited: tx.measureWait(t), Because: a.Staff + " has room and takes the contact that has waited longest"})
	}
	tx.storeAgent(a)
}

// measureWait returns for how long a waiting contact has been in this queue and in those before it.
func (tx *deskTxn) measureWait(t *Ticket) state.Time {
	return t.EarlierWait + tx.c.LogTime() - t.Since
}

// findOldestTicket returns the first ticket of some queues, or nil.
func (tx *deskTxn) findOldestTicket(skills []string) (oldest *Ticket, queue string) {
	for _, skill := range skills {
		g, _ := tx.o.groups.Get(tx.c, skill)
		if g.Waiting == 0 {
			continue
		}
		t := tx.o.readFirstTicket(tx.c, skill, &g)
		if t.Turn != g.Head {
			g.Head = t.Turn
			tx.o.groups.Set(tx.c, skill, g)
		}
		if oldest == nil || t.Turn < oldest.Turn {
			oldest, queue = t, skill
		}
	}
	return oldest, queue
}

// readFirstTicket returns the ticket at the head of a queue that is not empty.
func (o *Desk) readFirstTicket(r operators.Reader, skill string, g *Group) *Ticket {
	t, _ := o.tickets.Get(r, findFirst(r, o.queues, skill, turnRow(skill, g.Head)))
	return &t
}

// assignTicket gives a new ticket to an agent who has room.
func (tx *deskTxn) assignTicket(t *Ticket, a *Agent, route Routed) {
	a.Load++
	tx.addResult(a, func(r *Results) { r.Handled++ })
	route.Agent, route.Load, route.Capacity = a.Staff, a.Load, a.Capacity
	a.Turn = tx.sendRoute(t.Ref, route)
	t.Agent, t.Turn, t.Since = a.Staff, a.Turn, tx.c.LogTime()
	tx.addTicket(t)
}

// sendRoute tells a contact of a decision, and returns its turn.
func (tx *deskTxn) sendRoute(ref Ref, route Routed) int64 {
	tx.totals.Turn++
	route.Ref, route.Turn, route.Policy = ref, tx.totals.Turn, event.PolicyRef{Name: tx.policy.Name, Version: tx.policy.Version}
	tx.o.Routed.Emit(tx.c, ref.Contact, &route)
	return route.Turn
}

// releaseTicket removes a ticket. If it has an agent, count adds to their results, and they take the next contact.
func (tx *deskTxn) releaseTicket(t *Ticket, count func(*Results)) {
	tx.removeTicket(t)
	if t.Agent == "" {
		return
	}
	a, _ := tx.o.agents.Get(tx.c, t.Agent)
	tx.unindexAgent(&a)
	a.Load--
	tx.addResult(&a, count)
	tx.fillAgent(&a)
}

// dropLostTickets frees an agent of contacts that have long expired. Only a recovery, which can lose
// messages between groups, leaves any.
func (tx *deskTxn) dropLostTickets(a *Agent) {
	for _, t := range tx.o.listHeldTickets(tx.c, a) {
		if t.Until+ticketGrace < tx.c.LogTime() {
			tx.removeTicket(&t)
			a.Load--
		}
	}
}

// listHeldTickets returns an agent's tickets, the oldest first.
func (o *Desk) listHeldTickets(r operators.Reader, a *Agent) (list []Ticket) {
	o.held.Each(r, operators.RowKey(a.Staff), func(_ string, l *Link) {
		t, _ := o.tickets.Get(r, l.Row)
		list = append(list, t)
	})
	return list
}

func (tx *deskTxn) addTicket(t *Ticket) {
	link := Link{t.Ref.ticketRow()}
	tx.o.tickets.Set(tx.c, link.Row, *t)
	if tx.countTicket(t, 1); t.Agent != "" {
		tx.o.held.Set(tx.c, turnRow(t.Agent, t.Turn), link)
		return
	}
	for _, skill := range t.Skills {
		tx.o.queues.Set(tx.c, turnRow(skill, t.Turn), link)
	}
}

func (tx *deskTxn) removeTicket(t *Ticket) {
	tx.o.tickets.Delete(tx.c, t.Ref.ticketRow())
	if tx.countTicket(t, -1); t.Agent != "" {
		tx.o.held.Delete(tx.c, turnRow(t.Agent, t.Turn))
		return
	}
	for _, skill := range t.Skills {
		tx.o.queues.Delete(tx.c, turnRow(skill, t.Turn))
	}
}

// countTicket adds n to the counts that a ticket is part of.
func (tx *deskTxn) countTicket(t *Ticket, n int64) {
	waiting, active := n, int64(0)
	if t.Agent != "" {
		waiting, active = 0, n
	}
	tx.totals.Waiting += waiting
	for _, skill := range t.Skills {
		g, _ := tx.o.groups.Get(tx.c, skill)
		if g.Waiting == 0 {
			g.Head = t.Turn
		}
		if g.Waiting, g.Active = g.Waiting+waiting, g.Active+active; g.Waiting+g.Active == 0 {
			tx.o.groups.Delete(tx.c, skill)
		} else {
			tx.o.groups.Set(tx.c, skill, g)
		}
	}
}
