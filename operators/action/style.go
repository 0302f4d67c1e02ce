package action

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
)

// A profile keeps a click on a style under the style's code, and a purchase under the SKU that was bought. This file
// joins the two when a decision reads them, so a click costs the same for a style of any size.

// styleFinder relates style codes and SKUs.
type styleFinder struct{ reference.Catalogue }

func openStyles(o *Operator) styleFinder { return styleFinder{o.openCatalogue()} }

// findReportedBrand returns the brand that the customer's events have given for an SKU or a style code, or "".
func (tx *txn) findReportedBrand(code string) string {
	if tx.trigger.SKU == code && tx.trigger.Brand != "" {
		return tx.trigger.Brand
	}
	return cmp.Or(findInterest(tx.profile.Interests, code), noInterest).Brand
}

var noInterest = &event.Interest{}

// findProduct returns the record of an SKU. For a style code without a record, it returns what the style's variants
// usually share. It returns nil for any other code.
func (sf styleFinder) findProduct(r operators.Reader, code string) *event.Product {
	if p := sf.Products.Get(r, code); p != nil {
		return p
	}
	first, _ := sf.FindStyle(r, code, "")
	if first == nil {
		return nil
	}
	shared := &event.Product{SKU: code, Brand: first.Brand, Category: first.Category, Decimals: first.Decimals,
		ReturnDays: first.ReturnDays, WarrantyDays: first.WarrantyDays}
	for p := range sf.WalkStyle(r, first) {
		if p.SKU == first.SKU {
			continue
		}
		if p.Name == first.Name { // some shops put the size into the name
			shared.Name = p.Name
		}
		break
	}
	return shared
}

// describeStyleInterest returns the customer's interest in a style, with its brand, category and purchases. own is the
// profile's entry for the style, or nil.
func (tx *txn) describeStyleInterest(style *StockLookup, own *event.Interest) *event.Interest {
	x := *cmp.Or(own, noInterest)
	x.SKU, x.Brand = style.SKU, cmp.Or(style.Style.Brand, x.Brand)
	if first, _ := tx.o.openCatalogue().FindStyle(tx.r, x.SKU, x.Brand); first != nil {
		x.Category = cmp.Or(x.Category, first.Category)
	}
	return tx.sizes.addVariantPurchases(tx.o, tx.r, tx.profile, &x)
}

// addVariantPurchases returns a copy of an interest in a style, with the variants that the customer has bought and
// kept. Any other interest, or nil, is returned as it is.
func (k *keptSizes) addVariantPurchases(o *Operator, r operators.Reader, profile *event.CustomerProfile,
	x *event.Interest) *event.Interest {
	if x == nil || len(profile.Bought)+len(profile.Earlier) == 0 {
		return x
	}
	first, _ := o.openCatalogue().FindStyle(r, x.SKU, x.Brand)
	if first == nil {
		return x
	}
	joined := *x
	var counted []string // a purchase can be both in the profile's purchases and in its interests
	for _, kept := range slices.Concat(k.readListed(o, r, profile), k.readEarlier(o, r, profile, first)) {
		if kept.product == nil || !reference.IsSameStyle(kept.product, first) ||
			kept.sku == x.SKU || slices.Contains(counted, kept.sku) {
			continue
		}
		counted = append(counted, kept.sku)
		joined.Bought += max(1, cmp.Or(findInterest(profile.Bought, kept.sku), noInterest).Bought)
		if !o.isBoughtRegularly(r, profile, kept.sku) { // a regular purchase starts no cool-down
			joined.LastBought = max(joined.LastBought, kept.bought)
		}
	}
	return &joined
}

// findStyleInterest returns the customer's interest in the style of an SKU, or nil.
func (sf styleFinder) findStyleInterest(r operators.Reader, profile *event.CustomerProfile,
	sku string) *event.Interest {
	if !sf.HasStyles(r) {
		return nil
	}
	p := sf.Products.Get(r, sku)
	if p == nil || p.Style == "" || p.Style == sku {
		return nil
	}
	for i := range profile.Interests {
		x := &profile.Interests[i]
		if x.SKU != sku && reference.IsStyleCodeOf(p, x.SKU) && sf.isVariantOf(r, sku, x.SKU, x.Brand) {
			return x
		}
	}
	return nil
}

// addStyleViews returns a copy of the customer's interest in an SKU, with the views of its style. If there are no
// such views it returns own, which may be nil.
func (tx *txn) addStyleViews(sku string, own *event.Interest) *event.Interest {
	style := openStyles(tx.o).findStyleInterest(tx.r, tx.profile, sku)
	if style == nil || style.Viewed == 0 {
		return own
	}
	x := *cmp.Or(own, &event.Interest{SKU: sku})
	x.Viewed += style.Viewed
	return &x
}

// isVariantOf reports whether an SKU belongs to the style that an event has named by a code and a brand.
func (sf styleFinder) isVariantOf(r operators.Reader, sku, code, brand string) bool {
	if !sf.HasStyles(r) {
		return false
	}
	p := sf.Products.Get(r, sku)
	if p == nil || !reference.IsStyleCodeOf(p, code) {
		return false
	}
	first, _ := sf.FindStyle(r, code, brand)
	return first != nil && reference.IsSameStyle(p, first)
}

// isOfferedStyleIn reports whether an offer is about a style of which a purchase has a variant.
func (sf styleFinder) isOfferedStyleIn(r operators.Reader, offer *event.ActionFacts, bought []string) bool {
	isVariant := func(sku string) bool { return sf.isVariantOf(r, sku, offer.SKU, offer.Style.Brand) }
	return offer.Style != nil && slices.ContainsFunc(bought, isVariant)
}

// isAnyStyleIn reports whether a purchase has a variant of one of some styles.
func (sf styleFinder) isAnyStyleIn(r operators.Reader, styles []OfferedStyle, bought []string) bool {
	return slices.ContainsFunc(styles, func(style OfferedStyle) bool {
		isVariant := func(sku string) bool { return sf.isVariantOf(r, sku, style.Code, style.Brand) }
		return slices.ContainsFunc(bought, isVariant)
	})
}

// OfferedStyle is a style that an offer names. The code alone is not enough, because brands may share it.
type OfferedStyle struct {
	Code  string `v:"code"`
	Brand string `v:"brand"`
}

// listOfferedStyles returns the styles among the products that an offer names.
func listOfferedStyles(offer *event.ActionFacts) (styles []OfferedStyle) {
	if offer.Style != nil {
		styles = append(styles, OfferedStyle{Code: offer.SKU, Brand: offer.Style.Brand})
	}
	for i := range offer.Others {
		if other := &offer.Others[i]; other.Style != nil {
			styles = append(styles, OfferedStyle{Code: other.SKU, Brand: other.Style.Brand})
		}
	}
	return styles
}

// findOfferedBrand returns the brand of the SKU or style that an offer is about, or "".
func (sf styleFinder) findOfferedBrand(r operators.Reader, offer *event.ActionFacts) string {
	if offer.Style != nil {
		return offer.Style.Brand
	}
	return cmp.Or(sf.Products.Get(r, offer.SKU), noProduct).Brand
}
