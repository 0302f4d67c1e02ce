package customer

import (
	"fmt"
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
)

// Moved is where an identifier went from here.
type Moved struct {
	Home string `v:"home"`
	Move int64  `v:"move"` // its number
}

// maxHops is how often something is passed on in one go: causes may not form long chains,
// and who has moved twenty times has a long one behind him.
const maxHops = 6

// relayedAtOnce is how much of what waits is passed on in one call.
const relayedAtOnce = 1_000

// passOn sends something the way that an identifier has gone, or, if nothing is known
// of it here, to the identifier itself.
func (h *home) passOn(e *event.MemberTold) {
	row, _, known := h.next(e.Identifier, e.Move)
	if !known {
		h.o.Seek.Emit(h.c, e.Identifier, e)
		return
	}
	waits, last := false, fmt.Sprintf("%016d", 0)
	h.o.passing.Scan(h.c, row, func(other string, _ *event.MemberTold) bool {
		waits, last = true, after(other[len(row):])
		return true
	})
	if !waits && e.Hops < maxHops {
		h.forward(e)
		return
	}
	h.o.passing.Set(h.c, row+last, *e)
	h.o.relaying.Set(h.c, "", h.c.LogTime())
}

// after is the number after another, as both stand in rows.
func after(number string) string {
	n, _ := strconv.ParseInt(number, 10, 64) // we have written it
	return fmt.Sprintf("%016d", n+1)
}

// relay passes on what waits, in order.
func (o *Operator) relay(c operators.Context, _ string) error {
	h, rows := o.open(c), firstRows(c, o.passing, "", relayedAtOnce+1)
	if len(rows) > relayedAtOnce {
		rows = rows[:relayedAtOnce]
		o.relaying.Set(c, "", c.LogTime())
	}
	for _, row := range rows {
		e, _ := o.passing.Get(c, row)
		o.passing.Delete(c, row)
		e.Hops = 0
		h.forward(&e)
	}
	return nil
}

func (h *home) forward(e *event.MemberTold) {
	row, to, known := h.next(e.Identifier, e.Move)
	if !known { // cleared meanwhile
		h.o.Seek.Emit(h.c, e.Identifier, e)
		return
	}
	if e.Follow || e.Leave != "" { // nothing else comes this way
		h.o.moved.Delete(h.c, row)
	}
	on := *e
	on.Hops++
	if e.Move != event.Wherever {
		on.Move = to.Move
	}
	h.o.Forward.Emit(h.c, to.Home, &on)
}

func movedRow(key string, move int64) string { return hold.Key(key, fmt.Sprintf("%016d", move)) }

// next is the move of an identifier that came after another one, or its last from here.
func (v *view) next(key string, move int64) (row string, to Moved, known bool) {
	if move != event.Wherever {
		row = movedRow(key, move+1)
		to, known = v.o.moved.Get(v.r, row)
		return row, to, known
	}
	v.o.moved.Scan(v.r, hold.Key(key), func(last string, m *Moved) bool {
		row, to, known = last, *m, true
		return true
	})
	return row, to, known
}

// cleared forgets moves of an identifier, up to one, that nothing follows any more.
func (h *home) cleared(key string, move int64) {
	for _, row := range rowsOf(h.c, h.o.moved, hold.Key(key)) {
		if row <= movedRow(key, move) {
			h.o.moved.Delete(h.c, row)
		}
	}
}
