package operators

import "anabranch.dev/state"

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
	// Since is the feature level that opens the port, or 0. Below it the core acts as a build that
	// lacks the port: it refuses events from outside, and sends no message from or to the port.
	Since uint8
	// Erases is the subject, such as "identifier", whose erasure the port carries, or "". Build
	// connects each such output with each input of the same subject.
	Erases string
}

// InPort is where a stage takes events of one type.
type InPort struct {
	Stream
	Handle func(c Context, e state.Visitable) error
	// Refuse is set for requests: it names the answer to give when the
	// request itself could not be processed, so that no asker waits for ever.
	Refuse func(req state.Visitable, code string) (out *OutPort, key string, answer state.Visitable)
	Source *Source // nil for a port that only other stages feed

	declaration *Declaration // of its stage
}

// OutPort is where a stage emits events of one type.
type OutPort struct {
	Stream
	Sink *Sink // nil for a port that leads only to other stages
}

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
	Since       uint8 // below this feature level, the core drops what is published
}

// ReadPort is where a stage reads a broadcast table. The topology binds it to the one of the same name.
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
	Lookup      *Lookup // nil for a query without a route of its own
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

// Get returns a row as this group has it, which must not be changed, or nil.
func (p Publication[R]) Get(r Reader, row string) *R {
	value, _ := any(r.BroadcastRow(p.Table, row)).(*R)
	return value
}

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

// Seek returns the first row with a prefix whose key is not below from, or nil.
func (b Broadcast[R]) Seek(r Reader, prefix, from string) (value *R) {
	value, _ = any(seekBroadcast(r, b.Table, prefix, from).Value).(*R)
	return value
}

// First returns the first row whose key starts with prefix, or nil. It is cheaper than a scan.
func (b Broadcast[R]) First(r Reader, prefix string) (row string, value *R) {
	row, found := findFirstBroadcast(r, b.Table, prefix)
	value, _ = any(found).(*R)
	return row, value
}

// Query is a typed handle on a query.
type Query[Q, A any] struct{ *QueryPort }
