package inventory

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/atlas"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// A lookup runs between two entries, so the orders of its group wait for it. It therefore reads few shelves at a time: the
// nearest by the index, or one page.

// Bounds of a lookup.
const (
	// MaxNearest bounds [StockQuestion.Limit].
	//
	// Limit (api): Nearest locations requested in one stock lookup.
	// Beyond (refusal): The request is rejected with `bad_parameter`.
	MaxNearest = 100
	// pageShelves are read for one page.
	pageShelves = 48
)

func (o *Operator) answerStock(r operators.Reader, q *StockQuestion) (*StockAnswer, error) {
	tx, a := o.beginQuery(r), &StockAnswer{SKU: r.Key()}
	if q.From == "" {
		a.Inbound = tx.arrivals.listInbound(0)
		a.Unmet, a.HasMoreUnmet = listUnmet(r, o.unmet)
	}
	if !o.shelves.HasRows(r) && len(a.Inbound)+len(a.Unmet) == 0 {
		return nil, nil
	}
	now := q.resolveTime(r)
	if q.NeedsTime() {
		a.At = now
	}
	a.IsUnknownGroup = q.LocationGroup != "" && !reference.HasLocationGroup(r, o.Members, q.LocationGroup)
	shelves, isComplete := tx.finder.listNearest(q, now)
	if !isComplete {
		shelves, a.Next = tx.finder.listPage(q)
	}
	shelves = slices.DeleteFunc(shelves, func(s *Shelf) bool { return !tx.finder.isAskedFor(s, q, now) })
	a.Places = slices.Grow(a.Places, len(shelves))
	hours := hoursCache{at: now}
	for _, s := range shelves {
		a.Places = append(a.Places, tx.finder.describePlace(s, q, &hours))
	}
	a.ArrangePlaces(q)
	return a, nil
}

// ArrangePlaces sorts places that are in order of name as a question wants them, and keeps as many as it wants.
func (a *StockAnswer) ArrangePlaces(q *StockQuestion) {
	if q.Near != nil {
		slices.SortStableFunc(a.Places, func(x, y StockPlace) int {
			// As unsigned numbers unknown distances are the largest.
			return cmp.Compare(uint64(x.Distance), uint64(y.Distance))
		})
	}
	if q.Limit > 0 {
		a.Places = a.Places[:min(len(a.Places), int(q.Limit))]
	}
}

// leastUnits returns what a place must be able to promise to be listed.
func (q *StockQuestion) leastUnits() int64 {
	if q.Open || q.Limit > 0 {
		return max(1, q.Quantity)
	}
	return q.Quantity
}

func (fd *finder) isAskedFor(s *Shelf, q *StockQuestion, now state.Time) bool {
	if q.leastUnits() > 0 && fd.isDeleted(s.Location) {
		return false
	}
	return fd.rules.atp(s) >= q.leastUnits() && fd.isInGroup(s.Location, q.LocationGroup) &&
		(!q.Open || fd.zones.IsOpenStore(fd.c, fd.o.lookupLocation(fd.c, s.Location), now))
}

// listPage returns the shelves from the question's on, and where the next page begins. Unless the question asks for pages, they are all.
func (fd *finder) listPage(q *StockQuestion) (shelves []*Shelf, next string) {
	fd.o.shelves.ScanFrom(fd.c, "", q.From, func(key string, s *Shelf) bool {
		if q.InPages && len(shelves) == pageShelves {
			next = key
			return false
		}
		shelves = append(shelves, s)
		return true
	})
	return shelves, next
}

// listNearest returns some shelves in row order, among them the nearest that the question asks for, if the index can tell.
func (fd *finder) listNearest(q *StockQuestion, now state.Time) (shelves []*Shelf, isComplete bool) {
	if q.Limit == 0 || q.Near == nil || *q.Near == (Position{}) || q.From != "" {
		return nil, false
	}
	s := fd.findStocked()
	if s == nil {
		return nil, false
	}
	s.keepGroup(q.LocationGroup)
	if q.Open {
		s.refreshHours(now)
		s.set = s.set.And(s.chain.openStores)
	}
	fd.set = s.table.findPlacesWith(fd.set, q.leastUnits())
	s.set = s.set.And(fd.set)
	// A location may have the quantity only in its pools together, so some that are read may not count.
	for missing := int(min(q.Limit, MaxNearest)); missing > 0 && s.set.End() > 0; {
		first := len(s.shelves)
		s.readNearest(slices.Clone(s.set), atlas.Point{Lat: q.Near.Lat, Lon: q.Near.Lon}, missing)
		for _, read := range s.shelves[first:] {
			if fd.isAskedFor(read, q, now) {
				missing--
			}
		}
	}
	return s.listRead(), true
}

// MaxUnmet is how many days and locations of unmet demand an answer lists.
//
// Limit (api): Unmet demand entries (day and location) in a stock lookup.
// Beyond (refusal): The response has the latest days and sets `more_unmet`. The `unmet-demand` report is complete.
const MaxUnmet = 100

// listUnmet returns the latest days, each by location. A table can be read only forwards, and a chain may have a row for each
// store and day. So it first finds the days, by one row of each.
func listUnmet(r operators.Reader, unmet operators.Table[Unmet]) (list []Unmet, isCut bool) {
	var days []string
	for from, hasMore := "", unmet.HasRows(r); hasMore; {
		hasMore = false
		unmet.ScanFrom(r, "", from, func(_ string, u *Unmet) bool {
			days, from, hasMore = append(days, u.Day), u.Day+"\x01", true // which is after the keys of that day
			return false
		})
	}
	for i := len(days) - 1; i >= 0 && len(list) <= MaxUnmet; i-- {
		unmet.Scan(r, operators.RowKey(days[i]), func(_ string, u *Unmet) bool {
			list = append(list, *u)
			return len(list) <= MaxUnmet
		})
	}
	return list[:min(len(list), MaxUnmet)], len(list) > MaxUnmet
}
