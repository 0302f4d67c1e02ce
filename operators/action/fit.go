package action

import (
	"cmp"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Who has bought an article in one size is not offered it in another. That is no rest which ends with the
// cool-down: the size stays wrong, until the customer shows that it is not.

// keptSizes tells from a customer's purchases which sizes are not theirs. It reads the purchases only when it is asked
// about a product that has sizes, and then once.
type keptSizes struct {
	isRead  bool
	listed  []keptItem            // the purchases that the profile lists
	earlier map[string][]keptItem // those that it knows only by hash, by [reference.StylePrefix]
}

// keptItem is an SKU that the customer has bought, and not given back.
type keptItem struct {
	sku     string
	product *event.Product // or nil
	bought  state.Time
}

func (o *Operator) openCatalogue() reference.Catalogue {
	return reference.Catalogue{Products: o.Products, Styles: o.Styles}
}

// isWrongSize reports whether the customer has kept the article of an SKU, but only in other sizes. An interest that they
// have shown in the SKU since counts once the purchase has stopped resting, which those after restingSince have not.
func (k *keptSizes) isWrongSize(o *Operator, r operators.Reader, profile *event.CustomerProfile, sku string, restingSince state.Time) bool {
	if len(profile.Bought)+len(profile.Earlier) == 0 || operators.LevelOf(r) < feature.ProductNames {
		return false
	}
	p := o.Products.Get(r, sku)
	if p == nil || !reference.HasSizes(p) {
		return false
	}
	var bought state.Time
	for _, items := range [...][]keptItem{k.readListed(o, r, profile), k.readEarlier(o, r, profile, p)} {
		for _, x := range items {
			switch fit := reference.CompareFit(p, x.sku, x.product); {
			case fit == reference.SameSize:
				return false
			case fit == reference.OtherSize && !o.isConsumable(r, x.sku):
				bought = max(bought, x.bought)
			}
		}
	}
	interest := findInterest(profile.Interests, sku)
	isWantedSince := interest != nil && policy.IsInterested(interest) && interest.Last > max(bought, interest.LastBought)
	return bought != 0 && (bought > restingSince || !isWantedSince)
}

func (k *keptSizes) readListed(o *Operator, r operators.Reader, profile *event.CustomerProfile) []keptItem {
	if k.isRead {
		return k.listed
	}
	k.isRead = true
	for _, list := range [...][]event.Interest{profile.Bought, profile.Interests} {
		for i := range list {
			if x := &list[i]; x.Bought > 0 {
				k.listed = append(k.listed, keptItem{x.SKU, o.Products.Get(r, x.SKU), x.LastBought})
			}
		}
	}
	return k.listed
}

// readEarlier returns the earlier purchases among a product's other sizes and colours. A hash can't be turned back into
// its SKU, so it tries all of them.
func (k *keptSizes) readEarlier(o *Operator, r operators.Reader, profile *event.CustomerProfile, of *event.Product) (items []keptItem) {
	if len(profile.Earlier) == 0 {
		return nil
	}
	addIfBought := func(sku string, p *event.Product) {
		bought := event.FindEarlierPurchase(profile.Earlier, sku)
		if bought != 0 && findInterest(profile.Bought, sku) == nil { // the list knows better, since it knows of returns
			items = append(items, keptItem{sku, p, bought})
		}
	}
	if of.Style != "" {
		style := reference.StylePrefix(of)
		if _, isRead := k.earlier[style]; !isRead {
			for p := range o.openCatalogue().WalkStyle(r, of) {
				addIfBought(p.SKU, p)
			}
			if k.earlier == nil {
				k.earlier = map[string][]keptItem{}
			}
			k.earlier[style] = items
		}
		items = append([]keptItem(nil), k.earlier[style]...)
	}
	for _, sku := range of.Sizes {
		addIfBought(sku, nil)
	}
	return items
}

// isConsumable reports whether people in general buy an SKU again and again. Its size is then that of a pack, and another
// may suit as well. That one customer has bought two shirts says no such thing.
func (o *Operator) isConsumable(r operators.Reader, sku string) bool {
	return cmp.Or(o.Neighbours.Get(r, sku), noNeighbours).Repeat >= regularRepeat
}

// isOtherSizeOfAny reports whether some goods that were just bought make an SKU a wrong size.
func (o *Operator) isOtherSizeOfAny(r operators.Reader, sku string, bought []string) bool {
	if operators.LevelOf(r) < feature.ProductNames {
		return false
	}
	p := o.Products.Get(r, sku)
	if p == nil || !reference.HasSizes(p) {
		return false
	}
	isOther := false
	for _, x := range bought {
		fit := reference.CompareFit(p, x, o.Products.Get(r, x))
		if fit == reference.SameSize {
			return false
		}
		isOther = isOther || fit == reference.OtherSize && !o.isConsumable(r, x)
	}
	return isOther
}
