package order

import (
	"bytes"
	"slices"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// orderRows is one call's working copy of an order's lines and of its running attempt. It hides how they are stored. A small
// order is one row: its head holds them. A large one has a row for each, so that a call's work does not grow with it.
// A small order that outgrows its row becomes large.
//
// Changes to the head, and all changes to a small order, count only once [Order.save] is called.
type orderRows struct {
	*call

	heads    operators.Table[Head]
	plans    operators.Table[Plan]
	searches operators.Table[Search]
	versions operators.Table[Version]
	progress operators.Table[Progress]
	history  operators.Table[event.OrderChanged]

	lines     list[Line]     // by number
	demands   list[Demand]   // by SKU and line
	resources list[Resource] // by key
	plan      []byte         // see [orderRows.setPlan]
	large     bool
	search    *Search // of the running attempt, if it has one

	// Memory that calls reuse.
	reservedParts operators.Slab[ReservedPart]
	smallRows     operators.Slab[smallRow]
	searchMemory  Search
}

// bindLists gives the lists their tables.
func (w *orderRows) bindLists(lines operators.Table[Line], demands operators.Table[Demand], resources operators.Table[Resource]) {
	w.lines = list[Line]{owner: w, table: lines,
		keyOf: func(l *Line) itemKey { return itemKey{line: l.Line} },
		rowOf: func(k itemKey) string { return lineRow(k.line) }}
	w.demands = list[Demand]{owner: w, table: demands,
		keyOf: func(d *Demand) itemKey { return itemKey{d.SKU, d.Line} },
		rowOf: func(k itemKey) string { return demandRow(k.name, k.line) }}
	w.resources = list[Resource]{owner: w, table: resources,
		keyOf: func(r *Resource) itemKey { return itemKey{name: r.Key} },
		rowOf: func(k itemKey) string { return k.name }}
}

// loadOrder reads the order of the call. It is empty unless it is known.
func (w *orderRows) loadOrder() (known bool) {
	w.large, w.plan, w.search = false, nil, nil
	w.lines.items, w.demands.items, w.resources.items = w.lines.items[:0], w.demands.items[:0], w.resources.items[:0]
	stored := w.heads.Stored(w.r, rowHead)
	if stored == nil {
		w.head = Head{}
		return false
	}
	w.head, w.large = stored.Expand(), stored.Small == nil
	if s := stored.Small; s != nil {
		w.head.Small, w.plan = nil, s.Plan
		w.lines.items = append(w.lines.items, s.Lines...)
		w.replaceExpiry(w.lines.items, 0, w.head.Expiry)
		w.demands.items = append(w.demands.items, s.Demands...)
		w.resources.items = append(w.resources.items, s.Resources...)
	}
	if w.head.State != Decided {
		if stored := w.searches.Stored(w.r, ""); stored != nil {
			w.searchMemory = *stored
			w.search = &w.searchMemory
		}
	}
	return true
}

// smallRow is the memory of a small order's row, and of its line if it has only one.
type smallRow struct {
	head  Head
	small Small
	line  [1]Line
}

// storeOrder writes the head, and with it all of a small order.
func (w *orderRows) storeOrder() {
	if !w.large && w.level >= feature.CompactOrders && !w.fitsHead() {
		w.spill()
	}
	if w.search != nil {
		w.searches.Set(w.c, "", *w.search)
	}
	row := w.smallRows.New()
	row.head = w.head
	if w.level >= feature.CompactOrders && w.head.State == Decided {
		row.head.State = ""
	}
	if w.large {
		w.heads.Set(w.c, rowHead, row.head)
		return
	}
	row.head.Small = &row.small
	row.small.Lines = append(row.line[:0], w.lines.items...)
	if w.level >= feature.CompactOrders {
		w.replaceExpiry(row.small.Lines, w.head.Expiry, 0)
	}
	if w.head.State != Decided || len(w.demands.items) > 0 {
		row.small.Demands, row.small.Resources = slices.Clone(w.demands.items), slices.Clone(w.resources.items)
		row.small.Plan = bytes.Clone(w.plan)
	}
	w.heads.Put(w.c, rowHead, &row.head)
}

// spill makes a small order large.
func (w *orderRows) spill() {
	w.large = true
	w.lines.spill()
	w.demands.spill()
	w.resources.spill()
	if len(w.plan) > 0 {
		w.setPlan(w.plan)
	}
}

// What the list methods return must not be changed, and is valid until the next item of its kind is set.

func (w *orderRows) readLine(number int64) (Line, bool) { return w.lines.get(itemKey{line: number}) }

func (w *orderRows) editLine(number int64) *Line { return w.lines.edit(itemKey{line: number}) }

func (w *orderRows) setLine(l *Line) { w.lines.set(itemKey{line: l.Line}, l) }

// listLines appends the lines to a list, by number.
func (w *orderRows) listLines(to []*Line) []*Line { return w.lines.appendAll(to) }

func (w *orderRows) readDemand(sku string, line int64) (Demand, bool) {
	return w.demands.get(itemKey{sku, line})
}

func (w *orderRows) setDemand(d *Demand) { w.demands.set(itemKey{d.SKU, d.Line}, d) }

// listDemands appends the demands of an SKU, or with "" all, by SKU and line.
func (w *orderRows) listDemands(to []*Demand, sku string) []*Demand {
	if sku == "" {
		return w.demands.appendAll(to)
	}
	return w.demands.appendRange(to, itemKey{name: sku}, itemKey{sku, lastLine})
}

func (w *orderRows) countDemands() int { return w.demands.count() }

func (w *orderRows) readResource(key string) (Resource, bool) {
	return w.resources.get(itemKey{name: key})
}

func (w *orderRows) hasAskedCapacity(key string) bool {
	_, isAsked := w.readResource(kindCapacity + key)
	return isAsked
}

func (w *orderRows) editResource(key string) *Resource { return w.resources.edit(itemKey{name: key}) }

func (w *orderRows) setResource(r *Resource) { w.resources.set(itemKey{name: r.Key}, r) }

// listResources appends the resources of a kind, or with "" all, by key.
func (w *orderRows) listResources(to []*Resource, kind string) []*Resource {
	switch kind {
	case kindStock:
		return w.resources.appendRange(to, itemKey{}, itemKey{name: kindCapacity})
	case kindCapacity:
		return w.resources.appendRange(to, itemKey{name: kindCapacity}, itemKey{name: kindsEnd})
	}
	return w.resources.appendAll(to)
}

// setPlan keeps the facts of the running round's plan, which may be in scratch memory.
func (w *orderRows) setPlan(facts []byte) {
	if w.large {
		w.plans.Set(w.c, rowPlan, Plan{Facts: bytes.Clone(facts)})
		return
	}
	w.plan = facts
	w.spillLegacy()
}

func (w *orderRows) readPlan() []byte {
	if w.large {
		p, _ := w.plans.Get(w.r, rowPlan)
		return p.Facts
	}
	return w.plan
}

// clearAttempt deletes the running attempt's demands, resources, plan and search.
func (w *orderRows) clearAttempt() {
	w.forgetAnswers()
	w.demands.clear()
}

// forgetAnswers clears what the running attempt has learnt and planned.
func (w *orderRows) forgetAnswers() {
	w.plan = nil
	if w.large {
		w.plans.Delete(w.c, rowPlan)
	}
	if w.search != nil {
		w.search = nil
		w.searches.Delete(w.c, "")
	}
	w.resources.clear()
}

// replaceExpiry changes when reservations expire, in copies of them. In a small order's row, 0 stands
// for the head's expiry.
func (w *orderRows) replaceExpiry(lines []Line, old, with state.Time) {
	for i := range lines {
		l := &lines[i]
		if !slices.ContainsFunc(l.Parts, func(p ReservedPart) bool { return p.Expires == old }) {
			continue
		}
		l.Parts = append(w.reservedParts.Make(len(l.Parts))[:0], l.Parts...)
		for j := range l.Parts {
			if l.Parts[j].Expires == old {
				l.Parts[j].Expires = with
			}
		}
	}
}

// addDemand adds units of a line to the next attempt and stores the line.
func (w *orderRows) addDemand(l *Line, units int64, waited bool) {
	if units == 0 {
		return
	}
	if !l.WithoutStock {
		d, _ := w.readDemand(l.SKU, l.Line)
		w.setDemand(&Demand{SKU: l.SKU, Line: l.Line, Quantity: d.Quantity + units, Waited: waited, Decimals: l.Decimals, Held: d.Held})
	}
	l.Waiting += units
	w.setLine(l)
}

// copyLines returns all lines, to be changed and then set.
func (w *orderRows) copyLines() (lines []Line) {
	for _, l := range w.listLines(nil) {
		lines = append(lines, *l)
	}
	return lines
}

// addHeld adds a part to the held units of a line's demand, which must exist.
func (w *orderRows) addHeld(sku string, line int64, part ReservedPart) {
	d, _ := w.readDemand(sku, line)
	d.Held = append(slices.Clip(d.Held), part)
	w.setDemand(&d)
	w.head.editExtras().Held = true
}

// checkWorth refuses an event that has added units to the order, if it is now worth too much.
func (w *orderRows) checkWorth() error {
	if w.level < feature.WideSums { // reading the lines would count as work
		return nil
	}
	var worth trade.Worth
	for _, l := range w.listLines(nil) {
		worth.AddLine(l.UnitPrice, l.Quantity, l.Decimals)
	}
	return worth.CheckGrowth(w.level, trade.Worth{})
}

// hasDemand reports whether any units wait for an attempt.
func (w *orderRows) hasDemand() bool {
	return w.countDemands() > 0 || w.head.extras().WithoutStock && slices.ContainsFunc(w.listLines(nil), func(l *Line) bool { return l.Waiting > 0 })
}

func (w *orderRows) hasFailed() bool {
	return slices.ContainsFunc(w.listLines(nil), func(l *Line) bool { return l.Failed > 0 })
}

// isEdited reports whether the order has had more than one version.
func (w *orderRows) isEdited() bool { return w.versions.Stored(w.r, rowVersion) != nil }

func (w *orderRows) hasShipped() bool {
	return slices.ContainsFunc(w.listLines(nil), func(l *Line) bool { return l.Shipped > 0 && !l.WithoutStock })
}

func (w *orderRows) isPicked(location string, attempt int64) bool {
	p := w.progress.Stored(w.r, location)
	return p != nil && attempt <= p.Attempt
}

// hasPicked reports whether anything that is reserved is being picked.
func (w *orderRows) hasPicked() bool {
	return w.progress.Count(w.r) > 0 && slices.ContainsFunc(w.listLines(nil), func(l *Line) bool {
		return slices.ContainsFunc(l.Parts, func(p ReservedPart) bool { return w.isPicked(p.Location, p.decidedBy()) })
	})
}

func (w *orderRows) listHistory() (entries []event.OrderChanged) {
	w.history.Each(w.r, "", func(_ string, e *event.OrderChanged) { entries = append(entries, *e) })
	return entries
}
