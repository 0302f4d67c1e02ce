package roster

import (
	"slices"
	"time"
)

// minClocks is how many clocks it takes to tell which one is off.
const minClocks = 3

// ClockOffset returns how far this node's clock is ahead of the median of the members that
// answer. ok is false if too few do.
func (p *Peers) ClockOffset() (off time.Duration, ok bool) {
	ahead := []time.Duration{0} // relative to our clock
	id := p.dir.Identity()
	for _, m := range id.Members {
		if v := p.ViewOf(m.ID); m.ID != p.cfg.ID && v.IsFresh() {
			ahead = append(ahead, v.aheadOf(p.cfg.WallClock()))
		}
	}
	if len(ahead) < minClocks {
		return 0, false
	}
	return -median(ahead), true
}

// median sorts list in place.
func median(list []time.Duration) time.Duration {
	slices.Sort(list)
	mid := len(list) / 2
	if len(list)%2 == 1 {
		return list[mid]
	}
	return (list[mid-1] + list[mid]) / 2
}
