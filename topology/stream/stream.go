// Package stream adds ready operators to a topology: maps, filters, windows and joins on event
// time. docs/extend/windows-and-joins.md lists them.
//
// Their results do not depend on the order in which events arrive, unless an event is late; then
// it becomes a dead letter. The functions passed in follow the rules of package operators: they
// are deterministic, and change neither events nor the slices of an aggregate.
//
// Operators with state take a name, which is that of their stage and must stay. The others run
// inside the call of the stage before them.
//
// Start at [From].
package stream

import (
	"fmt"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// ptr constrains *T to be visitable.
type ptr[T any] interface {
	*T
	state.Visitable
}

// Stream is a flow of keyed events. Any number of operators may read it.
type Stream[E any] struct {
	stage
	rekeyed bool // keys may differ from the stage's
	readers []reader[E]
}

// reader is an operator that reads a stream.
type reader[E any] struct {
	read  func(c operators.Context, key string, e *E)
	wants func(e *E) bool // false if reading the event would have no effect; nil if it wants all
}

// stage is where a stream's events arise. It gains ports as readers are added.
type stage struct {
	builder *topology.Builder
	decl    *operators.Declaration
}

// declarer is the operator of every stage here.
type declarer struct{ decl *operators.Declaration }

func (o *declarer) Declare(d *operators.Declaration) { o.decl = d }

func addStage[E any](b *topology.Builder, name string) *Stream[E] {
	// If the name is taken, the spare declaration stays and Build reports it.
	o := topology.Add(b, name, &declarer{&operators.Declaration{Stage: name}})
	return &Stream[E]{stage: stage{b, o.decl}}
}

// addOrderedStage adds a stage that works in event time.
func addOrderedStage[E any](b *topology.Builder, name string, grace state.Time) *Stream[E] {
	s := addStage[E](b, name)
	operators.OrdersTimers(s.decl, grace)
	return s
}

func (s *Stream[E]) emitEvent(c operators.Context, key string, e *E) {
	if e == nil {
		return
	}
	for _, r := range s.readers {
		r.read(c, key, e)
	}
}

func (s *Stream[E]) wantsEvent(e *E) bool {
	return slices.ContainsFunc(s.readers, func(r reader[E]) bool { return r.wants == nil || r.wants(e) })
}

func (s *Stream[E]) forwardEvent(c operators.Context, e *E) error {
	s.emitEvent(c, c.Key(), e)
	return nil
}

// From reads the events of one type from a topic. Its stage is named after the type. An event
// that no reader takes, or that filters ahead of any Map drop, leaves no state.
func From[E any, P ptr[E]](b *topology.Builder, topic, eventType string, key func(*E) string, opts ...topology.SourceOption) *Stream[E] {
	s := addStage[E](b, eventType)
	topology.Source(b, topic, operators.On[E, P](s.decl, eventType, s.forwardEvent), key,
		append([]topology.SourceOption{topology.OnlyIf(s.wantsEvent)}, opts...)...)
	return s
}

// FromPort reads what an operator of your own emits.
func FromPort[E any, P ptr[E]](b *topology.Builder, name string, out operators.Out[E]) *Stream[E] {
	s := addStage[E](b, name)
	topology.Connect(b, out, operators.On[E, P](s.decl, "event", s.forwardEvent))
	return s
}

// To writes a stream to a topic, as records of a type.
func To[E any, P ptr[E]](s *Stream[E], topic, eventType string, opts ...topology.SinkOption) {
	// Records are numbered by the key that emits them, and a stage has one port for each type.
	if s.rekeyed || slices.ContainsFunc(s.decl.Outs, func(out *operators.OutPort) bool { return out.Name == eventType }) {
		sink := addStage[E](s.builder, topic+"."+eventType)
		feedStage[E, P](s, sink.decl, "event", sink.forwardEvent)
		s = sink
	}
	topology.Sink(s.builder, addPort[E, P](s, eventType), topic, opts...)
}

// ToPort leads a stream to an operator of your own.
func ToPort[E any, P ptr[E]](s *Stream[E], in operators.In[E]) {
	if in.InPort == nil {
		topology.Faultf(s.builder, "stage %q: stream to an undeclared port", s.decl.Stage)
		return
	}
	// Only the ids of input ports and sinks are stored, so this name may change.
	topology.Connect(s.builder, addPort[E, P](s, fmt.Sprintf("%s-%d", in.Name, len(s.decl.Outs))), in)
}

func addPort[E any, P ptr[E]](s *Stream[E], name string) operators.Out[E] {
	out := operators.Emits[E, P](s.decl, name)
	s.readers = append(s.readers, reader[E]{read: func(c operators.Context, key string, e *E) { out.Emit(c, key, e) }})
	return out
}

func feedStage[E any, P ptr[E]](s *Stream[E], d *operators.Declaration, port string, handle func(operators.Context, *E) error) {
	ToPort[E, P](s, operators.On[E, P](d, port, handle))
}

// Map replaces each event by fn's result, or drops it if that is nil.
func Map[E, R any](s *Stream[E], fn func(*E) *R) *Stream[R] {
	out := &Stream[R]{stage: s.stage, rekeyed: s.rekeyed}
	s.readers = append(s.readers, reader[E]{read: func(c operators.Context, key string, e *E) { out.emitEvent(c, key, fn(e)) }})
	return out
}

// FlatMap replaces each event by any number of others.
func FlatMap[E, R any](s *Stream[E], fn func(*E) []R) *Stream[R] {
	out := &Stream[R]{stage: s.stage, rekeyed: s.rekeyed}
	s.readers = append(s.readers, reader[E]{read: func(c operators.Context, key string, e *E) {
		for _, r := range fn(e) {
			out.emitEvent(c, key, &r)
		}
	}})
	return out
}

// Filter passes the events that keep accepts. It may ask twice about one event.
func Filter[E any](s *Stream[E], keep func(*E) bool) *Stream[E] {
	out := &Stream[E]{stage: s.stage, rekeyed: s.rekeyed}
	s.readers = append(s.readers, reader[E]{
		read: func(c operators.Context, key string, e *E) {
			if keep(e) {
				out.emitEvent(c, key, e)
			}
		},
		wants: func(e *E) bool { return keep(e) && out.wantsEvent(e) },
	})
	return out
}

// KeyBy gives each event another key, which must not be empty.
func KeyBy[E any](s *Stream[E], key func(*E) string) *Stream[E] {
	out := &Stream[E]{stage: s.stage, rekeyed: true}
	s.readers = append(s.readers, reader[E]{
		read:  func(c operators.Context, _ string, e *E) { out.emitEvent(c, key(e), e) },
		wants: out.wantsEvent,
	})
	return out
}

// Merge unites streams of one type.
func Merge[E any, P ptr[E]](a, b *Stream[E], name string) *Stream[E] {
	out := addStage[E](a.builder, name)
	in := operators.On[E, P](out.decl, "event", out.forwardEvent)
	ToPort[E, P](a, in)
	ToPort[E, P](b, in)
	return out
}
