package sim

import (
	"slices"

	"anabranch.dev/state"
)

// Outage is a period, counted from the start of a run, in which all nodes are down while input goes on.
// No fault comes before it, and the clocks agree. With a length of 0 the run has no faults at all.
type Outage struct{ After, Lasts state.Time }

// withOutage leaves out the faults that change the input or when it counts as having come, and
// those that run on a schedule of their own.
func (c Config) withOutage() Config {
	if c.Outage != nil {
		c.Calm, c.Without = true, slices.Concat(c.Without, []string{Clocks, Moves, Upgrades, Twins, ProgressLosses})
	}
	return c
}

// hasFaults reports whether faults may be injected now.
func (w *world) hasFaults() bool {
	o := w.cfg.Outage
	return w.healed == 0 && w.now >= epoch+w.cfg.Warmup && (o == nil || o.Lasts > 0 && w.now >= epoch+o.After+o.Lasts)
}

// isDown reports whether the outage is under way.
func (w *world) isDown() bool {
	o := w.cfg.Outage
	return o != nil && w.now >= epoch+o.After && w.now < epoch+o.After+o.Lasts
}

func (w *world) scheduleOutage() {
	o := w.cfg.Outage
	if o == nil || o.Lasts == 0 {
		return
	}
	w.runAfter(o.After, func() {
		w.countPath("cluster down")
		for node := range w.cfg.Replicas {
			w.crashNode(node)
		}
	})
	w.runAfter(o.After+o.Lasts, func() {
		for _, g := range w.groups {
			for _, r := range g.replicas {
				w.runAfter(w.randomTime(0, state.Second), r.restart)
			}
		}
	})
}
