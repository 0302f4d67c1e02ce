package inventory

import (
	"cmp"
	"encoding/binary"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/placeset"
)

// An order that searches asks an SKU with many shelves two things: where it is stocked at all, and what some named places have.

// surveyor answers both.
type surveyor struct {
	*txn
	surveys operators.Slab[event.StockSurvey]
}

// answerSearch fills the answer to one step of a search.
func (sv *surveyor) answerSearch(a *event.AvailabilityAnswered, e *event.AvailabilityRequested, status indexState) {
	if status == indexMissing {
		sv.indexer.beginIndex()
	}
	if e.Search.Survey {
		a.Survey = sv.takeSurvey(e, status)
	}
	shelves := sv.rows[:0]
	for _, location := range e.Search.Locations {
		shelves = sv.indexer.appendShelvesAt(shelves, location, e.Search.WithEmpty, status)
	}
	sv.rows = shelves
	a.Places = sv.describeShelves(a.Places, shelves)
	if sv.pricing != nil {
		sv.pricer.priceOffers(a.Places, e.Quantity)
	}
	a.Places, a.Overflow = fitNamed(a.Places)
}

// maxNamedBytes bounds the named places of an answer. The order keeps them in one row with the survey.
const maxNamedBytes = 44 << 10

// fitNamed leaves out the shelves that have least, if not all fit.
func fitNamed(places []event.Available) (_ []event.Available, overflows bool) {
	size := 0
	for i := range places {
		size += sizeOf(&places[i])
	}
	if size <= maxNamedBytes {
		return places, false
	}
	slices.SortStableFunc(places, func(x, y event.Available) int { return cmp.Compare(potentialATP(&y), potentialATP(&x)) })
	for size > maxNamedBytes {
		size, places = size-sizeOf(&places[len(places)-1]), places[:len(places)-1]
	}
	slices.SortFunc(places, func(x, y event.Available) int {
		return cmp.Or(cmp.Compare(x.Location, y.Location), cmp.Compare(x.Pool, y.Pool))
	})
	return places, true
}

// appendShelvesAt appends the shelves of a location, by pool, as they are stored. It may leave out a location that could promise nothing.
//
// The simple way is to scan them. But a scan of a table that is mostly on disk costs far more than finding a row, and most
// locations have one shelf, in their default pool.
func (ix *indexer) appendShelvesAt(shelves []*Shelf, location string, withEmpty bool, status indexState) []*Shelf {
	index := &ix.o.index
	if number := index.Numbers.Get(ix.c, location); status == indexBuilt && number != nil && !index.isUnnumbered(ix.c, location) {
		head, place := index.head.Stored(ix.c, ""), int(number.Number)
		isStocked := placeset.IsInPacked(head.Stocked, place)
		switch {
		case !isStocked && (!withEmpty || index.readEntry(ix.c, place) == 0):
			return shelves
		case !head.HasPools || index.readEntry(ix.c, place)&entryPooled == 0:
			if s := ix.o.shelves.many.Stored(ix.c, ix.o.resolvePlace(ix.c, location, "").Key()); s != nil {
				return append(shelves, s)
			}
		}
	}
	pools := ix.o.shelves.listAtLeast(ix.c, location)
	if !withEmpty && ix.sumEntry(pools).units() == 0 {
		return shelves
	}
	return append(shelves, pools...)
}

// takeSurvey says where the SKU is stocked.
func (sv *surveyor) takeSurvey(e *event.AvailabilityRequested, status indexState) *event.StockSurvey {
	survey, index := sv.surveys.New(), &sv.o.index
	survey.HasQueue = sv.o.book.HasQueue(sv.c)
	others := otherPlaces{survey: survey, after: e.Search.After}
	learns := sv.pricing != nil && e.Round == 0
	var table *stockTable // only if more than the head is needed
	if head := index.head.Stored(sv.c, ""); status == indexBuilt && placeset.FindPackedEnd(head.Stocked) <= int(e.Search.Numbered) {
		survey.Some = head.Stocked
		if e.Quantity > 1 || learns {
			table = sv.indexer.readTable()
		}
		if index.unnumbered.HasRows(sv.c) {
			sv.listUnnumbered(others)
		}
	} else { // or the order's group has not received all numbers yet
		table = sv.walkShelves(e.Search.Numbered, others)
		survey.Some = table.Stocked.Pack()
	}
	if learns {
		sv.pricer.learnFromOrder(demand{order: e.Order, units: e.Quantity}, table.sumUnits())
	}

	survey.Plenty, survey.IsEnough = survey.Some, len(survey.Some) > 0
	if e.Quantity > 1 && survey.IsEnough {
		sv.set = table.findPlacesWith(sv.set, e.Quantity)
		survey.IsEnough = sv.set.End() > 0
		if !survey.IsEnough {
			sv.set = table.findPlacesWith(sv.set, table.findFullest(e.Quantity))
		}
		survey.Plenty = sv.set.Pack()
	}
	return survey
}

func (sv *surveyor) listUnnumbered(others otherPlaces) {
	sv.o.index.unnumbered.ScanFrom(sv.c, "", others.after, func(location string, row *Unnumbered) bool {
		return others.add(location, stockEntry(row.Entry))
	})
}

// walkShelves makes the entries that an index of some numbers would have, and passes the other locations on.
func (sv *surveyor) walkShelves(numbered int64, others otherPlaces) *stockTable {
	table, entries := new(stockTable), make([]byte, entryBytes*numbered)
	for pools := range splitByLocation(sv.listShelves()) {
		location, entry := pools[0].Location, sv.sumEntry(pools)
		number := sv.o.index.Numbers.Get(sv.c, location)
		if number == nil || number.Number >= numbered {
			others.add(location, entry)
			continue
		}
		binary.LittleEndian.PutUint32(entries[entryBytes*number.Number:], uint32(entry))
		if entry.units() > 0 {
			table.Stocked = table.Stocked.With(int(number.Number))
		}
	}
	for page := range slices.Chunk(entries, entryBytes*placesPerPage) {
		table.Pages = append(table.Pages, newStockPage(len(table.Pages), page))
	}
	return table
}

// otherPlaces collects one page of [event.StockSurvey.Others].
type otherPlaces struct {
	survey *event.StockSurvey
	after  string
	bytes  int
}

const maxOthersBytes = 4 << 10

// add takes the next location in order, and reports whether there is room for more.
func (o *otherPlaces) add(location string, entry stockEntry) bool {
	switch {
	case location <= o.after || entry.units() == 0:
	case o.bytes >= maxOthersBytes:
		o.survey.HasMore = true
	default:
		const fields = 16
		o.survey.Others, o.bytes = append(o.survey.Others, location), o.bytes+fields+len(location)
	}
	return !o.survey.HasMore
}
