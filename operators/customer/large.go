package customer

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// A large home plans what a small one does in one call as tasks, and runs them in steps with
// pauses for the other keys of its group. Messages wait in its inbox meanwhile, in order: to
// identifiers and other homes it is as if one call had taken long.

// Large is the state of a home that has an index.
type Large struct {
	Stale     bool       `v:"stale"`     // it must be partitioned before the next message
	Dirty     bool       `v:"dirty"`     // it must be partitioned soon,
	Earliest  state.Time `v:"earliest"`  // but not before this, so that many changes share one pass
	Misplaced bool       `v:"misplaced"` // some belong elsewhere, and wait here for those they are linked with
	Erasing   bool       `v:"erasing"`   // an erasure was under way when it became large
	Policy    int64      `v:"policy"`    // version of the identity policy that the index is of
	Resume    state.Time `v:"resume"`    // end of the pause after a step
	Wake      state.Time `v:"wake"`      // for when its timer is set
	Sequence  int64      `v:"sequence"`  // last number given to a message or an arrival
	Gone      *Member    `v:"gone"`      // who has turned out to stand for nobody since the last pass

	ErasureOpen bool       `v:"erasure_open"` // an erasure waits in the inbox, or has steps left
	ErasureUpTo int64      `v:"erasure_upto"` // number of the last message that may name who is erased
	Invitation  Invitation `v:"invitation"`   // the last one, until it is answered
}

// largeLevel is the feature level from which homes may be large.
const largeLevel = 2

// limits say when a home is large and how much it does at once.
type limits struct {
	members, links int // of a small home, at most
	step           int // work after which a call begins no further task
}

var defaultLimits = limits{members: 32, links: 256, step: 1_000}

// Work is counted in rows read. Times are log time.
const (
	writeWork = 2
	emitWork  = 16 // it stands for the calls that follow

	pausePerWork   = state.Millisecond / 500 // after a step
	pausePerRow    = state.Millisecond / 10  // between passes, by members and links
	shortestPause  = state.Millisecond
	longestPause   = state.Minute // above that between passes of the largest home
	releasedAtOnce = 32           // messages of the inbox
	releasedPerNew = 2            // for each that is added, so that it gets empty under any load
)

// meter counts the work of a call.
type meter struct {
	operators.Context
	work int
}

// Row implements operators.Context.
func (m *meter) Row(t *state.Table, row string) state.Visitable {
	m.work++
	return m.Context.Row(t, row)
}

// ScanRows implements operators.Context.
func (m *meter) ScanRows(t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	m.Context.ScanRows(t, prefix, from, func(row string, v state.Visitable) bool {
		m.work++
		return fn(row, v)
	})
}

// SetRow implements operators.Context.
func (m *meter) SetRow(t *state.Table, row string, v state.Visitable) {
	m.work += writeWork
	m.Context.SetRow(t, row, v)
}

// DeleteRow implements operators.Context.
func (m *meter) DeleteRow(t *state.Table, row string) {
	m.work += writeWork
	m.Context.DeleteRow(t, row)
}

// Emit implements operators.Context.
func (m *meter) Emit(out *operators.OutPort, key string, e state.Visitable) string {
	m.work += emitWork
	return m.Context.Emit(out, key, e)
}

// openLarge makes the call one of a large home, if it is one or has just become one.
func (h *home) openLarge() {
	if stored := h.o.large.Stored(h.c, ""); stored != nil {
		large := *stored
		h.large = &large
		for _, t := range [...]*state.Time{&large.Resume, &large.Earliest, &large.Wake, &large.Invitation.Until} {
			if *t > h.c.LogTime()+longestPause { // log time was set back
				*t = 0
			}
		}
	} else if h.c.Level() >= largeLevel && h.exceeds(h.o.limits.members, h.o.limits.links) {
		h.large = &Large{Stale: true}
	} else {
		return
	}
	h.meter = &meter{Context: h.c}
	h.c, h.r = h.meter, h.meter
	h.loadGuards()
}

func (h *home) exceeds(members, links int) bool {
	return h.o.members.Count(h.c) > members || h.o.links.Count(h.c) > links
}

// inTransition says whether the rows are between two states.
func (v *view) inTransition() bool {
	return v.large != nil && (v.large.Stale || v.o.tasks.Count(v.r) > 0 || v.o.arrivals.Count(v.r) > 0)
}

func (h *home) busy() bool { return len(h.plan) > 0 || h.inTransition() }

// step works until nothing is left, or the call has done enough.
func (h *home) step() {
	l, now := h.large, h.c.LogTime()
	for now >= l.Resume {
		l.Stale = l.Stale || l.Dirty && now >= l.Earliest
		switch {
		case !h.busy():
			return
		case h.meter.work >= h.o.limits.step:
			l.Resume = now + max(shortestPause, state.Time(h.meter.work)*pausePerWork)
		case h.runNextTask():
		case h.awaitsHandover() != 0:
			return
		case l.Stale:
			h.repartition("", nil)
		default:
			h.admitNext()
		}
	}
}

// work takes a step, or releases a message if the timer has an id.
func (o *Operator) work(c operators.Context, id string) error {
	h := o.open(c)
	switch {
	case h.large == nil:
	case id != "":
		h.releaseNext()
	default:
		h.step()
		h.scheduleReleases(releasedAtOnce)
	}
	h.close()
	return nil
}

// close ends a call. A large home stores what is left to do, and sets its timer for it.
func (h *home) close() {
	l, now := h.large, h.c.LogTime()
	if l == nil {
		return
	}
	h.step()
	if len(h.plan) > 0 {
		l.Wake = 0 // the timer is set anew, so that the tasks keep this call's cause
	}
	h.storePlan()
	h.closeErasure()
	if !h.awaitsInvited() {
		l.Invitation = Invitation{}
	}
	due := state.Time(0)
	switch soon := now + shortestPause; {
	case now < l.Resume:
		due = l.Resume
	case h.busy():
		due = max(soon, h.awaitsHandover())
	case h.nextInTurn() != "":
		due = soon
	case l.Dirty:
		due = l.Earliest
	case h.awaitsInvited():
		due = l.Invitation.Until
	case !h.exceeds(h.o.limits.members/2, h.o.limits.links/2):
		if h.becomeSmall() {
			return
		}
	}
	if due != 0 && (l.Wake <= now || due < l.Wake) {
		l.Wake = due
		h.o.working.Set(h.c, "", due)
	}
	if stored := h.o.large.Stored(h.c, ""); stored == nil || *stored != *l {
		h.o.large.Put(h.c, "", l)
	}
}

// becomeSmall drops the index, unless that is more than a step's work.
func (h *home) becomeSmall() bool {
	if h.o.evicted.Count(h.c)+h.o.latestConsents.Count(h.c) > deletedAtOnce {
		return false
	}
	list := h.all()
	for i := range list {
		h.relabel(list[i].key, list[i].was)
	}
	for !h.clearIndex("") {
	}
	h.o.large.Delete(h.c, "")
	h.o.working.Clear(h.c, "")
	return true
}
