package reference

import (
	"cmp"
	"math"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A tracker may add a style to the cart, whereas the purchase or the removal names a variant. The stored profile keeps
// the two apart, so that neither a sale nor a click looks for styles. Whoever reads the cart joins them instead.

// SettleCart takes out of the cart what was bought or removed under another code of the same style. It replaces the
// profile's list of interests, which may be shared. A second call changes nothing.
func (k Catalogue) SettleCart(r operators.Reader, p *event.CustomerProfile) {
	if len(p.Bought) == 0 && len(p.UnsettledCart) == 0 {
		return
	}
	var additions []*cartChange
	if len(p.UnsettledCart) > 0 && k.HasStyles(r) {
		additions = k.countTakenUnits(r, p)
	}
	p.UnsettledCart = nil
	countLeft := func(line *event.Interest) int64 {
		added := cmp.Or(line.LastAdded, line.Last) // a profile that was saved before feature.StyleInterest has no LastAdded
		if line.InCart == 0 || k.isVariantBoughtSince(r, p, line.SKU, line.Brand, added) {
			return 0
		}
		return line.InCart - sumLine(additions, line.SKU, (*cartChange).countLost)
	}
	first := slices.IndexFunc(p.Interests, func(x event.Interest) bool { return x.InCart > 0 && countLeft(&x) < x.InCart })
	if first < 0 {
		return
	}
	kept := slices.Clone(p.Interests[:first])
	for _, x := range p.Interests[first:] {
		x.InCart = countLeft(&x)
		if x.InCart == 0 {
			x.LastAdded = 0
		}
		if x.Viewed > 0 || x.Tried > 0 || x.Favourite || x.InCart > 0 {
			kept = append(kept, x)
		}
	}
	p.Interests = kept
}

// codeStyle is what [Catalogue.FindStyle] says of a code.
type codeStyle struct {
	code        string
	first       *event.Product
	isAmbiguous bool
}

func (k Catalogue) findCodeStyle(r operators.Reader, code, brand string) codeStyle {
	first, isAmbiguous := k.FindStyle(r, code, brand)
	return codeStyle{code, first, isAmbiguous}
}

func (s *codeStyle) isStyle() bool { return s.first != nil || s.isAmbiguous }

// hasVariant reports whether a product, which may be nil, belongs to the style. If the click has not said which brand's
// style it meant, the product tells.
func (s *codeStyle) hasVariant(p *event.Product) bool {
	return p != nil && s.isStyle() && IsStyleCodeOf(p, s.code) && (s.isAmbiguous || IsSameStyle(p, s.first))
}

// isVariantBoughtSince reports whether a code names a style that was bought after it was added to the cart. A purchase
// that was later returned counts too, as it does for the line of an SKU.
func (k Catalogue) isVariantBoughtSince(r operators.Reader, p *event.CustomerProfile, code, brand string,
	added state.Time) bool {
	return k.isVariantBoughtBetween(r, p, code, brand, added, math.MaxInt64)
}

// isVariantBoughtBetween is isVariantBoughtSince for the purchases before a time. It sees only each variant's last one.
func (k Catalogue) isVariantBoughtBetween(r operators.Reader, p *event.CustomerProfile, code, brand string,
	added, until state.Time) bool {
	// The newest purchase is the first.
	if len(p.Bought) == 0 || p.Bought[0].LastBought < added {
		return false
	}
	style := k.findCodeStyle(r, code, brand)
	if !style.isStyle() {
		return false
	}
	for i := range p.Bought {
		if p.Bought[i].LastBought < added {
			return false
		}
		if p.Bought[i].LastBought < until && style.hasVariant(k.Products.Get(r, p.Bought[i].SKU)) {
			return true
		}
	}
	if style.isAmbiguous || len(p.Earlier) == 0 {
		return false
	}
	for variant := range k.WalkStyle(r, style.first) {
		bought := event.FindEarlierPurchase(p.Earlier, variant.SKU)
		if added <= bought && bought < until {
			return true
		}
	}
	return false
}
