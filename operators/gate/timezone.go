package gate

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A till in the wrong time zone stamps its sales hours before they happen. Such a sale looks like one that was uploaded
// late, but explains no tag at its stamp. Once a location has several of them, an old sale covers tags at both times:
// after its stamp, and around its arrival. Those tags then show the clock's offset.

const (
	// maxZoneError is how slow a clock can be that has the wrong time zone.
	maxZoneError = 14 * state.Hour
	// These bound [TillClock.Unplaced]. Fewer than the least may belong to buyers whom the exit has missed.
	leastUnplaced, mostUnplaced = 4, 16
)

// allowForTimeZone lets an old sale end after its arrival, if the location's old sales don't fit their stamps.
func (o *Operator) allowForTimeZone(c operators.Context, m *Movement) {
	lag := c.LogTime() - m.Time
	if lag <= longestLinger || m.Quantity == 0 {
		return
	}
	t := *o.readTills(c)
	if lag+t.Clock.findOffset() > maxZoneError {
		return
	}
	t.Clock.addOldSale(c.LogTime())
	o.tills.Set(c, "", t)
	if t.Clock.Unplaced >= leastUnplaced || -t.Clock.findOffset() > longestLinger {
		m.Until += lag
	}
}

// addOldSale counts one sale of each upload. A wrong clock sends old sales all day, while a backlog comes at once.
func (k *TillClock) addOldSale(arrived state.Time) {
	switch pause := arrived - k.LastOld; {
	case pause > passagesKept:
		k.Unplaced = 1
	case pause > uploadGap:
		k.Unplaced = min(k.Unplaced+1, mostUnplaced)
	}
	k.LastOld = arrived
}

// placeOldSale counts an old sale that has explained a tag at its stamp, and reports whether that was probably chance.
func (k *TillClock) placeOldSale() (isChance bool) {
	isChance = k.Unplaced >= leastUnplaced
	k.Unplaced = max(0, k.Unplaced-2) // its arrival may have added one
	return isChance
}

// isBetweenTimes reports whether a tag has left long after a sale's time, but long before its arrival.
func (m *Movement) isBetweenTimes(p *Passage, rules *event.GatesPolicy) bool {
	return p.Time > m.Time+rules.SaleWindow+findLingerSpan(rules) && p.Time < m.Arrived-maxWait
}

// correctReturn returns a return with the time at which it happened, if the tills' clocks are slow. A fast clock may be
// that of another lane, and must not put the return before its goods came in.
func (k *TillClock) correctReturn(ret *Movement, now state.Time) *Movement {
	offset := k.findOffset()
	if offset >= 0 {
		return ret
	}
	corrected := *ret
	corrected.Time = max(ret.Time, min(ret.Time-offset, now))
	return &corrected
}
