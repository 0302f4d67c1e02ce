package sim

import (
	"context"
	"fmt"
	"slices"

	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/core"
)

// continueFromCut begins the new incarnation, and checks that what it decides has new ids.
func (r *restore) continueFromCut(ctx context.Context, cut []int) error {
	w := r.w
	_, stateOnly := w.workload.(RestoreChooser)
	next := replay.Continuation{Incarnation: w.incarnation, StateOnly: stateOnly}
	delivered := r.takeBackOutput(cut)
	inherited := map[string]bool{}
	for id := range r.stores {
		for rec := range r.replay.Core(id).VisitPendingRecords {
			inherited[rec.ID] = true
			if delivered[rec.ID] {
				next.Delivered = append(next.Delivered, core.Ack{Shard: rec.Shard, Through: rec.Outbox})
			}
		}
	}
	if err := r.source.FillContinuation(ctx, &next); err != nil {
		return err
	}
	report, err := r.replay.Continue(ctx, next)
	if err != nil {
		return err
	}
	w.tracef("restored at %v: %+v", cut, report)
	w.report.Counts["command submitted again"] += int64(report.Commands)
	w.report.Counts["erasure repeated"] += int64(report.Erasures)
	if report.Skipped > 0 || report.ErasureUnfinished {
		return fmt.Errorf("the restore has not finished its work: %+v", report)
	}
	for id := range r.stores {
		for rec := range r.replay.Core(id).VisitPendingRecords {
			if !inherited[rec.ID] {
				r.a.recordDecision(rec.ID)
			}
		}
	}
	r.markCommandsLost(cut)
	return nil
}

// takeBackOutput plays consumers who void what they were told after the cut. All checks of the output then hold as if
// there had been one history. It returns the ids of the records that stand.
func (r *restore) takeBackOutput(cut []int) (delivered map[string]bool) {
	k, void := r.w.kafka, r.past.listDecidedAfter(cut)
	k.records, k.writers, delivered = nil, nil, map[string]bool{}
	for i, rec := range r.past.records {
		if void[rec.ID] {
			r.w.countPath("record told after the cut")
			continue
		}
		delivered[rec.ID] = true
		k.records, k.writers = append(k.records, rec), append(k.writers, r.past.writers[i])
	}
	return delivered
}

// markCommandsLost excuses the commands after the cut whose entries the archive lacks. All others must take effect.
func (r *restore) markCommandsLost(cut []int) {
	w := r.w
	for incarnation := r.snapshot.Timeline.Incarnation; incarnation < w.incarnation; incarnation++ {
		archived := r.source.Catalog.FindTimeline(archive.TimelineID{Incarnation: incarnation, ClusterID: "sim"})
		for _, g := range r.a.timelines[incarnation-1].groups {
			for i, rec := range g.log {
				isInCut := archived == r.source.Timeline && i < cut[g.id]
				if rec.entry != nil && !isInCut && !isArchived(archived, g.id, uint64(i+1)) {
					r.markEntryLost(rec.entry)
				}
			}
		}
	}
}

func isArchived(archived *archive.Timeline, group int, index uint64) bool {
	return archived != nil && group < len(archived.Logs) &&
		slices.ContainsFunc(archived.Logs[group].Spans, func(s archive.Span) bool { return s.First <= index && index <= s.Last })
}

func (r *restore) markEntryLost(e *core.Entry) {
	for _, it := range e.Items {
		if it.Command != nil {
			r.w.countPath("command not archived")
			r.w.lostEvents = append(r.w.lostEvents, r.w.clients.findEvent(it.Command.Event.Source, it.Command.Event.ID))
		}
	}
}
