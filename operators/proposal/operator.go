package proposal

import (
	"cmp"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/worklist"
	"anabranch.dev/state"
)

// Operator reviews one SKU, its key.
type Operator struct {
	Requested operators.In[event.ReviewRequested]   `name:"review.requested" call:"advanceReview"`
	Positions operators.In[event.PositionsReported] `name:"positions.reported" call:"reviewPositions"`
	Demanded  operators.In[event.DemandObserved]    `name:"demand.assigned" call:"recordDemand"` // its location is the store

	AskPositions operators.Out[event.PositionsRequested]  `name:"positions.requested"`
	Alert        operators.Out[event.StockAlert]          `name:"review.alerted"`
	Transfer     operators.Out[event.TransferSuggested]   `name:"transfer.suggested" topic:"alerts"`
	Price        operators.Out[event.PriceSuggested]      `name:"price.suggested" topic:"alerts"`
	Assortment   operators.Out[event.AssortmentSuggested] `name:"assortment.reviewed"`                           // to the store's [Catchment]
	Report       operators.Out[Pace]                      `name:"pace.reported" since:"feature.DemandPosterior"` // to [Categories]

	PastDemand operators.In[event.DemandImported] `name:"demand.imported" call:"recordPastDemand" since:"feature.Imports"`
	pastSales  operators.Table[PastSales]         `name:"past_sales" rows:"maxPlaces"` // by location

	ReportOutcome operators.Out[Outcome]         `name:"outcome.reported" since:"feature.ShopTrend"` // to the [Shop]
	ShopTrend     operators.Broadcast[ShopTrend] `name:"shop_trend"`

	Worklists worklist.Reporter `opts:"part"`

	Locations     operators.Broadcast[event.Location]     `name:"locations"`
	Deletions     operators.Broadcast[reference.Deletion] `name:"deleted_locations"`
	Districts     operators.Broadcast[event.District]     `name:"districts"`
	Products      operators.Broadcast[event.Product]      `name:"products"`
	Prices        operators.Broadcast[event.Price]        `name:"prices"`
	ExchangeRates operators.Broadcast[event.ExchangeRate] `name:"exchange_rates"`
	Campaigns     operators.Broadcast[event.Campaign]     `name:"campaigns"`
	Policies      operators.Broadcast[event.Policy]       `name:"policies"`
	Priors        operators.Broadcast[Pace]               `name:"category_paces"`

	heads       operators.Table[Head]      `name:"heads" opts:"main"` // one row
	fewPlaces   operators.Table[FewPlaces] `name:"few_places" rows:"1"`
	places      operators.Table[Place]     `name:"places" rows:"maxPlaces" opts:"piecemeal"` // the others, by location and pool
	demands     operators.Table[Demand]    `name:"demands" lifetime:"demandDays*state.Day"`  // by store
	reviewTimer operators.Timer            `name:"review" call:"startReview"`

	// For an SKU with many places.
	reviews   operators.Table[Review]    `name:"reviews" rows:"1"`
	earmarked operators.Table[Earmarked] `name:"earmarked" rows:"maxPlaces"` // as places
	steps     operators.Steps            `name:"review_step" call:"continueReview"`
}

// maxPlaces is as many as the stock of an SKU can have.
//
// No limit: the inventory has refused further places.
const maxPlaces = inventory.MaxShelves

// Head holds an SKU's schedule and the conditions that concern all its places.
type Head struct {
	Reviewed state.Time  `v:"reviewed"`
	Due      state.Time  `v:"due"`   // 0: not before it is requested
	Pause    state.Time  `v:"pause"` // current backoff
	Diverged bool        `v:"diverged"`
	Repriced []Repricing `v:"repriced"`

	Reported state.Time `v:"reported" since:"feature.DemandPosterior" rare:"true"` // when its category was last told its pace
	Listed   bool       `v:"listed" since:"feature.Worklists" rare:"true"`         // some of its proposals may be on a worklist

	QuietUntil state.Time `v:"quiet_until" since:"feature.Imports" rare:"true"` // see imported.go
	HasPast    bool       `v:"has_past" since:"feature.Imports" rare:"true"`    // it has [PastSales]

	Trend *Trend `v:"trend" since:"feature.ShopTrend" rare:"true"`

	DemandSize state.Decimal `v:"demand_size" since:"feature.RisingDemand" rare:"true"` // see [txn.noteDemandSize]
}

// Place is what reviews know of a location and pool. It is not written while only time passes.
type Place struct {
	Stock    event.StockPosition `v:"stock"`
	At       state.Time          `v:"at"` // up to which time is counted
	Usual    Pace                `v:"usual"`
	Campaign string              `v:"campaign"`
	Promoted Pace                `v:"promoted"` // during the campaign
	Stocked  state.Time          `v:"stocked"`  // time with free stock
	Unsold   state.Time          `v:"unsold"`   // the same, since the last sale
	Shortage *Shortage           `v:"shortage"`
	Slow     bool                `v:"slow"`
	Delisted bool                `v:"delisted"` // removal was suggested

	OnOrder int64 `v:"on_order" since:"feature.PlaceSearch" rare:"true"` // for the later passes of a [Review]; see countOrdered

	// The part of Usual up to the review that found the first sale; see measureOutcome.
	OpeningSpan    state.Time    `v:"opening_span" since:"feature.ShopTrend" rare:"true"`
	OpeningDemands state.Decimal `v:"opening_demands" since:"feature.ShopTrend" rare:"true"`

	UncountedDemands state.Decimal `v:"uncounted_demands" since:"feature.ShopTrend" rare:"true"` // for the trend; see dampRush
}

