package bench

import (
	"context"
	"fmt"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/app/assembly"
)

// awaitArchived waits until the archive, if there is one, has a snapshot and all that is applied by now. So a
// measurement pays for the upload of just its own orders. It returns the bytes that were uploaded so far.
func awaitArchived(ctx context.Context, c *assembly.Cluster) (bytes int64, err error) {
	if c.Nodes[0].ReadArchive() == nil {
		return 0, nil
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	leader := leaderOf(c)
	status, err := leader.Status(ctx)
	if err != nil {
		return 0, err
	}
	err = pollUntil(ctx, 50*time.Millisecond, func() (bool, error) {
		archive := leader.ReadArchive()
		return archive.Restorable && archive.Groups[0].Index >= status.Groups[0].Applied, nil
	})
	if err != nil {
		return 0, fmt.Errorf("wait for the archive: %w", err)
	}
	return int64(sumMetric(c, "anabranch_archive_uploaded_bytes_total")), nil
}

// finishDeferredWork asks for a current list, for which the leader must write its rows and index them.
func finishDeferredWork(ctx context.Context, c *assembly.Cluster) error {
	_, err := leaderOf(c).ReadPage(ctx, connectors.PageQuestion{List: "orders", Limit: 1, Consistency: connectors.Linearizable})
	if err != nil {
		return fmt.Errorf("wait for the rows to be written: %w", err)
	}
	return nil
}
