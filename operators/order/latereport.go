package order

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
)

// A store may hand goods over before their source has reported sending them. The collection then implies a parcel
// without a number, which the order lists as unreported. A late report moves no goods. It takes its goods out of that
// entry into one of its own, and tells their SKUs its number, because the store may have booked the parcel in under it.

// unreportedPrefix begins the keys of unreported parcels. It sorts before the keys of other shipments, so that a parcel
// is listed before its collection, which has the same time.
var unreportedPrefix = operators.RowKey("", "+unreported")

// addUnreported lists the parcel that a collection implies.
func (lg *shipmentLog) addUnreported(p *intake.Parked, store string, lines []event.ChangedLine) {
	s := orderrow.Shipment{State: event.ChangeSentToStore, At: p.Time, Store: store, Lines: convertLines(lines)}
	s.Location = orderrow.FindLocation(s.Lines)
	lg.storeShipment(storedShipment{unreportedPrefix + orderrow.LineRow(lg.head.ReadExtras().Consigned), s})
}

// reportedGoods are the goods of an unreported parcel that a late report means.
type reportedGoods struct {
	lines []orderrow.ShippedLine
	rest  storedShipment // the parcel without them
}

// findReportedGoods returns nil unless all the goods of a shipment to the store are in an unreported parcel. A shipment
// that is dated after the collection is a new one if the store still expects goods.
func (sh *shipping) findReportedGoods(p *intake.Parked, lines []orderrow.Line, given []event.Line) *reportedGoods {
	if sh.level < feature.Parcels || p.Collected || sh.head.ReadExtras().Consigned == 0 {
		return nil
	}
	expectsGoods := sh.rows.AwaitsSource() || sh.shipmentLog.awaitsSupply()
	for _, parcel := range sh.shipmentLog.readShipments(sh.c, unreportedPrefix) {
		if p.Time > parcel.At && expectsGoods {
			continue
		}
		units := sumShipped(parcel.Lines)
		if len(p.Lines) > 0 {
			units = sumNewlyReported(p, lines, given, units)
		}
		goods := takeReported(parcel, p.Location, units)
		isComplete := len(p.Lines) == 0 || !slices.ContainsFunc(given, func(g event.Line) bool { return units[g.SKU] > 0 })
		if isComplete && len(goods.lines) > 0 {
			return goods
		}
	}
	return nil
}

// sumNewlyReported returns a shipment's units of each SKU. A cumulative one also counts the units of earlier reports,
// which are those that have left a source and are not unreported.
func sumNewlyReported(
	p *intake.Parked, lines []orderrow.Line, given []event.Line, unreported map[string]int64,
) map[string]int64 {
	units := map[string]int64{}
	for i, l := range lines {
		if l.WithoutStock {
			continue
		}
		if _, isCounted := units[l.SKU]; p.Cumulative && !isCounted {
			units[l.SKU] = unreported[l.SKU]
		}
		units[l.SKU] += given[i].Quantity
		if p.Cumulative {
			units[l.SKU] -= l.Shipped + l.CountConsigned()
		}
	}
	return units
}

// takeReported takes up to some units of each SKU out of a parcel, and deducts them from units. If there is a location,
// it takes only goods from there.
func takeReported(parcel storedShipment, location string, units map[string]int64) *reportedGoods {
	goods := &reportedGoods{rest: parcel}
	goods.rest.Lines = nil
	for _, l := range parcel.Lines {
		var taken, left []event.Part
		for _, part := range l.Parts {
			reported := part
			reported.Quantity = 0
			if location == "" || location == part.Location {
				reported.Quantity = max(0, min(part.Quantity, units[l.SKU]))
			}
			units[l.SKU] -= reported.Quantity
			part.Quantity -= reported.Quantity
			taken, left = append(taken, reported), append(left, part)
		}
		goods.lines, goods.rest.Lines = appendShipped(goods.lines, l, taken), appendShipped(goods.rest.Lines, l, left)
	}
	goods.rest.Location = orderrow.FindLocation(goods.rest.Lines)
	return goods
}

// appendShipped appends some parts of a line, unless they are all empty.
func appendShipped(lines []orderrow.ShippedLine, l orderrow.ShippedLine, parts []event.Part) []orderrow.ShippedLine {
	l.Parts = slices.DeleteFunc(parts, func(p event.Part) bool { return p.Quantity == 0 })
	l.Quantity = orderrow.SumParts(l.Parts)
	if l.Quantity == 0 {
		return lines
	}
	return append(lines, l)
}

// addLateReport lists goods that were unreported under the number of their report.
func (lg *shipmentLog) addLateReport(p *intake.Parked, goods *reportedGoods) {
	lg.shipments.DeletePrefix(lg.c, goods.rest.key)
	if len(goods.rest.Lines) > 0 {
		lg.storeShipment(goods.rest)
	}
	s := orderrow.Shipment{Document: intake.TrimDocument(p.Document), State: event.ChangeSentToStore,
		Store: goods.rest.Store, Lines: goods.lines}
	if s.Document != "" {
		lg.consignments.nameGoods(lg.c, &s)
	}
	lg.addReport(p, s)
}

// hasParcelToStore reports whether the order lists a parcel to its store under a number, and nothing else that stands.
func (lg *shipmentLog) hasParcelToStore(document string) bool {
	if lg.level < feature.Parcels || len(lg.listStanding(document)) > 0 {
		return false
	}
	return slices.ContainsFunc(lg.readShipments(lg.c, operators.RowKey(document)), func(s storedShipment) bool {
		return s.State == event.ChangeSentToStore
	})
}
