package topology

import (
	"fmt"
	"reflect"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Builder collects stages and connections until Build checks them.
type Builder struct {
	plan     *Plan
	faults   []string
	topics   map[string]*Topic
	features map[reflect.Type]Feature
	open     []string // the stages whose ports may stay unconnected; see [Cut] and [LeaveOpen]
	released []string

	stageOrder []string

	togetherStages, togetherTopics []string

	inputLevels []inputLevel
}

// link is a connection.
type link struct {
	out *operators.OutPort
	in  *operators.InPort
}

// New starts a topology.
func New(name string) *Builder {
	return &Builder{
		plan: &Plan{
			Name: name, inputs: map[string]*Input{}, ins: map[uint32]*operators.InPort{},
			outs: map[uint32]*operators.OutPort{}, timers: map[uint32]*operators.TimerPort{},
			tables: map[state.TableID]*state.Table{}, links: map[*operators.OutPort][]*operators.InPort{},
			sinks: map[*operators.OutPort]*SinkLink{}, queries: map[string]*operators.QueryPort{},
			stages: map[string]*Stage{}, asides: map[link]bool{},
		},
		topics: map[string]*Topic{}, features: map[reflect.Type]Feature{},
	}
}

const declareAdvice = "; call topology.Add first, and assign the port to its field in Declare, on a pointer receiver"

func (b *Builder) faultf(format string, args ...any) {
	b.faults = append(b.faults, fmt.Sprintf(format, args...))
}

// Faultf makes Build fail. It is for functions that add stages and check their arguments.
func Faultf(b *Builder, format string, args ...any) { b.faultf(format, args...) }

// Add places an operator as a stage and declares its ports; the operator's own
// fields hold them afterwards. It returns the operator.
func Add[O operators.Operator](b *Builder, name string, op O) O {
	if b.plan.stages[name] != nil {
		b.faultf("stage %q: added twice", name)
		return op
	}
	s := &Stage{Name: name, ID: state.StageID(state.IDOf(name)), Operator: op, Decl: &operators.Declaration{Stage: name}}
	op.Declare(s.Decl)
	b.plan.Stages = append(b.plan.Stages, s)
	b.plan.stages[name] = s
	return op
}

// Attach is [Add], and also connects the stage's ports with the topics that they name: it stands for
// a [Source], [Command] or [Sink] for each. Use Add to choose other topics.
func Attach[O operators.Operator](b *Builder, name string, op O) O {
	taken := b.plan.stages[name] != nil
	if Add(b, name, op); taken {
		return op // Add has reported it
	}
	decl := b.plan.stages[name].Decl
	for _, in := range decl.Ins {
		if s := in.Source; s != nil {
			b.addInput(&Input{Topic: s.Topic, Type: in.Name, Port: in, Key: s.Key, Idempotent: s.Idempotent, Facts: s.AnyAge, AfterBacklog: s.AfterBacklog})
		}
	}
	for _, out := range decl.Outs {
		if s := out.Sink; s != nil {
			b.addSink(&SinkLink{Topic: s.Topic, Port: out, Conflated: s.Conflated, Indexed: s.Indexed})
		}
	}
	return op
}

// InputTopic describes an input topic. Topics used by [Source] without it are
// plain ones.
func InputTopic(b *Builder, alias string, first bool) {
	b.ensureTopic(alias, true).First = first
}

// OptionalOutput describes an output topic that a cluster can do without; see [Topic].
func OptionalOutput(b *Builder, alias string) { b.ensureTopic(alias, false).Optional = true }

// ResentOutput describes an output topic that must have no gaps after a switch to a mirror of Kafka. A compacted topic
// needs no such declaration. The gaps of other output topics are only reported, because a late record may do harm.
func ResentOutput(b *Builder, alias string) { b.ensureTopic(alias, false).Resent = true }

func (b *Builder) ensureTopic(alias string, input bool) *Topic {
	t := b.topics[alias]
	if t == nil {
		t = &Topic{Alias: alias, Input: input}
		b.topics[alias] = t
	}
	if t.Input != input {
		b.faultf("topic %q: is both an input and an output", alias)
	}
	return t
}

// SourceOption changes how a [Source] is treated.
type SourceOption func(*Input)

// Idempotent inputs are not checked by (source, id); see [Input].
func Idempotent() SourceOption { return func(i *Input) { i.Idempotent = true } }

// OnlyIf passes over events from a topic for which wanted is false: they count as applied, but
// reach no operator, and their ids are not remembered. It only saves work, so wanted must depend on
// the event alone, and the operator must do nothing with the others if it gets them.
func OnlyIf[E any](wanted func(e *E) bool) SourceOption {
	return func(i *Input) { i.Wanted = func(e state.Visitable) bool { return wanted(any(e).(*E)) } }
}

// AnyAge inputs are never too old. Their operator must recognise late repeats itself.
func AnyAge() SourceOption { return func(i *Input) { i.Facts = true } }

// AfterBacklog is for inputs that lead to a decision which can't be taken back. Sent through the
// API while the cluster catches up, such an event waits briefly, and is then refused.
func AfterBacklog() SourceOption { return func(i *Input) { i.AfterBacklog = true } }

// Source takes events of the port's type from an input topic to the port, under
// the primary key that key gives.
func Source[E any](b *Builder, topic string, in operators.In[E], key func(e *E) string, opts ...SourceOption) {
	if in.InPort == nil {
		b.faultf("topic %q: source of an undeclared port"+declareAdvice, topic)
		return
	}
	b.addInput(newInput(b, topic, in, key, opts...))
}

func newInput[E any](b *Builder, topic string, in operators.In[E], key func(e *E) string, opts ...SourceOption) *Input {
	if key == nil {
		b.faultf("event type %q: has no key; pass a function that returns the field to group by", in.Name)
	}
	input := &Input{Topic: topic, Type: in.Name, Port: in.InPort,
		Key: func(e state.Visitable) string { return key(any(e).(*E)) }}
	for _, o := range opts {
		o(input)
	}
	return input
}

func (b *Builder) addInput(input *Input) {
	if input.Topic != "" {
		b.ensureTopic(input.Topic, true)
	}
	if b.plan.inputs[input.Type] != nil {
		// The input is still added, so that its port is not also reported as unfed.
		b.faultf("event type %q: has two sources; read it once with stream.From, "+
			"and share that stream with stream.KeyBy and stream.ToPort", input.Type)
	}
	if s := b.plan.stages[input.Port.Stage]; s != nil {
		input.Screener, _ = s.Operator.(Screener) // most operators are none
	}
	b.plan.inputs[input.Type] = input
	b.plan.Inputs = append(b.plan.Inputs, input)
}

// Command lets the API submit events of the port's type; they come on no topic.
func Command[E any](b *Builder, in operators.In[E], key func(e *E) string) {
	if in.InPort == nil {
		b.faultf("command to an undeclared port" + declareAdvice)
		return
	}
	b.addInput(newInput(b, "", in, key))
}

// ConnectOption changes how a [Connect] is treated.
type ConnectOption func(*Builder, link)

// Aside excludes a connection from the receiver's watermark. Use it for messages that
// change nothing the receiver derives from event time or passes on, such as questions and
// erasures.
func Aside() ConnectOption { return func(b *Builder, l link) { b.plan.asides[l] = true } }

// Connect leads an output port to an input port of the same event type.
func Connect[E any](b *Builder, out operators.Out[E], in operators.In[E], opts ...ConnectOption) {
	if out.OutPort == nil || in.InPort == nil {
		b.faultf("connection with an undeclared port" + declareAdvice)
		return
	}
	b.plan.links[out.OutPort] = append(b.plan.links[out.OutPort], in.InPort)
	for _, o := range opts {
		o(b, link{out.OutPort, in.InPort})
	}
}

// SinkOption changes how a [Sink] is treated.
type SinkOption func(*SinkLink)

// Conflated makes a sink publish only the latest event per key; see [SinkLink].
func Conflated() SinkOption { return func(s *SinkLink) { s.Conflated = true } }

// Indexed lets decisions of a sink be found by id; see [SinkLink].
func Indexed() SinkOption { return func(s *SinkLink) { s.Indexed = true } }

// Sink leads an output port to an output topic.
func Sink[E any](b *Builder, out operators.Out[E], topic string, opts ...SinkOption) {
	if out.OutPort == nil {
		b.faultf("topic %q: sink of an undeclared port"+declareAdvice, topic)
		return
	}
	s := &SinkLink{Topic: topic, Port: out.OutPort}
	for _, o := range opts {
		o(s)
	}
	b.addSink(s)
}

func (b *Builder) addSink(s *SinkLink) {
	if b.plan.sinks[s.Port] != nil {
		b.faultf("port %s>%s: has two sinks", s.Port.Stage, s.Port.Name)
		return
	}
	t := b.ensureTopic(s.Topic, false)
	t.Compacted = t.Compacted || s.Conflated
	b.plan.sinks[s.Port] = s
	b.plan.Sinks = append(b.plan.Sinks, s)
}

// Broadcast lets a stage read what another publishes under a different name. Build binds
// the other readers by name.
func Broadcast[R any](b *Builder, p operators.Publication[R], r operators.Broadcast[R]) {
	if p.PublicationPort == nil || r.ReadPort == nil {
		b.faultf("broadcast with an undeclared port" + declareAdvice)
		return
	}
	if r.Table != nil {
		b.faultf("broadcast %s/%s: bound twice", r.Stage, r.Name)
	}
	r.Table = p.Table
}
