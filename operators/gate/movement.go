package gate

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rfid/epc"
	"anabranch.dev/state"
)

// Movement is a number of units that the ledger has booked, each of which explains one tag.
type Movement struct {
	ID       uint64     `v:"id"`
	Kind     string     `v:"kind"`
	SKU      string     `v:"sku"`
	Delivery string     `v:"delivery"` // if a dock door checks it
	Time     state.Time `v:"time"`     // when its tags are most likely to pass
	From     state.Time `v:"from"`
	Until    state.Time `v:"until"`
	Quantity int64      `v:"quantity"`
	Exited   int64      `v:"exited"` // units taken by tills, exits and returns
	Docked   []Match    `v:"docked"`

	// Of a sale: its log time, and what was subtracted from its event time to correct the till's clock.
	Arrived state.Time `v:"arrived" since:"feature.ExitEvidence" rare:"true"`
	Offset  state.Time `v:"offset" since:"feature.ExitEvidence" rare:"true"`
}

// Match is the units of a movement that were in one load.
type Match struct {
	Load  string `v:"load"`
	Units int64  `v:"units"`
}

// Share is the units that a shipment has added to a pool.
type Share struct {
	Units int64 `v:"units"`
}

const (
	// tillSkew is how much later than an exit its sale may have happened.
	tillSkew = 2 * state.Minute
	// transitWait is how long after its date, or its dispatch, a transfer is expected.
	transitWait = 14 * state.Day
	// longestSpan exceeds the time from a movement's beginning to its end under any policy, except for inbound transfers.
	longestSpan = 4*state.Day + state.Hour
	// maxShipments bounds what a dock door's counts are matched with, since a warehouse may ship an SKU all day long.
	//
	// Limit (stores): Shipments per SKU and location within `dock_window_us` whose exact times are kept for matching
	// gate reads.
	// Beyond (forgets shipment_times): Further shipments are grouped into intervals of 1/144 of that window (default: 5
	// minutes). The matching tolerance grows by one interval.
	maxShipments   = 256
	poolsPerWindow = 144
)

func (m *Movement) rowKey() string {
	return operators.RowKey(m.Kind, m.SKU) + timeKey(m.Until) + operators.RowNumber(m.ID)
}

func (m *Movement) freeUnits() int64 {
	free := m.Quantity - m.Exited
	for _, d := range m.Docked {
		free -= d.Units
	}
	return free
}

func isFreight(kind string) bool {
	return kind == event.BookedReceipt || kind == event.BookedTransferIn || kind == event.BookedTransferOut
}

func (o *Operator) tableOf(kind string) operators.Table[Movement] {
	if isFreight(kind) {
		return o.freight
	}
	return o.sales
}

func (o *Operator) saveMovement(c operators.Context, m *Movement) {
	o.tableOf(m.Kind).Set(c, m.rowKey(), *m)
}

// listMovements returns copies of an SKU's movements that have not ended at from: kind by kind, those that end first
// first. It leaves out those that begin at until or later.
func (o *Operator) listMovements(c operators.Context, sku string, from, until state.Time, kinds ...string) (list []Movement) {
	for _, kind := range kinds {
		prefix := operators.RowKey(kind, sku)
		o.tableOf(kind).ScanFrom(c, prefix, prefix+timeKey(from), func(_ string, m *Movement) bool {
			if m.From < until {
				list = append(list, *m)
			}
			// Rows are in the order of their ends, and one that ends later may have begun earlier.
			return m.Until-longestSpan < until || kind == event.BookedTransferIn
		})
	}
	return list
}

