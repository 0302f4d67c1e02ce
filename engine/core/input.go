package core

import (
	"strings"

	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// partition is the cached position of one input partition.
type partition struct {
	name  string
	shard state.Shard
	row   positionRow
	dirty bool
}

func (p *partition) copyRow() *positionRow {
	row := p.row
	return &row
}

// counter is the cached outcome count of one origin.
type counter struct {
	name    string
	row     counterRow
	touched bool
}

// apiOrigin is the origin under which API events are counted.
const apiOrigin = "api"

// PartitionState is how far a partition has been applied, with the outcomes of
// its events in this group.
type PartitionState struct {
	Partition                                Partition
	Next                                     int64
	Events, Applied, Duplicates, DeadLetters int64
	High                                     state.Time
	Idle                                     bool
	Gap                                      string
}

// Partitions lists the input partitions whose positions this group keeps.
func (c *Core) Partitions() []PartitionState {
	all := make([]PartitionState, 0, len(c.partitions))
	for _, p := range c.partitions {
		s := PartitionState{Partition: p.row.Partition, Next: p.row.Next, Events: p.row.Events,
			High: p.row.High, Idle: p.row.Idle, Gap: p.row.Gap}
		if k := c.counters[p.name]; k != nil {
			s.Applied, s.Duplicates, s.DeadLetters = k.row.Applied, k.row.Duplicates, k.row.DeadLetters
		}
		all = append(all, s)
	}
	return all
}

// Counters reports the outcomes counted in this group by origin: a partition's
// name, or "api". Origins of other groups' partitions are among them.
func (c *Core) Counters(fn func(origin string, applied, duplicates, deadLetters int64)) {
	c.store.Cell(c.groupCellID()).Scan(tabCounter, "", "", func(name string, v state.Visitable) bool {
		r := v.(*counterRow)
		fn(name, r.Applied, r.Duplicates, r.DeadLetters)
		return true
	})
}

// Next is where a partition's source goes on, and whether it was opened.
func (c *Core) Next(p Partition) (next int64, open bool) {
	if q := c.byID[p]; q != nil {
		return q.row.Next, true
	}
	return 0, false
}

func (c *Core) partitionCell(p *partition) state.Cell {
	return c.store.Cell(state.CellID{Shard: p.shard, Stage: idPosition, Key: p.name})
}

func (c *Core) addPartition(p *partition) {
	topic := p.row.Partition.Topic
	c.partitions, c.byTopic[topic], c.byID[p.row.Partition] = append(c.partitions, p), append(c.byTopic[topic], p), p
}

func (c *Core) setPartitions(all []*partition) {
	c.partitions, c.byTopic, c.byID = nil, map[string][]*partition{}, map[Partition]*partition{}
	for _, p := range all {
		c.addPartition(p)
	}
}

func (c *Core) loadPartitions(shard state.Shard) {
	c.store.Cells(shard, idPosition, func(key string, cell state.Cell) bool {
		if row, ok := cell.Get(tabPosition, "").(*positionRow); ok {
			c.addPartition(&partition{name: key, shard: shard, row: *row})
		}
		return true
	})
}

// outcomes counts what became of an outside event, under the partition it came
// from, or as one of the API's. Events of one partition come in runs.
func (c *Core) outcomes(topicID string, cause *operators.Cause) *counterRow {
	if cause.Topic == "" {
		return c.touch(c.counter(apiOrigin))
	}
	p := Partition{Topic: cause.Topic, TopicID: topicID, Partition: cause.Partition}
	if p != c.origin || c.originCount == nil {
		c.origin, c.originCount = p, c.counter(p.String())
	}
	return c.touch(c.originCount)
}

func (c *Core) counter(origin string) *counter {
	k := c.counters[origin]
	if k == nil {
		k = &counter{name: origin}
		c.counters[origin] = k
	}
	return k
}

// touch gives an origin's outcomes, to be added to.
func (c *Core) touch(k *counter) *counterRow {
	if !k.touched {
		k.touched = true
		c.touched = append(c.touched, k)
	}
	return &k.row
}

// markPasses bounds how often timers that set timers for at once fire at a mark.
const markPasses = 1000

// applyRange applies what of a range lies at and above the partition's next.
func (c *Core) applyRange(r *Range) {
	p := c.byID[r.Partition]
	if p == nil || !c.serves(p.shard) {
		c.out.Wants = append(c.out.Wants, Want{Partition: r.Partition, Next: -1})
		return
	}
	if r.From > p.row.Next {
		c.out.Wants = append(c.out.Wants, Want{Partition: r.Partition, Next: p.row.Next})
		return
	}
	if r.To <= p.row.Next {
		return
	}
	mark := len(r.Events) == 0 && r.Time > c.group.LogTime
	c.advance(r.Time)
	for n := 0; mark && n < markPasses && c.timersDue(); n++ {
		c.fireTimers() // whatever is due up to here, and what that sets
	}
	p.dirty = true
	for i := range r.Events {
		e := &r.Events[i]
		if e.Offset < p.row.Next {
			continue
		}
		c.seeTime(p, e)
		p.row.Events++
		c.event(p, e)
	}
	p.row.Next = r.To
	if planted.Is("core: position one short") && len(r.Events) > 0 {
		p.row.Next--
	}
}

// seeTime moves a partition's event clock on, up to log time.
func (c *Core) seeTime(p *partition, e *operators.Event) {
	high := min(e.Time, c.group.LogTime)
	if e.Reject != nil || high <= p.row.High && !p.row.Idle {
		return
	}
	if p.row.Idle {
		c.marks.keep(c, p.row.Partition.Topic)
	}
	p.row.High = max(p.row.High, high)
	p.row.Idle = false
	c.marks.keep(c, p.row.Partition.Topic)
}

// event takes one event of a partition to its primary key.
func (c *Core) event(p *partition, e *operators.Event) {
	c.fireTimers()
	m := &c.outsideMessage
	*m = Message{Kind: KindPrimary, Time: e.Time, TopicID: p.row.Partition.TopicID, Cause: operators.Cause{
		Topic: p.row.Partition.Topic, Partition: p.row.Partition.Partition, Offset: e.Offset, Index: e.Index,
		Source: e.Source, ID: e.ID, Time: e.Time, Trace: e.Trace}}
	skip := c.begin()
	input, value, key, code := c.resolve(e, true)
	if skip {
		value, code = nil, operators.CodeSkipped // without fields, as followers of level 1 have it
	}
	if code != "" {
		c.refuse(p.shard, m, e, value, code)
		return
	}
	m.Port, m.Key, m.Payload = uint64(input.Port.ID), key, e.Payload
	if to := c.shardOf(key); c.local(p.shard, to) {
		c.primary(input, to, m, value)
	} else {
		c.toLane(p.shard, to, m)
	}
}

// resolve finds an event's input, payload and primary key. What only the API may
// submit is unknown on a topic. There is a value only where a stage takes the type:
// of others there may be one at hand, but only where the event was proposed.
func (c *Core) resolve(e *operators.Event, external bool) (input *topology.Input, value state.Visitable, key, code string) {
	if e.Reject != nil {
		return nil, nil, "", e.Reject.Code
	}
	if input = c.plan.Input(e.Type); input == nil || external && input.Topic == "" {
		return nil, nil, "", operators.CodeUnknownType
	}
	if value = c.payload(&e.Payload, input.Port.New); value == nil {
		return nil, nil, "", "payload_undecodable"
	}
	key = input.Key(value)
	if !validKey(key, c.level) {
		return nil, value, "", operators.CodeKeyInvalid
	}
	return input, value, key, ""
}

func validKey(key string, level uint8) bool {
	return key != "" && len(key) <= state.KeyLimitsAt(level).Key && strings.IndexByte(key, 0) < 0
}

// refuse dead-letters an event before it reached its primary key, in the shard
// it came from. value is what [Core.resolve] has given.
func (c *Core) refuse(shard state.Shard, m *Message, e *operators.Event, value state.Visitable, code string) string {
	d := &operators.DeadLetter{Code: code, Stage: "source", Type: e.Type, Cause: m.Cause, TopicID: m.TopicID,
		External: m.Cause.Topic != ""}
	if planted.Is("core: a dead letter shows what only the proposer has") {
		value = e.Payload.Value
	}
	switch {
	case e.Reject != nil:
		d.Hash, d.Fields = e.Reject.Hash, e.Reject.Fields
	case value != nil:
		d.Fields = c.cfg.Fields(value)
	}
	if !d.External && e.Reject == nil {
		d.Payload = e.Payload
	}
	c.outcomes(m.TopicID, &m.Cause).DeadLetters++
	return c.deadLetter(shard, d)
}

// applyInputs takes the sources' word on which partitions are idle.
func (c *Core) applyInputs(in *Inputs) {
	for i := range in.Status {
		s := &in.Status[i]
		if p := c.byID[s.Partition]; p != nil && c.serves(p.shard) && p.row.Idle != s.Idle {
			c.marks.keep(c, p.row.Partition.Topic)
			p.row.Idle, p.dirty = s.Idle, true
			c.marks.keep(c, p.row.Partition.Topic)
		}
	}
}
