package core

import (
	"encoding/binary"

	"github.com/zeebo/xxh3"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// This file numbers the records whose key is not their cell's, such as the levels of an SKU's
// shelves. From feature.Blocks on a cell's first few keys share a row; any others have one each.
//
// Invariant: a key's number is in at most one of the two places.

var (
	tabNumberList = newTable[numberList](cellStageName, "numbers", operators.Lifetime(numberLifetime))
	tabNumber     = newTable[numberRow](cellStageName, "number", operators.Lifetime(numberLifetime)) // row key: topic | 0 | record key
)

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

func (d *decisions) nextForeignNumber(meta *keyMeta, topic, key string) uint64 {
	if !d.inBlocks {
		return d.nextRowNumber(meta, topic, key)
	}
	be, hash, today := binary.BigEndian, xxh3.HashStringSeed(key, uint64(state.IDOf(topic))), uint64(min(max(d.logTime/state.Day, 0), 1<<dayBits-1))
	stored, last := rowOr(meta.cell, tabNumberList, "", numberList{}).Numbers, uint64(0)
	if len(stored) == maxListedNumbers*listedNumberBytes && !hasRoomFor(stored, hash, today) { // as for most shelves of a large chain
		return d.nextRowNumber(meta, topic, key)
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
	if last == 0 && !isEmptyTable(meta.cell, tabNumber) {
		own := numberRowKey(topic, key)
		last = rowOr(meta.cell, tabNumber, own, numberRow{}).Last
		meta.cell.Delete(tabNumber, own)
	}
	if len(stored) == 0 { // otherwise the replaced row has scheduled an earlier expiry
		meta.scheduleExpiry(d.logTime+numberLifetime, numberLifetime)
	}
	row.Numbers = be.AppendUint64(be.AppendUint64(others, hash), (last+1)<<dayBits|today)
	meta.cell.Set(tabNumberList, "", row, d.logTime+numberLifetime)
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

func (d *decisions) nextRowNumber(meta *keyMeta, topic, key string) uint64 {
	row, expires := numberRowKey(topic, key), d.logTime+numberLifetime
	number := rowOr(meta.cell, tabNumber, row, numberRow{}).Last + 1
	if number == 1 {
		meta.scheduleExpiry(expires, numberLifetime)
	}
	meta.cell.Set(tabNumber, row, &numberRow{number}, expires)
	return number
}

func numberRowKey(topic, key string) string { return topic + "\x00" + key }
