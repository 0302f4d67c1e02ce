package operatortest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology"
)

// Network runs a plan with every key on its own: each message between two keys
// waits in a lane of theirs, and a seeded choice says which lane moves next. It
// makes every interleaving that groups could, and many more. Calls are atomic,
// lanes keep their order, timers fire before the next message.
type Network struct {
	Plan  *topology.Plan
	Store *memstate.Store
	Rand  *rand.Rand
	Now   state.Time // log time
	// FoundedAt is the feature level at which the cluster was founded, or 0 for an upgraded cluster.
	FoundedAt uint64

	Records   []*operators.Record
	Dead      []string // code and key of each failed call
	Calls     int
	Forgotten map[string]int // what each limit has dropped
	Blocked   string         // stage/key that gets nothing for now
	Lost      []string       // what is sent to these inputs is lost, as it may be in a cluster that was recovered

	broadcasts map[*state.Table]map[string]state.Visitable
	lanes      []*lane
	timers     []timer
	numbers    map[string]uint64
	index      uint64
	published  uint64 // changes of broadcast rows

	scratches map[string]*any
}

type lane struct {
	from, to string
	queue    []message
}

type message struct {
	in      *operators.InPort
	key     string
	payload state.Visitable
	time    state.Time
	depth   int
}

type timer struct {
	port    *operators.TimerPort
	key, id string
	due     state.Time
}

// NewNetwork starts a plan on empty state, with a seed for its choices.
func NewNetwork(plan *topology.Plan, seed uint64) *Network {
	store := memstate.New(plan.Tables(), codec.New())
	store.SetLevel(core.Level)
	return &Network{Plan: plan, Store: store, Rand: rand.New(rand.NewPCG(seed, 1)),
		Now: defaultStart, broadcasts: map[*state.Table]map[string]state.Visitable{}, numbers: map[string]uint64{},
		scratches: map[string]*any{}, Forgotten: map[string]int{}}
}

func (n *Network) scratchOf(stage string) *any {
	if n.scratches[stage] == nil {
		n.scratches[stage] = new(any)
	}
	return n.scratches[stage]
}

// Tell submits an outside event.
func (n *Network) Tell(eventType string, e state.Visitable) {
	in := n.Plan.Input(eventType)
	n.enqueueMessage("outside", in.Port, message{key: in.Key(e), payload: e, time: n.Now})
}

func (n *Network) enqueueMessage(from string, in *operators.InPort, m message) {
	if slices.Contains(n.Lost, in.Name) {
		return
	}
	m.in = in
	to := in.Stage + "/" + m.key
	for _, l := range n.lanes {
		if l.from == from && l.to == to {
			l.queue = append(l.queue, m)
			return
		}
	}
	n.lanes = append(n.lanes, &lane{from: from, to: to, queue: []message{m}})
}

// Step lets one lane deliver; it says whether there was any.
func (n *Network) Step() bool {
	n.fireDueTimers()
	n.lanes = slices.DeleteFunc(n.lanes, func(l *lane) bool { return len(l.queue) == 0 })
	open := slices.DeleteFunc(slices.Clone(n.lanes), func(l *lane) bool { return l.to == n.Blocked })
	if len(open) == 0 {
		return false
	}
	l := open[n.Rand.IntN(len(open))]
	m := l.queue[0]
	l.queue = l.queue[1:]
	n.deliverMessage(m)
	return true
}

// Settle delivers everything there is.
func (n *Network) Settle() {
	for n.Step() {
	}
}

func (n *Network) fireDueTimers() {
	for pass := 0; ; pass++ {
		var due []timer
		n.timers = slices.DeleteFunc(n.timers, func(t timer) bool {
			if t.due <= n.Now {
				due = append(due, t)
			}
			return t.due <= n.Now
		})
		if len(due) == 0 || pass > 100 {
			return
		}
		slices.SortFunc(due, func(a, b timer) int {
			return cmp.Or(cmp.Compare(a.due, b.due), cmp.Compare(a.key+a.id, b.key+b.id))
		})
		for _, t := range due {
			n.runHandler(t.port.Stage, message{key: t.key, time: n.Now}, nil, func(c operators.Context) error { return t.port.Fire(c, t.id) })
		}
	}
}

