package inventory

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
)

// Conditions are told once. That a place has run out ends when goods come in,
// not when a reservation is given back: the last unit may go to and fro between
// orders. That it is below its safety stock ends a quarter above it.

// watch tells of places whose stock has run out in this call or is below the
// safety stock, and ends conditions that are over. The safety stock may be
// another one than when the place was looked at last.
func (s *sheet) watch() {
	for i := 0; i < len(s.shelves); i++ {
		sh := s.shelves[i]
		if sh.row == sh.before && sh.row.Safety == s.rules.safety {
			continue
		}
		s.watchStock(sh)
		s.watchSafety(sh)
	}
}

func (s *sheet) watchStock(sh *shelf) {
	was, is := s.rules.decided(&sh.before), s.rules.decided(&sh.row)
	switch {
	case was > 0 && is <= 0:
		if s.tellsUnasked(sh.at.Location) {
			s.outOfStock(sh.at, is, "")
		}
	case is > 0 && s.rules.limit(&sh.row) > s.rules.limit(&sh.before):
		s.end(event.AlertOutOfStock, sh.at)
		// Who asked for the location's stock was told of its first pool.
		if first := s.o.at(s.c, sh.at.Location, ""); first != sh.at {
			s.end(event.AlertOutOfStock, first)
		}
	}
}

// decided is what a shelf could promise if orders that are still deciding got
// nothing.
func (rs rules) decided(row *Shelf) int64 {
	return rs.limit(row) - row.Marks.Reserved + row.Marks.Undecided
}

// tellsUnasked says whether a place tells of running out although nobody asks.
func (s *sheet) tellsUnasked(location string) bool {
	switch s.rules.depleted {
	case policy.DepletionAll:
		return true
	case policy.DepletionNone:
		return false
	}
	l := s.o.location(s.c, location)
	return l != nil && (l.Kind == "web" || slices.Contains(onlineChannels, l.Channel))
}

var onlineChannels = []string{"own_online", "marketplace", "social"}

// MaxElsewhere is how many places an alert names that have what is missing.
const MaxElsewhere = 16

// outOfStock tells that nothing is left at a place, if it is elsewhere.
func (s *sheet) outOfStock(at hold.Place, here int64, staff string) {
	if s.told(event.AlertOutOfStock, at) {
		return
	}
	a := &event.StockAlert{Kind: event.AlertOutOfStock, Here: max(0, here), Staff: staff}
	for _, row := range s.all() {
		if atp := s.rules.atp(row); atp > 0 && (row.Location != at.Location || row.Pool != at.Pool) {
			a.Elsewhere += atp
			a.Places = append(a.Places, event.StockThere{Location: row.Location, Pool: row.Pool, ATP: atp})
		}
	}
	if a.Elsewhere == 0 {
		return
	}
	slices.SortStableFunc(a.Places, func(x, y event.StockThere) int { return cmp.Compare(y.ATP, x.ATP) })
	a.Places = a.Places[:min(len(a.Places), MaxElsewhere)]
	s.begin(at, a)
}

// watchSafety looks at what is free: reserved units are as good as gone. A place
// that has never had any is not below.
func (s *sheet) watchSafety(sh *shelf) {
	safety := s.rules.safety
	was, is := free(&sh.before), free(&sh.row)
	switch {
	case safety > 0 && is < safety && !unused(&sh.row):
		if !s.told(event.AlertBelowSafety, sh.at) {
			s.begin(sh.at, &event.StockAlert{Kind: event.AlertBelowSafety, Here: max(0, is), SafetyStock: safety})
		}
	case is >= recovered(safety) && was < recovered(sh.before.Safety):
		s.end(event.AlertBelowSafety, sh.at)
	}
}

// recovered is how many units must be free for a place to be no longer below its
// safety stock.
func recovered(safety int64) int64 { return safety + max(1, safety/4) }

func free(row *Shelf) int64 { return row.OnHand - row.Withheld - row.Marks.Reserved }

