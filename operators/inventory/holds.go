package inventory

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory/journal"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// answerAvailability tells an order what could be promised now and what is inbound. It reserves
// nothing, so a claim that relies on the answer may still be refused.
func (o *Operator) answerAvailability(c operators.Context, e *event.AvailabilityRequested) error {
	a := e.Room
	if a == nil {
		a = new(event.AvailabilityAnswered)
	}
	*a = event.AvailabilityAnswered{Order: e.Order, Attempt: e.Attempt, Round: e.Round, Resource: c.Key(), Places: a.Places}
	tx := o.beginRead(c)
	var later []event.Inbound
	wanted := demand{order: e.Order, units: e.Quantity, lat: e.Lat, lon: e.Lon}
	if few := o.shelves.listFew(c); few != nil {
		a.Places = tx.listAvailability(a.Places, few, wanted)
	} else if status := tx.indexer.readIndexState(); status == indexNeedless || e.Search == nil {
		a.Places = tx.listAvailability(a.Places, tx.listShelves(), wanted)
	} else {
		tx.surveyor.answerSearch(a, e, status)
		later = tx.arrivals.listLaterInbound(e.Search)
	}
	a.Inbound = tx.arrivals.promisableInbound(later)
	o.Answered.Emit(c, e.Order, a)
	return nil
}

// quoteAvailability returns what an order would be told.
func (o *Operator) quoteAvailability(r operators.Reader, e *event.AvailabilityRequested) (*event.AvailabilityAnswered, error) {
	run := operators.NewDryRun(r, e.Now)
	if err := o.answerAvailability(run, e); err != nil {
		return nil, err
	}
	return run.Emitted[0].Event.(*event.AvailabilityAnswered), nil
}

// listAvailability lists the availability of all shelves by location and pool. If not all places fit, half are those that
// best serve the demand and half those that have most. It overwrites buffer.
func (tx *txn) listAvailability(buffer []event.Available, shelves []*Shelf, w demand) []event.Available {
	all, longest, free := tx.describeShelves(buffer, shelves), 0, int64(0)
	for i := range all {
		longest, free = max(longest, len(all[i].Location)+len(all[i].Pool)), free+all[i].ATP
	}
	if tx.pricing != nil {
		tx.pricer.priceOffers(all, w.units)
		if w.order != "" && len(all) > 1 {
			tx.pricer.learnFromOrder(w, free)
		}
	}
	room := min(MaxPlaces, maxPlacesBytes/(placeBytes+longest))
	if len(all) <= room {
		return all
	}
	first := all[0]
	all = slices.DeleteFunc(all, func(at event.Available) bool { return potentialATP(&at) <= 0 })
	if len(all) == 0 {
		return []event.Available{first} // the SKU is known, and sold out
	}
	if len(all) <= room {
		return slices.Clone(all) // the order may store the list, so it must not keep the larger buffer alive
	}
	return tx.selectPlaces(all, w, room)
}

// Bounds of the places in an answer, which the order keeps in one row.
const (
	// MaxPlaces is how many an answer names.
	MaxPlaces      = 512
	maxPlacesBytes = 48 << 10
	placeBytes     = 80 // of one, at most, without its names and its bid price
)

// demand is the quantity and destination (0, 0 if unknown) that places are ranked for.
type demand struct {
	order    string // empty if the order has asked before
	units    int64
	lat, lon state.Decimal
}

// demandOf estimates the order's demand, taking the claimed place as near its destination.
func (tx *txn) demandOf(claim *hold.Claim) demand {
	w := demand{units: sumUnits(claim.Parts)}
	if l := tx.o.lookupLocation(tx.c, claim.Parts[0].Location); l != nil {
		w.lat, w.lon = l.Lat, l.Lon
	}
	return w
}

// potentialATP includes undecided holds, which a claim may queue behind.
func potentialATP(at *event.Available) int64 { return at.ATP + at.Undecided }

// selectPlaces keeps room places, in their original order.
func (tx *txn) selectPlaces(all []event.Available, w demand, room int) []event.Available {
	keys, kept := tx.rankPlaces(all, w), make([]bool, len(all))
	markLowest(keys, room/2, kept)
	for i := range all {
		if keys[i] = -potentialATP(&all[i]); kept[i] {
			keys[i] = math.MaxInt64
		}
	}
	markLowest(keys, room-room/2, kept)
	some := make([]event.Available, 0, room)
	for i := range all {
		if kept[i] {
			some = append(some, all[i])
		}
	}
	return some
}

// rankPlaces returns sort keys, lowest best: missing units, then distance. An unknown distance
// counts as near, as it does for orders. A key is one number, so that comparing two is cheap:
//
//	missing units (23 bits) | [reference.Point.Rank] of the distance (40)
func (tx *txn) rankPlaces(all []event.Available, w demand) []int64 {
	const mostLacking = 1 << 22
	keys, to := make([]int64, len(all)), reference.NewPoint(w.lat, w.lon)
	for i := range all {
		keys[i] = min(max(0, w.units-potentialATP(&all[i])), mostLacking) << 40
		if w.lat == 0 && w.lon == 0 {
			continue
		}
		if l := tx.o.lookupLocation(tx.c, all[i].Location); l != nil && (l.Lat != 0 || l.Lon != 0) {
			keys[i] += to.Rank(l.Lat, l.Lon)
		}
	}
	return keys
}

