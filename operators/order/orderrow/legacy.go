package orderrow

import (
	"bytes"
	"slices"

	"anabranch.dev/internal/lib/feature"
)

// spillLegacy must follow every change of a small order. Below feature.CompactOrders an order is large as
// soon as it outgrows its row, even if it would fit again when the call ends.
func (w *Rows) spillLegacy() {
	if w.level < feature.CompactOrders && w.smallBytes() > maxSmallBytes {
		w.spill()
	}
}

// storeLegacy is [Rows.Store] below feature.CompactOrders. The row includes the phase and every expiry.
func (w *Rows) storeLegacy() {
	head := *w.Head
	if w.level < feature.OrderEdits {
		head.Source, head.Event = "", 0
	}
	if !w.IsLarge {
		head.Small = &Small{Lines: slices.Clone(w.lines.items)}
		if !head.IsDecided() || len(w.demands.items) > 0 {
			head.Small.Demands, head.Small.Resources = slices.Clone(w.demands.items), slices.Clone(w.resources.items)
			head.Small.Plan = bytes.Clone(w.plan)
		}
	}
	w.tables.Heads.Set(w.c, HeadKey, head)
}

// trimToLevel clears the fields that a level does not store, so that a row in memory equals a reloaded one.
func (l *Line) trimToLevel(level uint8) {
	if level >= feature.Deadlines { // feature.TradeJournal has the same level
		return
	}
	l.SupplyDue, l.MostFailed = 0, 0
	if level < feature.ShipmentsAsSent {
		l.Excess = 0
	}
}
