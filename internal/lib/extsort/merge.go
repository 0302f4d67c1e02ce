package extsort

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"slices"
)

const maxRunBuffer = 64 << 10

// run reads one sorted part of the file.
type run struct {
	number      int
	in          *bufio.Reader
	record, key []byte
}

// advance returns io.EOF after the last record.
func (r *run) advance() error {
	keySize, err := binary.ReadUvarint(r.in)
	if err != nil {
		return err
	}
	size, err := binary.ReadUvarint(r.in)
	if err == nil {
		r.record = slices.Grow(r.record[:0], int(size))[:size]
		_, err = io.ReadFull(r.in, r.record)
	}
	if err != nil {
		return fmt.Errorf("read a temporary file: %w", err)
	}
	r.key = r.record[:keySize]
	return nil
}

// runQueue holds the runs that have records left. The last has the smallest.
type runQueue []*run

// push advances a run, and puts it into its place unless it has ended.
func (q *runQueue) push(r *run) error {
	if err := r.advance(); err == io.EOF {
		return nil
	} else if err != nil {
		return err
	}
	at, _ := slices.BinarySearchFunc(*q, r, func(a, b *run) int { return cmp.Or(bytes.Compare(b.key, a.key), b.number-a.number) })
	*q = slices.Insert(*q, at, r)
	return nil
}

func (s *Sorter) mergeRuns(visit func(key, value []byte) error) error {
	var queue runQueue
	var start int64
	for i, end := range s.runEnds {
		in := bufio.NewReaderSize(io.NewSectionReader(s.file, start, end-start), min(maxRunBuffer, s.maxBytes/len(s.runEnds)))
		if err := queue.push(&run{number: i, in: in}); err != nil {
			return err
		}
		start = end
	}
	for len(queue) > 0 {
		next := queue[len(queue)-1]
		queue = queue[:len(queue)-1]
		if err := visit(next.key, next.record[len(next.key):]); err != nil {
			return err
		}
		if err := queue.push(next); err != nil {
			return err
		}
	}
	return nil
}
