package event

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// Limit (reference, bytes): The `name` of a location or an employee.
// Beyond (refusal): The record is rejected.
const MaxDisplayNameBytes = 1 << 10

// TrimToLevel lets locations be described during an upgrade, without the name that earlier releases ignored.
func (e *Location) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	if level < feature.DisplayNames {
		trimmed.Name = ""
	}
	return &trimmed
}
