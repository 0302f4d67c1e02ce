package kafka

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/state"
)

// Repair implements [connectors.ProgressKeeper]. It reopens the sink in a new round of progress
// and searches the output topics for the pending records.
func (s *Sink) Repair(ctx context.Context, from int64, pending []connectors.OutRecord, since state.Time) (int64, int, error) {
	progress, err := s.openAt(ctx, unpackMark(from), true) // fences, so none of our transactions stays open
	if err != nil {
		return 0, 0, err
	}
	delivered, err := s.countDelivered(ctx, pending, since)
	if err != nil {
		return 0, 0, fmt.Errorf("group %d: search for already delivered records: %w", s.group, s.cfg.markRefused(err))
	}
	return progress.Offset, delivered, nil
}

// recordID identifies an outgoing record. The id alone does not: another cluster of the
// same name gives the same ones.
type recordID struct{ id, time string }

func recordIDOf(headers []connectors.Header) (r recordID) {
	for _, h := range headers {
		switch h.Key {
		case "ce_id":
			r.id = string(h.Value)
		case "ce_time":
			r.time = string(h.Value)
		}
	}
	return r
}

// countDelivered finds the last pending record that is in its topic. Records are committed
// in order, so all before it were delivered too, even if compaction has removed them since.
func (s *Sink) countDelivered(ctx context.Context, pending []connectors.OutRecord, since state.Time) (delivered int, err error) {
	counts, topics := map[recordID]int{}, map[string]bool{}
	for i := range pending {
		if r := recordIDOf(pending[i].Headers); r.id != "" {
			counts[r], topics[pending[i].Topic] = i+1, true
		}
	}
	err = ReadSince(ctx, s.cfg, slices.Sorted(maps.Keys(topics)), since, func(_ connectors.PartitionID, r *connectors.RawRecord) error {
		delivered = max(delivered, counts[recordIDOf(r.Headers)])
		return nil
	})
	return delivered, err
}
