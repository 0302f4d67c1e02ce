package operatortest

import (
	"cmp"
	"fmt"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology"
)

// Rig runs a plan on real cores over in-memory stores, with a clock that the test steps.
// Lanes between groups deliver at once and in order.
type Rig struct {
	// Through, if it is set, is handed every outside event first, and may change it.
	Through func(e *operators.Event) error
	// Emitted, if it is set, is handed every record that comes out.
	Emitted func(r *operators.Record)
	// Peak is the most work that one message has caused, and Forgotten what each limit has dropped.
	// A test may reset both.
	Peak      core.Peak
	Forgotten map[string]int

	plan         *topology.Plan
	sharding     state.Sharding
	groups       []*group
	codec        state.Codec
	now          state.Time
	present      state.Time       // see [Rig.SetPresent]
	next         map[string]int64 // offset per input topic
	ids          int
	idles        bool         // see [Rig.LetIdle]
	laneMessages int          // messages between groups so far
	lastExchange state.Time   // when groups last exchanged watermarks
	slow         bool         // see [Rig.Slow]
	lanes        []*core.Lane // waiting for [Rig.Deliver]
}

// group is one of the rig's cores with its log.
type group struct {
	core  *core.Core
	store *memstate.Store
	index uint64

	config   core.Config
	snapshot *memstate.Store // see [Rig.Snapshot]
	log      [][]byte        // the entries after the snapshot, if there is one
}

// shards is large enough to spread a test's keys.
const shards = 16

// topicID is the Kafka id that every input topic of a rig has.
const topicID = "00000000000000000000000000000000"

// lateness is how far behind the newest event a watermark stays, as by default.
const lateness = 10 * state.Second

// maxTicks is how many entries without items may follow each other at one time.
const maxTicks = 10_000

// NewRig starts a plan on empty state at a log time, in one group.
func NewRig(plan *topology.Plan, start state.Time) (*Rig, error) { return NewRigOf(1, plan, start) }

// NewRigOf is NewRig with so many groups, over which shards are spread.
func NewRigOf(groups int, plan *topology.Plan, start state.Time) (*Rig, error) {
	return NewRigAt(core.Level, groups, plan, start)
}

// NewRigAt is NewRigOf at a feature level.
func NewRigAt(level uint64, groups int, plan *topology.Plan, start state.Time) (*Rig, error) {
	return newRig(level, groups, state.Sharding{Shards: shards}, plan, start)
}

// NewReservedRig is NewRigOf with shards reserved as in a new cluster; see [topology.Together]. The other rigs
// spread all stages over the groups, as older clusters do.
func NewReservedRig(groups int, plan *topology.Plan, start state.Time) (*Rig, error) {
	return newRig(core.Level, groups, state.ReserveShards(shards, groups), plan, start)
}

func newRig(level uint64, groups int, sharding state.Sharding, plan *topology.Plan, start state.Time) (*Rig, error) {
	r := &Rig{plan: plan, sharding: sharding, codec: codec.New(), now: start, next: map[string]int64{}, Forgotten: map[string]int{}}
	for n := range groups {
		store := memstate.New(core.Tables(plan), r.codec)
		config := core.Config{Plan: plan, Codec: r.codec, Shards: shards, Reserved: sharding.Reserved,
			Group: n, Groups: groups, Incarnation: 1, Clock: core.ClockWall, Lateness: lateness,
			GroupOf: func(s state.Shard) int { return r.dealShard(s, groups) }}
		k, err := core.New(config, store)
		if err != nil {
			return nil, err
		}
		r.groups = append(r.groups, &group{core: k, store: store, config: config})
	}
	if err := r.Raise(level); err != nil {
		return nil, err
	}
	for _, t := range plan.Topics {
		if t.Input {
			p := partitionOf(t.Alias)
			if _, err := r.runEntry(r.groupOfPartition(p), core.Item{Control: &core.Control{Kind: core.ControlOpen, Partition: &p}}); err != nil {
				return nil, err
			}
		}
	}
	return r, r.sendHeartbeats(false, &Effects{})
}

// Raise puts a feature level in force in all groups.
func (r *Rig) Raise(level uint64) error {
	for _, g := range r.groups {
		if g.core.Level() >= level {
			continue
		}
		if _, err := r.runEntry(g, core.Item{Control: &core.Control{Kind: core.ControlRaise, Level: level}}); err != nil {
			return err
		}
	}
	return nil
}

