package order

import (
	"cmp"
	"maps"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// shipmentLog writes the rows that a [shipmentList] reads, and their tracking (tracking.go).
type shipmentLog struct {
	*call
	*shipmentList
	documentLog  *intake.DocumentLog
	consignments *consignmentBook

	lines []*orderrow.Line // memory that calls reuse
}

// storeImplied gives the implied shipments rows. It must precede each event that adds or changes a shipment.
func (lg *shipmentLog) storeImplied(p *intake.Parked) {
	if lg.level < feature.Parcels || lg.shipments.HasRows(lg.c) || !lg.mayHaveShipments() {
		return
	}
	pending := ""
	if p.Kind == intake.KindShipped {
		pending = intake.DocumentRow(p.Kind, p.Document)
	}
	for i, s := range lg.listImplied(lg.c, &lg.rows, pending) {
		key := operators.RowKey(s.Document) + operators.RowNumber(uint64(s.At)) + operators.RowNumber(uint64(i))
		lg.storeShipment(storedShipment{key, s})
	}
}

// mayHaveShipments spares the first shipment of most orders the search for earlier ones.
func (lg *shipmentLog) mayHaveShipments() bool {
	lg.lines = lg.rows.ListLines(lg.lines[:0])
	hasShipped := slices.ContainsFunc(lg.lines, func(l *orderrow.Line) bool { return l.Shipped > 0 })
	clear(lg.lines)
	x := lg.head.ReadExtras()
	if hasShipped || x.Consigned > 0 {
		return true
	}
	// Otherwise only a voided shipment can be left. From feature.Parcels on, a void gives that shipment rows.
	return x.Changes > 0 && !operators.IsFoundedSince(lg.c, feature.Parcels)
}

// addShipment lists a shipment to the customer, or a collection.
func (lg *shipmentLog) addShipment(p *intake.Parked, sent *releaseBatch, isInHistory bool) {
	isAsDecided := lg.head.Attempt == 1 && lg.head.Releases == 0 && lg.head.Reserved == 0 && !lg.awaitsSupply()
	if lg.level < feature.Parcels {
		return
	}
	if len(sent.claims) > 0 && lg.mayBeImplied(p) && (isInHistory || isAsDecided && lg.noteOnlyParcel(p, sent)) {
		return
	}
	s := orderrow.Shipment{State: event.ChangeShipped, Lines: convertLines(sent.listChanged())}
	if p.Collected {
		s.State = event.ChangeCollected
	}
	lg.addReport(p, s)
}

// noteOnlyParcel keeps a shipment in the order's head. It reports false if the goods have left from several pools.
func (lg *shipmentLog) noteOnlyParcel(p *intake.Parked, sent *releaseBatch) bool {
	first := &sent.claims[0].parts[0]
	for i := range sent.claims {
		for _, part := range sent.claims[i].parts {
			if part.Location != first.Location || part.Pool != first.Pool {
				return false
			}
		}
	}
	lg.head.OnlyParcel = &orderrow.OnlyParcel{
		Document: intake.TrimDocument(p.Document), Location: first.Location, Pool: first.Pool,
	}
	return true
}

// findGoods returns the goods of the standing shipments to the customer that have a void's number. Of several, it takes
// the only one from the void's location, or else all. It returns nil if there is none, or if it is not known where all
// their goods have left.
func (lg *shipmentLog) findGoods(void *intake.Parked) (goods []event.ChangedLine) {
	if lg.level < feature.Parcels {
		return nil
	}
	meant := lg.listStanding(void.Document)
	isElsewhere := func(s storedShipment) bool { return !mayHaveLeft(&s.Shipment, void.Location) }
	if there := slices.DeleteFunc(slices.Clone(meant), isElsewhere); len(there) == 1 {
		meant = there
	}
	for _, s := range meant {
		for _, l := range s.Lines {
			if orderrow.SumParts(l.Parts) != l.Quantity {
				return nil
			}
			goods = append(goods, event.ChangedLine{Line: l.Line, SKU: l.SKU, Quantity: l.Quantity, Parts: l.Parts})
		}
	}
	return goods
}

// listStanding returns the shipments to the customer that have a number and are not voided.
func (lg *shipmentLog) listStanding(document string) []storedShipment {
	return slices.DeleteFunc(lg.readShipments(lg.c, operators.RowKey(document)), func(s storedShipment) bool {
		return s.VoidedAt != 0 || s.Store != ""
	})
}

// awaitsSupply reports whether backordered units will follow in another shipment.
func (lg *shipmentLog) awaitsSupply() bool {
	isBackordered := func(l *orderrow.Line) bool { return l.Backordered > 0 }
	return lg.head.Backorder && slices.ContainsFunc(lg.rows.ListLines(nil), isBackordered)
}

// addParcelToStore lists a parcel to the store of a pickup, which always enters the history.
func (lg *shipmentLog) addParcelToStore(p *intake.Parked, store string, lines []event.ChangedLine) {
	if lg.level >= feature.Parcels && !lg.mayBeImplied(p) {
		lg.addReport(p, orderrow.Shipment{State: event.ChangeSentToStore, Store: store, Lines: convertLines(lines)})
	}
}

// mayBeImplied reports whether a shipment is the order's first, and says nothing that only its own rows can hold.
func (lg *shipmentLog) mayBeImplied(p *intake.Parked) bool {
	return !p.HasTracking() && !lg.head.IsImported() && !lg.shipments.HasRows(lg.c)
}

// addPastShipment lists an imported shipment, unless it says no more than the order's lines do.
func (lg *shipmentLog) addPastShipment(p *intake.Parked, shipped []event.Line) {
	if lg.level < feature.Parcels || len(shipped) == 0 || p.Document == "" && p.Location == "" && !p.HasTracking() {
		return
	}
	s := orderrow.Shipment{State: event.ChangeShipped}
	for _, g := range shipped {
		if l, _ := lg.rows.ReadLine(g.Line); l.WithoutStock {
			continue
		}
		line := orderrow.ShippedLine{Line: g.Line, SKU: g.SKU, Quantity: g.Quantity}
		if p.Location != "" {
			line.Parts = []event.Part{{Location: p.Location, Pool: p.Pool, Quantity: g.Quantity}}
		}
		s.Lines = append(s.Lines, line)
	}
	lg.addReport(p, s)
}

// addReport completes a shipment by what its event says, and stores it.
func (lg *shipmentLog) addReport(p *intake.Parked, s orderrow.Shipment) {
	s.Document, s.At = intake.TrimDocument(p.Document), p.Time
	s.Location = cmp.Or(orderrow.FindLocation(s.Lines), p.Location)
	key := operators.RowKey(s.Document) + nameReport(p)
	lg.storeShipment(storedShipment{key, s})
	if p.HasTracking() {
		lg.updateTracking(&storedShipment{key, s}, p)
	}
}

func (lg *shipmentLog) storeShipment(s storedShipment) {
	rest := s.Lines
	for chunk := 0; chunk == 0 || len(rest) > 0; chunk++ {
		n, _ := countFitting(rest[:min(len(rest), changeLines)], changeRoom, weighShipped)
		s.Lines, rest = rest[:n], rest[n:]
		lg.shipments.Set(lg.c, nameChunk(s.key, chunk), s.Shipment)
	}
}

func weighShipped(l *orderrow.ShippedLine) int {
	return 1 + weighNumber(l.Line) + weighText(l.SKU) + weighNumber(l.Quantity) + weighRecordParts(l.Parts)
}

// voidShipments marks the shipment of a void's number that had the voided goods. If no single one had, the void has
// taken back all that went to the customer under that number.
func (lg *shipmentLog) voidShipments(p *intake.Parked, voided []event.ChangedLine) {
	if lg.level < feature.Parcels {
		return
	}
	meant := lg.listStanding(p.Document)
	goods := sumShipped(convertLines(voided))
	for _, s := range slices.Backward(meant) {
		if maps.Equal(sumShipped(s.Lines), goods) && mayHaveLeft(&s.Shipment, p.Location) {
			lg.markVoided(s, p)
			return
		}
	}
	for _, s := range meant {
		lg.markVoided(s, p)
	}
}

// voidParcelsToStore marks the parcels of a void's number that are still on their way. It must precede the void.
func (lg *shipmentLog) voidParcelsToStore(p *intake.Parked) {
	if lg.level < feature.Parcels {
		return
	}
	prefix, isOnItsWay := operators.RowKey(p.Document), map[state.Time]bool{}
	lg.consignments.goods.Each(lg.c, prefix, func(_ string, g *consignedGoods) { isOnItsWay[g.Sent] = true })
	for _, s := range lg.readShipments(lg.c, prefix) {
		if s.State == event.ChangeSentToStore && isOnItsWay[s.At] {
			lg.markVoided(s, p)
		}
	}
}

func (lg *shipmentLog) markVoided(s storedShipment, void *intake.Parked) {
	s.State, s.VoidedAt = event.ChangeVoided, void.Time
	lg.storeShipment(s)
}

// sumShipped returns the units of each SKU.
func sumShipped(lines []orderrow.ShippedLine) map[string]int64 {
	units := map[string]int64{}
	for _, l := range lines {
		units[l.SKU] += l.Quantity
	}
	return units
}

// mayHaveLeft reports whether a shipment agrees with the location that an event names, if any.
func mayHaveLeft(s *orderrow.Shipment, location string) bool {
	if location == "" || s.Location != "" {
		return location == "" || s.Location == location
	}
	isThere := func(p event.Part) bool { return p.Location == location }
	return len(s.Lines) == 0 || slices.ContainsFunc(s.Lines, func(l orderrow.ShippedLine) bool {
		return len(l.Parts) == 0 || slices.ContainsFunc(l.Parts, isThere)
	})
}
