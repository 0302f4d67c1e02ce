// Package extsort sorts more records than fit into memory, by an external merge sort.
//
// A [Sorter] fills a buffer, writes it to a temporary file as a sorted run, and merges the runs when it is read.
// The file loses its name at once, so nothing of it outlasts the process. The package starts no goroutine.
package extsort

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
)

// Sorter orders records by their keys. Those with equal keys stay in the order in which they were added.
type Sorter struct {
	// Dir is the folder of the temporary file. If it is empty, TMPDIR names that.
	Dir string

	maxBytes int
	data     []byte
	spans    []span

	file    *os.File // nil until the buffer has been full
	isNamed bool     // Windows does not remove an open file
	runEnds []int64
	err     error // the first
}

// span is a record in the buffer.
type span struct{ key, value, end uint32 }

const spanBytes = 12

// New returns a sorter that keeps about maxBytes in memory.
func New(maxBytes int) *Sorter { return &Sorter{maxBytes: maxBytes} }

// Add copies a record. If it cannot be stored, [Sorter.Visit] returns the error.
func (s *Sorter) Add(key, value []byte) {
	if len(s.data)+spanBytes*len(s.spans)+len(key)+len(value) > s.maxBytes {
		s.flush()
	}
	start := len(s.data)
	s.data = append(append(s.data, key...), value...)
	s.spans = append(s.spans, span{uint32(start), uint32(start + len(key)), uint32(len(s.data))})
}

// Visit calls visit for each record in order, until that fails. The slices are valid only during the call.
// It may be called again.
func (s *Sorter) Visit(visit func(key, value []byte) error) error {
	if s.file != nil {
		s.flush()
		s.data, s.spans = nil, nil // the merge needs their memory
	}
	if s.err != nil {
		return s.err
	}
	if s.file != nil {
		return s.mergeRuns(visit)
	}
	s.sortBuffer()
	for _, r := range s.spans {
		if err := visit(s.data[r.key:r.value], s.data[r.value:r.end]); err != nil {
			return err
		}
	}
	return nil
}

// Close drops the records.
func (s *Sorter) Close() (err error) {
	if s.file != nil {
		err = s.file.Close()
	}
	if s.isNamed {
		err = errors.Join(err, os.Remove(s.file.Name()))
	}
	*s = Sorter{Dir: s.Dir, maxBytes: s.maxBytes}
	return err
}

func (s *Sorter) sortBuffer() {
	slices.SortFunc(s.spans, func(a, b span) int {
		if order := bytes.Compare(s.data[a.key:a.value], s.data[b.key:b.value]); order != 0 {
			return order
		}
		return cmp.Or(cmp.Compare(a.key, b.key), cmp.Compare(a.end, b.end))
	})
}

func (s *Sorter) flush() {
	if s.err == nil && len(s.spans) > 0 {
		err := s.writeRun()
		if err != nil && s.Dir != "" {
			s.err = fmt.Errorf("sort in a temporary file: %w", err)
		} else if err != nil {
			s.err = fmt.Errorf("sort in a temporary file (set TMPDIR to use another directory): %w", err)
		}
	}
	s.data, s.spans = s.data[:0], s.spans[:0]
}

// writeRun appends the buffer's records to the file, each after the lengths of its key and of itself.
func (s *Sorter) writeRun() (err error) {
	if s.file == nil {
		if s.file, err = os.CreateTemp(s.Dir, "anabranch-sort-"); err != nil {
			return err
		}
		s.isNamed = os.Remove(s.file.Name()) != nil
	}
	s.sortBuffer()
	out := bufio.NewWriterSize(s.file, maxRunBuffer)
	for _, r := range s.spans {
		record := binary.AppendUvarint(out.AvailableBuffer(), uint64(r.value-r.key))
		record = binary.AppendUvarint(record, uint64(r.end-r.key))
		if _, err := out.Write(append(record, s.data[r.key:r.end]...)); err != nil {
			return err
		}
	}
	if err := out.Flush(); err != nil {
		return err
	}
	end, err := s.file.Seek(0, io.SeekCurrent)
	s.runEnds = append(s.runEnds, end)
	return err
}
