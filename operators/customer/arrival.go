package customer

import (
	"slices"

	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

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
