package tally

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// headCache keeps the heads of the orders that an entry has touched. The simple way is to read a head after the
// entry, but the store has encoded it by then, and decoding it would be a large part of the tally's cost.
//
// Invariant: a kept head is the stored one. So every call of the stage renews it, and none is trusted after a rollback.
type headCache struct {
	table operators.Table[orderrow.Head]
	kept  map[string]*orderrow.Head // nil until the period begins
}

func (h *headCache) followCalls(stage *operators.Declaration) {
	for _, port := range stage.Ins {
		handle := port.Handle
		port.Handle = func(c operators.Context, e state.Visitable) error { return h.endCall(c, handle(c, e)) }
	}
	for _, timer := range stage.Timers {
		fire := timer.Fire
		timer.Fire = func(c operators.Context, id string) error { return h.endCall(c, fire(c, id)) }
	}
}

func (h *headCache) endCall(c operators.Context, err error) error {
	if err != nil {
		delete(h.kept, c.Key())
	} else if h.kept != nil {
		h.kept[c.Key()] = h.table.Stored(c, orderrow.HeadKey)
	}
	return err
}

// dropIfRolledBack looks for a dead letter, which a call leaves that is undone after its handler has succeeded.
func (h *headCache) dropIfRolledBack(records []*operators.Record) {
	if slices.ContainsFunc(records, func(r *operators.Record) bool { return r.Port == 0 }) {
		clear(h.kept)
	}
}

// readHead returns nil if the reader's group does not have the order.
func (h *headCache) readHead(r operators.Reader) *orderrow.Head {
	if head := h.kept[r.Key()]; head != nil && h.table.HasRows(r) {
		return head
	}
	return h.table.Stored(r, orderrow.HeadKey)
}
