package orderrow

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file has the parts of a [State] that are worked out, and not stored.

// PickupState is where a pickup stands.
type PickupState struct {
	Location  string     `v:"location"`   // empty if no store was found
	Nearest   bool       `v:"nearest"`    // the order has named no store
	State     string     `v:"state"`      // deciding, reserved, picking, sent_to_store, ready, collected, expired, backordered, cancelled or failed
	CollectBy state.Time `v:"collect_by"` // when the pickup expires; null until it is ready

	// Whether other locations may send units to the store.
	ShipToStore bool `v:"ship_to_store" since:"feature.ShipToStore" rare:"true"`
}

// newPickupState shows a pickup as it was placed. It returns nil for none.
func newPickupState(p *event.Pickup) *PickupState {
	if p == nil {
		return nil
	}
	return &PickupState{Location: p.Location, Nearest: p.Location == "", ShipToStore: p.ShipToStore}
}

// asPlaced undoes [newPickupState].
func (s *PickupState) asPlaced() *event.Pickup {
	switch {
	case s == nil:
		return nil
	case s.Nearest:
		return &event.Pickup{}
	}
	return &event.Pickup{Location: s.Location, ShipToStore: s.ShipToStore}
}

// Deadline says by when a location must have done a step.
type Deadline struct {
	Location string     `v:"location"`
	Attempt  int64      `v:"attempt"`  // that gave it the units
	Step     string     `v:"step"`     // `accept`, `ship`, `ready` or `collect`
	Due      state.Time `v:"due"`      // when the step is due
	MovesAt  state.Time `v:"moves_at"` // when another place is sought; not set if none will be

	IsExcused bool // the location was given next to no time, so its score does not suffer
}

// MissRow returns the key of the row which says that it was missed.
func (d *Deadline) MissRow() string { return d.Step + "/" + ParcelRow(d.Attempt, d.Location) }

// AlertKind returns the kind of alert that missing it raises.
func (d *Deadline) AlertKind() string { return d.Step + "_overdue" }
