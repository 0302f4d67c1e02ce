package order

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/money"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// lineEdit is a line as it is, and what the new version wants of it.
type lineEdit struct {
	line orderrow.Line      // without a number if it is new
	want event.ResolvedLine // zero if the line is removed

	sentAs    int64 // the sender's number in the last version that lists the line
	inherited int64 // cancelled units that the line takes over from another
	removed   int64 // uncancelled units that the edit has taken off the line

	isRegrouped bool  // see [editList.regroupCancelled]
	regrouped   int64 // its cancelled units after that
	grownFrom   int64 // its quantity after that, without the units that the edit adds to the bundle
}

func (e lineEdit) addsGoods() bool {
	return !e.line.WithoutStock && e.countAdded() > e.inherited
}

// sentItem is a line of a new version.
type sentItem struct {
	itemID
	line     event.Line
	resolved []event.ResolvedLine // by today's master data
}

// editList collects the edits of one version: first one for each line of the order, and then the new lines.
type editList struct {
	level     uint8
	rows      *orderrow.Rows
	minorUnit state.Decimal // of the order's currency
	edits     []lineEdit
	positions map[int64]int // of the order's lines, by number
	last      int64         // the highest number among the wanted lines
}

// pairVersion pairs the order's lines with those of a new version. lines is a copy of the order's lines, from which a
// reopening may have taken units.
func (ed *editor) pairVersion(lines []orderrow.Line, version []event.Line) ([]lineEdit, error) {
	resolved, err := event.ResolveLines(ed.c, ed.Products, version, ed.head.Currency)
	if err != nil {
		return nil, err
	}
	money.ChooseProration(ed.level, &ed.rows, resolved)
	resolved = trade.ListResolved(resolved, version)
	list := editList{level: ed.level, rows: &ed.rows, minorUnit: event.MinorUnit(ed.head.Currency),
		positions: make(map[int64]int, len(lines))}
	for i, l := range lines {
		list.edits, list.positions[l.Line] = append(list.edits, lineEdit{line: l, sentAs: l.FindSenderNumber()}), i
	}
	for _, w := range resolved {
		list.last = max(list.last, w.Line.Line)
	}
	stored := listItems(ed.rows.ListLines(nil))
	bundles := indexBundles(stored)
	sent := listSentItems(version, resolved, bundles)
	for i, partner := range pairItems(stored, sent) {
		switch s := &sent[i]; {
		case s.kind.bundle != "" && partner != unpaired:
			list.addBundle(s, &stored[partner], bundles[s.kind.bundle])
		case s.kind.bundle != "":
			list.addBundle(s, nil, bundles[s.kind.bundle])
		case partner != unpaired:
			list.addWanted(s.resolved[0], stored[partner].lines[0])
		default:
			list.addWanted(s.resolved[0], nil)
		}
	}
	edits := list.edits
	for i := range edits {
		e := &edits[i]
		if e.want.SKU == "" {
			continue
		}
		// The order's own recipes may have more of a part than the product's.
		if err := checkMatchedUnits(ed.limits(), []event.Line{e.want.Line}); err != nil {
			return nil, err
		}
		ed.head.MarkLine(&e.line, &e.want)
	}
	separateRemovedBundles(edits)
	keepShipped(edits)
	keepCancelled(edits)
	return edits, nil
}

// addWanted gives a wanted line to a line of the order, or with nil to a new line.
func (list *editList) addWanted(want event.ResolvedLine, to *orderrow.Line) {
	at := len(list.edits)
	if to == nil {
		list.edits = append(list.edits, lineEdit{line: orderrow.Line{SKU: want.SKU, Decimals: want.Decimals}})
	} else {
		at = list.positions[to.Line]
	}
	e := &list.edits[at]
	e.want, e.sentAs = want, want.Line.Line
	if want.Bundle != nil {
		e.sentAs = want.Bundle.Line
	}
}

// listSentItems divides the resolved lines among the lines of a version. What the order has as a bundle stays one,
// even if the product has changed.
func listSentItems(version []event.Line, resolved []event.ResolvedLine, bundles map[string]*item) (sent []sentItem) {
	for _, g := range version {
		first, n := resolved[0], 1
		for n < len(resolved) && first.Bundle != nil && resolved[n].Bundle != nil && resolved[n].Bundle.Line == g.Line {
			n++
		}
		kind := newLineKind(g.SKU, g.UnitPrice, first.WithoutStock, nil)
		if first.Bundle != nil || bundles[g.SKU] != nil && g.UnitPrice >= 0 {
			kind = lineKind{bundle: g.SKU}
		}
		sent = append(sent, sentItem{itemID{kind, g.Line, g.UnitPrice, g.Quantity}, g, resolved[:n]})
		resolved = resolved[n:]
	}
	return sent
}

