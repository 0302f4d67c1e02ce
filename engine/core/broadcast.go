package core

import (
	"encoding/binary"
	"maps"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// broadcasts is the part that keeps this group's copy of the broadcast tables, and sends
// rows published here to all other groups. Erasures travel the same way.
//
// Invariant: each shard numbers what it publishes, and each group records the last number it
// has received. A shard moves only to a group that has received as much as its old one, so
// its operators never see a table go back. A cluster of one group keeps no numbers.
type broadcasts struct {
	*txn
	lanes    *lanes
	erasures *erasures

	received map[state.Shard]uint64        // by publishing shard
	cells    [256]broadcastCell            // recently used, by the table's id
	changes  uint64                        // of rows, since the part was loaded
	changed  map[state.TableID]uint64      // by table: changes, when it last changed
	recent   [1 << recentRowBits]recentRow // by a hash of table and key
	first    firstRow
}

// broadcastKey is the key, in the group shard, of the cell with a stage's broadcast tables.
const broadcastKey = "!broadcast"

var (
	tabReceived    = newTable[numberRow](groupStageName, "heard") // row key: publishing shard
	tabPublished   = newTable[numberRow]("!publish", "last")      // in the publishing shard
	stagePublished = stageID(tabPublished.Stage)
)

type broadcastCell struct {
	table *state.Table
	epoch uint64
	cell  state.Cell
}

// broadcastPosition is the last number that a group has received from a shard.
type broadcastPosition struct {
	Shard  uint64 `v:"shard"`
	Number uint64 `v:"number"`
}

func loadBroadcasts(t *txn, l *lanes, e *erasures) *broadcasts {
	b := &broadcasts{txn: t, lanes: l, erasures: e, received: map[state.Shard]uint64{}, changed: map[state.TableID]uint64{}}
	t.groupCell.Scan(tabReceived, "", "", byShard(func(s state.Shard, row *numberRow) { b.received[s] = row.Last }))
	return b
}

func (b *broadcasts) cellOf(t *state.Table) state.Cell {
	c := &b.cells[uint8(t.ID)]
	if c.epoch != b.epoch || c.table != t {
		c.table, c.epoch, c.cell = t, b.epoch, b.openCell(b.groupShard, stageID(t.Stage), broadcastKey)
	}
	return c.cell
}

// recentRow is a row that was read, or its absence. One event's calls mostly ask for the same few.
type recentRow struct {
	table   *state.Table
	key     string
	value   state.Visitable
	changes uint64 // it is valid until the next
}

const recentRowBits = 10

func (b *broadcasts) readRow(t *state.Table, key string) state.Visitable {
	hash := uint32(t.ID)
	if len(key) >= 4 { // names mostly differ at their end
		hash ^= binary.LittleEndian.Uint32([]byte(key[len(key)-4:]))
	}
	r := &b.recent[hash*0x9e3779b1>>(32-recentRowBits)]
	if r.table != t || r.changes != b.changes || r.key != key {
		*r = recentRow{t, key, b.cellOf(t).Get(t, key), b.changes}
	}
	return r.value
}

// firstRow takes the first row of a scan. It is reused, so that no closure is allocated.
type firstRow struct {
	key   string
	value state.Visitable
	take  func(string, state.Visitable) bool
}

func (b *broadcasts) findFirst(t *state.Table, prefix string) (string, state.Visitable) {
	f := &b.first
	if f.key, f.value = "", nil; f.take == nil {
		f.take = func(key string, value state.Visitable) bool {
			f.key, f.value = key, value
			return false
		}
	}
	b.cellOf(t).Scan(t, prefix, "", f.take)
	return f.key, f.value
}

// publishRow sets a row in every group, or deletes it if value is nil.
func (b *broadcasts) publishRow(from state.Shard, t *state.Table, key string, value state.Visitable) {
	m := Message{Kind: KindBroadcast, Port: uint64(t.ID), Key: key, Deleted: value == nil, Payload: state.Nested{Value: value}}
	if b.cfg.Groups > 1 {
		cell := b.openCell(from, stagePublished, "")
		m.Depth = rowOr(cell, tabPublished, "", numberRow{}).Last + 1
		cell.Set(tabPublished, "", &numberRow{m.Depth}, 0)
	}
	for g := range b.otherGroups {
		b.lanes.sendMessage(laneID{from, GroupShard(b.cfg.Shards, g)}, &m)
	}
	b.setReceived(from, m.Depth)
	b.applyRow(&m)
}

// publishIfErasure tells all groups of an event that m has brought to a port, if it was an erasure. An
// erasure without a name adds nothing to an entry that already has one.
func (b *broadcasts) publishIfErasure(from state.Shard, in *operators.InPort, m *Message, event state.Visitable) {
	e, ok := event.(operators.Erasing)
	if !ok {
		return
	}
	name, erases := e.Erases(m.Key)
	if !erases {
		return
	}
	b.erasures.reportErasure(in, m, event)
	if name != "" || b.erasures.last.Index != b.index {
		b.publishRow(from, tabErased, name, nil)
	}
}

func (b *broadcasts) applyRow(m *Message) {
	b.changes++
	b.changed[state.TableID(m.Port)] = b.changes
	switch t := b.cfg.Plan.Table(state.TableID(m.Port)); {
	case m.Port == uint64(tabErased.ID):
		b.erasures.recordErasure(m.Key)
	case t == nil: // the plan no longer has the table
	case m.Deleted:
		b.cellOf(t).Delete(t, m.Key)
	default:
		value := b.decodePayload(&m.Payload, t.New)
		if value == nil {
			haltGroup("broadcast_undecodable")
		}
		b.cellOf(t).Set(t, m.Key, value, 0)
	}
}

func (b *broadcasts) setReceived(from state.Shard, number uint64) {
	if b.cfg.Groups > 1 {
		b.received[from] = number
		b.groupCell.Set(tabReceived, shardKey(from), &numberRow{number}, 0)
	}
}

func (b *broadcasts) listReceived() (list []broadcastPosition) {
	for _, s := range slices.Sorted(maps.Keys(b.received)) {
		list = append(list, broadcastPosition{uint64(s), b.received[s]})
	}
	return list
}

func (b *broadcasts) isBehind(other []broadcastPosition) bool {
	return slices.ContainsFunc(other, func(p broadcastPosition) bool { return b.received[state.Shard(p.Shard)] < p.Number })
}

// forgetReceived is for a recovered cluster. Publishers may have lost entries, and a move
// would wait for ever for their numbers.
func (b *broadcasts) forgetReceived() {
	for _, p := range b.listReceived() {
		b.groupCell.Delete(tabReceived, shardKey(state.Shard(p.Shard)))
	}
	clear(b.received)
}
