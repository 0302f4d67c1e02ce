package inventory

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
)

// ReviewPorts connect an SKU with its periodic review in package proposal.
//
// Sales are not counted, since that would cost every order a row. All other movements are, and
// what was supplied and is no longer there has been sold.
type ReviewPorts struct {
	PositionsAsked operators.In[event.PositionsRequested]
	AlertRaised    operators.In[event.StockAlert]

	Positions operators.Out[event.PositionsReported] // key SKU
	Requested operators.Out[event.ReviewRequested]   // key SKU
	Demand    operators.Out[event.DemandObserved]    // key origin

	legacySupplies operators.Table[Supply] // as shelves; written below [shelfSupplyLevel]
}

// Supply is the sum of a shelf's changes other than sales and returns, since [ReviewLevel].
type Supply struct {
	Units int64 `v:"units"`
}

// ReviewLevel is the feature level from which supply is metered.
const ReviewLevel = 5

// shelfSupplyLevel is the feature level from which the meter is in the shelf's row.
const shelfSupplyLevel = 6

func (o *Operator) declareReview(d *operators.Declaration) {
	r := &o.Review
	r.legacySupplies = operators.Keeps[Supply](d, "supplies", operators.MaxRows(MaxShelves))
	r.Positions = operators.Emits[event.PositionsReported](d, "positions.reported")
	r.Requested = operators.Emits[event.ReviewRequested](d, "review.requested")
	r.Demand = operators.Emits[event.DemandObserved](d, "demand.unmet")
	r.PositionsAsked = operators.OnRequest(d, "positions.requested", o.reportPositions, r.Positions, refusePositions)
	r.AlertRaised = operators.On(d, "review.alerted", o.relayAlert)
}

// suppliedUnits is what a call has changed apart from sales.
func (sh *shelf) suppliedUnits() int64 { return sh.row.OnHand - sh.before.OnHand + sh.sold }

func (tx *txn) meterSupply(sh *shelf) {
	switch units := sh.suppliedUnits(); {
	case units == 0:
	case tx.c.Level() >= shelfSupplyLevel:
		sh.row.Supplied += units
	case tx.c.Level() >= ReviewLevel:
		s, _ := tx.o.Review.legacySupplies.Get(tx.c, sh.at.Key())
		tx.o.Review.legacySupplies.Set(tx.c, sh.at.Key(), Supply{Units: s.Units + units})
	}
}

// requestReview asks for a review after supply, and when a place's last unit goes or returns.
func (tx *txn) requestReview() {
	due := false
	for _, sh := range tx.shelves {
		due = due || sh.suppliedUnits() != 0 || sh.row.Withheld != sh.before.Withheld || (sh.row.Promised == 0) != (sh.atp == 0)
	}
	if due && tx.c.Level() >= ReviewLevel {
		tx.o.Review.Requested.Emit(tx.c, tx.c.Key(), &event.ReviewRequested{})
	}
}

func (o *Operator) reportPositions(c operators.Context, _ *event.PositionsRequested) error {
	tx, hasLegacy := o.beginRead(c), o.Review.legacySupplies.Count(c) > 0
	shelves := tx.listShelves()
	places := make([]event.StockPosition, len(shelves))
	for i, s := range shelves {
		supplied := s.Supplied
		if hasLegacy {
			legacy, _ := o.Review.legacySupplies.Get(c, s.place().Key())
			supplied += legacy.Units
		}
		places[i] = event.StockPosition{Location: s.Location, Pool: s.Pool, Free: max(0, tx.rules.decidedATP(s)),
			InTransit: s.InTransit, Supplied: supplied + s.InTransit, Sold: supplied - s.OnHand + s.Marks.Reserved - s.Marks.Undecided}
	}
	o.Review.Positions.Emit(c, c.Key(), &event.PositionsReported{Places: places})
	return nil
}

func refusePositions(e *event.PositionsRequested, code string) (key string, answer *event.PositionsReported) {
	return e.SKU, &event.PositionsReported{Fault: code}
}

// relayAlert sends a review's alert, so that all alerts of a place are numbered in one sequence.
func (o *Operator) relayAlert(c operators.Context, e *event.StockAlert) error {
	o.beginRead(c).emitAlert(hold.Place{Location: e.Location, Pool: e.Pool}, new(*e))
	return nil
}

// reportUnmet passes unmet demand on to the location's catchment.
func (tx *txn) reportUnmet(location string, units int64) {
	if tx.c.Level() >= ReviewLevel {
		e := &event.DemandObserved{Location: location, Items: []event.ItemDemand{{SKU: tx.c.Key(), Asked: units}}}
		tx.o.Review.Demand.Emit(tx.c, e.Origin(), e)
	}
}

// reviewProduct asks for a review after a change of price, or of a product that has stock.
func (o *Operator) reviewProduct(c operators.Context, e *event.ProductDescribed) {
	if c.Level() >= ReviewLevel && !e.Resent && (e.Repriced || o.shelves.Count(c) > 0) {
		o.Review.Requested.Emit(c, c.Key(), &event.ReviewRequested{Urgent: e.Repriced})
	}
}
