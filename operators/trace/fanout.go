package trace

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Fanout sends moves to any number of objects, in order. What could exceed the bounds of one
// message waits for a timer. Only that, because timers stand still with the replay clock.
type Fanout struct {
	Moved operators.Out[Moved] `name:"object.moved"` // key: object

	batches operators.Table[batch] `name:"batches" rows:"maxBatches"` // by consecutive numbers
	steps   operators.Steps        `name:"batch" call:"sendBatches" bound:"stepObjects" pace:"paceBatches" stepped_since:"feature.SteppedScans" opts:"whole_in_replay"`
}

type batch struct {
	Number  int64           `v:"number"`
	Cause   operators.Cause `v:"cause"`
	Moved   Moved           `v:"moved"`
	Objects []event.Object  `v:"objects"`
}

const (
	batchObjects = 24 // fit into a row with the longest keys
	// Limit (stores, times 24): Objects with a pending location update from one EPCIS event or container.
	// Beyond (refusal): The message fails with `too_many_rows`.
	maxBatches = 1 << 20
	maxEmits   = 6_000  // of a call
	maxReach   = 25_000 // objects that one message moves, at about ten calls each
	maxNesting = 8      // containers that one message passes

	// Limit (stores): Objects updated per step for one EPCIS event or container (6,000 under the replay clock).
	// Beyond (steps): The rest follow a millisecond later. With many containers, each container's update starts within
	// 250 ms.
	stepObjects = 5 * batchObjects
	// startSlots is over how many milliseconds the containers of one move spread their first steps.
	startSlots = 256
)

// findReach returns how many objects one message may move.
func (f *Fanout) findReach(c operators.Context) int { return min(f.steps.Limit(c), maxReach) }

func paceBatches(c operators.Context) state.Time {
	if c.Level() < feature.SteppedScans {
		return c.LogTime()
	}
	return operators.NextStep(c)
}

func (f *Fanout) findFirst(c operators.Context) (first batch) {
	if _, b := operators.Seek(c, f.batches, "", ""); b != nil {
		return *b
	}
	return batch{}
}

// sendMove uses one of several equal shares of the call's bounds.
func (f *Fanout) sendMove(c operators.Context, m Moved, objects []event.Object, shares int) {
	if len(objects) == 0 {
		return
	}
	waiting := f.batches.Count(c)
	if waiting == 0 {
		reach := min(int(m.Reach), f.findReach(c)) / shares
		if len(objects) <= min(reach, maxEmits/shares) && len(m.Path) <= maxNesting {
			f.emitMoves(c, m, objects, reach)
			return
		}
		due := f.steps.NextDue(c)
		// A small reach was shared among many, such as a pallet's cases. Their steps would all be due in one entry.
		if due > c.LogTime() && m.Reach < stepObjects/2 {
			due += state.Time(state.ShardOf(c.Key(), startSlots)) * state.Millisecond
		}
		f.steps.Set(c, "", due)
	}
	next := f.findFirst(c).Number + int64(waiting)
	for some := range slices.Chunk(objects, batchObjects) {
		f.batches.Set(c, operators.RowNumber(uint64(next)), batch{Number: next, Cause: c.Cause(), Moved: m, Objects: some})
		next++
	}
}

func (f *Fanout) emitMoves(c operators.Context, m Moved, objects []event.Object, reach int) {
	m.Reach = int64(reach/len(objects) - 1)
	for _, m.Object = range objects {
		f.Moved.Emit(c, m.Object.Key, new(m))
	}
}

// sendBatches sends the first batches that have one cause.
func (f *Fanout) sendBatches(c operators.Context, _ string) (operators.Progress, error) {
	cause := f.findFirst(c).Cause
	operators.EngineOf(c).RestoreCause(cause)
	reach := f.findReach(c)
	count := min(f.batches.Count(c), min(reach, maxEmits)/batchObjects)
	for range count {
		b := f.findFirst(c)
		if b.Cause != cause {
			break
		}
		f.emitMoves(c, b.Moved, b.Objects, reach/count)
		f.batches.Delete(c, operators.RowNumber(uint64(b.Number)))
	}
	return operators.MoreIf(f.batches.Count(c) > 0, ""), nil
}
