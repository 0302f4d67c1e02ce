package index

import (
	"context"
	"errors"
	"log/slog"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/view"
	"anabranch.dev/topology"
)

func TestIndexThatCannotReadSaysWhy(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	damage := errors.New("a row is damaged")
	x := New(Config{Plan: new(topology.Plan), Shards: 1, Applied: func() uint64 { return 0 }, Log: slog.New(slog.DiscardHandler),
		Groups: func() []int { return []int{0} },
		OpenView: func(context.Context, connectors.Consistency, []int) (*view.View, error) {
			cancel()
			return nil, damage
		}})
	x.unbuilt[0] = true
	(&updater{Index: x}).applyUpdate(ctx, newUpdate())
	if err := x.awaitChanges(ctx, connectors.Stale, []int{0}); !errors.Is(err, damage) || !errors.Is(err, connectors.ErrUnavailable) {
		t.Errorf("a page fails with %v; want it unavailable because %v", err, damage)
	}
}
