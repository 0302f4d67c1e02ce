package identity

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A restore repeats erasures in a state whose links differ from those that the erasures found. The archive therefore
// gets each decision as well as each request. See docs/internals/restore.md.

// DecidedErasure marks a request that left an identifier before a restore. If the request were decided again, it could
// take that identifier, because the repeats have erased the people who contested it.
type DecidedErasure struct {
	Time state.Time `v:"time"`
}

// Limit (customers): Erasure requests per identifier that left another identifier, remembered after a restore.
// Beyond (forgets decided_erasures): The oldest request is forgotten. If it is read again, it is decided again.
const maxDecidedErasures = 8_000

// archiveRepeat makes the current entry report a repeat. The message does nothing else.
func (tx erasureTxn) archiveRepeat(source string, keys []string, at state.Time) {
	survey := &event.ErasureSurvey{Repeat: &event.ErasureRepeat{Source: source, Keys: keys, Time: at}}
	tx.o.Seek.Emit(tx.c, tx.c.Key(), &event.MemberUpdated{Identifier: tx.c.Key(), Survey: survey})
}

// archiveDecision replaces an archived request with a request for only the identifiers that it has taken.
func (tx erasureTxn) archiveDecision(named, taken []string, at state.Time) {
	if len(taken) == len(named) {
		return
	}
	tx.archiveRepeat(event.RepeatDecided, named, at)
	if len(taken) > 0 {
		tx.archiveRepeat(event.RepeatRequested, taken, at)
	}
}

// repeatErasure applies a repeat. No log has such a call, so it need not match a released level.
func (o *Operator) repeatErasure(c operators.Context, e *event.SubjectErased) error {
	tx, source := erasureTxn{o.beginTxn(c)}, c.Cause().Source
	isLegacy := c.Level() < feature.Subjects
	switch {
	case isLegacy && (source == event.RepeatDecided || source == event.RepeatRequested):
		return operators.ErrDuplicate // this level would take all that they name
	case source == event.RepeatDecided:
		return tx.markDecided(tx.guards.listCandidates(e.Identifiers))
	case tx.status.predatesErasure(c.EventTime()):
		return operators.ErrDuplicate // other stages forget an erasure, and would delete what came after it
	case source == event.RepeatRequested:
		return tx.requestErasure(e)
	}
	o.Erase.Emit(c, c.Key(), &event.IdentifierErased{Time: c.EventTime(), Alone: !isLegacy})
	return tx.finishCall()
}

func (tx erasureTxn) markDecided(keys []string) error {
	marks, c := tx.o.decidedErasures, tx.c
	if tx.wasDecided(keys) {
		return operators.ErrDuplicate
	}
	if marks.Count(c) >= maxDecidedErasures {
		operators.CountForgotten(c, "decided_erasures", 1)
		marks.DeleteKeys(c, marks.FirstKeys(c, "", 1))
	}
	marks.Set(c, nameDecision(keys, c.EventTime()), DecidedErasure{Time: c.EventTime()})
	if err := tx.finishCall(); err != nil {
		return err
	}
	return operators.ErrDuplicateNoted // the restore must not count it as an erasure
}

func (tx erasureTxn) wasDecided(keys []string) bool {
	return tx.o.decidedErasures.Stored(tx.c, nameDecision(keys, tx.c.EventTime())) != nil
}

// nameDecision returns a row key that sorts by time.
func nameDecision(keys []string, at state.Time) string {
	return FormatSequence(int64(at/state.Second)) + event.HashErasure(keys, at)
}
