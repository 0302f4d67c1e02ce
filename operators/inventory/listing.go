package inventory

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Listing says how far an SKU has entered itself in its locations' indexes. Shelves stored before
// feature.ShelfObservations are entered in one pass, later ones as they appear.
type Listing struct {
	Begun  bool `v:"begun"`
	Tagged bool `v:"tagged"` // a tag of the SKU was seen somewhere
}

// maxListed bounds the shelves that one call enters.
//
// Limit (stores): Inventory positions per SKU added to their locations' item lists in one step.
// Beyond (steps): A timer adds the rest.
const maxListed = 256

func (o *Operator) listOnRequest(c operators.Context, _ *event.IndexRequested) error {
	if !o.shelves.HasRows(c) {
		return nil
	}
	return o.beginListing(c)
}

func (o *Operator) beginListing(c operators.Context) error {
	l, _ := o.listing.Get(c, "")
	if l.Begun {
		return nil
	}
	l.Begun = true
	o.listing.Set(c, "", l)
	first, err := o.continueListing(c, "")
	o.listingSteps.Continue(c, first)
	return err
}

func (o *Operator) continueListing(c operators.Context, from string) (operators.Progress, error) {
	listed, next := 0, ""
	o.shelves.ScanFrom(c, "", from, func(row string, s *Shelf) bool {
		if listed++; listed > o.listingSteps.Bound {
			next = row
			return false
		}
		o.listAt(c, s.Location)
		return true
	})
	return operators.MoreFrom(next), nil
}

// listAt enters the SKU in a location's index, where an observed one already is. Stock events take
// names that can't be keys; such a location has no index.
func (o *Operator) listAt(c operators.Context, location string) {
	if event.CheckName("location", location) == nil && o.observations.Stored(c, location) == nil {
		o.Listed.Emit(c, location, &event.ShelfItem{SKU: c.Key()})
	}
}

func (v *comparison) markTagged() {
	o, c := v.tx.o, v.tx.c
	if l, _ := o.listing.Get(c, ""); !l.Tagged {
		l.Tagged = true
		o.listing.Set(c, "", l)
	}
}
