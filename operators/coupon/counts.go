package coupon

import (
	"encoding/hex"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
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
	Counts Counts `v:"counts"`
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
	// Limit (customers): Brands by which one campaign's coupons are counted.
	// Beyond (forgets campaign_rows): Further ones are counted in the row without a name.
	maxBrands = 1_000
	// Limit (customers): Combinations of place and brand by which one campaign's coupons are counted.
	// Beyond (forgets campaign_rows): Further ones are counted in the row without a name.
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
	row := operators.RowKey(n.Place, n.Brand)
	if table.Count(c) >= most && table.Stored(c, row) == nil {
		operators.CountForgotten(c, "campaign_rows", 1)
		row, n.Place, n.Brand = operators.RowKey("", ""), "", ""
	}
	if before := table.Stored(c, row); before != nil {
		n.Counts.Add(&before.Counts)
	}
	table.Set(c, row, n)
}

// CampaignQuestion asks for a campaign's counters, with one page of its places.
type CampaignQuestion struct {
	Place string `v:"place" maxLength:"512" doc:"only the rows of this location, district or channel"`
	After string `v:"after" pattern:"^([0-9a-f]{2})*$" doc:"next of the page before"`
	Limit int64  `v:"limit" minimum:"1" maximum:"1000" default:"100" doc:"rows of places"`
}

// CampaignAnswer is the state of a campaign's budget, and its counters.
type CampaignAnswer struct {
	Campaign string     `v:"campaign"`
	Budget   int64      `v:"budget"` // 0 once the campaign is deleted or grants no coupons
	Held     int64      `v:"held"`   // by claims that are being decided
	Left     int64      `v:"left"`
	Total    Counts     `v:"total"`
	Brands   []BrandRow `v:"brands"`
	Places   []Counted  `v:"places"`
	Next     string     `v:"next"` // where the next page of places begins

	Owner string `v:"owner" since:"feature.CampaignReports" rare:"true"` // the brand whose campaign it is, if any
}

// BrandRow has the [Counts] of a brand.
type BrandRow struct {
	Brand  string `v:"brand"`
	Counts Counts `v:"counts"`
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

func (o *Budget) queryCampaign(r operators.Reader, q *CampaignQuestion) (*CampaignAnswer, error) {
	totals, counted := o.totals.Get(r, "")
	a := &CampaignAnswer{Campaign: r.Key(), Held: totals.Marks.Reserved, Total: totals.Counts}
	a.Owner = o.findOwner(r)
	if k := o.Campaigns.Get(r, r.Key()); k != nil {
		a.Budget, a.Left = k.Budget, max(0, k.Budget-a.Total.Granted-a.Held)
	} else if !counted {
		return nil, nil
	}
	o.brands.Each(r, "", func(_ string, n *Counted) { a.Brands = append(a.Brands, BrandRow{n.Brand, n.Counts}) })
	from, err := hex.DecodeString(q.After)
	if err != nil {
		return nil, operators.Rejectf(operators.CodeKeyInvalid, "after is not the next of a page")
	}
	prefix := ""
	if q.Place != "" {
		prefix = operators.RowKey(q.Place)
	}
	places, next := o.places.Page(r, prefix, string(from), int(max(1, q.Limit)))
	a.Places, a.Next = places, hex.EncodeToString([]byte(next))
	return a, nil
}
