package bench

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/state"
)

// memoryFetcher is one node's connectors.Fetcher on a [memoryKafka].
type memoryFetcher struct {
	k       *memoryKafka
	woken   chan struct{}
	reading atomic.Bool  // partitions are assigned
	ticker  *time.Ticker // for reporting idle partitions

	assigned []*memoryPosition
}

// memoryPosition is how far one fetcher has read a partition.
type memoryPosition struct {
	id       connectors.PartitionID
	from     *memoryPartition
	position int64 // next to hand out
	paused   bool
	reported time.Time // when it was last part of a fetch
}

var _ connectors.Fetcher = (*memoryFetcher)(nil)

func (k *memoryKafka) newFetcher() *memoryFetcher {
	f := &memoryFetcher{k: k, woken: make(chan struct{}, 1), ticker: time.NewTicker(reportEvery / 4)}
	k.updateFetchers(func(all []*memoryFetcher) []*memoryFetcher { return append(all, f) })
	return f
}

// updateFetchers replaces the list of fetchers, which wakeFetchers reads without a lock.
func (k *memoryKafka) updateFetchers(fn func(all []*memoryFetcher) []*memoryFetcher) {
	for {
		before := k.fetchers.Load()
		after := fn(slices.Clone(*before))
		if k.fetchers.CompareAndSwap(before, &after) {
			return
		}
	}
}

func (f *memoryFetcher) wakeUp() {
	select {
	case f.woken <- struct{}{}:
	default:
	}
}

// Describe implements connectors.Fetcher. Unused topics exist without partitions, so
// that nodes do not log them as missing.
func (f *memoryFetcher) Describe(_ context.Context, topics []string) ([]connectors.TopicInfo, error) {
	var all []connectors.TopicInfo
	for _, t := range topics {
		n := f.k.counts[t]
		all = append(all, connectors.TopicInfo{Name: t, TopicID: memoryID(t, 0).TopicID, Partitions: n, Starts: make([]int64, n)})
	}
	return all, nil
}

// Assign implements connectors.Fetcher, as do Remove, Pause and Resume.
func (f *memoryFetcher) Assign(p connectors.PartitionID, offset int64) {
	f.Remove(p)
	if from := f.k.partitions[p]; from != nil {
		f.assigned = append(f.assigned, &memoryPosition{id: p, from: from, position: offset})
	}
	f.reading.Store(len(f.assigned) > 0)
}

func (f *memoryFetcher) Remove(p connectors.PartitionID) {
	f.assigned = slices.DeleteFunc(f.assigned, func(m *memoryPosition) bool { return m.id == p })
	f.reading.Store(len(f.assigned) > 0)
}

func (f *memoryFetcher) Pause(p connectors.PartitionID)  { f.setPaused(p, true) }
func (f *memoryFetcher) Resume(p connectors.PartitionID) { f.setPaused(p, false) }

func (f *memoryFetcher) setPaused(p connectors.PartitionID, paused bool) {
	for _, m := range f.assigned {
		if m.id == p {
			m.paused = paused
		}
	}
}

const (
	// fetchMax is how many records one fetch of a partition hands out.
	fetchMax = 1000
	// reportEvery is how often a partition at its end is reported again.
	reportEvery = 700 * time.Millisecond
)

// Poll implements connectors.Fetcher.
func (f *memoryFetcher) Poll(ctx context.Context) ([]connectors.Fetch, error) {
	for {
		if fetches := f.collectFetches(); len(fetches) > 0 {
			return fetches, nil
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-f.woken:
		case <-f.ticker.C:
		}
	}
}

// collectFetches returns new records, and idle partitions that are due to be reported.
func (f *memoryFetcher) collectFetches() []connectors.Fetch {
	var fetches []connectors.Fetch
	now := time.Now()
	var stamp state.Time
	if f.k.stampsRecords {
		stamp = state.TimeOf(now)
	}
	for _, m := range f.assigned {
		end := m.from.published.Load()
		if m.paused || m.position >= end && now.Sub(m.reported) < reportEvery {
			continue
		}
		fetch := connectors.Fetch{Partition: m.id, From: m.position, Stable: end}
		for ; m.position < end && len(fetch.Records) < fetchMax; m.position++ {
			record := connectors.RawRecord{Offset: m.position, Value: m.from.valueAt(m.position), Time: stamp}
			fetch.Records = append(fetch.Records, record)
		}
		if m.position < end {
			f.wakeUp()
		}
		fetch.Position, m.reported = m.position, now
		fetches = append(fetches, fetch)
	}
	return fetches
}

// ReadOne implements connectors.Fetcher.
func (f *memoryFetcher) ReadOne(_ context.Context, p connectors.PartitionID, offset int64) (connectors.RawRecord, error) {
	if from := f.k.partitions[p]; from != nil && offset < from.published.Load() {
		return connectors.RawRecord{Offset: offset, Value: from.valueAt(offset)}, nil
	}
	return connectors.RawRecord{}, connectors.ErrOutOfRange
}

// CommitOffsets implements connectors.Fetcher and does nothing.
func (f *memoryFetcher) CommitOffsets(context.Context, map[connectors.PartitionID]int64) error {
	return nil
}

// Close implements connectors.Fetcher.
func (f *memoryFetcher) Close() {
	f.ticker.Stop()
	f.k.updateFetchers(func(all []*memoryFetcher) []*memoryFetcher {
		return slices.DeleteFunc(all, func(other *memoryFetcher) bool { return other == f })
	})
}
