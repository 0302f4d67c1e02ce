package operators

import (
	"slices"

	"anabranch.dev/state"
)

// ptr constrains *T to be visitable.
type ptr[T any] interface {
	*T
	state.Visitable
}

// Stream is the wire name and type of what flows through a port.
type Stream struct {
	Stage string // owning stage
	Name  string // the event's type name, such as "order.placed"
	ID    uint32 // stored id, state.IDOf(stage + ">" or "<" + name)
	New   func() state.Visitable
}

// InPort is where a stage takes events of one type.
type InPort struct {
	Stream
	Handle func(c Context, e state.Visitable) error
	// Refuse is set for requests: it names the answer to give when the
	// request itself could not be processed, so that no asker waits for ever.
	Refuse func(req state.Visitable, code string) (out *OutPort, key string, answer state.Visitable)
}

// OutPort is where a stage emits events of one type.
type OutPort struct{ Stream }

// TimerPort is one kind of timer of a stage.
type TimerPort struct {
	Stage, Name string
	ID          uint32
	Clock       Clock
	Fire        func(c Context, id string) error
}

// PublicationPort is where a stage publishes rows of a broadcast table.
type PublicationPort struct {
	Stage, Name string
	Table       *state.Table
}

// ReadPort is where a stage reads a broadcast table; topology binds it.
type ReadPort struct {
	Stage, Name string
	Table       *state.Table // set by topology
	New         func() state.Visitable
}

// QueryPort is a read-only question that a stage answers for one key.
type QueryPort struct {
	Stage, Name string
	NewQuestion func() state.Visitable
	NewAnswer   func() state.Visitable
	Ask         func(r Reader, q state.Visitable) (state.Visitable, error)
}

// Clock is what a timer's due time is measured by.
type Clock uint8

const (
	// LogClock is for promises to the outside: it fires when log time has
	// reached the due time.
	LogClock Clock = iota
	// EventClock is for what is derived from streams: it fires when the
	// stage's watermark has reached the due time.
	EventClock
)

// In is a typed input port.
type In[E any] struct{ *InPort }

// Out is a typed output port.
type Out[E any] struct{ *OutPort }

// Emit sends e to everything the port is connected to, addressed to key. For a
// port that leads to Kafka, key is the record's key and the result its decision
// id; otherwise the result is "".
func (o Out[E]) Emit(c Context, key string, e *E) string {
	return c.Emit(o.OutPort, key, any(e).(state.Visitable))
}

// Timer is a typed handle on one kind of timer. Each (kind, id) exists at most
// once per key.
type Timer struct{ *TimerPort }

// Set schedules a call for when the timer's clock reaches due, replacing the timer with
// the same id. A due time in the past fires before the next message.
func (t Timer) Set(c Context, id string, due state.Time) { c.SetTimer(t.TimerPort, id, due) }

// Clear withdraws the timer; clearing what is not set does nothing.
func (t Timer) Clear(c Context, id string) { c.ClearTimer(t.TimerPort, id) }

// Table is a typed handle on one table of the stage. Values are copies; slices
// inside them are shared and must not be written to. Appending to one in place is safe only if no
// version of the row is ever shortened at its end.
type Table[R any] struct{ Spec *state.Table }

// Get returns a row and whether it is there.
func (t Table[R]) Get(r Reader, row string) (R, bool) {
	if v := r.Row(t.Spec, row); v != nil {
		return *any(v).(*R), true
	}
	var zero R
	return zero, false
}

// Stored is Get without the copy, for large rows. The result is nil or must not be
// changed.
func (t Table[R]) Stored(r Reader, row string) *R {
	if v := r.Row(t.Spec, row); v != nil {
		return any(v).(*R)
	}
	return nil
}

// Set stores a row.
func (t Table[R]) Set(c Context, row string, value R) {
	c.SetRow(t.Spec, row, any(&value).(state.Visitable))
}

// Put is Set without the copy. The value must not be changed afterwards.
func (t Table[R]) Put(c Context, row string, value *R) {
	c.SetRow(t.Spec, row, any(value).(state.Visitable))
}

// Delete removes a row.
func (t Table[R]) Delete(c Context, row string) { c.DeleteRow(t.Spec, row) }

