package inventory

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

// shelfStore hides how an SKU's shelves are stored. Every order reads all of them, so a few are one
// row. Many have a row each, because a change stores its whole row. An SKU takes the form that suits
// it when one of its shelves changes.
type shelfStore struct {
	few  operators.Table[Shelves] `name:"few_shelves" rows:"1"`
	many operators.Table[Shelf]   `name:"shelves" rows:"MaxShelves" opts:"piecemeal"` // by location and pool
}

// Shelves is the row of an SKU that has few shelves, in order of location and pool.
type Shelves struct{ List []*Shelf }

const (
	// No limit: more shelves get rows of their own.
	maxFewShelves   = 16
	maxFewNameBytes = 1 << 10 // of the names in one of them
)

// Visit implements [state.Visitable]. The shelves are pointers, so that a change copies only one.
func (s *Shelves) Visit(v state.Visitor) { state.VisitPointers(v, "shelves", &s.List) }

// MostBytes implements [operators.Sized].
func (s *Shelves) MostBytes() int {
	return (len(s.List) + 1) * (maxFewNameBytes + maxMovementsBytes + 288)
}

func (s *Shelf) place() hold.Place { return hold.Place{Location: s.Location, Pool: s.Pool} }

// listFew returns nil if the shelves have a row each, or there is none.
func (s *shelfStore) listFew(r operators.Reader) []*Shelf {
	if row := s.few.Stored(r, ""); row != nil {
		return row.List
	}
	return nil
}

func findShelf(list []*Shelf, at hold.Place) int {
	for i, shelf := range list {
		if endsAlike(shelf.Location, at.Location) && shelf.Location == at.Location && shelf.Pool == at.Pool {
			return i
		}
	}
	return -1
}

// endsAlike tells most numbered names apart without a call.
func endsAlike(a, b string) bool { return a == "" || b == "" || a[len(a)-1] == b[len(b)-1] }

// Find returns a shelf, which must not be changed, or nil.
func (s *shelfStore) Find(r operators.Reader, at hold.Place) *Shelf {
	few := s.listFew(r)
	if few == nil {
		return s.many.Stored(r, at.Key())
	}
	if i := findShelf(few, at); i >= 0 {
		return few[i]
	}
	return nil
}

// HasRows reports whether there is any shelf. Unlike counting, it reads few from disk.
func (s *shelfStore) HasRows(r operators.Reader) bool {
	return s.listFew(r) != nil || s.many.HasRows(r)
}

// HasSeveral reports whether there is more than one.
func (s *shelfStore) HasSeveral(r operators.Reader) bool {
	return len(s.listFew(r))+len(s.many.FirstKeys(r, "", 2)) > 1
}

// listAtLeast returns at least the shelves of a location, or all if none is given, in row order. Unlike
// a scan it makes no keys. They must not be changed.
func (s *shelfStore) listAtLeast(r operators.Reader, location ...string) []*Shelf {
	if few := s.listFew(r); few != nil {
		return few
	}
	var list []*Shelf
	s.many.Scan(r, operators.RowKey(location...), func(_ string, shelf *Shelf) bool {
		list = append(list, shelf)
		return true
	})
	return list
}

// Scan and ScanFrom are those of [operators.Table], by [hold.Place.Key].
func (s *shelfStore) Scan(r operators.Reader, prefix string, fn func(key string, shelf *Shelf) bool) {
	s.ScanFrom(r, prefix, "", fn)
}

func (s *shelfStore) ScanFrom(r operators.Reader, prefix, from string, fn func(key string, shelf *Shelf) bool) {
	few := s.listFew(r)
	if few == nil {
		s.many.ScanFrom(r, prefix, from, fn)
	}
	for _, shelf := range few {
		if key := shelf.place().Key(); key >= from && strings.HasPrefix(key, prefix) && !fn(key, shelf) {
			return
		}
	}
}

// Put stores a shelf, which must not be changed afterwards. found is what Find gave for its place. It reports whether
// the shelves had a row each.
func (s *shelfStore) Put(c operators.Context, shelf, found *Shelf) (wereMany bool) {
	old := s.listFew(c)
	if old == nil {
		s.many.Put(c, shelf.place().Key(), shelf)
		return true
	}
	row := &struct { // one allocation for most SKUs
		Shelves
		room [maxFewShelves / 2]*Shelf
	}{}
	row.List = append(row.room[:0], old...)
	i := slices.Index(old, found)
	if i < 0 {
		i = findShelf(old, shelf.place())
	}
	if i >= 0 {
		row.List[i] = shelf
	} else {
		row.List = append(row.List, shelf)
		slices.SortFunc(row.List, func(a, b *Shelf) int { return strings.Compare(a.place().Key(), b.place().Key()) })
	}
	if len(row.List) <= maxFewShelves && hasShortNames(shelf) {
		s.few.Put(c, "", &row.Shelves)
		return false
	}
	s.few.Delete(c, "")
	for _, shelf := range row.List {
		s.many.Put(c, shelf.place().Key(), shelf)
	}
	return false
}

func hasShortNames(s *Shelf) bool {
	return len(s.Location)+len(s.Pool)+len(s.CountDocument) <= maxFewNameBytes
}

// joinRows makes one row of the shelves' rows, if they are few.
func (s *shelfStore) joinRows(c operators.Context) {
	if s.many.Count(c) > limitsOf(c).fewShelves {
		return
	}
	var all []*Shelf
	short := true
	s.many.Scan(c, "", func(_ string, shelf *Shelf) bool {
		all, short = append(all, shelf), hasShortNames(shelf)
		return short
	})
	if !short {
		return
	}
	for _, shelf := range all {
		s.many.Delete(c, shelf.place().Key())
	}
	s.few.Put(c, "", &Shelves{List: all})
}
