package backtest

import (
	"cmp"

	"anabranch.dev/state"
)

// Progress says how far a backtest has come.
type Progress struct {
	Activity string     // such as "warming up"
	Time     state.Time // the log time that was reached, or 0
	Fraction float64    // from 0 to 1; it never falls
}

var activities = [...]string{phaseLeadIn: "replaying up to the start", phaseWarmUp: "warming up", phasePeriod: "comparing"}

// gauge estimates the share that is done. Entries are the better measure of work, but only a log's last index is known
// beforehand. So a period that ends earlier is measured by time.
type gauge struct {
	indexes     []uint64 // by group, the last that was read
	read, total uint64   // entries
	first, to   state.Time
	fraction    float64
}

func (g *gauge) countEntry(group int, index uint64, now state.Time) {
	g.read += index - g.indexes[group]
	g.indexes[group] = index
	g.first = cmp.Or(g.first, now)
	if g.total > 0 {
		g.fraction = max(g.fraction, float64(g.read)/float64(g.total))
	}
	if g.to > g.first {
		g.fraction = max(g.fraction, float64(now-g.first)/float64(g.to-g.first))
	}
	g.fraction = min(g.fraction, 1)
}
