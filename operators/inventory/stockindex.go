package inventory

import (
	"fmt"
	"iter"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/state"
)

// An SKU of a large chain has thousands of shelves, most of them on disk. Its stock index says in a few rows what each location
// could promise, so that a question about all of them reads no shelf.
//
// Invariants:
//
//   - The index is used only if it is built, and under the rules that are in force. Otherwise a place could be missing from it. Until
//     then a question walks the shelves, which is slow and gives the same answer.
//   - Each change of a shelf sets the entry of its location, also while the index is being built. So a step of the
//     building may come before or after it.
//   - A location is in the pages or among the unnumbered, never in both.
//   - The head's Stocked has exactly the places whose entries in the pages have units.

// stockIndex is the tables of that index.
type stockIndex struct {
	Numbers operators.Broadcast[placeset.Number] `name:"place_numbers"`

	head       operators.Table[IndexHead]  `name:"stock_index" rows:"1"`
	pages      operators.Table[StockPage]  `name:"stock_pages" rows:"maxStockPages"`               // by page
	unnumbered operators.Table[Unnumbered] `name:"unnumbered" rows:"MaxShelves"`                   // by location
	arrivals   operators.Table[Arrival]    `name:"arrivals" rows:"MaxTransfers+MaxSupplierOrders"` // see [arrivalRow]
}

// IndexHead says what the stock index is good for. It also has all that an order for one unit needs of it.
type IndexHead struct {
	// The rules that it follows.
	Safety int64         `v:"safety"`
	Floor  state.Decimal `v:"floor"`
	Weight state.Decimal `v:"weight"`

	IsBuilt    bool       `v:"is_built"`
	HasShelves bool       `v:"has_shelves"` // they are all entered, and the building goes on with the dated supply
	Next       string     `v:"next"`        // while it is being built: the first row of the next step
	Pause      state.Time `v:"pause"`       // before the next look for numbers; 0 if none is awaited

	Stocked  []byte `v:"stocked"`   // a packed set of the numbered places that have units
	HasPools bool   `v:"has_pools"` // some location has had several shelves

	HasArrivals bool `v:"has_arrivals"` // all dated supply is listed, which new rules do not change
}

// MostBytes implements [operators.Sized].
func (h *IndexHead) MostBytes() int { return 64 + len(h.Next) + len(h.Stocked) }

// Unnumbered is the entry of a location that has no number yet.
type Unnumbered struct {
	Entry uint64 `v:"entry"` // a [stockEntry]
}

const (
	// maxUnindexed is how many shelves an SKU may have without an index. Listing as many costs an order about what a search does.
	// No limit: more shelves get an index.
	maxUnindexed = 64
	// stepShelves are read by one step of the building, and of all other work that must see every shelf.
	stepShelves      = 128
	firstNumberPause = state.Millisecond
	maxNumberPause   = state.Hour
)

// Ids of the index's timers.
const (
	timerBuild   = "build"
	timerNumbers = "numbers"
)

func (h *IndexHead) follows(rs *rules) bool {
	return h.Safety == rs.safety && h.Floor == rs.floor && h.Weight == rs.weight
}

// indexer keeps the index up to date, and finds shelves by it.
type indexer struct {
	*txn
	table stockTable
}

// indexState says how an SKU's shelves are to be read.
type indexState int

const (
	indexNeedless indexState = iota // they are few
	indexMissing                    // there is no index under the rules in force
	indexBuilding
	indexBuilt
)

func (ix *indexer) readIndexState() indexState {
	if ix.c.Level() < feature.PlaceSearch || ix.o.shelves.listFew(ix.c) != nil {
		return indexNeedless
	}
	switch head := ix.o.index.head.Stored(ix.c, ""); {
	case head == nil && ix.o.shelves.many.Count(ix.c) <= maxUnindexed:
		return indexNeedless
	case head == nil || !head.follows(&ix.rules):
		return indexMissing
	case !head.IsBuilt:
		return indexBuilding
	}
	return indexBuilt
}

// beginIndex has the index built, or built anew.
func (ix *indexer) beginIndex() {
	head, _ := ix.o.index.head.Get(ix.c, "")
	head.Safety, head.Floor, head.Weight = ix.rules.safety, ix.rules.floor, ix.rules.weight
	head.IsBuilt, head.HasShelves, head.Next = false, false, ""
	ix.o.index.head.Set(ix.c, "", head)
	ix.o.indexSteps.Set(ix.c, timerBuild, ix.c.LogTime())
}

