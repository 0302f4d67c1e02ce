package service

import (
	"cmp"
	"slices"
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// routeContact offers a contact to the customer's own agents, the robot and the skill groups, in this
// order. If none of them takes it, it waits.
func (o *Desk) routeContact(c operators.Context, e *RouteRequested) error {
	tx := o.beginTxn(c)
	r := &routing{deskTxn: tx, request: e}
	if !r.keepWithRobot() && !r.keepTicket() && !r.offerToOwnAgents() && !r.offerToRobot() && !r.offerToGroups() {
		r.enqueueContact()
	}
	tx.storeTotals()
	return nil
}

// routing is one contact's way through the routing order.
type routing struct {
	*deskTxn
	request *RouteRequested
	passed  string // why the steps so far did not take it

	isTransfer bool
	waited     state.Time // in the queues from which it is transferred
}

func (r *routing) notePassed(why string) { r.passed += why + "; " }

// isOfKind reports whether the contact is of one of the kinds that the policy lists.
func (r *routing) isOfKind(kinds []string) bool {
	return slices.ContainsFunc(kinds, func(kind string) bool { return event.IsSameWord(r.c.Level(), kind, r.request.Kind) })
}

// keepWithRobot leaves a contact with the robot, unless it now needs a person.
func (r *routing) keepWithRobot() bool {
	e, row := r.request, r.request.Ref.ticketRow()
	if ref, _ := r.o.robot.Get(r.c, row); ref != e.Ref {
		return false
	}
	if e.NoRobot != "" || !r.isOfKind(r.policy.Service.RobotKinds) {
		r.o.robot.Delete(r.c, row)
		return false
	}
	r.o.robot.Set(r.c, row, e.Ref)
	r.confirmRoute()
	return true
}

// keepTicket leaves a contact where it is, unless its agent has left.
func (r *routing) keepTicket() bool {
	row := r.request.Ref.ticketRow()
	t, known := r.o.tickets.Get(r.c, row)
	if !known {
		return false
	}
	if a, _ := r.o.agents.Get(r.c, t.Agent); t.Ref != r.request.Ref || t.Agent != "" && !a.Available {
		r.releaseTicket(&t, func(*Results) {})
		return false
	}
	t.Until = r.request.Until
	r.o.tickets.Set(r.c, row, t)
	r.confirmRoute()
	return true
}

// confirmRoute answers with no turn, which says that nothing has changed.
func (r *routing) confirmRoute() {
	r.o.Routed.Emit(r.c, r.request.Ref.Contact, &Routed{Ref: r.request.Ref})
}

func (r *routing) offerToOwnAgents() bool {
	p, own := r.policy.Service, &r.request.Agents
	age := r.c.LogTime() - own.Last.Time
	return age <= p.OwnAgent && r.offerToAgent(own.Last.Staff, ReasonOwnAgent, "own agent") ||
		age > p.OwnAgent && age <= p.FormerAgent && r.offerToAgent(own.Last.Staff, ReasonFormerAgent, "former agent") ||
		r.offerToAgent(own.Exclusive.Staff, ReasonExclusiveAgent, "exclusive agent")
}

func (r *routing) offerToAgent(staff, reason, role string) bool {
	if staff == "" {
		return false
	}
	a, _ := r.o.agents.Get(r.c, staff)
	switch who := role + " " + staff; {
	case !a.Available:
		r.notePassed(who + " is not available")
	case a.Suspended && reason != ReasonOwnAgent:
		r.notePassed(who + " is suspended")
	case !a.hasRoom():
		r.notePassed(who + " is full")
	default:
		r.assignToAgent(&a, nil, Routed{Reason: reason, Because: r.passed + who + " has room"})
		return true
	}
	return false
}

func (r *routing) offerToRobot() bool {
	e := r.request
	if !r.isOfKind(r.policy.Service.RobotKinds) {
		return false
	}
	if e.NoRobot != "" {
		r.notePassed("no robot, since " + e.NoRobot)
		return false
	}
	r.totals.Robot.Handled++
	r.o.robot.Set(r.c, e.Ref.ticketRow(), e.Ref)
	r.sendRoute(e.Ref, Routed{Reason: ReasonRobot, Because: r.passed + "the robot answers contacts of the kind " + e.Kind})
	return true
}

// listGroups returns the skill groups that may take the contact.
func (r *routing) listGroups() []event.SkillGroup {
	if r.request.Skill != "" {
		return []event.SkillGroup{{Skill: r.request.Skill}}
	}
	var named, general []event.SkillGroup
	for _, g := range r.policy.Service.Groups {
		if r.isOfKind(g.Kinds) {
			named = append(named, g)
		} else if len(g.Kinds) == 0 {
			general = append(general, g)
		}
	}
	switch {
	case named != nil:
		return named
	case general != nil:
		return general
	}
	return []event.SkillGroup{{Skill: anySkill}}
}

// offerToGroups chooses, among the groups with a free agent, the one that has the fewest contacts for its
// weight, and there the agent with the lowest load.
func (r *routing) offerToGroups() bool {
	var best struct {
		skill, staff   string
		active, weight int64
	}
	for _, g := range r.listGroups() {
		counts, _ := r.o.groups.Get(r.c, g.Skill)
		active, weight := counts.Active+1, cmp.Or(g.Weight, 1)
		if best.staff != "" && active*best.weight >= best.active*weight {
			continue
		}
		if staff := findFirst(r.c, r.o.free, g.Skill, ""); staff != "" {
			best.skill, best.staff, best.active, best.weight = g.Skill, staff, active, weight
		}
	}
	if best.staff == "" {
		return false
	}
	a, _ := r.o.agents.Get(r.c, best.staff)
	r.assignToAgent(&a, []string{best.skill}, Routed{Reason: ReasonSkillGroup, Skill: best.skill,
		Because: r.passed + a.Staff + " has the lowest load among " + describeGroup(best.skill)})
	return true
}

func (r *routing) assignToAgent(a *Agent, skills []string, route Routed) {
	route.IsTransfer, route.Waited = r.isTransfer, r.waited
	r.unindexAgent(a)
	r.assignTicket(&Ticket{Ref: r.request.Ref, Skills: skills, Until: r.request.Until}, a, route)
	r.storeAgent(a)
}

// enqueueContact puts a contact into the queue of each of its groups. The first to have a free agent takes it.
func (r *routing) enqueueContact() {
	if most := r.policy.Service.MaxWaiting; r.totals.Waiting >= most {
		r.sendRoute(r.request.Ref, Routed{Reason: EndQueueFull, Because: r.passed + "no agent is free, and at most " + strconv.FormatInt(most, 10) + " contacts may wait"})
		return
	}
	t := Ticket{Ref: r.request.Ref, Since: r.c.LogTime(), EarlierWait: r.waited, Until: r.request.Until}
	route := Routed{Reason: reasonWaiting, IsTransfer: r.isTransfer}
	for _, g := range r.listGroups() {
		t.Skills = append(t.Skills, g.Skill)
		if counts, _ := r.o.groups.Get(r.c, g.Skill); route.Position == 0 || counts.Waiting+1 < route.Position {
			route.Skill, route.Position = g.Skill, counts.Waiting+1
		}
	}
	route.Because = r.passed + "nobody is free among " + describeGroup(route.Skill)
	t.Turn = r.sendRoute(t.Ref, route)
	r.addTicket(&t)
}

func describeGroup(skill string) string {
	if skill == anySkill {
		return "all agents"
	}
	return "the agents for " + skill
}
