package group

import (
	"context"
	"errors"
	"fmt"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
)

// SetPaused pauses the group or ends its pause, and says what it has left to do. It proposes nothing
// if the group is as it is wanted, so repeating it shows when the group has come to rest.
func (q *requests) SetPaused(ctx context.Context, paused bool) (p connectors.PauseProgress, err error) {
	if q.replica.Level() < feature.Pauses {
		return p, fmt.Errorf("a pause needs feature level %d: run 'anabranch cluster upgrade' first", feature.Pauses)
	}
	if peekCore(q.replica, (*core.Core).IsPaused) != paused {
		if err := q.submitPause(ctx, paused); err != nil {
			return p, err
		}
	}
	_, err = q.replica.readState(func(c *core.Core, store Store) {
		p = connectors.PauseProgress{Group: q.cfg.Core.Group, Applied: store.Applied(), LaneMessages: int(c.LaneMessages())}
		p.OutboxRecords, _ = c.OutboxDepth()
	})
	return p, err
}

func (q *requests) submitPause(ctx context.Context, paused bool) error {
	kind := core.ControlResume
	if paused {
		kind = core.ControlPause
	}
	switch r, err := q.SubmitControl(ctx, core.Control{Kind: kind}); {
	case err != nil || r.Outcome == core.OutcomeApplied:
		return err
	case r.Code == core.CodeShardMoving:
		return fmt.Errorf("%w: a shard is moving", connectors.ErrUnavailable)
	case r.Code == core.CodeClockReplay:
		return errors.New("a cluster on the replay clock cannot be paused: " +
			"stop the producers instead, and wait until 'cluster status' shows no lag and empty outboxes")
	default:
		return fmt.Errorf("%s was rejected: %s", kind, r.Code)
	}
}
