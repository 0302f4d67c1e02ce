package customer

import (
	"strconv"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// Queued is a message in the inbox of a large home. Messages wait there while the home is
// busy, and are released in order, each in a call of its own.
type Queued struct {
	Message event.MemberUpdated `v:"message"` // its Hops is minus its number; see [ticket]
	Cause   operators.Cause     `v:"cause"`
}

// Row prefixes of the inbox. Answers of other homes sort first: they finish what an earlier
// message began.
const (
	inboxAnswer  = "answer/"
	inboxOrdered = "ordered/"
)

func inboxRow(e *event.MemberUpdated, number int64) string {
	if e.Move == event.Wherever {
		return inboxAnswer + operators.RowNumber(uint64(number))
	}
	return inboxOrdered + operators.RowNumber(uint64(number))
}

// inbox holds the messages of a large home while it is busy, and releases them in order.
type inbox struct {
	*call
	backlog *backlog
	inviter *inviter

	forward   operators.Out[event.MemberUpdated]
	workTimer operators.Timer
	queue     operators.Table[Queued]
}

// ticket is a message's place in the order of a large home.
//
// A released message comes through the same port as a new one, and must keep its place if the home is busy
// again by then. It has no field for that, so it carries its number as negative Hops, which no other message has.
type ticket struct {
	number int64
	row    string // in the inbox
	isNew  bool   // it does not come from the inbox
	inTurn bool   // nothing in the inbox precedes it, and no invitation holds it back
}

// splitTicketNumber returns a message as it first came, and its number, which is 0 unless the inbox has released it.
func splitTicketNumber(e *event.MemberUpdated) (*event.MemberUpdated, int64) {
	if e.Hops >= 0 {
		return e, 0
	}
	released := *e
	released.Hops = 0
	return &released, -e.Hops
}

// issueTicket finds a message's place. An erasure is open from now on, even if it has to wait.
func (ib *inbox) issueTicket(e *event.MemberUpdated, number int64) ticket {
	l, t := ib.large, ticket{number: number, isNew: number == 0}
	if t.isNew {
		t.number = l.Sequence + 1
	}
	if e.Leave == identity.Erased || e.Survey != nil {
		ib.setErasureOpen(true)
		l.ErasureUpTo = max(l.Sequence, t.number)
	}
	t.row = inboxRow(e, t.number)
	first := ib.queue.FirstKeys(ib.c, "", 1)
	t.inTurn = (len(first) == 0 || t.row < first[0]) && !ib.holdsBack(t.row)
	needsPartition := e.Leave != "" || e.Survey != nil ||
		e.Route != nil && (e.Consent != nil || e.Traits != nil || e.Route.Kind == identity.RouteSplitCheck)
	if t.inTurn && needsPartition && l.Dirty && len(ib.roster.readResidents(e.Identifier)) > 0 {
		l.Stale = true // the extent of an erasure or a consent depends on the current partition
	}
	return t
}

// queueMessage makes a message wait.
func (ib *inbox) queueMessage(e *event.MemberUpdated, t ticket) {
	ib.large.Sequence = max(ib.large.Sequence, t.number)
	waiting := &Queued{Message: *e, Cause: ib.c.Cause()}
	waiting.Message.Hops = -t.number
	ib.queue.Put(ib.c, t.row, waiting)
	if t.isNew {
		ib.scheduleReleases(releasedPerNew)
	}
}

// holdsBack reports whether a message must wait for an invitation. Before an erasure homes
// join one at a time, so that it reaches every identifier that was linked earlier.
func (ib *inbox) holdsBack(row string) bool {
	return ib.large.ErasureOpen && strings.HasPrefix(row, inboxOrdered) && ib.inviter.awaitsInvited()
}

// nextInTurn is the row of the message that may be released now, or "".
func (ib *inbox) nextInTurn() string {
	if first := ib.queue.FirstKeys(ib.c, "", 1); len(first) > 0 && !ib.backlog.isBusy() && !ib.holdsBack(first[0]) {
		return first[0]
	}
	return ""
}

// scheduleReleases sets one timer per message, so that each runs to completion before the
// next.
func (ib *inbox) scheduleReleases(most int) {
	if ib.nextInTurn() == "" {
		return
	}
	for i := range min(most, ib.queue.Count(ib.c)) {
		ib.workTimer.Set(ib.c, strconv.Itoa(i), ib.c.LogTime())
	}
}

// releaseNext sends the next queued message to the home itself. In a call of its own, a
// failure dead-letters only that message.
func (ib *inbox) releaseNext() {
	row := ib.nextInTurn()
	if row == "" {
		return
	}
	waiting, _ := ib.queue.Get(ib.c, row)
	ib.queue.Delete(ib.c, row)
	operators.EngineOf(ib.c).RestoreCause(waiting.Cause)
	ib.forward.Emit(ib.c, ib.c.Key(), &waiting.Message)
}

// closeErasure ends an erasure once none of its tasks and messages is left.
func (ib *inbox) closeErasure() {
	if !ib.large.ErasureOpen || ib.backlog.isBusy() {
		return
	}
	first := ib.queue.FirstKeys(ib.c, "", 1)
	ib.setErasureOpen(len(first) > 0 && first[0] <= inboxOrdered+operators.RowNumber(uint64(ib.large.ErasureUpTo)))
}

// setErasureOpen also tells the engine, which sweeps no files while an erasure is unfinished.
func (ib *inbox) setErasureOpen(open bool) {
	if open != ib.large.ErasureOpen {
		operators.EngineOf(ib.c).SetErasing(open)
	}
	ib.large.ErasureOpen = open
}
