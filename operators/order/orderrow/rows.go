package orderrow

import (
	"bytes"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Rows is one call's working copy of an order's lines and of its running attempt. It hides how they are stored. A small
// order is one row: its head holds them. A large one has a row for each, so that a call's work does not grow with it.
// A small order that outgrows its row becomes large.
//
// Changes to the head, and all changes to a small order, count only once [Rows.Store] is called.
type Rows struct {
	Head    *Head // in the caller's memory
	IsLarge bool
	Search  *Search // of the running attempt, if it has one

	c      operators.Context // nil in a query
	r      operators.Reader
	level  uint8
	tables Tables

	lines     list[Line]     // by number
	demands   list[Demand]   // by SKU and line
	resources list[Resource] // by key
	plan      []byte         // see [Rows.SetPlan]

	// Memory that calls reuse.
	reservedParts operators.Slab[ReservedPart]
	smallRows     operators.Slab[smallRow]
	lineLists     operators.Slab[*Line]
	searchMemory  Search
}

// Tables are those of the order's stage that [Rows] reads and writes.
type Tables struct {
	Heads     operators.Table[Head]
	Lines     operators.Table[Line]
	Demands   operators.Table[Demand]
	Resources operators.Table[Resource]
	Plans     operators.Table[Plan]
	Searches  operators.Table[Search]
	Versions  operators.Table[Version]
	Progress  operators.Table[Progress]
	History   operators.Table[event.OrderChanged]
}

// Bind gives the rows their tables and the memory of their head, once for all calls.
func (w *Rows) Bind(head *Head, t Tables) {
	w.Head, w.tables = head, t
	w.lines = list[Line]{owner: w, table: t.Lines,
		keyOf: func(l *Line) itemKey { return itemKey{line: l.Line} },
		rowOf: func(k itemKey) string { return LineRow(k.line) }}
	w.demands = list[Demand]{owner: w, table: t.Demands,
		keyOf: func(d *Demand) itemKey { return itemKey{d.SKU, d.Line} },
		rowOf: func(k itemKey) string { return DemandRow(k.name, k.line) }}
	w.resources = list[Resource]{owner: w, table: t.Resources,
		keyOf: func(r *Resource) itemKey { return itemKey{name: r.Key} },
		rowOf: func(k itemKey) string { return k.name }}
}

// Load reads the order of the call. It is empty unless it is known. A query has no context.
func (w *Rows) Load(c operators.Context, r operators.Reader, level uint8) (known bool) {
	w.c, w.r, w.level = c, r, level
	w.IsLarge, w.plan, w.Search = false, nil, nil
	w.lines.items, w.demands.items, w.resources.items = w.lines.items[:0], w.demands.items[:0], w.resources.items[:0]
	stored := w.tables.Heads.Stored(w.r, HeadKey)
	if stored == nil {
		*w.Head = Head{}
		return false
	}
	*w.Head, w.IsLarge = stored.Expand(), stored.Small == nil
	if s := stored.Small; s != nil {
		w.Head.Small, w.plan = nil, s.Plan
		w.lines.items = append(w.lines.items, s.Lines...)
		w.replaceExpiry(w.lines.items, 0, w.Head.Expiry)
		w.demands.items = append(w.demands.items, s.Demands...)
		w.resources.items = append(w.resources.items, s.Resources...)
	}
	if !w.Head.IsDecided() {
		if stored := w.tables.Searches.Stored(w.r, ""); stored != nil {
			w.searchMemory = *stored
			w.Search = &w.searchMemory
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

// Store writes the head, and with it all of a small order.
func (w *Rows) Store() {
	if w.level < feature.CompactOrders {
		w.storeLegacy()
		return
	}
	if !w.IsLarge && !w.fitsHead() {
		w.spill()
	}
	if w.Search != nil {
		w.tables.Searches.Set(w.c, "", *w.Search)
	}
	row := w.smallRows.New()
	row.head = *w.Head
	row.head.compact()
	if w.IsLarge {
		w.tables.Heads.Set(w.c, HeadKey, row.head)
		return
	}
	row.head.Small = &row.small
	row.small.Lines = append(row.line[:0], w.lines.items...)
	w.replaceExpiry(row.small.Lines, w.Head.Expiry, 0)
	if !w.Head.IsDecided() || len(w.demands.items) > 0 {
		row.small.Demands, row.small.Resources = slices.Clone(w.demands.items), slices.Clone(w.resources.items)
		row.small.Plan = bytes.Clone(w.plan)
	}
	w.tables.Heads.Put(w.c, HeadKey, &row.head)
}

// spill makes a small order large.
func (w *Rows) spill() {
	w.IsLarge = true
	w.lines.spill()
	w.demands.spill()
	w.resources.spill()
	if len(w.plan) > 0 {
		w.SetPlan(w.plan)
	}
}

// SetPlan keeps the facts of the running round's plan, which may be in scratch memory.
func (w *Rows) SetPlan(facts []byte) {
	if w.IsLarge {
		w.tables.Plans.Set(w.c, rowPlan, Plan{Facts: bytes.Clone(facts)})
		return
	}
	w.plan = facts
	w.spillLegacy()
}

func (w *Rows) ReadPlan() []byte {
	if w.IsLarge {
		p, _ := w.tables.Plans.Get(w.r, rowPlan)
		return p.Facts
	}
	return w.plan
}

// ClearAttempt deletes the running attempt's demands, resources, plan and search.
func (w *Rows) ClearAttempt() {
	w.ForgetAnswers()
	w.demands.clear()
}

// ForgetAnswers clears what the running attempt has learnt and planned.
func (w *Rows) ForgetAnswers() {
	w.plan = nil
	if w.IsLarge {
		w.tables.Plans.Delete(w.c, rowPlan)
	}
	if w.Search != nil {
		w.Search = nil
		w.tables.Searches.Delete(w.c, "")
	}
	w.resources.clear()
}

// replaceExpiry changes when reservations expire, in copies of them. In a small order's row, 0 stands
// for the head's expiry.
func (w *Rows) replaceExpiry(lines []Line, old, with state.Time) {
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

// AddDemand adds units of a line to the next attempt and stores the line.
func (w *Rows) AddDemand(l *Line, units int64, waited bool) {
	if units == 0 {
		return
	}
	if !l.WithoutStock {
		d, _ := w.readDemand(l.SKU, l.Line)
		w.SetDemand(&Demand{SKU: l.SKU, Line: l.Line, Quantity: d.Quantity + units, Waited: waited, Decimals: l.Decimals, Held: d.Held})
	}
	l.Waiting += units
	w.SetLine(l)
}

// CopyLines returns all lines, to be changed and then set.
func (w *Rows) CopyLines() (lines []Line) {
	for _, l := range w.ListLines(nil) {
		lines = append(lines, *l)
	}
	return lines
}

// HasDemand reports whether any units wait for an attempt.
func (w *Rows) HasDemand() bool {
	return w.CountDemands() > 0 || w.Head.ReadExtras().WithoutStock && slices.ContainsFunc(w.ListLines(nil), func(l *Line) bool { return l.Waiting > 0 })
}

func (w *Rows) HasFailed() bool {
	return slices.ContainsFunc(w.ListLines(nil), func(l *Line) bool { return l.Failed > 0 })
}

// IsEdited reports whether the order has had more than one version.
func (w *Rows) IsEdited() bool { return w.tables.Versions.Stored(w.r, VersionKey) != nil }

func (w *Rows) HasShipped() bool {
	return slices.ContainsFunc(w.ListLines(nil), func(l *Line) bool { return l.Shipped > 0 && !l.WithoutStock })
}

func (w *Rows) IsPicked(location string, attempt int64) bool {
	p := w.tables.Progress.Stored(w.r, location)
	return p != nil && attempt <= p.Attempt
}

// HasPicked reports whether anything that is reserved is being picked.
func (w *Rows) HasPicked() bool {
	return w.tables.Progress.Count(w.r) > 0 && slices.ContainsFunc(w.ListLines(nil), func(l *Line) bool {
		return slices.ContainsFunc(l.Parts, func(p ReservedPart) bool { return w.IsPicked(p.Location, p.DecidedBy()) })
	})
}

func (w *Rows) ListHistory() (entries []event.OrderChanged) {
	w.tables.History.Each(w.r, "", func(_ string, e *event.OrderChanged) { entries = append(entries, *e) })
	return entries
}

// ReadProgress returns how far a location has got. It is empty if that has reported nothing.
func (w *Rows) ReadProgress(location string) Progress {
	p, _ := w.tables.Progress.Get(w.r, location)
	return p
}

// ReadVersion returns the newest version of an edited order. It is empty for any other.
func (w *Rows) ReadVersion() Version {
	v, _ := w.tables.Versions.Get(w.r, VersionKey)
	return v
}
