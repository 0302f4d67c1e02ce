package inventory

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// reportPositions tells the periodic review in package proposal what each shelf has, was supplied and has sold.
// If the shelves are many, it tells one step of them.
func (o *Operator) reportPositions(c operators.Context, e *event.PositionsRequested) error {
	tx, a := o.beginRead(c), &event.PositionsReported{From: e.From}
	var shelves []*Shelf
	if e.InSteps && o.shelves.listFew(c) == nil {
		shelves, a.Next = tx.listStep(e.From)
	} else {
		shelves = tx.listShelves()
	}
	a.Places = tx.describePositions(shelves)
	if a.From == "" && a.Next == "" {
		a.Ordered = tx.arrivals.listOrdered()
	} else {
		a.Ordered = tx.arrivals.listOrderedAt(shelves)
	}
	o.Positions.Emit(c, c.Key(), a)
	return nil
}

func (tx *txn) describePositions(shelves []*Shelf) []event.StockPosition {
	places, hasLegacy := make([]event.StockPosition, len(shelves)), tx.o.legacySupplies.HasRows(tx.c)
	for i, s := range shelves {
		supplied := s.Supplied
		if hasLegacy {
			legacy, _ := tx.o.legacySupplies.Get(tx.c, s.place().Key())
			supplied += legacy.Units
		}
		places[i] = event.StockPosition{Location: s.Location, Pool: s.Pool, Free: max(0, tx.rules.decidedATP(s)),
			InTransit: s.InTransit, Supplied: supplied + s.InTransit, Sold: supplied - s.OnHand + s.Marks.Reserved - s.Marks.Undecided, Demands: s.Demands}
	}
	return places
}

// listOrderedAt returns the goods that are on order for the locations of some shelves.
func (ar *arrivalReader) listOrderedAt(shelves []*Shelf) []event.Inbound {
	var locations []string
	for pools := range splitByLocation(shelves) {
		locations = append(locations, pools[0].Location)
	}
	if ar.indexer.readIndexState() == indexMissing {
		ar.indexer.beginIndex()
	}
	coming, isCut := ar.listInboundAt(locations, ar.findReviewedStart(), ownArrivals, maxReviewedArrivals)
	if isCut {
		operators.CountForgotten(ar.c, "reviewed_arrivals", 1)
	}
	return slices.DeleteFunc(coming, func(in event.Inbound) bool { return in.SupplierOrder == "" })
}

func refusePositions(e *event.PositionsRequested, code string) (key string, answer *event.PositionsReported) {
	return e.SKU, &event.PositionsReported{Fault: code}
}
