package hold

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/state"
)

// The price of a place's capacity rises with the parcels that it has taken, and outweighs hundreds of kilometres. An order
// that knew nothing of them would have to ask most places of a chain. So each numbered place reports its count to
// one key for the day, which an order reads at once.
//
// A count leaves out undecided holds, and a place reports none before it has a number. So it may be too low, which costs
// an order only a question. It is too high only while the report of a release is on its way.

// loadsKept is how long the counts of a day live. A parcel may be planned a month ahead.
const loadsKept = 35 * state.Day

// LoadsKey returns the key of the loads of all places, on the day of a [CapacityKey]. It is that key without a location.
func LoadsKey(capacity string) string { return capacity[len(capacity)-len("/"+dateLayout):] }

// IsLoadsKey reports whether a key is a [LoadsKey].
func IsLoadsKey(key string) bool { return len(key) == len("/"+dateLayout) && key[0] == '/' }

// countTaken returns the parcels that are sent, or promised for good.
func (d *CapacityDay) countTaken() int64 { return d.Sent + d.Marks.Reserved - d.Marks.Undecided }

func (o *Capacity) reportLoad(c operators.Context, location string, before, now *CapacityDay) {
	if now.countTaken() == before.countTaken() || c.Level() < feature.PlaceSearch {
		return
	}
	if place := o.Numbers.Get(c, location); place != nil {
		o.CountParcels.Emit(c, LoadsKey(c.Key()), &event.ParcelsCounted{Place: place.Number, Parcels: now.countTaken()})
	}
}

func (o *Capacity) recordLoad(c operators.Context, e *event.ParcelsCounted) error {
	page, isKept := placeset.FindLoadPage(int(e.Place))
	if !isKept {
		operators.CountForgotten(c, "place_loads", 1)
		return nil
	}
	row := operators.RowNumber(uint64(page))
	loads, _ := o.loads.Get(c, row)
	loads.Page = int64(page)
	loads.SetParcels(int(e.Place), e.Parcels)
	o.loads.Set(c, row, loads)
	return nil
}

func (o *Capacity) answerLoads(r operators.Reader, e *event.AvailabilityRequested) *event.AvailabilityAnswered {
	var loads placeset.Loads
	o.loads.Each(r, "", func(_ string, page *placeset.LoadPage) { loads = loads.WithPage(page) })
	return &event.AvailabilityAnswered{Order: e.Order, Attempt: e.Attempt, Round: e.Round, Resource: r.Key(), Loads: loads}
}
