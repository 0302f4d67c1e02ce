package bench

import (
	"math"
	"runtime/metrics"
	"time"

	"anabranch.dev/internal/app/assembly"
)

// usageMeter measures the resources that this process, and the cluster in it, use from a
// starting point on.
type usageMeter struct {
	cluster *assembly.Cluster
	cpu     float64
	gc      gcState
	batch   Batch
	leaders int64
}

func startUsageMeter(c *assembly.Cluster, leaders int64) usageMeter {
	return usageMeter{cluster: c, cpu: cpuSeconds(), gc: readGC(), batch: readBatch(c), leaders: leaders}
}

// fillReport reports the usage since the start.
func (m usageMeter) fillReport(r *Report, busy time.Duration, leaders int64) {
	r.CPUSeconds, r.GeneratorCPUSeconds = round3(cpuSeconds()-m.cpu), toMicros(busy)/1e6
	r.GC, r.RSSMiB, r.LeaderChanges = readGC().activitySince(m.gc), ownRSS(), leaders-m.leaders
	now := readBatch(m.cluster)
	b := Batch{Entries: now.Entries - m.batch.Entries}
	if n := float64(b.Entries); n > 0 {
		b.EventsPerEntry = round3((now.EventsPerEntry - m.batch.EventsPerEntry) / n)
		b.BytesPerEntry = round3((now.BytesPerEntry - m.batch.BytesPerEntry) / n)
	}
	r.Batch = &b
}

// readBatch adds up what all nodes have proposed: entries, and the sums of
// their events and bytes.
func readBatch(c *assembly.Cluster) (b Batch) {
	for _, n := range c.Nodes {
		events, entries := n.Metrics.SumMetric("anabranch_group_entry_events")
		bytes, _ := n.Metrics.SumMetric("anabranch_group_entry_bytes")
		b.Entries += int64(entries)
		b.EventsPerEntry += events
		b.BytesPerEntry += bytes
	}
	return b
}

// GC is what the garbage collector of this process did during a measurement.
type GC struct {
	Cycles     int64   `json:"cycles"`
	CPUSeconds float64 `json:"cpu_seconds"`
	AssistSecs float64 `json:"assist_seconds"` // the part spent in allocating goroutines
	Pauses     int64   `json:"pauses"`         // stop-the-world
	PauseP50   float64 `json:"pause_p50_us"`
	PauseMax   float64 `json:"pause_max_us"`
}

// gcMetrics are the runtime's names for the fields of gcState.
var gcMetrics = []string{"/gc/cycles/total:gc-cycles", "/cpu/classes/gc/total:cpu-seconds",
	"/cpu/classes/gc/mark/assist:cpu-seconds", "/sched/pauses/total/gc:seconds"}

// gcState is the runtime's counters at one time.
type gcState struct {
	cycles      uint64
	cpu, assist float64
	pauses      metrics.Float64Histogram
}

func readGC() gcState {
	samples := make([]metrics.Sample, len(gcMetrics))
	for i, name := range gcMetrics {
		samples[i].Name = name
	}
	metrics.Read(samples)
	return gcState{samples[0].Value.Uint64(), samples[1].Value.Float64(), samples[2].Value.Float64(), *samples[3].Value.Float64Histogram()}
}

// activitySince returns the difference between two readings.
func (s gcState) activitySince(before gcState) *GC {
	g := &GC{Cycles: int64(s.cycles - before.cycles), CPUSeconds: round3(s.cpu - before.cpu), AssistSecs: round3(s.assist - before.assist)}
	counts := make([]uint64, len(s.pauses.Counts))
	for i := range counts {
		counts[i] = s.pauses.Counts[i] - before.pauses.Counts[i]
		g.Pauses += int64(counts[i])
	}
	var seen int64
	for i, n := range counts {
		if n == 0 {
			continue
		}
		top := s.pauses.Buckets[i+1] // a bucket's upper end
		if math.IsInf(top, 1) {
			top = s.pauses.Buckets[i]
		}
		us := float64(int64(top*1e7)) / 10
		if seen += int64(n); g.PauseP50 == 0 && 2*seen >= g.Pauses {
			g.PauseP50 = us
		}
		g.PauseMax = us
	}
	return g
}
