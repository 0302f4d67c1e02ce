// Package bestseller knows what customers buy most in a category.
//
// It keeps [Counters] counters, whatever is sold: what has none takes over the lowest
// one. So what sells often always has one, and its count is never too low; that is the
// algorithm Space-Saving (Metwally, Agrawal, El Abbadi 2005). Units fade as all counts
// do; see package posterior. What has changed is broadcast at most every [Every].
//
// Start at [Operator].
package bestseller

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/posterior"
	"anabranch.dev/state"
)

//go:generate go run anabranch.dev/internal/visitgen .

const (
	// Counters is how many SKUs of a category are counted.
	Counters = 64
	// Named is how many are broadcast.
	Named = 16
	// Every is how often the list of a category is broadcast while it changes.
	Every = 10 * state.Minute
)

// Operator counts one category, its key.
type Operator struct {
	Sold        operators.In[event.ItemSold]
	Bestsellers operators.Publication[event.Bestsellers] // row: category

	counts operators.Table[Counts] // one row
	again  operators.Timer
}

// Counts are units by SKU, as they count on a day.
type Counts struct {
	Day     int64          `v:"day"`
	Items   []event.Seller `v:"items"`
	Pending bool           `v:"pending"` // something is to be broadcast, the timer runs
}

// Declare implements [operators.Operator].
func (o *Operator) Declare(d *operators.Declaration) {
	o.counts = operators.Keeps[Counts](d, "counts", operators.MaxRows(1))
	o.Bestsellers = operators.Publishes[event.Bestsellers](d, "bestsellers")
	o.Sold = operators.On(d, "item.sold", o.sold)
	o.again = operators.OnTimer(d, "again", operators.LogClock, o.publish)
}

func (o *Operator) sold(c operators.Context, e *event.ItemSold) error {
	counts, _ := o.counts.Get(c, "")
	counts.fade(int64(c.LogTime() / state.Day))
	counts.add(e.SKU, state.Decimal(min(max(1, e.Units), event.MaxQuantity))*state.One)
	if !counts.Pending {
		counts.Pending = true
		o.again.Set(c, "", c.LogTime()+Every)
	}
	o.counts.Set(c, "", counts)
	return nil
}

// fade lets all units count as they do on a day, in a list of its own.
func (c *Counts) fade(day int64) {
	c.Items = slices.Clone(c.Items)
	if day <= c.Day {
		return
	}
	for i := range c.Items {
		c.Items[i].Units = posterior.Fade(c.Items[i].Units, day-c.Day)
	}
	c.Day = day
}

func (c *Counts) add(sku string, units state.Decimal) {
	i := slices.IndexFunc(c.Items, func(s event.Seller) bool { return s.SKU == sku })
	switch {
	case i >= 0:
		c.Items[i].Units += units
	case len(c.Items) < Counters:
		c.Items = append(c.Items, event.Seller{SKU: sku, Units: units})
	default:
		lowest := &c.Items[len(c.Items)-1]
		lowest.SKU, lowest.Units = sku, lowest.Units+units
	}
	slices.SortStableFunc(c.Items, func(a, b event.Seller) int {
		return cmp.Or(cmp.Compare(b.Units, a.Units), cmp.Compare(a.SKU, b.SKU))
	})
}

func (o *Operator) publish(c operators.Context, _ string) error {
	counts, _ := o.counts.Get(c, "")
	counts.Pending = false
	o.counts.Set(c, "", counts)
	o.Bestsellers.Publish(c, c.Key(), event.Bestsellers{Category: c.Key(), Items: counts.Items[:min(len(counts.Items), Named)]})
	return nil
}
