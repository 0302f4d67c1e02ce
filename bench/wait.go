package bench

import (
	"context"
	"fmt"
	"time"
)

// pollUntil calls done at an interval until it returns true or an error, or ctx ends.
func pollUntil(ctx context.Context, interval time.Duration, done func() (bool, error)) error {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
		}
	}
}

// awaitInput waits until the first partition of an input topic is applied up to
// an offset.
func awaitInput(ctx context.Context, inputs func(ctx context.Context) ([]inputPosition, error), topic string, next int64) error {
	return pollUntil(ctx, 10*time.Millisecond, func() (bool, error) {
		list, err := inputs(ctx)
		for _, in := range list {
			if in.Name == topic && in.Bad > 0 {
				return false, fmt.Errorf("%d records of %s were dead-lettered", in.Bad, topic)
			}
			if in.Name == topic && in.Partition == 0 && in.Next >= next {
				return true, nil
			}
		}
		return false, err
	})
}

// awaitCount waits until count reaches enough or stops growing for idleTimeout. The
// timeout is no error: the checks count what is missing as lost.
func (c *Config) awaitCount(ctx context.Context, enough int, count func() int) error {
	most, grown := -1, time.Now()
	return pollUntil(ctx, 5*time.Millisecond, func() (bool, error) {
		if n := count(); n > most {
			most, grown = n, time.Now()
		}
		return most >= enough || time.Since(grown) > c.idleTimeout, nil
	})
}

// startTask runs a task in the background. stop cancels the task's context and waits for its result. Call it once.
func startTask(ctx context.Context, task func(context.Context) error) (stop func() error) {
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() { done <- task(ctx) }()
	return func() error {
		cancel()
		return <-done
	}
}
