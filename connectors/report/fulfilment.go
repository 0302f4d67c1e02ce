package report

import (
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/statistics/journal"
)

// This file has the measures of how orders are served.

var (
	fulfilmentByOrigin = newFulfilmentMeasure("fulfilment",
		"Fill rate, splits, cost, rejections and promises kept, by order origin",
		byOrigin, byFulfiller, "Orders, units, splits and costs come from each order's first decision.")
	fulfilmentByFulfiller = newFulfilmentMeasure("fulfilment-by-fulfiller",
		"Fill rate, splits, cost, rejections and promises kept, by fulfilling location",
		byFulfiller, byOrigin, "Every decision counts, and rejected units count as unfilled. "+
			"Units that could not be sourced have no location, except for pickups.")
)

func newFulfilmentMeasure(name, help string, place, otherSide dimension, limit string) *measure {
	return &measure{
		name: name, help: help, role: "orders", stage: stageOfFulfilment,
		dimensions: byPlaceAndDay(byChannel, otherSide, byBrand, byCurrency), usual: []dimension{byPlace}, always: []dimension{byCurrency},
		figures: []figure{
			newCount("orders", sumOrders, "Orders for goods with a sourcing decision"),
			newCount("units", sumUnits, "Units in the decided orders"),
			newCount("units_filled", sumUnitsFilled, "Units that were reserved"),
			newShare("fill_rate", sumUnitsFilled, sumUnits, "units_filled ÷ units"),
			newCount("served", sumServed, "Orders with at least one reserved unit"),
			hideFromBrands(newCount("splits", sumSplits, "Orders that were reserved at several locations")),
			hideFromBrands(newShare("split_rate", sumSplits, sumServed, "splits ÷ served")),
			hideFromBrands(newAmount("cost", sumCost, "Shipping and handling cost, as calculated in the decisions")),
			hideFromBrands(newMeanAmount("cost_per_order", sumCost, sumServed, "cost ÷ served")),
			newCount("rejections", sumRejections, "Events of the type order.rejected"),
			newShare("rejection_rate", sumRejections, sumServed, "rejections ÷ served"),
			newCount("promises", sumPromises, "Parcels, pickups and undelivered goods of orders that have promised_by"),
			newCount("promises_kept", sumPromisesKept, "Parcels shipped and pickups ready on time"),
			newShare("on_time", sumPromisesKept, sumPromises, "promises_kept ÷ promises"),
		},
		daysKept: journal.DaysKept,
		limits: []string{"Orders count only while count_sales is set in the reports policy. Reservations, " +
			"quotes and imported history never count.", limit},
		overlapping: listOverlapping(place),
		forBrands:   true,
		begin: func(s *scan, r operators.Reader) (readKey, error) {
			s.warnIfOff(r, switchOfTrade)
			s.warnIf(operators.LevelOf(r) < feature.TradeJournal, "Counting begins with feature level %d.", feature.TradeJournal)
			k := &fulfilmentCounter{place: place, counted: map[countedPart]bool{}}
			s.addJournalScan(k.addEntry, journal.Decided, journal.Rejected, journal.Promised)
			s.journal.canCountTotals = true
			if place == byOrigin {
				s.useDestinationTiers(r)
			}
			return nil, nil
		},
	}
}

// listOverlapping returns the dimensions in which the lines of one order can differ.
func listOverlapping(place dimension) []dimension {
	if place == byOrigin {
		return []dimension{byFulfiller, byBrand}
	}
	return byPlaceAndDay(byBrand)
}

func hideFromBrands(f figure) figure {
	f.isShared = true
	return f
}

// fulfilmentCounter counts an order or a parcel once in each row that has any of its lines.
type fulfilmentCounter struct {
	place   dimension
	counted map[countedPart]bool // only of the few orders whose lines fill several entries

	parcels      int64 // grows with each further location of an entry
	isWholeOrder bool  // the line that is being added is all of its event, so nothing can count twice
}

// countedPart is what a row has counted of such an order.
type countedPart struct {
	serial   uint64
	row      *row
	sum      sumName
	location string
}

