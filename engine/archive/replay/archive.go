package replay

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// Source is the timeline of an archive whose snapshot is replayed.
type Source struct {
	Reader   *archive.Reader
	Catalog  *archive.Catalog
	Timeline *archive.Timeline // one of the catalog's, with a snapshot
	Codec    state.Codec
}

// OpenLogs returns the logs for [Replay.ApplyLogs]. They end at a declared gap.
func (s Source) OpenLogs(ctx context.Context) []Log {
	return s.openTimeline(ctx, s.Timeline, s.Reader.ReadLog)
}

// FillContinuation sets the erasures and the later logs of a continuation whose other fields are set.
// If erasures are damaged or missing, it sets all else before it returns that error.
func (s Source) FillContinuation(ctx context.Context, next *Continuation) error {
	clock := s.Timeline.Snapshots[0].Clock
	for _, timeline := range s.Catalog.Timelines[slices.Index(s.Catalog.Timelines, s.Timeline):] {
		if len(timeline.Snapshots) > 0 && timeline.Snapshots[0].Clock != clock && !next.StateOnly {
			return fmt.Errorf("incarnation %d ran with a different cluster.clock, so its input cannot be reprocessed: "+
				"restore to a later time, or use --state-only",
				timeline.ID.Incarnation)
		}
		next.Later = append(next.Later, s.openTimeline(ctx, timeline, s.Reader.ReadLogAcrossGaps))
	}
	erasures, err := s.Reader.ReadErasures(ctx, s.Catalog)
	for _, e := range erasures {
		if e.Timeline != s.Timeline.ID {
			e.Index = 0
		}
		next.Erasures = append(next.Erasures, Erasure{Event: e.Event, Group: e.Group, Index: e.Index})
	}
	if err != nil {
		return fmt.Errorf("read the erasures: %w", err)
	}
	return nil
}

type logReader func(ctx context.Context, l *archive.Log, after uint64) iter.Seq2[archive.Entry, error]

func (s Source) openTimeline(ctx context.Context, timeline *archive.Timeline, read logReader) (logs []Log) {
	for _, l := range timeline.Logs {
		logs = append(logs, func(after uint64) iter.Seq2[Entry, error] { return s.decodeEntries(read(ctx, l, after)) })
	}
	return logs
}

func (s Source) decodeEntries(stored iter.Seq2[archive.Entry, error]) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		var moment state.Time // an entry without one has that of the entry before
		for e, err := range stored {
			if err != nil {
				yield(Entry{}, err)
				return
			}
			// Rows may keep bytes of the entry, and must not keep its whole piece in memory.
			decoded := &core.Entry{}
			if err := s.Codec.Decode(slices.Clone(e.Data), decoded); err != nil {
				yield(Entry{}, fmt.Errorf("decode entry %d: %w", e.Index, err))
				return
			}
			if own := archive.MomentOf(decoded); own != 0 {
				moment = own
			}
			if !yield(Entry{Index: e.Index, Moment: moment, Entry: decoded, Digest: e.Digest}, nil) {
				return
			}
		}
	}
}
