package consequence

import (
	"slices"

	"anabranch.dev/state"
)

// delays learns from history how long it takes from a decision until its goods leave.
type delays struct {
	latest [1000]state.Time // a ring
	count  int

	median   state.Time
	medianOf int // the count at which it was taken
}

const assumedDelay = state.Day

// findDelays keeps pickups apart, because those wait for their customer.
func (r *Rules) findDelays(v view) *delays {
	if v.head.ReadExtras().Pickup != nil {
		return &r.collecting
	}
	return &r.shipping
}

func (d *delays) addDelay(delay state.Time) {
	d.latest[d.count%len(d.latest)] = max(0, delay)
	d.count++
	// Sorting for each shipment would cost more than the shipment. Sorting on demand would make one trial depend on the others.
	if kept := min(d.count, len(d.latest)); d.count-d.medianOf > kept/4 {
		sorted := d.latest
		slices.Sort(sorted[:kept])
		d.median, d.medianOf = sorted[kept/2], d.count
	}
}

func (d *delays) findUsual() state.Time {
	if d.count == 0 {
		return assumedDelay
	}
	return d.median
}
