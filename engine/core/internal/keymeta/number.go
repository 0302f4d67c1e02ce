package keymeta

import (
	"encoding/binary"
	"slices"

	"github.com/zeebo/xxh3"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// This file numbers a cell's records. The numbers of its own key are in its [Row]. Other keys, such as those of an SKU's
// shelves, are foreign. From feature.Blocks on a cell's first few foreign keys share a row; any others have one each.
//
// Invariant: a foreign key's number is in at most one of the two places.

// A key without a record for numberLifetime starts at 1 again. Its ids still differ, by their hour.
//
// Limit (retention): The counter that numbers one key's output records, since the key's last record.
// Beyond: The key's numbering restarts at 1. For `stock.level`, numbering may continue instead.
const numberLifetime = 400 * state.Day

// forgottenLifetime is how long numbers outlast [Meta.ForgetNumbers]. If they went at once, a late record would get the
// number 1 again within the same hour, and with it an id that was given before.
const forgottenLifetime = 2 * state.Hour

// The tables of the foreign keys' numbers.
var (
	TabNumberList = newTable[numberList]("numbers", operators.Lifetime(numberLifetime))
	TabNumber     = newTable[numberRow]("number", operators.Lifetime(numberLifetime)) // row key: topic | 0 | record key
)

type numberRow struct {
	Last uint64 `v:"last"`
}

const maxListedNumbers = 16

// numberList has 16 bytes for each key, big endian, the one that was used last at the end. Items of one size
// are searched and copied without being decoded.
//
//	hash of topic and key (64 bits) | last number (44) | day of log time when that was given (20)
type numberList struct {
	Numbers []byte `v:"numbers"`
}

const (
	listedNumberBytes = 16
	dayBits           = 20
)

// newNumberList returns an empty list with room for size bytes. For most cells that is one allocation.
func newNumberList(size int) *numberList {
	const usualBytes = maxListedNumbers / 2 * listedNumberBytes
	if size > usualBytes {
		return &numberList{make([]byte, 0, maxListedNumbers*listedNumberBytes)}
	}
	row := &struct {
		numberList
		room [usualBytes]byte
	}{}
	row.Numbers = row.room[:0]
	return &row.numberList
}

// NextNumber returns the number of the next record on a topic that has the cell's key.
func (m *Meta) NextNumber(topic string, now state.Time) uint64 {
	row, id, expires := m.EditRow(), state.IDOf(topic), now+numberLifetime
	m.ScheduleExpiry(expires, numberLifetime)
	for i := range row.Numbers {
		if n := &row.Numbers[i]; n.topicID == id {
			n.Last, n.Expires = n.Last+1, expires
			return n.Last
		}
	}
	row.Numbers = append(row.Numbers, recordNumber{topic, 1, expires, id})
	return 1
}

// ExpireNumbers deletes the expired numbers of the cell's key, and schedules the expiry of the others.
func (m *Meta) ExpireNumbers(level uint8, now state.Time) {
	row := m.EditRow()
	row.Numbers = slices.DeleteFunc(row.Numbers, func(n recordNumber) bool { return n.Expires <= now })
	for _, n := range row.Numbers {
		m.ScheduleRemaining(TabNumber, n.Expires, level, now)
	}
}

// ScheduleRemaining is [Meta.ScheduleExpiry] for the earliest row of a table that an expiry has left.
func (m *Meta) ScheduleRemaining(t *state.Table, expires state.Time, level uint8, now state.Time) {
	lifetime := t.Lifetime
	if level >= feature.ErasedBuyers && (t == TabNumber || t == TabNumberList) && expires <= now+forgottenLifetime {
		lifetime = forgottenLifetime // a 32nd of the table's would keep forgotten numbers for days
	}
	m.ScheduleExpiry(expires, lifetime)
}

// ForgetNumbers has all numbers of the cell expire soon, and returns how many rows it has written for that.
// A number that is given later lives as long as any other.
func (m *Meta) ForgetNumbers(now state.Time) (rows int) {
	expires := now + forgottenLifetime
	for _, t := range []*state.Table{TabNumberList, TabNumber} {
		var keys []string
		m.Cell.Scan(t, "", "", func(key string, _ state.Visitable) bool {
			keys = append(keys, key)
			return true
		})
		for _, key := range keys {
			m.Cell.Set(t, key, m.Cell.Get(t, key), expires)
		}
		rows += len(keys)
	}
	own := m.LoadRow().Numbers
	for i := range own {
		own[i].Expires, m.changed = min(own[i].Expires, expires), true
	}
	if rows+len(own) > 0 {
		m.ScheduleExpiry(expires, forgottenLifetime)
	}
	return rows
}

// HastenExpiry brings a scheduled expiry forward. Otherwise the key of a cell whose rows were deleted would stay
// until those rows would have expired, which can take years.
func (m *Meta) HastenExpiry(now state.Time) {
	if m.LoadRow().Expiry != 0 {
		m.ScheduleExpiry(now+forgottenLifetime, forgottenLifetime)
	}
}

// NextForeignNumber is [Meta.NextNumber] for another key.
func (m *Meta) NextForeignNumber(topic, key string, inBlocks bool, now state.Time) uint64 {
	if !inBlocks {
		return m.nextRowNumber(topic, key, now)
	}
	be, hash, today := binary.BigEndian, xxh3.HashStringSeed(key, uint64(state.IDOf(topic))), uint64(min(max(now/state.Day, 0), 1<<dayBits-1))
	stored, last := m.readNumberList(), uint64(0)
	if len(stored) == maxListedNumbers*listedNumberBytes && !hasRoomFor(stored, hash, today) { // as for most shelves of a large chain
		return m.nextRowNumber(topic, key, now)
	}
	row := newNumberList(len(stored))
	others, from := row.Numbers, 0 // the stored items are copied in runs, without this key's and the expired ones
	for at := 0; at+listedNumberBytes <= len(stored); at += listedNumberBytes {
		item := (*[listedNumberBytes]byte)(stored[at:])
		switch word := be.Uint64(item[8:]); {
		case isNumberExpired(word, today):
		case be.Uint64(item[:]) == hash:
			last = word >> dayBits
		default:
			continue
		}
		others, from = append(others, stored[from:at]...), at+listedNumberBytes
	}
	others = append(others, stored[from:]...)
	if last == 0 && !IsEmptyTable(m.Cell, TabNumber) {
		own := numberRowKey(topic, key)
		last = m.readRowNumber(own)
		m.Cell.Delete(TabNumber, own)
	}
	if len(stored) == 0 { // otherwise the replaced row has scheduled an earlier expiry
		m.ScheduleExpiry(now+numberLifetime, numberLifetime)
	}
	row.Numbers = be.AppendUint64(be.AppendUint64(others, hash), (last+1)<<dayBits|today)
	m.Cell.Set(TabNumberList, "", row, now+numberLifetime)
	return last + 1
}

func isNumberExpired(word, today uint64) bool {
	return word&(1<<dayBits-1)+uint64(numberLifetime/state.Day) < today
}

// hasRoomFor reports whether a full list has a key, or one that has expired.
func hasRoomFor(list []byte, hash, today uint64) bool {
	for ; len(list) >= listedNumberBytes; list = list[listedNumberBytes:] {
		if binary.BigEndian.Uint64(list) == hash || isNumberExpired(binary.BigEndian.Uint64(list[8:]), today) {
			return true
		}
	}
	return false
}

func (m *Meta) nextRowNumber(topic, key string, now state.Time) uint64 {
	row, expires := numberRowKey(topic, key), now+numberLifetime
	number := m.readRowNumber(row) + 1
	if number == 1 {
		m.ScheduleExpiry(expires, numberLifetime)
	}
	m.Cell.Set(TabNumber, row, &numberRow{number}, expires)
	return number
}

func (m *Meta) readNumberList() []byte {
	if row, ok := m.Cell.Get(TabNumberList, "").(*numberList); ok {
		return row.Numbers
	}
	return nil
}

func (m *Meta) readRowNumber(key string) uint64 {
	if row, ok := m.Cell.Get(TabNumber, key).(*numberRow); ok {
		return row.Last
	}
	return 0
}

func numberRowKey(topic, key string) string { return topic + "\x00" + key }
