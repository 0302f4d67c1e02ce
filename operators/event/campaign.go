package event

import (
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/tenant"
	"anabranch.dev/state"
)

// UTM is the campaign that has brought a visitor to a page.
type UTM struct {
	Campaign string `v:"campaign" privacy:"kept"` // `utm_campaign`, or else `utm_id`, or else `(not set)`
	Source   string `v:"source" privacy:"kept"`   // `utm_source`, such as `google`
	Medium   string `v:"medium" privacy:"kept"`   // `utm_medium`, such as `cpc`
	// True for a plain page view from an analytics tool. A cluster at an old feature level ignores such events.
	PageView bool `v:"page_view"`
}

// TrimToLevel lets clicks pass during an upgrade, whatever their URLs say.
func (e *Click) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	trimmed.Customer = trimIdentifiers(e.Customer, level)
	if level < feature.CampaignReports {
		trimmed.UTM = nil
	}
	if level < feature.CustomerZones {
		trimmed.Timezone = ""
	}
	return &trimmed
}

// IsIgnoredAt reports whether the click is a page view, of which earlier levels make nothing.
func (e *Click) IsIgnoredAt(level uint64) bool {
	return level < feature.CampaignReports && e.UTM != nil && e.UTM.PageView
}

// TrimToLevel lets advertisements pass during an upgrade, while no cost is counted.
func (e *AdShown) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	trimmed.Customer = trimIdentifiers(e.Customer, level)
	if level < feature.CampaignReports {
		trimmed.Cost, trimmed.Currency = 0, ""
	}
	return &trimmed
}

// TrimToLevel lets feedback pass during an upgrade, while no rating is counted.
func (e *FeedbackGiven) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	trimmed.Customer = trimIdentifiers(e.Customer, level)
	if level < feature.ServiceReports {
		trimmed.Case = ""
	}
	return &trimmed
}

// CampaignSpent ("campaign.spent") reports a campaign's spend on one day. It replaces an earlier event that differs
// only in `cost`; see docs/reference/features/campaigns.md#cost.
type CampaignSpent struct {
	_ operators.Input `type:"campaign.spent"`

	Campaign string        `v:"campaign" privacy:"shown" rules:"required"`          // the campaign
	Day      string        `v:"day" privacy:"shown" rules:"required"`               // the date of the spend, such as `2026-11-20`
	Platform string        `v:"platform" privacy:"kept"`                            // the advertising platform, as in `utm_source`
	Medium   string        `v:"medium" privacy:"kept"`                              // the advertising medium, as in `utm_medium`
	Channel  string        `v:"channel" privacy:"shown" rules:"channel"`            // the sales channel
	Cost     state.Decimal `v:"cost" privacy:"shown" rules:"required"`              // the day's total spend; 0 clears an earlier figure
	Currency string        `v:"currency" privacy:"shown" rules:"required,currency"` // the currency of `cost`
}

// Placement says where a campaign was met. Its cost and its revenue are summed by these details.
type Placement struct {
	Campaign string `v:"campaign"`
	Brand    string `v:"brand"` // see [FindCampaignOwner]
	Source   string `v:"source"`
	Medium   string `v:"medium"`
	Channel  string `v:"channel"`
}

// Kinds of a [CampaignTouch], the weakest first.
const (
	TouchViewed  = iota // a promotion in the shop itself; it earns nothing
	TouchShown          // an advertisement
	TouchLanded         // a page's address names the campaign, as it does in every event on that page
	TouchClicked        // the event itself says so
)

// CampaignTouch is one meeting of a person with a campaign.
type CampaignTouch struct {
	Placement Placement  `v:"placement"`
	Kind      int64      `v:"kind"`
	Time      state.Time `v:"time"`
	Day       string     `v:"day"` // at its location, or without one in the default zone
}