// recordMovement marks the tags that a movement names, and keeps its other units for the gates.
// A known movement takes the new quantity: that of an EPCIS event grows tag by tag, and may be reversed.
func (o *Operator) recordMovement(c operators.Context, e *event.GoodsBooked) error {
	rules := o.readPolicy(c)
	m := newMovement(e, rules)
	m.Quantity = max(0, m.Quantity-o.markTags(c, e))
	if m.Kind == event.BookedShipment && c.Level() >= feature.SteppedScans {
		m = o.poolShipment(c, m)
	}
	isWeighed := m.Kind == event.BookedSale && c.Level() >= feature.ExitEvidence
	if isWeighed {
		m.Until += findLingerSpan(rules)
		if !e.IsTotal { // which must get the same row each time
			o.allowForTimeZone(c, m)
		}
	}
	before, known := o.tableOf(m.Kind).Get(c, m.rowKey())
	if isWeighed {
		if known {
			m.Time, m.From, m.Arrived, m.Offset = before.Time, before.From, before.Arrived, before.Offset
		} else {
			o.correctSale(c, m)
			o.noteSale(c, m.Time)
		}
	}
	if m.Quantity == before.Quantity {
		return nil
	}
	m.Exited, m.Docked = before.Exited, before.Docked
	if (isFreight(m.Kind) || m.Kind == event.BookedShipment) && o.Index.HasGate(c, c.Key(), event.RoleDock) {
		if isFreight(m.Kind) {
			o.addToDelivery(c, m, e.Document)
		}
		o.scheduleMatch(c, m.SKU, m.From, c.LogTime()+o.readPolicy(c).DockQuiet)
	}
	o.saveMovement(c, m)
	switch m.Kind {
	case event.BookedReturn:
		o.undoSales(c, o.readTills(c).Clock.correctReturn(m, c.LogTime()))
	case event.BookedSale, event.BookedShipment, event.BookedTransferOut:
		o.offerCover(c, m)
	}
	return nil
}

// poolShipment returns the movement that stands for a shipment: itself, or among very many the pool of its span of time,
// with the new sum as its quantity.
func (o *Operator) poolShipment(c operators.Context, m *Movement) *Movement {
	reach := o.readPolicy(c).DockWindow
	span := reach / poolsPerWindow
	start := m.Time - m.Time%span
	pool := &Movement{Kind: m.Kind, SKU: m.SKU, Time: start, From: start - reach, Until: start + span + reach}
	stored, hasPool := o.sales.Get(c, pool.rowKey())
	share, isPooled := o.shares.Get(c, m.rowKey())
	if !isPooled {
		if m.Quantity == 0 || o.sales.Stored(c, m.rowKey()) != nil || !hasPool && !o.isCrowded(c, m) {
			return m
		}
		operators.CountForgotten(c, "shipment_times", 1)
	}
	pool.Quantity = max(0, stored.Quantity+m.Quantity-share.Units)
	o.shares.Set(c, m.rowKey(), Share{Units: m.Quantity})
	return pool
}

// isCrowded reports whether [maxShipments] have not ended at the time of a further one.
func (o *Operator) isCrowded(c operators.Context, m *Movement) bool {
	prefix, count := operators.RowKey(m.Kind, m.SKU), 0
	o.sales.ScanFrom(c, prefix, prefix+timeKey(m.Time), func(string, *Movement) bool {
		count++
		return count < maxShipments
	})
	return count == maxShipments
}

func newMovement(e *event.GoodsBooked, rules *event.GatesPolicy) *Movement {
	m := &Movement{ID: e.ID, Kind: e.Kind, SKU: e.SKU, Quantity: e.Quantity,
		Time: e.Time, From: e.Time - rules.DockWindow, Until: e.Time + rules.DockWindow}
	switch e.Kind {
	case event.BookedSale:
		m.From, m.Until = e.Time-tillSkew, e.Time+rules.SaleWindow
	case event.BookedTransferIn:
		m.Time = max(e.Time, e.Arrives)
		m.Until = m.Time + transitWait
	}
	return m
}

// markTags returns how many different tags it has marked.
func (o *Operator) markTags(c operators.Context, e *event.GoodsBooked) int64 {
	marked := map[string]bool{}
	for _, code := range e.EPCs {
		if key := epc.Identify(code).Key; key != "" && !marked[key] {
			marked[key] = true
			o.Marked.Emit(c, key, &event.TagMarked{Sold: e.Kind == event.BookedSale, Time: e.Time})
		}
	}
	return int64(len(marked))
}
