package restore

import (
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/state"
)

// choosePeriod returns the newest range that holds the start of a backtest, and its last snapshot before then. Without
// a start, it is the newest range that begins before the end, with its first snapshot. Either time may be 0.
// A start before all ranges chooses the first.
func choosePeriod(c *archive.Catalog, start, to state.Time) (*archive.Range, *archive.Snapshot, error) {
	ranges := listReplayable(c)
	if len(ranges) == 0 {
		return nil, nil, backtest.Refusef("the archive does not yet have a snapshot followed by log entries")
	}
	for i, r := range slices.Backward(ranges) {
		if start != 0 && (start < r.From && i > 0 || start > r.To) || to != 0 && to <= r.From {
			continue
		}
		if cause := describeBreak(c, r); cause != "" && to > r.To {
			return nil, nil, backtest.Refusef("a backtest cannot go past %s, where %s; the archive covers %s",
				r.To, cause, describeRanges(ranges))
		}
		within := *c
		within.Ranges = []*archive.Range{r}
		// One of that very time holds events of the period. Under the replay clock they may be a whole day's.
		return within.ChooseSnapshot(max(start-1, r.From))
	}
	if start == 0 {
		return nil, nil, backtest.Refusef("the period ends at %s, but the archive covers only %s",
			to, describeRanges(ranges))
	}
	return nil, nil, backtest.Refusef("the period, including any warm-up, begins at %s, but the archive covers only %s",
		start, describeRanges(ranges))
}

// listReplayable leaves out the ranges without a log, and those that the range before is about to take in. A new
// snapshot is ahead of the archived log for a moment, and so has a range of its own.
func listReplayable(c *archive.Catalog) (ranges []*archive.Range) {
	for _, r := range c.Ranges {
		isEmpty := r.From == r.To && r.Fault == nil
		isAhead := false
		if len(ranges) > 0 {
			before := ranges[len(ranges)-1]
			isAhead = before.Timeline == r.Timeline && !before.EndsInGap && before.Fault == nil
		}
		if !isEmpty && !isAhead {
			ranges = append(ranges, r)
		}
	}
	return ranges
}

// describeBreak says why a range ends, or returns "" if nothing has come after it yet.
func describeBreak(c *archive.Catalog, r *archive.Range) string {
	later := c.Timelines[slices.Index(c.Timelines, r.Timeline)+1:]
	switch {
	case r.Fault != nil:
		return fmt.Sprintf("the archive is corrupt (%v)", r.Fault)
	case r.EndsInGap:
		return "the archive has a gap"
	case slices.ContainsFunc(later, (*archive.Timeline).HasEntries):
		return "the cluster was restored or recovered"
	}
	return ""
}

func describeRanges(ranges []*archive.Range) string {
	var periods []string
	for _, r := range ranges {
		if r.From == 0 { // under the replay clock, a new cluster has no time
			periods = append(periods, fmt.Sprintf("the time up to %s", r.To))
		} else {
			periods = append(periods, fmt.Sprintf("%s to %s", r.From, r.To))
		}
	}
	return strings.Join(periods, ", ")
}