// settleTime lets broadcasts arrive, and the prices of several channels follow each other.
const settleTime = state.Minute

func readPolicy(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.ProposalsPolicy {
	return &policy.Stock(r, policies).Stock.Proposals
}

// advanceReview brings the next review forward. An SKU's first is at once, to read its meters.
func (o *Operator) advanceReview(c operators.Context, e *event.ReviewRequested) error {
	if c.Level() < feature.Proposals { // another group was raised first
		return nil
	}
	head, known := o.heads.Get(c, "")
	if head.QuietUntil != 0 && !operators.IsImport(c) {
		head.QuietUntil = 0
		o.heads.Set(c, "", head)
	}
	switch {
	case head.QuietUntil != 0 && head.Due != 0:
		return nil
	case !known && operators.IsImport(c):
		o.beginQuietly(c)
		return nil
	case !known:
		if err := o.startReview(c, ""); err != nil {
			return err
		}
		head, _ = o.heads.Get(c, "")
	}
	now, pause := c.LogTime(), readPolicy(c, o.Policies).MinPause
	due := now + min(settleTime, pause)
	if !e.Urgent {
		due = max(due, min(cmp.Or(head.Reviewed, now), now)+pause)
	}
	if due < head.Due || head.Due < now || head.Due == now && o.isReviewing(c) {
		o.scheduleReview(c, head, due)
	}
	return nil
}

func (o *Operator) scheduleReview(c operators.Context, head Head, due state.Time) {
	head.Due = due
	o.heads.Set(c, "", head)
	if due != 0 {
		o.reviewTimer.Set(c, "", due)
	}
}

func (o *Operator) startReview(c operators.Context, _ string) error {
	if !readPolicy(c, o.Policies).Enabled {
		o.postponeReview(c)
		return nil
	}
	o.dropReview(c) // one that has not ended by now has failed, or lost its question in a recovery
	return o.askPositions(c, "")
}

func (o *Operator) isReviewing(c operators.Context) bool {
	return c.Level() >= feature.PlaceSearch && o.reviews.Stored(c, "") != nil
}

func (o *Operator) dropReview(c operators.Context) {
	if o.isReviewing(c) {
		o.reviews.Delete(c, "")
	}
}

// needsSteps reports whether an answer belongs to a review in steps, or begins one.
func (o *Operator) needsSteps(c operators.Context, e *event.PositionsReported) bool {
	return e.From != "" || e.Next != "" || o.isReviewing(c) ||
		c.Level() >= feature.PlaceSearch && len(o.demands.FirstKeys(c, "", stepPlaces+1)) > stepPlaces
}

func (o *Operator) askPositions(c operators.Context, from string) error {
	question := &event.PositionsRequested{SKU: c.Key(), InSteps: c.Level() >= feature.PlaceSearch, From: from}
	if a := operators.Ask[event.PositionsReported](c, o.AskPositions, c.Key(), question); a != nil {
		return o.reviewPositions(c, a)
	}
	return nil
}

func (o *Operator) postponeReview(c operators.Context) {
	o.dropReview(c)
	head, _ := o.heads.Get(c, "")
	o.scheduleReview(c, head, c.LogTime()+readPolicy(c, o.Policies).MaxPause)
}

func (o *Operator) reviewPositions(c operators.Context, e *event.PositionsReported) error {
	if e.Fault != "" { // the request is a dead letter
		o.postponeReview(c)
		return nil
	}
	if o.needsSteps(c, e) {
		o.countPositions(c, e)
		return nil
	}
	tx := o.beginTxn(c, c.LogTime())
	tx.loadAllPlaces(e.Places)
	if tx.head.QuietUntil != 0 {
		tx.updateQuiet()
	}
	if tx.head.QuietUntil != 0 {
		tx.commitChanges()
		return nil
	}
	tx.countOrdered(e.Ordered)
	tx.addToSums()
	tx.reviewShortages()
	tx.reviewSlowSellers()
	tx.reviewPrices()
	tx.stores = o.demands.Keys(c, "")
	tx.reviewDemands()
	tx.reviewRemovals()
	tx.reportProposals()
	tx.commitChanges()
	return nil
}

var unknownProduct = &event.Product{}

// readProduct returns the SKU's product, or an empty product if the reference data has none.
func (o *Operator) readProduct(r operators.Reader) *event.Product {
	return cmp.Or(o.Products.Get(r, r.Key()), unknownProduct)
}

// readScale is the quantity of one whole unit of the SKU.
func (o *Operator) readScale(r operators.Reader) int64 { return event.Scale(o.readProduct(r).Decimals) }
