package report

import (
	"strings"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/statistics/journal"
)

// This file has the measures of how orders are served.

// Sums of both measures.
const (
	sumOrders = iota
	sumUnitsAsked
	sumUnitsFilled
	sumServed
	sumSplits
	sumCost
	sumRejections
	sumPromises
	sumPromisesKept
	sumsOfFulfilment
)

var (
	fulfilmentByOrigin = newFulfilmentMeasure("fulfilment", "Fill rate, splits, cost, rejections and promises kept, by where orders were taken",
		byOrigin, byFulfiller, "Orders, units, splits and costs are those of each order's first decision.")
	fulfilmentByFulfiller = newFulfilmentMeasure("fulfilment-by-fulfiller", "The same for the locations that were given orders to serve",
		byFulfiller, byOrigin, "Each decision counts, and rejected units are not filled. What no location could serve has no place, unless it is a pickup.")
)

func newFulfilmentMeasure(name, help string, place, otherSide dimension, limit string) *measure {
	return &measure{
		name: name, help: help, role: "orders", stage: stageOfFulfilment,
		dimensions: byPlaceAndDay(byChannel, otherSide, byBrand, byCurrency), usual: []dimension{byPlace}, always: []dimension{byCurrency},
		figures: []figure{
			newCount("orders", sumOrders, "Orders for goods that were decided"),
			newCount("units", sumUnitsAsked, "Their units"),
			newCount("units_filled", sumUnitsFilled, "Those that were reserved"),
			newShare("fill_rate", sumUnitsFilled, sumUnitsAsked, "units_filled ÷ units"),
			newCount("served", sumServed, "Orders of which any unit was reserved"),
			hideFromBrands(newCount("splits", sumSplits, "Those that were reserved at several locations")),
			hideFromBrands(newShare("split_rate", sumSplits, sumServed, "splits ÷ served")),
			hideFromBrands(newAmount("cost", sumCost, "Shipping and handling, as the decisions have priced them")),
			hideFromBrands(newMeanAmount("cost_per_order", sumCost, sumServed, "cost ÷ served")),
			newCount("rejections", sumRejections, "Events of the type order.rejected"),
			newShare("rejection_rate", sumRejections, sumServed, "rejections ÷ served"),
			newCount("promises", sumPromises, "Parcels, pickups and later failures of orders that have promised_by"),
			newCount("promises_kept", sumPromisesKept, "Those that left, or were ready, in time"),
			newShare("on_time", sumPromisesKept, sumPromises, "promises_kept ÷ promises"),
		},
		daysKept:    journal.DaysKept,
		limits:      []string{"Orders count only while the policy reports says count_sales. Reservations, quotes and imported history never do.", limit},
		overlapping: listOverlapping(place),
		forBrands:   true,
		begin: func(s *scan, r operators.Reader) (readKey, error) {
			s.warnIfOff(r, switchOfTrade)
			s.warnIf(operators.LevelOf(r) < feature.TradeJournal, "Counting begins with feature level %d.", feature.TradeJournal)
			k := &fulfilmentCounter{place: place, tellsBrandsApart: s.uses(byBrand) || s.Brands != nil, counted: map[countedPart]bool{}}
			return readJournal(s, k.addEntry, journal.Decided, journal.Rejected, journal.Promised), nil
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
	place            dimension
	tellsBrandsApart bool
	counted          map[countedPart]bool // only of the few orders whose lines fill several entries

	parcels  int64  // grows with each further location of an entry
	location string // of the current parcel. It is a part of the page, and valid while its entry is read
}

// countedPart is what a row has counted of such an order.
type countedPart struct {
	serial   uint64
	row      *row
	sum      int
	location string
}

// lastCounted is what a row has counted last, of all other orders. Their lines are read one after the other, by location.
type lastCounted struct {
	entry, parcel int64
	sums          uint // a bit for each that has counted the entry, or for the sums of parcels this parcel
}

// sumsOfParcels count once for each location of an entry.
const sumsOfParcels = 1<<sumCost | 1<<sumPromises

// claimCount reports whether a sum of a row has yet to count the order or the parcel of the reader's line, and notes that it has.
func (k *fulfilmentCounter) claimCount(j *journalScan, r *journal.Reader, x *row, sum int) (isFirst bool) {
	bit := uint(1) << sum
	if r.Entry.Serial != 0 {
		part := countedPart{serial: r.Entry.Serial, row: x, sum: sum}
		if bit&sumsOfParcels != 0 {
			part.location = strings.Clone(r.Line.Location)
		}
		isFirst, k.counted[part] = !k.counted[part], true
		return isFirst
	}
	last := &x.last
	if last.entry != j.entries {
		*last = lastCounted{entry: j.entries, parcel: k.parcels}
	} else if last.parcel != k.parcels {
		last.parcel, last.sums = k.parcels, last.sums&^sumsOfParcels
	}
	isFirst = last.sums&bit == 0
	last.sums |= bit
	return isFirst
}

// lineClass is all that decides a line's row within its entry, and what it counts for besides its units.
// Most lines have the class of the one before, and so need no lookup.
type lineClass struct {
	parcel, day int64
	isUnserved  bool
	brand       string
}

func (k *fulfilmentCounter) classifyLine(l *journal.Line) lineClass {
	class := lineClass{parcel: k.parcels, day: l.Day, isUnserved: l.IsUnserved}
	if k.tellsBrandsApart {
		class.brand = l.Brand
	}
	return class
}

func (k *fulfilmentCounter) addEntry(j *journalScan, r *journal.Reader) {
	if r.Entry.Marks&journal.Later != 0 && k.place == byOrigin {
		return
	}
	k.location = ""
	var x *row
	var last lineClass
	for r.NextLine() {
		if r.Line.Location != k.location {
			k.parcels, k.location = k.parcels+1, r.Line.Location
		}
		if r.Line.Units == 0 { // it is only unmet demand
			continue
		}
		class := k.classifyLine(&r.Line)
		isAlike := x != nil && class == last
		if !isAlike {
			x, last = j.ensureRow(j.describeLine(r, k.place), sumsOfFulfilment), class
		}
		switch {
		case x == nil:
		case r.Entry.Kind == journal.Decided && isAlike: // the line before has counted the order and the parcel
			addUnits(&r.Line, x)
		case r.Entry.Kind == journal.Decided:
			k.addDecided(j, r, x)
		case r.Entry.Kind == journal.Rejected:
			k.addRejected(j, r, x)
		default:
			k.addPromised(j, r, x)
		}
	}
}

func addUnits(l *journal.Line, x *row) {
	x.addNumber(sumUnitsAsked, l.Units)
	if !l.IsUnserved {
		x.addNumber(sumUnitsFilled, l.Units)
	}
}

func (k *fulfilmentCounter) addDecided(j *journalScan, r *journal.Reader, x *row) {
	isNewOrder := k.claimCount(j, r, x, sumOrders)
	x.addNumber(sumOrders, countIf(isNewOrder))
	addUnits(&r.Line, x)
	if r.Line.IsUnserved {
		return
	}
	isNewlyServed := k.claimCount(j, r, x, sumServed)
	x.addNumber(sumServed, countIf(isNewlyServed))
	x.addNumber(sumSplits, countIf(isNewlyServed && r.Entry.Marks&journal.Split != 0))
	isNewParcel := k.claimCount(j, r, x, sumCost)
	if isNewParcel {
		x.addNumber(sumCost, int64(r.Line.Amount))
	}
}

func (k *fulfilmentCounter) addRejected(j *journalScan, r *journal.Reader, x *row) {
	isNew := k.claimCount(j, r, x, sumRejections)
	x.addNumber(sumRejections, countIf(isNew))
	if k.place == byFulfiller {
		x.addNumber(sumUnitsFilled, -r.Line.Units)
	}
}

func (k *fulfilmentCounter) addPromised(j *journalScan, r *journal.Reader, x *row) {
	isNewParcel := k.claimCount(j, r, x, sumPromises)
	if isNewParcel {
		x.addNumber(sumPromises, r.Line.Units)
		x.addNumber(sumPromisesKept, r.Line.Units*countIf(!r.Line.IsUnserved))
	}
}
