package shelf

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Distribution is a closed session's way through the location's index.
type Distribution struct {
	Scope event.CountScope `v:"scope"`
	Next  string           `v:"next"`
	Items int64            `v:"items"` // SKUs that were told
}

// recordTally keeps a tally until its session closes, and sees to it that its item is listed.
func (o *Operator) recordTally(c operators.Context, e *event.Tally) error {
	o.tallies.Set(c, operators.RowKey(e.Session)+itemKey(e.SKU, e.GTIN)+operators.RowKey(e.Seen.Zone), *e)
	sku := o.joinItem(c, e.SKU, e.GTIN)
	if o.items.Stored(c, itemKey(sku, e.GTIN)) == nil {
		o.putItem(c, &event.ShelfItem{SKU: sku, GTIN: e.GTIN})
	}
	return nil
}

func (o *Operator) beginDistribution(c operators.Context, e *event.CountScope) error {
	if o.distributions.Stored(c, e.Session) != nil {
		return nil
	}
	o.distributions.Set(c, e.Session, Distribution{Scope: *e})
	return o.countSteps.Fire(c, e.Session)
}

// distributeCount tells one step of the location's items what the session saw of them.
func (o *Operator) distributeCount(c operators.Context, session string) (operators.Progress, error) {
	d, known := o.distributions.Get(c, session)
	if !known {
		return operators.Done(), nil
	}
	items, next := o.items.Page(c, "", d.Next, o.countSteps.Limit(c))
	for _, item := range items {
		count := o.sumTallies(c, &d.Scope, &item)
		switch {
		case item.SKU == "":
			o.listUnknown(c, item.GTIN, count)
			if len(count.Zones) > 0 {
				o.Compared.Emit(c, session, &event.ItemCompared{Item: *describeUnknown(item.GTIN, count.Zones)})
			}
		case len(count.Zones) > 0 || isExpected(&d.Scope, &item):
			d.Items++
			o.Counted.Emit(c, item.SKU, count)
		}
	}
	d.Next = next
	o.distributions.Set(c, session, d)
	if next != "" {
		return operators.More(session), nil
	}
	o.Distributed.Emit(c, session, &event.CountDistributed{Items: d.Items, Earlier: o.readRate.Stored(c, "")})
	return operators.Done(), nil
}

// isExpected reports whether a session might have had to see an item.
func isExpected(s *event.CountScope, item *event.ShelfItem) bool {
	isCovered := func(z event.ZoneTags) bool { return s.CoversZone(z.Zone) }
	return len(s.Zones) == 0 || len(s.Pools) > 0 || slices.ContainsFunc(item.Zones, isCovered)
}

func (o *Operator) sumTallies(r operators.Reader, s *event.CountScope, item *event.ShelfItem) *event.ItemCounted {
	count := &event.ItemCounted{Scope: *s, SKU: item.SKU, GTIN: item.GTIN}
	add := func(_ string, t *event.Tally) bool {
		seen := t.Seen
		if len(s.Zones) == 1 { // a handheld need not say what the session does
			seen.Zone = s.Zones[0]
		}
		if t.IsFaint {
			seen.Zone = ""
		}
		count.Zones = event.AddTags(count.Zones, seen)
		count.Hashes = addHashes(count.Hashes, seen.Pool, t.Hashes)
		count.First, count.Last = min(cmp.Or(count.First, t.First), t.First), max(count.Last, t.Last)
		return true
	}
	if item.SKU != "" {
		p := o.Products.Get(r, item.SKU)
		count.GTIN, count.CategorySeen = o.findGTIN(r, item.SKU), p != nil && o.categories.Stored(r, p.Category) != nil
		o.tallies.Scan(r, operators.RowKey(s.Session)+itemKey(item.SKU, ""), add)
	}
	o.tallies.Scan(r, operators.RowKey(s.Session)+itemKey("", count.GTIN), add)
	return count
}

// addHashes appends a tally's tags to those of its pool. It leaves out a tally that would exceed the limit of all pools.
func addHashes(pools []event.PoolHashes, pool string, hashes []byte) []event.PoolHashes {
	total := event.CountTagHashes(hashes)
	for i := range pools {
		total += event.CountTagHashes(pools[i].Hashes)
	}
	if len(hashes) == 0 || total > event.MaxHashedTags {
		return pools
	}
	i := slices.IndexFunc(pools, func(p event.PoolHashes) bool { return p.Pool == pool })
	if i < 0 {
		return append(pools, event.PoolHashes{Pool: pool, Hashes: hashes})
	}
	pools[i].Hashes = slices.Concat(pools[i].Hashes, hashes)
	return pools
}
