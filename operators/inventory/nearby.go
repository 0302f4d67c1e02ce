package inventory

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/atlas"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/state"
)

// Alerts, actions and lookups ask what all other places have together, and which few are nearest or have most. An SKU
// without an index walks its shelves for that. One with an index sums its pages, picks the few locations that can matter, and
// leaves only their shelves to the same code. The sums are the same either way. The few may differ at the end of the list, since the
// index knows a location only as a whole: it picks the fullest by the sum of their pools, and of equally near ones the first by name.

// finder finds the places that have an SKU.
type finder struct {
	*txn
	chain   chainView
	stocked stockedPlaces
}

// chainView is what the inventory knows of the numbered places, from call to call.
type chainView struct {
	atlas   atlas.Atlas
	ranking atlas.Ranking

	// The places that are open, as of a minute. Opening hours change only between minutes.
	edition                   uint64
	minute                    state.Time
	level                     uint8
	openStores, takingReturns placeset.Set

	low     placeset.Set // the places whose service score is below the bar
	lowSeen operators.TableVersion
	lowOf   uint64 // edition
}

// stockedPlaces are the locations of an indexed SKU that may have something to promise.
type stockedPlaces struct {
	tx    *txn
	chain *chainView
	table *stockTable
	set   placeset.Set // those whose entries can be trusted

	// The shelves that must be read: at locations without a number, with undecided holds, or that this call is changing.
	shelves []*Shelf
}

// findStocked returns nil unless the SKU has an index that is built. The result is valid until the next.
func (fd *finder) findStocked() *stockedPlaces {
	status := fd.indexer.readIndexState()
	if status == indexMissing {
		fd.indexer.beginIndex()
	}
	if status != indexBuilt {
		return nil
	}
	chain, s := &fd.chain, &fd.stocked
	chain.atlas.Locations, chain.atlas.Numbers = fd.o.Locations, fd.o.index.Numbers
	chain.atlas.Deletions = fd.o.Deletions
	chain.atlas.Refresh(fd.c)
	*s = stockedPlaces{tx: fd.txn, chain: chain, table: fd.indexer.readTable(), set: s.set, shelves: s.shelves[:0]}
	s.set = s.set.CopyOf(s.table.Stocked).Without(chain.atlas.Deleted)
	if s.set.End() > len(chain.atlas.Places) { // a recovery has lost some numbers
		return nil
	}
	var locations []string
	s.table.visitInexact(func(place int) { locations = append(locations, chain.atlas.Places[place].Location) })
	fd.o.index.unnumbered.Each(fd.c, "", func(location string, row *Unnumbered) {
		if stockEntry(row.Entry).units() > 0 {
			locations = append(locations, location)
		}
	})
	for _, sh := range fd.shelves {
		locations = append(locations, sh.at.Location)
	}
	slices.Sort(locations)
	for _, location := range slices.Compact(locations) {
		s.readLocation(location)
	}
	return s
}

// keepGroup keeps of the set the places of a location group. The shelves that were read may be anywhere.
func (s *stockedPlaces) keepGroup(group string) { s.set = s.chain.atlas.KeepGroup(s.set, group) }

// readLocation moves a location from the set to the shelves.
func (s *stockedPlaces) readLocation(location string) {
	if slices.ContainsFunc(s.shelves, func(row *Shelf) bool { return row.Location == location }) {
		return
	}
	if place, isNumbered := s.chain.atlas.FindNumber(location); isNumbered {
		s.set = s.set.Drop(place)
	}
	s.shelves = s.tx.indexer.appendShelvesAt(s.shelves, location, true, indexBuilt)
}

func (s *stockedPlaces) readPlaces(ranked []atlas.Ranked) {
	for _, at := range ranked {
		s.set = s.set.Drop(at.Place)
		s.shelves = s.tx.indexer.appendShelvesAt(s.shelves, at.Location, true, indexBuilt)
	}
}

// listRead returns the shelves that were read, as this call sees them, in row order.
func (s *stockedPlaces) listRead() []*Shelf {
	for i, row := range s.shelves {
		if sh := s.tx.loadedShelf(row.place()); sh != nil {
			s.shelves[i] = &sh.row
		}
	}
	slices.SortStableFunc(s.shelves, func(x, y *Shelf) int { return strings.Compare(x.Location, y.Location) })
	return s.shelves
}

