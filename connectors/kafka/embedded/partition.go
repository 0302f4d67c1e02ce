package embedded

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A partitionLog is the state of one partition, rebuilt from its files during recovery.
type partitionLog struct {
	dir          string
	segments     []segmentInfo
	start, next  int64 // first offset, and the one after the last
	epoch        int32 // leader epoch of the last batch
	maxTimestamp int64
	created      time.Time
	open         map[int64]openTransaction // by producer
	aborted      []abortedTransaction      // in order of their markers
}

// Bits of a record batch's attributes.
const (
	attrTransactional = 0x10
	attrControl       = 0x20
)

// An openTransaction has records in a partition and no marker yet.
type openTransaction struct {
	first int64
	epoch int16
}

// scanSegments reads all segments, truncates a torn tail and completes the index. It adds transactions
// with a commit marker to committed.
func (l *partitionLog) scanSegments(committed map[transaction]bool) error {
	bases, err := segmentBases(l.dir)
	if err != nil {
		return err
	}
	for i, base := range bases {
		last := i == len(bases)-1
		if err := l.scanSegment(base, last, committed); err != nil {
			return fmt.Errorf("%s: %w", segmentFile(base), err)
		}
	}
	return nil
}

func (l *partitionLog) scanSegment(base int64, last bool, committed map[transaction]bool) error {
	path := filepath.Join(l.dir, segmentFile(base))
	buf, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	info := segmentInfo{BaseOffset: base}
	var index []byte
	for rest := buf; len(rest) > 0; rest = buf[info.Size:] {
		b, size, err := readBatch(rest)
		if err != nil {
			if !last || !errors.Is(err, errTorn) {
				return fmt.Errorf("%w at byte %d: %w", ErrCorrupt, info.Size, err)
			}
			break
		}
		if len(l.segments) == 0 && info.Size == 0 {
			l.start, l.created = b.FirstOffset, time.UnixMilli(b.FirstTimestamp)
		}
		if err := l.applyBatch(&b, committed); err != nil {
			return fmt.Errorf("%w at byte %d: %w", ErrCorrupt, info.Size, err)
		}
		if info.Size == 0 {
			info.MinEpoch = b.PartitionLeaderEpoch
		}
		info.MaxEpoch = max(info.MaxEpoch, b.PartitionLeaderEpoch)
		info.Size += int64(size)
		index = appendIndexEntry(index, &b)
	}
	if info.Size < int64(len(buf)) {
		if err := truncateSynced(path, info.Size); err != nil {
			return err
		}
	}
	if info.Size == 0 {
		// An empty segment is not in the snapshot, where kfake would look for it.
		return errors.Join(os.Remove(path), removeIfExists(filepath.Join(l.dir, indexFile(base))))
	}
	l.segments = append(l.segments, info)
	return completeIndex(filepath.Join(l.dir, indexFile(base)), index)
}

func (l *partitionLog) applyBatch(b *kmsg.RecordBatch, committed map[transaction]bool) error {
	if b.FirstOffset < l.next {
		return fmt.Errorf("offsets are out of order: offset %d after %d", b.FirstOffset, l.next-1)
	}
	l.next = b.FirstOffset + int64(b.LastOffsetDelta) + 1
	l.epoch = b.PartitionLeaderEpoch
	l.maxTimestamp = max(l.maxTimestamp, b.MaxTimestamp)
	switch {
	case b.Attributes&attrControl != 0:
		commit, err := isCommit(b)
		if err != nil {
			return err
		}
		if commit {
			committed[transaction{b.ProducerID, b.ProducerEpoch}] = true
		}
		l.applyMarker(b.ProducerID, commit, b.FirstOffset)
	case b.Attributes&attrTransactional != 0:
		if _, ok := l.open[b.ProducerID]; !ok {
			l.open[b.ProducerID] = openTransaction{b.FirstOffset, b.ProducerEpoch}
		}
	}
	return nil
}

// applyMarker notes that a marker ended a producer's transaction here.
func (l *partitionLog) applyMarker(producer int64, commit bool, marker int64) {
	if o, ok := l.open[producer]; ok && !commit {
		l.aborted = append(l.aborted, abortedTransaction{producer, o.first, marker})
	}
	delete(l.open, producer)
}

// writeMarker writes the marker of a transaction that has none here.
func (l *partitionLog) writeMarker(producer int64, commit bool) error {
	b := newMarkerBatch(producer, l.open[producer].epoch, commit)
	b.FirstOffset, b.PartitionLeaderEpoch = l.next, l.epoch
	raw := b.AppendTo(nil)
	info := &l.segments[len(l.segments)-1]
	if err := appendSynced(filepath.Join(l.dir, segmentFile(info.BaseOffset)), raw); err != nil {
		return err
	}
	if err := appendSynced(filepath.Join(l.dir, indexFile(info.BaseOffset)), appendIndexEntry(nil, &b)); err != nil {
		return err
	}
	info.Size += int64(len(raw))
	l.applyMarker(producer, commit, l.next)
	l.next++
	return nil
}

// segmentBases lists a partition's segments, oldest first.
func segmentBases(dir string) ([]int64, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var bases []int64
	for _, e := range entries {
		name, ok := strings.CutSuffix(e.Name(), ".dat")
		if !ok {
			continue
		}
		base, err := strconv.ParseInt(name, 10, 64)
		if err != nil {
			return nil, fmt.Errorf("%w: file %s", ErrForeign, e.Name())
		}
		bases = append(bases, base)
	}
	slices.Sort(bases)
	return bases, nil
}

// completeIndex makes an index file hold one entry per batch.
func completeIndex(path string, want []byte) error {
	have, err := os.Stat(path)
	if err == nil && have.Size() == int64(len(want)) {
		return nil
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return replaceSynced(path, want)
}
