package proposal

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/tenant"
	"anabranch.dev/state"
)

// Campaigns broadcasts a campaign until it ends, and has its products reviewed. Its key is a [CampaignKey].
type Campaigns struct {
	Described operators.In[event.Campaign]          `call:"updateCampaign" since:"feature.Proposals" topic:"reference" key:"CampaignKey(e)"`
	Review    operators.Out[event.ReviewRequested]  `name:"review.requested"` // key SKU
	Campaigns operators.Publication[event.Campaign] `name:"campaigns"`        // row: the key
	Products  operators.Broadcast[event.Product]    `name:"products"`
	Policies  operators.Broadcast[event.Policy]     `name:"policies"`

	Owners operators.Publication[event.CampaignOwner] `name:"campaign_owners" since:"feature.CampaignReports"` // row: see [event.CampaignKey]

	Coupons CouponCampaigns    `opts:"part"`
	Off     policy.OffReporter `opts:"part"`

	versions  operators.Table[CampaignVersion] `name:"versions" rows:"1"`
	walkSteps operators.Steps                  `name:"walk" call:"requestReviews" bound:"walkProducts" pause:"walkPause"`
	endTimer  operators.Timer                  `name:"end" call:"withdrawCampaign"`
}

// CampaignVersion is the newest version of a campaign, and the progress through its products.
type CampaignVersion struct {
	Time   state.Time `v:"time"`
	Brands []string   `v:"brands"`
	Next   string     `v:"next"` // SKU
}

// CampaignKey is the key of a campaign.
func CampaignKey(e *event.Campaign) string { return "campaign/" + e.Campaign }

const (
	// The catalogue is walked in steps, which spreads the reviews.
	walkProducts = 256
	walkPause    = 100 * state.Millisecond
	// maxCampaigns is how many running campaigns count for an SKU.
	//
	// Limit (reports): Running campaigns considered for one SKU's proposals.
	// Beyond (forgets review_campaigns): The campaigns that end last are ignored.
	maxCampaigns = 32
)

func (o *Campaigns) updateCampaign(c operators.Context, e *event.Campaign) error {
	if !e.Deleted && e.Until != 0 && e.Until <= e.From {
		return operators.Rejectf(reference.CodeInvalid, "campaign %s: ends at %s, before it begins", e.Campaign, e.Until)
	}
	if err := checkCoupons(e); err != nil {
		return err
	}
	if v, known := o.versions.Get(c, ""); known && v.Time > c.EventTime() {
		return nil
	}
	o.versions.Set(c, "", CampaignVersion{Time: c.EventTime(), Brands: e.Brands})
	o.Coupons.publishCampaign(c, e)
	if c.Level() >= feature.CampaignReports {
		o.publishOwner(c, e)
	}
	if !e.Deleted && e.Coupons && !policy.Coupons(c, o.Policies).Coupons.Enabled {
		o.Off.Report(c, policy.SwitchCoupons, "campaign")
	}
	if e.Deleted || e.Until <= c.LogTime() { // without an end there is no time left to compare with
		return o.withdrawCampaign(c, "")
	}
	k := *e
	k.From = cmp.Or(k.From, min(c.EventTime(), c.LogTime()))
	o.Campaigns.Publish(c, c.Key(), k)
	o.endTimer.Set(c, "", k.Until)
	return o.walkSteps.Fire(c, "")
}

// publishOwner says whose a campaign is, unless it can only be the retailer's. That lasts beyond its end, since clicks and costs come late.
func (o *Campaigns) publishOwner(c operators.Context, e *event.Campaign) {
	row := event.CampaignKey(e.Campaign)
	switch {
	case !e.Deleted && (e.Owner() != "" || tenant.FindPrefix(e.Campaign) != ""):
		o.Owners.Publish(c, row, event.CampaignOwner{Brand: e.Owner()})
	case o.Owners.Get(c, row) != nil:
		o.Owners.Withdraw(c, row)
	}
}

func (o *Campaigns) withdrawCampaign(c operators.Context, _ string) error {
	o.Campaigns.Withdraw(c, c.Key())
	o.walkSteps.Clear(c, "")
	o.endTimer.Clear(c, "")
	return nil
}

func (o *Campaigns) requestReviews(c operators.Context, _ string) (operators.Progress, error) {
	v, _ := o.versions.Get(c, "")
	brands := v.Brands
	v.Next = operators.ScanBroadcastPage(c, o.Products, v.Next, o.walkSteps.Limit(c), func(sku string, p *event.Product) {
		if coversProduct(brands, p) {
			o.Review.Emit(c, sku, &event.ReviewRequested{Urgent: true})
		}
	})
	if v.Next != "" {
		o.versions.Set(c, "", v)
	}
	return operators.MoreIf(v.Next != "", ""), nil
}

func coversProduct(brands []string, p *event.Product) bool {
	return len(brands) == 0 || p != nil && slices.Contains(brands, p.Brand)
}

// listCampaigns returns the SKU's running campaigns, the earliest end first.
func (tx *txn) listCampaigns() (running []*event.Campaign) {
	product := tx.o.Products.Get(tx.c, tx.c.Key())
	tx.o.Campaigns.Scan(tx.c, "", func(_ string, k *event.Campaign) bool {
		if coversProduct(k.Brands, product) {
			tx.reviewBy(k.From)
			if k.From <= tx.now && tx.now < k.Until {
				running = append(running, k)
			}
		}
		return true
	})
	slices.SortStableFunc(running, func(a, b *event.Campaign) int { return cmp.Compare(a.Until, b.Until) })
	operators.CountForgotten(tx.c, "review_campaigns", len(running)-maxCampaigns)
	return running[:min(len(running), maxCampaigns)]
}

// findCampaign returns the first campaign that covers a location, or nil.
func (tx *txn) findCampaign(running []*event.Campaign, location string) *event.Campaign {
	var l *event.Location
	liesIn := func(district string) bool {
		if l == nil {
			l = cmp.Or(tx.o.Locations.Get(tx.c, location), undescribed)
		}
		d := tx.readDistrict(district)
		return d != nil && (l.Lat != 0 || l.Lon != 0) && reference.Metres(d.Lat, d.Lon, l.Lat, l.Lon) <= d.Radius
	}
	for _, k := range running {
		if len(k.Locations)+len(k.Districts) == 0 || slices.Contains(k.Locations, location) || slices.ContainsFunc(k.Districts, liesIn) {
			return k
		}
	}
	return nil
}

// readDistrict returns a district or nil. It reads each once, since every place is compared with those of every campaign.
func (tx *txn) readDistrict(name string) *event.District {
	d, isRead := tx.districts[name]
	if !isRead {
		if tx.districts == nil {
			tx.districts = map[string]*event.District{}
		}
		d = tx.o.Districts.Get(tx.c, name)
		tx.districts[name] = d
	}
	return d
}
