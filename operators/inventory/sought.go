package inventory

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// MaxNear is how many places an answer to a customer names.
const MaxNear = 8

// sought says where a customer could get the SKU.
func (o *Operator) sought(c operators.Context, e *event.StockSought) error {
	o.Found.Emit(c, e.Customer, o.near(c, &o.look(c).zones, e))
	return nil
}

// answerNear is the same for who only wants to know.
func (o *Operator) answerNear(r operators.Reader, e *event.StockSought) (*event.StockFound, error) {
	return o.near(r, &reference.TimeZones{}, e), nil
}

func (o *Operator) near(r operators.Reader, zones *reference.TimeZones, e *event.StockSought) *event.StockFound {
	a := &event.StockFound{Customer: e.Customer, Number: e.Number, SKU: r.Key()}
	lat, lon := e.Lat, e.Lon
	if l := o.location(r, e.Location); l != nil && lat == 0 && lon == 0 {
		lat, lon = l.Lat, l.Lon
	}
	rules := o.rules(r)
	o.shelves.Scan(r, "", func(_ string, row *Shelf) bool {
		atp := rules.atp(row)
		if atp <= 0 {
			return true
		}
		l := o.location(r, row.Location)
		if e.Returns && (l == nil || !l.TakesReturns || !zones.Open(l.Timezone, l.Opens, l.Closes, r.LogTime())) {
			return true
		}
		if row.Location == e.Location {
			a.Here += atp
			return true
		}
		a.Elsewhere += atp
		a.Places = nearer(a.Places, event.StockNear{Location: row.Location, Pool: row.Pool, ATP: atp, Metres: metres(l, lat, lon)})
		return true
	})
	return a
}

// nearer puts a place where it belongs among the nearest: unknown distances are last,
// and of two that are as near the one with more comes first.
func nearer(list []event.StockNear, p event.StockNear) []event.StockNear {
	i, _ := slices.BinarySearchFunc(list, p, func(x, p event.StockNear) int {
		// As unsigned numbers unknown distances are the largest.
		if order := cmp.Or(cmp.Compare(uint64(x.Metres-1), uint64(p.Metres-1)), cmp.Compare(p.ATP, x.ATP)); order != 0 {
			return order
		}
		return -1 // behind those before it
	})
	if i == MaxNear {
		return list
	}
	return slices.Insert(list[:min(len(list), MaxNear-1)], i, p)
}

// metres is how far a place is, at least one; 0 where that is not known.
func metres(l *event.Location, lat, lon state.Decimal) int64 {
	if l == nil || l.Lat == 0 && l.Lon == 0 || lat == 0 && lon == 0 {
		return 0
	}
	return max(1, reference.Metres(lat, lon, l.Lat, l.Lon))
}

// refuseSought is the answer to a question that failed with code.
func refuseSought(e *event.StockSought, code string) (key string, answer *event.StockFound) {
	return e.Customer, &event.StockFound{Customer: e.Customer, Number: e.Number, SKU: e.SKU, Fault: code}
}
