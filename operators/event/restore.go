package event

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// This file says what of retail's events no restore from an archive may undo.

// Sources of repeated erasures. A restore applies those of one time in alphabetical order, which is this one.
const (
	RepeatDecided   = "anabranch:decided"   // a request has left an identifier, and must not be decided again
	RepeatRequested = "anabranch:requested" // a request
	RepeatReached   = "anabranch:restore"   // one identifier that was erased
)

// ErasureRepeat describes an event for the archive's list of erasures.
type ErasureRepeat struct {
	Source string     `v:"source"` // one of the Repeat constants
	Keys   []string   `v:"keys"`   // of the identifiers
	Time   state.Time `v:"time"`
}

// NewEvent returns the repeat. Its id is a hash, because records name their causes.
func (r *ErasureRepeat) NewEvent() operators.Event {
	erasure := &SubjectErased{}
	for _, key := range slices.Sorted(slices.Values(r.Keys)) {
		erasure.Identifiers = append(erasure.Identifiers, IdentifierOf(key))
	}
	return operators.Event{Source: r.Source, ID: HashErasure(r.Keys, r.Time),
		Type: operators.InputType[SubjectErased](), Time: r.Time, Payload: state.Nested{Value: erasure}}
}

// HashErasure identifies an erasure by its time and its identifiers' keys, in any order.
func HashErasure(keys []string, at state.Time) string {
	sum := sha256.Sum256([]byte(at.String() + "\x00" + strings.Join(slices.Sorted(slices.Values(keys)), "\x00")))
	return hex.EncodeToString(sum[:16])
}

// DefersRepeats implements core.DeferredErasure.
func (*SubjectErased) DefersRepeats(level uint64) bool { return level >= feature.Subjects }

// ListRepeats implements operators.RepeatableErasure, for the levels that erase every named identifier.
func (e *SubjectErased) ListRepeats(_, _ string, at state.Time) (repeats []operators.Event) {
	for _, id := range e.Identifiers {
		repeats = append(repeats, newRepeatedErasure(IdentifierKey(id), at))
	}
	return repeats
}

// ListRepeats implements operators.RepeatableErasure. A case is reached again through its identifier.
func (e *IdentifierErased) ListRepeats(subject, key string, _ state.Time) []operators.Event {
	if subject != "identifier" {
		return nil
	}
	return []operators.Event{newRepeatedErasure(key, e.Time)}
}

// ListRepeats implements operators.RepeatableErasure.
func (e *MemberUpdated) ListRepeats(_, _ string, _ state.Time) []operators.Event {
	if e.Survey == nil || e.Survey.Repeat == nil {
		return nil
	}
	return []operators.Event{e.Survey.Repeat.NewEvent()}
}

// newRepeatedErasure returns the erasure of one identifier.
func newRepeatedErasure(key string, at state.Time) operators.Event {
	repeat := ErasureRepeat{Source: RepeatReached, Keys: []string{key}, Time: at}
	return repeat.NewEvent()
}

// SelectWithdrawals implements operators.Withdrawing.
func (e *ConsentChanged) SelectWithdrawals() state.Visitable {
	if e.Granted {
		return nil
	}
	return e
}

// SelectWithdrawals implements operators.Withdrawing.
func (e *TraitsChanged) SelectWithdrawals() state.Visitable {
	withdrawn := slices.DeleteFunc(slices.Clone(e.Traits), func(t TraitChange) bool { return !t.Withdrawn })
	if len(withdrawn) == 0 {
		return nil
	}
	return &TraitsChanged{Identifiers: e.Identifiers, Traits: withdrawn}
}
