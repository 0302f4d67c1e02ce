package inventory

import "anabranch.dev/state"

// Counts book a surplus that two of them have found. It may be a delivery whose receipt is days late, and that receipt
// then adds the same units again. Only a count can tell such a receipt from that of a new delivery. Until then, the
// units that may be in the book twice are not promised.

// BookedSurplus follows a surplus after counts have booked it. It may be nil. Rows share it, so its methods return
// a copy.
type BookedSurplus struct {
	Units   int64      `v:"units"`   // that a receipt may still repeat
	Until   state.Time `v:"until"`   // a later receipt is that of a new delivery
	Doubled int64      `v:"doubled"` // the units that a receipt may have repeated
}

// latestReceipt is how long after the booking of a surplus its receipt may be recorded.
const latestReceipt = 7 * state.Day

// addUnits takes a surplus that was booked at a time.
func (s *BookedSurplus) addUnits(units int64, at state.Time) *BookedSurplus {
	next := &BookedSurplus{Units: units, Until: at + latestReceipt}
	if s != nil {
		next.Doubled = s.Doubled
	}
	if s != nil && at <= s.Until {
		next.Units += s.Units
	}
	return next
}

// followBook takes the units that came at a time, a correction of the book, and the units in the book afterwards.
func (s *BookedSurplus) followBook(came int64, at state.Time, correction, book int64) *BookedSurplus {
	if s == nil || s.Doubled == 0 && at > s.Until {
		return nil
	}
	next, unread := *s, max(1, came/5) // the counts may have missed some of the surplus
	if came >= leastDelivery && came <= s.Units+unread && at <= s.Until {
		repeated := min(came, s.Units)
		next.Units, next.Doubled = s.Units-repeated, s.Doubled+repeated
	}
	next.Doubled = clampUnits(next.Doubled+min(0, correction), 0, book)
	return &next
}

// followCount takes the new shortfall of a full count, and the part of it that the count has proved. A shortfall of less
// than half the doubled units consists of ordinary misses.
func (s *BookedSurplus) followCount(short, proved int64) *BookedSurplus {
	if s == nil {
		return nil
	}
	next := &BookedSurplus{Units: s.Units, Until: s.Until}
	if 2*short >= s.Doubled {
		next.Doubled = max(0, min(s.Doubled, short)-proved)
	}
	return next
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
