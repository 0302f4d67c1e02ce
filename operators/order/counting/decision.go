package counting

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// BeginDecision precedes [Counter.NoteLine] for each line, and then [Counter.CountDecision].
func (k *Counter) BeginDecision() { k.lines, k.lost = k.lines[:0], k.lost[:0] }

// NoteLine notes what a decision has just reserved for a line, and how many of its units it has backordered and failed.
func (k *Counter) NoteLine(c operators.Context, l *orderrow.Line, parts []event.Part, backordered, failed int64) {
	if len(parts) > 0 {
		brand := k.Writer.FindBrand(c, l.SKU)
		for i := range parts {
			k.addUnits(parts[i].Location, brand, event.WholeUnits(parts[i].Quantity, l.Decimals))
		}
	}
	if backordered+failed > 0 {
		k.noteUnserved(c, l, backordered, failed)
	}
}

func (k *Counter) noteUnserved(c operators.Context, l *orderrow.Line, backordered, failed int64) {
	h := k.Rows.Head
	k.lines = append(k.lines, journal.Line{})
	unserved := &k.lines[len(k.lines)-1] // filled in place, since a line is large
	unserved.Location, unserved.IsUnserved = h.ReadExtras().Store, true
	if h.Attempt == 1 { // a later decision is about the same units
		unserved.Units = event.WholeUnits(backordered+failed, l.Decimals)
	}
	product := k.Writer.Products.Get(c, l.SKU)
	if product != nil {
		unserved.Brand = product.Brand
	}
	if known := max(l.MostFailed, l.Failed-failed); l.Failed > known {
		unserved.SKU = l.SKU
		if product != nil {
			unserved.Category = product.Category
		}
		unserved.Unmet = event.WholeUnits(l.Failed-known, l.Decimals)
		unserved.HadFailed, unserved.IsAnonymous = known > 0, !h.Known
		if h.Attempt > 1 && h.PromisedBy != 0 {
			k.lost = append(k.lost, l.Line)
		}
	}
	if unserved.Units+unserved.Unmet == 0 {
		k.lines = k.lines[:len(k.lines)-1]
	}
}

// CountDecision counts the lines that were noted. used are the places of the market that the decision has chosen.
func (k *Counter) CountDecision(c operators.Context, market *sourcing.Market, used []int) {
	h := k.Rows.Head
	e, at := k.newEntry(c, journal.Decided, market.Policy), h.Placed
	if h.Attempt > 1 {
		e.Marks, at = journal.Later, c.EventTime()
	}
	if len(used) > 1 {
		e.Marks |= journal.Split
	}
	k.joinLines()
	if len(used) > 0 {
		k.priceLines(market, used)
	}
	k.Writer.Write(c, e, at, k.lines)
	if len(k.lost) > 0 {
		k.countFailure(c, market.Policy, at)
	}
}

// priceLines gives each served line the cost of its location.
func (k *Counter) priceLines(market *sourcing.Market, used []int) {
	for i := range k.lines {
		l := &k.lines[i]
		if l.IsUnserved {
			continue
		}
		if len(used) == 1 && market.Places[used[0]].Location == l.Location { // which spares most orders the search
			l.Amount = market.PriceParcel(used[0])
		} else if place, isKnown := market.FindPlace(l.Location); isKnown {
			l.Amount = market.PriceParcel(place)
		}
	}
}

// CountRejection counts the units that a location has given back.
func (k *Counter) CountRejection(c operators.Context, policy *event.AllocationPolicy, at state.Time, rejected []event.ChangedLine) {
	k.lines = k.lines[:0]
	for i := range rejected {
		l, _ := k.Rows.ReadLine(rejected[i].Line)
		for _, p := range rejected[i].Parts {
			k.addUnits(p.Location, k.Writer.FindBrand(c, l.SKU), event.WholeUnits(p.Quantity, l.Decimals))
		}
	}
	k.joinLines()
	e := k.newEntry(c, journal.Rejected, policy)
	k.Writer.Write(c, e, at, k.lines)
}

// newEntry returns an entry about fulfilment, which is valid until the next. All have the currency of the order's costs, so that they share a row of a report.
func (k *Counter) newEntry(c operators.Context, kind journal.Kind, policy *event.AllocationPolicy) *journal.Entry {
	h := k.Rows.Head
	k.entry = journal.Entry{}
	e := &k.entry // filled in place, since an entry is large
	e.Kind, e.Origin, e.Channel, e.Currency = kind, h.Location, h.Channel, policy.Currency
	if e.Currency == "" {
		e.Currency = h.Currency
	}
	e.Area = k.FindArea(c)
	return e
}

// addUnits adds to the last line if it can, which spares most orders the sorting.
func (k *Counter) addUnits(location, brand string, units int64) {
	if n := len(k.lines); n > 0 && isJoinable(&k.lines[n-1], location, brand) {
		k.lines[n-1].Units += units
		return
	}
	k.lines = append(k.lines, journal.Line{})
	l := &k.lines[len(k.lines)-1] // filled in place, since a line is large
	l.Location, l.Brand, l.Units = location, brand, units
}

func isJoinable(l *journal.Line, location, brand string) bool {
	return l.Location == location && l.Brand == brand && !l.IsUnserved
}

// joinLines sorts the lines by location, with the unserved ones of each last. It leaves one served line for each brand.
func (k *Counter) joinLines() {
	if len(k.lines) > 1 {
		k.sortAndJoinLines()
	}
}

// sortAndJoinLines is apart, so that an order of one line pays for no call.
func (k *Counter) sortAndJoinLines() {
	rank := func(l *journal.Line) int {
		if l.IsUnserved {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(k.lines, func(a, b journal.Line) int {
		return cmp.Or(strings.Compare(a.Location, b.Location), rank(&a)-rank(&b), strings.Compare(a.Brand, b.Brand))
	})
	sorted := k.lines
	k.lines = k.lines[:0] // overwrites only lines that are done
	for _, l := range sorted {
		if l.IsUnserved {
			k.lines = append(k.lines, l)
		} else {
			k.addUnits(l.Location, l.Brand, l.Units)
		}
	}
}
