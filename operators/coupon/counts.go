package coupon

import (
	"encoding/hex"
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/operators/tenant"
	"anabranch.dev/state"
)

// Counts says what became of claims and coupons.
type Counts struct {
	Granted  int64 `v:"granted"`  // coupons, also those in bundles
	Refused  int64 `v:"refused"`  // claims
	Flagged  int64 `v:"flagged"`  // coupons that a merge has put above a person's limit
	Redeemed int64 `v:"redeemed"` // accepted redemptions, without the returned ones
	Declined int64 `v:"declined"` // other redemptions

	Returned int64 `v:"returned" since:"feature.CouponReturns" rare:"true"` // redemptions whose orders have come to nothing
}

// Add adds other counts.
func (n *Counts) Add(o *Counts) {
	*n = Counts{n.Granted + o.Granted, n.Refused + o.Refused, n.Flagged + o.Flagged, n.Redeemed + o.Redeemed, n.Declined + o.Declined,
		n.Returned + o.Returned}
}

// Counted ("coupons.counted", → campaign) adds to the counts of a place and brand. It is also their row.
type Counted struct {
	Place  string `v:"place"` // the location, or else the district, or else the channel
	Brand  string `v:"brand"`
	Counts Counts `v:"counts"` // the coupon counts
}

// AddsUpWith implements [operators.Summable].
func (n *Counted) AddsUpWith(other state.Visitable) bool {
	o := other.(*Counted)
	return n.Place == o.Place && n.Brand == o.Brand
}

// Add implements [operators.Summable].
func (n *Counted) Add(other state.Visitable) {
	o := other.(*Counted)
	n.Place, n.Brand = o.Place, o.Brand
	n.Counts.Add(&o.Counts)
}

// Senders choose the names of places and brands, so their rows are bounded. Further ones are
// counted in the row without a name, and the sums still hold.
const (
	// Limit (customers): Brands in one campaign's coupon statistics.
	// Beyond (forgets campaign_rows): Further brands share one unnamed row.
	maxBrands = 1_000
	// Limit (customers): Combinations of location and brand in one campaign's coupon statistics.
	// Beyond (forgets campaign_rows): Further combinations share one unnamed row.
	maxPlaces = 200_000
)

func (o *Budget) addCounts(c operators.Context, e *Counted) error {
	totals, _ := o.totals.Get(c, "")
	o.countEverywhere(c, &totals, e)
	o.totals.Set(c, "", totals)
	return nil
}

func (o *Budget) countEverywhere(c operators.Context, totals *Totals, e *Counted) {
	totals.Counts.Add(&e.Counts)
	addToRow(c, o.brands, maxBrands, Counted{Brand: e.Brand, Counts: e.Counts})
	addToRow(c, o.places, maxPlaces, *e)
}

func addToRow(c operators.Context, table operators.Table[Counted], most int, n Counted) {
	sums := statistics.Daily[Counted]{ // without a day: a row covers the whole campaign
		RowKey:     func(n *Counted) string { return operators.RowKey(n.Place, n.Brand) },
		KeepsEmpty: true, MaxRows: most, OverflowLabel: "campaign_rows",
		Overflow: func(n *Counted) { n.Place, n.Brand = "", "" },
	}
	statistics.Add(c, table, &sums, Counted{Place: n.Place, Brand: n.Brand}, func(sum *Counted) { sum.Counts.Add(&n.Counts) })
}

// CampaignQuestion asks for a campaign's counters, with one page of its places.
type CampaignQuestion struct {
	Place string `v:"place" maxLength:"512" doc:"only the rows of this location, district or channel"`
	After string `v:"after" pattern:"^([0-9a-f]{2})*$" doc:"cursor: the previous page's next value"`
	Limit int64  `v:"limit" minimum:"1" maximum:"1000" default:"100" doc:"maximum location rows per page"`

	Brands []string `v:"brands" hidden:"true" since:"feature.CampaignReports" rare:"true"` // of a tenant: answer as if nothing else had been counted
}

func (q *CampaignQuestion) isOfTenant() bool { return len(q.Brands) > 0 }

// selects reports whether the asker gets the rows of a brand. No tenant gets those without a brand: they may have
// been counted while the campaign was another's, and they take the counts of all brands once the rows are used up.
func (q *CampaignQuestion) selects(brand string) bool {
	return !q.isOfTenant() || slices.Contains(q.Brands, brand)
}

