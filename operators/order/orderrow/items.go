package orderrow

import (
	"slices"

	"anabranch.dev/operators/event"
)

// What the list methods return must not be changed, and is valid until the next item of its kind is set.

func (w *Rows) ReadLine(number int64) (Line, bool) { return w.lines.get(itemKey{line: number}) }

func (w *Rows) EditLine(number int64) *Line { return w.lines.edit(itemKey{line: number}) }

func (w *Rows) SetLine(l *Line) {
	l.trimToLevel(w.level)
	w.lines.set(itemKey{line: l.Line}, l)
}

// ListLines appends the lines to a list, by number.
func (w *Rows) ListLines(to []*Line) []*Line {
	if to == nil {
		to = w.lineLists.Make(len(w.lines.items))[:0]
	}
	return w.lines.appendAll(to)
}

// ScanLines visits the lines by number, until fn returns false.
func (w *Rows) ScanLines(fn func(*Line) bool) { w.lines.scan(itemKey{}, fn) }

func (w *Rows) readDemand(sku string, line int64) (Demand, bool) {
	return w.demands.get(itemKey{sku, line})
}

func (w *Rows) SetDemand(d *Demand) { w.demands.set(itemKey{d.SKU, d.Line}, d) }

// ListDemands appends the demands of an SKU, or with "" all, by SKU and line.
func (w *Rows) ListDemands(to []*Demand, sku string) []*Demand {
	if sku == "" {
		return w.demands.appendAll(to)
	}
	return w.demands.appendRange(to, itemKey{name: sku}, itemKey{sku, lastLine})
}

func (w *Rows) CountDemands() int { return w.demands.count() }

func (w *Rows) ReadResource(key string) (Resource, bool) {
	return w.resources.get(itemKey{name: key})
}

func (w *Rows) HasAskedCapacity(key string) bool {
	_, isAsked := w.ReadResource(KindCapacity + key)
	return isAsked
}

func (w *Rows) EditResource(key string) *Resource { return w.resources.edit(itemKey{name: key}) }

func (w *Rows) SetResource(r *Resource) { w.resources.set(itemKey{name: r.Key}, r) }

// ListResources appends the resources of a kind, or with "" all, by key.
func (w *Rows) ListResources(to []*Resource, kind string) []*Resource {
	switch kind {
	case KindStock:
		return w.resources.appendRange(to, itemKey{}, itemKey{name: KindCapacity})
	case KindCapacity:
		return w.resources.appendRange(to, itemKey{name: KindCapacity}, itemKey{name: kindsEnd})
	}
	return w.resources.appendAll(to)
}

func (w *Rows) CountLines() int { return w.lines.count() }

func (w *Rows) ClearLines() { w.lines.clear() }

func (w *Rows) CountResources() int { return w.resources.count() }

// ScanResources visits the resources from a key on, until fn returns false.
func (w *Rows) ScanResources(from string, fn func(*Resource) bool) {
	w.resources.scan(itemKey{name: from}, fn)
}

func (w *Rows) DeleteResources(matches func(*Resource) bool) { w.resources.deleteWhere(matches) }

// CopyAnswers takes what the resources of a small order have answered out of memory that the next call reuses.
func (w *Rows) CopyAnswers() {
	for i := range w.resources.items {
		r := &w.resources.items[i]
		r.Places = slices.Clone(r.Places)
	}
}

// EditParts changes every reserved part.
func (w *Rows) EditParts(change func(*ReservedPart)) {
	for _, stored := range w.ListLines(nil) {
		l := w.EditLine(stored.Line)
		l.Parts = append(w.reservedParts.Make(len(l.Parts))[:0], l.Parts...)
		for i := range l.Parts {
			change(&l.Parts[i])
		}
		w.SetLine(l)
	}
}

// ListReserved returns what is reserved and where, by line.
func (w *Rows) ListReserved() (lines []event.ChangedLine) {
	for _, l := range w.ListLines(nil) {
		reserved := event.ChangedLine{Line: l.Line, SKU: l.SKU, Quantity: l.Reserved()}
		for i := range l.Parts {
			reserved.Parts = AddPart(reserved.Parts, l.Parts[i].Place())
		}
		if reserved.Quantity > 0 {
			lines = append(lines, reserved)
		}
	}
	return lines
}
