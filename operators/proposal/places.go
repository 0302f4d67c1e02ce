package proposal

import (
	"slices"

	"anabranch.dev/operators/event"
)

// This file hides where an SKU's places are stored. A review reads all and changes most, so a few
// share a row. One with a shortage has its own, since its earmarks may be many.
//
// Invariant: a place is in at most one of the two tables.

// FewPlaces is the row that the places of an SKU share.
type FewPlaces struct {
	Places []Place `v:"places"`
}

const (
	fewPlacesLevel  = 6
	maxFewPlaces    = 16
	maxFewNameBytes = 2 << 10 // of the names in one of them
)

func indexPlace(list []Place, at *event.StockPosition) int {
	for i := range list {
		if s := &list[i].Stock; s.Location == at.Location && s.Pool == at.Pool {
			return i
		}
	}
	return -1
}

func (tx *txn) findPlace(key string, at *event.StockPosition) (row Place, known bool) {
	if i := indexPlace(tx.few, at); i >= 0 {
		return tx.few[i], true
	}
	return tx.o.places.Get(tx.c, key)
}

// storePlaces writes the places that have changed.
func (tx *txn) storePlaces() {
	o, c := tx.o, tx.c
	mayShare, few := c.Level() >= fewPlacesLevel && len(tx.places) <= maxFewPlaces, tx.few
	for i, copied := 0, false; i < len(tx.places); i++ {
		p := &tx.places[i]
		if p.row == p.idle {
			continue
		}
		at := indexPlace(few, &p.row.Stock)
		shares := mayShare && p.row.Shortage == nil && len(p.key)+len(p.row.Campaign) <= maxFewNameBytes
		if (shares || at >= 0) && !copied {
			few, copied = append(make([]Place, 0, min(len(tx.places), maxFewPlaces)), few...), true
		}
		switch {
		case shares && at >= 0:
			few[at] = p.row
		case shares:
			few = append(few, p.row)
			o.places.Delete(c, p.key)
		case at >= 0:
			few = slices.Delete(few, at, at+1)
			fallthrough
		default:
			o.places.Set(c, p.key, p.row)
		}
	}
	if !slices.Equal(few, tx.few) {
		o.fewPlaces.Set(c, "", FewPlaces{Places: few})
	}
}
