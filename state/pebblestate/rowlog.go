package pebblestate

import (
	"encoding/binary"
	"errors"
	"math"
	"time"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// rowLog is the middle layer of the store: encoded rows in append order, in large segments of memory.
//
// The simple cache is a map from keys to decoded rows, with a queue of the changed ones for the writer. But the garbage
// collector would follow millions of pointers in each cycle, and eviction would take rows one by one. So rows are
// packed into segments, which it does not scan. A changed row is appended anew, and [rowIndex] says which of its records is
// current. Eviction drops the oldest segment whole; rows in use are copied to the end before that ([table.renewRecord]).
// The log is the writer's queue too: a cut is spans of it, and nothing is copied for it.
//
// Invariants:
//
//   - A segment stays until Pebble has all its entries. Otherwise a read would find an older row on disk, and the
//     writer would read memory that was reused.
//   - Of a record only the links ever change. Otherwise the writer, which reads the rest without a lock, would race.
//   - Addresses only grow. So one comparison tells that a record is evicted, and eviction need not find
//     the links and index entries that point to it.
//
// The apply goroutine owns the log; the writer reads only the spans of its cuts.
type rowLog struct {
	segments     []segment
	start        address // of segments[0]: records below it are evicted
	segmentBytes int
	spare        segment // a dropped segment, kept for reuse
	bytes, live  int64   // of all segments; of their current records
	records      int

	hurried  bool      // the current entry is a large one
	wanted   chan bool // asks for a segment to be prepared; true means in a hurry
	prepared chan segment
}

// record is a stored row, a row's deletion, or the directory of a closed cell:
//
//	older (8 bytes) | newer (8) | key length (4) | value length (4) | flags (1) | key | value
//
// Numbers are little endian. The key, and a row's value, are the bytes that Pebble gets, so the writer encodes
// nothing again. older and newer link the current records of a table; a directory's older leads to the one before it
// in its stage and shard. Only they change after a record is appended, and the writer does not read them.
// The slice may extend beyond the record's end.
type record []byte

const headerBytes = 25

const (
	flagDeleted = 1 << iota
	flagDirty   // the writer has to write it
	flagCreated // the row did not exist in the last state that the writer was given
	flagCell    // a directory
)

func (r record) olderAddress() address  { return address(binary.LittleEndian.Uint64(r)) }
func (r record) newerAddress() address  { return address(binary.LittleEndian.Uint64(r[8:])) }
func (r record) setOlder(a address)     { binary.LittleEndian.PutUint64(r, uint64(a)) }
func (r record) setNewer(a address)     { binary.LittleEndian.PutUint64(r[8:], uint64(a)) }
func (r record) keyEnd() int            { return headerBytes + int(binary.LittleEndian.Uint32(r[16:])) }
func (r record) size() int              { return r.keyEnd() + int(binary.LittleEndian.Uint32(r[20:])) }
func (r record) hasFlag(flag byte) bool { return r[24]&flag != 0 }
func (r record) key() []byte            { return r[headerBytes:r.keyEnd()] }
func (r record) value() []byte          { return r[r.keyEnd():r.size()] }

// computeDigest is what the row adds to the digest of its shard.
func (r record) computeDigest() state.Digest {
	if r.hasFlag(flagDeleted) {
		return state.Digest{}
	}
	return codec.HashRow(r[headerBytes+1:r.size()], len(r.key())-1)
}

// beginRecord overwrites a buffer with an empty header, for key and value to be appended to.
func beginRecord(buf []byte) []byte { return append(buf[:0], make([]byte, headerBytes)...) }

// endRecord fills in the header.
func endRecord(b []byte, keyEnd int, flags byte) record {
	binary.LittleEndian.PutUint32(b[16:], uint32(keyEnd-headerBytes))
	binary.LittleEndian.PutUint32(b[20:], uint32(len(b)-keyEnd))
	b[24] = flags
	return b
}

// address says where a record is. Later records have higher addresses, and none has 0.
//
//	number of the segment, from 1 (43 bits) | offset in it (21)
type address uint64

const (
	offsetBits              = 21
	maxSegmentBytes         = 1 << offsetBits // a huge page; a larger record has a segment of its own
	maxAddress      address = math.MaxUint64
)

func (a address) offset() int { return int(a % maxSegmentBytes) }

type segment struct {
	data    []byte
	mapping []byte // what to unmap; nil if data is on the Go heap
	index   uint64 // it must stay until this entry is written
	live    int64  // bytes of current records
	cells   int64  // current directories
	records int
}

func (l *rowLog) inMemory(a address) bool      { return a >= l.start }
func (l *rowLog) segmentOf(a address) *segment { return &l.segments[(a-l.start)>>offsetBits] }
func (l *rowLog) recordAt(a address) record    { return l.segmentOf(a).data[a.offset():] }
func (l *rowLog) segmentStart(i int) address   { return l.start + address(i)<<offsetBits }

// isRecent says whether a record is in the last three segments, or about the last bytes of the log.
func (l *rowLog) isRecent(a address, bytes int64) bool {
	return a >= l.segmentStart(max(0, len(l.segments)-max(3, int(bytes/maxSegmentBytes))))
}

// appendRecord copies a record in. It is not evicted before the entry index is written.
func (l *rowLog) appendRecord(r record, index uint64) address {
	last := len(l.segments) - 1
	if last < 0 || cap(l.segments[last].data)-len(l.segments[last].data) < len(r) {
		l.addSegment(len(r))
		last++
	}
	seg := &l.segments[last]
	a := l.segmentStart(last) + address(len(seg.data))
	seg.data, seg.index = append(seg.data, r...), max(seg.index, index)
	seg.records++
	l.records++
	l.countLive(seg, r, 1)
	return a
}

// countLive counts a record as current (1) or as replaced (-1).
func (l *rowLog) countLive(seg *segment, r record, sign int64) {
	if r.hasFlag(flagDeleted) {
		return
	}
	seg.live += sign * int64(r.size())
	l.live += sign * int64(r.size())
	if r.hasFlag(flagCell) {
		seg.cells += sign
	}
}

// addSegment doubles a small log, so that a store with few rows takes little memory.
func (l *rowLog) addSegment(atLeast int) {
	size := max(atLeast, min(l.segmentBytes, max(int(l.bytes), 32<<10)))
	var seg segment
	switch size {
	case cap(l.spare.data):
		seg, l.spare = l.spare, segment{}
	case maxSegmentBytes:
		seg = l.takeSegment()
	default:
		seg.data = make([]byte, 0, size)
	}
	l.segments = append(l.segments, seg)
	l.bytes += int64(size)
}

// takeSegment returns a segment of full size, if possible one that was prepared.
func (l *rowLog) takeSegment() (seg segment) {
	select {
	case seg = <-l.prepared:
	default:
		seg = mapSegment(true)
	}
	select {
	case l.wanted <- l.hurried:
	default:
	}
	return seg
}

// prepareSegments faults in the next segment of a log that grows, until done is closed.
// That takes up to milliseconds, which an entry should not wait for.
func (l *rowLog) prepareSegments(done <-chan struct{}) (err error) {
	defer recoverFault(&err)
	for {
		var seg segment
		select {
		case hurried := <-l.wanted:
			seg = prepareSegment(hurried)
		case <-done:
			return nil
		}
		select {
		case l.prepared <- seg:
		case <-done:
			return seg.unmap()
		}
	}
}

// hurriedRows in one entry are a sign of a backlog. Such an entry takes a millisecond by itself.
const hurriedRows = 128

// prepareSegment uses a huge page only in a hurry. Faulting one in holds a processor for
// milliseconds in a virtual machine, while small pages can come in slices.
func prepareSegment(hurried bool) segment {
	const sliceBytes = 64 << 10
	seg := mapSegment(hurried)
	for at := 0; at < maxSegmentBytes; at += sliceBytes {
		if seg.populate(at, at+sliceBytes); !hurried {
			time.Sleep(restTime)
		}
	}
	return seg
}

// dropOldest evicts the first segment.
func (l *rowLog) dropOldest() error {
	seg := l.segments[0]
	l.segments[0] = segment{}
	l.segments, l.start = l.segments[1:], l.segmentStart(1)
	l.bytes -= int64(cap(seg.data))
	l.live -= seg.live
	l.records -= seg.records
	if l.spare.data != nil || cap(seg.data) != l.segmentBytes {
		return seg.unmap()
	}
	l.spare = segment{data: seg.data[:0], mapping: seg.mapping}
	return nil
}

// firstUnwritten is an address below which all records are of entries up to written.
func (l *rowLog) firstUnwritten(written uint64) address {
	i := 0
	for i < len(l.segments) && l.segments[i].index <= written {
		i++
	}
	return l.segmentStart(i)
}

// close unmaps all segments.
func (l *rowLog) close() (err error) {
	for _, seg := range append(l.segments, l.spare) {
		err = errors.Join(err, seg.unmap())
	}
	*l = rowLog{start: l.segmentStart(len(l.segments))}
	return err
}
