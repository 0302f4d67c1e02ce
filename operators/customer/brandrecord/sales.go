package brandrecord

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Sales is what an identifier has spent on a brand, in the currencies in which it was paid.
type Sales struct {
	Brand      string     `v:"brand"`
	Days       []DaySales `v:"days"`        // oldest first
	DroppedDay string     `v:"dropped_day"` // the latest that has lost an entry
}

// DaySales is the sums of one day, location, channel and currency.
type DaySales struct {
	Day      string            `v:"day"` // see [policy.FindZone]
	Location string            `v:"location"`
	Channel  string            `v:"channel"`
	Currency string            `v:"currency"`
	Units    int64             `v:"units"` // ordered or sold
	Sold     state.WideDecimal `v:"sold"`
	Refunded state.WideDecimal `v:"refunded"` // by that day's cancellations and returns
}

// MaxSalesDays is how many [DaySales] are kept. With very long names they are fewer.
//
// Limit (customers): Combinations of day, location, channel and currency in an identifier's sales of one brand.
// Beyond (forgets brand_sales_days): The oldest is dropped, and the report `segment-sales` warns of it.
const MaxSalesDays = 400

func compareDays(a, b DaySales) int {
	return cmp.Or(cmp.Compare(a.Day, b.Day), cmp.Compare(a.Location, b.Location), cmp.Compare(a.Channel, b.Channel), cmp.Compare(a.Currency, b.Currency))
}

// addSales adds one brand's lines of a fact, if that is a purchase or a refund.
func (k *Keeper) addSales(key, brand string, lines []event.Fact) {
	c, f := k.Home.Context(), &lines[0]
	if !profile.IsPurchaseOrRefund(f) {
		return
	}
	zone := policy.FindZone(c, k.Policies, k.Locations, f.Location)
	all, _ := k.sales.Get(c, detailRow(key, brand))
	all.Brand, all.Days = brand, slices.Clone(all.Days)
	empty := DaySales{Day: k.zones.LocalDate(zone, f.Time), Location: f.Location, Channel: f.Channel, Currency: f.Currency}
	day := all.ensureDay(empty)
	for i := range lines {
		if profile.IsRefund(f) {
			day.Refunded = day.Refunded.Add(lines[i].Amount.Widen())
		} else {
			day.Units, day.Sold = day.Units+lines[i].Quantity, day.Sold.Add(lines[i].Amount.Widen())
		}
	}
	if *day == empty { // a share of a discount has come and gone
		all.Days = slices.DeleteFunc(all.Days, func(d DaySales) bool { return d == empty })
	}
	for len(all.Days) > MaxSalesDays || all.countBytes() > fullRowBytes {
		all.DroppedDay, all.Days = max(all.DroppedDay, all.Days[0].Day), all.Days[1:]
		operators.CountForgotten(c, "brand_sales_days", 1)
	}
	k.sales.Put(c, detailRow(key, brand), &all)
}

func (s *Sales) ensureDay(empty DaySales) *DaySales {
	at, known := slices.BinarySearchFunc(s.Days, empty, compareDays)
	if !known {
		s.Days = slices.Insert(s.Days, at, empty)
	}
	return &s.Days[at]
}

// countBytes estimates the stored size. A row has room for the error, even if every sum is beyond 64 bits.
func (s *Sales) countBytes() (n int) {
	const fixed = 56
	for i := range s.Days {
		n += fixed + len(s.Days[i].Location) + len(s.Days[i].Channel) + len(s.Days[i].Currency)
	}
	return n
}

// ListSales returns an identifier's sales of some brands, or with nil of all. They must not be changed.
func (s *Store) ListSales(r operators.Reader, key string, brands []string) (list []*Sales) {
	if brands == nil {
		s.sales.Each(r, operators.RowKey(key), func(_ string, x *Sales) { list = append(list, x) })
	}
	for _, brand := range brands {
		if x := s.sales.Stored(r, detailRow(key, brand)); x != nil {
			list = append(list, x)
		}
	}
	return list
}
