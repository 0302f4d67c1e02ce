package identity

import (
	"fmt"
	"strconv"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Messages go from an identifier to its home, and stay in order when the home changes. The old
// home forwards them along each move and notifies the identifier. The identifier then sends a
// last message (Follow) along the old route and queues new ones until the current home
// answers, so nothing on the new route overtakes anything on the old.
//
// A long queue is sent in steps, and new messages join its end meanwhile. Each of those sends two
// older ones, so that the queue drains under any load.

// sendToHome sends a message, or queues it during a move.
func (tx *txn) sendToHome(m *event.MemberUpdated) {
	m.Identifier = tx.c.Key()
	if !tx.status.isQueuing() {
		tx.emitToHome(m)
		return
	}
	tx.status.Waiting++
	tx.o.waiting.Put(tx.c, FormatSequence(tx.status.Waiting), m)
	if tx.status.Draining {
		tx.sendOldest(1)
		tx.sendOldest(1)
	}
}

// FormatSequence returns a row key of 16 digits, as %016d does.
func FormatSequence(n int64) string {
	if n < 0 || n >= 1e16 {
		return fmt.Sprintf("%016d", n)
	}
	return string(strconv.AppendInt(make([]byte, 0, 17), 1e16+n, 10)[1:])
}

func (tx *txn) emitToHome(m *event.MemberUpdated) {
	m.Move = tx.status.Move
	if tx.status.Home == "" {
		if m.WantsState { // its customer has expired meanwhile
			return
		}
		tx.status.Home = tx.c.Key()
		m.Name = CustomerID(tx.c.Key(), tx.status.Erasures)
	}
	tx.o.Member.Emit(tx.c, tx.status.Home, m)
	if m.Leave != "" { // later messages wait until the home has released it
		tx.status.Following = true
	}
}

// askToBeGuest spares a new identifier a home of its own, which it would leave at once for that of a
// partner with a smaller key. Its messages wait for the answer.
func (tx *txn) askToBeGuest(partner string) {
	if key, s := tx.c.Key(), &tx.status; s.Home == "" && !s.Following && partner < key {
		s.Home, s.Following, s.Asking = key, true, true
		tx.o.Seek.Emit(tx.c, partner, &event.MemberUpdated{Identifier: partner, Guest: &event.Guest{Identifier: key, Name: CustomerID(key, s.Erasures), Move: s.Move}})
	}
}

// handlePlacement handles a home's notice that the identifier has left it, or its answer.
func (o *Operator) handlePlacement(c operators.Context, e *event.MemberPlaced) error {
	tx := o.beginTxn(c)
	switch {
	case e.IsExpired:
		return expirer{tx}.leaveHome()
	case e.Asked && !tx.status.Asking: // repeated after a recovery
	case e.Asked && e.Home == "":
		tx.status.Home, tx.status.Following, tx.status.Asking = "", false, false
		tx.sendWaiting()
	case !e.Left:
		tx.switchHome(e)
	case e.Move <= tx.status.Move:
		tx.clearForwarding(e.Home, e.Move)
	case e.Home == tx.status.Home && !tx.status.Following:
		o.followTimer.Set(c, "", c.LogTime())
	default:
		o.traces.Set(c, e.Home, Trace{Move: e.Move})
	}
	return tx.finishCall()
}

// clearForwarding lets a former home delete its forwardings up to a move.
func (tx *txn) clearForwarding(home string, move int64) {
	tx.o.Member.Emit(tx.c, home, &event.MemberUpdated{Identifier: tx.c.Key(), Cleared: move})
}

// followMove asks where the home is now. It runs from a timer, because the queued messages can
// cause further moves and chains of causes are bounded.
func (o *Operator) followMove(c operators.Context, _ string) error {
	tx := o.beginTxn(c)
	if !tx.status.Following && tx.status.Home != "" {
		tx.emitToHome(&event.MemberUpdated{Identifier: c.Key(), Follow: true}) // what still waits takes the new route
		tx.status.Following, tx.status.Draining = true, false
	}
	return tx.finishCall()
}

// switchHome sends the queued messages to the new home. All earlier ones have arrived, so
// former homes can stop forwarding.
func (tx *txn) switchHome(e *event.MemberPlaced) {
	tx.status.Home, tx.status.Move, tx.status.Following, tx.status.Asking = e.Home, e.Move, false, false
	if e.Home == "" && tx.status.Erased != 0 {
		tx.eraseLinks()
	}
	tx.sendWaiting()
	for _, home := range tx.o.traces.Keys(tx.c, "") {
		if t, _ := tx.o.traces.Get(tx.c, home); t.Move <= e.Move {
			tx.o.traces.Delete(tx.c, home)
			tx.clearForwarding(home, t.Move)
		}
	}
}

// waitingPerStep is small, because a home may regroup its members for each message.
//
// Limit (customers): Queued events and their lines forwarded per step after an identifier is merged into a customer.
// Beyond (steps): The rest follow in later steps, in order.
const waitingPerStep = 32

// sendWaiting sends the queued messages, or their first step.
func (tx *txn) sendWaiting() {
	tx.sendOldest(tx.o.drainSteps.Limit(tx.c))
	if tx.status.Draining {
		tx.o.drainSteps.Start(tx.c, "")
	}
}

// sendOldest sends queued messages until they and their lines are so many, or one must be answered first.
func (tx *txn) sendOldest(most int) {
	o, c := tx.o, tx.c
	var rows []string
	left := o.waiting.Count(c)
	if left <= most { // as after most links, for which a scan would allocate
		rows = o.waiting.Keys(c, "")
	} else {
		rows = o.waiting.FirstKeys(c, "", most)
	}
	for _, row := range rows {
		if tx.status.Following || most <= 0 {
			break
		}
		m, _ := o.waiting.Get(c, row)
		o.waiting.Delete(c, row)
		tx.emitToHome(&m)
		left, most = left-1, most-1
		if m.Fact != nil {
			most -= len(m.Fact.Items)
		}
	}
	tx.status.Draining = !tx.status.Following && left > 0
}

func (o *Operator) continueDraining(c operators.Context, _ string) (operators.Progress, error) {
	tx := o.beginTxn(c)
	tx.sendOldest(o.drainSteps.Limit(c))
	return operators.MoreIf(tx.status.Draining, ""), tx.finishCall()
}

// routeMessage passes on a message whose sender does not know the home.
func (o *Operator) routeMessage(c operators.Context, e *event.MemberUpdated) error {
	tx := o.beginTxn(c)
	m := *e
	m.Name = ""
	switch {
	case m.Route != nil:
		tx.continueRoute(&m)
	case m.Survey != nil && m.Leave == "":
		erasureTxn{tx}.handleSurvey(&m)
	case m.Guest != nil && (tx.status.isQueuing() || tx.status.Excluded != ""): // guests of guests would make a long chain of causes
		o.Decline.Emit(c, m.Guest.Identifier, &event.MemberPlaced{Asked: true})
	case m.Request != nil:
		tx.sendRequest(&m)
	case m.Consent != nil && !tx.admitEvent(m.Consent.Time, m.Consent.Granted):
	case len(m.Traits) > 0 && !tx.admitEvent(m.Traits[0].Time, false):
	case m.Recipient != nil && !tx.status.admitsRecipient(m.Recipient.Time):
	case m.Fact != nil && tx.status.predatesReturn(m.Fact.Time):
	case m.Follow, m.Leave != "": // it has left for good, and the home's answer is under way
	case tx.status.Excluded == "":
		tx.sendToHome(&m)
	case m.Meeting != nil:
		tx.declineInvitation(m.Meeting)
	}
	return tx.finishCall()
}

// declineInvitation makes the inviting home drop its link to this excluded identifier.
func (tx *txn) declineInvitation(m *event.HomeMerge) {
	decline := &event.MemberUpdated{Identifier: m.Other, Move: event.Wherever,
		Link: &event.MemberLink{Other: tx.c.Key()}}
	if tx.status.Excluded == Erased && tx.c.Level() >= feature.Subjects {
		decline.Erased = tx.status.Erased // the home keeps a link that is about to end the erasure
	}
	tx.o.Member.Emit(tx.c, m.Home, decline)
}
