package reference

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// A tracker may add a style to the cart, whereas the purchase names a variant. The stored profile keeps the two apart,
// so that a sale never looks for styles. Whoever reads the cart ends the style's line instead.

// EndBoughtCartLines empties each cart line that names a style, if the customer has bought a variant since the line's
// last addition. It replaces the profile's list of interests, which may be shared.
func (k Catalogue) EndBoughtCartLines(r operators.Reader, p *event.CustomerProfile) {
	if len(p.Bought) == 0 {
		return
	}
	isEnded := func(x event.Interest) bool { return x.InCart > 0 && k.isVariantBoughtSince(r, p, &x) }
	first := slices.IndexFunc(p.Interests, isEnded)
	if first < 0 {
		return
	}
	kept := slices.Clone(p.Interests[:first])
	for _, x := range p.Interests[first:] {
		if isEnded(x) {
			x.InCart, x.LastAdded = 0, 0
		}
		if x.Viewed > 0 || x.Tried > 0 || x.Favourite || x.InCart > 0 {
			kept = append(kept, x)
		}
	}
	p.Interests = kept
}

// isVariantBoughtSince reports whether a cart line names a style that was bought after the line's last addition. A
// purchase that was later returned counts too, as it does for the line of an SKU.
func (k Catalogue) isVariantBoughtSince(r operators.Reader, p *event.CustomerProfile, line *event.Interest) bool {
	added := cmp.Or(line.LastAdded, line.Last) // a profile that was saved before feature.StyleInterest has no LastAdded
	// The newest purchase is the first.
	if p.Bought[0].LastBought < added {
		return false
	}
	first, isAmbiguous := k.FindStyle(r, line.SKU, line.Brand)
	if first == nil && !isAmbiguous {
		return false
	}
	for i := range p.Bought {
		if p.Bought[i].LastBought < added {
			return false
		}
		// If the click has not said which brand's style it meant, the purchase tells.
		bought := k.Products.Get(r, p.Bought[i].SKU)
		if bought != nil && IsStyleCodeOf(bought, line.SKU) && (isAmbiguous || IsSameStyle(bought, first)) {
			return true
		}
	}
	if isAmbiguous || len(p.Earlier) == 0 {
		return false
	}
	for variant := range k.WalkStyle(r, first) {
		if event.FindEarlierPurchase(p.Earlier, variant.SKU) >= added {
			return true
		}
	}
	return false
}
