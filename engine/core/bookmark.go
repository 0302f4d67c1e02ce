package core

import (
	"encoding/binary"

	"github.com/zeebo/xxh3"

	"anabranch.dev/engine/core/internal/changelog"
	"anabranch.dev/state"
)

// Bookmark identifies the end of a sequence of Kafka records without using offsets. A mirror keeps a partition's
// records, their order and their timestamps, but not their offsets. So a bookmark finds the same place in the mirror.
//
// A hash alone is not enough, because records without an id can be identical. The bookmark therefore also counts from
// an anchor that Kafka can search for: the first record with the highest timestamp.
type Bookmark struct {
	Hash    uint64     `v:"hash"`    // of the last record; see [HashRecord]
	Latest  state.Time `v:"latest"`  // the highest Kafka timestamp
	Behind  state.Time `v:"behind"`  // how far the last record's timestamp is before Latest
	Run     int64      `v:"run"`     // the records from the anchor through the last record
	Records int64      `v:"records"` // all records of the sequence
}

// HashRecord returns the hash by which a [Bookmark] recognises a record. It is stored, so it must never change.
func HashRecord(key, value []byte, timestamp state.Time) uint64 {
	var sums [24]byte
	binary.LittleEndian.PutUint64(sums[0:], xxh3.Hash(key))
	binary.LittleEndian.PutUint64(sums[8:], xxh3.Hash(value))
	binary.LittleEndian.PutUint64(sums[16:], uint64(timestamp))
	return xxh3.Hash(sums[:])
}

// AddRecord extends the sequence by one record.
func (b *Bookmark) AddRecord(hash uint64, timestamp state.Time) {
	b.Append(&Bookmark{Hash: hash, Latest: timestamp, Run: 1, Records: 1})
}

// Append extends the sequence by the records that follow it.
func (b *Bookmark) Append(next *Bookmark) {
	if next.Latest > b.Latest || b.Records == 0 {
		b.Latest, b.Run = next.Latest, next.Run
	} else {
		b.Run += next.Records
	}
	b.Hash, b.Behind, b.Records = next.Hash, b.Latest-next.LastTime(), b.Records+next.Records
}

// LastTime returns the Kafka timestamp of the last record.
func (b *Bookmark) LastTime() state.Time { return b.Latest - b.Behind }

// Resume is what a partition takes over from the partition that it replaces.
type Resume struct {
	Bookmark Bookmark   `v:"bookmark"`
	ReadAt   state.Time `v:"read_at"`  // see [PartitionState]
	IDShift  int64      `v:"id_shift"` // see [PartitionState]
	High     state.Time `v:"high"`
	Idle     bool       `v:"idle"`
}

// LatestApplied returns the Kafka timestamp up to which the partition's records count as applied, or 0 if none is known.
func (r *Resume) LatestApplied() state.Time {
	if r.Bookmark.Records == 0 {
		return r.ReadAt
	}
	return r.Bookmark.Latest
}

// Resume returns what a successor would take over from the partition.
func (p *PartitionState) Resume() Resume {
	return Resume{Bookmark: p.Bookmark, ReadAt: p.ReadAt, IDShift: p.IDShift, High: p.High, Idle: p.Idle}
}

// BinlogPage is a part of what a partition knows about the last MySQL transaction that it read.
type BinlogPage = changelog.RunPage

// BinlogPageOf returns an open partition's first page, or the one that begins at another page's Next. The page is nil
// unless the partition has changes from MySQL.
func BinlogPageOf(c *Core, partition Partition, from string) (page *BinlogPage, isServed bool) {
	p := c.inputs.findServed(partition)
	if p == nil {
		return nil, false
	}
	c.txn.store.Look(state.CellID{Shard: p.shard, Stage: stagePosition, Key: p.key}, func(cell state.Cell) {
		page = changelog.ExportRun(cell, from)
	})
	return page, true
}