// Waits says whether an event of a type waits for delivery, first of its lane.
func (n *Network) Waits(name string) bool {
	return slices.ContainsFunc(n.lanes, func(l *lane) bool { return len(l.queue) > 0 && l.queue[0].in.Name == name })
}

// Deliver delivers an outside event at once, before all that waits.
func (n *Network) Deliver(eventType string, e state.Visitable) {
	in := n.Plan.Input(eventType)
	n.deliverMessage(message{in: in.Port, key: in.Key(e), payload: e, time: n.Now})
}

func (n *Network) deliverMessage(m message) {
	n.runHandler(m.in.Stage, m, m.in, func(c operators.Context) error { return m.in.Handle(c, m.payload) })
}

// runHandler runs a handler; a failed one is undone and its request refused.
func (n *Network) runHandler(stage string, m message, in *operators.InPort, fn func(c operators.Context) error) {
	n.Calls++
	c := &networkCall{n: n, stage: n.Plan.Stage(stage), m: m}
	c.cell = n.Store.Cell(state.CellID{Stage: c.stage.ID, Key: m.key})
	savepoint := n.Store.Savepoint()
	timers, records := slices.Clone(n.timers), len(n.Records)
	err := fn(c)
	if err == nil {
		for _, e := range c.effects {
			e()
		}
	} else {
		n.Store.Rollback(savepoint)
		n.timers, n.Records = timers, n.Records[:records]
		if !errors.Is(err, operators.ErrDuplicate) {
			n.Dead = append(n.Dead, operators.CodeOf(err)+" "+m.key)
		}
		if in != nil && in.Refuse != nil {
			out, key, answer := in.Refuse(m.payload, "fault:"+operators.CodeOf(err))
			for _, target := range n.Plan.Targets(out) {
				n.enqueueMessage(stage+"/"+m.key, target, message{key: key, payload: answer, time: m.time, depth: m.depth})
			}
		}
	}
	n.index++
	n.Store.Commit(n.index)
}

// networkCall is the [operators.Context] of a [Network]: a simplified model of the core's
// call, without size limits, expiry or causes.
type networkCall struct {
	operators.NoCall // a network has no connectors, files or timer queues

	n       *Network
	stage   *topology.Stage
	m       message
	cell    state.Cell
	effects []func()
}

func (c *networkCall) Key() string                                    { return c.m.key }
func (c *networkCall) LogTime() state.Time                            { return c.n.Now }
func (c *networkCall) EventTime() state.Time                          { return c.m.time }
func (c *networkCall) Level() uint8                                   { return core.Level }
func (c *networkCall) Watermark() state.Time                          { return c.n.Now }
func (c *networkCall) Cause() operators.Cause                         { return operators.Cause{} }
func (c *networkCall) Request() string                                { return "" }
func (c *networkCall) Row(t *state.Table, row string) state.Visitable { return c.cell.Get(t, row) }
func (c *networkCall) CountRows(t *state.Table) int                   { return c.cell.Count(t) }
func (c *networkCall) DeleteRow(t *state.Table, row string)           { c.cell.Delete(t, row) }
func (c *networkCall) Answer(string, string)                          {}
func (c *networkCall) Scratch() *any                                  { return c.n.scratchOf(c.stage.Name) }

var _ operators.Engine = (*networkCall)(nil)

