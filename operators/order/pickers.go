package order

import "anabranch.dev/state"

// picker is a location that a report of picking is about.
type picker struct {
	location   string
	newest     int64 // the last attempt that gave it units
	raisedRank int64 // 0 if the report does not raise the rank of its units
}

// pickerList has pickers in the order of the lines.
type pickerList struct {
	list      []picker
	positions map[string]int // of all but the first, so that most orders need no map
}

func (pl *pickerList) find(location string) *picker {
	if len(pl.list) > 0 && pl.list[0].location == location {
		return &pl.list[0]
	}
	if at, isListed := pl.positions[location]; isListed {
		return &pl.list[at]
	}
	return nil
}

func (pl *pickerList) add(p picker) {
	if len(pl.list) == 1 {
		pl.positions = map[string]int{}
	}
	if len(pl.list) > 0 {
		pl.positions[p.location] = len(pl.list)
	}
	pl.list = append(pl.list, p)
}

// listPickers returns a location if it holds reserved units, or with "" all such locations. If the store of a pickup
// may have waited for a source, began is when the store's time began to count.
func (pk *picking) listPickers(location string) (pickers []picker, began state.Time) {
	pk.pickers = pickerList{list: pk.pickers.list[:0]}
	mayHaveWaited := pk.head.ReadExtras().Pickup.MayBeShipped()
	for _, l := range pk.rows.ListLines(nil) {
		for i := range l.Parts {
			part := &l.Parts[i]
			if known := pk.pickers.find(part.Location); known != nil {
				known.newest = max(known.newest, part.DecidedBy())
			} else if location == "" || location == part.Location {
				pk.pickers.add(picker{location: part.Location, newest: part.DecidedBy()})
			}
			if mayHaveWaited {
				began = max(began, part.Since)
			}
		}
	}
	return pk.pickers.list, began
}