// MarkNewCluster makes the rig a cluster that was founded at its level; see [operators.IsFoundedSince].
// Call it before the first event. Without it a rig is an upgraded cluster.
func (r *Rig) MarkNewCluster() error {
	for _, g := range r.groups {
		if _, err := r.runEntry(g, core.Item{Control: core.NewFoundingRaise(g.core.Level())}); err != nil {
			return err
		}
	}
	return nil
}

func (r *Rig) groupOfKey(stage, key string) *group {
	return r.groupOf(r.sharding.ShardOf(key, r.plan.IsTogether(stage)))
}

func (r *Rig) groupOfPartition(p core.Partition) *group {
	return r.groupOf(core.PartitionShard(p, r.plan, r.sharding))
}

func (r *Rig) dealShard(s state.Shard, groups int) int {
	if r.sharding.Reserved > 0 {
		return r.sharding.FirstGroup(s, groups)
	}
	return int(s) % groups
}

func (r *Rig) groupOf(s state.Shard) *group {
	if s >= shards { // a group's own
		return r.groups[s-shards]
	}
	return r.groups[r.dealShard(s, len(r.groups))]
}

func partitionOf(topic string) core.Partition { return core.Partition{Topic: topic, TopicID: topicID} }

// Now is the log time of the next entry.
func (r *Rig) Now() state.Time { return r.now }

// Envelope is what travels beside an event. Zero fields are filled in: a new
// id, the clock's time.
type Envelope struct {
	Source string
	ID     string
	Time   state.Time

	IsDelayed bool // see [operators.IsDelayed]
}

// Effects are the results of an event or a step of the clock.
type Effects struct {
	Duplicate bool
	Records   []*operators.Record // dead letters among them; see [DeadLetterOf]
	Replies   []core.Reply
}

// DeadLetterOf is the dead letter that a record tells of, or nil.
func DeadLetterOf(r *operators.Record) *operators.DeadLetter {
	if r.Topic != core.DeadLetterTopic {
		return nil
	}
	return r.Payload.Value.(*operators.DeadLetter)
}

// Tell applies one outside event and all that follows from it now.
func (r *Rig) Tell(eventType string, e state.Visitable, env Envelope) (*Effects, error) {
	input := r.plan.Input(eventType)
	if input == nil {
		return nil, fmt.Errorf("plan %s: no input takes %q", r.plan.Name, eventType)
	}
	if env.ID == "" {
		r.ids++
		env.ID = fmt.Sprintf("e-%d", r.ids)
	}
	ev := operators.Event{Source: cmp.Or(env.Source, "story"), ID: env.ID, Type: eventType, Time: cmp.Or(env.Time, r.now), Payload: state.Nested{Value: e}}
	if r.Through != nil {
		if err := r.Through(&ev); err != nil {
			return nil, err
		}
		e = ev.Payload.Value
	}
	item, at := core.Item{Command: &core.Command{Event: ev, Answer: true}}, r.groupOfKey(input.Port.Stage, input.Key(e))
	if input.Topic != "" && ev.Source != operators.ImportSource {
		ev.Offset = r.next[input.Topic]
		r.next[input.Topic]++
		item = core.Item{Range: &core.Range{Partition: partitionOf(input.Topic), From: ev.Offset, To: ev.Offset + 1,
			Events: []operators.Event{ev}, IsDelayed: env.IsDelayed}}
		at = r.groupOfPartition(item.Range.Partition)
	}
	before := r.countDuplicates()
	effects, err := r.runEntry(at, item)
	if err != nil {
		return nil, err
	}
	effects.Duplicate = r.countDuplicates() > before
	return effects, nil
}

// Redrive tries a dead letter again. sent is its event, if that has to be read from its topic again.
func (r *Rig) Redrive(d *operators.DeadLetter, sent *operators.Event) (core.Reply, error) {
	redrive := &core.Control{ID: "redrive", Kind: core.ControlRedrive, DeadLetter: d.ID}
	if d.External {
		redrive.Event = sent
	}
	shard, _ := core.DeadLetterShard(d.ID)
	effects, err := r.runEntry(r.groupOf(shard), core.Item{Control: redrive})
	if err != nil {
		return core.Reply{}, err
	}
	return effects.Replies[0], nil
}

func (r *Rig) countDuplicates() (n int64) {
	for _, g := range r.groups {
		g.core.VisitCounters(func(_ string, _, duplicates, _, _ int64) { n += duplicates })
	}
	return n
}

