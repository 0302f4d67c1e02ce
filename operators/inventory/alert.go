package inventory

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
)

// Each stock condition alerts once. Out of stock ends when goods arrive, not when a reservation is
// released, since the last unit may pass between orders. Below safety stock ends a quarter above
// it.

// updateAlerts raises and clears the alerts of shelves whose row or safety stock changed.
func (tx *txn) updateAlerts() {
	var others otherStock
	for i := 0; i < len(tx.shelves); i++ {
		sh := tx.shelves[i]
		if tx.rules.isBundle() {
			tx.alertBundleStock(sh)
			continue
		}
		if sh.row == sh.before && sh.row.Safety == tx.rules.safety {
			continue
		}
		tx.updateStockAlert(sh, &others)
		tx.updateSafetyAlert(sh)
	}
}

func (tx *txn) updateStockAlert(sh *shelf, others *otherStock) {
	was, is := tx.rules.decidedATP(&sh.before), tx.rules.decidedATP(&sh.row)
	switch {
	case was > 0 && is <= 0:
		if tx.alertsOnDepletion(sh.at.Location) && max(0, sh.row.Demands+tx.countDemand(sh)) >= tx.readMinEvidence(sh) {
			tx.alertOutOfStock(sh.at, is, nil, others)
		}
	case is > 0 && tx.rules.reservableUnits(&sh.row) > tx.rules.reservableUnits(&sh.before):
		if sh.sold < 0 && tx.readMinEvidence(sh) > 0 { // a return does not restock a warehouse
			if was <= 0 && tx.alertsOnDepletion(sh.at.Location) { // its condition may have expired
				tx.o.conditions.Set(tx.c, conditionKey(event.AlertOutOfStock, sh.at), Condition{Since: tx.c.LogTime()})
			}
			return
		}
		tx.closeCondition(event.AlertOutOfStock, sh.at)
		// An enquiry without a pool raised its alert on the first pool.
		if first := tx.o.resolvePlace(tx.c, sh.at.Location, ""); first != sh.at {
			tx.closeCondition(event.AlertOutOfStock, first)
		}
	}
}

// alertsOnDepletion reports whether a location alerts on running out, without an enquiry.
func (tx *txn) alertsOnDepletion(location string) bool {
	switch tx.rules.depleted {
	case policy.DepletionAll:
		return true
	case policy.DepletionNone:
		return false
	}
	l := tx.o.lookupLocation(tx.c, location)
	return l != nil && (l.ReadKind(tx.c) == "web" || slices.Contains(onlineChannels, l.Channel))
}

// readMinEvidence returns the demands that a shelf must have seen for its running out to be news. Only a
// warehouse needs any: no customer sees its shelves, and orders go on to the places that have stock.
func (tx *txn) readMinEvidence(sh *shelf) int64 {
	if l := tx.o.lookupLocation(tx.c, sh.at.Location); l == nil || l.ReadKind(tx.c) != "warehouse" || tx.rules.depleted == policy.DepletionAll {
		return 0
	}
	return policy.MinEvidence(tx.c.Level(), &policy.Stock(tx.c, tx.o.Policies).Stock.Proposals)
}

var onlineChannels = []string{"own_online", "marketplace", "social"}

// MaxElsewhere bounds the alternative places in an alert.
//
// Limit (stock): Alternative locations listed in an `out_of_stock` alert.
// Beyond (forgets alert_places): Locations with the least stock are omitted, but `elsewhere` includes their units.
const MaxElsewhere = 16

// otherStock is where an SKU is stocked. One claim may empty hundreds of shelves, whose alerts share it. Its zero value is not read yet.
type otherStock struct {
	shelves     []*Shelf
	unlistedATP int64
}

// alertOutOfStock alerts that a place has run out, if another has stock. asked is the enquiry that showed it, or nil.
func (tx *txn) alertOutOfStock(at hold.Place, here int64, asked *event.StockAsked, others *otherStock) {
	if open := tx.findCondition(event.AlertOutOfStock, at); open != nil && !open.isAnswerDue(tx.c, tx.o.Products, asked) {
		return
	}
	if others.shelves == nil {
		others.shelves, others.unlistedATP = tx.finder.listFullest(MaxElsewhere + 1) // one of them may be this place
	}
	a := &event.StockAlert{Kind: event.AlertOutOfStock, Here: max(0, here), Elsewhere: others.unlistedATP}
	for _, row := range others.shelves {
		if atp := tx.rules.atp(row); atp > 0 && (row.Location != at.Location || row.Pool != at.Pool) && !tx.finder.isDeleted(row.Location) {
			a.Elsewhere += atp
			a.Places = append(a.Places, event.StockThere{Location: row.Location, Pool: row.Pool, ATP: atp})
		}
	}
	if a.Elsewhere == 0 {
		return
	}
	slices.SortStableFunc(a.Places, func(x, y event.StockThere) int { return cmp.Compare(y.ATP, x.ATP) })
	operators.CountForgotten(tx.c, "alert_places", len(a.Places)-MaxElsewhere)
	a.Places = a.Places[:min(len(a.Places), MaxElsewhere)]
	if asked != nil {
		a.Staff = asked.Staff
		if tx.c.Level() >= feature.DeliveryServices {
			tx.markClosed(a.Places)
		}
	}
	tx.openCondition(at, a)
}

