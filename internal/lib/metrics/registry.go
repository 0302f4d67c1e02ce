package metrics

import (
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// Registry holds the metrics of one node.
type Registry struct {
	reg    *prometheus.Registry
	totals *prometheus.Registry // only what [Totals] is made of
	groups groupVectors

	unknownFields, unknownParameters nameCounter

	mu       sync.Mutex // guards watchers
	watchers map[string]func(emit Emit)
}

// Emit reports one value at a scrape. labels alternates names and values.
type Emit func(name, help string, kind Kind, value float64, labels ...string)

// Kind of a value.
type Kind int

const (
	Gauge   Kind = iota // may go up and down
	Counter             // only goes up
)

// New makes a registry with the process's own metrics in it.
func New() *Registry {
	r := &Registry{reg: prometheus.NewRegistry(), watchers: map[string]func(emit Emit){}}
	r.reg.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	r.groups.registerAll(r.reg)
	r.totals = prometheus.NewRegistry()
	r.totals.MustRegister(r.groups.records, r.groups.deadLetters, r.groups.decision)
	// Covers events that this node read from Kafka or the API. After 200 distinct names, new names are counted under
	// `(more)`. See docs/reference/topics/formats.md#unknown-fields.
	r.unknownFields.register(r.reg, "anabranch_node_unknown_fields_total",
		"Unknown event fields that were ignored.", "type", "field")
	// After 200 distinct names, new names are counted under `(more)`.
	r.unknownParameters.register(r.reg, "anabranch_api_unknown_parameters_total", "Query parameters that were ignored.", "operation", "parameter")
	r.reg.MustRegister(watchCollector{r})
	return r
}

// Handler serves /metrics.
func (r *Registry) Handler() http.Handler {
	return promhttp.InstrumentMetricHandler(r.reg, promhttp.HandlerFor(r.reg, promhttp.HandlerOpts{
		EnableOpenMetrics: true, MaxRequestsInFlight: 4, Timeout: 10 * time.Second,
	}))
}

// Watch calls fn at each scrape, replacing an earlier function of the same name. fn must not
// block for long.
func (r *Registry) Watch(name string, fn func(emit Emit)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.watchers[name] = fn
}

// watchCollector collects the values of Watch. It is an unchecked collector, because they depend on the
// topology.
type watchCollector struct{ r *Registry }

// Describe implements prometheus.Collector.
func (s watchCollector) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (s watchCollector) Collect(out chan<- prometheus.Metric) {
	s.r.mu.Lock()
	watchers := slices.Collect(maps.Values(s.r.watchers))
	s.r.mu.Unlock()
	emit := func(name, help string, kind Kind, value float64, labels ...string) {
		var names, values []string
		for i := 0; i+1 < len(labels); i += 2 {
			names, values = append(names, labels[i]), append(values, labels[i+1])
		}
		t := prometheus.GaugeValue
		if kind == Counter {
			t = prometheus.CounterValue
		}
		m, err := prometheus.NewConstMetric(prometheus.NewDesc(name, help, names, nil), t, value, values...)
		if err != nil {
			m = prometheus.NewInvalidMetric(prometheus.NewDesc(name, help, nil, nil), err)
		}
		out <- m
	}
	for _, fn := range watchers {
		fn(emit)
	}
}

// InstrumentRequests measures the requests below /v1 that next answers, by method and
// code. The live feed is left out: it lasts as long as its reader wants.
func (r *Registry) InstrumentRequests(next http.Handler) http.Handler {
	// It covers the requests under `/v1`, except `/v1/live`.
	took := registerHistogram(r.reg, "anabranch_api_request_seconds",
		"Time from a request's arrival to the end of its response.", "method", "code")
	measured := promhttp.InstrumentHandlerDuration(took, next)
	return http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		if !strings.HasPrefix(q.URL.Path, "/v1/") || q.URL.Path == "/v1/live" {
			next.ServeHTTP(w, q)
			return
		}
		measured.ServeHTTP(w, q)
	})
}

// SumMetric adds up a metric over all its labels: a histogram's sum and count of
// observations, or a counter's or gauge's value. A metric that does not exist
// is 0.
func (r *Registry) SumMetric(name string) (sum float64, count uint64) {
	families, err := r.reg.Gather()
	if err != nil {
		return 0, 0 // every scrape reports this error
	}
	for _, f := range families {
		if f.GetName() != name {
			continue
		}
		for _, m := range f.GetMetric() {
			if h := m.GetHistogram(); h != nil {
				sum += h.GetSampleSum()
				count += h.GetSampleCount()
				continue
			}
			sum += m.GetCounter().GetValue() + m.GetGauge().GetValue()
		}
	}
	return sum, count
}

func registerHistogram(reg *prometheus.Registry, name, help string, labels ...string) *prometheus.HistogramVec {
	h := prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Name: name, Help: help,
		NativeHistogramBucketFactor: 1.1, NativeHistogramMaxBucketNumber: 160, NativeHistogramMinResetDuration: time.Hour,
	}, labels)
	reg.MustRegister(h)
	return h
}
