package event

import (
	"math"
	"slices"

	"anabranch.dev/state"
)

// documentLevel is the level at which JSON is read and written. A field that is tagged until:"documentLevel" is stored,
// but no sender can set it, and no response, dead letter or schema shows it.
const documentLevel = math.MaxUint8

// Recipient is an identifier by which other systems know a customer. Inside the cluster it has only Sealed. The
// encoder of Kafka records decrypts that into Value.
type Recipient struct {
	Type   string `v:"type"`  // the identifier type, such as `account`
	Value  string `v:"value"` // the normalised identifier, in plain text
	Sealed string `v:"sealed" until:"documentLevel"`
}

// RecipientSeen is the part of a [MemberUpdated] that brings the member's [Identifier.Sealed].
type RecipientSeen struct {
	Sealed string     `v:"sealed" until:"documentLevel"`
	Time   state.Time `v:"time"` // event time
}

// DropSealed returns a copy of some identifiers without their encrypted values.
func DropSealed(ids []Identifier) []Identifier {
	ids = slices.Clone(ids)
	for i := range ids {
		ids[i].Sealed = ""
	}
	return ids
}