func (c *networkCall) FoundedAt() uint64                { return c.n.FoundedAt }
func (c *networkCall) Present() state.Time              { return c.n.Now }
func (c *networkCall) Backlog() state.Time              { return 0 }
func (c *networkCall) IsReplay() bool                   { return false }
func (c *networkCall) BroadcastChanges() uint64         { return c.n.published + 1 }
func (c *networkCall) TableChanges(*state.Table) uint64 { return c.n.published + 1 }
func (c *networkCall) QueryScratch() *any               { return new(any) }
func (c *networkCall) CountShards() int                 { return 1 }

func (c *networkCall) ListKeys(stage, from string, limit int) []string {
	return c.n.Store.Keys(0, c.n.Plan.Stage(stage).ID, from, limit)
}

func (c *networkCall) CountForgotten(limit string, n int) {
	c.effects = append(c.effects, func() { c.n.Forgotten[limit] += n })
}

func (c *networkCall) ScanRows(t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	c.cell.Scan(t, prefix, from, fn)
}

func (c *networkCall) SetRow(t *state.Table, row string, value state.Visitable) {
	c.cell.Set(t, row, value, 0)
	most := t.MaxRows
	if raiser, raises := c.stage.Operator.(interface {
		FindRaisedLimit(level uint8, code string, t *state.Table) int
	}); raises {
		most = max(most, raiser.FindRaisedLimit(core.Level, operators.CodeTooManyRows, t))
	}
	if t.MaxRows > 0 && c.cell.Count(t) > most {
		panic(fmt.Sprintf("table %s: more than %d rows", t, most))
	}
}

func (c *networkCall) BroadcastRow(t *state.Table, row string) state.Visitable {
	return c.n.broadcasts[t][row]
}

func (c *networkCall) ScanBroadcast(t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	for _, row := range slices.Sorted(maps.Keys(c.n.broadcasts[t])) {
		if strings.HasPrefix(row, prefix) && row >= from && !fn(row, c.n.broadcasts[t][row]) {
			return
		}
	}
}

func (c *networkCall) Publish(p *operators.PublicationPort, row string, value state.Visitable) {
	c.effects = append(c.effects, func() {
		c.n.published++
		if c.n.broadcasts[p.Table] == nil {
			c.n.broadcasts[p.Table] = map[string]state.Visitable{}
		}
		if c.n.broadcasts[p.Table][row] = value; value == nil {
			delete(c.n.broadcasts[p.Table], row)
		}
	})
}

func (c *networkCall) Emit(out *operators.OutPort, key string, e state.Visitable) string {
	depth := c.m.depth + 1
	for _, in := range c.n.Plan.Targets(out) {
		if in.Refuse != nil || strings.Contains(out.Name, "answered") {
			depth = c.m.depth
		}
	}
	if depth > 32 {
		panic("too deep")
	}
	from := c.stage.Name + "/" + c.m.key
	c.effects = append(c.effects, func() {
		for _, in := range c.n.Plan.Targets(out) {
			c.n.enqueueMessage(from, in, message{key: key, payload: e, time: c.m.time, depth: depth})
		}
	})
	sink := c.n.Plan.SinkOf(out)
	if sink == nil || sink.Conflated {
		return ""
	}
	c.n.numbers[sink.Topic+key]++
	r := &operators.Record{Topic: sink.Topic, Type: out.Name, Key: key, Number: c.n.numbers[sink.Topic+key],
		Payload: state.Nested{Value: e}}
	r.ID = fmt.Sprintf("d-%s-%s-%d", sink.Topic, key, r.Number)
	c.n.Records = append(c.n.Records, r)
	return r.ID
}

func (c *networkCall) SetTimer(t *operators.TimerPort, id string, due state.Time) {
	c.ClearTimer(t, id)
	c.n.timers = append(c.n.timers, timer{port: t, key: c.m.key, id: id, due: due})
}

func (c *networkCall) ClearTimer(t *operators.TimerPort, id string) {
	c.n.timers = slices.DeleteFunc(c.n.timers, func(x timer) bool { return x.port == t && x.key == c.m.key && x.id == id })
}
