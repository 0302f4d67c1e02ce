package restore

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// CutState is the restored state before the new incarnation begins. It tells its own output from what was decided later.
type CutState struct {
	// Time is the latest log time of any group.
	Time state.Time
	// Since is the earliest log time of a record that is undelivered, or that was decided later.
	Since state.Time
	// Inputs are the partitions that the cluster was reading, under Kafka's names.
	Inputs []Input

	logTimes  map[state.Shard]state.Time // of each shard's group
	latest    [][]recordID               // by group, the records of the last log time that had any
	recent    map[recordID]core.Ack      // those and the undelivered ones; only the latter have an Ack
	delivered map[uint64]uint64          // by shard, the last undelivered record that Kafka has after all
}

// Input is a position in a Kafka partition.
type Input struct {
	Topic, TopicID string
	Partition      int
	Next           int64
}

// recordID includes the time, because another cluster of the same name gives the same ids.
type recordID struct {
	id   string
	time state.Time
}

func newCutState(groups int) *CutState {
	return &CutState{Since: math.MaxInt64, logTimes: map[state.Shard]state.Time{}, latest: make([][]recordID, groups),
		recent: map[recordID]core.Ack{}, delivered: map[uint64]uint64{}}
}

// noteOutput keeps the records of the latest log time, because entries on both sides of the cut may have that time.
func (c *CutState) noteOutput(group int, out *core.Output) {
	latest := c.latest[group]
	for _, r := range out.Records {
		if len(latest) > 0 && latest[0].time != r.Time {
			latest = latest[:0]
		}
		latest = append(latest, recordID{r.ID, r.Time})
	}
	c.latest[group] = latest
}

// addGroup reads a group that has reached the cut. topics has Kafka's names by alias.
func (c *CutState) addGroup(group int, g *core.Core, topics map[string]string) {
	c.Time, c.Since = max(c.Time, g.LogTime()), min(c.Since, g.LogTime())
	for _, shard := range g.Shards() {
		// While a shard moves, two groups may have it.
		if _, isKnown := c.logTimes[shard]; !isKnown || !g.IsFrozen(shard) {
			c.logTimes[shard] = g.LogTime()
		}
	}
	for _, id := range c.latest[group] {
		c.recent[id] = core.Ack{}
	}
	g.VisitPendingRecords(func(r *operators.Record) bool {
		c.recent[recordID{r.ID, r.Time}] = core.Ack{Shard: r.Shard, Through: r.Outbox}
		c.Since = min(c.Since, r.Time)
		return true
	})
	for _, p := range g.Partitions() {
		alias, name := core.SplitAlias(p.Partition.Topic)
		name = cmp.Or(name, topics[alias])
		c.Inputs = append(c.Inputs, Input{name, p.Partition.TopicID, int(p.Partition.Partition), p.Next})
	}
}

// MarkDelivered notes that Kafka has a record, so that the restored cluster does not send it again.
func (c *CutState) MarkDelivered(id string, logTime state.Time) {
	// A shard's records are committed in order, so this covers those that compaction has removed.
	if ack := c.recent[recordID{id, logTime}]; ack.Through > c.delivered[ack.Shard] {
		c.delivered[ack.Shard] = ack.Through
	}
}

// HasDecided reports whether a record is the cut's own. A later incarnation may have decided others at the same
// log times, so one that is known to have been sent after the cut counts only if it was undelivered then.
func (c *CutState) HasDecided(id string, logTime state.Time, wasSentLater bool) bool {
	if _, isRecent := c.recent[recordID{id, logTime}]; isRecent {
		return true
	}
	shard, _, ok := core.ParseDecisionID(id)
	if !ok {
		shard, ok = core.DeadLetterShard(id)
	}
	return ok && !wasSentLater && logTime < c.logTimes[shard]
}

func (c *CutState) listDelivered() (acks []core.Ack) {
	for _, shard := range slices.Sorted(maps.Keys(c.delivered)) {
		acks = append(acks, core.Ack{Shard: shard, Through: c.delivered[shard]})
	}
	return acks
}
