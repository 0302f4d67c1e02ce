package core

import (
	"encoding/binary"
	"encoding/hex"
	"strconv"

	"github.com/zeebo/xxh3"

	"anabranch.dev/internal/testing/planted"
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

	pending     []byte // index items that are not stored yet
	pendingHour int64
}

// tabNumber is for record keys other than the cell's own, whose numbers are in its [keyMeta].
// Row key: topic, record key.
var tabNumber = newTable[numberRow](cellStageName, "number", operators.Lifetime(numberLifetime))

const (
	// A key without a record for numberLifetime starts at 1 again. Its ids still differ, by their hour.
	numberLifetime = 400 * state.Day
	// idHashOffset is where the hash begins in a decision id.
	idHashOffset = 12
)

// numberRecord returns the number and decision id of the next record that meta's cell emits
// for a topic and key.
func (d *decisions) numberRecord(meta *keyMeta, stage, topic, key string) (number uint64, id string) {
	if key == meta.id.Key {
		number = meta.nextNumber(topic, d.logTime)
	} else {
		rowKey, expires := topic+"\x00"+key, d.logTime+numberLifetime
		number = rowOr(meta.cell, tabNumber, rowKey, numberRow{}).Last + 1
		if number == 1 { // otherwise the replaced row has scheduled an earlier expiry
			meta.scheduleExpiry(expires, numberLifetime)
		}
		meta.cell.Set(tabNumber, rowKey, &numberRow{number}, expires)
	}
	return number, d.formatID(meta.id.Shard, stage, topic, key, number)
}

// formatID returns "d-" and, in hex, the shard, the hour of log time and 80 bits of a hash
// of incarnation, stage, topic, key and number.
func (d *decisions) formatID(shard state.Shard, stage, topic, key string, number uint64) string {
	incarnation := d.cfg.Incarnation
	if planted.Is("core: ids of the life before given again") {
		incarnation = 1
	}
	buf := binary.BigEndian.AppendUint64(make([]byte, 0, 128), incarnation)
	buf = append(append(buf, stage...), 0)
	buf = append(append(buf, topic...), 0)
	buf = append(append(buf, key...), 0)
	sum := xxh3.Hash128(binary.BigEndian.AppendUint64(buf, number)).Bytes()
	hour := uint32(d.logTime / state.Hour)
	raw := [15]byte{byte(shard >> 8), byte(shard), byte(hour >> 16), byte(hour >> 8), byte(hour)}
	copy(raw[5:], sum[:10])
	id := [32]byte{'d', '-'}
	hex.Encode(id[2:], raw[:])
	return string(id[:])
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
