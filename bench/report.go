package bench

import (
	"cmp"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"anabranch.dev/internal/app/assembly"
)

// Report is one measurement. Times are in microseconds unless their name says
// otherwise.
type Report struct {
	What        string    `json:"what"`
	Commit      string    `json:"commit"`
	Machine     Machine   `json:"machine"`
	SharedWith  string    `json:"shared_with"`
	Nodes       int       `json:"nodes"`
	Durability  string    `json:"durability"`
	Kafka       string    `json:"kafka,omitempty"`    // embedded, or the address of a real one
	Delivery    string    `json:"delivery,omitempty"` // where there is a Kafka
	Compression string    `json:"compression,omitempty"`
	Fdatasync   Fdatasync `json:"fdatasync_us"`
	GOGC        string    `json:"gogc"`
	Command     string    `json:"command"`

	OfferedPerSecond  float64 `json:"offered_per_second,omitempty"`
	AchievedPerSecond float64 `json:"achieved_per_second,omitempty"`
	Events            int64   `json:"events"`
	// CommitsInPath is how many Raft commits lie between an event and its
	// decision.
	CommitsInPath int      `json:"commits_in_path"`
	Latency       *Latency `json:"latency_us,omitempty"`
	// TimedAtDelivery counts events whose latency is overstated: the watcher missed their
	// decision, so its delivery was timed.
	TimedAtDelivery int64   `json:"timed_at_delivery,omitempty"`
	Stalls          *Stalls `json:"stalls,omitempty"`
	Batch           *Batch  `json:"batch,omitempty"`
	GC              *GC     `json:"gc,omitempty"`
	// LeaderChanges counts the unplanned ones during the measurement.
	LeaderChanges int64 `json:"leader_changes"`

	Outcomes *Outcomes      `json:"outcomes,omitempty"` // hot-sku
	Failover *FailoverTimes `json:"failover,omitempty"`
	Restart  *RestartTimes  `json:"restart,omitempty"`
	Move     *MoveTimes     `json:"move,omitempty"`
	Mix      *MixTimes      `json:"mix,omitempty"`
	Chain    *ChainTimes    `json:"chain,omitempty"`

	Customers *CustomerTimes `json:"customers,omitempty"`
	Claims    *ClaimTimes    `json:"claims,omitempty"`
	Contacts  *ContactTimes  `json:"contacts,omitempty"`
	RFID      *RFIDTimes     `json:"rfid,omitempty"`
	Reports   *ReportTimes   `json:"reports,omitempty"`
	Sizing    *SizingResult  `json:"sizing,omitempty"`

	ArchivedBytesPerEvent float64 `json:"archived_bytes_per_event,omitempty"`

	CPUSeconds float64 `json:"cpu_seconds"`
	// GeneratorCPUSeconds is an upper bound on the load generator's share of CPUSeconds.
	GeneratorCPUSeconds float64 `json:"generator_cpu_seconds"`
	RSSMiB              float64 `json:"rss_mib"`
	Checks              Checks  `json:"checks"`
}

// Latency summarises a histogram.
type Latency struct {
	P50  float64 `json:"p50"`
	P90  float64 `json:"p90"`
	P99  float64 `json:"p99"`
	P999 float64 `json:"p99_9"`
	Max  float64 `json:"max"`
}

// Stalls counts periods without a decision while events were waiting.
type Stalls struct {
	Over10ms  int64   `json:"over_10ms"`
	Over100ms int64   `json:"over_100ms"`
	Longest   float64 `json:"longest_us"`
}

// Batch describes the entries that leaders proposed.
type Batch struct {
	Entries        int64   `json:"entries"`
	EventsPerEntry float64 `json:"events_per_entry"`
	BytesPerEntry  float64 `json:"bytes_per_entry"`
}

// Outcomes counts the order lines of a run by what was decided.
type Outcomes struct {
	Allocated   int64 `json:"allocated"`
	Backordered int64 `json:"backordered"`
	Failed      int64 `json:"failed"`
	// HoldsPerSecond is measured from the start of the warm-up to the last hold.
	HoldsPerSecond float64 `json:"holds_per_second"`
}

// Checks must all be 0.
type Checks struct {
	Oversold int64 `json:"oversold"`
	Lost     int64 `json:"lost"`
	Doubled  int64 `json:"doubled"`
	// Misplaced are records that come after one of the same key with a higher
	// number.
	Misplaced int64 `json:"misplaced"`
}

// Failed says whether a check found something.
func (c Checks) Failed() bool { return c != Checks{} }

func (c *Checks) add(o Checks) {
	*c = Checks{Oversold: c.Oversold + o.Oversold, Lost: c.Lost + o.Lost, Doubled: c.Doubled + o.Doubled, Misplaced: c.Misplaced + o.Misplaced}
}

func newHistogram() *hdrhistogram.Histogram {
	return hdrhistogram.New(1, (10 * time.Minute).Nanoseconds(), 3)
}

// recordDuration adds d, clamped to the histogram's range.
func recordDuration(h *hdrhistogram.Histogram, d time.Duration) {
	if err := h.RecordValue(min(max(d.Nanoseconds(), 0), h.HighestTrackableValue())); err != nil {
		panic(err) // a clamped value is always in range
	}
}

func latencyOf(h *hdrhistogram.Histogram) Latency {
	us := func(ns int64) float64 { return toMicros(time.Duration(ns)) }
	return Latency{P50: us(h.ValueAtQuantile(50)), P90: us(h.ValueAtQuantile(90)), P99: us(h.ValueAtQuantile(99)),
		P999: us(h.ValueAtQuantile(99.9)), Max: us(h.Max())}
}

// toMicros converts to microseconds with one decimal.
func toMicros(d time.Duration) float64 { return float64(d/100) / 10 }

// newReport fills in what does not depend on the measurement.
func newReport(what string, cfg *Config) *Report {
	gogc := cmp.Or(os.Getenv("GOGC"), "400 to "+strconv.Itoa(assembly.GCPercent))
	return &Report{What: what, Commit: Commit(), SharedWith: cfg.SharedWith, GOGC: gogc, Command: strings.Join(append([]string{filepath.Base(os.Args[0])}, os.Args[1:]...), " "),
		Machine: ThisMachine(),
		Nodes:   cfg.Nodes, Durability: cfg.Durability, OfferedPerSecond: cfg.Rate, CommitsInPath: 1}
}

// round3 rounds to three decimals.
func round3(v float64) float64 { return math.Round(v*1000) / 1000 }
