package customer

import (
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// Forwarding is the address that an identifier leaves at its old home. Messages follow it move
// by move, which keeps them in order even if it returns. The row is deleted once the
// identifier knows its new home; see package identity.
type Forwarding struct {
	Home string `v:"home"`
	Move int64  `v:"move"` // its number
}

// maxHops bounds forwards in one chain of causes. After that a timer starts a new chain.
const maxHops = 6

const (
	// Limit (customers): Internal messages forwarded per step after linked identifiers have moved to another storage
	// key.
	// Beyond (steps): The rest follow in later steps, in order.
	relayBatch = 100
	// earlyRelayBatch takes its place below feature.SteppedScans.
	earlyRelayBatch = 1_000
)

// forwarder sends messages after the identifiers that have left a home, in the order in which they came.
type forwarder struct {
	*call

	forward     operators.Out[event.MemberUpdated]
	seek        operators.Out[event.MemberUpdated]
	relaySteps  *operators.Steps
	forwardings operators.Table[Forwarding]
	relayQueue  operators.Table[event.MemberUpdated]
}

// forwardInOrder sends a message after its identifier, behind any that are queued. Without a
// forwarding it goes to the identifier's own key.
func (fw *forwarder) forwardInOrder(e *event.MemberUpdated) {
	row, _, known := fw.findForwarding(e.Identifier, e.Move)
	if !known {
		fw.seek.Emit(fw.c, e.Identifier, e)
		return
	}
	waiting := fw.relayQueue.Keys(fw.c, row)
	if len(waiting) == 0 && e.Hops < maxHops {
		fw.forwardNow(e)
		return
	}
	last := identity.FormatSequence(0)
	if len(waiting) > 0 {
		last = nextSequence(waiting[len(waiting)-1][len(row):])
	}
	fw.relayQueue.Set(fw.c, row+last, *e)
	fw.relaySteps.Start(fw.c, "")
}

// nextSequence increments the number in a row key.
func nextSequence(number string) string {
	n, _ := strconv.ParseInt(number, 10, 64) // forwardInOrder wrote it
	return identity.FormatSequence(n + 1)
}

func (o *Operator) relayQueued(c operators.Context, _ string) (operators.Progress, error) {
	return o.beginTxn(c).forwarder.forwardQueued(), nil
}

// forwardQueued sends a batch of the queued messages, each as the start of a new chain of causes.
func (fw *forwarder) forwardQueued() operators.Progress {
	batch := min(fw.relaySteps.Limit(fw.c), earlyRelayBatch)
	rows := fw.relayQueue.FirstKeys(fw.c, "", batch+1)
	for _, row := range rows[:min(len(rows), batch)] {
		e, _ := fw.relayQueue.Get(fw.c, row)
		fw.relayQueue.Delete(fw.c, row)
		e.Hops = 0
		fw.forwardNow(&e)
	}
	return operators.MoreIf(len(rows) > batch, "")
}

func (fw *forwarder) forwardNow(e *event.MemberUpdated) {
	row, to, known := fw.findForwarding(e.Identifier, e.Move)
	if !known { // cleared meanwhile
		fw.seek.Emit(fw.c, e.Identifier, e)
		return
	}
	if e.Follow || e.Leave != "" { // the last message on this route
		fw.forwardings.Delete(fw.c, row)
	}
	on := *e
	on.Hops++
	if e.Move != event.Wherever {
		on.Move = to.Move
	}
	fw.forward.Emit(fw.c, to.Home, &on)
}

func forwardingRow(key string, move int64) string {
	return operators.RowKey(key, identity.FormatSequence(move))
}

func (fw *forwarder) storeForwarding(key string, to Forwarding) {
	fw.forwardings.Set(fw.c, forwardingRow(key, to.Move), to)
}

// findForwarding returns the move after a given one, or the last for [event.Wherever].
func (fw *forwarder) findForwarding(key string, move int64) (row string, to Forwarding, known bool) {
	if move != event.Wherever {
		row = forwardingRow(key, move+1)
		to, known = fw.forwardings.Get(fw.r, row)
		return row, to, known
	}
	fw.forwardings.Each(fw.r, operators.RowKey(key), func(last string, m *Forwarding) {
		row, to, known = last, *m, true
	})
	return row, to, known
}

// deleteForwardings deletes an identifier's forwardings up to a move.
func (fw *forwarder) deleteForwardings(key string, move int64) {
	for _, row := range fw.forwardings.Keys(fw.c, operators.RowKey(key)) {
		if row <= forwardingRow(key, move) {
			fw.forwardings.Delete(fw.c, row)
		}
	}
}