// sumUnread returns the ATP of the places in the set.
func (s *stockedPlaces) sumUnread() int64 { return s.table.sumUnitsAt(s.set) }

// readFullest reads the places of a set that have most, of equals the first by name.
func (s *stockedPlaces) readFullest(among placeset.Set, wanted int) {
	best := make([]atlas.Ranked, 0, wanted+1)
	for place := range among.All() {
		cost := -state.Decimal(s.table.entryAt(place).units())
		if len(best) == wanted && !s.chain.atlas.IsBefore(place, cost, best[wanted-1]) {
			continue
		}
		at := len(best)
		for at > 0 && s.chain.atlas.IsBefore(place, cost, best[at-1]) {
			at--
		}
		best = slices.Insert(best, at, atlas.Ranked{Place: place, Location: s.chain.atlas.Places[place].Location, Cost: cost})
		best = best[:min(len(best), wanted)]
	}
	s.readPlaces(best)
}

// readNearest reads the places of a set that are nearest to a point. If too few have a distance, those that have most follow.
func (s *stockedPlaces) readNearest(among placeset.Set, to atlas.Point, wanted int) {
	if to != (atlas.Point{}) {
		located := &s.chain.atlas.Located
		s.tx.set = s.tx.set.CopyOf(among).And(*located)
		s.chain.ranking.PerKM = atlas.MetrePrice
		s.chain.ranking.Aim(&s.chain.atlas, to)
		nearest := s.chain.ranking.Rank(s.tx.set, wanted, atlas.NoLimit)
		s.readPlaces(nearest)
		among, wanted = among.Without(*located), wanted-len(nearest)
	}
	if wanted > 0 {
		s.readFullest(among, wanted)
	}
}

// listNearby returns some shelves, among them those that the answer to a customer can name, and the ATP of all others that count.
func (fd *finder) listNearby(e *event.StockRequested, to atlas.Point, skipsLow bool) (_ []*Shelf, otherATP int64) {
	s := fd.findStocked()
	if s == nil {
		return fd.listShelves(), 0
	}
	if e.Location != "" {
		s.readLocation(e.Location)
	}
	if e.Returns || e.OpenFirst {
		s.refreshHours(s.tx.c.LogTime())
	}
	if e.Returns {
		s.set = s.set.And(s.chain.takingReturns)
	}
	if skipsLow {
		s.set = s.set.Without(s.refreshLowScores())
	}
	if e.OpenFirst {
		s.readNearest(slices.Clone(s.set).And(s.chain.openStores), to, MaxNear)
	}
	s.readNearest(slices.Clone(s.set), to, MaxNear)
	return s.listRead(), s.sumUnread()
}

func (s *stockedPlaces) refreshHours(at state.Time) {
	c, zones := s.chain, &s.tx.zones
	level := s.tx.c.Level() // it decides which kinds are stores
	if c.edition == c.atlas.Edition && c.minute == at/state.Minute && c.level == level {
		return
	}
	c.level = level
	c.edition, c.minute, c.openStores, c.takingReturns = c.atlas.Edition, at/state.Minute, c.openStores[:0], c.takingReturns[:0]
	for place := range c.atlas.Places {
		l := c.atlas.Places[place].Row
		if zones.IsOpenStore(s.tx.c, l, at) {
			c.openStores = c.openStores.With(place)
		}
		if l != nil && l.TakesReturns && zones.IsOpen(l, at) {
			c.takingReturns = c.takingReturns.With(place)
		}
	}
}

func (s *stockedPlaces) refreshLowScores() placeset.Set {
	c, table := s.chain, s.tx.o.LowScores
	if isChanged := c.lowSeen.Update(s.tx.c, table.ReadPort); isChanged || c.lowOf != c.atlas.Edition {
		c.low, c.lowOf = atlas.CollectRows(c.low[:0], &c.atlas, s.tx.c, table), c.atlas.Edition
	}
	return c.low
}

// listFullest returns some shelves, among them those of the places that have most, and the ATP of all others.
func (fd *finder) listFullest(places int) (_ []*Shelf, otherATP int64) {
	s := fd.findStocked()
	if s == nil {
		return fd.listShelves(), 0
	}
	if places > 0 {
		s.readFullest(slices.Clone(s.set), places)
	}
	return s.listRead(), s.sumUnread()
}
