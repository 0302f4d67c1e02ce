package pebblestate

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/zeebo/xxh3"

	"anabranch.dev/state"
)

// Pebble's MANIFEST lists a store's files in checksummed records. Pebble takes a corrupt record
// for a torn tail and silently opens an older state. So every sync of a MANIFEST records its
// length and hash in a mark file, which is checked before Pebble opens the store. Bytes beyond
// that length were never reported as durable and may be anything.
const (
	markName  = "manifest-mark"
	markSlot  = 76
	markSpace = 4096 // the two slots have their own sectors and are written alternately
	markMagic = 0x6d616e69
)

// manifestMark describes a MANIFEST as of its last sync.
type manifestMark struct {
	number uint64 // in its name
	length int64
	hash   uint64
}

// manifestMarks is a directory's mark file. It covers the newest MANIFEST and the previous one,
// which stays in use until the newest is complete.
type manifestMarks struct {
	fs  vfs.FS
	dir string

	mu       sync.Mutex // guards what follows
	sequence uint64
	marks    [2]manifestMark
	f        vfs.File // nil until the first is recorded
	isClosed bool     // the directory may be another store's by now
}

// encodeSlot returns a slot, in little endian. Its size is fixed, so that it is overwritten in place. The checksum
// is XXH3-64 of all that follows it, and tells a slot whose write was torn.
//
//	slot   checksum 8 | markMagic 4 | sequence 8 | newest mark | previous mark | zeros 8
//	mark   number 8 | length 8 | hash 8
func (m *manifestMarks) encodeSlot() []byte {
	b := make([]byte, 8, markSlot)
	b = binary.LittleEndian.AppendUint32(b, markMagic)
	b = binary.LittleEndian.AppendUint64(b, m.sequence)
	for _, k := range m.marks {
		b = binary.LittleEndian.AppendUint64(b, k.number)
		b = binary.LittleEndian.AppendUint64(b, uint64(k.length))
		b = binary.LittleEndian.AppendUint64(b, k.hash)
	}
	b = b[:markSlot]
	binary.LittleEndian.PutUint64(b, xxh3.Hash(b[8:]))
	return b
}

// decodeSlot adopts a slot if it is valid and newer than the current marks.
func (m *manifestMarks) decodeSlot(b []byte) {
	if len(b) < markSlot || binary.LittleEndian.Uint64(b) != xxh3.Hash(b[8:markSlot]) || binary.LittleEndian.Uint32(b[8:]) != markMagic {
		return
	}
	sequence := binary.LittleEndian.Uint64(b[12:])
	if sequence <= m.sequence {
		return
	}
	m.sequence = sequence
	for i := range m.marks {
		at := b[20+24*i:]
		m.marks[i] = manifestMark{binary.LittleEndian.Uint64(at), int64(binary.LittleEndian.Uint64(at[8:])), binary.LittleEndian.Uint64(at[16:])}
	}
}

// readMarks reads a directory's marks. The sequence is 0 if no slot is valid.
func readMarks(fs vfs.FS, dir string) (m *manifestMarks, exists bool, err error) {
	m = &manifestMarks{fs: fs, dir: dir}
	b, err := readFile(fs, fs.PathJoin(dir, markName), markSpace+markSlot)
	if isNotExist(err) {
		return m, false, nil
	}
	if err != nil {
		return nil, false, err
	}
	m.decodeSlot(b)
	if len(b) > markSpace {
		m.decodeSlot(b[markSpace:])
	}
	return m, true, nil
}

// recordMark stores a mark durably.
func (m *manifestMarks) recordMark(k manifestMark) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.isClosed {
		return fmt.Errorf("%s: %w", markName, errFenced)
	}
	if m.marks[0].number != k.number {
		m.marks[1] = m.marks[0]
	}
	m.marks[0] = k
	m.sequence++
	err := m.ensureFile()
	if err == nil {
		_, err = m.f.WriteAt(m.encodeSlot(), int64(m.sequence%2)*markSpace)
	}
	if err == nil {
		err = m.f.SyncData()
	}
	if err != nil {
		return fmt.Errorf("%s: %w", markName, err)
	}
	return nil
}

