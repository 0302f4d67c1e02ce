package order

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// packer turns the lines of one shipment into a consignment.
type packer struct {
	*call
	sent, replaced *releaseBatch // the reserved parts that leave, and those that other goods replace

	atStore orderrow.ReservedPart // what the parts become, without quantity and decision
	lines   []event.ChangedLine   // what has left where
	revived []event.Line          // of that, what was reserved nowhere and now is
	unlost  []event.Line          // of that, what had failed

	isAwaited bool // the order wants some of it
	isImplied bool // by a collection; see latereport.go

	book     *consignmentBook
	shipment *intake.Parked
	skus     []string
	parts    map[string][]event.ConsignedPart // by SKU
}

// newPacker begins the order's next consignment. store is nil if it is not described any more.
func (sh *shipping) newPacker(shipment *intake.Parked, store *event.Location, expires state.Time) *packer {
	x := sh.head.ReadExtras()
	k := &packer{call: sh.call, book: sh.consignments, shipment: shipment, parts: map[string][]event.ConsignedPart{}}
	k.sent, k.replaced = sh.releaser.newReleaseBatch(), sh.releaser.newReleaseBatch()
	k.atStore = orderrow.ReservedPart{Attempt: event.ConsignmentClaims + x.Consigned + 1, Round: 1, Location: x.Store, Pool: "store", Expires: expires}
	if store != nil && len(store.Pools) > 0 {
		k.atStore.Pool = store.Pools[0]
	}
	return k
}

// packLines takes the given units of some lines, and stores these. It returns the number of a line that has fewer to send, or 0.
func (k *packer) packLines(lines []orderrow.Line, given []event.Line) (exceeded int64) {
	countMeant := k.guessUnits(lines)
	for i := range lines {
		l, units := &lines[i], given[i].Quantity
		switch {
		case len(k.shipment.Lines) == 0:
			units = countMeant(l)
		case k.shipment.Cumulative:
			units = min(units-l.Shipped-l.CountConsigned(), countMeant(l))
		}
		if l.WithoutStock || units <= 0 {
			continue
		}
		k.lines = append(k.lines, event.ChangedLine{Line: l.Line, SKU: l.SKU, Quantity: units})
		units -= k.packReserved(l, units)
		if units > 0 && k.shipment.Location != "" {
			units -= k.packUnreserved(l, units)
		}
		if units > 0 {
			return l.Line
		}
		k.book.rows.SetLine(l)
	}
	return 0
}

// guessUnits says what a shipment without lines means: what is reserved at its location, or else what was, or
// else all that is to be sent, provided that nothing has been yet.
func (k *packer) guessUnits(lines []orderrow.Line) func(*orderrow.Line) int64 {
	reserved := func(l *orderrow.Line) int64 { return l.SumMatching(k.isAtSource) }
	former := func(l *orderrow.Line) int64 { return min(l.FormerAt(k.shipment.Location), l.Quantity) }
	isAny := func(units func(*orderrow.Line) int64) bool {
		return slices.ContainsFunc(lines, func(l orderrow.Line) bool { return units(&l) > 0 })
	}
	switch {
	case isAny(reserved):
		return reserved
	case isAny(former) || k.head.ReadExtras().Consigned > 0:
		return former
	}
	return func(l *orderrow.Line) int64 { return l.SumMatching(k.isUnsent) }
}

func (k *packer) isUnsent(p *orderrow.ReservedPart) bool {
	return k.head.FindLeg(p) == orderrow.ToBeSent
}

func (k *packer) isAtSource(p *orderrow.ReservedPart) bool {
	return k.isUnsent(p) && (k.shipment.Location == "" || k.shipment.Location == p.Location)
}

