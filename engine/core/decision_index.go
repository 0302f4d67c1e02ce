package core

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"strconv"

	"anabranch.dev/engine/core/internal/blocklist"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
	"anabranch.dev/topology"
)

// This file is the half of [decisions] that finds the cell that made a decision. A row for each decision would
// be simple to look up, but every decision would pay for what few are asked for. So an hour's decisions are
// appended to a [blocklist.List] in the group shard. When that is full they are dealt out to the
// lists of their shards, so a lookup reads two lists: a bounded one, and a shard's share of one
// hour. An item is packed, so that a lookup can search a block for the hash without decoding it:
//
//	shard (uvarint) | the hash in the decision's id (10 bytes) | stage (id) | key (string)

var (
	tabDecisionBlock = newTable[blocklist.Block]("!decision", "block", allowLargeRows, operators.Lifetime(topology.IndexLifetime))
	stageDecision    = stageID(tabDecisionBlock.Stage) // cell key: the hour, in hex
)

const (
	idHashBytes = 10
	// dealBytesPerShard is the size of a full list in the group shard. A shard's share then
	// usually makes a sealed block.
	dealBytesPerShard = 1 << 10
)

// indexedDecision is an item of the index. Its strings share the memory of a whole block.
type indexedDecision struct {
	shard state.Shard
	hash  string
	stage state.StageID
	key   string
	item  string // all of it, packed
}

func visitDecisions(items []byte, fn func(d indexedDecision)) {
	for u := packing.NewReader(string(items)); u.HasMore(); {
		from := u.Offset()
		d := indexedDecision{shard: state.Shard(u.ReadUint()), hash: u.ReadFixed(idHashBytes), stage: state.StageID(u.ReadID()), key: u.ReadString()}
		d.item = u.Since(from)
		fn(d)
	}
}

func hourCellID(shard state.Shard, hour int64) state.CellID {
	return state.CellID{Shard: shard, Stage: stageDecision, Key: strconv.FormatInt(hour, 16)}
}

func (d *decisions) indexDecision(id string, from state.CellID) {
	hour := int64(d.logTime / state.Hour)
	if !d.inBlocks {
		d.indexLegacyDecision(id, from, hour)
		return
	}
	if hour != d.pendingHour || len(d.pending) >= blocklist.MaxBatchBytes {
		d.flushIndex()
	}
	packed, _ := operators.PackDecisionID(id) // formatID has made it
	b := append(binary.AppendUvarint(d.pending, uint64(from.Shard)), packed[len(packed)-idHashBytes:]...)
	d.pending, d.pendingHour = packing.AppendString(binary.BigEndian.AppendUint32(b, uint32(from.Stage)), from.Key), hour
}

// flushIndex stores the decisions indexed so far.
func (d *decisions) flushIndex() {
	if len(d.pending) == 0 {
		return
	}
	size, full := d.appendToHour(d.groupShard, d.pendingHour, d.pending), d.fullListBytes()
	// A list that was empty begins an hour. The list of the hour before will then never be full. It is dealt
	// out now unless it is small, because every move would read it.
	if size == uint64(len(d.pending)) {
		before := rowOr(d.store.Cell(hourCellID(d.groupShard, d.pendingHour-1)), tabDecisionBlock, "", blocklist.Block{})
		if before.Sealed >= full/8 {
			d.dealOut(d.pendingHour - 1)
		}
	}
	d.pending = d.pending[:0]
	if size >= full {
		d.dealOut(d.pendingHour)
	}
}

// fullListBytes is the size at which a list in the group shard is dealt out. What waits there is stored
// twice. Reserved shards get most decisions and are few, so with them half as much makes sealed blocks.
func (d *decisions) fullListBytes() uint64 {
	if d.cfg.Reserved > 0 {
		return dealBytesPerShard * uint64(d.cfg.Shards) / 2
	}
	return dealBytesPerShard * uint64(d.cfg.Shards)
}

// appendToHour returns the size of the list. All its blocks expire together, and are deleted
// within two hours of their last decision's lifetime.
func (d *decisions) appendToHour(shard state.Shard, hour int64, items []byte) (size uint64) {
	meta, expires := d.timers.openMeta(hourCellID(shard, hour)), state.Time(hour+1)*state.Hour+topology.IndexLifetime
	meta.ScheduleExpiry(expires, 0)
	d.timers.saveMeta(meta)
	return blocklist.New(meta.Cell, tabDecisionBlock, "").Append(items, 0, expires)
}

// dealOut empties an hour's list in the group shard. Shards that are not served have their copies.
func (d *decisions) dealOut(hour int64) {
	shares := make([][]byte, d.cfg.Shards)
	blocklist.New(d.store.Cell(hourCellID(d.groupShard, hour)), tabDecisionBlock, "").Take(func(items []byte) {
		visitDecisions(items, func(it indexedDecision) {
			if shares[it.shard] == nil {
				shares[it.shard] = make([]byte, 0, dealBytesPerShard*3/2)
			}
			shares[it.shard] = append(shares[it.shard], it.item...)
		})
	})
	for shard, share := range shares {
		if share != nil && d.placement.servesShard(state.Shard(shard)) {
			d.appendToHour(state.Shard(shard), hour, share)
		}
	}
}

// copyToShard gives a shard that is about to move its decisions from the group's lists.
func (d *decisions) copyToShard(shard state.Shard) {
	d.flushIndex()
	for _, key := range listCellKeys(d.store, d.groupShard, stageDecision) {
		hour, err := strconv.ParseInt(key, 16, 64)
		if err != nil {
			continue
		}
		var share []byte
		blocklist.New(d.openCell(d.groupShard, stageDecision, key), tabDecisionBlock, "").Visit(func(_ string, items []byte) {
			visitDecisions(items, func(it indexedDecision) {
				if it.shard == shard {
					share = append(share, it.item...)
				}
			})
		})
		if share != nil {
			d.appendToHour(shard, hour, share)
		}
	}
}

func (d *decisions) findDecision(id string, shard state.Shard, hour string) (stage, key string, ok bool) {
	hash, err := hex.DecodeString(id[idHashOffset:])
	if err != nil || hex.EncodeToString(hash) != id[idHashOffset:] {
		return "", "", false
	}
	match := func(it indexedDecision) {
		if s := d.stages[it.stage]; s != nil && it.shard == shard && it.hash == string(hash) {
			stage, key, ok = s.Name, it.key, true
		}
	}
	for _, at := range [...]state.Shard{d.groupShard, shard} {
		d.store.Look(state.CellID{Shard: at, Stage: stageDecision, Key: hour}, func(cell state.Cell) {
			if row, found := cell.Get(tabDecision, id[idHashOffset:]).(*decisionRow); found {
				stage, key, ok = row.Stage, row.Key, true
			}
			cell.Scan(tabDecisionBlock, "", "", func(_ string, v state.Visitable) bool {
				if items := v.(*blocklist.Block).Items; bytes.Contains(items, hash) {
					visitDecisions(items, match)
				}
				return !ok
			})
		})
		if ok {
			break
		}
	}
	return stage, key, ok
}
