package core

import (
	"github.com/zeebo/xxh3"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// This file numbers the records whose key is not their cell's, such as the levels of an SKU's
// shelves. From [BlockLevel] on a cell's first few keys share a row; any others have one each.
//
// Invariant: a key's number is in at most one of the two places.

var (
	tabNumberList = newTable[numberList](cellStageName, "numbers", operators.Lifetime(numberLifetime))
	tabNumber     = newTable[numberRow](cellStageName, "number", operators.Lifetime(numberLifetime)) // row key: topic, record key
)

const maxListedNumbers = 16

type numberList struct {
	Numbers []listedNumber `v:"numbers"`
}

type listedNumber struct {
	Hash uint64 `v:"hash"` // of topic and record key
	Last uint64 `v:"last"`
	Day  int64  `v:"day"` // of log time, when the last was given
}

func (d *decisions) nextForeignNumber(meta *keyMeta, topic, key string) uint64 {
	if !d.inBlocks {
		return d.nextRowNumber(meta, topic, key)
	}
	hash, today := xxh3.HashStringSeed(key, uint64(state.IDOf(topic))), int64(d.logTime/state.Day)
	stored := rowOr(meta.cell, tabNumberList, "", numberList{}).Numbers
	row := &struct { // one allocation for most cells
		numberList
		room [maxListedNumbers / 2]listedNumber
	}{}
	list, at := row.room[:0], -1
	for _, n := range stored {
		if n.Day+int64(numberLifetime/state.Day) >= today {
			if n.Hash == hash {
				at = len(list)
			}
			list = append(list, n)
		}
	}
	if at < 0 {
		if at = len(list); at == maxListedNumbers {
			return d.nextRowNumber(meta, topic, key)
		}
		list = append(list, listedNumber{Hash: hash})
		if meta.cell.Count(tabNumber) > 0 {
			own := numberRowKey(topic, key)
			list[at].Last = rowOr(meta.cell, tabNumber, own, numberRow{}).Last
			meta.cell.Delete(tabNumber, own)
		}
	}
	list[at].Last, list[at].Day = list[at].Last+1, today
	if len(stored) == 0 { // otherwise the replaced row has scheduled an earlier expiry
		meta.scheduleExpiry(d.logTime+numberLifetime, numberLifetime)
	}
	row.Numbers = list
	meta.cell.Set(tabNumberList, "", &row.numberList, d.logTime+numberLifetime)
	return list[at].Last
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
