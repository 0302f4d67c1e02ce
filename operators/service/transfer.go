package service

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

// A transfer goes to the desk, which knows both where the contact is and who has room. So one call makes it or
// refuses it, and its sender learns which. The contact hears of it as of any other decision.

// CodeTransferRefused rejects a transfer that can't be made.
//
// Dead letter: A `service.transferred` failed, so the contact was not reassigned. `detail` gives the reason. See
// docs/reference/features/service.md#transfers.
// Remedy: If the contact is still open, send a new transfer.
const CodeTransferRefused = "contact_not_transferred"

func refuseTransfer(format string, args ...any) error {
	return operators.Rejectf(CodeTransferRefused, format, args...)
}

func (o *Desk) transferContact(c operators.Context, e *event.ServiceTransferred) error {
	tx := o.beginTxn(c)
	switch {
	case (e.ToStaff == "") == (e.ToSkill == ""):
		return refuseTransfer("give either to_staff or to_skill")
	case len(e.ToSkill) > maxSkill:
		return refuseTransfer("a skill has at most %d bytes", maxSkill)
	case !tx.policy.Service.Enabled:
		return refuseTransfer("%s", operators.Public(policy.FindSwitch(policy.SwitchService).Explain()))
	}
	t, err := tx.findTransferred(e)
	if err != nil {
		return err
	}
	if err := checkOrigin(t, e); err != nil {
		return err
	}
	if err := tx.moveTicket(t, e); err != nil {
		return err
	}
	tx.storeTotals()
	return nil
}

// isWithRobot reports whether a ticket only stands in for a contact of the robot, which has none.
func (t *Ticket) isWithRobot() bool { return t.Turn == 0 }

// findTransferred returns the ticket of the contact that a transfer names. A case comes before its namesakes.
func (tx *deskTxn) findTransferred(e *event.ServiceTransferred) (*Ticket, error) {
	var named []Ticket
	tx.o.tickets.Each(tx.c, operators.RowKey(e.Contact), func(_ string, t *Ticket) { named = append(named, *t) })
	tx.o.robot.Each(tx.c, operators.RowKey(e.Contact), func(_ string, ref *Ref) {
		named = append(named, Ticket{Ref: *ref, Until: tx.c.LogTime() + tx.policy.Service.Timeout})
	})
	row := NewRef(e.Contact, e.ContactSource).Row
	named = slices.DeleteFunc(named, func(t Ticket) bool {
		return e.ContactSource != "" && t.Ref.Row != row || e.FromStaff != "" && t.Agent != e.FromStaff
	})
	switch exact := slices.IndexFunc(named, func(t Ticket) bool { return t.Ref.Row == row }); {
	case exact >= 0:
		return &named[exact], nil
	case len(named) == 0 && e.FromStaff != "": // an agent is not to learn whether a colleague has it
		return nil, refuseTransfer("the contact is not with %s now", e.FromStaff)
	case len(named) == 0:
		return nil, refuseTransfer("the contact has ended, or has not been routed")
	case len(named) > 1:
		return nil, refuseTransfer("%d sources have a contact of this name, so contact_source is needed", len(named))
	}
	return &named[0], nil
}

// checkOrigin refuses a transfer whose sender is wrong about where the contact is, or that would not move it.
func checkOrigin(t *Ticket, e *event.ServiceTransferred) error {
	switch {
	case t.Agent != "" && e.FromStaff == "":
		return refuseTransfer("the contact is now assigned to an agent; set from_staff to that agent")
	case t.Agent != "" && t.Agent == e.ToStaff:
		return refuseTransfer("%s has the contact already", e.ToStaff)
	case t.Agent == "" && e.ToSkill != "" && slices.Equal(t.Skills, []string{e.ToSkill}):
		return refuseTransfer("the contact waits in that queue already")
	}
	return nil
}

// moveTicket takes a contact from where it is, and routes it as a transfer says. An error undoes the whole call.
func (tx *deskTxn) moveTicket(t *Ticket, e *event.ServiceTransferred) error {
	r := &routing{deskTxn: tx, request: &RouteRequested{Ref: t.Ref, Skill: e.ToSkill, Until: t.Until}, isTransfer: true}
	if t.isWithRobot() {
		tx.o.robot.Delete(tx.c, t.Ref.ticketRow())
		r.notePassed("transferred from the robot")
		return r.offerToTarget(e.ToStaff)
	}
	tx.removeTicket(t)
	r.notePassed("transferred from " + cmp.Or(t.Agent, "the queue"))
	if t.Agent == "" {
		r.waited = tx.measureWait(t)
		return r.offerToTarget(e.ToStaff)
	}
	// The former agent is out of the index meanwhile, so that a group of theirs chooses a colleague.
	former, _ := tx.o.agents.Get(tx.c, t.Agent)
	tx.unindexAgent(&former)
	if err := r.offerToTarget(e.ToStaff); err != nil {
		return err
	}
	former.Load--
	tx.fillAgent(&former)
	if moved, _ := tx.o.tickets.Get(tx.c, t.Ref.ticketRow()); moved.Agent == former.Staff {
		return refuseTransfer("nobody else with that skill is free, so the contact would come straight back to %s", former.Staff)
	}
	return nil
}

// offerToTarget gives a transferred contact to an agent or, without one, to the group of its request.
func (r *routing) offerToTarget(staff string) error {
	if staff == "" {
		return r.offerToTargetGroup()
	}
	a, known := r.o.agents.Get(r.c, staff)
	switch {
	case !known:
		return refuseTransfer("agent %s is not known", staff)
	case !a.Available:
		return refuseTransfer("agent %s is away", staff)
	case a.Suspended:
		return refuseTransfer("agent %s is suspended", staff)
	case !a.hasRoom():
		return refuseTransfer("agent %s is full", staff)
	}
	r.assignToAgent(&a, nil, Routed{Reason: ReasonTransfer, Because: r.passed + staff + " has room"})
	return nil
}

func (r *routing) offerToTargetGroup() error {
	if r.offerToGroups() {
		return nil
	}
	if most := r.policy.Service.MaxWaiting; r.totals.Waiting >= most { // the full queue would end the contact
		return refuseTransfer("nobody with that skill is free, and at most %d contacts may wait", most)
	}
	r.enqueueContact()
	return nil
}
