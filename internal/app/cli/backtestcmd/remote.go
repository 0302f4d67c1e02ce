package backtestcmd

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"anabranch.dev/connectors/comparison"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/lib/wait"
)

// runOnNode starts the backtest at --addr, and follows it to its end.
func (c *command) runOnNode(ctx context.Context, report func(string, float64)) (*comparison.Result, error) {
	status, _, err := api.Call[comparison.Status](ctx, c.client, api.Post(&c.request, "backtests"))
	if err != nil {
		return nil, err
	}
	id := status.ID
	for status.State == comparison.StateRunning {
		status, err = c.askOwner(ctx, api.Get(nil, "backtests", id))
		if ctx.Err() != nil {
			return nil, c.cancelOnNode(id)
		}
		if err != nil {
			return nil, fmt.Errorf("follow backtest %s: %w", id, err)
		}
		report(status.Activity, float64(status.Percent)/100)
	}
	switch {
	case status.State == comparison.StateCancelled:
		return nil, errors.New("the backtest was cancelled on its node")
	case status.Result == nil:
		return nil, errors.New(status.Error)
	}
	return status.Result, nil
}

// askOwner repeats a request while other nodes answer it, as they do behind a load balancer.
func (c *command) askOwner(ctx context.Context, r api.Request) (comparison.Status, error) {
	const tries, pause = 200, 50 * time.Millisecond
	for try := 1; ; try++ {
		status, _, err := api.Call[comparison.Status](ctx, c.client, r)
		isElsewhere := api.HasStatus(err, http.StatusNotFound)
		if err == nil || try == tries || !isElsewhere && !api.IsTemporary(err) {
			return status, err
		}
		if !wait.Sleep(ctx, pause) {
			return status, ctx.Err()
		}
	}
}

// cancelOnNode returns the error with which an interrupted command ends.
func (c *command) cancelOnNode(id string) error {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	if _, err := c.askOwner(ctx, api.Delete("backtests", id)); err != nil {
		return fmt.Errorf("backtest %s may still be running, because the request to cancel it failed: %w", id, err)
	}
	return errors.New("the backtest is cancelled")
}
