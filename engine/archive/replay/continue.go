package replay

import (
	"context"
	"errors"
	"fmt"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
)

// Continuation says what follows the cut.
type Continuation struct {
	// Incarnation is the new one. The restored cluster must run under it.
	Incarnation uint64
	// Delivered says how far Kafka has the cut's pending records, so that they are not sent again. Progress is ignored.
	Delivered []core.Ack
	// Erasures are all that the archive has, of any timeline and age, in any order.
	Erasures []Erasure
	// Later has the logs of each timeline, also beyond gaps: first that of the cut, then the later ones.
	Later [][]Log
	// Without selects later events that are left out.
	Without []Selector
	// StateOnly applies nothing of the later logs but withdrawals. The cluster reads Kafka from the cut.
	StateOnly bool
}

// Erasure is one of [core.Output.Erasures].
type Erasure struct {
	Event operators.Event
	// Group and Index name the entry that reported it. Index is 0 unless that is of the cut's timeline.
	Group int
	Index uint64
}

// Report says what [Replay.Continue] has done.
type Report struct {
	Erasures int // repeated, without those that the state had
	// AlsoErased counts the keys that the repeats have reached and the originals had not, as by a link that was split later.
	AlsoErased int
	// ErasureUnfinished says that an erasure has steps left that did not come, as when one is a dead letter.
	ErasureUnfinished bool

	Commands   int // of the API, submitted again
	Duplicates int // of those, retries that had no effect
	Refused    int // of those, imported rows and withdrawals that the state did not take
	Events     int // of Kafka, applied again from the archive
	LeftOut    int // events and commands
	Kept       int // erasures and withdrawals that were applied although they were to be left out

	DeadLetters int // new since the cut
	Skipped     int // messages that halted a group
	// FailedRedrives counts the redrives and dismissals that found no dead letter. A dead letter that came after the
	// cut has a new id, and waits again.
	FailedRedrives int
	// UnreadPartitions counts the partitions whose records the archive lacks in part. Later commands have overtaken them.
	UnreadPartitions int
	// UnswitchedPartitions counts those of them whose switch to a Kafka mirror was therefore not redone.
	UnswitchedPartitions int
}

// Continue begins a new incarnation at the cut, and brings it up to what must not be lost. Afterwards the stores are a
// consistent cut at their applied indexes. Call it once, after the last [Replay.ApplyLogs].
func (r *Replay) Continue(ctx context.Context, next Continuation) (report Report, err error) {
	defer CatchFault(&err)
	if err := r.validateContinuation(next); err != nil {
		return Report{}, err
	}
	later := laterLogs{timelines: next.Later}
	for _, g := range r.groups {
		later.cut = append(later.cut, g.applied)
	}
	c := &cluster{groups: r.groups, now: r.last, report: &report, erased: map[erasureName]bool{}}
	found, err := c.surveyLogs(ctx, later, next)
	if err != nil {
		return Report{}, err
	}
	if err := c.beginIncarnation(next.Incarnation, next.Delivered); err != nil {
		return Report{}, err
	}
	if len(next.Erasures)+len(found.withdrawals)+found.entries == 0 {
		return report, nil // the live cluster finishes what is under way
	}
	if err := c.settleGroups(ctx); err != nil {
		return Report{}, err
	}
	// Erasures come first, or the redo would decide anew about people who are gone, and tell Kafka.
	if err := c.repeatErasures(ctx, listLackingErasures(next.Erasures, later.cut), found.level); err != nil {
		return Report{}, err
	}
	report.AlsoErased = c.countAlsoErased(next.Erasures)
	if err := c.repeatWithdrawals(ctx, found.withdrawals); err != nil {
		return Report{}, err
	}
	if err := newRedoer(c, next.Without).redoEntries(ctx, later, found.entries); err != nil {
		return Report{}, err
	}
	err = c.finishErasures(ctx)
	return report, err
}

func (r *Replay) validateContinuation(next Continuation) error {
	switch archived := r.groups[0].Config.Incarnation; {
	case next.Incarnation <= archived:
		return fmt.Errorf("the new incarnation, %d, must be higher than the archived incarnation, %d",
			next.Incarnation, archived)
	case len(next.Later) > 0 && len(next.Later[0]) != len(r.groups):
		return fmt.Errorf("%w: %d logs for %d groups", ErrInconsistent, len(next.Later[0]), len(r.groups))
	case next.StateOnly && len(next.Without) > 0:
		return errors.New("a state-only restore cannot omit a source, " +
			"because the cluster reads all later records from Kafka")
	}
	return nil
}
