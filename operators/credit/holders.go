package credit

import (
	"anabranch.dev/operators/event"
)

// A journey does not have the touches of campaigns; see package campaign. This file tells the ledger which of a
// customer's identifiers hold some, whenever those of a sale may have changed.

// AddCampaignTouch handles a request with an [event.CampaignTouch].
func (u *Customer) AddCampaignTouch(key string, t *event.CampaignTouch) {
	j := u.editJourney(key)
	j.Campaigned = max(j.Campaigned, t.Time)
	if x := &t.Placement; t.Kind == event.TouchLanded { // any other touch has come as a fact
		u.addTouch(key, event.Touchpoint{Time: t.Time, Role: event.CreditMedia, Names: []string{nameMedium(u.Policy, x.Medium, x.Campaign)},
			Kind: "promotion.clicked", Channel: x.Channel})
	}
	u.renewPaths(t.Placement.Brand, func(s *OpenSale) bool { return s.MediaFrom <= t.Time && t.Time <= s.Time })
}

// followHolders renews the paths of the sales whose buyer has gained or lost an identifier with touches.
func (u *Customer) followHolders() {
	u.renewPaths("", func(s *OpenSale) bool {
		_, hash := u.listHolders(s)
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
	keys, hash := u.listHolders(s)
	if hash == 0 && s.Paths == 0 {
		return
	}
	s.Paths, s.Holders = s.Paths+1, hash
	u.Ports.Attribute.Emit(u.Context, s.Sale, &event.CustomerRequest{Sale: &event.SaleInquiry{
		Paths: &event.PathRequest{Number: s.Paths, From: s.MediaFrom, Until: s.Time, Identifiers: keys, Brand: brand}}})
}

// listHolders returns the identifiers that may have touches in a sale's window, and their hash, which is 0 for none.
func (u *Customer) listHolders(s *OpenSale) (keys []string, hash uint64) {
	for _, j := range u.journeys {
		if j.Campaigned != 0 && j.Campaigned >= s.MediaFrom {
			keys = append(keys, j.key)
		}
	}
	if keys == nil {
		return nil, 0
	}
	return keys, event.HashContent(nil, keys...)
}
