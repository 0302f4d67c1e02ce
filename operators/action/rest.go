package action

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// OfferedItems are the SKUs that marketing offers to a customer have named, oldest first. Such an
// item rests for the policy's cool-down, and is not new any more.
type OfferedItems struct {
	Items []event.OfferedItem `v:"items"`
}

const (
	offeredKept = 400 * state.Day // the longest cool-down
	// Limit (customers): SKUs per customer tracked for the offer cooldown.
	// Beyond (forgets offered_items): The least recently offered SKU can be offered again.
	maxOffered      = 256
	maxOfferedBytes = 16 << 10 // of their names
)

// restOfferedItems remembers the items of an offer. An interest that is sold out was not on offer.
func (o *Operator) restOfferedItems(c operators.Context, now state.Time, about *item, others []event.ActionItem) {
	named := make([]event.OfferedItem, 0, maxInterests+2)
	if about.New || about.Found.Here+about.Found.Elsewhere > 0 {
		named = append(named, event.OfferedItem{SKU: about.SKU, Time: now})
	}
	for _, x := range others {
		if x.StockHere > 0 || x.Nearest != nil {
			named = append(named, event.OfferedItem{SKU: x.SKU, Time: now})
		}
	}
	o.addOfferedItems(c, named)
}

// addOfferedItems keeps the latest offer of each SKU, and forgets the oldest beyond the bounds.
func (o *Operator) addOfferedItems(c operators.Context, more []event.OfferedItem) {
	if len(more) == 0 {
		return
	}
	stored, _ := o.offered.Get(c, "")
	all := append(make([]event.OfferedItem, 0, len(stored.Items)+len(more)), stored.Items...)
	for _, x := range more {
		if i := findOffered(all, x.SKU); i >= 0 {
			all[i].Time = max(all[i].Time, x.Time)
		} else {
			all = append(all, x)
		}
	}
	slices.SortStableFunc(all, func(a, b event.OfferedItem) int { return cmp.Compare(a.Time, b.Time) })
	size := 0
	for _, x := range all {
		size += len(x.SKU)
	}
	before := len(all)
	for len(all) > maxOffered || size > maxOfferedBytes {
		size, all = size-len(all[0].SKU), all[1:]
	}
	operators.CountForgotten(c, "offered_items", before-len(all))
	o.offered.Put(c, "", &OfferedItems{Items: all})
}

// wasOffered is false for all items while resting is off.
func (tx *txn) wasOffered(sku string) bool {
	row := tx.o.offered.Stored(tx.r, "")
	return row != nil && tx.actions.CoolDown > 0 && findOffered(row.Items, sku) >= 0
}

func findOffered(list []event.OfferedItem, sku string) int {
	return slices.IndexFunc(list, func(x event.OfferedItem) bool { return x.SKU == sku })
}

// regularRepeat is the share of its buyers' later baskets from which an SKU is a regular purchase for everybody.
const regularRepeat = state.One / 5

// isBoughtRegularly reports whether this customer, or people in general, buy an SKU again and again. Having
// bought it is then no reason to keep silent about it.
func (o *Operator) isBoughtRegularly(r operators.Reader, p *event.CustomerProfile, sku string) bool {
	if operators.LevelOf(r) < feature.RepeatGoods {
		return false
	}
	if own := cmp.Or(findInterest(p.Bought, sku), findInterest(p.Interests, sku)); own != nil && own.Regular {
		return true
	}
	return o.isConsumable(r, sku)
}
