package topology

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Plan is a checked topology. It must not be changed.
type Plan struct {
	Name    string
	Stages  []*Stage // in the order they were added, or that of [FixStageOrder]
	Inputs  []*Input
	Sinks   []*SinkLink
	Topics  []Topic  // every input and output topic alias, sorted
	Retired []string // see [Retired]
	Ordered []*Stage // those with [operators.OrdersTimers], upstream first

	StateTopics []*StateTopic // in the order of their stages

	inputs  map[string]*Input
	ins     map[uint32]*operators.InPort
	outs    map[uint32]*operators.OutPort
	timers  map[uint32]*operators.TimerPort
	tables  map[state.TableID]*state.Table
	links   map[*operators.OutPort][]*operators.InPort
	asides  map[link]bool
	sinks   map[*operators.OutPort]*SinkLink
	queries map[string]*operators.QueryPort
	stages  map[string]*Stage
}

// Stage is a named instance of an operator.
type Stage struct {
	Name     string
	ID       state.StageID
	Operator operators.Operator
	Decl     *operators.Declaration
	// Topics are the aliases of the input topics the stage transitively
	// consumes, and Depth its longest path from one: they give its event clock.
	// The way from a partition to an event's primary key counts too, as the two
	// may be of different groups.
	Topics []string
	Depth  int
	// Delay is the largest sum of graces on a path to an ordered stage, with its own.
	Delay state.Time
	// Together is set for the stages that were named to [Together].
	Together bool
}

// HasClock reports whether the stage uses its event clock.
func (s *Stage) HasClock() bool {
	return s.Decl.Watermark || slices.ContainsFunc(s.Decl.Timers, func(t *operators.TimerPort) bool { return t.Clock == operators.EventClock })
}

// MustTable returns the table with a stored name. Such names never change, so it panics if the stage has none.
func (s *Stage) MustTable(name string) *state.Table {
	for _, t := range s.Decl.Tables {
		if t.Name == name {
			return t
		}
	}
	panic("topology: stage " + s.Name + " has no table " + name)
}

// Input takes one event type from outside to the stage that owns its primary
// key.
type Input struct {
	Topic string // alias, such as "sales"
	Type  string // event type name
	Port  *operators.InPort
	// Key gives an event's primary key: the key at which (source, id) is
	// checked and the outcome counted.
	Key func(e state.Visitable) string
	// Idempotent inputs are not checked by (source, id): their operator
	// recognises repetition by content.
	Idempotent bool
	// Wanted, if set, says whether an event can have any effect; see [OnlyIf].
	Wanted func(e state.Visitable) bool
	// Screener is the port's operator, if it is one.
	Screener Screener
	// Facts are reference data, which is never too old. Build sets it for First topics; see also [AnyAge].
	Facts bool
	// AfterBacklog events from the API wait until the topics are read; see [AfterBacklog].
	AfterBacklog bool
	// Since is the feature level that the type needs, or 0: its port's, or that of [InputsSince].
	Since uint64
	// Together is that of the port's stage.
	Together bool
}

// Screener is an operator that keeps some events of the API out of the log, when they are sent and when they are
// redriven. One node decides that, so a new refusal needs no feature level. Events from a topic are not screened.
// The repeat of an event that an earlier build has accepted is refused too, instead of being answered as a duplicate.
type Screener interface {
	// ScreenInput returns why an event is refused, or nil. It runs on any goroutine, and must depend on the event alone.
	ScreenInput(e state.Visitable) *operators.Rejection
}

// SinkLink takes what a port emits to an output topic.
type SinkLink struct {
	Topic string // alias, such as "allocations"
	Port  *operators.OutPort
	// Conflated ports publish only the latest event per record key, in rounds
	// that are ConflateEvery of log time apart; their topic is compacted.
	Conflated bool
	// Indexed ports keep decision id → key for IndexLifetime, so that a
	// decision can be found by its id.
	Indexed bool
}

// ConflateEvery is the least log time between two rounds of conflated records.
const ConflateEvery = 100 * state.Millisecond

// IndexLifetime is how long a decision can be found by its id.
//
// Limit (retention): A decision's entry in the index of decision ids.
// Beyond: The decision can't be looked up by id.
const IndexLifetime = 7 * state.Day

// DeadLetterTopic is the alias of the topic that every plan has: what could not
// be applied, and why.
const DeadLetterTopic = "dead-letters"

// Topic is one topic alias of the plan.
type Topic struct {
	Alias     string
	Input     bool
	Compacted bool
	// First topics are read to their end before other inputs start: they
	// carry what others refer to.
	First bool
	// Optional outputs need not exist until an event asks for them; see [operators.TopicUser].
	Optional bool
	// Together inputs are read by the group of the stages that decide together; see [TogetherTopics].
	Together bool
	// Resent outputs get their missing records again after a switch to a mirror of Kafka; see [ResentOutput].
	Resent bool
}

// Input finds the input for an event type, or nil.
func (p *Plan) Input(eventType string) *Input { return p.inputs[eventType] }

// In finds an input port by its stored id, or nil.
func (p *Plan) In(id uint32) *operators.InPort { return p.ins[id] }

// Out finds an output port by its stored id, or nil.
func (p *Plan) Out(id uint32) *operators.OutPort { return p.outs[id] }

// Timer finds a kind of timer by its stored id, or nil.
func (p *Plan) Timer(id uint32) *operators.TimerPort { return p.timers[id] }

// Table finds a table by its stored id, or nil.
func (p *Plan) Table(id state.TableID) *state.Table { return p.tables[id] }

// Tables lists every table of every stage, broadcast tables included.
func (p *Plan) Tables() []*state.Table {
	var all []*state.Table
	for _, s := range p.Stages {
		all = append(all, s.Decl.Tables...)
		for _, pub := range s.Decl.Publications {
			all = append(all, pub.Table)
		}
	}
	for _, s := range p.Stages {
		for _, r := range s.Decl.ReadPorts {
			if r.Table != nil && !slices.ContainsFunc(all, func(t *state.Table) bool { return t.ID == r.Table.ID }) {
				all = append(all, r.Table) // its publisher was left out; see [Cut] and [LeaveOpen]
			}
		}
	}
	return all
}

// Targets are the input ports an output port is connected to.
func (p *Plan) Targets(out *operators.OutPort) []*operators.InPort { return p.links[out] }

// TargetsAt are those [Plan.Targets] that get messages at a feature level; see [operators.Stream.Since].
func (p *Plan) TargetsAt(out *operators.OutPort, level uint8) []*operators.InPort {
	return slices.DeleteFunc(slices.Clone(p.links[out]), func(in *operators.InPort) bool { return level < max(out.Since, in.Since) })
}

// SinkOf is where an output port leads to outside, or nil.
func (p *Plan) SinkOf(out *operators.OutPort) *SinkLink { return p.sinks[out] }

// Stage finds a stage by name, or nil.
func (p *Plan) Stage(name string) *Stage { return p.stages[name] }

// Query finds a stage's query, or nil.
func (p *Plan) Query(stage, name string) *operators.QueryPort { return p.queries[stage+"/"+name] }
