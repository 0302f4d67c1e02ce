package ingest

import (
	"context"
	"errors"
	"maps"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/state"
)

// skewedTopic has a record at offset 1 whose timestamp is later than any time.
type skewedTopic struct {
	connectors.Fetcher
	ends map[int32]int64
}

func (s skewedTopic) FindEnds(context.Context, string) (map[int32]int64, error) { return s.ends, nil }

func (s skewedTopic) FindOffsets(context.Context, string, state.Time) (map[int32]int64, error) {
	return map[int32]int64{0: 1, 1: 1}, nil
}

func TestStartsAreFixedByTheEnds(t *testing.T) {
	info, ends := connectors.TopicInfo{Name: "orders", Partitions: 2, Starts: []int64{0, 0}}, map[int32]int64{0: 4, 1: 7}
	for _, start := range []connectors.Start{{Latest: true}, {Offsets: ends}} {
		if got, err := fixOffsets(t.Context(), skewedTopic{ends: ends}, info, start); err != nil || !maps.Equal(got, ends) {
			t.Errorf("fixOffsets(%v) = %v, %v; want %v", start, got, err, ends)
		}
	}
	for _, some := range []map[int32]int64{{0: 4}, {0: 4, 2: 0}} {
		if _, err := fixOffsets(t.Context(), skewedTopic{ends: some}, info, connectors.Start{Latest: true}); !errors.Is(err, connectors.ErrUnavailable) {
			t.Errorf("fixOffsets with the ends %v: %v; want %v", some, err, connectors.ErrUnavailable)
		}
	}
}