// markLowest marks the n lowest keys; ties go to the first.
func markLowest(keys []int64, n int, kept []bool) {
	sorted := slices.Clone(keys)
	slices.Sort(sorted)
	last := sorted[n-1]
	before, _ := slices.BinarySearch(sorted, last)
	equals := n - before
	for i, key := range keys {
		if key == last {
			equals--
		}
		if key < last || key == last && equals >= 0 {
			kept[i] = true
		}
	}
}

// MaxInbound is how many dated arrivals an answer names, the earliest first.
//
// Limit (orders): Expected deliveries per SKU that are considered when estimating a backorder's date, earliest first.
// In a large chain, a pickup order also considers the same number of deliveries to its pickup store.
// Beyond (forgets later_arrivals): Later deliveries are not used for the estimate, but still fill backorders on
// arrival. The metric counts stock lookups that reach the limit.
const MaxInbound = 64

// maxOverdue is how late goods may be and still count as dated supply.
const maxOverdue = state.Day

// promisableInbound lists the dated supply left after deficits and then backorders take the earliest. later is more of it, after the earliest.
func (ar *arrivalReader) promisableInbound(later []event.Inbound) []event.Inbound {
	o, c := ar.o, ar.c
	if !o.inbound.HasRows(c) {
		return nil
	}
	coming := append(ar.listInbound(c.LogTime()-maxOverdue), later...)
	if c.Level() >= feature.Deficits {
		ar.deductDeficits(coming)
	}
	waiting := o.backorders.SumUnits(c)
	for i := range coming {
		taken := min(waiting, coming[i].Quantity)
		waiting -= taken
		coming[i].Quantity -= taken
		coming[i].SupplierOrder = "" // the order stores the list, and has no use for it
	}
	return slices.DeleteFunc(coming, func(in event.Inbound) bool { return in.Quantity == 0 })
}

// deductDeficits takes from arrivals what they will settle.
func (ar *arrivalReader) deductDeficits(coming []event.Inbound) {
	settled := map[hold.Place]int64{}
	for i := range coming {
		at := hold.Place{Location: coming[i].Location, Pool: coming[i].Pool}
		if s := ar.o.shelves.Find(ar.c, at); s != nil && s.Found > 0 {
			units := min(coming[i].Quantity, s.Found-settled[at])
			coming[i].Quantity -= units
			settled[at] += units
		}
	}
}

// requestHold reserves units for an order. Too little stock is an answer, not an error.
func (o *Operator) requestHold(c operators.Context, e *event.HoldRequested) error {
	tx := o.beginTxn(c)
	ask := *e
	ask.Parts = tx.resolvePools(e.Parts)
	if err := o.book.RequestHold(c, tx, &ask); err != nil {
		return err
	}
	return tx.commit()
}

// resolvePools fills in default pools, on a copy.
func (tx *txn) resolvePools(parts []event.HoldPart) []event.HoldPart {
	if !slices.ContainsFunc(parts, func(p event.HoldPart) bool { return p.Pool == "" }) {
		return parts
	}
	parts = slices.Clone(parts)
	for i, p := range parts {
		parts[i].Pool = tx.o.resolvePlace(tx.c, p.Location, p.Pool).Pool
	}
	return parts
}

// Limit implements [hold.Resource].
func (tx *txn) Limit(p hold.Place) int64 { return tx.rules.reservableUnits(&tx.loadShelf(p).row) }

// Marks implements [hold.Resource].
func (tx *txn) Marks(p hold.Place) *hold.Marks { return &tx.loadShelf(p).row.Marks }

// Answer implements [hold.Resource]. A refusal says what could be promised now.
func (tx *txn) Answer(claim hold.Claim, granted bool, reason string) {
	a := tx.answers.New()
	*a = event.HoldAnswered{Order: claim.Order, Attempt: claim.Attempt, Round: claim.Round,
		Resource: tx.c.Key(), Granted: granted, Reason: reason}
	switch {
	case granted:
	case claim.Searches:
		a.Places = tx.listClaimed(&claim)
	default:
		a.Places = tx.listAvailability(nil, tx.listShelves(), tx.demandOf(&claim))
	}
	tx.o.HoldAnswered.Emit(tx.c, claim.Order, a)
}

