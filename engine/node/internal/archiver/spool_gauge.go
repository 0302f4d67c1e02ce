package archiver

import (
	"slices"
	"time"
)

// spoolGauge knows the size and age of the part of a log that is not archived, from samples of the log's end.
// Between two samples it takes all entries to be of one size.
type spoolGauge struct {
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
func (g *spoolGauge) addSample(first uint64, end sample) {
	g.first = first
	if len(g.samples) == 0 {
		g.samples = []sample{{index: first - 1}}
	}
	if end.index > g.samples[len(g.samples)-1].index {
		g.samples = appendThinning(g.samples, end)
	}
}

func (g *spoolGauge) markDue(index uint64, now time.Time) {
	if index > g.due {
		g.due = index
		g.waiting = appendThinning(g.waiting, dueMark{index, now})
	}
}

// dropArchived forgets what is archived, and the sizes of what has left the log.
func (g *spoolGauge) dropArchived(archived uint64) {
	for len(g.waiting) > 0 && g.waiting[0].index <= archived {
		g.waiting = g.waiting[1:]
	}
	for len(g.samples) > 1 && g.samples[1].index <= max(archived, g.first-1) {
		g.samples = g.samples[1:]
	}
}

func (g *spoolGauge) measureLag(archived uint64, now time.Time) time.Duration {
	i := slices.IndexFunc(g.waiting, func(m dueMark) bool { return m.index > archived })
	if i < 0 {
		return 0
	}
	return now.Sub(g.waiting[i].since)
}

// measureBytes returns the size of the entries in the log that follow an index.
func (g *spoolGauge) measureBytes(after uint64) int64 {
	if len(g.samples) == 0 {
		return 0
	}
	after = max(after, g.first-1, g.samples[0].index)
	i := slices.IndexFunc(g.samples, func(s sample) bool { return s.index > after })
	if i < 0 {
		return 0
	}
	low, high := g.samples[i-1], g.samples[i]
	share := float64(after-low.index) / float64(high.index-low.index)
	return g.samples[len(g.samples)-1].bytes - low.bytes - int64(share*float64(high.bytes-low.bytes))
}

// findIndexBeforeTail returns the index that is followed by so many bytes, or 0 if there are not that many.
func (g *spoolGauge) findIndexBeforeTail(bytes int64) uint64 {
	if len(g.samples) == 0 {
		return 0
	}
	before := g.samples[len(g.samples)-1].bytes - bytes
	i := slices.IndexFunc(g.samples, func(s sample) bool { return s.bytes >= before })
	if i <= 0 {
		return 0
	}
	low, high := g.samples[i-1], g.samples[i]
	share := float64(before-low.bytes) / float64(high.bytes-low.bytes)
	return low.index + uint64(share*float64(high.index-low.index))
}
