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

	supplies operators.Table[Supply] // as shelves
}

// Supply is the sum of a shelf's changes other than sales and returns, since [ReviewLevel].
type Supply struct {
	Units int64 `v:"units"`
}

// ReviewLevel is the feature level from which supply is metered.
const ReviewLevel = 5

func (o *Operator) declareReview(d *operators.Declaration) {
	r := &o.Review
	r.supplies = operators.Keeps[Supply](d, "supplies", operators.MaxRows(MaxShelves))
	r.Positions = operators.Emits[event.PositionsReported](d, "positions.reported")
	r.Requested = operators.Emits[event.ReviewRequested](d, "review.requested")
	r.Demand = operators.Emits[event.DemandObserved](d, "demand.unmet")
	r.PositionsAsked = operators.OnRequest(d, "positions.requested", o.reportPositions, r.Positions, refusePositions)
	r.AlertRaised = operators.On(d, "review.alerted", o.relayAlert)
}

// recordSupply meters what a call has changed apart from sales. That, and a place's last unit, ask
// for a review.
func (tx *txn) recordSupply() {
	if tx.c.Level() < ReviewLevel {
		return
	}
	due := false
	for _, sh := range tx.shelves {
		if units := sh.row.OnHand - sh.before.OnHand + sh.sold; units != 0 {
			s, _ := tx.o.Review.supplies.Get(tx.c, sh.at.Key())
			tx.o.Review.supplies.Set(tx.c, sh.at.Key(), Supply{Units: s.Units + units})
			due = true
		}
		due = due || sh.row.Withheld != sh.before.Withheld || (sh.row.Promised == 0) != (sh.atp == 0)
	}
	if due {
		tx.o.Review.Requested.Emit(tx.c, tx.c.Key(), &event.ReviewRequested{})
	}
}

func (o *Operator) reportPositions(c operators.Context, _ *event.PositionsRequested) error {
	rules, places := o.loadRules(c), make([]event.StockPosition, 0, o.shelves.Count(c))
	o.shelves.Scan(c, "", func(key string, s *Shelf) bool {
		supply, _ := o.Review.supplies.Get(c, key)
		places = append(places, event.StockPosition{Location: s.Location, Pool: s.Pool, Free: max(0, rules.decidedATP(s)),
			InTransit: s.InTransit, Supplied: supply.Units + s.InTransit,
			Sold: supply.Units - s.OnHand + s.Marks.Reserved - s.Marks.Undecided})
		return true
	})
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
