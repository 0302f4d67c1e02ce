package archiver

import (
	"slices"
	"time"
)

// backlog knows the size and age of the part of a log that is not archived, from samples of the log's end.
// Between two samples it takes all entries to be of one size.
type backlog struct {
	samples []sample // oldest first, with rising indexes
	first   uint64   // of the entries that the log still has
	due     uint64   // entries up to it should be uploaded now, and later ones only let time pass
	waiting []dueMark
}

// sample says how many bytes had been written up to an entry.
type sample struct {
	index uint64
	bytes int64
}

// dueMark says since when entries up to an index wait.
type dueMark struct {
	index uint64
	since time.Time
}

// maxSamples bounds the memory of a long outage. Beyond it, every other sample is dropped.
const maxSamples = 8192

func appendThinning[T any](list []T, next T) []T {
	if len(list) >= maxSamples {
		for i := range len(list) / 2 {
			list[i] = list[2*i]
		}
		list = list[:len(list)/2]
	}
	return append(list, next)
}

// addSample records where the log begins and ends.
func (b *backlog) addSample(first uint64, end sample) {
	b.first = first
	if len(b.samples) == 0 {
		b.samples = []sample{{index: first - 1}}
	}
	if end.index > b.samples[len(b.samples)-1].index {
		b.samples = appendThinning(b.samples, end)
	}
}

func (b *backlog) markDue(index uint64, now time.Time) {
	if index > b.due {
		b.due = index
		b.waiting = appendThinning(b.waiting, dueMark{index, now})
	}
}

// dropArchived forgets what is archived, and the sizes of what has left the log.
func (b *backlog) dropArchived(archived uint64) {
	for len(b.waiting) > 0 && b.waiting[0].index <= archived {
		b.waiting = b.waiting[1:]
	}
	for len(b.samples) > 1 && b.samples[1].index <= max(archived, b.first-1) {
		b.samples = b.samples[1:]
	}
}

func (b *backlog) measureLag(archived uint64, now time.Time) time.Duration {
	i := slices.IndexFunc(b.waiting, func(m dueMark) bool { return m.index > archived })
	if i < 0 {
		return 0
	}
	return now.Sub(b.waiting[i].since)
}

// measureBytes returns the size of the entries in the log that follow an index.
func (b *backlog) measureBytes(after uint64) int64 {
	if len(b.samples) == 0 {
		return 0
	}
	after = max(after, b.first-1, b.samples[0].index)
	i := slices.IndexFunc(b.samples, func(s sample) bool { return s.index > after })
	if i < 0 {
		return 0
	}
	low, high := b.samples[i-1], b.samples[i]
	share := float64(after-low.index) / float64(high.index-low.index)
	return b.samples[len(b.samples)-1].bytes - low.bytes - int64(share*float64(high.bytes-low.bytes))
}

// findCut returns the index that is followed by so many bytes, or 0 if there are not that many.
func (b *backlog) findCut(bytes int64) uint64 {
	if len(b.samples) == 0 {
		return 0
	}
	before := b.samples[len(b.samples)-1].bytes - bytes
	i := slices.IndexFunc(b.samples, func(s sample) bool { return s.bytes >= before })
	if i <= 0 {
		return 0
	}
	low, high := b.samples[i-1], b.samples[i]
	share := float64(before-low.bytes) / float64(high.bytes-low.bytes)
	return low.index + uint64(share*float64(high.index-low.index))
}