// pairItems returns the position of each sent item's stored item, or unpaired. A price is stronger evidence than a
// number, because many shops renumber the lines after a removed one.
func pairItems(stored []item, sent []sentItem) []int {
	p := newPairing(len(stored), len(sent))
	storedIf := func(takesPart func(*item) bool) describer {
		return func(i int) (itemID, bool) { return stored[i].itemID, takesPart(&stored[i]) }
	}
	anySent := func(i int) (itemID, bool) { return sent[i].itemID, true }
	isOrdered := func(it *item) bool { return it.quantity > 0 }
	p.pairBy(sameNumber|samePrice|sameQuantity, storedIf(isOrdered), anySent)
	p.pairBy(sameNumber|samePrice, storedIf(findGrown(stored, sent)), anySent)
	for _, e := range []evidence{samePrice | sameQuantity, sameNumber | samePrice, samePrice} {
		p.pairBy(e, storedIf(isOrdered), anySent)
	}
	// A version may list units that were shipped although they were not ordered.
	p.pairBy(samePrice, storedIf(func(it *item) bool { return !it.isRemoved() }), anySent)
	p.pairBy(sameNumber, storedIf(isOrdered), anySent)

	// What is left has another price and another number. If the old number has gone and the new number is unknown, the
	// sender has replaced the line. The new line must then not inherit cancelled or shipped units.
	wasUsed, isUsed := map[int64]bool{}, map[int64]bool{}
	for i := range stored {
		wasUsed[stored[i].number] = wasUsed[stored[i].number] || isOrdered(&stored[i])
	}
	for i := range sent {
		isUsed[sent[i].number] = true
	}
	p.pairBy(sameKind, storedIf(isOrdered), func(i int) (itemID, bool) {
		return sent[i].itemID, wasUsed[sent[i].number]
	})
	p.pairBy(sameKind, storedIf(func(it *item) bool {
		hasEnded := slices.ContainsFunc(it.lines, func(l *orderrow.Line) bool { return l.Shipped+l.Cancelled > 0 })
		return isOrdered(it) && (isUsed[it.number] || !hasEnded) || it.lines[0].Replaces != ""
	}), anySent)

	for _, e := range []evidence{sameNumber, sameKind} { // a removed line is used again, so that lines do not pile up
		p.pairBy(e, storedIf((*item).isRemoved), anySent)
	}
	return p.partners
}

// findGrown returns a test for the items of a kind and price that a version only adds to: each keeps its number and at
// least its quantity. A new line may then have the quantity that such an item had.
func findGrown(stored []item, sent []sentItem) func(*item) bool {
	quantities, hasLost := map[itemID]int64{}, map[itemID]bool{}
	for i := range sent {
		quantities[sent[i].reduceTo(sameNumber|samePrice)] = sent[i].quantity
	}
	for i := range stored {
		if it := &stored[i]; quantities[it.reduceTo(sameNumber|samePrice)] < it.quantity {
			hasLost[it.reduceTo(samePrice)] = true
		}
	}
	return func(it *item) bool { return it.quantity > 0 && !hasLost[it.reduceTo(samePrice)] }
}

// numberLines gives each new line the sender's number, displacing a removed line, or else the
// lowest free one. Other lines keep theirs: holds and published decisions name them.
func numberLines(edits []lineEdit) {
	owners := map[int64]*orderrow.Line{}
	for i := range edits { // new lines come last
		l := &edits[i].line
		number := cmp.Or(l.Line, edits[i].want.Line.Line)
		if owner := owners[number]; owner != nil {
			if owner.Quantity > 0 {
				continue
			}
			owner.Line = 0
		}
		l.Line, owners[number] = number, l
	}
	free := int64(1)
	for i := range edits {
		for l := &edits[i].line; l.Line == 0; free++ {
			if owners[free] == nil {
				l.Line = free
			}
		}
	}
}

// noteSenderNumbers stores the sender's numbers where they differ from the final numbers of the lines.
func noteSenderNumbers(edits []lineEdit) {
	for i := range edits {
		e := &edits[i]
		e.line.SentAs = 0
		if e.sentAs != e.line.FindSenderNumber() {
			e.line.SentAs = e.sentAs
		}
	}
}
