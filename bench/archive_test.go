package bench

import (
	"crypto/rand"
	"io"
	"runtime"
	"slices"
	"testing"
	"time"

	"anabranch.dev/engine/archive"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/testing/minioserver"
)

// What an archive may add, in percent.
const (
	maxArchiveProcessor = 8
	maxArchiveMedian    = 10
)

// BenchmarkArchiveCost compares runs without an archive and with an encrypted one in a real S3 server. Each
// iteration is one pair, and the figures are medians. It needs a quiet machine, and fails above the limits.
// A virtual machine drifts by more than the limits from one run to the next, so it takes many short pairs.
//
//	go test ./bench -run '^$' -bench ArchiveCost -benchtime 21x -timeout 40m
func BenchmarkArchiveCost(b *testing.B) {
	b.Run("1000", func(b *testing.B) {
		off, on := compareArchive(b, Config{Rate: 1000, Duration: 5 * time.Second})
		reportIncrease(b, "p99", off, on, func(r *Report) float64 { return r.Latency.P99 })
		if more := reportIncrease(b, "p50", off, on, func(r *Report) float64 { return r.Latency.P50 }); more > maxArchiveMedian {
			b.Errorf("the archive adds %.1f %% to the median latency; want at most %d", more, maxArchiveMedian)
		}
	})
	b.Run("saturated", func(b *testing.B) {
		// All rows stay in memory, since dearer orders would flatter the archive.
		compareArchive(b, Config{Rate: 100_000, Duration: time.Second, Warmup: time.Millisecond, HotMemory: 1 << 30})
	})
}

// compareArchive runs the pairs, and reports their processor time and bytes per order.
func compareArchive(b *testing.B, plain Config) (off, on []*Report) {
	server := minioserver.Start(b)
	_, recipient, err := archive.GenerateIdentity()
	if err != nil {
		b.Fatal(err)
	}
	// A node writes and indexes its rows while the last upload is awaited, so the runs without an archive must count it too.
	plain.countsDeferredWork = true
	var bytes []float64
	for b.Loop() {
		archived := plain
		archived.Archive = &assembly.ArchiveConfig{Store: server.Location(rand.Text()), Recipients: []string{recipient}}
		if len(on)%2 == 0 { // The order alternates, so that a drift of the machine favours neither.
			off = append(off, mustDecide(b, plain))
			on = append(on, mustDecide(b, archived))
		} else {
			on = append(on, mustDecide(b, archived))
			off = append(off, mustDecide(b, plain))
		}
		bytes = append(bytes, on[len(on)-1].ArchivedBytesPerEvent)
	}
	b.Logf("%.0f archived bytes per order", findMedian(bytes))
	perOrder := func(r *Report) float64 { return r.CPUSeconds * 1e6 / float64(r.Events) }
	if more := reportIncrease(b, "processor time per order", off, on, perOrder); more > maxArchiveProcessor {
		b.Errorf("the archive adds %.1f %% of processor time; want at most %d", more, maxArchiveProcessor)
	}
	return off, on
}

func mustDecide(b *testing.B, cfg Config) *Report {
	runtime.GC() // No run pays for the garbage of the one before.
	report, err := Decide(b.Context(), cfg, io.Discard)
	if err != nil || report.Checks.Failed() {
		b.Fatalf("Decide = %+v, %v; want no failed check", report, err)
	}
	return report
}

// reportIncrease logs a figure in microseconds, and returns the median of its increases in percent.
func reportIncrease(b *testing.B, name string, off, on []*Report, read func(*Report) float64) float64 {
	var without, with, increases []float64
	for i := range on {
		without, with = append(without, read(off[i])), append(with, read(on[i]))
		increases = append(increases, 100*(with[i]/without[i]-1))
	}
	slices.Sort(increases)
	b.Logf("%s: %.1f µs without, %.1f µs with, %+.1f %%; all pairs %+.1f", name, findMedian(without), findMedian(with), findMedian(increases), increases)
	return findMedian(increases)
}

func findMedian(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }
