package operators

import "anabranch.dev/state"

// What [Erase] takes besides a subject. They change no behaviour: they tell the reader, and the test
// that looks for people in tables, that erasure was considered.
const (
	EraseByHandler = "by_handler" // a handler finds the person's rows, or parts of them, and deletes them
	EraseRemains   = "remains"    // something of the person outlasts the erasure, such as a tombstone
)

// Erase says that a table's rows belong to the subject that the stage's key names, such as
// "identifier" or "customer". See [Stream.Erases] for how the erasure reaches them.
func Erase(subject string) Bound { return func(t *state.Table) { t.Erase = subject } }

// EraseRows deletes the current key's rows from all tables that name the port's subject in [Erase].
// The handler of a port that erases must call it.
func (in *InPort) EraseRows(c Context) {
	for _, t := range in.declaration.Tables {
		if t.Erase != "" && t.Erase == in.Erases {
			deletePrefix(c, t, "")
		}
	}
}

// OnErasure declares an input port for the erasures that from emits, with [InPort.EraseRows] as its
// handler. Build calls it for a stage that has no such port of its own.
func OnErasure(d *Declaration, from *OutPort) *InPort {
	in := &InPort{declaration: d,
		Stream: Stream{Stage: d.Stage, Name: from.Name, ID: state.IDOf(d.Stage + "<" + from.Name), New: from.New, Erases: from.Erases}}
	in.Handle = func(c Context, _ state.Visitable) error {
		in.EraseRows(c)
		return nil
	}
	d.Ins = append(d.Ins, in)
	return in
}

// RepeatableErasure is an [Erasing] event that says how a restore from an archive repeats it. The restored state
// may be older than the links along which the erasure has spread, so each key that it reaches must be named.
// An outside event that is only [Erasing] is repeated as it came, and a derived one not at all.
type RepeatableErasure interface {
	// ListRepeats returns outside events that erase what this one has erased at a key and an event time. subject is
	// the [Stream.Erases] of the port that took it. Events with the same source and id must be equal.
	ListRepeats(subject, key string, at state.Time) []Event
}

// IsRepeatedErasure reports whether a restore from an archive submits the call's outside event. The state may have had
// that erasure long ago. A handler that can tell returns [ErrDuplicate], so that what the person has given since stays.
func IsRepeatedErasure(c Context) bool { return EngineOf(c).IsRepeatedErasure() }

// Withdrawing is an outside event with which a person may take something back, such as a consent.
// A restore from an archive applies that part even if the event's source is left out.
type Withdrawing interface {
	// SelectWithdrawals returns an event of the same type that only withdraws, or nil if this one withdraws nothing.
	SelectWithdrawals() state.Visitable
}
