package rates

import (
	"cmp"
	"slices"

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
	Sold        operators.In[event.ItemSold]
	Bestsellers operators.Publication[event.Bestsellers] // row: category

	counts       operators.Table[BestsellerCounts] // one row
	publishTimer operators.Timer
}

const (
	// BestsellerCounters is how many SKUs of a category are counted.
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
}

// MostBytes implements [operators.Sized].
func (c *BestsellerCounts) MostBytes() int { return 32 + len(c.Items)*(16+event.MaxText) }

// Declare implements [operators.Operator].
func (o *Bestsellers) Declare(d *operators.Declaration) {
	o.counts = operators.Keeps[BestsellerCounts](d, "counts", operators.MaxRows(1))
	o.Bestsellers = operators.Publishes[event.Bestsellers](d, "bestsellers")
	o.Sold = operators.On(d, "item.sold", o.countSale)
	o.publishTimer = operators.OnTimer(d, "again", operators.LogClock, o.publishRanking)
}

func (o *Bestsellers) countSale(c operators.Context, e *event.ItemSold) error {
	counts, _ := o.counts.Get(c, "")
	day := counts.Day
	counts.decayTo(int64(c.LogTime() / state.Day))
	counts.addUnits(e.SKU, state.Decimal(min(max(1, e.Units), event.MaxQuantity))*state.One)
	if counts.Day != day { // rounding has made ties
		slices.SortStableFunc(counts.Items, compareSellers)
	}
	if !counts.Pending {
		counts.Pending = true
		o.publishTimer.Set(c, "", c.LogTime()+BestsellerInterval)
	}
	o.counts.Set(c, "", counts)
	return nil
}

// decayTo ages the counts to a day. It copies Items, which the stored row shares.
func (c *BestsellerCounts) decayTo(day int64) {
	c.Items = slices.Clone(c.Items)
	if day <= c.Day {
		return
	}
	for i := range c.Items {
		c.Items[i].Units = decayCount(c.Items[i].Units, day-c.Day)
	}
	c.Day = day
}

func (c *BestsellerCounts) addUnits(sku string, units state.Decimal) {
	i := slices.IndexFunc(c.Items, func(s event.Seller) bool { return s.SKU == sku })
	switch {
	case i >= 0:
		c.Items[i].Units += units
	case len(c.Items) < BestsellerCounters:
		i, c.Items = len(c.Items), append(c.Items, event.Seller{SKU: sku, Units: units})
	default:
		i = len(c.Items) - 1
		c.Items[i] = event.Seller{SKU: sku, Units: c.Items[i].Units + units}
	}
	for ; i > 0 && compareSellers(c.Items[i], c.Items[i-1]) < 0; i-- {
		c.Items[i], c.Items[i-1] = c.Items[i-1], c.Items[i]
	}
}

func compareSellers(a, b event.Seller) int {
	if a.Units != b.Units {
		return cmp.Compare(b.Units, a.Units)
	}
	return cmp.Compare(a.SKU, b.SKU)
}

func (o *Bestsellers) publishRanking(c operators.Context, _ string) error {
	counts, _ := o.counts.Get(c, "")
	counts.Pending = false
	o.counts.Set(c, "", counts)
	o.Bestsellers.Publish(c, c.Key(), event.Bestsellers{Category: c.Key(), Items: counts.Items[:min(len(counts.Items), BestsellersNamed)]})
	return nil
}
