package order

import (
	"bytes"
	"math"
	"slices"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/policy"
)

// Order is one call's working copy of an order. It hides how the order is stored. A small order is
// one row: its head holds its lines and the running attempt. A large one has a row for each, so
// that a call's work does not grow with it. A small order that outgrows its row becomes large.
//
// Changes to the head, and all changes to a small order, count only once [Order.save] is called.
type Order struct {
	*Allocation
	c       operators.Context // nil in a query
	r       operators.Reader
	level   uint8
	scratch *scratch // nil in a query

	head          Head
	lines         list[Line]     // by number
	demands       list[Demand]   // by SKU and line
	resources     list[Resource] // by key
	plan          []byte         // see [Order.setPlan]
	reserved      operators.Slab[ReservedPart]
	large         bool
	first         *firstCall // nil in all other calls
	sharedChecked bool       // see [Order.loadShared]
}

// scratch is memory that calls reuse.
type scratch struct {
	purchases operators.Slab[event.ActivityRecorded]
	items     operators.Slab[event.FactItem]
	order     Order
	first     firstCall
	attempts  [3]attempt
	decision  decision
	shared    sharedData
	rules     [2]sourcing.RuleCache // of the policy in force and of its shadow
	compiler  policy.Compiler
	explainer explanation.Writer

	// What most orders leave behind.
	smallRows    operators.Slab[smallRow]
	decisionRows operators.Slab[Explanation]
	records      operators.Slab[event.AllocationDecided]
	recordLines  operators.Slab[event.DecidedLine]
	parts        operators.Slab[event.Part]
	heldParts    operators.Slab[event.HoldPart]
	totals       operators.Slab[event.TotalsAdded]
	texts        operators.TextSlab
	counts       operators.Slab[event.OrdersCounted]

	demands   []*Demand
	resources []*Resource
	keys      []string
}

// openOrder returns the call's order, which is empty unless it is known. It is valid until the next.
func (o *Allocation) openOrder(c operators.Context) (_ *Order, known bool) {
	sc := operators.Scratch[scratch](c)
	order := &sc.order
	if order.Allocation == nil {
		order.bindTables(o)
		sc.shared.network = sourcing.Network{Locations: o.Locations, Products: o.Products, Services: o.Services, Rates: o.Rates,
			Acceptances: o.Acceptances, LowScores: o.LowScores}
	}
	order.c, order.level, order.scratch, order.sharedChecked = c, c.Level(), sc, false
	return order, order.load(c)
}

// readOrder is openOrder for a query.
func (o *Allocation) readOrder(r operators.Reader) (_ *Order, known bool) {
	order := new(Order)
	order.bindTables(o)
	return order, order.load(r)
}

func (o *Order) bindTables(a *Allocation) {
	o.Allocation = a
	o.lines = list[Line]{order: o, table: a.lineRows,
		keyOf: func(l *Line) itemKey { return itemKey{line: l.Line} },
		rowOf: func(k itemKey) string { return lineRow(k.line) }}
	o.demands = list[Demand]{order: o, table: a.demandRows,
		keyOf: func(d *Demand) itemKey { return itemKey{d.SKU, d.Line} },
		rowOf: func(k itemKey) string { return demandRow(k.name, k.line) }}
	o.resources = list[Resource]{order: o, table: a.resourceRows,
		keyOf: func(r *Resource) itemKey { return itemKey{name: r.Key} },
		rowOf: func(k itemKey) string { return k.name }}
}

func (o *Order) load(r operators.Reader) (known bool) {
	o.r, o.first, o.large, o.plan = r, nil, false, nil
	o.lines.items, o.demands.items, o.resources.items = o.lines.items[:0], o.demands.items[:0], o.resources.items[:0]
	stored := o.heads.Stored(r, rowHead)
	if stored == nil {
		o.head = Head{}
		return false
	}
	o.head, o.large = stored.Expand(), stored.Small == nil
	if s := stored.Small; s != nil {
		o.head.Small, o.plan = nil, s.Plan
		o.lines.items = append(o.lines.items, s.Lines...)
		o.replaceExpiry(o.lines.items, 0, o.head.Expiry)
		o.demands.items = append(o.demands.items, s.Demands...)
		o.resources.items = append(o.resources.items, s.Resources...)
	}
	return true
}

