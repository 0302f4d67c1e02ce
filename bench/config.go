package bench

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"time"

	"anabranch.dev/connectors/report"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/app/assembly"
)

// Config holds the settings common to all benchmarks. A zero field means its default.
type Config struct {
	Dir        string // for the nodes' data, on the disk to measure; default a temporary one
	Nodes      int    // 1 (default) or 3
	Durability string // disk (default) or memory
	Rate       float64
	Duration   time.Duration // after the warm-up
	Warmup     time.Duration // not measured; default 2 s
	Partitions int32         // of each topic; default 4
	Workload   Workload      // default 1,000 items at 8 places
	SharedWith string        // what else ran on the machine
	HotMemory  int64         // bytes of rows that a node keeps in memory; default 128 MiB, and more for [Decide]
	State      int64         // bytes of rows that earlier orders have left in each node's memory when [Decide] begins
	Profiles   int           // customers with a history, who are loaded before [Decide] begins
	Measure    string        // of a report that runs again and again while [Decide] measures

	Archive *assembly.ArchiveConfig // of a cluster in this process; default none

	// countsDeferredWork makes [Decide] measure until its orders are written and indexed.
	countsDeferredWork bool
	// tamper says how often the checks see an order's decision. Tests use it to lose or double one.
	tamper func(order int) int
	// idleTimeout is how long a run waits without progress before it counts the rest as
	// lost. Default 20 s.
	idleTimeout time.Duration
}

func (c *Config) setDefaults() {
	c.Nodes = cmp.Or(c.Nodes, 1)
	c.Durability = cmp.Or(c.Durability, node.DurabilityDisk)
	c.Warmup = cmp.Or(c.Warmup, 2*time.Second)
	c.Partitions = cmp.Or(c.Partitions, assembly.Partitions)
	c.Workload = cmp.Or(c.Workload, Workload{SKUs: 1000, Locations: 8, Units: 900_000})
	c.HotMemory = cmp.Or(c.HotMemory, hotMemory)
	c.SharedWith = cmp.Or(c.SharedWith, "load generator in the same process")
	c.idleTimeout = cmp.Or(c.idleTimeout, 20*time.Second)
	if c.tamper == nil {
		c.tamper = func(int) int { return 1 }
	}
}

// setDecideDefaults gives rows as much memory as "anabranch serve" does, or more if State and Profiles
// need it. With less, an overloaded run would measure reads from disk that a real node does not make.
func (c *Config) setDecideDefaults() {
	loaded := c.State + c.State/4 + int64(c.Profiles)*profileBytes
	c.HotMemory = cmp.Or(c.HotMemory, max(serveHotMemory, hotMemory+loaded))
	c.setDefaults()
}

// faultList collects what is wrong with a configuration.
type faultList []error

func (l *faultList) addIf(wrong bool, format string, args ...any) {
	if wrong {
		*l = append(*l, fmt.Errorf(format, args...))
	}
}

// Validate reports every fault.
func (c *Config) Validate() error {
	var faults faultList
	faults.addIf(c.Rate <= 0 || c.Rate > 1e6, "rate is %g; want more than 0, up to 1,000,000 a second", c.Rate)
	faults.addIf(c.Duration <= 0, "duration is %v; want more than 0", c.Duration)
	faults.addIf(c.State < 0, "state is %d bytes; want 0 or more", c.State)
	faults.addIf(c.Profiles < 0, "customers is %d; want 0 or more", c.Profiles)
	if c.Measure != "" {
		faults = append(faults, report.Question{Measure: c.Measure}.Validate())
	}
	return errors.Join(append(faults, c.validateCluster())...)
}

func (c *Config) validateCluster() error {
	var faults faultList
	faults.addIf(c.Nodes != 0 && c.Nodes != 1 && c.Nodes != 3, "nodes is %d; want 1 or 3", c.Nodes)
	d := c.Durability
	faults.addIf(d != "" && d != node.DurabilityDisk && d != node.DurabilityMemory, "durability is %q; want %s or %s", d, node.DurabilityDisk, node.DurabilityMemory)
	return errors.Join(faults...)
}

// warmupEvents is the number of unmeasured events; totalEvents includes them.
func (c *Config) warmupEvents() int { return int(c.Rate * c.Warmup.Seconds()) }
func (c *Config) totalEvents() int  { return c.warmupEvents() + int(c.Rate*c.Duration.Seconds()) }

// Memory limits of a run. As in a long-running system, all SKUs fit but not all past orders.
const (
	memoryLimit  = 4 << 30
	hotMemory    = 128 << 20
	profileBytes = 16 << 10 // of all rows that are written for one of the Profiles
)

// serveHotMemory is the default of limits.hot_memory.
const serveHotMemory = 2 << 30

// withReport prepares the data directory and a report with the disk's speed, and calls fn.
func (c *Config) withReport(what string, fn func(dir string, report *Report) error) (report *Report, err error) {
	dir := c.Dir
	if dir == "" {
		if dir, err = os.MkdirTemp("", "anabranch-bench-"); err != nil {
			return nil, err
		}
		defer os.RemoveAll(dir)
	} else if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	report = newReport(what, c)
	if report.Fdatasync, err = MeasureDisk(dir); err != nil {
		return nil, err
	}
	return report, fn(dir, report)
}
