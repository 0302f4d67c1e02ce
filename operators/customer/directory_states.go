package customer

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// StateTopic is the part of the [Directory] that writes the topic of customer states; see state.go.
type StateTopic struct {
	State   operators.Out[event.CustomerState] `name:"customer.state" topic:"customer-states" since:"feature.StateTopics"`
	Deleted operators.Out[operators.Tombstone] `name:"customer.deleted" topic:"customer-states" since:"feature.StateTopics"`
	// An erasure is reported on the other topic, because compaction would leave only one of the record and the tombstone.
	Erased operators.Out[event.CustomerErased] `name:"customer.erased" topic:"customers" since:"feature.StateTopics"`

	Ask operators.Out[event.MemberUpdated] `name:"member.sought" since:"feature.StateTopics"` // to the founder

	Policies operators.Broadcast[event.Policy] `name:"policies"`

	expiries operators.Table[RecentExpiry] `name:"expiries" lifetime:"leaveDelay" erase:"by_handler"`
}

// RecentExpiry takes the place of an expired id's entry, to reject the states that earlier homes have sent.
type RecentExpiry struct {
	Moves int64      `v:"moves"`
	Until state.Time `v:"until"` // before a returning customer can count their moves from 0 again; see leaveDelay
}

// readEdition returns 0 while the topic is off.
func (t *StateTopic) readEdition(r operators.Reader) int64 {
	if p := policy.Outputs(r, t.Policies); p.Outputs.CustomerStates {
		return p.Version
	}
	return 0
}

// DescribeStateTopic implements [operators.StatePublisher].
func (o *Directory) DescribeStateTopic() operators.StateTopic {
	return operators.StateTopic{
		Deleted: o.States.Deleted.OutPort,
		Edition: o.States.readEdition,
		HasRecord: func(r operators.Reader, _ string) bool {
			entry, _ := o.entries.Get(r, rowEntry)
			return entry.IsListed
		},
		Republish: func(c operators.Context, _ string, _ int) string {
			if entry, _ := o.entries.Get(c, rowEntry); entry.Identifier != "" {
				o.States.Ask.Emit(c, entry.Identifier, &event.MemberUpdated{Identifier: entry.Identifier, WantsState: true})
			}
			return ""
		},
	}
}

// publishState updates the entry even while the topic is off.
func (o *Directory) publishState(c operators.Context, e *StateChanged) error {
	before, _ := o.entries.Get(c, rowEntry)
	if before.Version == erasedVersion || e.Moves < before.Moves || o.States.precedesExpiry(c, e) {
		return nil
	}
	entry := before
	entry.Moves, entry.IsListed = e.Moves, e.State != nil
	if e.State == nil {
		o.States.deleteRecord(c, &before)
	} else {
		entry.Identifier = e.Identifier
		o.States.writeRecord(c, e.State)
	}
	if entry != before {
		o.entries.Set(c, rowEntry, entry)
	}
	return nil
}

func (t *StateTopic) precedesExpiry(c operators.Context, e *StateChanged) bool {
	expiry, _ := t.expiries.Get(c, "")
	return e.Moves < expiry.Moves && c.LogTime() < expiry.Until
}

func (t *StateTopic) writeRecord(c operators.Context, s *event.CustomerState) {
	if t.readEdition(c) != 0 {
		t.State.Emit(c, c.Key(), s)
	}
}

// deleteRecord writes nothing while the topic is off, even for an erasure. The Write ACL may have been revoked, and one
// refused record would stop the group's delivery.
func (t *StateTopic) deleteRecord(c operators.Context, entry *DirectoryEntry) {
	if entry.IsListed && t.readEdition(c) != 0 {
		t.Deleted.Emit(c, c.Key(), &operators.Tombstone{})
	}
}

// reportErasure precedes the replacement of an entry by the marker of an erasure.
func (t *StateTopic) reportErasure(c operators.Context, entries operators.Table[DirectoryEntry]) {
	if c.Level() < feature.StateTopics {
		return
	}
	t.expiries.Delete(c, "")
	entry, _ := entries.Get(c, rowEntry)
	t.deleteRecord(c, &entry)
	if entry.Version != erasedVersion && t.readEdition(c) != 0 {
		t.Erased.Emit(c, c.Key(), &event.CustomerErased{Customer: c.Key()})
	}
}

// noteExpiry precedes the deletion of an entry.
func (t *StateTopic) noteExpiry(c operators.Context, entry *DirectoryEntry) {
	t.deleteRecord(c, entry)
	if entry.Moves > 0 {
		t.expiries.Set(c, "", RecentExpiry{Moves: entry.Moves, Until: c.LogTime() + leaveDelay/2})
	}
}
