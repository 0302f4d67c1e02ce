package rates

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Bestsellers finds the top SKUs of a category, its key, with Space-Saving (Metwally, Agrawal, El
// Abbadi 2005).
//
// An SKU without a counter takes over the lowest of [BestsellerCounters], so frequent SKUs always
// have one and are never undercounted. Units decay as in [Counts]. Changes are broadcast at most
// every [BestsellerInterval].
type Bestsellers struct {
	Sold        operators.In[event.ItemSold]             `name:"item.sold" call:"countSale"`
	Bestsellers operators.Publication[event.Bestsellers] `name:"bestsellers"` // row: category

	counts       operators.Table[BestsellerCounts] `name:"counts" rows:"1"`
	publishTimer operators.Timer                   `name:"again" call:"publishRanking"`
}

const (
	// BestsellerCounters is how many SKUs of a category are counted.
	//
	// No limit: that a further SKU takes over the lowest count is how the method works, and loses no frequent one.
	BestsellerCounters = 64
	// BestsellersNamed is how many are broadcast.
	BestsellersNamed = 16
	// BestsellerInterval is how often the list of a category is broadcast while it changes.
	BestsellerInterval = 10 * state.Minute
)

// BestsellerCounts are units by SKU, decayed to Day.
type BestsellerCounts struct {
	Day     int64          `v:"day"`
	Items   []event.Seller `v:"items"`
	Pending bool           `v:"pending"` // something is to be broadcast, the timer runs
	// Sales are of Day, and not yet in Items. Counting each at once would copy all of those.
	Sales []event.Seller `v:"sales" since:"feature.PendingSales"`
}

const maxSales = 16

// MostBytes implements [operators.Sized].
func (c *BestsellerCounts) MostBytes() int {
	return 32 + (len(c.Items)+len(c.Sales))*(16+event.MaxText)
}

func (o *Bestsellers) countSale(c operators.Context, e *event.ItemSold) error {
	counts, _ := o.counts.Get(c, "")
	sale := event.Seller{SKU: e.SKU, Units: state.Decimal(min(max(1, e.Units), event.MaxQuantity)) * state.One}
	switch day := int64(c.LogTime() / state.Day); {
	case day > counts.Day:
		counts.foldSales(c)
		counts.decayTo(day)
		counts.addUnits(c, sale)
		slices.SortStableFunc(counts.Items, compareSellers) // rounding has made ties
	case c.Level() < feature.PendingSales || len(counts.Sales) == maxSales:
		counts.foldSales(c)
		counts.addUnits(c, sale)
	default: // in place: the row that this replaces ends before it
		counts.Sales = append(slices.Grow(counts.Sales, maxSales-len(counts.Sales)), sale)
	}
	if !counts.Pending {
		counts.Pending = true
		o.publishTimer.Set(c, "", c.LogTime()+BestsellerInterval)
	}
	o.counts.Set(c, "", counts)
	return nil
}

// foldSales counts the sales in a copy of Items, which the stored row shares.
func (c *BestsellerCounts) foldSales(r operators.Reader) {
	c.Items = slices.Clone(c.Items)
	for _, sale := range c.Sales {
		c.addUnits(r, sale)
	}
	c.Sales = nil
}

// decayTo ages the counts to a later day.
func (c *BestsellerCounts) decayTo(day int64) {
	for i := range c.Items {
		c.Items[i].Units = decayCount(c.Items[i].Units, day-c.Day)
	}
	c.Day = day
}

func (c *BestsellerCounts) addUnits(r operators.Reader, sale event.Seller) {
	sku, units := sale.SKU, sale.Units
	i := slices.IndexFunc(c.Items, func(s event.Seller) bool { return s.SKU == sku })
	switch {
	case i >= 0:
		c.Items[i].Units = addToCount(r, c.Items[i].Units, units)
	case len(c.Items) < BestsellerCounters:
		i, c.Items = len(c.Items), append(c.Items, event.Seller{SKU: sku, Units: units})
	default:
		i = len(c.Items) - 1
		c.Items[i] = event.Seller{SKU: sku, Units: addToCount(r, c.Items[i].Units, units)}
	}
	for ; i > 0 && compareSellers(c.Items[i], c.Items[i-1]) < 0; i-- {
		c.Items[i], c.Items[i-1] = c.Items[i-1], c.Items[i]
	}
}

// addToCount leaves a count as it is if the sum would wrap, which would make the best seller the worst.
func addToCount(r operators.Reader, count, units state.Decimal) state.Decimal {
	if !count.CanAdd(units) && operators.LevelOf(r) >= feature.WideSums {
		return count
	}
	return count + units
}

func compareSellers(a, b event.Seller) int {
	if a.Units != b.Units {
		return cmp.Compare(b.Units, a.Units)
	}
	return cmp.Compare(a.SKU, b.SKU)
}

func (o *Bestsellers) publishRanking(c operators.Context, _ string) error {
	counts, _ := o.counts.Get(c, "")
	counts.foldSales(c)
	counts.Pending = false
	o.counts.Set(c, "", counts)
	o.Bestsellers.Publish(c, c.Key(), event.Bestsellers{Category: c.Key(), Items: counts.Items[:min(len(counts.Items), BestsellersNamed)]})
	return nil
}
