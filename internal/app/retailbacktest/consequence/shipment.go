package consequence

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// packing collects the parcels that one shipment becomes.
type packing struct {
	parcels []*intake.Parked // with only their location and goods
	isMoved bool             // some units leave another place than in history
	isShort bool             // some do not leave
}

func (k *packing) openParcel(location string) *intake.Parked {
	for _, p := range k.parcels {
		if p.Location == location {
			return p
		}
	}
	k.parcels = append(k.parcels, &intake.Parked{Location: location})
	return k.parcels[len(k.parcels)-1]
}

// addUnits must get an order's lines one after the other.
func (k *packing) addUnits(location string, l *orderrow.Line, units int64) {
	if units <= 0 {
		return
	}
	p := k.openParcel(location)
	if last := len(p.Lines) - 1; last >= 0 && p.Lines[last].Line == l.Line {
		p.Lines[last].Quantity += units
		return
	}
	p.Lines = append(p.Lines, nameUnits(l, units))
}

// packReserved packs up to some reserved units of a line, and returns how many it could not. It takes those at the place
// that has shipped in history first, and those at a place that has yet to ship there last.
func (k *packing) packReserved(l lineChange, units int64, mayLeave func(*orderrow.ReservedPart) bool) (left int64) {
	const hasShipped, isNew, willShip = 0, 1, 2
	rankPart := func(p orderrow.ReservedPart) int {
		switch after := sumAt(l.after, p.Location); {
		case after < sumAt(l.before, p.Location):
			return hasShipped
		case after == 0:
			return isNew
		}
		return willShip
	}
	parts := slices.Clone(l.own.Parts)
	slices.SortStableFunc(parts, func(a, b orderrow.ReservedPart) int { return rankPart(a) - rankPart(b) })
	for i, p := range parts {
		if units > 0 && mayLeave(&parts[i]) {
			k.addUnits(p.Location, l.own, orderrow.TakeUnits(&units, p.Quantity))
			k.isMoved = k.isMoved || rankPart(p) != hasShipped
		}
	}
	return units
}

func anyPart(*orderrow.ReservedPart) bool { return true }

// packLine packs the counterpart of some units that have left a location in history.
func (k *packing) packLine(l lineChange, units int64, location string) {
	if isSameLine(l.before, l.own) {
		k.addUnits(location, l.own, units)
		return
	}
	left := k.packReserved(l, units, anyPart)
	left -= max(0, l.own.Shipped-l.before.Shipped) // those have left earlier
	if left <= 0 {
		return
	}
	// Goods also leave without a reservation: because the place was never asked, or after the reservation has ended.
	unasked := max(0, units-(l.before.Reserved()-l.after.Reserved())-l.before.FormerAt(location))
	ended := l.own.Expired + min(l.own.Cancelled, max(0, l.before.Cancelled-l.after.Cancelled))
	if former := l.own.Former; ended > 0 && len(former) > 0 && l.own.FormerAt(location) == 0 {
		location, k.isMoved = former[len(former)-1].Location, true
	}
	// What a shortfall has taken in the trial alone is gone, while one in both runs may be this shipment itself, reported late.
	ended = min(l.own.FormerAt(location), max(ended, l.before.FormerAt(location)))
	if location != "" && l.own != &noLine {
		k.addUnits(location, l.own, orderrow.TakeUnits(&left, unasked+ended))
	}
	k.isShort = k.isShort || left > 0
}

// followShipment ships as many units of each line as history has, from where the trial has reserved them.
func (tx *txn) followShipment(p *intake.Parked, past *step) error {
	var k packing
	if past.before.goesToStore(p) {
		tx.packConsignment(&k, past)
	} else {
		k.isMoved = tx.hasUnsent()
		if err := tx.sendToStore(p.Time); err != nil {
			return err
		}
		tx.packShipment(&k, p, past)
	}
	if err := tx.sendParcels(&k, p); err != nil {
		return err
	}
	tx.countIf(k.isMoved, shipmentFollowed)
	tx.countIf(k.isShort, shipmentLost)
	number := intake.TrimDocument(p.Document)
	sent, _ := tx.parcels.Get(tx.c, number)
	tx.parcels.Set(tx.c, number, amount{sent.n + int64(len(k.parcels))})
	return nil
}

