package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
)

// Sizing gives the same events to one node, to three nodes with one group, and to six nodes with
// four groups of three replicas. It reports what each node stores and spends.
func Sizing(ctx context.Context, cfg SizingConfig, progress io.Writer) (*Report, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg.setDefaults()
	return cfg.withReport("sizing", func(dir string, report *Report) error {
		s := &SizingResult{
			One:   ClusterSize{Groups: 1, Customers: min(cfg.Customers, cfg.Events), Nodes: make([]NodeSize, 1)},
			Three: ClusterSize{Groups: 1, Customers: cfg.Customers, Nodes: make([]NodeSize, 3)},
			Six:   ClusterSize{Groups: 4, Customers: cfg.Customers, Nodes: make([]NodeSize, 6)},
		}
		for _, size := range []*ClusterSize{&s.One, &s.Three, &s.Six} {
			own := cfg
			own.Nodes, own.Dir = len(size.Nodes), filepath.Join(dir, fmt.Sprint("nodes-", len(size.Nodes)))
			part, err := own.withKafka(ctx, "sizing", cfg.Binary, progress, func(k *kafkaRun) error {
				return (&sizingRun{kafkaRun: k, sizing: &own, size: size}).measureCluster(ctx)
			})
			if err != nil {
				return fmt.Errorf("cluster of %d: %w", own.Nodes, err)
			}
			report.addPart(part)
		}
		byRows := func(a, b NodeSize) int { return cmp.Compare(a.RowBytes, b.RowBytes) }
		s.Ratio = float64(slices.MaxFunc(s.Six.Nodes, byRows).RowBytes) / float64(slices.MinFunc(s.Three.Nodes, byRows).RowBytes)
		report.Sizing = s
		return nil
	})
}

// addPart adds up the runs of a benchmark. Nodes and memory are those of the last.
func (r *Report) addPart(p *Report) {
	r.Kafka, r.Delivery, r.Nodes, r.RSSMiB = p.Kafka, p.Delivery, p.Nodes, p.RSSMiB
	r.Events, r.CPUSeconds = r.Events+p.Events, round3(r.CPUSeconds+p.CPUSeconds)
	r.Checks.add(p.Checks)
}

// SizingConfig configures [Sizing]. Rate and Duration are those of the timed clicks. Nodes is unused.
type SizingConfig struct {
	KafkaConfig
	Customers int
	Events    int    // clicks, and as many orders and tags
	Binary    string // program that nodes and broker run; default this one
}

const sizingTagsPerSKU = 50

func (c *SizingConfig) setDefaults() {
	c.Workload = Workload{SKUs: min(c.Events, tagsPerShop) / sizingTagsPerSKU, Locations: 8, Units: 900_000}
	c.SharedWith = cmp.Or(c.SharedWith, "all nodes, the broker and the load on one machine")
	c.idleTimeout = cmp.Or(c.idleTimeout, readyTimeout)
	c.KafkaConfig.setDefaults()
}

// Validate reports every fault.
func (c *SizingConfig) Validate() error {
	faults := faultList{c.KafkaConfig.Validate()}
	faults.addIf(c.Events <= 0 || c.Events%tagsPerReader != 0 || c.Events > 8*tagsPerShop, "events is %d; want a multiple of %d, up to %d", c.Events, tagsPerReader, 8*tagsPerShop)
	faults.addIf(c.Customers < c.Events || c.Customers > 1e9, "customers is %d; want at least the %d events, up to 1,000,000,000", c.Customers, c.Events)
	faults.addIf(c.Rate > 0 && c.Duration > 0 && c.totalEvents() == c.warmupEvents(), "no click is due in %v at %g a second", c.Duration, c.Rate)
	faults.addIf(c.HotMemory < 0, "hot memory is %d bytes; want more than 0", c.HotMemory)
	return errors.Join(faults...)
}

// SizingResult holds the results of [Sizing].
type SizingResult struct {
	// Ratio is the row bytes of the fullest node of Six, divided by those of the emptiest of Three.
	Ratio float64     `json:"row_bytes_ratio"`
	One   ClusterSize `json:"one_node"`
	Three ClusterSize `json:"three_nodes"`
	Six   ClusterSize `json:"six_nodes"`
}

// maxRowBytesRatio leaves room above the even share of 0.5, because group 0 has fewer customers.
const maxRowBytesRatio = 0.7

// CheckGoals returns an error unless more nodes gave more room, and every order took one commit.
func (s *SizingResult) CheckGoals() error {
	var faults faultList
	faults.addIf(s.Ratio > maxRowBytesRatio, "the fullest of six nodes holds %.3f of the row bytes of one of three; want at most %g", s.Ratio, maxRowBytesRatio)
	for _, c := range []*ClusterSize{&s.One, &s.Three, &s.Six} {
		faults.addIf(c.CommitsPerOrder != 1, "an order takes %g commits in the cluster of %d; want 1", c.CommitsPerOrder, len(c.Nodes))
	}
	return errors.Join(faults...)
}

// ClusterSize is what one cluster of [Sizing] stored and spent.
type ClusterSize struct {
	Groups    int `json:"groups"`
	Customers int `json:"customers"`
	// CommitsPerOrder is 1, plus the messages to orders that waited for a later commit, per order.
	CommitsPerOrder float64     `json:"commits_per_order"`
	Elections       int64       `json:"elections"` // during the phases, including transfers that balance the leaders
	ClickToAlert    Latency     `json:"click_to_alert_us"`
	Nodes           []NodeSize  `json:"nodes"`
	Phases          []PhaseCost `json:"phases"`
}

// NodeSize is what a node holds at the end.
type NodeSize struct {
	ID     string `json:"id"`
	Groups []int  `json:"groups"`
	// RowBytes are the keys and values of all rows, the engine's own too, before compression.
	RowBytes int64 `json:"row_bytes"`
	// DiskBytes are the files of the state: compressed, but with overwritten rows. Logs and snapshots are not counted.
	DiskBytes int64   `json:"disk_bytes"`
	Customers int64   `json:"customers"`
	RSSMiB    float64 `json:"rss_mib"`

	lasting, lastingReserved int64 // see UnitBytes
}

// PhaseCost is the cost of one customer, click, order or tag.
type PhaseCost struct {
	What         string     `json:"what"`
	Count        int        `json:"count"`
	PerSecond    float64    `json:"per_second"`
	Load         float64    `json:"load_average"` // of the machine, over the last minute
	CPU          []float64  `json:"cpu_us_by_node"`
	LaneMessages float64    `json:"lane_messages"`   // as all nodes count them
	Bytes        *UnitBytes `json:"bytes,omitempty"` // on the single node
}

// UnitBytes is by how much the rows grow.
type UnitBytes struct {
	Rows            int64 `json:"rows"`
	Lasting         int64 `json:"lasting"`          // of rows that do not expire within lastingAfter
	LastingReserved int64 `json:"lasting_reserved"` // the part of Lasting that is in the reserved shards
}
