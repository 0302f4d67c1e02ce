package backorder

// An SKU knows nothing of the parcels that a location has left. Only an order learns that, and tells it. So an offer of
// a limited location first probes: it wakes one line, and waits for its report.

// FullDay says that an order has found the capacity of a location and day used up.
type FullDay struct {
	Supplies uint64 `v:"supplies"` // of the [Backlog] when it looked
}

// noteFullDays stores the capacities that an order has found used up, no earlier than at some count of supplies.
func (w *Waker) noteFullDays(keys []string, supplies uint64) {
	for _, key := range keys {
		if known := w.fullDays.Stored(w.c, key); known == nil || known.Supplies < supplies {
			w.fullDays.Set(w.c, key, FullDay{Supplies: supplies})
		}
	}
}

// capacity is what is known of a location's parcels.
type capacity struct {
	isLimited bool
	isAnyFull bool // a day of some location is, be it another
	fullDays  []string
}

// watchCapacity returns what orders have found of a location since some count of supplies. If that is a full day, it has
// the shelves reviewed as soon as there is a new one. Otherwise new orders would take its parcels, day after day.
func (w *Waker) watchCapacity(location string, since uint64) capacity {
	known := capacity{isAnyFull: w.fullDays.HasRows(w.c)}
	l := w.Screen.Network.Locations.Get(w.c, location)
	if l == nil || l.DailyCapacity == 0 {
		return known
	}
	known.isLimited = true
	w.fullDays.Scan(w.c, location+"/", func(key string, day *FullDay) bool {
		if day.Supplies >= since {
			known.fullDays = append(known.fullDays, key)
		}
		return true
	})
	if len(known.fullDays) > 0 {
		w.scheduleReview(w.Screen.FindNewParcelDay(l, w.c.LogTime()))
	}
	return known
}

// weighWake returns how many of a step's wakes one at the location counts for. A rival is the first wake of a shelf in a
// step that has woken lines for another.
func (known *capacity) weighWake(isProbe, isRival bool) int {
	switch {
	case isProbe: // its report may spare other shelves theirs
		return stepWakes
	case known.isAnyFull: // its order may ask every stocked place for several days, and report them all
		return stepWakes
	case isRival: // the orders may all prefer one shelf, and have only a few rounds to give way to each other
		return stepWakes / 2
	}
	return 1
}
