package credit

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A journey has room for few sales, whatever their brands. So that one brand's sales cost no other's campaigns their
// revenue, the identifier's paths keep the rest; see package campaign. The home tells them when touches may have changed,
// and they send the sales back a few at a time. Only then does the home name the holders, so those are never out of
// date, and no identifier is stored with another.

// EarlierSales is what a journey knows of the sales that it has handed to its paths. A change replaces it.
type EarlierSales struct {
	Newest  state.Time `v:"newest"`  // the time of the newest
	Number  int64      `v:"number"`  // of the last [event.EarlierSalesChanged], and of each [event.PathRequest] until the next
	Holders uint64     `v:"holders"` // the hash of the customer's identifiers with touches, as far as the paths have been told
}

// handOverSales gives the paths some sales that leave a journey.
func (u *Customer) handOverSales(j *journey, sales []OpenSale) {
	if len(sales) == 0 || u.Context.Level() < feature.CampaignReports {
		return
	}
	for _, s := range sales {
		if _, hash := u.listHolders(s.MediaFrom); hash != s.Holders { // a large home may not have regrouped yet
			u.requestPaths(&s, "")
		}
		var e EarlierSales
		if j.Earlier != nil {
			e = *j.Earlier
		}
		if !u.hasEarlierSales(j) {
			_, e.Holders = u.listHolders(0)
		}
		e.Newest = max(e.Newest, s.Time)
		u.tellPaths(j, e, event.EarlierSalesChanged{Added: &event.EarlierSale{Sale: s.Sale, From: s.MediaFrom, Time: s.Time}})
	}
}

// hasEarlierSales reports whether late events can still change any.
func (u *Customer) hasEarlierSales(j *journey) bool {
	return j.Earlier != nil && j.Earlier.Newest >= u.Context.LogTime()-openFor
}

// followEarlierHolders renews all earlier sales if their buyer has gained or lost an identifier with touches.
func (u *Customer) followEarlierHolders() {
	for _, j := range u.journeys {
		if !u.hasEarlierSales(j) {
			continue
		}
		e := *j.Earlier
		if _, e.Holders = u.listHolders(0); e.Holders != j.Earlier.Holders {
			u.tellPaths(j, e, event.EarlierSalesChanged{})
		}
	}
}

// renewEarlierSales renews those from a time on. It takes the holders as known, so followEarlierHolders must come first.
func (u *Customer) renewEarlierSales(brand string, from state.Time) {
	for _, j := range u.journeys {
		if !u.hasEarlierSales(j) {
			continue
		}
		e := *j.Earlier
		_, e.Holders = u.listHolders(0)
		switch {
		case e.Holders != 0 && from <= e.Newest:
			u.tellPaths(j, e, event.EarlierSalesChanged{From: from, Brand: brand})
		case e != *j.Earlier:
			j.edit().Earlier = &e
		}
	}
}

// tellPaths numbers and sends a change, and stores e. Log time puts the number above any [OpenSale.Paths], and above
// those of a journey that the identifier has lost.
func (u *Customer) tellPaths(j *journey, e EarlierSales, change event.EarlierSalesChanged) {
	e.Number = max(e.Number+1, int64(u.Context.LogTime()))
	j.edit().Earlier, change.Number = &e, e.Number
	u.Ports.Earlier.Emit(u.Context, j.key, &event.CustomerRequest{Time: e.Newest, Earlier: &change})
}

// RequestEarlierPaths handles a request with an [event.EarlierSalesDue].
func (u *Customer) RequestEarlierPaths(key string, due *event.EarlierSalesDue) {
	at := slices.IndexFunc(u.journeys, func(j *journey) bool { return j.key == key })
	if at < 0 || u.journeys[at].Earlier == nil { // see [maxJourneys]
		return
	}
	for _, s := range due.Sales {
		keys, _ := u.listHolders(s.From)
		u.sendPathRequest(s.Sale, &event.PathRequest{Number: u.journeys[at].Earlier.Number, From: s.From, Until: s.Time, Identifiers: keys, Brand: due.Brand})
	}
}
