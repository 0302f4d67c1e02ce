package proposal

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Operator reviews one SKU, its key.
type Operator struct {
	Requested operators.In[event.ReviewRequested]
	Positions operators.In[event.PositionsReported]
	Demanded  operators.In[event.DemandObserved] // its location is the store

	AskPositions operators.Out[event.PositionsRequested]
	Alert        operators.Out[event.StockAlert]
	Transfer     operators.Out[event.TransferSuggested]
	Price        operators.Out[event.PriceSuggested]
	Assortment   operators.Out[event.AssortmentSuggested] // to the store's [Catchment]

	Locations operators.Broadcast[event.Location]
	Districts operators.Broadcast[event.District]
	Products  operators.Broadcast[event.Product]
	Prices    operators.Broadcast[event.Price]
	Campaigns operators.Broadcast[event.Campaign]
	Policies  operators.Broadcast[event.Policy]

	heads       operators.Table[Head]      // one row
	fewPlaces   operators.Table[FewPlaces] // one row
	places      operators.Table[Place]     // the others, by location and pool
	demands     operators.Table[Demand]    // by store
	reviewTimer operators.Timer
}

// Head holds an SKU's schedule and the conditions that concern all its places.
type Head struct {
	Reviewed state.Time  `v:"reviewed"`
	Due      state.Time  `v:"due"`   // 0: not before it is requested
	Pause    state.Time  `v:"pause"` // current backoff
	Diverged bool        `v:"diverged"`
	Repriced []Repricing `v:"repriced"`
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
}

// settleTime lets broadcasts arrive, and the prices of several channels follow each other.
const settleTime = state.Minute

// Declare implements [operators.Operator].
func (o *Operator) Declare(d *operators.Declaration) {
	o.heads = operators.Keeps[Head](d, "heads", operators.Main())
	o.places = operators.Keeps[Place](d, "places", operators.MaxRows(inventory.MaxShelves))
	o.fewPlaces = operators.Keeps[FewPlaces](d, "few_places", operators.MaxRows(1))
	o.demands = operators.Keeps[Demand](d, "demands", operators.Lifetime(demandDays*state.Day))
	o.AskPositions = operators.Emits[event.PositionsRequested](d, "positions.requested")
	o.Alert = operators.Emits[event.StockAlert](d, "review.alerted")
	o.Transfer = operators.Emits[event.TransferSuggested](d, "transfer.suggested")
	o.Price = operators.Emits[event.PriceSuggested](d, "price.suggested")
	o.Assortment = operators.Emits[event.AssortmentSuggested](d, "assortment.reviewed")
	o.Requested = operators.On(d, "review.requested", o.advanceReview)
	o.Positions = operators.On(d, "positions.reported", o.reviewPositions)
	o.Demanded = operators.On(d, "demand.assigned", o.recordDemand)
	o.Locations = operators.Reads[event.Location](d, "locations")
	o.Districts = operators.Reads[event.District](d, "districts")
	o.Products = operators.Reads[event.Product](d, "products")
	o.Prices = operators.Reads[event.Price](d, "prices")
	o.Campaigns = operators.Reads[event.Campaign](d, "campaigns")
	o.Policies = operators.Reads[event.Policy](d, "policies")
	o.reviewTimer = operators.OnTimer(d, "review", operators.LogClock, o.startReview)
}

func readPolicy(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.ProposalsPolicy {
	return &policy.Stock(r, policies).Stock.Proposals
}

// advanceReview brings the next review forward. An SKU's first is at once, to read its meters.
func (o *Operator) advanceReview(c operators.Context, e *event.ReviewRequested) error {
	if c.Level() < inventory.ReviewLevel { // another group was raised first
		return nil
	}
	head, known := o.heads.Get(c, "")
	if !known {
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
	if due < head.Due || head.Due < now {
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
	if a := operators.Ask[event.PositionsReported](c, o.AskPositions, c.Key(), &event.PositionsRequested{SKU: c.Key()}); a != nil {
		return o.reviewPositions(c, a)
	}
	return nil
}

func (o *Operator) postponeReview(c operators.Context) {
	head, _ := o.heads.Get(c, "")
	o.scheduleReview(c, head, c.LogTime()+readPolicy(c, o.Policies).MaxPause)
}

func (o *Operator) reviewPositions(c operators.Context, e *event.PositionsReported) error {
	if e.Fault != "" { // the request is a dead letter
		o.postponeReview(c)
		return nil
	}
	tx := o.beginTxn(c, e.Places)
	tx.reviewShortages()
	tx.reviewSlowSellers()
	tx.reviewPrices()
	tx.reviewAssortment()
	tx.commitChanges()
	return nil
}

// readScale is the quantity of one whole unit of the SKU.
func (o *Operator) readScale(r operators.Reader) int64 {
	if p := o.Products.Get(r, r.Key()); p != nil {
		return event.Scale(p.Decimals)
	}
	return 1
}
