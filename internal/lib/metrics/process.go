package metrics

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
)

// ProcessUsage is what a scrape says of this process. What the system does not tell is 0.
type ProcessUsage struct {
	CPUSeconds    float64 // since its start
	ResidentBytes int64
}

// ReadProcessUsage costs far less than a scrape, because it asks no watcher.
func ReadProcessUsage() (u ProcessUsage, _ error) {
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	families, err := registry.Gather()
	if err != nil {
		return u, fmt.Errorf("read the usage of the process: %w", err)
	}
	for _, f := range families {
		switch f.GetName() {
		case "process_cpu_seconds_total":
			u.CPUSeconds = f.GetMetric()[0].GetCounter().GetValue()
		case "process_resident_memory_bytes":
			u.ResidentBytes = int64(f.GetMetric()[0].GetGauge().GetValue())
		}
	}
	return u, nil
}