// followShelf brings the index up to date with a shelf that was just stored.
func (ix *indexer) followShelf(sh *shelf, status indexState) {
	if status == indexMissing {
		ix.beginIndex()
	}
	if status < indexBuilding {
		return
	}
	w := ix.beginIndexWrite()
	location := sh.at.Location
	number := ix.o.index.Numbers.Get(ix.c, location)
	entry := stockEntry(0).addShelf(ix.rules.decidedATP(&sh.row), sh.row.Marks.Undecided)
	if status != indexBuilt || number == nil || w.mayHaveOtherShelves(location, int(number.Number), sh.stored == nil) {
		entry = ix.sumEntry(ix.o.shelves.listAtLeast(ix.c, location))
	}
	w.setEntry(location, number, entry)
	w.finish()
}

// sumEntry returns the entry of a location, from all its shelves.
func (tx *txn) sumEntry(shelves []*Shelf) (entry stockEntry) {
	for _, s := range shelves {
		entry = entry.addShelf(tx.rules.decidedATP(s), s.Marks.Undecided)
	}
	return entry
}

// maintainIndex handles the timers of the index.
func (o *Operator) maintainIndex(c operators.Context, id string) (operators.Progress, error) {
	tx := o.beginRead(c)
	switch status := tx.indexer.readIndexState(); {
	case id == timerNumbers:
		tx.indexer.adoptNumbers()
	case status == indexMissing:
		tx.indexer.beginIndex()
	case status == indexBuilding:
		tx.indexer.buildIndexStep() // which schedules its next step
	}
	return operators.Done(), nil
}

func (ix *indexer) buildIndexStep() {
	head, _ := ix.o.index.head.Get(ix.c, "")
	var shelves []*Shelf
	if !head.HasShelves {
		shelves, head.Next = ix.listStep(head.Next)
		head.HasShelves = head.Next == ""
	}
	if head.HasShelves {
		head.Next = ix.arrivals.listArrivalsStep(head.Next)
		head.IsBuilt = head.Next == ""
		head.HasArrivals = head.HasArrivals || head.IsBuilt
	}
	ix.o.index.head.Set(ix.c, "", head)
	// The order in which timers are set is stored, so this must precede the writes.
	ix.o.indexSteps.Continue(ix.c, operators.MoreIf(!head.IsBuilt, timerBuild))
	w := ix.beginIndexWrite()
	for pools := range splitByLocation(shelves) {
		w.setEntry(pools[0].Location, ix.o.index.Numbers.Get(ix.c, pools[0].Location), ix.sumEntry(pools))
	}
	w.finish()
}

// listStep returns the shelves of whole locations from a row key on, and where the next step begins. That is "" after the last.
func (tx *txn) listStep(from string) (shelves []*Shelf, next string) {
	tx.o.shelves.ScanFrom(tx.c, "", from, func(_ string, s *Shelf) bool {
		if n := len(shelves); n >= stepShelves && shelves[n-1].Location != s.Location {
			next = operators.RowKey(s.Location) // a pool may be added before this one
			return false
		}
		shelves = append(shelves, s)
		return true
	})
	return shelves, next
}

// splitByLocation visits the shelves of each location. They must be in row order.
func splitByLocation(shelves []*Shelf) iter.Seq[[]*Shelf] {
	return func(yield func([]*Shelf) bool) {
		for first, end := 0, 0; first < len(shelves); first = end {
			for end < len(shelves) && shelves[end].Location == shelves[first].Location {
				end++
			}
			if !yield(shelves[first:end]) {
				return
			}
		}
	}
}

// adoptNumbers moves the first unnumbered locations into the pages, as far as their numbers have come. It asks for the others
// again, ever more rarely: the question may have been lost in a recovery, or the numbers may have run out.
func (ix *indexer) adoptNumbers() {
	index := &ix.o.index
	locations, w := index.unnumbered.FirstKeys(ix.c, "", stepShelves), ix.beginIndexWrite()
	for _, location := range locations {
		row, _ := index.unnumbered.Get(ix.c, location)
		if number := index.Numbers.Get(ix.c, location); number != nil {
			w.setEntry(location, number, stockEntry(row.Entry))
		} else {
			w.unnumbered = append(w.unnumbered, location)
		}
	}
	head, _ := index.head.Get(ix.c, "")
	w.isOverdue = head.Pause > state.Minute
	switch {
	case !index.unnumbered.HasRows(ix.c):
		head.Pause = 0
	case len(w.unnumbered) < len(locations):
		head.Pause = firstNumberPause
	default:
		head.Pause = min(4*head.Pause, maxNumberPause)
	}
	index.head.Set(ix.c, "", head)
	if head.Pause > 0 {
		ix.o.indexSteps.Set(ix.c, timerNumbers, ix.c.LogTime()+head.Pause)
	}
	w.finish()
}

