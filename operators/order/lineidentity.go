package order

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// A sender knows an order as a list of items: separately sold lines and whole bundles. It may renumber and reorder
// them in every version, and may list one SKU several times. So items are paired in passes, from the strongest
// evidence to the weakest. Each pass is linear in the number of items.

// lineKind is what two lines must have in common to be the same line.
type lineKind struct {
	sku          string // empty for a whole bundle
	bundle       string // the SKU of the bundle, or of the bundle that the line is a part of
	withoutStock bool
	isDiscount   bool
}

func newLineKind(sku string, price state.Decimal, withoutStock bool, bundle *event.Bundle) lineKind {
	kind := lineKind{sku: sku, withoutStock: withoutStock, isDiscount: price < 0}
	if bundle != nil {
		kind.bundle = bundle.SKU
	}
	return kind
}

// itemID is the evidence by which items are paired. A pass leaves the fields that it ignores at zero.
type itemID struct {
	kind     lineKind
	number   int64
	price    state.Decimal
	quantity int64
}

// evidence is a set of the fields of an [itemID]. The kind always counts.
type evidence uint8

const (
	sameKind   evidence = 0
	sameNumber evidence = 1 << iota
	samePrice
	sameQuantity
)

func (id itemID) reduceTo(e evidence) itemID {
	if e&sameNumber == 0 {
		id.number = 0
	}
	if e&samePrice == 0 {
		id.price = 0
	}
	if e&sameQuantity == 0 {
		id.quantity = 0
	}
	return id
}

// item is a separately sold line of the order, or a bundle. Its quantity leaves out what was shipped but not ordered.
type item struct {
	itemID
	lines []*orderrow.Line
}

// listItems returns the items that some lines make up, in the order of their first lines.
func listItems(lines []*orderrow.Line) (items []item) {
	bundles := map[itemID]int{}
	for _, l := range lines {
		id := itemID{newLineKind(l.SKU, l.UnitPrice, l.WithoutStock, nil), l.FindSenderNumber(), l.UnitPrice, 0}
		at, each := len(items), int64(1)
		if b := l.Bundle; b != nil {
			id.kind, id.price, each = lineKind{bundle: b.SKU}, b.UnitPrice, b.Each
			key := itemID{kind: id.kind, number: b.Line}
			if known, isKnown := bundles[key]; isKnown {
				at = known
			}
			bundles[key] = at
		}
		if at == len(items) {
			items = append(items, item{itemID: id})
		}
		it := &items[at]
		it.lines = append(it.lines, l)
		if ordered := (l.Quantity - l.Excess + each - 1) / each; ordered > it.quantity {
			it.price, it.quantity = id.price, ordered
		}
	}
	return items
}

// isRemoved reports whether an edit has removed the item before any of it shipped.
func (it *item) isRemoved() bool {
	return !slices.ContainsFunc(it.lines, func(l *orderrow.Line) bool { return l.Quantity > 0 })
}

// listParts returns the lines of a bundle. An earlier recipe may have left empty lines, which do not add up with them.
func (it *item) listParts() []*orderrow.Line {
	var sum state.Decimal
	for _, l := range it.lines {
		sum += l.UnitPrice * state.Decimal(l.Bundle.Each)
	}
	if sum == it.price && sum != 0 || it.isRemoved() {
		return it.lines
	}
	return slices.DeleteFunc(slices.Clone(it.lines), func(l *orderrow.Line) bool { return l.Quantity == 0 })
}

// pairing gives each sent item at most one stored item. Both are known by their positions.
type pairing struct {
	partners []int // of the sent items; unpaired if there is none
	isTaken  []bool
	open     int // sent items without a partner
}

const unpaired = -1

// describer returns the evidence of the item at a position, and whether the item takes part in a pass.
type describer func(position int) (itemID, bool)

func newPairing(stored, sent int) *pairing {
	return &pairing{partners: slices.Repeat([]int{unpaired}, sent), isTaken: make([]bool, stored), open: sent}
}

// pairBy makes one pass. Items with equal evidence are paired in the order of their positions.
func (p *pairing) pairBy(e evidence, stored, sent describer) {
	if p.open == 0 {
		return
	}
	free := map[itemID][]int{}
	for i, isTaken := range p.isTaken {
		if id, takesPart := stored(i); takesPart && !isTaken {
			id = id.reduceTo(e)
			free[id] = append(free[id], i)
		}
	}
	for i, partner := range p.partners {
		id, takesPart := sent(i)
		id = id.reduceTo(e)
		if queue := free[id]; takesPart && partner == unpaired && len(queue) > 0 {
			p.partners[i], p.isTaken[queue[0]], free[id] = queue[0], true, queue[1:]
			p.open--
		}
	}
}