// updateSafetyAlert compares free units with the safety stock. A shelf that never had stock does not
// alert.
func (tx *txn) updateSafetyAlert(sh *shelf) {
	safety := tx.rules.safety
	was, is := sh.before.freeUnits(), sh.row.freeUnits()
	switch {
	case safety > 0 && is < safety && !neverStocked(&sh.row):
		if tx.findCondition(event.AlertBelowSafety, sh.at) == nil {
			tx.openCondition(sh.at, &event.StockAlert{Kind: event.AlertBelowSafety, Here: max(0, is), SafetyStock: safety})
		}
	case is >= recoveryLevel(safety) && was < recoveryLevel(sh.before.Safety):
		tx.closeCondition(event.AlertBelowSafety, sh.at)
	}
}

// alertReturn reports the rules that a return has broken. Every route of a return ends here.
func (tx *txn) alertReturn(at hold.Place, e *event.GoodsMoved) {
	if tx.c.Level() < feature.LateReturns {
		return
	}
	if e.IsLate {
		tx.emitAlert(at, &event.StockAlert{Kind: event.AlertReturnLate, Document: e.Document, Quantity: e.Quantity})
	}
	if l := tx.o.lookupLocation(tx.c, at.Location); l != nil && !l.TakesReturns {
		tx.emitAlert(at, &event.StockAlert{Kind: event.AlertReturnsNotTaken, Document: e.Document, Quantity: e.Quantity})
	}
}

func neverStocked(row *Shelf) bool { return row.Counted == 0 && row.Moved == 0 }

// findCondition returns nil unless a condition was alerted and has not ended.
func (tx *txn) findCondition(kind string, at hold.Place) *Condition {
	if !tx.o.conditions.HasRows(tx.c) {
		return nil
	}
	return tx.o.conditions.Stored(tx.c, conditionKey(kind, at))
}

// openCondition records a condition and sends its alert.
func (tx *txn) openCondition(at hold.Place, a *event.StockAlert) {
	if operators.IsImport(tx.c) {
		return
	}
	tx.o.conditions.Set(tx.c, conditionKey(a.Kind, at), beginCondition(tx.c, tx.o.Products, a))
	tx.emitAlert(at, a)
}

// emitAlert sends an alert and registers it for responses.
func (tx *txn) emitAlert(at hold.Place, a *event.StockAlert) {
	a.SKU, a.Location, a.Pool = tx.c.Key(), at.Location, at.Pool
	if p := tx.o.Products.Get(tx.c, a.SKU); p != nil { // below feature.ProductNames it has neither
		a.Name, a.Variant = p.Name, p.Variant
	}
	id := tx.o.Alert.Emit(tx.c, RecordKey(a.SKU, at), a)
	tx.o.AlertRegistered.Emit(tx.c, id, event.RegisterStockAlert(tx.c.Level(), id, a))
}

func (tx *txn) closeCondition(kind string, at hold.Place) {
	if tx.findCondition(kind, at) != nil {
		tx.o.conditions.Delete(tx.c, conditionKey(kind, at))
	}
}

// listAround returns at least the shelves of a location that could promise anything.
func (tx *txn) listAround(location string, status indexState) []*Shelf {
	if status != indexNeedless {
		return tx.indexer.appendShelvesAt(nil, location, false, status)
	}
	return tx.listShelves()
}

// countUnmet counts what was asked for, once per customer and day. Only the demand for an SKU can lead to a proposal.
func (tx *txn) countUnmet(e *event.StockAsked, units int64, isSKU bool) {
	zone := ""
	if l := tx.o.lookupLocation(tx.c, e.Location); l != nil {
		zone = l.Timezone
	}
	day := tx.zones.LocalDate(zone, tx.c.EventTime())
	customer := identity.Anchor(e.Customer)
	if customer == nil {
		tx.addUnmet(day, e.Location, Unmet{Anonymous: 1, Units: units}, isSKU)
		return
	}
	key := operators.RowKey(day, customer.Type, customer.Value)
	asker := Enquiry{Location: e.Location, Time: tx.c.EventTime(), Units: units}
	if before, known := tx.o.askers.Get(tx.c, key); known {
		if !asker.isBefore(&before) {
			return
		}
		tx.addUnmet(day, before.Location, Unmet{Customers: -1, Units: -before.Units}, isSKU)
	}
	tx.o.askers.Set(tx.c, key, asker)
	tx.addUnmet(day, asker.Location, Unmet{Customers: 1, Units: units}, isSKU)
}

// isBefore orders a customer's enquiries of a day; the first counts.
func (a *Enquiry) isBefore(b *Enquiry) bool {
	return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Location, b.Location), cmp.Compare(b.Units, a.Units)) < 0
}

// addUnmet adds to the unmet demand of a day and location.
func (tx *txn) addUnmet(day, location string, more Unmet, isSKU bool) {
	if isSKU {
		tx.reportUnmet(location, more.Units)
	}
	key := operators.RowKey(day, location)
	u, _ := tx.o.unmet.Get(tx.c, key)
	u.Location, u.Day = location, day
	u.Customers += more.Customers
	u.Anonymous += more.Anonymous
	u.Units += more.Units
	if u.Customers == 0 && u.Anonymous == 0 {
		tx.o.unmet.Delete(tx.c, key)
		return
	}
	tx.o.unmet.Set(tx.c, key, u)
}

// reportUnmet passes unmet demand on to the location's catchment.
func (tx *txn) reportUnmet(location string, units int64) {
	e := &event.DemandObserved{Location: location, Items: []event.ItemDemand{{SKU: tx.c.Key(), Asked: units}}}
	tx.o.Demand.Emit(tx.c, e.Origin(), e)
}

// relayAlert sends a review's alert, so that all alerts of a place are numbered in one sequence.
func (o *Operator) relayAlert(c operators.Context, e *event.StockAlert) error {
	o.beginRead(c).emitAlert(hold.Place{Location: e.Location, Pool: e.Pool}, new(*e))
	return nil
}
