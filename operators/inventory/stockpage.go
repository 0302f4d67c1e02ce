package inventory

import (
	"encoding/binary"
	"math/bits"

	"anabranch.dev/operators/placeset"
)

// StockPage is a row of the stock index: what each of [placesPerPage] places with neighbouring numbers could promise.
// Stored pages are shared, so they are replaced and never changed.
type StockPage struct {
	Number int64 `v:"page"`
	// Entries has a [stockEntry] of four bytes for each place, little endian. Those that are missing at the end are 0.
	Entries []byte `v:"entries"`

	// These spare most questions a look at each entry.
	Units int64 `v:"units"` // of all its places
	Least int64 `v:"least"` // of a place that has any; [maxEntryUnits] if none has

	Inexact int64 `v:"inexact"` // how many entries have [entryInexact]
}

// Sizes of a page, and of the index.
const (
	placesPerPage = 64
	wordsPerPage  = placesPerPage / 64
	entryBytes    = 4
	// No limit: the pages have room for all numbered places.
	maxStockPages = placeset.MaxNumbered / placesPerPage
)

// MostBytes implements [operators.Sized].
func (p *StockPage) MostBytes() int { return 48 + len(p.Entries) }

// stockEntry is what the index knows of one location: three flags, above the units that it could promise if all undecided holds were released.
type stockEntry uint32

// Flags of an entry.
const (
	entryShelved stockEntry = 1 << (31 - iota) // it has a shelf
	entryPooled                                // it has several
	entryInexact                               // its ATP differs from the units: it has undecided holds, or more than fit

	maxEntryUnits = int64(entryInexact - 1)
)

func (e stockEntry) countInexact() int64 { return int64(e & entryInexact / entryInexact) }

// units returns the entry without its flags.
func (e stockEntry) units() int64 { return int64(e) & maxEntryUnits }

// addShelf returns the entry of a location that has one more shelf.
func (e stockEntry) addShelf(decidedATP, undecided int64) stockEntry {
	if e&entryShelved != 0 {
		e |= entryPooled
	}
	units := e.units() + max(0, decidedATP)
	if undecided > 0 || units > maxEntryUnits {
		e |= entryInexact
	}
	return e&^stockEntry(maxEntryUnits) | entryShelved | stockEntry(min(units, maxEntryUnits))
}

// newStockPage makes the page of some entries, which must not be changed afterwards.
func newStockPage(page int, entries []byte) *StockPage {
	p := &StockPage{Number: int64(page), Entries: entries}
	p.sumEntries()
	return p
}

func (p *StockPage) sumEntries() {
	p.Units, p.Least, p.Inexact = 0, maxEntryUnits, 0
	for at := 0; at < len(p.Entries); at += entryBytes {
		e := stockEntry(binary.LittleEndian.Uint32(p.Entries[at:]))
		if e.units() > 0 {
			p.Units, p.Least = p.Units+e.units(), min(p.Least, e.units())
		}
		p.Inexact += e.countInexact()
	}
}

// entryAt returns the entry of a place of this page.
func (p *StockPage) entryAt(place int) stockEntry {
	at := entryBytes * (place % placesPerPage)
	if at >= len(p.Entries) {
		return 0
	}
	return stockEntry(binary.LittleEndian.Uint32(p.Entries[at:]))
}

// withEntry returns a copy of the page in which a place has another entry.
func (p *StockPage) withEntry(place int, e stockEntry) *StockPage {
	at, before, now := entryBytes*(place%placesPerPage), p.entryAt(place).units(), e.units()
	changed := &struct { // one allocation, and one wait for memory when it is read next
		StockPage
		room [entryBytes * placesPerPage]byte
	}{StockPage: *p}
	changed.Entries = changed.room[:max(copy(changed.room[:], p.Entries), at+entryBytes)]
	binary.LittleEndian.PutUint32(changed.Entries[at:], uint32(e))
	if before == p.Least && (now == 0 || now > before) { // another place may have the least now
		changed.sumEntries()
		return &changed.StockPage
	}
	changed.Units, changed.Inexact = p.Units+now-before, p.Inexact+e.countInexact()-p.entryAt(place).countInexact()
	if now > 0 {
		changed.Least = min(p.Least, now)
	}
	return &changed.StockPage
}

// stockTable is all entries of an SKU.
type stockTable struct {
	Pages   []*StockPage // by their number. Those without a shelf are nil
	Stocked placeset.Set // the places that have units
}

// entryAt returns the entry of a place, or 0 if it has no shelf.
func (t *stockTable) entryAt(place int) stockEntry {
	if page := place / placesPerPage; page < len(t.Pages) && t.Pages[page] != nil {
		return t.Pages[page].entryAt(place)
	}
	return 0
}

// cutPage returns the part of a set that is on one page, numbered from the page's first place.
func cutPage(set placeset.Set, page int) placeset.Set {
	return set[min(len(set), page*wordsPerPage):min(len(set), (page+1)*wordsPerPage)]
}

// findPlacesWith returns the places that could promise at least some units, in a buffer.
func (t *stockTable) findPlacesWith(buffer placeset.Set, units int64) placeset.Set {
	set, units := buffer.CopyOf(t.Stocked), min(units, maxEntryUnits)
	for n, page := range t.Pages {
		if page == nil || page.Least >= units {
			continue
		}
		for place := range cutPage(t.Stocked, n).All() {
			if page.entryAt(place).units() < units {
				set = set.Drop(n*placesPerPage + place)
			}
		}
	}
	return set
}

// visitInexact visits the places that have units, and whose ATP may differ from them.
func (t *stockTable) visitInexact(fn func(place int)) {
	for n, page := range t.Pages {
		for place := 0; page != nil && page.Inexact > 0 && place < placesPerPage; place++ {
			if e := page.entryAt(place); e&entryInexact != 0 && e.units() > 0 {
				fn(n*placesPerPage + place)
			}
		}
	}
}

// sumUnits sums the units of all places.
func (t *stockTable) sumUnits() int64 { return t.sumUnitsAt(t.Stocked) }

// sumUnitsAt sums the units of some places that have any. Where the set has most of a page, it takes the others off the page's sum.
func (t *stockTable) sumUnitsAt(set placeset.Set) (units int64) {
	for n, page := range t.Pages {
		if page == nil {
			continue
		}
		var room [wordsPerPage]uint64
		in := cutPage(set, n)
		out := placeset.Set(room[:]).CopyOf(cutPage(t.Stocked, n)).Without(in)
		if in.Count() > out.Count() {
			units += page.Units - page.sumUnitsAt(out)
		} else {
			units += page.sumUnitsAt(in)
		}
	}
	return units
}

func (p *StockPage) sumUnitsAt(places placeset.Set) (units int64) {
	for place := range places.All() {
		units += p.entryAt(place).units()
	}
	return units
}

// findFullest returns a number of units such that the places which have as many have a quantity together, if all places do. It is
// the highest power of two that is so.
func (t *stockTable) findFullest(quantity int64) int64 {
	var sums [32]int64 // by the length of the units in bits
	for place := range t.Stocked.All() {
		units := t.entryAt(place).units()
		sums[bits.Len64(uint64(units))] += units
	}
	for length := len(sums) - 1; length > 1; length-- {
		quantity -= sums[length]
		if quantity <= 0 {
			return 1 << (length - 1)
		}
	}
	return 1
}
