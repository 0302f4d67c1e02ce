package inventory

import (
	"cmp"
	"math"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Goods on order are in no account and on no shelf. They are only entered in the dated supply, beside
// the transfers. What is still to come depends on the newest version of the order and on the sum of its
// receipts, so both may arrive in any order.

// Codes of rejected supplier orders and their receipts.
const (
	// Dead letter: A `stock.ordered` has a positive quantity, but `arrives` is missing or more than 3 years after
	// `time`.
	// Remedy: Resend the event with the expected delivery date.
	CodeArrivesInvalid = "arrives_invalid"
	// Dead letter: A different version of the supplier order has the same stock pool and `time`.
	// Remedy: For a change, use a later `time`. For a second delivery, use a new number.
	CodeOrderConflict = "supplier_order_conflict"
	// Dead letter: A `stock.received` references both a transfer and a supplier order.
	// Remedy: Resend the event with only one reference.
	CodeOriginConflict = "origin_conflict"
)

const (
	// MaxSupplierOrders is how many supplier orders of an SKU are known at a time, counted once for each location.
	//
	// Limit (stock): Stored supplier orders per SKU, counted once per location.
	// Beyond (refusal): The event is rejected with `too_many_rows`.
	MaxSupplierOrders = 1 << 16
	// SupplierOrderKept is how long one is known after its last event, and after goods that it awaits were due.
	//
	// Limit (retention): A supplier order, since its last event or the due date of outstanding goods, whichever is
	// later.
	// Beyond: The order is deleted without a write-off.
	SupplierOrderKept = 90 * state.Day
	// maxLeadTime keeps a mistyped year from being supply for ever.
	//
	// Limit (stock): Supplier order lead time, from `time` to `arrives`.
	// Beyond (refusal): The event is rejected with `arrives_invalid`.
	maxLeadTime = 3 * 365 * state.Day
)

// SupplierOrder is the part of a supplier order that goes to one location.
type SupplierOrder struct {
	Number   string        `v:"number"`
	Location string        `v:"location"`
	Pools    []OrderedPool `v:"pools"`   // by name
	Changed  state.Time    `v:"changed"` // log time of its last event
}

// OrderedPool is what was ordered and received for one pool.
type OrderedPool struct {
	Pool     string     `v:"pool"`
	Version  state.Time `v:"version"` // event time of the order; 0 while only receipts have come
	Ordered  int64      `v:"ordered"`
	Arrives  state.Time `v:"arrives"`
	Received int64      `v:"received"`
	Overdue  bool       `v:"overdue"` // it was alerted that Arrives has passed
}

// listComing returns what is still to come for each of the pools. Goods that one pool has received beyond its
// order count for the others, since a receipt often names none.
func (s *SupplierOrder) listComing() []event.Inbound {
	var surplus int64
	for _, p := range s.Pools {
		surplus += max(0, p.Received-p.Ordered)
	}
	coming := make([]event.Inbound, len(s.Pools))
	for i, p := range s.Pools {
		open := max(0, p.Ordered-p.Received)
		coming[i] = event.Inbound{Location: s.Location, Pool: p.Pool, Quantity: max(0, open-surplus), Arrives: p.Arrives, SupplierOrder: s.Number}
		surplus = max(0, surplus-open)
	}
	return coming
}

func (s *SupplierOrder) rowKey() string { return operators.RowKey(s.Number, s.Location) }

// orderedKey is the row of ordered goods in the dated supply. Its separators tell it from a transfer's.
func orderedKey(in *event.Inbound) string {
	return arrivalKey(in.Arrives) + operators.RowKey(in.SupplierOrder, in.Location, in.Pool)
}

// loadSupplierOrder returns a copy of a supplier order for an event to change, and the index of a place's pool in it.
func (o *Operator) loadSupplierOrder(c operators.Context, number string, at hold.Place) (*SupplierOrder, int) {
	s, _ := o.supplierOrders.Get(c, operators.RowKey(number, at.Location))
	s.Number, s.Location, s.Pools, s.Changed = number, at.Location, slices.Clone(s.Pools), c.LogTime()
	i, found := slices.BinarySearchFunc(s.Pools, at.Pool, func(p OrderedPool, name string) int { return cmp.Compare(p.Pool, name) })
	if !found {
		s.Pools = slices.Insert(s.Pools, i, OrderedPool{Pool: at.Pool})
	}
	return &s, i
}

// storeSupplierOrder stores a supplier order, with its dated supply and its timer.
func (o *Operator) storeSupplierOrder(c operators.Context, s *SupplierOrder) {
	o.withdrawSupply(c, s.rowKey())
	due := s.expiry()
	for i, in := range s.listComing() {
		if in.Quantity == 0 {
			continue
		}
		o.storeInbound(c, in.Location, orderedKey(&in), Inbound{Ordered: &in})
		if !s.Pools[i].Overdue {
			due = min(due, in.Arrives+maxOverdue+1)
		}
	}
	o.supplierOrders.Put(c, s.rowKey(), s)
	o.supplierTimer.Set(c, s.rowKey(), max(due, c.LogTime()))
}

// withdrawSupply takes a stored supplier order out of the dated supply.
func (o *Operator) withdrawSupply(c operators.Context, key string) {
	s, _ := o.supplierOrders.Get(c, key)
	for _, in := range s.listComing() {
		if in.Quantity > 0 {
			o.deleteInbound(c, in.Location, orderedKey(&in))
		}
	}
}

// expiry is when a supplier order is forgotten.
func (s *SupplierOrder) expiry() state.Time {
	last := s.Changed
	for _, in := range s.listComing() {
		if in.Quantity > 0 {
			last = max(last, in.Arrives)
		}
	}
	return last + SupplierOrderKept
}

// orderStock places, changes or cancels a supplier order for one place.
func (o *Operator) orderStock(c operators.Context, e *event.StockOrdered) error {
	if err := checkOrdered(c, e); err != nil {
		return err
	}
	at := o.resolvePlace(c, e.Location, e.Pool)
	s, i := o.loadSupplierOrder(c, e.SupplierOrder, at)
	p, before, arrives := &s.Pools[i], s.listComing()[i], e.Arrives
	if e.Quantity == 0 {
		arrives = 0
	}
	switch same := p.Ordered == e.Quantity && p.Arrives == arrives; {
	case c.EventTime() < p.Version, c.EventTime() == p.Version && same:
		return operators.ErrDuplicate
	case c.EventTime() == p.Version:
		return operators.Rejectf(CodeOrderConflict,
			"supplier order %s already has a different version with the same time (quantity %d at %s); "+
				"give the change a later time", s.Number, p.Ordered, s.Location)
	}
	if rules := o.loadRules(c); rules.isBundle() && e.Quantity > p.Ordered {
		return refuseBundleStock(c)
	}
	p.Version, p.Ordered, p.Arrives, p.Overdue = c.EventTime(), e.Quantity, arrives, p.Overdue && p.Arrives == arrives
	o.storeSupplierOrder(c, s)
	o.alertBackorders(c, before, s.listComing()[i])
	o.RequestReview.Emit(c, c.Key(), &event.ReviewRequested{})
	return nil
}

func checkOrdered(c operators.Context, e *event.StockOrdered) error {
	switch {
	case e.Quantity < 0 || e.Quantity > MaxQuantity:
		return quantityInvalid(e.Quantity)
	case e.SupplierOrder == "":
		return operators.Rejectf(CodeDocumentMissing,
			"the supplier order has no number; set supplier_order, so that goods receipts can reference the order")
	case e.Quantity > 0 && e.Arrives == 0:
		return operators.Rejectf(CodeArrivesInvalid, "supplier order %s does not say when the goods arrive", e.SupplierOrder)
	case e.Quantity > 0 && e.Arrives > c.EventTime()+maxLeadTime:
		return operators.Rejectf(CodeArrivesInvalid, "supplier order %s arrives at %s, more than 3 years ahead", e.SupplierOrder, e.Arrives)
	}
	return checkPlace(e.Location)
}

// receiveOrdered counts a receipt against the supplier order that it names, which may come later.
func (o *Operator) receiveOrdered(c operators.Context, at hold.Place, e *event.StockReceived) {
	s, i := o.loadSupplierOrder(c, e.SupplierOrder, at)
	s.Pools[i].Received += e.Quantity
	o.storeSupplierOrder(c, s)
}

// alertBackorders alerts if a new version of a supplier order is worse for the backorders that wait. They go on
// waiting, since the goods are often ordered elsewhere.
func (o *Operator) alertBackorders(c operators.Context, before, now event.Inbound) {
	waiting := o.backorders.SumUnits(c)
	switch {
	case waiting == 0 || before.Quantity == 0:
	case now.Quantity < before.Quantity && o.beginRead(c).arrivals.sumDatedSupply(waiting) < waiting:
		before.Quantity -= now.Quantity
		o.alertSupply(c, event.AlertSupplyReduced, &before)
	case now.Quantity > 0 && now.Arrives > before.Arrives:
		o.alertSupply(c, event.AlertSupplyDelayed, &now)
	}
}

// alertSupply says what has happened to ordered goods, and how much of what backorders need is still due.
func (o *Operator) alertSupply(c operators.Context, kind string, in *event.Inbound) {
	tx, waiting := o.beginRead(c), o.backorders.SumUnits(c)
	tx.emitAlert(hold.Place{Location: in.Location, Pool: in.Pool}, &event.StockAlert{Kind: kind,
		Document: in.SupplierOrder, Quantity: in.Quantity, Expected: waiting, Found: tx.arrivals.sumDatedSupply(waiting)})
}

// sumDatedSupply counts the dated supply that is not overdue, up to a limit.
func (ar *arrivalReader) sumDatedSupply(limit int64) (units int64) {
	for _, in := range ar.listInbound(ar.c.LogTime() - maxOverdue) {
		units += in.Quantity
	}
	return min(units, limit)
}

// reviewSupplierOrder alerts once for each date that a supplier order misses, and in the end forgets it.
func (o *Operator) reviewSupplierOrder(c operators.Context, key string) error {
	s, known := o.supplierOrders.Get(c, key)
	if !known {
		return nil
	}
	s.Pools = slices.Clone(s.Pools)
	for i, in := range s.listComing() {
		if in.Quantity > 0 && !s.Pools[i].Overdue && in.Arrives+maxOverdue < c.LogTime() {
			s.Pools[i].Overdue = true
			o.alertSupply(c, event.AlertSupplyOverdue, &in)
		}
	}
	if c.LogTime() < s.expiry() {
		o.storeSupplierOrder(c, &s)
		return nil
	}
	o.withdrawSupply(c, key)
	o.supplierOrders.Delete(c, key)
	return nil
}

// maxReviewedArrivals keeps the earliest, because goods that come last do least against a shortage.
//
// Limit (stock): Open transfers and supplier orders that are read, earliest first, to compute an SKU's stock proposals.
// The limit applies to each batch of 128 stock pools. In a large chain, 16 more are read per location.
// Beyond (forgets reviewed_arrivals): Later deliveries do not count as on order. The metric counts truncated scans.
const maxReviewedArrivals = 2048

// findReviewedStart returns the key of the first dated supply that a review has not given up on.
func (ar *arrivalReader) findReviewedStart() string {
	return arrivalKey(ar.c.LogTime() - policy.Stock(ar.c, ar.o.Policies).Stock.Proposals.LeadTime)
}

// listOrdered returns the goods that are on order for a review, the earliest first.
func (ar *arrivalReader) listOrdered() (list []event.Inbound) {
	o, c := ar.o, ar.c
	if !o.inbound.HasRows(c) {
		return nil
	}
	from, left := "", math.MaxInt
	if c.Level() >= feature.SteppedScans {
		from, left = ar.findReviewedStart(), maxReviewedArrivals
	}
	o.inbound.ScanFrom(c, "", from, func(_ string, in *Inbound) bool {
		if left == 0 {
			operators.CountForgotten(c, "reviewed_arrivals", 1)
			return false
		}
		left--
		if in.Ordered != nil {
			list = append(list, *in.Ordered)
		}
		return true
	})
	return list
}
