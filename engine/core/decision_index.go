package core

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// This file is the half of [decisions] that finds the cell that made a decision. An hour's
// decisions are a [blockList] in the group shard. When that is full they are dealt out to the
// lists of their shards, so a lookup reads two lists: a bounded one, and a shard's share of one
// hour. An item is packed: shard, the id's hash, stage, key.

var (
	tabDecisionBlock = newTable[packedBlock]("!decision", "block", allowLargeRows, operators.Lifetime(topology.IndexLifetime))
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
	for u := (unpacker{packed: string(items)}); u.hasMore(); {
		from := u.at
		d := indexedDecision{shard: state.Shard(u.readUint()), hash: u.readFixed(idHashBytes), stage: state.StageID(u.readID()), key: u.readString()}
		d.item = u.packed[from:u.at]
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
	if hour != d.pendingHour || len(d.pending) >= maxPendingBytes {
		d.flushIndex()
	}
	packed, _ := operators.PackDecisionID(id) // formatID has made it
	b := append(binary.AppendUvarint(d.pending, uint64(from.Shard)), packed[len(packed)-idHashBytes:]...)
	d.pending, d.pendingHour = packString(binary.BigEndian.AppendUint32(b, uint32(from.Stage)), from.Key), hour
}

// flushIndex stores the decisions indexed so far.
func (d *decisions) flushIndex() {
	if len(d.pending) == 0 {
		return
	}
	size, full := d.appendToHour(d.groupShard, d.pendingHour, d.pending), d.fullListBytes()
	if size == uint64(len(d.pending)) { // every move would read what the hour before has left here
		before := rowOr(d.store.Cell(hourCellID(d.groupShard, d.pendingHour-1)), tabDecisionBlock, "", packedBlock{})
		if before.Sealed >= full/8 {
			d.dealOut(d.pendingHour - 1)
		}
	}
	if d.pending = d.pending[:0]; size >= full {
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
	meta.scheduleExpiry(expires, 0)
	d.timers.saveMeta(meta)
	return blockList{meta.cell, tabDecisionBlock, ""}.appendItems(items, 0, expires)
}

// dealOut empties an hour's list in the group shard. Shards that are not served have their copies.
func (d *decisions) dealOut(hour int64) {
	shares := make([][]byte, d.cfg.Shards)
	blockList{d.store.Cell(hourCellID(d.groupShard, hour)), tabDecisionBlock, ""}.takeBlocks(func(items []byte) {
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
		blockList{d.openCell(d.groupShard, stageDecision, key), tabDecisionBlock, ""}.visitBlocks(func(_ string, items []byte) {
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
				if items := v.(*packedBlock).Items; bytes.Contains(items, hash) {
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
