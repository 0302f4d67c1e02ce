package shelf

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Unknown is a GTIN that was seen and that no product has, with the counts that wait for one.
type Unknown struct {
	GTIN   string              `v:"gtin"`
	Counts []event.ItemCounted `v:"counts"` // oldest first
}

const (
	// Limit (stores): Stock counts per unknown GTIN waiting for the product's master data.
	// Beyond (forgets waiting_counts): The oldest is dropped.
	maxWaitingCounts = 4
	// joinPause is how often unknown GTINs are looked up, as a stage can't observe a broadcast.
	joinPause = 5 * state.Second
)

// joinItem returns the SKU of an item that was seen, or "". If a GTIN has a new SKU, its tags move
// there.
func (o *Operator) joinItem(c operators.Context, sku, gtin string) string {
	if sku == "" {
		sku = reference.FindCachedItem(c, o.Items, gtin)
		if was, _ := o.joins.Get(c, gtin); was.SKU != sku || sku != "" && o.unknown.Stored(c, gtin) != nil {
			o.moveTags(c, gtin, was.SKU, sku)
		}
	}
	if p := o.Products.Get(c, sku); p != nil && o.categories.Stored(c, p.Category) == nil {
		o.categories.Set(c, p.Category, Mark{Since: c.LogTime()})
	}
	return sku
}

func (o *Operator) moveTags(c operators.Context, gtin, from, to string) {
	o.joins.Set(c, gtin, Join{SKU: to})
	if from != "" {
		o.sendPresence(c, from)
	}
	if to == "" {
		return
	}
	if len(o.sumPresence(c, itemKey("", gtin)).Zones) > 0 {
		o.sendPresence(c, to)
	}
	u, _ := o.unknown.Get(c, gtin)
	for _, count := range u.Counts {
		count.SKU = to
		o.Counted.Emit(c, to, &count)
	}
	o.removeUnknown(c, gtin)
}

func (o *Operator) removeUnknown(c operators.Context, gtin string) {
	o.unknown.Delete(c, gtin)
	o.removeItem(c, itemKey("", gtin))
}

// listUnknown lists a GTIN without a product for as long as it is seen. count is a new one, or nil.
func (o *Operator) listUnknown(c operators.Context, gtin string, count *event.ItemCounted) {
	u, _ := o.unknown.Get(c, gtin)
	if count != nil {
		u.Counts = slices.DeleteFunc(slices.Clone(u.Counts), func(old event.ItemCounted) bool {
			return !slices.ContainsFunc(old.Zones, func(z event.ZoneTags) bool { return !count.Scope.CoversZone(z.Zone) })
		})
		if len(count.Zones) > 0 {
			operators.CountForgotten(c, "waiting_counts", len(u.Counts)+1-maxWaitingCounts)
			u.Counts = append(u.Counts[max(0, len(u.Counts)+1-maxWaitingCounts):], *count)
		}
	}
	zones := o.sumPresence(c, itemKey("", gtin)).Zones
	for _, count := range slices.Backward(u.Counts) {
		for _, z := range count.Zones {
			if !slices.ContainsFunc(zones, func(newer event.ZoneTags) bool { return newer.Zone == z.Zone }) {
				zones = event.AddTags(zones, z)
			}
		}
	}
	if len(zones) == 0 {
		o.removeUnknown(c, gtin)
		return
	}
	if o.unknown.Count(c) == 0 {
		o.joinSteps.Set(c, "", c.LogTime()+joinPause)
	}
	o.unknown.Set(c, gtin, Unknown{GTIN: gtin, Counts: u.Counts})
	o.putItem(c, describeUnknown(gtin, zones))
}

func describeUnknown(gtin string, zones []event.ZoneTags) *event.ShelfItem {
	item := &event.ShelfItem{GTIN: gtin, Observed: true, Seen: event.SumTags(zones), Zones: zones}
	for _, z := range zones {
		item.Differences = append(item.Differences,
			event.Difference{Kind: event.DifferenceUnknown, Zone: z.Zone, Pool: z.Pool, GTIN: gtin, Units: z.Tags, Found: z.Tags})
	}
	return item
}

// joinProducts looks up one step of unknown GTINs, and hurries on while products turn up.
func (o *Operator) joinProducts(c operators.Context, from string) (operators.Progress, error) {
	rows, next := o.unknown.Page(c, "", from, o.joinSteps.Limit(c))
	hasJoined := false
	for _, u := range rows {
		if o.joinItem(c, "", u.GTIN) != "" {
			hasJoined = true
		}
	}
	hasUnknown := o.unknown.Count(c) > 0
	if hasUnknown && !hasJoined {
		o.joinSteps.Set(c, next, c.LogTime()+joinPause)
	}
	return operators.MoreIf(hasUnknown && hasJoined, next), nil
}
