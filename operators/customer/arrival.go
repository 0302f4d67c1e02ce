package customer

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Arrival lists the members that one handover brought to a large home and that are not indexed
// yet. The home is busy until the handover is complete and they are admitted.
type Arrival struct {
	Keys  []string   `v:"keys"`
	Until state.Time `v:"until"` // end of the current wait for the rest
	Waits int64      `v:"waits"` // waits that have expired
}

// Row prefixes of arrivals, followed by the sending home (open) or a number (complete).
const (
	arrivalOpen     = "open/"
	arrivalComplete = "complete/"
)

// maxAdmitted is how many identifiers, and links, join a large home without a pass over it.
const maxAdmitted = 256

// The end of a handover is lost only with a group's log. The timeout is divided into several
// waits, so that an outage, in which log time jumps, uses up only one.
const (
	handoverWait  = longestPause
	handoverWaits = 10
)

// noteArrival records a part of a handover.
func (bl *backlog) noteArrival(e *Handover) {
	row := arrivalOpen + e.From
	a, _ := bl.arrivals.Get(bl.c, row)
	a = Arrival{Keys: slices.Clip(a.Keys), Until: bl.c.LogTime() + handoverWait}
	for i := range e.Members {
		a.Keys = append(a.Keys, e.Members[i].Identifier)
	}
	if bl.large.Stale || len(a.Keys) > maxAdmitted {
		bl.large.Stale, a.Keys = true, nil
	}
	if e.Last {
		bl.arrivals.Delete(bl.c, row)
		if bl.large.Stale {
			return
		}
		bl.large.Sequence++
		row = arrivalComplete + operators.RowNumber(uint64(bl.large.Sequence))
	}
	bl.arrivals.Set(bl.c, row, a)
}

// awaitHandover returns when the wait for an open handover ends, or 0 if none is open. It renews a wait
// that has expired, and after the last one gives the handover up.
func (bl *backlog) awaitHandover() state.Time {
	for {
		rows := bl.arrivals.FirstKeys(bl.c, arrivalOpen, 1)
		if len(rows) == 0 {
			return 0
		}
		a, _ := bl.arrivals.Get(bl.c, rows[0])
		if left := a.Until - bl.c.LogTime(); 0 < left && left <= handoverWait { // more if log time was set back
			return a.Until
		}
		a.Until, a.Waits = bl.c.LogTime()+handoverWait, a.Waits+1
		if a.Waits < handoverWaits {
			bl.arrivals.Set(bl.c, rows[0], a)
		} else {
			bl.arrivals.Delete(bl.c, rows[0])
			bl.large.Stale = true
		}
	}
}

// takeArrival deletes the oldest complete arrival, of which there must be one, and returns its members.
func (bl *backlog) takeArrival() []string {
	row := bl.arrivals.FirstKeys(bl.c, arrivalComplete, 1)[0]
	keys := bl.arrivals.Stored(bl.c, row).Keys
	bl.arrivals.Delete(bl.c, row)
	return keys
}

// dropCompleteArrivals is for a pass, which indexes their members anyway.
func (bl *backlog) dropCompleteArrivals() { bl.arrivals.DeletePrefix(bl.c, arrivalComplete) }