func unused(row *Shelf) bool { return row.Counted == 0 && row.Moved == 0 }

func conditionKey(kind string, at hold.Place) string { return hold.Key(kind, at.Location, at.Pool) }

// told says whether a condition has been told of and has not ended.
func (s *sheet) told(kind string, at hold.Place) bool {
	_, told := s.o.conditions.Get(s.c, conditionKey(kind, at))
	return told
}

// begin sends the alert of a condition that begins.
func (s *sheet) begin(at hold.Place, a *event.StockAlert) {
	s.o.conditions.Set(s.c, conditionKey(a.Kind, at), Condition{Since: s.c.LogTime()})
	s.raise(at, a)
}

// raise sends an alert, which can be answered.
func (s *sheet) raise(at hold.Place, a *event.StockAlert) {
	a.SKU, a.Location, a.Pool = s.c.Key(), at.Location, at.Pool
	id := s.o.Alert.Emit(s.c, RecordKey(a.SKU, at), a)
	s.o.Told.Emit(s.c, id, &event.AlertTold{Alert: id, First: id})
}

func (s *sheet) end(kind string, at hold.Place) {
	if s.told(kind, at) {
		s.o.conditions.Delete(s.c, conditionKey(kind, at))
	}
}

// askedFor tells that what somebody asked for is elsewhere, and counts unmet
// demand. What can be promised here is no unmet demand, whatever was asked.
func (o *Operator) askedFor(c operators.Context, e *event.StockAsked) error {
	if err := checkPlace(e.Location); err != nil {
		return err
	}
	if e.Quantity < 0 || e.Quantity > MaxQuantity {
		return quantityInvalid(e.Quantity)
	}
	s, units := o.look(c), max(1, e.Quantity)
	here := int64(0)
	for _, row := range s.all() {
		if row.Location == e.Location && (e.Pool == "" || row.Pool == e.Pool) {
			here += s.rules.atp(row)
		}
	}
	if here >= units {
		return nil
	}
	s.countUnmet(e, units)
	if here == 0 {
		s.outOfStock(o.at(c, e.Location, e.Pool), 0, e.Staff)
	}
	return nil
}

// countUnmet counts what was asked for, once per customer and day.
func (s *sheet) countUnmet(e *event.StockAsked, units int64) {
	zone := ""
	if l := s.o.location(s.c, e.Location); l != nil {
		zone = l.Timezone
	}
	day := s.zones.Day(zone, s.c.EventTime())
	customer := identity.Anchor(e.Customer)
	if customer == nil {
		s.addUnmet(day, e.Location, Unmet{Anonymous: 1, Units: units})
		return
	}
	key := hold.Key(day, customer.Type, customer.Value)
	asker := Asker{Location: e.Location, Time: s.c.EventTime(), Units: units}
	if before, known := s.o.askers.Get(s.c, key); known {
		if !asker.before(&before) {
			return
		}
		s.addUnmet(day, before.Location, Unmet{Customers: -1, Units: -before.Units})
	}
	s.o.askers.Set(s.c, key, asker)
	s.addUnmet(day, asker.Location, Unmet{Customers: 1, Units: units})
}

// before says which of a customer's wishes on a day counts.
func (a *Asker) before(b *Asker) bool {
	return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Location, b.Location), cmp.Compare(b.Units, a.Units)) < 0
}

// addUnmet adds to the unmet demand of a day and location.
func (s *sheet) addUnmet(day, location string, more Unmet) {
	key := hold.Key(day, location)
	u, _ := s.o.unmet.Get(s.c, key)
	u.Location, u.Day = location, day
	u.Customers += more.Customers
	u.Anonymous += more.Anonymous
	u.Units += more.Units
	if u.Customers == 0 && u.Anonymous == 0 {
		s.o.unmet.Delete(s.c, key)
		return
	}
	s.o.unmet.Set(s.c, key, u)
}
