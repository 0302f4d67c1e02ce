package action

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
)

// findAddressee returns who is to receive a rule's action: a guide, an agent or the customer.
// It reads only the profile and the staff's reference data.
func (tx *txn) findAddressee(r *policy.ActionRule) (to event.Addressee, found bool) {
	switch r.To {
	case event.ToGuide:
		return tx.findGuide()
	case event.ToAgent:
		return event.Addressee{Role: roleAgent, Location: dropOverlong(tx.trigger.Location), Staff: dropOverlong(tx.trigger.Staff)}, true
	}
	if len(tx.profile.Media) == 0 {
		return to, false
	}
	return event.Addressee{Medium: tx.chooseMedium("")}, true
}

// isRoutedContact reports whether a service contact comes as two triggers: at once, and for the rules that
// address an agent when it is known who that is. See [event.FactServiceContacted].
func (tx *txn) isRoutedContact() bool {
	return tx.onlyRule == "" && (tx.trigger.Until != 0 || policy.Service(tx.r, tx.o.Policies).Service.Enabled)
}

// Roles that get an alert first.
const (
	roleGuide = "guide"
	roleAgent = "agent"
)

// superiors lists the roles of an escalation, in order.
var superiors = []string{"store", "area", "supervisor", "operations", "merchandise"}

// findGuide prefers who serves the customer, then the trigger's employee, then the location's
// first guide.
func (tx *txn) findGuide() (to event.Addressee, found bool) {
	to = event.Addressee{Role: roleGuide, Location: dropOverlong(tx.trigger.Location), Staff: dropOverlong(tx.trigger.Staff)}
	if p := tx.profile.Presence; p != nil && p.Location != "" {
		to.Location = p.Location
		isAway := to.Staff != "" && tx.level >= feature.ServingStaff && !reference.IsServedInPerson(tx.r, tx.o.Staff, tx.o.Locations, tx.trigger)
		if p.Staff != "" || isAway {
			to.Staff = p.Staff
		}
	}
	if to.Staff == "" {
		to.Staff = tx.o.findEmployee(tx.r, to.Location, roleGuide)
	}
	return to, to.Staff != ""
}

// findEmployee returns the first employee with a role at a location, or "".
func (o *Operator) findEmployee(r operators.Reader, location, role string) (staff string) {
	if location == "" {
		return ""
	}
	if _, first := o.StaffIndex.First(r, reference.RolePrefix(location, role)); first != nil {
		staff = first.Staff
	}
	return staff
}

// maxChain bounds the walk up the managers, who may form a cycle.
//
// Limit (customers): Management levels that an alert escalation searches for the next role.
// Beyond (forgets manager_chain): The alert escalates as if there were no higher manager.
const maxChain = 16

// findSuperior returns the first manager up the chain whose role has not been notified. If the
// chain is unknown it returns the next role, with an employee of the location if there is one.
func (o *Operator) findSuperior(r operators.Context, notified []event.Addressee) (to event.Addressee, found bool) {
	last := notified[len(notified)-1]
	known := func(role string) bool {
		return slices.ContainsFunc(notified, func(a event.Addressee) bool { return event.IsSameWord(r.Level(), a.Role, role) })
	}
	staff := last.Staff
	for walked := 0; ; walked++ {
		s := o.Staff.Get(r, staff)
		if s == nil || s.Manager == "" {
			break
		}
		if walked == maxChain {
			operators.CountForgotten(r, "manager_chain", 1)
			break
		}
		staff = s.Manager
		if m := o.Staff.Get(r, staff); m != nil && m.Role != "" && !known(m.Role) &&
			!slices.ContainsFunc(notified, func(a event.Addressee) bool { return a.Staff == staff }) {
			return event.Addressee{Role: m.Role, Location: m.Location, Staff: staff}, true
		}
	}
	// An agent without a manager is not the top: a complaint that is routed to them must escalate as any other.
	lastRole := event.RespellWord(r.Level(), event.StaffRoles, last.Role)
	isAgent := lastRole == roleAgent && r.Level() >= feature.ServiceRouting
	if last.Staff != "" && o.Staff.Get(r, last.Staff) != nil && !isAgent {
		return to, false // top of the chain
	}
	next := slices.Index(superiors, lastRole) + 1 // guides and agents are below the first
	if next >= len(superiors) {
		return to, false
	}
	to = event.Addressee{Role: superiors[next], Location: last.Location}
	to.Staff = o.findEmployee(r, to.Location, to.Role)
	return to, true
}