// indexWrite is some changes of entries.
type indexWrite struct {
	tx         *txn
	unnumbered []string // the locations that need a number
	isOverdue  bool     // they have waited for long
}

func (ix *indexer) beginIndexWrite() indexWrite { return indexWrite{tx: ix.txn} }

// pageRows are the row keys of the pages.
var pageRows = func() (rows [maxStockPages]string) {
	for page := range rows {
		rows[page] = fmt.Sprintf("%03x", page)
	}
	return rows
}()

func (x *stockIndex) readEntry(r operators.Reader, place int) stockEntry {
	if page := x.pages.Stored(r, pageRows[place/placesPerPage]); page != nil {
		return page.entryAt(place)
	}
	return 0
}

// mayHaveOtherShelves reports whether a location of a built index may have more shelves than the one that has changed.
func (w *indexWrite) mayHaveOtherShelves(location string, place int, isNewShelf bool) bool {
	entry := w.tx.o.index.readEntry(w.tx.c, place)
	if entry == 0 {
		return w.tx.o.index.isUnnumbered(w.tx.c, location)
	}
	return isNewShelf || entry&entryPooled != 0
}

func (x *stockIndex) isUnnumbered(r operators.Reader, location string) bool {
	return x.unnumbered.HasRows(r) && x.unnumbered.Stored(r, location) != nil
}

// setEntry sets the entry of a location. Its number is nil if it has none.
func (w *indexWrite) setEntry(location string, number *placeset.Number, entry stockEntry) {
	index, c := &w.tx.o.index, w.tx.c
	if number == nil {
		if !index.isUnnumbered(c, location) {
			w.unnumbered = append(w.unnumbered, location)
		}
		index.unnumbered.Set(c, location, Unnumbered{Entry: uint64(entry)})
		return
	}
	place := int(number.Number)
	row := pageRows[place/placesPerPage]
	page := index.pages.Stored(c, row)
	if page == nil {
		page = newStockPage(place/placesPerPage, nil)
	}
	before := page.entryAt(place)
	if before == entry {
		return
	}
	if before == 0 && index.isUnnumbered(c, location) {
		index.unnumbered.Delete(c, location)
	}
	index.pages.Put(c, row, page.withEntry(place, entry))
	if (before.units() > 0) != (entry.units() > 0) || entry&entryPooled > before&entryPooled {
		w.tx.indexer.followEntry(place, entry)
	}
}

// followEntry brings the head up to date with an entry of the pages.
func (ix *indexer) followEntry(place int, entry stockEntry) {
	head, _ := ix.o.index.head.Get(ix.c, "")
	var room [64]uint64
	stocked := placeset.Set(room[:]).Unpack(head.Stocked).Drop(place)
	if entry.units() > 0 {
		stocked = stocked.With(place)
	}
	head.Stocked, head.HasPools = stocked.Pack(), head.HasPools || entry&entryPooled != 0
	ix.o.index.head.Set(ix.c, "", head)
}

// finish asks for the numbers that are needed.
func (w *indexWrite) finish() {
	o, c := w.tx.o, w.tx.c
	if len(w.unnumbered) == 0 {
		return
	}
	o.AskNumbers.Emit(c, placeset.RegistryKey, &placeset.NumbersRequested{Locations: w.unnumbered, IsOverdue: w.isOverdue})
	if head, _ := o.index.head.Get(c, ""); head.Pause == 0 {
		head.Pause = firstNumberPause
		o.index.head.Set(c, "", head)
		o.indexSteps.Set(c, timerNumbers, c.LogTime()+head.Pause)
	}
}

// readTable returns the entries of an index that is built. They are valid until the next call.
func (ix *indexer) readTable() *stockTable {
	t := &ix.table
	t.Pages, t.Stocked = t.Pages[:0], t.Stocked.Unpack(ix.o.index.head.Stored(ix.c, "").Stocked)
	ix.o.index.pages.Each(ix.c, "", func(_ string, page *StockPage) {
		for len(t.Pages) < int(page.Number) {
			t.Pages = append(t.Pages, nil)
		}
		t.Pages = append(t.Pages, page)
	})
	return t
}