// CampaignCounted ("campaign.counted", → campaign) adds to the sums of a placement and day. A correction is negative.
type CampaignCounted struct {
	Placement   Placement     `v:"placement"`
	Day         string        `v:"day"`
	Currency    string        `v:"currency"`
	Impressions int64         `v:"impressions"`
	Clicks      int64         `v:"clicks"`
	Orders      int64         `v:"orders"`
	Shortened   int64         `v:"shortened"` // shares of sales whose paths had lost touches
	Cost        state.Decimal `v:"cost"`
	Revenue     state.Decimal `v:"revenue"`
}

// CampaignKey is the key of a campaign's sums. A name may be too long for one.
func CampaignKey(campaign string) string { return operators.RowNumber(HashContent(nil, campaign)) }

// CampaignOwner is a row of the broadcast table of campaigns whose record names one brand, or whose name could be taken for a brand's.
type CampaignOwner struct {
	Brand string `v:"brand"`
}

// Owner returns the brand whose campaign it is, or "" for one of the retailer.
func (e *Campaign) Owner() string {
	if len(e.Brands) == 1 {
		return e.Brands[0]
	}
	return ""
}

// SecondBrandMark joins two prefixes in the source of a click on the campaigns of two brands, as in "a:+b:web".
// Without it, the retailer's "urn:mall:web" would name the brand mall.
const SecondBrandMark = "+"

// FindCampaignOwner returns the brand whose campaign an event names. Without a record, that is the brand whose prefix
// both the name and the event's source have: a name alone may have a colon by chance.
func FindCampaignOwner(c operators.Context, owners operators.Broadcast[CampaignOwner], campaign string) string {
	if owner := owners.Get(c, CampaignKey(campaign)); owner != nil {
		return owner.Brand
	}
	// A brand that writes another's prefix into its source gains nothing, since every campaign that it names gets its own.
	prefix, source := tenant.FindPrefix(campaign), c.Cause().Source
	first := tenant.FindPrefix(source)
	rest, hasSecond := strings.CutPrefix(source[len(first):], SecondBrandMark)
	if prefix == first || hasSecond && prefix == tenant.FindPrefix(rest) {
		return strings.TrimSuffix(prefix, tenant.Separator)
	}
	return ""
}

// BrandAmount is what the buyer keeps of one brand's goods in a sale, at what was paid for them.
type BrandAmount struct {
	Brand  string        `v:"brand"`
	Amount state.Decimal `v:"amount"`
}

// PathRequest is the part of a [SaleInquiry] by which a home has the ledger collect a sale's campaign touches.
type PathRequest struct {
	Number      int64      `v:"number"`      // the higher wins
	From        state.Time `v:"from"`        // where the sale's window begins
	Until       state.Time `v:"until"`       // the time of the sale
	Identifiers []string   `v:"identifiers"` // the keys of the buyer's that have any; the ledger does not keep them
	Brand       string     `v:"brand"`       // if it is set, nothing has changed for the other brands
}

// EarlierSale is a sale that its buyer's journey has no room for, and whose campaigns may still change.
type EarlierSale struct {
	Sale string     `v:"sale"`
	From state.Time `v:"from"` // where its window begins
	Time state.Time `v:"time"`
}

// EarlierSalesChanged is the part of a [CustomerRequest] by which a home gives an identifier's paths one more sale, or
// else says that the touches of those that they have may have changed.
type EarlierSalesChanged struct {
	Number int64        `v:"number"` // it rises with each, since those of two homes may overtake each other
	Added  *EarlierSale `v:"added"`
	From   state.Time   `v:"from"`  // nothing has changed for the sales before
	Brand  string       `v:"brand"` // see [PathRequest]
}

// EarlierSalesDue is the part of a [CustomerRequest] by which paths ask the home for a [PathRequest] for each of some sales.
type EarlierSalesDue struct {
	Sales []EarlierSale `v:"sales"`
	Brand string        `v:"brand"` // see [PathRequest]
}

// TrimToLevel lets campaigns be described during an upgrade, without the coupon value that earlier releases ignored.
func (e *Campaign) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	if level < feature.CouponValues {
		trimmed.DiscountPercent, trimmed.DiscountAmount, trimmed.Currency = 0, 0, ""
	}
	return &trimmed
}