// takeEach takes up to some units of the parts that match, and returns what it took of each.
func takeEach(u *releaseBatch, l *orderrow.Line, units int64, matches func(*orderrow.ReservedPart) bool) (taken []orderrow.ReservedPart) {
	for _, p := range l.Parts {
		if units > 0 && matches(&p) {
			p.Quantity = u.takeParts(l, min(units, p.Quantity), false, func(q *orderrow.ReservedPart) bool { return *q == p })
			taken, units = append(taken, p), units-p.Quantity
		}
	}
	return taken
}

func (k *packer) packReserved(l *orderrow.Line, units int64) (packed int64) {
	for _, p := range takeEach(k.sent, l, units, k.isAtSource) {
		k.addGoods(l, p.Place(), event.ConsignedPart{Attempt: p.Attempt})
		k.reserveAtStore(l, p.Quantity, p.DecidedBy())
		packed += p.Quantity
	}
	return packed
}

// packUnreserved packs units that are not reserved at the shipment's location. They replace those that are yet to be sent
// from elsewhere, backordered, expired or failed. Further ones are spare, if the location was once asked for them.
func (k *packer) packUnreserved(l *orderrow.Line, units int64) (packed int64) {
	from := event.Part{Location: k.shipment.Location, Pool: k.shipment.Pool}
	notePool := func(pool string, _ int64) { from.Pool = cmp.Or(from.Pool, pool) }
	former := l.TakeFormer(from.Location, units, false, notePool)
	former += l.TakeFormer(from.Location, units-former, true, notePool)

	var replaced int64
	for _, p := range takeEach(k.replaced, l, units, k.isUnsent) { // their place may send them all the same
		l.AddFormer(k.c, []event.HoldPart{{Location: p.Location, Pool: p.Pool, Quantity: p.Quantity}}, false)
		replaced += p.Quantity
	}
	wanted := replaced + k.sent.cancelBackorder(l, units-replaced)
	wanted += orderrow.TakeUnits(&l.Expired, units-wanted)
	failed := l.TakeFailed(units - wanted)
	wanted += failed
	k.revived = l.AppendNotice(k.revived, wanted-replaced, l.UnitPrice)
	k.unlost = l.AppendNotice(k.unlost, failed, l.UnitPrice)

	if wanted > 0 {
		from.Quantity = wanted
		k.addGoods(l, from, event.ConsignedPart{})
		k.reserveAtStore(l, wanted, k.head.Attempt)
	}
	if former > wanted {
		from.Quantity = former - wanted
		k.addGoods(l, from, event.ConsignedPart{IsSpare: true})
		k.lines[len(k.lines)-1].Cancelled = from.Quantity
	}
	return max(wanted, former)
}

// addGoods completes a part by where it is from, and adds it to the current line.
func (k *packer) addGoods(l *orderrow.Line, from event.Part, p event.ConsignedPart) {
	if k.parts[l.SKU] == nil {
		k.skus = append(k.skus, l.SKU)
	}
	p.From = event.HoldPart{Line: l.Line, Location: from.Location, Pool: from.Pool, Quantity: from.Quantity}
	k.parts[l.SKU] = append(k.parts[l.SKU], p)
	shown := &k.lines[len(k.lines)-1]
	shown.Parts = orderrow.AddPart(shown.Parts, from)
}

func (k *packer) reserveAtStore(l *orderrow.Line, units, decision int64) {
	part := k.atStore
	part.Quantity, part.Decision = units, decision
	l.Parts = append(slices.Clip(l.Parts), part)
	k.head.Reserved += units
	k.isAwaited = true
	// Whatever ends the part takes it out of the store's parcel, if the same decision has one there.
	row := orderrow.ParcelRow(findParcelOwner(k.c, k.book.parcels, decision, part.Location), part.Location)
	switch parcel, isLimited := k.book.parcels.Get(k.c, row); {
	case isLimited && parcel.Reserved == 0 && !parcel.Shipped: // it has given its capacity back
		k.book.parcels.Delete(k.c, row)
	case isLimited:
		parcel.Reserved += units
		k.book.parcels.Set(k.c, row, parcel)
	}
}
