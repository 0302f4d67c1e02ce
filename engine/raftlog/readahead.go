package raftlog

import (
	"errors"
	"io"
	"slices"

	"github.com/hashicorp/raft-wal/types"
)

// readAheadBytes is what raft-wal itself reads for any record, so a single record costs no more than there.
const readAheadBytes = 64 << 10

// readAhead serves many small reads of a file from few large ones. It does not notice writes, and is
// not safe for concurrent use.
type readAhead struct {
	file   io.ReaderAt
	offset int64 // of buffer in the file
	buffer []byte
}

// readBytes returns bytes that are valid until the next call. Where the file ends early, it returns
// those that are there, with [io.EOF].
func (r *readAhead) readBytes(offset int64, length int) ([]byte, error) {
	if r.hasBytes(offset, length) {
		return r.buffer[offset-r.offset:][:length], nil
	}
	var into []byte
	if length > readAheadBytes {
		into = make([]byte, length) // It is not kept, or each segment would hold on to its largest record.
	} else {
		into = slices.Grow(r.buffer[:0], readAheadBytes)[:readAheadBytes]
	}
	r.discardBytes()
	n, err := r.file.ReadAt(into, offset)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if length <= readAheadBytes {
		r.offset, r.buffer = offset, into[:n]
	}
	if n < length {
		return into[:n], io.EOF
	}
	return into[:length], nil
}

func (r *readAhead) hasBytes(offset int64, length int) bool {
	return offset >= r.offset && offset+int64(length) <= r.offset+int64(len(r.buffer))
}

func (r *readAhead) discardBytes() { r.buffer = r.buffer[:0] }

// recoveredFile is the last segment as raft-wal sees it. To find its end, raft-wal reads the header of
// every frame. It writes only afterwards, and reads nothing more, since records come from [recordReader].
type recoveredFile struct {
	types.WritableFile
	ahead readAhead
}

// ReadAt implements io.ReaderAt.
func (f *recoveredFile) ReadAt(b []byte, offset int64) (int, error) {
	found, err := f.ahead.readBytes(offset, len(b))
	return copy(b, found), err
}

// segmentFS lets raft-wal open one segment, and keeps the file for the segment's [recordReader].
type segmentFS struct {
	types.VFS
	file      io.ReaderAt
	zeroUntil int64 // see [zeroingFile]; 0 for no zeros
}

// Create implements types.VFS.
func (s *segmentFS) Create(dir, name string, size uint64) (types.WritableFile, error) {
	file, err := s.VFS.Create(dir, name, size)
	if err != nil {
		return nil, err
	}
	s.file = file
	return &zeroingFile{WritableFile: file, size: s.zeroUntil}, nil
}

// OpenReader implements types.VFS.
func (s *segmentFS) OpenReader(dir, name string) (types.ReadableFile, error) {
	file, err := s.VFS.OpenReader(dir, name)
	s.file = file
	return file, err
}

// OpenWriter implements types.VFS.
func (s *segmentFS) OpenWriter(dir, name string) (types.WritableFile, error) {
	file, err := s.VFS.OpenWriter(dir, name)
	if err != nil {
		return nil, err
	}
	s.file = file
	zeroing := &zeroingFile{WritableFile: file, size: s.zeroUntil}
	return &recoveredFile{WritableFile: zeroing, ahead: readAhead{file: file}}, nil
}
