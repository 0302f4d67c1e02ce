package customer

import (
	"cmp"
	"math"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Purchase is what a person bought of one brand on one day, and what of it was cancelled
// or returned.
type Purchase struct {
	Day    int64         `v:"day"`
	Brand  string        `v:"brand"`
	Last   state.Time    `v:"last"`  // the newest on that day
	Units  int64         `v:"units"` // less those undone
	Spent  state.Decimal `v:"spent"`
	Undone state.Decimal `v:"undone"`
}

// purchaseOf is what a fact says that was bought, or undone of what was bought on the day
// on which it was ordered.
func purchaseOf(f *event.Fact, amount state.Decimal) Purchase {
	units := max(1, min(magnitude(f.Quantity), maxUnits))
	if f.Ordered != 0 {
		return Purchase{Day: dayOf(f.Ordered), Brand: f.Brand, Units: -units, Undone: amount}
	}
	return Purchase{Day: dayOf(f.Time), Brand: f.Brand, Last: f.Time, Units: units, Spent: amount}
}

func (x *Purchase) compare(o *Purchase) int {
	return cmp.Or(cmp.Compare(x.Day, o.Day), cmp.Compare(x.Brand, o.Brand))
}

func (x *Purchase) add(o *Purchase) {
	x.Last = max(x.Last, o.Last)
	x.Units += o.Units
	x.Spent, x.Undone = sum(x.Spent, o.Spent), sum(x.Undone, o.Undone)
}

func (x *Purchase) keep() (state.Time, int) { return state.Time(x.Day) * state.Day, len(x.Brand) }

// lasting leaves out what was bought and cancelled or returned whole: he wanted it, no
// more. What was bought longer ago than purchases are kept stays bought.
func (p *Partial) lasting() *Partial {
	if p.UndoneDay == 0 {
		return p
	}
	one := *p
	one.Days, one.Brands = slices.Clone(p.Days), slices.Clone(p.Brands) // those of p may be a stored row's
	_, first, _ := counted(p.Days)
	for rest := p.Purchases; len(rest) > 0; {
		day, units := rest[0].Day, int64(0)
		for len(rest) > 0 && rest[0].Day == day {
			if units += rest[0].Units; rest[0].Units <= 0 {
				one.unbuy(&rest[0])
			}
			rest = rest[1:]
		}
		if units <= 0 {
			one.Days = without(one.Days, day)
		}
	}
	if n, now, _ := counted(one.Days); n > 0 && now != first {
		one.UndoneDay, one.FirstSpent = 0, p.spentOn(now)
	}
	return &one
}

// spentOn is what he spent on a day and did not get back.
func (p *Partial) spentOn(day int64) (spent state.Decimal) {
	for i := range p.Purchases {
		if x := &p.Purchases[i]; x.Day == day {
			spent += x.Spent - x.Undone
		}
	}
	return max(0, spent)
}

// unbuy turns a purchase of a brand into a wish.
func (p *Partial) unbuy(undone *Purchase) {
	i := slices.IndexFunc(p.Brands, func(b Brand) bool { return b.Brand == undone.Brand })
	if i < 0 {
		return
	}
	b := &p.Brands[i]
	b.Looked = max(b.Looked, undone.Last)
	var left Brand
	for _, t := range [...]state.Time{b.Bought, b.Before} {
		if dayOf(t) != undone.Day {
			left.add(&Brand{Bought: t})
		}
	}
	for j := range p.Purchases {
		if x := &p.Purchases[j]; x.Brand == b.Brand && x.Units > 0 {
			left.add(&Brand{Bought: x.Last})
		}
	}
	b.Bought, b.Before = left.Bought, left.Before
}

// SKU is what a person did about one SKU.
type SKU struct {
	SKU        string     `v:"sku"`
	Brand      string     `v:"brand"`
	Category   string     `v:"category"`
	Viewed     int64      `v:"viewed"`
	Tried      int64      `v:"tried"`
	Favoured   state.Time `v:"favoured"`   // when it last became a favourite,
	Unfavoured state.Time `v:"unfavoured"` // and when it last was one no more
	Carted     []Carted   `v:"carted"`     // the newest changes of how many are in the cart
	Bought     int64      `v:"bought"`     // units, less those returned
	LastBought state.Time `v:"last_bought"`
	Last       state.Time `v:"last"`
}

// skuOf is what a fact says of its SKU.
func skuOf(f *event.Fact) SKU {
	s := SKU{SKU: f.SKU, Brand: f.Brand, Category: f.Category, Last: f.Time}
	units := max(1, min(magnitude(f.Quantity), maxUnits))
	switch f.Kind {
	case "product.viewed", "code.scanned":
		s.Viewed = 1
	case event.FactTriedOn:
		s.Tried = 1
	case "product.favourited":
		s.Favoured = f.Time
	case "product.unfavourited":
		s.Unfavoured = f.Time
	case "cart.added":
		s.Carted = []Carted{{Time: f.Time, Units: units}}
	case "cart.removed":
		s.Carted = []Carted{{Time: f.Time, Units: -units}}
	case "order.placed", "sale.completed":
		s.Bought, s.LastBought = units, f.Time
	case "return.received", "order.cancelled":
		s.Bought = -units
	}
	return s
}

// maxUnits bounds what one fact can add, so that sums never overflow.
const maxUnits = 1_000_000

func magnitude(n int64) int64 { return max(n, -max(n, -math.MaxInt64)) }

func (s *SKU) compare(o *SKU) int { return cmp.Compare(s.SKU, o.SKU) }

func (s *SKU) add(o *SKU) {
	// A product has one brand and category; of two that were told, any will do that is
	// the same in every order.
	s.Brand, s.Category = max(s.Brand, o.Brand), max(s.Category, o.Category)
	s.Viewed += o.Viewed
	s.Tried += o.Tried
	s.Favoured, s.Unfavoured = max(s.Favoured, o.Favoured), max(s.Unfavoured, o.Unfavoured)
	s.Carted = union(s.Carted, o.Carted)
	s.Carted = s.Carted[max(0, len(s.Carted)-maxCarted):]
	s.Bought += o.Bought
	s.LastBought = max(s.LastBought, o.LastBought)
	s.Last = max(s.Last, o.Last)
}

// boughtKept is how much longer a purchase is remembered than a look.
const boughtKept = 365 * state.Day

func (s *SKU) keep() (state.Time, int) {
	kept := s.Last
	if s.LastBought != 0 {
		kept = max(kept, s.LastBought+boughtKept)
	}
	return kept, len(s.SKU) + len(s.Brand) + len(s.Category)
}

func (s *SKU) favourite() bool { return s.Favoured != 0 && s.Favoured >= s.Unfavoured }

// Carted is how many units were put into the cart at a time, less those taken out.
type Carted struct {
	Time  state.Time `v:"time"`
	Units int64      `v:"units"`
}

// maxCarted is how many changes of the cart are kept of one SKU.
const maxCarted = 8

func (x *Carted) compare(o *Carted) int { return cmp.Compare(x.Time, o.Time) }

func (x *Carted) add(o *Carted) { x.Units += o.Units }

// inCart is how many units wait in the cart: none once he has bought it, wherever.
func (s *SKU) inCart() (units int64) {
	for _, x := range s.Carted {
		if x.Time > s.LastBought {
			units = max(0, units+x.Units)
		}
	}
	return units
}

// strength is how much he wants it, faded.
func (s *SKU) strength(now state.Time) int64 {
	n := min(s.Viewed, 16) + 8*min(s.Tried, 4)
	if s.favourite() {
		n += 12
	}
	if s.inCart() > 0 {
		n += 24
	}
	if n == 0 {
		return 0
	}
	days := dayOf(max(0, now-s.Last))
	return n * int64(halved(uint64(days), interestHalfLife)>>43)
}

// interestHalfLife is the number of days in which interest in one product halves.
const interestHalfLife = 30

func (s *SKU) interest() event.Interest {
	return event.Interest{
		SKU: s.SKU, Brand: s.Brand, Category: s.Category, Viewed: s.Viewed, Tried: s.Tried, Favourite: s.favourite(),
		InCart: s.inCart(), Bought: max(0, s.Bought), Last: s.Last, LastBought: s.LastBought,
	}
}

// Brand is what a person did about one brand; the one without a name is the shop
// itself. The newest evidence of each stage is enough: stages lapse by it.
type Brand struct {
	Brand       string     `v:"brand"`
	Liking      Points     `v:"liking"`
	Seen        state.Time `v:"seen"`
	Looked      state.Time `v:"looked"`      // or more, short of buying
	Bought      state.Time `v:"bought"`      // the newest purchase,
	Before      state.Time `v:"before"`      // and the newest on a day before that one
	Recommended state.Time `v:"recommended"` // reviewed or passed on
}

func brandOf(brand string, d deed, t state.Time) Brand {
	b := Brand{Brand: brand, Liking: pointsOn(dayOf(t), liking[d])}
	switch d {
	case seen:
		b.Seen = t
	case looked, wanted, visited, tried:
		b.Looked = t
	case bought:
		b.Bought = t
	case recommended:
		b.Recommended = t
	}
	return b
}

func (b *Brand) compare(o *Brand) int { return cmp.Compare(b.Brand, o.Brand) }

func (b *Brand) add(o *Brand) {
	b.Liking.add(o.Liking)
	b.Seen, b.Looked = max(b.Seen, o.Seen), max(b.Looked, o.Looked)
	b.Recommended = max(b.Recommended, o.Recommended)
	newest := max(b.Bought, o.Bought)
	before := state.Time(0)
	for _, t := range [...]state.Time{b.Bought, b.Before, o.Bought, o.Before} {
		if dayOf(t) < dayOf(newest) {
			before = max(before, t)
		}
	}
	b.Bought, b.Before = newest, before
}

func (b *Brand) keep() (state.Time, int) {
	kept := max(b.Seen, b.Looked)
	if lasting := max(b.Bought, b.Recommended); lasting != 0 {
		kept = max(kept, lasting+boughtKept)
	}
	return kept, len(b.Brand)
}

// Category is how much a person likes a category, and how dear he buys in it.
type Category struct {
	Category string     `v:"category"`
	Liking   Points     `v:"liking"`
	Priced   Points     `v:"priced"` // one for each purchase of which the price can be placed,
	Prices   Points     `v:"prices"` // and its fifth: 1 is the cheapest of the category's prices
	Last     state.Time `v:"last"`
}

func (c *Category) compare(o *Category) int { return cmp.Compare(c.Category, o.Category) }

func (c *Category) add(o *Category) {
	c.Liking.add(o.Liking)
	c.Priced.add(o.Priced)
	c.Prices.add(o.Prices)
	c.Last = max(c.Last, o.Last)
}

func (c *Category) keep() (state.Time, int) { return c.Last, len(c.Category) }

// tier is the mean fifth, in millionths, 0 if it is not known. What was bought lately
// counts more.
func (c *Category) tier() state.Decimal {
	if c.Priced.Sum == 0 {
		return 0
	}
	// Both fade alike, and either may be large: 20 bits of the smaller are enough.
	prices, priced := c.Prices.Sum, c.Priced.in(c.Prices.Period)
	for priced >= 1<<40 {
		prices, priced = prices>>1, priced>>1
	}
	return state.Decimal(prices * int64(state.One) / max(1, priced))
}