// lastCounted is what a row has counted last, of all other orders. Their lines are read one after the other, by location.
type lastCounted struct {
	entry, parcel         int64
	entrySums, parcelSums uint32 // a bit for each sum of the row that has counted this entry, or this parcel
}

// claimCount reports whether a sum of a row has yet to count the order or the parcel of a line, and notes that it has.
func (k *fulfilmentCounter) claimCount(j *journalScan, e *journal.Entry, l *journal.Line, x *row, sum sumName) (isFirst bool) {
	return k.isWholeOrder || k.claimCountForPart(j, e, l, x, sum)
}

func (k *fulfilmentCounter) claimCountForPart(j *journalScan, e *journal.Entry, l *journal.Line, x *row, sum sumName) (isFirst bool) {
	isOfParcel := sum == sumCost || sum == sumPromises // these count once for each location of an entry
	if e.Serial != 0 {
		part := countedPart{serial: e.Serial, row: x, sum: sum}
		if isOfParcel {
			part.location = strings.Clone(l.Location)
		}
		isFirst, k.counted[part] = !k.counted[part], true
		return isFirst
	}
	last := &x.last
	if last.entry != j.entries {
		*last = lastCounted{entry: j.entries, parcel: k.parcels}
	} else if last.parcel != k.parcels {
		last.parcel, last.parcelSums = k.parcels, 0
	}
	counted, bit := &last.entrySums, uint32(1)<<x.layout.indexOf(sum)
	if isOfParcel {
		counted = &last.parcelSums
	}
	isFirst = *counted&bit == 0
	*counted |= bit
	return isFirst
}

func (k *fulfilmentCounter) addEntry(j *journalScan, e *journal.Entry, lines []journal.Line) {
	if e.Marks&journal.Later != 0 && k.place == byOrigin {
		return
	}
	k.isWholeOrder = len(lines) == 1 && e.Serial == 0
	location := ""
	for i := range lines {
		l := &lines[i]
		if l.Location != location {
			k.parcels, location = k.parcels+1, l.Location
		}
		if l.Units == 0 { // it is only unmet demand
			continue
		}
		j.describeLine(e, l, k.place)
		for x := j.ensureRowOfLine(); x != nil; x = x.total {
			switch e.Kind {
			case journal.Decided:
				k.addDecided(j, e, l, x)
			case journal.Rejected:
				k.addRejected(j, e, l, x)
			default:
				k.addPromised(j, e, l, x)
			}
		}
	}
}

func (k *fulfilmentCounter) addDecided(j *journalScan, e *journal.Entry, l *journal.Line, x *row) {
	x.addNumber(sumUnits, l.Units)
	if isNewOrder := k.claimCount(j, e, l, x, sumOrders); isNewOrder {
		x.addNumber(sumOrders, 1)
	}
	if l.IsUnserved {
		return
	}
	x.addNumber(sumUnitsFilled, l.Units)
	if isNewlyServed := k.claimCount(j, e, l, x, sumServed); isNewlyServed {
		x.addNumber(sumServed, 1)
		if e.Marks&journal.Split != 0 {
			x.addNumber(sumSplits, 1)
		}
	}
	if isNewParcel := k.claimCount(j, e, l, x, sumCost); isNewParcel {
		x.addNumber(sumCost, int64(l.Amount))
	}
}

func (k *fulfilmentCounter) addRejected(j *journalScan, e *journal.Entry, l *journal.Line, x *row) {
	if isNew := k.claimCount(j, e, l, x, sumRejections); isNew {
		x.addNumber(sumRejections, 1)
	}
	if k.place == byFulfiller {
		x.addNumber(sumUnitsFilled, -l.Units)
	}
}

func (k *fulfilmentCounter) addPromised(j *journalScan, e *journal.Entry, l *journal.Line, x *row) {
	if isNewParcel := k.claimCount(j, e, l, x, sumPromises); isNewParcel {
		x.addNumber(sumPromises, l.Units)
		x.addNumber(sumPromisesKept, l.Units*countIf(!l.IsUnserved))
	}
}
