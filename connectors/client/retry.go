package client

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"anabranch.dev/connectors/client/transport"
	"anabranch.dev/internal/lib/tagjson"
	"anabranch.dev/internal/lib/wait"
)

const (
	defaultRetryFor = 30 * time.Second // outlasts an election and most restarts
	firstPause      = 50 * time.Millisecond
	longestPause    = 2 * time.Second
)

// IsTemporary reports whether a call may succeed if it is made again later. The failed call may have taken effect, so
// repeat it with the same event ids or idempotency key.
func IsTemporary(err error) bool {
	return transport.IsWorthRetrying(err) || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
}

// retry calls attempt until it succeeds, fails for good, or the time is up.
func (c *Client) retry(ctx context.Context, attempt func() error) error {
	began := time.Now()
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		err := attempt()
		if err == nil || !transport.IsWorthRetrying(err) {
			return err
		}
		delay := pause/2 + rand.N(pause/2) // so that the callers of a failed node don't return all at once
		if p, ok := errors.AsType[*Problem](err); ok {
			delay += p.RetryAfter
		}
		if ctx.Err() == nil && time.Since(began)+delay > c.retryFor {
			return err
		}
		if !wait.Sleep(ctx, delay) {
			return fmt.Errorf("%w: %w", ctx.Err(), err)
		}
	}
}

// call sends a request that is safe to repeat, and decodes the response into what result points to.
func (c *Client) call(ctx context.Context, r transport.Request, result any) (response transport.Response, err error) {
	r.Idempotent = true
	err = c.retry(ctx, func() error {
		response, err = c.transport.Send(ctx, r)
		return err
	})
	if err != nil {
		return response, err
	}
	if err := tagjson.Unmarshal(response.Body, result); err != nil {
		return response, fmt.Errorf("%s: cannot decode the response: %w", response.Addr, err)
	}
	return response, nil
}