// Count is the number of rows under this key.
func (t Table[R]) Count(r Reader) int { return r.CountRows(t.Spec) }

// Scan visits rows whose key starts with prefix, in key order, until fn returns
// false. fn must not write to the table.
func (t Table[R]) Scan(r Reader, prefix string, fn func(row string, value *R) bool) {
	t.ScanFrom(r, prefix, "", fn)
}

// ScanFrom is Scan beginning at row key from.
func (t Table[R]) ScanFrom(r Reader, prefix, from string, fn func(row string, value *R) bool) {
	r.ScanRows(t.Spec, prefix, from, func(row string, v state.Visitable) bool {
		return fn(row, any(v).(*R))
	})
}

// Each is Scan for a caller that visits all rows with the prefix. It allocates nothing for a few.
func (t Table[R]) Each(r Reader, prefix string, fn func(row string, value *R)) {
	var room [8]ListedRow
	for _, listed := range append(room[:0], listRows(r, t.Spec, prefix)...) {
		fn(listed.Key, any(listed.Value).(*R))
	}
}

// ListedRow is a row of any table.
type ListedRow struct {
	Key   string
	Value state.Visitable
}

// listRows returns a list that is valid until its next call.
func listRows(r Reader, t *state.Table, prefix string) []ListedRow {
	if lister, ok := r.(interface {
		ListRows(t *state.Table, prefix string) []ListedRow
	}); ok {
		return lister.ListRows(t, prefix)
	}
	var rows []ListedRow
	r.ScanRows(t, prefix, "", func(row string, value state.Visitable) bool {
		rows = append(rows, ListedRow{row, value})
		return true
	})
	return rows
}

// Keys returns the keys of the rows with a prefix, in order.
func (t Table[R]) Keys(r Reader, prefix string) []string {
	rows := listRows(r, t.Spec, prefix)
	keys := slices.Grow([]string(nil), len(rows))
	for i := range rows {
		keys = append(keys, rows[i].Key)
	}
	return keys
}

// Sized is a row or event that knows an upper bound of its stored size without encoding.
type Sized interface{ MostBytes() int }

// Lazy is an event that a receiver in the same chain of calls may get unfinished. Wherever it has to
// wait, the engine replaces it by its Complete, which equals what its fields decode to.
type Lazy interface{ Complete() state.Visitable }

// Publication is a typed handle on a broadcast table that the stage publishes.
type Publication[R any] struct{ *PublicationPort }

// Publish sets a row for every reader in every group.
func (p Publication[R]) Publish(c Context, row string, value R) {
	c.Publish(p.PublicationPort, row, any(&value).(state.Visitable))
}

// Withdraw deletes a row for every reader in every group.
func (p Publication[R]) Withdraw(c Context, row string) { c.Publish(p.PublicationPort, row, nil) }

// Broadcast is a typed handle on a broadcast table that the stage reads.
type Broadcast[R any] struct{ *ReadPort }

// Get returns a row, which must not be changed, or nil.
func (b Broadcast[R]) Get(r Reader, row string) *R {
	if v := r.BroadcastRow(b.Table, row); v != nil {
		return any(v).(*R)
	}
	return nil
}

// Scan visits rows whose key starts with prefix, in key order.
func (b Broadcast[R]) Scan(r Reader, prefix string, fn func(row string, value *R) bool) {
	r.ScanBroadcast(b.Table, prefix, "", func(row string, v state.Visitable) bool {
		return fn(row, any(v).(*R))
	})
}

// First returns the first row whose key starts with prefix, or nil. It is cheaper than a scan.
func (b Broadcast[R]) First(r Reader, prefix string) (row string, value *R) {
	tables, ok := r.(interface {
		FirstBroadcast(t *state.Table, prefix string) (string, state.Visitable)
	})
	if !ok {
		return b.scanFirst(r, prefix)
	}
	row, found := tables.FirstBroadcast(b.Table, prefix)
	value, _ = any(found).(*R)
	return row, value
}

func (b Broadcast[R]) scanFirst(r Reader, prefix string) (first string, value *R) {
	b.Scan(r, prefix, func(row string, found *R) bool {
		first, value = row, found
		return false
	})
	return first, value
}

// Query is a typed handle on a query.
type Query[Q, A any] struct{ *QueryPort }
