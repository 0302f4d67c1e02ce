package monitor

import "context"

// The tests of whole nodes, in package node, reach into this package through this method. Nothing else calls it.

// TestingTakeSample asks a node for each group, and returns the sums of their events and of their records by type.
func (a *Activity) TestingTakeSample(ctx context.Context, nodes []string) (events int64, records map[string]float64, ok bool) {
	s, ok := a.takeSample(ctx, nodes)
	return s.events, s.Records, ok
}