// nextTimer is the earliest timer and its group, the first of several.
func (r *Rig) nextTimer() (due state.Time, at *group) {
	for _, g := range r.groups {
		if t := g.core.NextTimer(); t != 0 && (due == 0 || t < due) {
			due, at = t, g
		}
	}
	return due, at
}

// runEntry applies an entry and then ticks as long as a timer is due.
func (r *Rig) runEntry(at *group, items ...core.Item) (*Effects, error) {
	effects := &Effects{}
	for range maxTicks {
		if err := r.applyAndRelay(effects, at, items); err != nil {
			return nil, err
		}
		due, next := r.nextTimer()
		if due == 0 || due > r.now {
			r.reportEmitted(effects.Records)
			return effects, nil
		}
		at, items = next, nil
	}
	return nil, fmt.Errorf("timers still fire after %d ticks at %s", maxTicks, r.now)
}

func (r *Rig) reportEmitted(records []*operators.Record) {
	if r.Emitted == nil {
		return
	}
	for _, record := range records {
		r.Emitted(record)
	}
}

// applyAndRelay applies an entry in one group and what follows from it in others.
func (r *Rig) applyAndRelay(effects *Effects, at *group, items []core.Item) error {
	type entry struct {
		at    *group
		items []core.Item
	}
	for queue := []entry{{at, items}}; len(queue) > 0; queue = queue[1:] {
		out, err := r.applyEntry(queue[0].at, queue[0].items...)
		if err != nil {
			return err
		}
		effects.Records = append(effects.Records, out.Records...)
		effects.Replies = append(effects.Replies, out.Replies...)
		for _, ack := range out.LaneAcks {
			queue = append(queue, entry{r.groupOf(state.Shard(ack.From)), []core.Item{{LaneAck: &ack}}})
		}
		r.laneMessages += len(out.Lanes)
		for _, l := range out.Lanes {
			lane := &core.Lane{Incarnation: 1, From: uint64(l.From), To: uint64(l.To), First: l.Number, Messages: []core.Message{*l.Message}}
			if r.slow {
				r.lanes = append(r.lanes, lane)
				continue
			}
			queue = append(queue, entry{r.groupOf(l.To), []core.Item{{Lane: lane}}})
		}
	}
	return nil
}

// SetPresent makes what follows a backlog, until the clock has reached a time; see [operators.Present].
func (r *Rig) SetPresent(at state.Time) { r.present = at }

// applyEntry applies one entry, through the bytes that a log would hold.
func (r *Rig) applyEntry(g *group, items ...core.Item) (*core.Output, error) {
	g.index++
	level := g.core.Level()
	e := &core.Entry{Level: level, Time: r.now, Items: items}
	if r.present > r.now {
		e.Present, e.Reached = r.present, r.now
	}
	b, err := r.codec.Append(nil, uint8(level), e)
	if err != nil {
		return nil, fmt.Errorf("encode entry %d: %w", g.index, err)
	}
	if g.snapshot != nil {
		g.log = append(g.log, slices.Clone(b))
	}
	var entry core.Entry
	if err := r.codec.Decode(b, &entry); err != nil {
		return nil, fmt.Errorf("decode entry %d: %w", g.index, err)
	}
	out := g.core.Apply(g.index, &entry)
	if out.Halt != nil {
		return nil, fmt.Errorf("halted at entry %d, message %d: %s", out.Halt.Index, out.Halt.Message, out.Halt.Code)
	}
	r.Peak.Include(&out.Peak)
	for _, f := range out.Forgotten {
		r.Forgotten[f.Limit] += f.Count
	}
	if len(out.Seeks) > 0 {
		return nil, fmt.Errorf("entry %d: the range did not fit: %v", g.index, out.Seeks)
	}
	return out, nil
}

// Slow sets whether new messages between groups wait for [Rig.Deliver].
func (r *Rig) Slow(slow bool) { r.slow = slow }

// Deliver delivers one waiting message, or returns false. pick chooses among n of them;
// the oldest message of the chosen one's lane is delivered.
func (r *Rig) Deliver(pick func(n int) int) (*Effects, bool, error) {
	if len(r.lanes) == 0 {
		return &Effects{}, false, nil
	}
	picked := r.lanes[pick(len(r.lanes))]
	i := slices.IndexFunc(r.lanes, func(l *core.Lane) bool { return l.From == picked.From && l.To == picked.To })
	l := r.lanes[i]
	r.lanes = slices.Delete(r.lanes, i, i+1)
	effects, err := r.runEntry(r.groupOf(state.Shard(l.To)), core.Item{Lane: l})
	return effects, true, err
}
