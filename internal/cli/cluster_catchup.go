package cli

import (
	"fmt"
	"time"
)

// diagnoseCatchUp sums up what the leaders say of a backlog.
func (s *clusterStatus) diagnoseCatchUp(now time.Time) []problem {
	var all *catchUp
	estimated := true
	for i := range s.Nodes {
		for _, g := range s.Nodes[i].Groups {
			c := g.CatchingUp
			if c == nil {
				continue
			}
			if all == nil {
				all = &catchUp{Reached: c.Reached}
			}
			if c.Reached.Before(all.Reached) {
				all.Reached = c.Reached
			}
			all.Records += c.Records
			all.EstimateSeconds = max(all.EstimateSeconds, c.EstimateSeconds)
			all.WaitsForGroups = all.WaitsForGroups || c.WaitsForGroups
			estimated = estimated && (c.EstimateSeconds > 0 || c.Records == 0)
		}
	}
	if all == nil {
		return nil
	}
	t := problem{severityLate, "the cluster is catching up",
		"wait: the backlog is decided in the order in which it came, and orders sent by HTTP get 503 meanwhile; if it does not shrink, see docs/on-call.md, Catching up"}
	if !all.Reached.IsZero() {
		t.what += fmt.Sprintf(": it has reached %s, %s ago", all.Reached.UTC().Format(time.RFC3339), max(0, now.Sub(all.Reached)).Round(time.Second))
	}
	t.what += fmt.Sprintf("; %d records are left", all.Records)
	switch {
	case all.WaitsForGroups:
		t.what += ", and none is read until every group has a leader that answers"
	case estimated && all.EstimateSeconds > 0:
		t.what += fmt.Sprintf(", for about %s", time.Duration(all.EstimateSeconds)*time.Second)
	default:
		t.what += ", no estimate yet"
	}
	return []problem{t}
}
