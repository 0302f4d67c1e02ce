package core

import (
	"encoding/binary"
	"strconv"

	"github.com/zeebo/xxh3"

	"anabranch.dev/engine/core/internal/keymeta"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// decisions is the part that gives outgoing records their numbers and decision ids, and
// indexes the ids of indexed sinks, in decision_index.go.
//
// Invariants: numbers run from 1 without gaps per topic and record key. An id is the same on
// every replica, is never given twice, and names its shard and hour.
type decisions struct {
	*txn
	placement *placement
	timers    *timers

	ids         operators.TextSlab
	pending     []byte // index items that are not stored yet
	pendingHour int64
}

// idHashOffset is where the hash begins in a decision id.
const idHashOffset = 12

// numberRecord returns the number and decision id of the next record that meta's cell emits
// for a topic and key.
func (d *decisions) numberRecord(meta *keymeta.Meta, stage, topic, key string) (number uint64, id string) {
	if key == meta.ID.Key {
		number = meta.NextNumber(topic, d.logTime)
	} else {
		number = meta.NextForeignNumber(topic, key, d.inBlocks, d.logTime)
	}
	return number, d.formatID(meta.ID.Shard, stage, topic, key, number)
}

// formatID returns an id of 32 characters. It names its shard and hour, so that a lookup needs no global index:
//
//	"d-" | shard (4 hex digits) | hour of log time (6) | hash (20)
//
// The hash is the first 80 bits of XXH3-128 of
//
//	incarnation (8 bytes, big endian) | stage | 0 | topic | 0 | key | 0 | number (8, big endian)
func (d *decisions) formatID(shard state.Shard, stage, topic, key string, number uint64) string {
	incarnation := d.cfg.Incarnation
	if planted.Is("core: ids of the life before given again") {
		incarnation = 1
	}
	buf := binary.BigEndian.AppendUint64(make([]byte, 0, 128), incarnation)
	buf = append(append(buf, stage...), 0)
	buf = append(append(buf, topic...), 0)
	buf = append(append(buf, key...), 0)
	sum := xxh3.Hash128(binary.BigEndian.AppendUint64(buf, number))
	head := uint64(shard)<<40 | uint64(d.logTime/state.Hour)&0xffffff<<16 | sum.Hi>>48
	var id [32]byte
	putHex(id[0:], uint32(head>>32))
	putHex(id[8:], uint32(head))
	putHex(id[16:], uint32(sum.Hi>>16))
	putHex(id[24:], uint32(sum.Hi<<16|sum.Lo>>48))
	id[0], id[1] = 'd', '-' // over the two zeros that head begins with
	return d.ids.New(id[:])
}

// putHex writes the eight hex digits of n. It spreads them over a word and converts all at once.
func putHex(b []byte, n uint32) {
	const ones = 0x0101010101010101
	x := (uint64(n)<<16 | uint64(n)) & 0x0000ffff0000ffff
	x = (x<<8 | x) & 0x00ff00ff00ff00ff
	x = (x<<4 | x) & (0x0f * ones)
	letters := (x + 6*ones) >> 4 & ones
	binary.BigEndian.PutUint64(b, x+'0'*ones+letters*('a'-'0'-10))
}

// ParseDecisionID returns the shard of a decision and its hour of log time, in hex.
func ParseDecisionID(id string) (shard state.Shard, hour string, ok bool) {
	if len(id) != 32 || id[:2] != "d-" {
		return 0, "", false
	}
	shard, ok = parseShardKey(id[2:6])
	h, err := strconv.ParseInt(id[6:idHashOffset], 16, 64)
	if !ok || err != nil {
		return 0, "", false
	}
	return shard, strconv.FormatInt(h, 16), true
}
