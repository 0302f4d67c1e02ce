package counting

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// A broken promise is counted once, when its goods ship or end. It is counted at the location that caused the delay,
// which may no longer have the goods. So a line remembers who has given up its units ([orderrow.Delay]).

// Holding is what one location has or had of the order.
type Holding struct {
	Location string // empty for backordered units
	Lines    []int64

	FirstAttempt, LastAttempt int64 // that have reserved the units; 0 if none has
	// Received is when the location was told of the first units. It is 0 if that was the order's first decision, or if
	// the decision is no longer kept.
	Received state.Time
}

// findHolding returns nil if a list, which is sorted by location, lacks a location.
func findHolding(list []Holding, location string) *Holding {
	at, isFound := slices.BinarySearchFunc(list, location, func(h Holding, location string) int {
		return strings.Compare(h.Location, location)
	})
	if !isFound {
		return nil
	}
	return &list[at]
}

// judge returns the verdict on goods that were done at a time. held may be nil.
func (k *Counter) judge(c operators.Context, held *Holding, done, due state.Time) orderrow.Verdict {
	verdict := orderrow.Verdict{IsMissed: done > due}
	if !verdict.IsMissed || held == nil || c.Level() < feature.BrokenPromises {
		return verdict
	}
	if blamed := k.findBlamed(c, held, held.Received > due); blamed != held.Location {
		verdict.IsPassedOn, verdict.Blamed = true, blamed
	}
	return verdict
}

// findBlamed returns the location that has broken the promise of a holding. That is an earlier location which was late
// with the same units, or else the holder. An excused holder passes the blame to the last location that gave up the
// units, or to none.
func (k *Counter) findBlamed(c operators.Context, held *Holding, isExcused bool) string {
	earlier := ""
	for _, line := range held.Lines {
		delay := k.readDelay(c, line)
		if delay == nil {
			continue
		}
		// Units that the holder already had are not those which the other location gave up. But a pickup waits for all.
		isOtherParcel := held.FirstAttempt > 0 && held.FirstAttempt <= delay.Attempt && !k.isPickup()
		if isOtherParcel {
			continue
		}
		if delay.WasLate {
			return delay.Location
		}
		earlier = delay.Location
	}
	if isExcused {
		return earlier
	}
	return held.Location
}

func (k *Counter) readDelay(c operators.Context, line int64) *orderrow.Delay {
	if delay := k.Delays.Stored(c, orderrow.LineRow(line)); delay != nil && delay.Promise == k.Rows.Head.PromisedBy {
		return delay
	}
	return nil
}

// NoteDelay remembers that a location no longer has some units. With ifLate, it does so only if they were overdue.
func (k *Counter) NoteDelay(c operators.Context, held *Holding, at state.Time, ifLate bool) {
	due := k.FindHolderDue(c, held.Location)
	isLate := at > due
	if held.Received > due || ifLate && !isLate {
		return
	}
	for _, line := range held.Lines {
		k.storeDelay(c, line, orderrow.Delay{Location: held.Location, Attempt: held.LastAttempt, WasLate: isLate})
	}
}

// FindHolderDue is [Counter.findDue], except that the source of a pickup must allow for the way to the store.
func (k *Counter) FindHolderDue(c operators.Context, location string) state.Time {
	if x := k.Rows.Head.ReadExtras(); x.Pickup.MayBeShipped() && location != x.Store {
		return k.findLastDeparture(c, location)
	}
	return k.findDue(c, location)
}

// noteVoid makes a location answer for the delay of the goods whose shipment it has taken back.
func (k *Counter) noteVoid(c operators.Context, goods []event.ChangedLine) {
	if c.Level() < feature.BrokenPromises {
		return
	}
	for _, l := range goods {
		if len(l.Parts) > 0 {
			k.storeDelay(c, l.Line, orderrow.Delay{Location: l.Parts[0].Location, Attempt: k.Rows.Head.Attempt})
		}
	}
}

// storeDelay keeps the first location that was late.
func (k *Counter) storeDelay(c operators.Context, line int64, delay orderrow.Delay) {
	if known := k.readDelay(c, line); known == nil || !known.WasLate {
		delay.Promise = k.Rows.Head.PromisedBy
		k.Delays.Set(c, orderrow.LineRow(line), delay)
	}
}