// ensureFile replaces the mark file on first use, because the old one may be a hard link shared
// with a copy.
func (m *manifestMarks) ensureFile() error {
	if m.f != nil {
		return nil
	}
	path := m.fs.PathJoin(m.dir, markName)
	f, err := m.fs.Create(path+".new", vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	b := make([]byte, markSpace+markSlot)
	copy(b, m.encodeSlot())
	copy(b[markSpace:], m.encodeSlot())
	_, err = f.Write(b)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := m.fs.Rename(path+".new", path); err != nil {
		return err
	}
	if err := syncDirectory(m.fs, m.dir); err != nil {
		return err
	}
	m.f, err = m.fs.OpenReadWrite(path, vfs.WriteCategoryUnspecified)
	return err
}

func (m *manifestMarks) close() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.isClosed = true
	if m.f == nil {
		return nil
	}
	f := m.f
	m.f = nil
	return f.Close()
}

// verifyManifest compares the MANIFEST that a store would be opened with to its mark.
func (m *manifestMarks) verifyManifest(path string) error {
	name := m.fs.PathBase(path)
	m.mu.Lock()
	marks, sequence := m.marks, m.sequence
	m.mu.Unlock()
	if sequence == 0 {
		return fmt.Errorf("%w: %s: no valid mark", state.ErrDamaged, markName)
	}
	number, err := parseManifestName(name)
	if err != nil {
		return fmt.Errorf("%w: %s is not a name", state.ErrDamaged, name)
	}
	for _, k := range marks {
		if k.number != number {
			continue
		}
		b, err := readFile(m.fs, path, k.length)
		switch {
		case err != nil && !isNotExist(err):
			return err
		case int64(len(b)) < k.length:
			return fmt.Errorf("%w: %s has %d bytes, %d were synced", state.ErrDamaged, name, len(b), k.length)
		case xxh3.Hash(b) != k.hash:
			return fmt.Errorf("%w: %s has changed since it was synced", state.ErrDamaged, name)
		}
		return nil
	}
	return fmt.Errorf("%w: %s is in use, and was never synced", state.ErrDamaged, name)
}

// checkManifest checks an existing store before Pebble reads it.
func checkManifest(fs vfs.FS, dir string, desc *pebble.DBDesc) (*manifestMarks, error) {
	m, exists, err := readMarks(fs, dir)
	if err != nil {
		return nil, err
	}
	if !desc.Exists {
		// Only the first MANIFEST is synced before any marker exists.
		if m.sequence > 1 {
			return nil, fmt.Errorf("%w: the marker file that points to %s is missing",
				state.ErrDamaged, manifestName(m.marks[0].number))
		}
		return &manifestMarks{fs: fs, dir: dir}, nil
	}
	if !exists {
		return nil, explainMissingMark(fs, desc)
	}
	if err := m.verifyManifest(desc.ManifestFilename); err != nil {
		return nil, err
	}
	// Keep only the mark of the MANIFEST in use.
	if m.marks[1].number != 0 && !strings.HasSuffix(desc.ManifestFilename, manifestName(m.marks[0].number)) {
		m.marks[0] = m.marks[1]
	}
	m.marks[1] = manifestMark{}
	return m, nil
}

// explainMissingMark tells a damaged store from another program's Pebble directory.
func explainMissingMark(fs vfs.FS, desc *pebble.DBDesc) error {
	options, err := readFile(fs, desc.OptionsFilename, 1<<20)
	if err != nil && !isNotExist(err) {
		return err
	}
	if strings.Contains(string(options), comparer.Name) {
		return fmt.Errorf("%w: %s is missing", state.ErrDamaged, markName)
	}
	return fmt.Errorf("%w: it belongs to another program", ErrForeign)
}

const manifestPrefix = "MANIFEST-"

func manifestName(number uint64) string { return fmt.Sprintf("%s%06d", manifestPrefix, number) }

func parseManifestName(name string) (uint64, error) {
	return strconv.ParseUint(strings.TrimPrefix(name, manifestPrefix), 10, 64)
}

// checkOpenManifest checks the MANIFEST while Pebble may be writing it. It retries if the mark
// changed during a failed check.
func (s *Store) checkOpenManifest() error {
	for {
		before := s.marks.newestMark()
		path := s.opts.FS.PathJoin(s.opts.Dir, manifestName(before.number))
		err := s.marks.verifyManifest(path)
		if err == nil || s.marks.newestMark() == before {
			return err
		}
	}
}

func (m *manifestMarks) newestMark() manifestMark {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.marks[0]
}
