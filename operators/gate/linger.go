package gate

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A sale whose goods have not left within the sale window belongs to a customer who is still in the store, or to one whom
// the door has missed. In the first case it must cover a later tag. In the second it would only hide a theft. A location
// learns which case it has, and for how long its customers linger.

// AlertTally counts the tags in a location's recent alerts, and its evidence about sales that stay unused.
type AlertTally struct {
	Alerted   int64 `v:"alerted"`
	Withdrawn int64 `v:"withdrawn"`
	Unused    int64 `v:"unused"` // old sales that buyers with a sale of their own came across, up to unusedSales

	Late []LateTags `v:"late"` // by the window after the sale window in which they left
}

// LateTags counts the tags that only an old sale could explain.
type LateTags struct {
	Tags int64 `v:"tags"`
}

const (
	// Customers may linger for so many further sale windows, and at most so long.
	lingerWindows, longestLinger = 3, 90 * state.Minute
	// alertMemory is the number of tags at which the tally is halved.
	alertMemory = 256
	// unusedSales show that a door misses buyers.
	unusedSales = 2
	// Customers are taken to linger while there is one late tag to lateShare standing alerts. Far fewer thieves meet an
	// unused sale by chance. They are also taken to linger until there are firstAlerts.
	lateShare, firstAlerts = 16, 4
	// probedSales bounds the search for an unused sale.
	probedSales = 8
)

// findLingerSpan returns for how long after the sale window a sale may still cover a tag.
func findLingerSpan(rules *event.GatesPolicy) state.Time {
	return min(lingerWindows*rules.SaleWindow, longestLinger)
}

// forgetOldTags also makes Late the caller's own copy.
func (t *AlertTally) forgetOldTags() {
	late, total := make([]LateTags, lingerWindows), t.Alerted
	copy(late, t.Late)
	for _, l := range late {
		total += l.Tags
	}
	t.Late = late
	if total < alertMemory {
		return
	}
	t.Alerted, t.Withdrawn = t.Alerted/2, t.Withdrawn/2
	for i := range late {
		late[i].Tags /= 2
	}
}

// acceptOldSale counts a tag that has met an old sale with a free unit, and reports whether that sale may cover it.
func (o *Operator) acceptOldSale(c operators.Context, v *Verdict, m *Movement) bool {
	rules := o.readPolicy(c)
	// The correction of a fast clock does not age the sale, which may be from a lane whose clock is right.
	beyond := v.Passage.Time - m.Time - max(0, m.Offset) - rules.SaleWindow
	if beyond <= 0 { // a wrong clock has only made the sale seem old
		return true
	}
	// The tag's own sale may yet arrive. The tag tries again shortly before its alert is due.
	if due := v.Arrived + 3*o.readTills(c).Delay.findWait()/4; c.LogTime() < due {
		o.lingerTimer.Set(c, v.Passage.rowKey(), due)
		return false
	}
	t, _ := o.alertTally.Get(c, "")
	t.forgetOldTags()
	late := &t.Late[min(lingerWindows*beyond/findLingerSpan(rules), lingerWindows-1)]
	isAccepted := t.Unused < unusedSales || lateShare*late.Tags+firstAlerts > t.Alerted-t.Withdrawn
	late.Tags++
	o.alertTally.Set(c, "", t)
	return isAccepted
}

func (o *Operator) retryOldSale(c operators.Context, row string) error {
	if v, known := o.passages.Get(c, row); known && v.needsCover() && o.searches.Stored(c, row) == nil {
		o.seekCover(c, &v)
	}
	return nil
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
