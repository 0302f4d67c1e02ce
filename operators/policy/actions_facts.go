package policy

import "anabranch.dev/operators/event"

// SetCustomerFacts sets the variables of action rules that come from a profile.
func SetCustomerFacts(f *Facts, c *event.CustomerProfile) {
	f.SetText(CustomerTier, c.Value.Tier)
	f.SetText(CustomerStage, c.Value.Stage)
	f.SetText(CustomerStrategy, c.Value.Strategy)
	f.SetFlag(CustomerInStore, c.Presence != nil && c.Presence.Location != "")
	f.SetNumber(CustomerVisits, c.Visits)
	f.SetNumber(CustomerPurchases, c.Purchases)
	f.SetNumber(CustomerCases, int64(len(c.Cases)))
	f.SetNumber(CustomerBrands, int64(len(c.Brands)))
	f.ClearTexts(CustomerTraits)
	for _, x := range c.Traits {
		f.AddText(CustomerTraits, x.Trait+":"+x.Value)
	}
	f.ClearTexts(CustomerEntitlements)
	for _, name := range c.Value.Entitlements {
		f.AddText(CustomerEntitlements, name)
	}
	interests, favourites, inCart := int64(0), int64(0), int64(0)
	for i := range c.Interests {
		x := &c.Interests[i]
		if IsInterested(x) {
			interests++
		}
		if x.Favourite {
			favourites++
		}
		inCart += x.InCart
	}
	f.SetNumber(CustomerInterests, interests)
	f.SetNumber(CustomerFavourites, favourites)
	f.SetNumber(CustomerInCart, inCart)
}

// IsInterested reports whether a customer has shown interest in an SKU, other than by buying it.
func IsInterested(x *event.Interest) bool {
	return x.Viewed > 0 || x.Tried > 0 || x.Favourite || x.InCart > 0
}
