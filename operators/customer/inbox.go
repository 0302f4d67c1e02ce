package customer

import (
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// Queued is a message in the inbox of a large home.
type Queued struct {
	Message event.MemberTold `v:"message"`
	Cause   operators.Cause  `v:"cause"`
}

// Invitation asks the home of a newly linked identifier to meet this one.
type Invitation struct {
	Host  string     `v:"host"`
	Guest string     `v:"guest"`
	Until state.Time `v:"until"`
}

// invitationWait ends the wait for an answer: two homes may wait for each other.
const invitationWait = 10 * state.Second

// How rows of the inbox begin. Answers of other homes come first: they finish what an earlier
// message began.
const (
	inboxAnswer  = "answer/"
	inboxOrdered = "ordered/"
)

func inboxRow(e *event.MemberTold, number int64) string {
	if e.Move == event.Wherever {
		return inboxAnswer + hold.Number(uint64(number))
	}
	return inboxOrdered + hold.Number(uint64(number))
}

// receive handles a message in its turn. Its number is 0 unless it comes from the inbox.
func (h *home) receive(e *event.MemberTold, number int64) {
	l, isNew := h.large, number == 0
	if isNew {
		number = l.Sequence + 1
	}
	if e.Leave == identity.Erased {
		h.setErasureOpen(true)
		l.ErasureUpTo = max(l.Sequence, number)
	}
	row, first := inboxRow(e, number), firstRows(h.c, h.o.inbox, "", 1)
	inTurn := (len(first) == 0 || row < first[0]) && !h.holdsBack(row)
	if inTurn && e.Leave != "" && l.Dirty && len(h.residents(e.Identifier)) > 0 {
		l.Stale = true // who is erased with him depends on who is who
	}
	if h.step(); inTurn && !h.busy() {
		h.dispatch(e)
		return
	}
	l.Sequence = max(l.Sequence, number)
	waiting := &Queued{Message: *e, Cause: h.c.Cause()}
	waiting.Message.Hops = -number // by which it is known when it comes again
	h.o.inbox.Put(h.c, row, waiting)
	if isNew {
		h.scheduleReleases(releasedPerNew)
	}
}

// holdsBack says whether a message waits for a meeting. Before an erasure homes meet one at a
// time, so that it finds all who were linked earlier.
func (h *home) holdsBack(row string) bool {
	return h.large.ErasureOpen && strings.HasPrefix(row, inboxOrdered) && h.awaitsInvited()
}

func (h *home) noteInvitation(host, guest string) {
	if h.large != nil {
		h.large.Invitation = Invitation{Host: host, Guest: guest, Until: h.c.LogTime() + invitationWait}
	}
}

func (h *home) awaitsInvited() bool {
	i := &h.large.Invitation
	return h.c.LogTime() < i.Until && h.o.members.Stored(h.c, i.Guest) == nil && len(h.residents(i.Host)) > 0
}

// nextInTurn is the row of the message that may be released now, or "".
func (h *home) nextInTurn() string {
	if first := firstRows(h.c, h.o.inbox, "", 1); len(first) > 0 && !h.busy() && !h.holdsBack(first[0]) {
		return first[0]
	}
	return ""
}

// scheduleReleases sets a timer for each message, so that it takes its course before the next.
func (h *home) scheduleReleases(most int) {
	if h.nextInTurn() == "" {
		return
	}
	for i := range min(most, h.o.inbox.Count(h.c)) {
		h.o.working.Set(h.c, strconv.Itoa(i), h.c.LogTime())
	}
}

// releaseNext sends the home a message that has waited. It has a call of its own, so that one
// that fails is a dead letter and holds up no other.
func (h *home) releaseNext() {
	row := h.nextInTurn()
	if row == "" {
		return
	}
	waiting, _ := h.o.inbox.Get(h.c, row)
	h.o.inbox.Delete(h.c, row)
	if engine, ok := h.meter.Context.(operators.Deferring); ok {
		engine.RestoreCause(waiting.Cause)
	}
	h.o.Forward.Emit(h.c, h.c.Key(), &waiting.Message)
}

// closeErasure ends an erasure of which no step and no message is left.
func (h *home) closeErasure() {
	if !h.large.ErasureOpen || h.busy() {
		return
	}
	first := firstRows(h.c, h.o.inbox, "", 1)
	h.setErasureOpen(len(first) > 0 && first[0] <= inboxOrdered+hold.Number(uint64(h.large.ErasureUpTo)))
}

func (h *home) setErasureOpen(open bool) {
	if engine, ok := h.meter.Context.(operators.Deferring); ok && open != h.large.ErasureOpen {
		engine.SetErasing(open)
	}
	h.large.ErasureOpen = open
}

// Arrival is who has come to a large home with one handover, and is not in its index yet.
type Arrival struct {
	Keys  []string   `v:"keys"`
	Until state.Time `v:"until"` // the rest is waited for until then,
	Waits int64      `v:"waits"` // and was so often before
}

// How rows of arrivals begin. The sending home follows, or a number.
const (
	arrivalOpen     = "open/"
	arrivalComplete = "complete/"
)

// maxAdmitted is how many identifiers, and links, join a large home without a pass over it.
const maxAdmitted = 256

// The end of a handover is lost only with a group's log. It is waited for in several turns,
// so that an outage, in which log time leaps, counts as one.
const (
	handoverWait  = longestPause
	handoverWaits = 10
)

// noteArrival records a part of a handover.
func (h *home) noteArrival(e *Handed) {
	row := arrivalOpen + e.From
	a, _ := h.o.arrivals.Get(h.c, row)
	a = Arrival{Keys: slices.Clip(a.Keys), Until: h.c.LogTime() + handoverWait}
	for i := range e.Members {
		a.Keys = append(a.Keys, e.Members[i].Identifier)
	}
	if h.large.Stale || len(a.Keys) > maxAdmitted {
		h.large.Stale, a.Keys = true, nil
	}
	if e.Last {
		h.o.arrivals.Delete(h.c, row)
		if h.large.Stale {
			return
		}
		h.large.Sequence++
		row = arrivalComplete + hold.Number(uint64(h.large.Sequence))
	}
	h.o.arrivals.Set(h.c, row, a)
}

// awaitsHandover returns until when the rest of a handover is waited for, 0 if none is open.
func (h *home) awaitsHandover() state.Time {
	for {
		rows := firstRows(h.c, h.o.arrivals, arrivalOpen, 1)
		if len(rows) == 0 {
			return 0
		}
		a, _ := h.o.arrivals.Get(h.c, rows[0])
		if left := a.Until - h.c.LogTime(); 0 < left && left <= handoverWait { // more if log time was set back
			return a.Until
		}
		if a.Until, a.Waits = h.c.LogTime()+handoverWait, a.Waits+1; a.Waits < handoverWaits {
			h.o.arrivals.Set(h.c, rows[0], a)
		} else {
			h.o.arrivals.Delete(h.c, rows[0])
			h.large.Stale = true
		}
	}
}

// admitNext takes the oldest arrival into the index.
func (h *home) admitNext() {
	row := firstRows(h.c, h.o.arrivals, arrivalComplete, 1)[0]
	keys := h.o.arrivals.Stored(h.c, row).Keys
	h.o.arrivals.Delete(h.c, row)
	if h.upToDate() && h.attach(keys) {
		return
	}
	h.large.Dirty = true
	for _, key := range keys {
		h.do(Task{Kind: taskIndex, Key: key})
	}
}