// listClaimed lists the availability of the shelves that a claim names.
func (tx *txn) listClaimed(claim *hold.Claim) []event.Available {
	var shelves []*Shelf
	for _, p := range claim.Parts {
		at := hold.Place{Location: p.Location, Pool: p.Pool}
		if sh := tx.loadedShelf(at); sh != nil {
			shelves = append(shelves, &sh.row)
		} else if stored := tx.o.shelves.Find(tx.c, at); stored != nil {
			shelves = append(shelves, stored)
		}
	}
	slices.SortFunc(shelves, func(x, y *Shelf) int { return cmp.Or(cmp.Compare(x.Location, y.Location), cmp.Compare(x.Pool, y.Pool)) })
	places := tx.describeShelves(nil, slices.Compact(shelves))
	if tx.pricing != nil {
		tx.pricer.priceOffers(places, sumUnits(claim.Parts))
	}
	return places
}

func (o *Operator) decideHold(c operators.Context, e *event.HoldDecided) error {
	tx := o.beginTxn(c)
	if err := o.book.DecideHold(c, tx, e); err != nil {
		return err
	}
	return tx.commit()
}

// moveHold passes units of a reservation to the order that has taken them over.
func (o *Operator) moveHold(c operators.Context, e *event.HoldMoved) error {
	tx := o.beginTxn(c)
	if claim, missing := o.book.MoveHold(c, tx, e); len(missing) > 0 {
		o.Shortfall.Emit(c, e.Order, &event.ShortfallFound{Order: e.Order, Attempt: e.Attempt, SKU: c.Key(), Left: sumUnits(claim.Parts), Parts: missing})
	}
	return tx.commit()
}

// releaseHold frees a hold. The units of a reservation wake backorders at once. Those of an order that
// is still choosing do so only after a pause, or orders that can't use them would wake each other for ever.
func (o *Operator) releaseHold(c operators.Context, e *event.HoldReleased) error {
	tx := o.beginTxn(c)
	if e.Number > 0 && !tx.recordDocument("released", e.Order, strconv.FormatInt(e.Attempt, 10), strconv.FormatInt(e.Round, 10), strconv.FormatInt(e.Number, 10)) {
		return operators.ErrDuplicate
	}
	release := *e
	release.Parts = tx.resolvePools(e.Parts)
	if e.Attempt > event.ConsignmentClaims {
		release.Parts = consigner{tx}.releaseEarmarked(&release)
		if len(release.Parts) == 0 {
			return nil
		}
	}
	given, decided := o.book.ReleaseHold(c, tx, &release)
	tx.replan = !decided || e.Reason == ReasonReplan
	if e.Reason == ReasonRejected {
		tx.doubtRejected(given, e.NotFoundAt)
	}
	return tx.commit()
}

// Release reasons that matter to the stock.
const (
	ReasonRejected = "rejected" // by a place that can't find the goods
	ReasonReplan   = "replan"   // by an order that is still looking, or has found something else
)

// doubtRejected lowers the confidence of places that could not find what they hold.
func (tx *txn) doubtRejected(given []event.HoldPart, notFoundAt state.Time) {
	for i, p := range given {
		sh := tx.loadShelf(hold.Place{Location: p.Location, Pool: p.Pool})
		units, again := int64(0), false
		for j, q := range given {
			if q.Location == p.Location && q.Pool == p.Pool {
				units += q.Quantity
				again = again || j < i
			}
		}
		if again {
			continue
		}
		if notFoundAt != 0 {
			sh.row.NotFound = sh.row.NotFound.afterSearch(units, notFoundAt, sh.row.Counted)
		}
		if sh.row.Discrepant {
			tx.addDoubt(sh)
		}
		tx.openDiscrepancy(sh, sh.row.OnHand, max(0, sh.row.OnHand-units), "")
	}
}

// settleHold books goods that have left for an order, whether they were
// reserved or not. A repeat of the same document and part is ignored.
func (o *Operator) settleHold(c operators.Context, e *event.HoldSettled) error {
	for _, p := range e.Parts {
		if err := checkMoved(p.Location, p.Quantity); err != nil {
			return err
		}
	}
	tx := o.beginTxn(c)
	parts := make([]event.HoldPart, 0, len(e.Parts))
	for _, p := range hold.MergeParts(tx.resolvePools(e.Parts)) {
		if tx.recordDocument("settled", operators.RowKey(e.Order, strconv.FormatInt(e.Attempt, 10), e.Document),
			strconv.FormatInt(p.Line, 10), p.Location, p.Pool) {
			parts = append(parts, p)
		}
	}
	o.book.SettleHold(c, tx, e.Order, e.Attempt, parts)
	why := journal.Cause{Kind: journal.Shipment, Document: e.Order + "/" + e.Document}
	for _, p := range parts {
		sh := tx.loadShelf(hold.Place{Location: p.Location, Pool: p.Pool})
		tx.bookMovement(sh, &tx.accounts.Sold, -p.Quantity, cmp.Or(e.Time, c.EventTime()), why)
		tx.notifyGates(sh, tx.accounts.Sold, event.GoodsBooked{Kind: event.BookedShipment, Document: e.Order,
			Quantity: p.Quantity, Time: cmp.Or(e.Time, c.EventTime())})
	}
	return tx.commit()
}
