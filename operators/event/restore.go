package event

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// This file says what of retail's events no restore from an archive may undo.

// repeatSource is the source of repeated erasures.
const repeatSource = "anabranch:restore"

// ListRepeats implements operators.RepeatableErasure.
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

// newRepeatedErasure returns the erasure of one identifier. Its id is a hash, because records name their causes.
func newRepeatedErasure(key string, at state.Time) operators.Event {
	sum := sha256.Sum256([]byte(at.String() + "\x00" + key))
	return operators.Event{Source: repeatSource, ID: hex.EncodeToString(sum[:16]), Type: operators.InputType[SubjectErased](), Time: at,
		Payload: state.Nested{Value: &SubjectErased{Identifiers: []Identifier{IdentifierOf(key)}}}}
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