func (tx *txn) packShipment(k *packing, p *intake.Parked, past *step) {
	changes, location := tx.listChanges(past), cmp.Or(p.Location, past.before.head.ReadExtras().Store)
	keepsSubstitutes := !slices.ContainsFunc(changes, func(l lineChange) bool {
		replaced := l.after.Substituted - l.before.Substituted
		return replaced > 0 && !isSameLine(l.before, l.own) && sumAt(l.own, location) < replaced+l.after.Shipped-l.before.Shipped
	})
	tx.countIf(!keepsSubstitutes, substituteIgnored)
	if keepsSubstitutes && len(p.Substitutes) > 0 {
		k.openParcel(location).Substitutes = p.Substitutes
	}
	hasGoods := slices.ContainsFunc(changes, func(l lineChange) bool { return !l.after.WithoutStock && l.after.Shipped > l.before.Shipped })
	for _, l := range changes {
		units := l.after.Shipped - l.before.Shipped
		if !keepsSubstitutes {
			units += l.after.Substituted - l.before.Substituted
		}
		switch {
		case units <= 0 || l.after.Replaces != "":
		case !l.after.WithoutStock:
			k.packLine(l, units, location)
		case !hasGoods: // otherwise fees go with the first parcel by themselves
			k.addUnits(location, l.own, min(units, l.own.Unshipped))
		}
	}
}

// packConsignment packs for the store of a pickup. Units that the store has itself need no parcel.
func (tx *txn) packConsignment(k *packing, past *step) {
	for _, l := range tx.listChanges(past) {
		units := l.after.CountConsigned() - l.before.CountConsigned()
		left := k.packReserved(l, units, tx.own.isUnsent)
		if left > 0 && l.own.Failed+l.own.Backordered > 0 {
			k.isShort = true
		} else if left > 0 {
			k.isMoved = true
		}
	}
}

func (tx *txn) hasUnsent() bool {
	return slices.ContainsFunc(tx.own.lines, func(l *orderrow.Line) bool { return l.SumMatching(tx.own.isUnsent) > 0 })
}

// sendToStore sends what the store of a pickup still lacks, since the customer is about to get it there.
func (tx *txn) sendToStore(at state.Time) error {
	if !tx.hasUnsent() {
		return nil
	}
	return tx.applyEvent(&intake.Parked{Kind: intake.KindShipped, Time: at, Document: tx.nameOwnEvent()})
}

// sendParcels applies the parcels with the time and the number of a shipment.
func (tx *txn) sendParcels(k *packing, as *intake.Parked) error {
	for i, p := range k.parcels {
		p.Kind, p.Time, p.Document, p.Collected = intake.KindShipped, as.Time, as.Document, as.Collected
		if p.Location == as.Location {
			p.Pool = as.Pool
		}
		if i > 0 { // customers count each number once, and a void ignores the suffix
			p.Document += "#" + operators.RowNumber(uint64(i))
		}
		if tx.c.Level() >= feature.SteppedScans { // a void names the old place, so it must find the parcel in the order's history
			tx.order.Head().EditExtras().ListsShipments = true
		}
		if err := tx.applyEvent(p); err != nil {
			return err
		}
	}
	return nil
}

// followVoid takes back the parcels that a shipment became, if there were any.
func (tx *txn) followVoid(p *intake.Parked, _ *step) error {
	sent, wasFollowed := tx.parcels.Get(tx.c, p.Document)
	if !wasFollowed {
		return tx.applyEvent(p)
	}
	tx.parcels.Delete(tx.c, p.Document)
	if sent.n == 0 {
		tx.uses[voidIgnored]++
		return nil
	}
	return tx.applyEvent(&intake.Parked{Kind: p.Kind, Time: p.Time, Document: p.Document})
}