// smallRow is the memory of a small order's row, and of its line if it has only one.
type smallRow struct {
	head  Head
	small Small
	line  [1]Line
}

// save stores the order. It ends a call.
func (o *Order) save() {
	if o.head.extras().Credited && o.head.State == Decided {
		o.stateSale()
	}
	if !o.large && o.level >= feature.CompactOrders && !o.fitsHead() {
		o.spill()
	}
	row := o.scratch.smallRows.New()
	if row.head = o.head; o.level >= feature.CompactOrders && o.head.State == Decided {
		row.head.State = ""
	}
	if o.large {
		o.heads.Set(o.c, rowHead, row.head)
		return
	}
	row.head.Small = &row.small
	row.small.Lines = append(row.line[:0], o.lines.items...)
	if o.level >= feature.CompactOrders {
		o.replaceExpiry(row.small.Lines, o.head.Expiry, 0)
	}
	if o.head.State != Decided || len(o.demands.items) > 0 {
		row.small.Demands, row.small.Resources = slices.Clone(o.demands.items), slices.Clone(o.resources.items)
		row.small.Plan = bytes.Clone(o.plan)
	}
	o.heads.Put(o.c, rowHead, &row.head)
}

// spill makes a small order large.
func (o *Order) spill() {
	o.large = true
	o.lines.spill()
	o.demands.spill()
	o.resources.spill()
	if len(o.plan) > 0 {
		o.setPlan(o.plan)
	}
}

// What the list methods return must not be changed, and is valid until the next item of its kind is set.

func (o *Order) readLine(number int64) (Line, bool) { return o.lines.get(itemKey{line: number}) }

func (o *Order) editLine(number int64) *Line { return o.lines.edit(itemKey{line: number}) }

func (o *Order) setLine(l *Line) { o.lines.set(itemKey{line: l.Line}, l) }

// listLines appends the lines to a list, by number.
func (o *Order) listLines(to []*Line) []*Line { return o.lines.appendAll(to) }

func (o *Order) readDemand(sku string, line int64) (Demand, bool) {
	return o.demands.get(itemKey{sku, line})
}

func (o *Order) setDemand(d *Demand) { o.demands.set(itemKey{d.SKU, d.Line}, d) }

// listDemands appends the demands of an SKU, or with "" all, by SKU and line.
func (o *Order) listDemands(to []*Demand, sku string) []*Demand {
	if sku == "" {
		return o.demands.appendAll(to)
	}
	return o.demands.appendRange(to, itemKey{name: sku}, itemKey{sku, lastLine})
}

func (o *Order) countDemands() int { return o.demands.count() }

func (o *Order) readResource(key string) (Resource, bool) { return o.resources.get(itemKey{name: key}) }

func (o *Order) editResource(key string) *Resource { return o.resources.edit(itemKey{name: key}) }

func (o *Order) setResource(r *Resource) { o.resources.set(itemKey{name: r.Key}, r) }

// listResources appends the resources of a kind, or with "" all, by key.
func (o *Order) listResources(to []*Resource, kind string) []*Resource {
	switch kind {
	case kindStock:
		return o.resources.appendRange(to, itemKey{}, itemKey{name: kindCapacity})
	case kindCapacity:
		return o.resources.appendRange(to, itemKey{name: kindCapacity}, itemKey{name: kindsEnd})
	}
	return o.resources.appendAll(to)
}

// setPlan keeps the facts of the running round's plan, which may be in scratch memory.
func (o *Order) setPlan(facts []byte) {
	if o.large {
		o.plans.Set(o.c, rowPlan, Plan{Facts: bytes.Clone(facts)})
		return
	}
	o.plan = facts
	o.spillLegacy()
}

func (o *Order) readPlan() []byte {
	if o.large {
		p, _ := o.plans.Get(o.r, rowPlan)
		return p.Facts
	}
	return o.plan
}

// clearAttempt deletes the running attempt's demands, resources and plan.
func (o *Order) clearAttempt() {
	if o.plan = nil; o.large {
		o.plans.Delete(o.c, rowPlan)
	}
	o.resources.clear()
	o.demands.clear()
}

