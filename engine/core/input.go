package core

import (
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/engine/core/internal/changelog"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// inputs is the part that keeps the group's position in each Kafka partition it reads.
// Positions change in memory and are stored when the entry ends.
//
// Invariants: a position is a row of the partition's shard and moves with it. Next only
// grows, except by a [Resume], and skips offsets only by an explicit gap or start. High never exceeds log time.
type inputs struct {
	*txn
	placement *placement

	positions   []*position
	byPartition map[Partition]*position
	byTopic     map[string]*topicPositions
}

var (
	tabPosition   = newTable[positionRow]("!position", "position") // cell key: partition
	stagePosition = stageID(tabPosition.Stage)
)

type positionRow struct {
	Partition Partition  `v:"partition"`
	Next      int64      `v:"next"` // first offset not applied
	Events    int64      `v:"events"`
	High      state.Time `v:"high"` // highest event time seen, capped at log time
	Idle      bool       `v:"idle"`
	Gap       string     `v:"gap"` // the last gap, with its reason
	Closed    bool       `v:"closed" since:"feature.GoingLive" rare:"true"`

	// These are described at [PartitionState]. Bookmark is never changed in place, because the store shares it.
	Bookmark *Bookmark  `v:"bookmark" since:"feature.KafkaFailover" rare:"true"`
	ReadAt   state.Time `v:"read_at" since:"feature.KafkaFailover" rare:"true"`
	IDShift  int64      `v:"id_shift" since:"feature.KafkaFailover" rare:"true"`
}

type position struct {
	positionRow
	key   string
	input string // the alias in the plan
	shard state.Shard
	dirty bool
}

func (p *position) advanceTo(next, events int64) {
	p.Next, p.Events, p.dirty = next, p.Events+events, true
}

// moveBookmark follows records that were applied at a log time.
func (p *position) moveBookmark(records *Bookmark, now state.Time) {
	moved := new(Bookmark)
	if p.Bookmark != nil {
		*moved = *p.Bookmark
	}
	moved.Append(records)
	p.Bookmark, p.ReadAt, p.dirty = moved, now, true
}

func (p *position) setEventClock(high state.Time, idle bool) {
	p.High, p.Idle, p.dirty = high, idle, true
}

// topicPositions are the open positions in the topics of one input. [watermarks] keeps a pointer to them.
type topicPositions struct{ list []*position }

func (in *inputs) positionsOf(topic string) *topicPositions {
	if in.byTopic[topic] == nil {
		in.byTopic[topic] = &topicPositions{}
	}
	return in.byTopic[topic]
}

// PartitionShard returns the shard that keeps a partition's position. Its group reads the partition.
// A topic that was added to an input goes with that input.
func PartitionShard(p Partition, plan *topology.Plan, s state.Sharding) state.Shard {
	input, _ := SplitAlias(p.Topic)
	return s.ShardOf(p.String(), s.Reserved > 0 && plan.IsTopicTogether(input))
}

// ShardOfPartition is [PartitionShard] in this cluster.
func (c *Config) ShardOfPartition(p Partition) state.Shard {
	return PartitionShard(p, c.Plan, c.Sharding())
}

// InputOfCell returns the input whose position a cell keeps, or "" for any other cell.
func InputOfCell(id state.CellID) (input string) {
	if id.Stage == stagePosition {
		alias, _, _ := strings.Cut(id.Key, "/")
		input, _ = SplitAlias(alias)
	}
	return input
}

func newInputs(t *txn, p *placement) *inputs {
	return &inputs{txn: t, placement: p, byPartition: map[Partition]*position{}, byTopic: map[string]*topicPositions{}}
}

func (in *inputs) loadShard(shard state.Shard) {
	in.store.Cells(shard, stagePosition, func(key string, cell state.Cell) bool {
		if row, ok := cell.Get(tabPosition, "").(*positionRow); ok {
			in.addPosition(&position{positionRow: *row, key: key, shard: shard})
		}
		return true
	})
}

func (in *inputs) unloadShard(shard state.Shard) {
	leaves := func(p *position) bool { return p.shard == shard }
	for _, p := range in.positions {
		if leaves(p) {
			delete(in.byPartition, p.Partition)
			topic := in.positionsOf(p.input)
			topic.list = slices.DeleteFunc(topic.list, leaves)
		}
	}
	in.positions = slices.DeleteFunc(in.positions, leaves)
}

func (in *inputs) addPosition(p *position) {
	in.positions = append(in.positions, p)
	in.byPartition[p.Partition] = p
	if p.input, _ = SplitAlias(p.Partition.Topic); !p.Closed {
		in.joinEventClock(p)
	}
}

func (in *inputs) joinEventClock(p *position) {
	topic := in.positionsOf(p.input)
	topic.list = append(topic.list, p)
}

// closePosition keeps the position only so that no offset is applied again if it is reopened.
func (in *inputs) closePosition(p *position) {
	p.Closed, p.Idle, p.dirty = true, true, true
	topic := in.positionsOf(p.input)
	topic.list = slices.DeleteFunc(topic.list, func(other *position) bool { return other == p })
}

// findServed returns a partition's position, or nil unless it is open and served here.
func (in *inputs) findServed(partition Partition) *position {
	if p := in.byPartition[partition]; p != nil && !p.Closed && in.placement.servesShard(p.shard) {
		return p
	}
	return nil
}

// openPartition fixes the first offset of a partition. Opening it again does nothing, unless it was closed.
func (in *inputs) openPartition(k *Control) (code string) {
	if k.Partition == nil {
		return "partition_missing"
	}
	shard := in.cfg.ShardOfPartition(*k.Partition)
	if code := in.placement.checkServed(shard); code != "" {
		return code
	}
	if p := in.byPartition[*k.Partition]; p != nil {
		if p.Closed {
			p.Closed = false
			if k.From > p.Next || k.Resume != nil {
				in.noteStart(p, k)
			}
			p.advanceTo(max(p.Next, k.From), 0)
			in.joinEventClock(p)
		}
		return ""
	}
	row := positionRow{Partition: *k.Partition, Next: k.From, Idle: true}
	if planted.Is("core: topic made anew taken for the old one") {
		for _, old := range in.positionsOf(k.Partition.Topic).list {
			row.Next = max(row.Next, old.Next)
		}
	}
	p := &position{positionRow: row, key: k.Partition.String(), shard: shard, dirty: true}
	in.noteStart(p, k)
	in.addPosition(p)
	return ""
}

// noteStart records what came before the offset at which a partition is opened.
func (in *inputs) noteStart(p *position, k *Control) {
	if in.level < feature.KafkaFailover {
		return
	}
	p.Bookmark, p.ReadAt = nil, 0
	if k.Reason != "" {
		p.Gap = fmt.Sprintf("before %d, %s", k.From, k.Reason)
	}
	r := k.Resume
	if r == nil {
		return
	}
	// After a failback, the offsets that the partition had when it was closed mean nothing.
	p.Next, p.Bookmark, p.ReadAt, p.IDShift = k.From, new(r.Bookmark), r.ReadAt, r.IDShift
	p.High, p.Idle = min(r.High, in.logTime), r.Idle
}

// importBinlog stores a page for a partition that is about to be opened. An open partition has all pages, and may have
// read on.
func (in *inputs) importBinlog(k *Control) (code string) {
	if k.Partition == nil || k.Binlog == nil || in.level < feature.KafkaFailover {
		return "control_unknown"
	}
	shard := in.cfg.ShardOfPartition(*k.Partition)
	code = in.placement.checkServed(shard)
	if code == "" && in.findServed(*k.Partition) == nil {
		changelog.ImportRun(in.openCell(shard, stagePosition, k.Partition.String()), k.Binlog)
	}
	return code
}

// noteEnd gives a partition without a bookmark the time up to which its records count as applied.
func (in *inputs) noteEnd(k *Control) (code string) {
	if k.Partition == nil || in.level < feature.KafkaFailover {
		return "control_unknown"
	}
	if p := in.findServed(*k.Partition); p != nil && p.Next == k.From && p.ReadAt == 0 {
		p.ReadAt, p.dirty = state.Time(k.To), true
	}
	return ""
}

// acceptGap steps over offsets that Kafka no longer has.
func (in *inputs) acceptGap(k *Control) (code string) {
	if k.Partition == nil {
		return "partition_missing"
	}
	p := in.byPartition[*k.Partition]
	switch {
	case p == nil:
		return "partition_unknown"
	case !in.placement.servesShard(p.shard):
		return CodeShardMoving
	case k.From > p.Next || k.To <= p.Next && !planted.Is("core: gap applied twice"):
		return "gap_elsewhere"
	}
	p.Gap = fmt.Sprintf("[%d, %d) %s", p.Next, k.To, k.Reason)
	p.advanceTo(k.To, 0)
	return ""
}

func (in *inputs) rewindTo(to state.Time) {
	for _, p := range in.positions {
		if p.High > to {
			p.setEventClock(to, p.Idle)
		}
	}
}

func (in *inputs) flushPositions() {
	for _, p := range in.positions {
		if p.dirty {
			p.dirty = false
			in.openCell(p.shard, stagePosition, p.key).Set(tabPosition, "", new(p.positionRow), 0)
		}
	}
}
