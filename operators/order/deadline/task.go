package deadline

import (
	"cmp"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// The steps that have a deadline.
const (
	StepAccept  = "accept"
	StepShip    = "ship"
	StepReady   = "ready"
	StepCollect = "collect"
)

// Task is what one decision asks of one location.
type Task struct {
	Location   string
	Attempt    int64
	Step       string // that ends it: ship, ready or collect
	IsAccepted bool

	Since   state.Time // from when its time counts
	Planned state.Time // the decision's ships_by or ready_at, or 0
	Service string
	Promise state.Time // 0 if there is none, or it is kept
	Expires state.Time

	GoesToStore  bool // its parcel is for the store of a pickup
	AwaitsParcel bool // it is that of such a store, which is not to blame if the parcel is late
	FollowsMiss  bool // another place has lost the order for a deadline

	isUndated bool // it began while there were no deadlines, so Since is too early
}

// NewTask returns the task of a part about which its location has reported nothing.
func NewTask(h *orderrow.Head, p *orderrow.ReservedPart) Task {
	x := h.ReadExtras()
	t := Task{Location: p.Location, Attempt: p.DecidedBy(), Step: StepShip, Since: cmp.Or(p.Since, h.Placed), Planned: p.Planned, Service: p.Service,
		Promise: h.PromisedBy, Expires: p.Expires, FollowsMiss: x.WasOverdue}
	t.isUndated = p.Since == 0 && t.Attempt > 1 && x.Consigned == 0
	switch leg := h.FindLeg(p); {
	case leg == orderrow.NoPickup:
	case leg == orderrow.ToBeSent:
		t.GoesToStore = true
	case x.Consigned > 0:
		t.Step, t.Planned, t.AwaitsParcel = StepReady, x.ReadyAt, true
	default:
		t.Step = StepReady
	}
	return t
}

// ListTasks returns the open tasks of a decided order, in the order of its lines. An order on hold has none.
func ListTasks(rows *orderrow.Rows) []Task { return appendTasks(nil, rows) }

func appendTasks(tasks []Task, rows *orderrow.Rows) []Task {
	x := rows.Head.ReadExtras()
	if x.Hold != nil || rows.Head.IsReservation() {
		return tasks
	}
	type key struct {
		location string
		attempt  int64
	}
	seen := map[key]bool{}
	storeWaits := rows.AwaitsSource()
	for _, l := range rows.ListLines(nil) {
		for i := range l.Parts {
			p := &l.Parts[i]
			k := key{p.Location, p.DecidedBy()}
			if rows.Head.IsInherited(p) || seen[k] || storeWaits && p.Location == x.Store {
				continue
			}
			seen[k] = true
			t := NewTask(rows.Head, p)
			t.applyProgress(rows.ReadProgress(p.Location))
			if t.IsAccepted && planted.Is("deadline: a location that has picked is not watched") {
				continue
			}
			tasks = append(tasks, t)
		}
	}
	return tasks
}

func (t *Task) applyProgress(p orderrow.Progress) {
	t.IsAccepted = t.Attempt <= max(p.Attempt, p.Shipped)
	if t.Step == StepReady && p.Ready && t.Attempt <= p.Attempt {
		t.Step, t.Since, t.Planned, t.Promise = StepCollect, max(t.Since, p.ReadyAt), 0, 0
		t.isUndated = p.ReadyAt == 0
	}
}

// inferSince counts back from the expiry of a task that does not know when it began.
func (t *Task) inferSince(p *event.AllocationPolicy) {
	switch {
	case !t.isUndated:
	case t.Step == StepCollect:
		t.Since = max(t.Since, t.Expires-FindPickupWindow(p))
	default:
		t.Since = max(t.Since, t.Expires-p.ReservationTTL)
	}
}

// FindPickupWindow returns how long a ready order waits for its customer.
func FindPickupWindow(p *event.AllocationPolicy) state.Time {
	return cmp.Or(p.PickupWindow, 7*state.Day)
}
