package gate

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A sale whose goods have not left within the sale window belongs to a customer who is still in the store, or to one whom
// the door has missed. In the first case it must cover a later tag. In the second it would only hide a theft. A location
// learns which case it has.

// AlertTally counts the tags in a location's recent alerts, and its evidence about sales that stay unused.
type AlertTally struct {
	Alerted   int64 `v:"alerted"`
	Withdrawn int64 `v:"withdrawn"`
	Late      int64 `v:"late"`   // tags that only an old sale could explain
	Unused    int64 `v:"unused"` // old sales that buyers with a sale of their own came across, up to unusedSales
}

const (
	// Customers may linger for so many further sale windows, and at most so long.
	lingerWindows, longestLinger = 3, 90 * state.Minute
	// alertMemory is the number of tags at which the tally is halved.
	alertMemory = 256
	// unusedSales show that a door misses buyers.
	unusedSales = 2
	// Customers are taken to linger while there is one late tag to lateShare standing alerts. Far fewer thieves meet an
	// unused sale by chance. Half a late tag is assumed from the start.
	lateShare = 8
	// probedSales bounds the search for an unused sale.
	probedSales = 8
)

// findLingerSpan returns for how long after the sale window a sale may still cover a tag.
func findLingerSpan(rules *event.GatesPolicy) state.Time {
	return min(lingerWindows*rules.SaleWindow, longestLinger)
}

func (t *AlertTally) forgetOldTags() {
	if t.Alerted+t.Late >= alertMemory {
		t.Alerted, t.Withdrawn, t.Late = t.Alerted/2, t.Withdrawn/2, t.Late/2
	}
}

// acceptLateTag counts a tag that has met an old sale with a free unit, and reports whether that sale may cover it.
func (o *Operator) acceptLateTag(c operators.Context) bool {
	t, _ := o.alertTally.Get(c, "")
	isAccepted := t.Unused < unusedSales || lateShare*t.Late+lateShare/2 > t.Alerted-t.Withdrawn
	t.forgetOldTags()
	t.Late++
	o.alertTally.Set(c, "", t)
	return isAccepted
}

// probeOldSales looks for an unused sale that ends within a span, until the location knows that it has such sales.
func (o *Operator) probeOldSales(c operators.Context, sku string, from, until state.Time) {
	t, _ := o.alertTally.Get(c, "")
	if t.Unused >= unusedSales || t.Alerted == 0 {
		return
	}
	prefix, rows, isUnused := operators.RowKey(event.BookedSale, sku), 0, false
	o.sales.ScanFrom(c, prefix, prefix+timeKey(from), func(_ string, m *Movement) bool {
		rows++
		isUnused = m.Until < until && m.freeUnits() > 0
		return m.Until < until && !isUnused && rows < probedSales
	})
	if isUnused {
		t.Unused++
		o.alertTally.Set(c, "", t)
	}
}
