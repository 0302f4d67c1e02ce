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
		OpenView: func(context.Context, connectors.Consistency) (*view.View, error) {
			cancel()
			return nil, damage
		}})
	x.wakeUpdater()
	x.Run(ctx)
	if err := x.awaitChanges(ctx, connectors.Stale); !errors.Is(err, damage) || !errors.Is(err, connectors.ErrUnavailable) {
		t.Errorf("a page fails with %v; want it unavailable because %v", err, damage)
	}
}
