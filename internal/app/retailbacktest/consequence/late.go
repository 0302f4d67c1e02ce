package consequence

import (
	"cmp"
	"maps"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/state"
)

// A shipment may be reported after a count that has already missed its goods. The count then absorbs it: what looked like a
// loss was the shipment. If the trial ships from another place, both of its shelves are wrong. The old one has taken the
// loss, and the new one's count absorbs a shipment that it has never missed.
//
// So each trial sums what its counts absorb, less what history's do, and books the rest after the entry.

type shelfID struct{ sku, location, pool string }

// watchLateMovements calls absorbed with the units that the last count of a shelf turns out to include.
func (r *Rules) watchLateMovements(of *run, absorbed func(id shelfID, units int64)) {
	for _, in := range []*operators.InPort{of.stock.Moved.InPort, of.stock.HoldSettled.InPort, of.stock.Consigned.InPort, of.stock.Received.InPort} {
		wrapPort(in, func(c operators.Context, e state.Visitable, next handler) error {
			if !r.hasBegun() {
				return next(c, e)
			}
			counted := of.listCountedSince(c, e)
			if err := next(c, e); err != nil {
				return err
			}
			for _, before := range counted {
				after := of.stock.FindShelf(c, before.Location, before.Pool)
				absorbed(shelfID{c.Key(), before.Location, before.Pool}, before.Difference-after.Difference)
			}
			return nil
		})
	}
}

// listCountedSince returns the shelves of a movement that were counted after it.
func (r *run) listCountedSince(c operators.Context, e state.Visitable) (counted []*inventory.Shelf) {
	add := func(location, pool string, at state.Time) {
		shelf := r.stock.FindShelf(c, location, pool)
		if shelf != nil && cmp.Or(at, c.EventTime()) < shelf.Counted && !slices.Contains(counted, shelf) {
			counted = append(counted, shelf)
		}
	}
	switch e := e.(type) {
	case *event.GoodsMoved:
		add(e.Location, e.Pool, e.Time)
	case *event.StockReceived:
		add(e.Location, e.Pool, 0)
	case *event.HoldSettled:
		for _, p := range e.Parts {
			add(p.Location, p.Pool, e.Time)
		}
	case *event.ConsignmentMoved:
		transfer, _ := r.transfers.Get(c, event.NameConsignment(e.Order, e.Claim))
		add(transfer.Location, transfer.Pool, e.Time)
		for _, p := range e.Parts {
			add(p.From.Location, p.From.Pool, e.Time)
		}
	}
	return counted
}

func (t *trial) addAbsorbed(id shelfID, units int64) {
	t.absorbed[id] += units
	if t.absorbed[id] == 0 {
		delete(t.absorbed, id)
	}
}

func (t *trial) reviseCounts(now state.Time) {
	if len(t.absorbed) == 0 {
		return
	}
	shelves := slices.SortedFunc(maps.Keys(t.absorbed), func(a, b shelfID) int {
		return cmp.Or(cmp.Compare(a.sku, b.sku), cmp.Compare(a.location, b.location), cmp.Compare(a.pool, b.pool))
	})
	for _, id := range shelves {
		t.scheduleEvent(t.stock.Adjusted.InPort, now, &event.StockAdjusted{SKU: id.sku, Location: id.location, Pool: id.pool, Quantity: t.absorbed[id]})
	}
	clear(t.absorbed)
}

// takeRevision takes the events of reviseCounts. Like a count, one takes no more than is there, and gives back only what was taken.
func (t *trial) takeRevision(c operators.Context, e *event.StockAdjusted, next handler) error {
	if c.Cause().Source != ownSource {
		return next(c, e)
	}
	t.uses[countRevised]++
	revision, row := *e, operators.RowKey(e.Location, e.Pool)
	if e.Quantity < 0 {
		revision.Quantity = -t.countTakeable(c, e.Location, e.Pool, -e.Quantity, 0)
	} else if untaken, wasFloored := t.uncorrected.Get(c, row); wasFloored {
		revision.Quantity = max(0, e.Quantity-untaken.n)
		t.uncorrected.Set(c, row, amount{max(0, untaken.n-e.Quantity)})
	}
	if revision.Quantity == 0 {
		return nil
	}
	return next(c, &revision)
}
