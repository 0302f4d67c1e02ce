package diskspace

import (
	"context"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/internal/lib/wait"
)

// Gauge measures the file system of the data directory, and the replicas on it (replicasize.go).
//
// While there is room it holds a small reserve, and gives that up when the disk is full. So a node can usually
// store its list of members and open its replicas for reading after another program has taken the last byte.
type Gauge struct {
	cfg       *config.Config
	readUsage func(dir string) (Usage, error)

	usage        atomic.Pointer[Usage]
	replicaBytes []atomic.Int64 // by group

	mu          sync.Mutex // held during a measurement; guards what follows
	refusedAt   time.Time
	overQuotaAt time.Time // of the last refusal that the free space does not explain
	sampledAt   time.Time
	forecast    forecast
	failing     bool // the last measurement has failed
}

const (
	// MeasureEvery is how often the free space is measured.
	MeasureEvery = 200 * time.Millisecond
	// refusalLasts is how long the disk counts as full after a refused write, whatever it says of itself.
	refusalLasts      = 3 * time.Second
	refusalRemembered = 10 * time.Minute
	maxReserveBytes   = 16 << 20
)

// NewGauge returns a gauge that knows nothing before [Gauge.MeasureDisk].
func NewGauge(cfg *config.Config) *Gauge {
	g := &Gauge{cfg: cfg, readUsage: readUsage, replicaBytes: make([]atomic.Int64, cfg.Groups)}
	g.usage.Store(&Usage{})
	return g
}

// Usage returns the last measurement.
func (g *Gauge) Usage() Usage { return *g.usage.Load() }

// Run measures the disk and keeps the reserve until ctx ends.
func (g *Gauge) Run(ctx context.Context) {
	for g.measureUntil(ctx, func(u Usage) bool { return !u.Full }) {
		reserve, err := allocateReserve(g.cfg.Dir, min(g.Usage().FloorBytes()/8, maxReserveBytes))
		if err != nil { // not every file system can do it, and the node outlives a full disk without it
			g.cfg.Log.Debug("no disk space is reserved", "err", err)
		}
		g.measureUntil(ctx, func(u Usage) bool { return u.Full })
		g.releaseReserve(reserve)
	}
}

// measureUntil returns false if ctx ends first.
func (g *Gauge) measureUntil(ctx context.Context, holds func(Usage) bool) bool {
	for !holds(g.Usage()) && wait.Sleep(ctx, MeasureEvery) {
		g.MeasureDisk()
	}
	return ctx.Err() == nil
}

func (g *Gauge) releaseReserve(reserve *os.File) {
	if reserve == nil {
		return
	}
	if err := reserve.Close(); err != nil {
		g.cfg.Log.Warn("reserved disk space not released", "err", err)
	}
}

// MeasureDisk brings [Gauge.Usage] up to date.
func (g *Gauge) MeasureDisk() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.measureLocked(false)
}

func (g *Gauge) measureLocked(isAfterRefusal bool) {
	u, err := g.readUsage(g.cfg.Dir)
	if err != nil && !g.failing {
		g.cfg.Log.Warn("free disk space is not known", "err", err)
	}
	g.failing = err != nil
	if err == nil && time.Since(g.sampledAt) >= sampleEvery {
		g.forecast.addSample(u.FreeBytes)
		g.sampledAt = time.Now()
	}
	u.Refused = time.Since(g.refusedAt) < refusalLasts
	// Only the first measurement after a refusal tells its cause. By the next, somebody may have made room.
	if isAfterRefusal && !u.NoInodes && u.FreeBytes >= u.AlarmBytes() {
		g.overQuotaAt = time.Now()
	}
	u.OverQuota = time.Since(g.overQuotaAt) < refusalRemembered
	u.Full = u.countsAsFull(g.Usage().Full)
	u.FullIn = g.forecast.estimateTime(u.FreeBytes - u.FloorBytes())
	g.usage.Store(&u)
}

// RecordRefusal takes the error of a write that has failed for lack of space.
func (g *Gauge) RecordRefusal(err error) {
	g.cfg.Log.Warn("the disk has rejected a write", "err", err)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.refusedAt = time.Now()
	g.measureLocked(true)
}

// RetryWhileFull runs a loop of the node, and runs it again whenever it ends for lack of space.
func (g *Gauge) RetryWhileFull(ctx context.Context, loop func(context.Context) error) error {
	for {
		err := loop(ctx)
		if !group.IsDiskFull(err) {
			return err
		}
		g.RecordRefusal(err)
		if !wait.Sleep(ctx, time.Second) {
			return nil
		}
	}
}
