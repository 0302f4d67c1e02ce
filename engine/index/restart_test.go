package index

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/view"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// storeAt is a store that has written the entries up to an index.
type storeAt uint64

func (s storeAt) Written() uint64                                        { return uint64(s) }
func (storeAt) ReportChanges([]state.StageID, func([]state.ChangedKeys)) {}

func TestFirstReadingOfRows(t *testing.T) {
	for name, c := range map[string]struct {
		store           storeAt
		pageAfter, want time.Duration
	}{
		"new node":             {0, time.Hour, 0},
		"restart":              {7, time.Hour, restartPause},
		"restart, then a page": {7, time.Second, time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, stop := context.WithCancel(t.Context())
				defer stop()
				x := New(Config{Plan: new(topology.Plan), Shards: 1, MaxBytes: 1 << 20, Log: slog.New(slog.DiscardHandler),
					Applied: func() uint64 { return 0 }, Groups: func() []int { return []int{0} }, NextChange: func() <-chan struct{} { return nil },
					OpenView: func(context.Context, connectors.Consistency, []int) (*view.View, error) {
						stop()
						return nil, context.Canceled
					}})
				x.stages = []*stage{{Stage: new(topology.Stage)}}
				x.FollowStore(0, c.store)
				page := time.AfterFunc(c.pageAfter, func() {
					if err := x.awaitChanges(ctx, connectors.Stale, []int{0}); !errors.Is(err, connectors.ErrUnavailable) {
						t.Errorf("page of an index that was never built: %v; want it unavailable", err)
					}
				})
				defer page.Stop()

				began := time.Now()
				x.Run(ctx)
				if got := time.Since(began); got != c.want {
					t.Errorf("rows were first read after %v; want %v", got, c.want)
				}
			})
		})
	}
}
