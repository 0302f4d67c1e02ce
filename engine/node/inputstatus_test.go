package node

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"

	"anabranch.dev/connectors"
)

// headless is a fetcher whose second partition has no leader until it is given one.
type headless struct {
	connectors.Fetcher
	elected *atomic.Bool
}

func (h headless) Describe(ctx context.Context, topics []string) ([]connectors.TopicInfo, error) {
	infos, err := h.Fetcher.Describe(ctx, topics)
	if !h.elected.Load() {
		for i := range infos {
			infos[i].Starts = slices.Clone(infos[i].Starts)
			infos[i].Starts[1] = connectors.UnknownStart
		}
	}
	return infos, err
}

// TestPartitionWithoutLeader has a partition that was never read wait for a leader:
// the others are read meanwhile, and it is when it has one.
func TestPartitionWithoutLeader(t *testing.T) {
	t.Parallel()
	b := startBroker(t, 0, allTopics...)
	cfg := newConfig(t, t.TempDir(), b.Addr())
	var elected atomic.Bool
	open := cfg.NewFetcher
	cfg.NewFetcher = func() (connectors.Fetcher, error) {
		f, err := open()
		return headless{f, &elected}, err
	}
	produce(t, b.Addr(), lines(0, 30)...)
	r := start(t, cfg)
	r.ready()
	expectOnce(t, b.Addr(), "a", 20)
	if in, ok := r.inputState("waiting: the partition has no leader"); !ok || in.Partition != 1 {
		t.Errorf("input that waits = %+v, %v; want partition 1", in, ok)
	}
	elected.Store(true)
	expectOnce(t, b.Addr(), "a", 30)
	r.mustEnd()
}