// list is a sorted list of an [Order]: a slice while the order is small, a table once it is large.
type list[R any] struct {
	order *Order
	items []R
	table operators.Table[R]
	keyOf func(*R) itemKey
	rowOf func(itemKey) string // rows sort as their keys do

	last   int // result of the last search
	edited *R  // by the last edit, in items
	copy   R   // what is edited of a large order
}

// itemKey identifies an item by a name, a line or both.
type itemKey struct {
	name string
	line int64
}

const lastLine = math.MaxInt64

func (k itemKey) isBefore(other itemKey) bool {
	if k.name == other.name {
		return k.line < other.line
	}
	return k.name < other.name
}

// search returns the position in items at which a key is or would be.
func (l *list[R]) search(k itemKey) (at int, found bool) {
	// Items are mostly used in order, so the first two looks are where the last search ended, and next to that.
	for end, mid, looks := len(l.items), min(l.last, len(l.items)-1), 1; at < end; looks++ {
		switch other := l.keyOf(&l.items[mid]); {
		case other == k:
			l.last = mid
			return mid, true
		case k.isBefore(other):
			end, mid = mid, mid-1
		default:
			at, mid = mid+1, mid+1
		}
		if looks > 1 {
			mid = (at + end) / 2
		}
	}
	l.last = at
	return at, false
}

func (l *list[R]) get(k itemKey) (item R, found bool) {
	if l.order.large {
		return l.table.Get(l.order.r, l.rowOf(k))
	}
	if at, found := l.search(k); found {
		return l.items[at], true
	}
	return item, false
}

// edit returns an item to be changed and then set, or nil. It is valid until the list's next use.
func (l *list[R]) edit(k itemKey) *R {
	if l.edited = nil; l.order.large {
		if stored := l.table.Stored(l.order.r, l.rowOf(k)); stored != nil {
			l.copy = *stored
			return &l.copy
		}
	} else if at, found := l.search(k); found {
		l.edited = &l.items[at]
	}
	return l.edited
}

func (l *list[R]) set(k itemKey, item *R) {
	if l.order.large {
		l.table.Set(l.order.c, l.rowOf(k), *item)
		return
	}
	if item != l.edited {
		l.insert(k, item)
	}
	l.edited = nil
	l.order.spillLegacy()
}

func (l *list[R]) insert(k itemKey, item *R) {
	if len(l.items) == 0 {
		l.items = append(l.items, *item)
	} else if at, found := l.search(k); found {
		l.items[at] = *item
	} else {
		l.items = slices.Insert(l.items, at, *item)
	}
}

func (l *list[R]) count() int {
	if l.order.large {
		return l.table.Count(l.order.r)
	}
	return len(l.items)
}

// scan visits the items from a key on, until fn returns false.
func (l *list[R]) scan(from itemKey, fn func(*R) bool) {
	if l.order.large {
		l.table.ScanFrom(l.order.r, "", l.rowOf(from), func(_ string, item *R) bool { return fn(item) })
		return
	}
	for at, _ := l.search(from); at < len(l.items) && fn(&l.items[at]); at++ {
	}
}

func (l *list[R]) appendAll(to []*R) []*R {
	if l.order.large {
		return l.appendRows(to, itemKey{}, nil)
	}
	for i := range l.items {
		to = append(to, &l.items[i])
	}
	return to
}

// appendRange appends the items from one key up to, but without, another.
func (l *list[R]) appendRange(to []*R, from, until itemKey) []*R {
	if l.order.large {
		return l.appendRows(to, from, new(until))
	}
	for at, _ := l.search(from); at < len(l.items) && l.keyOf(&l.items[at]).isBefore(until); at++ {
		to = append(to, &l.items[at])
	}
	return to
}

// appendRows is apart from its callers because its closure allocates.
func (l *list[R]) appendRows(to []*R, from itemKey, until *itemKey) []*R {
	l.scan(from, func(item *R) bool {
		within := until == nil || l.keyOf(item).isBefore(*until)
		if within {
			to = append(to, item)
		}
		return within
	})
	return to
}

func (l *list[R]) clear() {
	if l.items = l.items[:0]; l.order.large {
		l.table.DeletePrefix(l.order.c, "")
	}
}

// spill moves the items into the table.
func (l *list[R]) spill() {
	for i := range l.items {
		l.table.Set(l.order.c, l.rowOf(l.keyOf(&l.items[i])), l.items[i])
	}
	l.items = l.items[:0]
}
