package ingest

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// This file finds the offsets at which [Inputs] opens a topic's partitions.

// startAhead is the start of a partition whose time or offset has not come yet.
const startAhead = -2

// applyStart replaces a topic's first offsets with those at which it was told to start. After an error
// they are unknown.
func (in *Inputs) applyStart(ctx context.Context, f connectors.Fetcher, t *inputTopic, info *connectors.TopicInfo) error {
	start, err := connectors.ParseStart(t.From)
	if err != nil {
		info.Starts = slices.Repeat([]int64{connectors.UnknownStart}, len(info.Starts))
		return err
	}
	if recreated := t.TopicID != "" && t.TopicID != info.TopicID; recreated || start.Time == 0 && start.Offsets == nil {
		return nil
	}
	if start.Time > state.TimeOf(in.cfg.WallClock()) || in.countOpen(t.alias, info.TopicID) == len(info.Starts) {
		info.Starts = slices.Repeat([]int64{startAhead}, len(info.Starts)) // an open partition needs none
		return nil
	}
	found, err := findOffsets(ctx, f, t.Name, start.Time)
	for n := range info.Partitions {
		wanted, listed := start.Offsets[n]
		switch offset, known := found[n]; {
		case !known:
			info.Starts[n] = connectors.UnknownStart
		case start.Time != 0:
			info.Starts[n] = offset
		case wanted > offset:
			info.Starts[n] = startAhead
		case listed:
			info.Starts[n] = wanted // if that is gone, there is a gap
		}
	}
	return err
}

func (in *Inputs) countOpen(alias, id string) int {
	open := map[core.Partition]bool{}
	for _, p := range in.summaries.listPartitions() {
		if p.Topic == alias && p.TopicID == id {
			open[p] = true
		}
	}
	return len(open)
}

// findOffsets returns the partitions' offsets at a time or, for 0, their ends.
func findOffsets(ctx context.Context, f connectors.Fetcher, name string, from state.Time) (map[int32]int64, error) {
	if ends, ok := f.(connectors.EndFinder); ok && from == 0 {
		return ends.FindEnds(ctx, name)
	}
	finder, ok := f.(connectors.OffsetFinder)
	if !ok {
		return nil, errors.New("this node's inputs can be read only from their earliest offsets, " +
			"because its fetcher can't look up other start positions")
	}
	if from == 0 { // the fetcher of a custom program may know only times
		from = math.MaxInt64
	}
	return finder.FindOffsets(ctx, name, from)
}

// fixOffsets returns the offsets that a start without a time stands for now. It refuses those that the topic doesn't have.
func fixOffsets(ctx context.Context, f connectors.Fetcher, info connectors.TopicInfo, start connectors.Start) (map[int32]int64, error) {
	firsts := info.Starts
	ends, err := findOffsets(ctx, f, info.Name, 0)
	// A partition that is left out would be read from its first record. Counting is not enough, as one may just have been added.
	isComplete := len(ends) >= len(firsts)
	for n := range ends {
		isComplete = isComplete && int(n) < len(firsts)
	}
	switch {
	case err != nil:
		return nil, err
	case !isComplete:
		return nil, fmt.Errorf("%w: a partition has no leader in Kafka", connectors.ErrUnavailable)
	case start.Latest:
		return ends, nil
	case len(start.Offsets) > len(ends):
		return nil, refuseTopic("start: the topic has only %d partitions", len(ends))
	}
	offsets := map[int32]int64{}
	for n := range int32(len(ends)) {
		offset, listed := start.Offsets[n]
		if start.Offsets == nil {
			offset, listed = start.Offset, true
		}
		offsets[n] = offset
		if !listed || offset < firsts[n] || offset > ends[n] {
			return nil, refuseTopic("start: partition %d needs an offset from %d to %d", n, firsts[n], ends[n])
		}
	}
	return offsets, nil
}
