package restore

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"anabranch.dev/engine/archive"
	"anabranch.dev/state"
)

// ErrNoLastSnapshot says that the log goes on after the newest range. Nothing tells whether the snapshot
// for that part was deleted, or has not been uploaded.
var ErrNoLastSnapshot = errors.New("the last snapshot is missing, or was not uploaded")

// CheckEnd refuses a time after the newest range, if the cluster is known to have gone on. A restore to the end
// of that range would lose the commands of a gap, or bring back what an earlier restore has left out.
func CheckEnd(c *archive.Catalog, to state.Time) error {
	if len(c.Ranges) == 0 {
		return nil
	}
	newest := c.Ranges[len(c.Ranges)-1]
	if to <= newest.To {
		return nil
	}
	end := newest.To.Wall().Format(time.RFC3339Nano)
	for _, timeline := range c.Timelines[slices.Index(c.Timelines, newest.Timeline)+1:] {
		if timeline.HasEntries() {
			return fmt.Errorf("%w: incarnation %d has a log but no snapshot, and the last recovery window ends at %s",
				ErrNoLastSnapshot, timeline.ID.Incarnation, end)
		}
	}
	if newest.EndsInGap {
		return fmt.Errorf("%w: the log continues after a gap, and the last recovery window ends at %s",
			ErrNoLastSnapshot, end)
	}
	return nil
}
