package deadline

import (
	"math"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/state"
)

// Miss is a deadline that has passed, until its step is done or the location has lost the units.
type Miss struct {
	Kind    string     `v:"kind"` // of its alert
	Alerted state.Time `v:"alerted"`
	Sought  state.Time `v:"sought"` // when another place was last sought, or 0
}

const never state.Time = math.MaxInt64

// Planner dates tasks. It is not safe for concurrent use.
type Planner struct {
	Policy     *event.DeadlinesPolicy // nil if orders have no deadlines
	Allocation *event.AllocationPolicy
	Locations  operators.Broadcast[event.Location]
	Services   operators.Broadcast[event.DeliveryService]
	Misses     operators.Table[Miss]

	calendars calendars

	// Memory that calls reuse.
	tasks     []Task
	deadlines operators.Slab[orderrow.Deadline]
}

// UseLevel selects the time zone rules of a feature level.
func (p *Planner) UseLevel(level uint8) { p.calendars.zones.UseLevel(level) }

// ListDeadlines returns the open deadlines of a decided order.
func (p *Planner) ListDeadlines(r operators.Reader, rows *orderrow.Rows) (list []orderrow.Deadline) {
	if p.Policy == nil || rows.Head.Reserved == 0 {
		return nil
	}
	p.tasks = appendTasks(p.tasks[:0], rows)
	if len(p.tasks) > 0 {
		list = p.deadlines.Make(len(p.tasks))[:0]
	}
	for i := range p.tasks {
		p.tasks[i].inferSince(p.Allocation)
		list = p.AppendDeadlines(list, r, &p.tasks[i])
	}
	return list
}

// AppendDeadlines appends the deadline of a task's last step, after that for accepting it if that comes earlier.
//
// A step is due when the policy's time for it is over, or earlier if the order would otherwise miss its promise or expire.
func (p *Planner) AppendDeadlines(list []orderrow.Deadline, r operators.Reader, t *Task) []orderrow.Deadline {
	c := p.openCalendar(t, p.Locations.Get(r, t.Location))
	latest := p.planLatest(r, c, t)
	last := orderrow.Deadline{Location: t.Location, Attempt: t.Attempt, Step: t.Step, Due: p.findDue(c, t, latest.due), IsExcused: latest.open < p.Policy.Grace/4}
	if due := p.findAcceptance(c, t, last.Due); due < last.Due {
		accept := orderrow.Deadline{Location: t.Location, Attempt: t.Attempt, Step: StepAccept, Due: due}
		accept.MovesAt = p.planMove(r, c, t, &accept, rescue{first: never})
		list = append(list, accept)
	}
	if t.Step != StepCollect && !t.AwaitsParcel { // those are up to the customer and the carrier
		last.MovesAt = p.planMove(r, c, t, &last, rescue{first: p.planRescue(c, t, latest), end: latest.end})
	}
	return append(list, last)
}

// FindFirstDue returns the earliest of the times that [Planner.AppendDeadlines] gives a task. Every order asks for it.
func (p *Planner) FindFirstDue(r operators.Reader, t *Task, l *event.Location) state.Time {
	c := p.openCalendar(t, l)
	return p.findAcceptance(c, t, p.findDue(c, t, p.planLatest(r, c, t).due))
}

// roundTheClock serves the tasks that need neither hours nor departures. It is never changed.
var roundTheClock = calendar{isAlwaysOpen: true}

func (p *Planner) openCalendar(t *Task, l *event.Location) *calendar {
	if t.Planned == 0 && (l == nil || isAlwaysOpen(l)) {
		return &roundTheClock
	}
	c := p.calendars.findCalendar(l)
	c.beginAt(t.Since)
	return c
}

// findDue applies the policy's time for the last step. It never ends before the date that the decision has published.
func (p *Planner) findDue(c *calendar, t *Task, latest state.Time) state.Time {
	within := p.Policy.ShipWithin
	switch t.Step {
	case StepReady:
		within = p.Policy.ReadyWithin
	case StepCollect:
		within = p.Policy.CollectWithin
	}
	if within == 0 {
		return latest
	}
	if t.AwaitsParcel {
		return c.addOpenTime(max(t.Since, t.Planned), within, latest)
	}
	return min(latest, max(t.Planned, c.addOpenTime(t.Since, within, latest)))
}

