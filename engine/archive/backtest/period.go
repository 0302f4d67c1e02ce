package backtest

import (
	"iter"
	"slices"

	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Under the replay clock an entry may span days, so a period begins and ends between two of its items.

// timeOfItem returns the log time that an item moves its group to, or 0.
func timeOfItem(it *core.Item, clock core.Clock) state.Time {
	switch {
	case it.Range != nil:
		return it.Range.Time
	case it.Command == nil || clock != core.ClockReplay:
		return 0
	case it.Command.Event.Source == operators.ImportSource && it.Command.Event.Type == operators.TypeImportClock:
		return it.Command.Event.Time
	}
	return 0
}

// findLastTime returns the latest log time in an entry, or 0.
func findLastTime(e *core.Entry, clock core.Clock) state.Time {
	last := e.Time
	for i := range e.Items {
		last = max(last, timeOfItem(&e.Items[i], clock))
	}
	return last
}

// findFirstEvent returns the log time of the first outside event that has one, in an entry that is applied at now. It is 0 if there is none.
func findFirstEvent(e *core.Entry, clock core.Clock, now state.Time) state.Time {
	for i := range e.Items {
		it := &e.Items[i]
		now = max(now, e.Time, timeOfItem(it, clock))
		isEvent := it.Command != nil || it.Range != nil && len(it.Range.Events) > 0
		if isEvent && now != 0 {
			return now
		}
	}
	return 0
}

// cutLog returns the part of a log before a time. It calls onCut if the log goes on.
func cutLog(log replay.Log, clock core.Clock, to state.Time, onCut func()) replay.Log {
	isAfter := func(it core.Item) bool { return timeOfItem(&it, clock) >= to }
	return func(after uint64) iter.Seq2[replay.Entry, error] {
		return func(yield func(replay.Entry, error) bool) {
			for e, err := range log(after) {
				if err != nil || findLastTime(e.Entry, clock) < to {
					if !yield(e, err) {
						return
					}
					continue
				}
				onCut()
				if e.Entry.Time < to {
					part := *e.Entry
					part.Items = part.Items[:slices.IndexFunc(part.Items, isAfter)]
					yield(replay.Entry{Index: e.Index, Moment: to, Entry: &part}, nil)
				}
				return
			}
		}
	}
}
