package identity

import (
	"slices"

	"anabranch.dev/operators/event"
)

// An activity in a store is evidence of a visit. If it names several identifiers, the evidence is offered like the
// activity itself. It ends at the subject's visits, or at those of the subject's own device, where pings arrive too.

func isDevice(key string) bool { return TypeOf(key) == "device" }

// HasSeveralVisitors reports whether sorted identifiers leave open whose visit an activity shows.
func HasSeveralVisitors(ids []event.Identifier) bool {
	return len(ids) > 1 && slices.ContainsFunc(ids[1:], func(id event.Identifier) bool {
		return NamesPerson(id.Type) || isDevice(id.Type) && NamesPerson(ids[0].Type)
	})
}

// visitorFinder routes the evidence of a visit.
type visitorFinder struct{ *txn }

func (vf visitorFinder) offerEvidence(e *event.ActivityRecorded) {
	candidates := vf.guards.listCandidates(e.Identifiers)
	route := &event.SubjectRoute{Brand: findBrand(e.Identifiers), Visitors: candidates}
	vf.offerToCandidates(&event.MemberUpdated{Fact: &e.Fact, Route: route}, candidates)
}

// acceptEvidence runs at the subject.
func (vf visitorFinder) acceptEvidence(m *event.MemberUpdated) {
	self, named := vf.c.Key(), m.Route.Visitors
	i := slices.IndexFunc(named, isDevice)
	if i < 0 || named[i] == self {
		vf.emitEvidence(self, m.Fact)
		return
	}
	route := &event.SubjectRoute{Kind: event.RouteVisit, Others: []string{self}, Visitors: named}
	vf.o.Seek.Emit(vf.c, named[i], &event.MemberUpdated{Identifier: named[i], Fact: m.Fact, Route: route})
}

// checkDevice runs at the device. It keeps the evidence unless somebody else may be using it.
func (vf visitorFinder) checkDevice(m *event.MemberUpdated) {
	isOwn := vf.status.Excluded == ""
	for _, typ := range vf.guards.ListPersonalTypes() {
		vf.o.partners.Scan(vf.c, typ+":", func(key string, _ *Partner) bool {
			isOwn = isOwn && slices.Contains(m.Route.Visitors, key)
			return isOwn
		})
	}
	if isOwn {
		vf.emitEvidence(vf.c.Key(), m.Fact)
	} else {
		vf.emitEvidence(m.Route.Others[0], m.Fact)
	}
}

func (vf visitorFinder) emitEvidence(key string, f *event.Fact) {
	ids := []event.Identifier{event.IdentifierOf(key)}
	vf.o.VisitEvidence.Emit(vf.c, key, &event.ActivityRecorded{Identifiers: ids, Fact: *f})
}
