package raftlog

import (
	"encoding/binary"
	"fmt"

	"github.com/hashicorp/raft-wal/types"
	"github.com/zeebo/xxh3"
)

// metaFile is the name under which faults of the meta store are reported.
const metaFile = "wal-meta.db"

// metaStore keeps votes, terms and the list of segments: always fsynced,
// whatever the durability, and with a checksum per value.
type metaStore struct {
	types.MetaStore
	d *disk
}

// CommitState implements types.MetaStore. The list of segments must never be
// ahead of the segments, so they are synced first; in [Disk] they are already.
func (m *metaStore) CommitState(st types.PersistentState) (err error) {
	defer recoverBoltPanic(&err)
	if err := m.d.syncDirty(); err != nil {
		return err
	}
	defer m.d.pending.endAccess(m.d.pending.beginAccess(OpCommit))
	if err := m.d.checkAccess(OpCommit, metaFile); err != nil {
		return err
	}
	st.Segments = append([]types.SegmentInfo{}, st.Segments...)
	for i := range st.Segments {
		st.Segments[i].Codec = codecID
	}
	if err := m.MetaStore.CommitState(st); err != nil {
		return m.d.recordFault(OpCommit, metaFile, err)
	}
	return nil
}

// SetStable implements types.MetaStore. bbolt has no checksum for values, and a changed vote must not
// go unnoticed. So it stores:
//
//	value | XXH3-64 of the value, seeded with that of the key (8 bytes, little endian)
func (m *metaStore) SetStable(key, value []byte) (err error) {
	defer recoverBoltPanic(&err)
	defer m.d.pending.endAccess(m.d.pending.beginAccess(OpCommit))
	if err := m.d.checkAccess(OpCommit, metaFile); err != nil {
		return err
	}
	if value != nil {
		value = binary.LittleEndian.AppendUint64(append([]byte(nil), value...), stableSum(key, value))
	}
	if err := m.MetaStore.SetStable(key, value); err != nil {
		return m.d.recordFault(OpCommit, metaFile, err)
	}
	return nil
}

// GetStable implements types.MetaStore.
func (m *metaStore) GetStable(key []byte) (b []byte, err error) {
	defer recoverBoltPanic(&err)
	b, err = m.MetaStore.GetStable(key)
	if err != nil || b == nil {
		return nil, err
	}
	n := len(b) - 8
	if n < 0 || binary.LittleEndian.Uint64(b[n:]) != stableSum(key, b[:n]) {
		return nil, fmt.Errorf("%w: checksum of %s does not match", ErrCorrupt, key)
	}
	return b[:n], nil
}

// recoverBoltPanic turns bbolt's panics on corrupt pages, such as a changed bucket name, into
// errors.
func recoverBoltPanic(err *error) {
	if r := recover(); r != nil {
		*err = fmt.Errorf("%w: %s: %v", ErrCorrupt, metaFile, r)
	}
}

func stableSum(key, value []byte) uint64 { return xxh3.HashSeed(value, xxh3.Hash(key)) }