func (p *Planner) findAcceptance(c *calendar, t *Task, latest state.Time) state.Time {
	if t.IsAccepted || p.Policy.AcceptWithin == 0 {
		return latest
	}
	return c.addOpenTime(t.Since, p.Policy.AcceptWithin, latest)
}

// lastChance divides the time that a task has at most.
type lastChance struct {
	end  state.Time // after it, the promise is missed or the reservation has expired
	open state.Time // how long the location is open until then
	lead state.Time // the last part of that, which is kept for another place
	due  state.Time
}

// planLatest keeps up to a quarter of a task's time for another place, and up to an eighth for the grace before that.
func (p *Planner) planLatest(r operators.Reader, c *calendar, t *Task) lastChance {
	last := lastChance{end: p.findEnd(r, c, t)}
	last.open = c.measureOpenTime(t.Since, last.end)
	last.lead = min(p.Policy.Lead, last.open/4)
	grace := min(p.Policy.Grace, last.open/8)
	last.due = c.addOpenTime(t.Since, last.open-last.lead-grace, last.end)

	if t.Step == StepCollect { // no other place needs time, so the customer has all but the grace
		last.due = max(last.due, c.addOpenTime(t.Since, last.open-grace, last.end))
	}

	// The decision's own date holds for a place that is at work on the order, and wherever no other could do better.
	isRushed := last.open > 0 && last.open < p.Policy.Grace
	if t.Planned > last.due && (t.IsAccepted || t.Step == StepReady || isRushed) {
		last.due = min(t.Planned, last.end)
		if t.Promise > t.Since { // a person must still hear of it in time
			last.due = min(last.due, t.Promise-grace)
		}
	}
	return last
}

// findEnd returns the last moment at which the task can be done.
func (p *Planner) findEnd(r operators.Reader, c *calendar, t *Task) state.Time {
	if t.Promise <= t.Since {
		return t.Expires
	}
	end := min(t.Promise, t.Expires)
	var service *event.DeliveryService
	arrivesBy := t.Promise
	if t.GoesToStore && t.Planned != 0 { // the store needs its day too
		service, arrivesBy = &sourcing.AssumedService, t.Promise-state.Day
	}
	if t.Service != "" {
		service = p.Services.Get(r, t.Service)
	}
	if service == nil {
		return end
	}
	leaves := c.findLastDeparture(service, t.Planned, arrivesBy, end)
	if leaves <= t.Since { // it has left during a hold
		return t.Since
	}
	return min(end, leaves)
}

// planRescue returns when another place must take over to keep the promise, or never.
func (p *Planner) planRescue(c *calendar, t *Task, last lastChance) state.Time {
	hasPromise := t.Promise > t.Since
	// Each place leaves the next a quarter of its time. That must end before places get orders that nobody could serve.
	isHopeless := t.FollowsMiss && last.open > 0 && last.lead < min(p.Policy.Grace, p.Policy.Lead)
	if !hasPromise || isHopeless || last.end <= t.Since || p.Policy.SourceAgain == event.SourceNever {
		return never
	}
	return max(last.due, c.addOpenTime(t.Since, last.open-last.lead, last.end))
}

// rescue is the time in which another place can still keep a promise.
type rescue struct{ first, end state.Time }

// findNextTry returns when another place is sought after a last try, or never. Stock may arrive, so a rescue that has
// found no place is tried once more when half its time is over.
func (r rescue) findNextTry(sought state.Time) state.Time {
	if sought < r.first {
		return r.first
	}
	if second := r.first + (r.end-r.first)/2; sought < second {
		return second
	}
	return never
}

// planMove returns when another place is next sought for a deadline, or 0. If none is found when the grace ends,
// there is still the rescue.
func (p *Planner) planMove(r operators.Reader, c *calendar, t *Task, d *orderrow.Deadline, forPromise rescue) state.Time {
	var miss Miss
	if p.Misses.HasRows(r) {
		miss, _ = p.Misses.Get(r, d.MissRow())
	}
	at := forPromise.findNextTry(miss.Sought)
	if p.Policy.SourceAgain == event.SourceAlways && miss.Sought == 0 {
		at = min(at, c.addOpenTime(max(d.Due, miss.Alerted), p.Policy.Grace, t.Expires))
	}
	if at == never {
		return 0
	}
	return at
}
