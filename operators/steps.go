package operators

import (
	"math"
	"strconv"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// Steps runs a job that is too long for one call, so that other events pass between its steps. Its handler does at
// most [Steps.Limit] units of work, and returns its [Progress]. Steps then sets the timer for the next step.
//
// A job is a stored timer, so it continues after a restart and moves with its shard. A key may run one job for each
// timer id. The id is either the job's cursor, or it names a row that holds the cursor. A step that returns an error
// is undone and not repeated.
//
// The timer's name and ids, and all fields, decide stored state. Changing one needs a feature level.
// So does the order in which a call sets its timers. The timer of the next step is set after the handler returns.
type Steps struct {
	Timer // for a job that also waits for a deadline, or can be cancelled

	Bound int   // units of work in one step; 0 if the handler bounds its work in another way
	Since uint8 // below this feature level, one step does all the work
	// WholeInReplay lets one step do all the work under the replay clock, where nobody waits for a response.
	WholeInReplay bool
	// Pause replaces the millisecond between two steps; see [NextStepAfter].
	Pause state.Time
	// Pace returns when the next step is due, for a job that follows another rule.
	Pace func(c Context) state.Time
	// IsErasing reports whether the job with an id erases a person's data. Files are then swept only after its last
	// step. The mark is one per key: if one of two jobs ends, the other sets the mark again with its next step.
	IsErasing func(id string) bool
}

// Progress says whether a job needs another step. The zero value means that it does not.
type Progress struct {
	HasMore bool
	ID      string // what the handler gets in the next step
}

// Done ends a job.
func Done() Progress { return Progress{} }

// More asks for another step with an id.
func More(id string) Progress { return Progress{true, id} }

// MoreIf is [More] if work is left, and otherwise [Done].
func MoreIf(hasMore bool, id string) Progress { return Progress{hasMore, id} }

// MoreFrom asks for another step at a cursor, such as that of [Table.Page]. The empty cursor ends the job.
func MoreFrom(cursor string) Progress { return Progress{cursor != "", cursor} }

// OnSteps declares a job with the settings of s, and the handler that takes one step.
func OnSteps(d *Declaration, name string, s Steps, step func(c Context, id string) (Progress, error)) Steps {
	s.Timer = OnTimer(d, name, LogClock, func(c Context, id string) error {
		progress, err := step(c, id)
		switch {
		case err != nil:
			return err
		case progress.HasMore:
			s.Start(c, progress.ID)
		default:
			s.markErasing(c, id, false)
		}
		return nil
	})
	return s
}

// Start schedules a step, and replaces a waiting step with the same id.
func (s *Steps) Start(c Context, id string) {
	s.Set(c, id, s.NextDue(c))
	s.markErasing(c, id, true)
}

// Continue schedules the rest of a job whose first step the caller has taken itself. A short job then needs no timer.
func (s *Steps) Continue(c Context, first Progress) {
	if first.HasMore {
		s.Start(c, first.ID)
	}
}

func (s *Steps) markErasing(c Context, id string, unfinished bool) {
	if s.IsErasing != nil && s.IsErasing(id) {
		EngineOf(c).SetErasing(unfinished)
	}
}

// NextDue returns when a step that is scheduled now would run.
func (s *Steps) NextDue(c Context) state.Time {
	switch {
	case s.Pace != nil:
		return s.Pace(c)
	case s.Pause == 0:
		return NextStep(c)
	case c.Level() < feature.UnpausedWalks:
		return c.LogTime() + s.Pause
	}
	return NextStepAfter(c, s.Pause)
}

// IsStepped reports whether the job is split into steps in this call.
func (s *Steps) IsStepped(c Context) bool {
	return c.Level() >= s.Since && !(s.WholeInReplay && IsReplay(c))
}

// Limit returns how many units of work a step may do. It is math.MaxInt if there is no bound.
func (s *Steps) Limit(c Context) int {
	if s.Bound == 0 || !s.IsStepped(c) {
		return math.MaxInt
	}
	return s.Bound
}

// Drained is a table that [Steps.Drain] empties.
type Drained struct {
	Table *state.Table
	Visit func(row string) // called before the row is deleted; may be nil
}

// Drain deletes up to [Steps.Limit] rows, from one table after the other. It reports whether it has reached the
// limit, so that rows may be left.
func (s *Steps) Drain(c Context, tables ...Drained) (hasMore bool) {
	left := s.Limit(c)
	for _, t := range tables {
		for _, row := range listFirstKeys(c, t.Table, "", left) {
			if t.Visit != nil {
				t.Visit(row)
			}
			c.DeleteRow(t.Table, row)
			left--
		}
		if left == 0 {
			return true
		}
	}
	return false
}

// WalkKeys returns the next Bound keys of a stage in the call's shard, and the key at which the next step begins.
// That key is "" at the end of the shard. [FindNextShard] then says where the walk continues.
func (s *Steps) WalkKeys(c Context, stage, from string) (keys []string, next string) {
	if s.Bound == 0 {
		panic("a walk over keys needs a bound")
	}
	keys = EngineOf(c).ListKeys(stage, from, s.Bound+1)
	if len(keys) > s.Bound {
		return keys[:s.Bound], keys[s.Bound]
	}
	return keys, ""
}

// FindNextShard returns a key in the shard after the call's own, or "" if a walk has finished all shards.
// The first shard follows the last.
func FindNextShard(c Context, shardsDone int64) (key string) {
	shards := EngineOf(c).CountShards()
	if shardsDone >= int64(shards) {
		return ""
	}
	next := (int(state.ShardOf(c.Key(), shards)) + 1) % shards
	for n := 0; ; n++ {
		key = strconv.Itoa(n)
		if int(state.ShardOf(key, shards)) == next {
			return key
		}
	}
}

// NextStep is the default pace of [Steps]: [NextStepAfter] a millisecond.
func NextStep(c Context) state.Time { return NextStepAfter(c, state.Millisecond) }

// NextStepAfter returns the end of a pause between two steps. There is no pause under the replay clock or in a
// backlog. Log time may leap there, so a pause could last for hours.
func NextStepAfter(c Context, pause state.Time) state.Time {
	if engine := EngineOf(c); engine.IsReplay() || engine.Backlog() != 0 {
		return c.LogTime()
	}
	return c.LogTime() + pause
}
