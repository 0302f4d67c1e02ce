package credit

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A journey does not have the touches of campaigns; see package campaign. This file tells the ledger which of a
// customer's identifiers hold some, whenever those of a sale may have changed.

// AddCampaignTouch handles a request with an [event.CampaignTouch].
func (u *Customer) AddCampaignTouch(key string, t *event.CampaignTouch) {
	u.followEarlierHolders() // a large home may not have regrouped yet
	j := u.editJourney(key)
	j.Campaigned = max(j.Campaigned, t.Time)
	if x := &t.Placement; t.Kind == event.TouchLanded { // any other touch has come as a fact
		u.addTouch(key, event.Touchpoint{Time: t.Time, Role: event.CreditMedia, Names: []string{nameMedium(u.Policy, x.Medium, x.Campaign)},
			Kind: "promotion.clicked", Channel: x.Channel})
	}
	u.renewPaths(t.Placement.Brand, func(s *OpenSale) bool { return s.MediaFrom <= t.Time && t.Time <= s.Time })
	u.renewEarlierSales(t.Placement.Brand, t.Time)
}

// renewGrownSale asks again for a sale that has got goods of a further brand.
func (u *Customer) renewGrownSale(sale string, at state.Time) {
	isGrown := func(s OpenSale) bool { return s.Sale == sale }
	if slices.ContainsFunc(u.journeys, func(j *journey) bool { return slices.ContainsFunc(j.Sales, isGrown) }) {
		u.renewPaths("", func(s *OpenSale) bool { return isGrown(*s) })
		return
	}
	u.followEarlierHolders()
	u.renewEarlierSales("", at)
}

// followHolders renews the paths of the sales whose buyer has gained or lost an identifier with touches.
func (u *Customer) followHolders() {
	u.renewPaths("", func(s *OpenSale) bool {
		_, hash := u.listHolders(s.MediaFrom)
		return hash != s.Holders
	})
}

// renewPaths asks again for some open sales. With a brand, only that brand's goods are concerned.
func (u *Customer) renewPaths(brand string, concerns func(*OpenSale) bool) {
	for _, j := range u.journeys {
		for i, s := range j.Sales {
			if s.Time >= u.Context.LogTime()-openFor && concerns(&s) {
				u.requestPaths(&s, brand)
				j.edit().Sales[i] = s
			}
		}
	}
}

// requestPaths sends nothing for a buyer who has never met a campaign.
func (u *Customer) requestPaths(s *OpenSale, brand string) {
	keys, hash := u.listHolders(s.MediaFrom)
	if hash == 0 && s.Paths == 0 {
		return
	}
	s.Paths, s.Holders = s.Paths+1, hash
	u.sendPathRequest(s.Sale, &event.PathRequest{Number: s.Paths, From: s.MediaFrom, Until: s.Time, Identifiers: keys, Brand: brand})
}

func (u *Customer) sendPathRequest(sale string, r *event.PathRequest) {
	u.Ports.Attribute.Emit(u.Context, sale, &event.CustomerRequest{Sale: &event.SaleInquiry{Paths: r}})
}

// listHolders returns the identifiers that may have touches from a time on, and their hash, which is 0 for none.
func (u *Customer) listHolders(from state.Time) (keys []string, hash uint64) {
	for _, j := range u.journeys {
		if j.Campaigned != 0 && j.Campaigned >= from {
			keys = append(keys, j.key)
		}
	}
	if keys == nil {
		return nil, 0
	}
	return keys, event.HashContent(nil, keys...)
}
