package monitor

import (
	"context"
	"runtime"
	"slices"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/archiver"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/diskspace"
	"anabranch.dev/internal/lib/metrics"
	"anabranch.dev/internal/lib/wait"
)

// Resources keeps what this node has used in the last hour. Unlike [Activity] it asks no replica and no other node,
// so it goes on while those fail, which is when somebody looks.
type Resources struct {
	cfg         *config.Config
	disk        *diskspace.Gauge
	environment *Environment
	archiver    *archiver.Archiver

	mu      sync.Mutex // guards samples
	samples []connectors.ResourceSample
}

// NewResources returns resources without samples. Nothing runs before [Resources.Run].
func NewResources(cfg *config.Config, disk *diskspace.Gauge, environment *Environment, archiver *archiver.Archiver) *Resources {
	return &Resources{cfg: cfg, disk: disk, environment: environment, archiver: archiver}
}

// Run samples until ctx ends.
func (r *Resources) Run(ctx context.Context) {
	var before metrics.ProcessUsage
	var readAt time.Time
	for {
		usage, err := metrics.ReadProcessUsage()
		if err != nil {
			r.cfg.Log.Warn("resources are not sampled any more", "err", err)
			return
		}
		if !readAt.IsZero() {
			r.recordSample((usage.CPUSeconds-before.CPUSeconds)/time.Since(readAt).Seconds(), usage.ResidentBytes)
		}
		before, readAt = usage, time.Now()
		if !wait.Sleep(ctx, connectors.ActivityStep) {
			return
		}
	}
}

func (r *Resources) recordSample(busyCores float64, residentBytes int64) {
	disk := r.disk.Usage()
	_, memoryLimit := r.environment.loadReading()
	s := connectors.ResourceSample{Time: time.Now(), BusyCores: max(0, busyCores), Cores: float64(runtime.GOMAXPROCS(0)),
		MemoryBytes: residentBytes, MemoryLimitBytes: memoryLimit, DiskFreeBytes: disk.FreeBytes, DiskSizeBytes: disk.SizeBytes}
	if health := r.archiver.ReadHealth(); health != nil {
		s.HasArchive, s.ArchiveLag = true, health.Lag
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.samples = append(r.samples, s)
	for s.Time.Sub(r.samples[0].Time) >= time.Hour {
		r.samples = r.samples[1:]
	}
}

// ListSamples returns the samples of the last hour, the oldest first.
func (r *Resources) ListSamples() []connectors.ResourceSample {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.samples)
}
