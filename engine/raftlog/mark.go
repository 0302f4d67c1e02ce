package raftlog

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/hashicorp/raft-wal/types"
	"github.com/zeebo/xxh3"
)

// mark records the index below which the log may never end, and how the log was closed. It
// tells a log that has lost acknowledged records from one whose unacknowledged tail was
// torn.
type mark struct {
	sequence uint64
	index    uint64 // min(synced, committed)
	clean    bool   // left by an orderly stop
	memory   bool
	boot     string // boot id of the machine that wrote it
}

// Errors of opening a log.
var (
	// ErrBehind: the log or the state lacks entries that were acknowledged.
	ErrBehind = errors.New("log is missing acknowledged entries")
	// ErrUnclean: in memory durability, the machine went down without an
	// orderly stop, so the last entries may be lost.
	ErrUnclean = errors.New("machine restarted without a graceful shutdown, " +
		"so with memory durability the log may be incomplete")
)

const markName = "mark"

// The mark file has two slots in separate sectors, overwritten alternately. A write thus
// syncs no metadata, and one slot is always valid.
const (
	markSlot  = 128
	markSpace = 4096
	markMagic = 0x6d61726b
)

// encodeSlot returns a slot, in little endian. Its size is fixed, so that it is overwritten in place. The checksum
// is XXH3-64 of all that follows it, and tells a slot whose write was torn.
//
//	checksum 8 | markMagic 4 | zeros 4 | sequence 8 | index 8 | clean 1 | memory 1 | length of boot 1 | boot | zeros
func (m mark) encodeSlot() []byte {
	b := make([]byte, markSlot)
	binary.LittleEndian.PutUint32(b[8:], markMagic)
	binary.LittleEndian.PutUint64(b[16:], m.sequence)
	binary.LittleEndian.PutUint64(b[24:], m.index)
	if m.clean {
		b[32] = 1
	}
	if m.memory {
		b[33] = 1
	}
	b[34] = byte(copy(b[35:markSlot], m.boot))
	binary.LittleEndian.PutUint64(b, xxh3.Hash(b[8:]))
	return b
}

// decodeMark reads a slot; ok is false if it was never written or is damaged.
func decodeMark(b []byte) (m mark, ok bool) {
	if len(b) != markSlot || binary.LittleEndian.Uint64(b) != xxh3.Hash(b[8:]) ||
		binary.LittleEndian.Uint32(b[8:]) != markMagic || int(b[34]) > markSlot-35 {
		return mark{}, false
	}
	return mark{
		sequence: binary.LittleEndian.Uint64(b[16:]),
		index:    binary.LittleEndian.Uint64(b[24:]),
		clean:    b[32] == 1,
		memory:   b[33] == 1,
		boot:     string(b[35 : 35+int(b[34])]),
	}, true
}

// markFile is the open mark. It is used by one goroutine at a time.
type markFile struct {
	f    types.WritableFile
	last mark
	torn bool // the first mark is invalid: a crash during the first start, or damage
}

// openMark opens the mark, or makes an empty one.
func openMark(dir string, d *disk) (*markFile, error) {
	f, err := d.OpenWriter(dir, markName)
	if errors.Is(err, os.ErrNotExist) {
		if f, err = d.Create(dir, markName, 0); err != nil {
			return nil, err
		}
		return &markFile{f: f}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("open mark: %w", err)
	}
	m := &markFile{f: f}
	written, valid, before := false, false, false
	for slot := range int64(2) {
		b := make([]byte, markSlot)
		n, err := f.ReadAt(b, slot*markSpace)
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, errors.Join(fmt.Errorf("read mark: %w", err), f.Close())
		}
		written = written || n > 0
		before = before || slot == 0 && !allZero(b[:n]) // the first mark goes to slot 1
		if got, ok := decodeMark(b[:n]); ok && (!valid || got.sequence > m.last.sequence) {
			m.last, valid = got, true
		}
	}
	if before && !valid {
		return nil, errors.Join(fmt.Errorf("%w: no valid mark", ErrCorrupt), f.Close())
	}
	m.torn = written && !valid
	return m, nil
}

// writeMark stores next durably, in every durability.
func (m *markFile) writeMark(next mark) error {
	next.sequence = m.last.sequence + 1
	if _, err := m.f.WriteAt(next.encodeSlot(), int64(next.sequence%2)*markSpace); err != nil {
		return err
	}
	if err := syncFile(m.f); err != nil {
		return err
	}
	m.last = next
	return nil
}

// syncFile syncs at once, also in [Memory].
func syncFile(f types.WritableFile) error {
	if f, ok := f.(*diskFile); ok {
		return f.syncNow()
	}
	return f.Sync()
}

func (m *markFile) close() error { return m.f.Close() }
