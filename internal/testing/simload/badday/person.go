package badday

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/ordering"
)

// look is what the list of orders at risk has said about an order at one time.
type look struct {
	at    state.Time
	risks []string // none if it was not listed
}

// listTags is an [operators.Listing] that keeps the tags by which the filters at_risk and risk select an order.
type listTags struct {
	isAtRisk bool
	risks    []string
}

func (t *listTags) Add(string, state.Time)   {}
func (t *listTags) ReadAgain(state.Time)     {}
func (t *listTags) IsWanted() bool           { return false }
func (t *listTags) Selects(_, _ string) bool { return true }
func (t *listTags) Show(state.Visitable)     {}

func (t *listTags) Tag(filter, value string) {
	switch filter {
	case "at_risk":
		t.isAtRisk = true
	case "risk":
		t.risks = append(t.risks, value)
	}
}

func findOrderList(plan *topology.Plan) operators.List {
	lists := plan.Stage(ordering.StageAllocation).Operator.(operators.Lister).Lists()
	return lists[slices.IndexFunc(lists, func(l operators.List) bool { return l.Name == "orders" })]
}

// lookAtList notes whether an order is listed. If so, a person may get round to it before its promise.
func (s *shop) lookAtList(o *order) {
	var tags listTags
	isAnswered := s.cluster.ReadKey(ordering.StageAllocation, o.number, func(r operators.Reader) { s.list.Read(r, &tags) })
	if !isAnswered {
		return
	}
	if !tags.isAtRisk {
		tags.risks = nil
	}
	o.looks = append(o.looks, look{s.now, tags.risks})
	if tags.isAtRisk && !o.isAttended {
		o.isAttended = true
		s.runIn(1, 70, func() { s.attendTo(o) })
	}
}

func (s *shop) attendTo(o *order) {
	o.isAttended = false
	risks, tasks := o.looks[len(o.looks)-1].risks, o.listTasks()
	switch {
	case len(risks) == 0 || s.now > o.placed+promisedIn:
	case o.goesToStore() && o.lines[0].leftFrom != "": // one parcel is all that the shop sends to a store
	case slices.Contains(risks, riskCollect) && !s.oneIn(4): // most are left to expire
	case s.oneIn(4):
		s.intervene(o, event.OrderIntervened{Action: event.InterventionHold})
	case o.goesToStore():
		s.intervene(o, event.OrderIntervened{Action: event.InterventionMove, From: storeLate, To: warehouse})
	case len(tasks) == 0 || s.oneIn(3):
		s.intervene(o, event.OrderIntervened{Action: event.InterventionSource})
	case o.pickup != nil:
		s.intervene(o, event.OrderIntervened{Action: event.InterventionMove, To: storeServes})
	case s.oneIn(2):
		s.intervene(o, event.OrderIntervened{Action: event.InterventionMove, To: warehouse, Lines: []event.MovedLine{{Line: o.listWork(tasks[0])[0].Line.Line}}})
	default:
		s.intervene(o, event.OrderIntervened{Action: event.InterventionMove, To: s.pick(warehouse, storeServes, storeClosed)})
	}
}

func (s *shop) intervene(o *order, e event.OrderIntervened) {
	s.counts["person: "+e.Action]++
	o.wasMoved, o.changed = true, s.now
	e.Order, e.Author, e.Reason = o.number, "dispatcher", "listed"
	s.sendAbout(&o.purchase, 0, "order.intervened", &e)
}
