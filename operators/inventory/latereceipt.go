package inventory

import (
	"cmp"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// RFID may add a surplus to the book. That may be a delivery whose receipt is days late, and that receipt
// then adds the same units again. Only a count can tell such a receipt from that of a new delivery. Until then, the
// units that may be in the book twice are not promised.

// BookedSurplus follows a surplus after counts have booked it. Rows share it, so its methods return a copy.
type BookedSurplus struct {
	Units   int64      `v:"units"`   // that a receipt may still repeat
	Until   state.Time `v:"until"`   // a later receipt is that of a new delivery
	Doubled int64      `v:"doubled"` // the units that a receipt may have repeated
	Proved  int64      `v:"proved"`  // repeated units that a count has proved missing, and that are still in the book
	Came    state.Time `v:"came"`    // the time of the last receipt that may have repeated units
}

// latestReceipt is how long after the booking of a surplus its receipt may be recorded.
const latestReceipt = 7 * state.Day

// addUnits takes a correction that RFID has booked at a time. A negative one takes back a surplus. s may be nil.
func (s *BookedSurplus) addUnits(units int64, at state.Time) *BookedSurplus {
	if s == nil && units <= 0 {
		return nil
	}
	next := *cmp.Or(s, &BookedSurplus{})
	if at > next.Until {
		next.Units = 0
	}
	repeated := clampUnits(-units, 0, next.Proved) // these end a receipt's repetition, and leave the surplus as it is
	next.Units, next.Proved = max(0, next.Units+units+repeated), next.Proved-repeated
	if units > 0 {
		next.Until = at + latestReceipt
	}
	return &next
}

// followBook takes a call's change of the book of some shelves, and the units in that book afterwards.
func (s *BookedSurplus) followBook(shelves []*shelf, change, book int64) *BookedSurplus {
	carried, at := int64(0), state.Time(0)
	var backdated int64
	for _, sh := range shelves {
		carried, at = carried+sh.carried, max(at, sh.carriedAt)
		backdated += sh.backdated
	}
	if s.Doubled == 0 && at > s.Until {
		return nil
	}
	came := min(carried, change) // a receipt from before the booking does not change the book
	correction := change - min(0, carried)
	next, unread := *s, max(1, came/5) // the counts may have missed some of the surplus
	if came >= leastDelivery && came <= s.Units+unread && at <= s.Until {
		repeated := min(came, s.Units)
		next.Units, next.Doubled, next.Came = s.Units-repeated, s.Doubled+repeated, max(s.Came, at)
	}
	// A receipt from before the booking is the surplus's own, so no other receipt repeats those units.
	cleared := max(0, backdated-next.Units)
	next.Units = max(0, next.Units-backdated)
	next.Doubled = clampUnits(next.Doubled-cleared+min(0, correction), 0, book)
	return &next
}

// judgeDoubled returns the surplus after a full count that began after the receipt. The units stay in doubt if the count
// has missed at least half of them beyond its usual misses, but has not proved them missing.
func (p *balanceCount) judgeDoubled(scope *event.CountScope) *BookedSurplus {
	s := p.Surplus
	if s == nil || s.Doubled == 0 || !p.isFull || scope.Started < s.Came {
		return s
	}
	lacked := min(0, p.believed)
	short, proved := lacked-p.read, max(0, lacked-p.judged)
	usualMisses := fixed.MulDiv(p.book+lacked-s.Doubled, p.counts[0].MissRate, state.One)
	next := *s
	next.Doubled, next.Proved = max(0, min(s.Doubled, short)-proved), s.Proved+min(s.Doubled, proved)
	if 2*(short-usualMisses) < s.Doubled {
		next.Doubled = 0
	}
	return &next
}

// countDoubled returns the units of a balance that may be in the book twice. They are neither among the missing ones nor
// seen by fixed readers.
func (v *comparison) countDoubled(b *Balance, missing int64) int64 {
	if b.Surplus == nil || b.Surplus.Doubled == 0 {
		return 0
	}
	_, book := v.sumBook(b)
	return clampUnits(book-missing-sumPool(v.Live, b.Pool), 0, b.Surplus.Doubled)
}