// CampaignAnswer is the state of a campaign's budget, and its counters.
type CampaignAnswer struct {
	Campaign string     `v:"campaign"`
	Budget   int64      `v:"budget"` // 0 once the campaign is deleted or grants no coupons
	Held     int64      `v:"held"`   // by claims that are being decided
	Left     int64      `v:"left"`   // the number of coupons that can still be granted
	Total    Counts     `v:"total"`  // the coupon counts of the whole campaign
	Brands   []BrandRow `v:"brands"` // the coupon counts by brand
	Places   []Counted  `v:"places"` // one page of the coupon counts, by brand and by location, district or channel
	Next     string     `v:"next"`   // where the next page of places begins

	Owner string `v:"owner" since:"feature.CampaignReports" rare:"true"` // the brand whose campaign it is, if any
}

// BrandRow has the [Counts] of a brand.
type BrandRow struct {
	Brand  string `v:"brand"`
	Counts Counts `v:"counts"` // the brand's coupon counts
}

func (o *Budget) findOwner(r operators.Reader) string {
	if owner := o.Owners.Get(r, event.CampaignKey(r.Key())); owner != nil {
		return owner.Brand
	}
	return ""
}

func (o *Budget) queryOwner(r operators.Reader, _ *operators.NoQuestion) (*event.CampaignOwner, error) {
	return &event.CampaignOwner{Brand: o.findOwner(r)}, nil
}

// findMaker returns the brand whose token would have made a campaign of this name.
func findMaker(campaign string) string {
	return strings.TrimSuffix(tenant.FindPrefix(campaign), tenant.Separator)
}

func (o *Budget) queryCampaign(r operators.Reader, q *CampaignQuestion) (*CampaignAnswer, error) {
	a := &CampaignAnswer{Campaign: r.Key(), Owner: o.findOwner(r)}
	isCounted := o.readCounts(r, q, a)
	k := o.Campaigns.Get(r, r.Key())
	switch {
	case k != nil:
		a.Budget, a.Left = k.Budget, max(0, k.Budget-a.Total.Granted-a.Held)
	case !isCounted:
		return nil, nil
	case q.isOfTenant() && o.Owners.Get(r, event.CampaignKey(r.Key())) == nil:
		// A deletion has taken the owner with it, so the name tells. If that misleads, the tenant still gets only its own rows.
		a.Owner = findMaker(r.Key())
	}
	from, err := hex.DecodeString(q.After)
	if err != nil {
		return nil, operators.Rejectf(operators.CodeKeyInvalid, "after is not a valid cursor; use the value of next from the previous page")
	}
	places, next := o.readPlaces(r, q, string(from))
	a.Places, a.Next = places, hex.EncodeToString([]byte(next))
	return a, nil
}

// readCounts gives an answer its total and its brands, and reports whether anything was counted for the asker.
func (o *Budget) readCounts(r operators.Reader, q *CampaignQuestion, a *CampaignAnswer) (isCounted bool) {
	o.brands.Each(r, "", func(_ string, n *Counted) {
		if q.selects(n.Brand) {
			a.Brands = append(a.Brands, BrandRow{n.Brand, n.Counts})
		}
	})
	if q.isOfTenant() { // a hold does not say for which brand it is, so a tenant is told of none
		for i := range a.Brands {
			a.Total.Add(&a.Brands[i].Counts)
		}
		return len(a.Brands) > 0
	}
	totals, isCounted := o.totals.Get(r, "")
	a.Total, a.Held = totals.Counts, totals.Marks.Reserved
	return isCounted
}

// readPlaces returns a page of places, and the key of the next page's first row. It selects before it counts, since
// otherwise the length of a page and that key would tell a tenant of the rows of others.
func (o *Budget) readPlaces(r operators.Reader, q *CampaignQuestion, from string) (places []Counted, next string) {
	prefix := ""
	if q.Place != "" {
		prefix = operators.RowKey(q.Place)
	}
	o.places.ScanFrom(r, prefix, max(prefix, from), func(row string, n *Counted) bool {
		if !q.selects(n.Brand) {
			return true
		}
		if len(places) == int(max(1, q.Limit)) {
			next = row
			return false
		}
		places = append(places, *n)
		return true
	})
	return places, next
}
