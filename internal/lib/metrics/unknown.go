package metrics

import (
	"sync"

	"github.com/prometheus/client_golang/prometheus"
)

// maxNames bounds the series of a counter whose label senders choose. Further names are counted as otherNames.
const (
	maxNames   = 200
	otherNames = "(more)"
)

// nameCounter counts names that senders choose, each within a scope that they don't.
type nameCounter struct {
	vector *prometheus.CounterVec

	mu       sync.Mutex // guards counters
	counters map[[2]string]prometheus.Counter
}

func (c *nameCounter) register(reg *prometheus.Registry, name, help string, labels ...string) {
	c.vector, c.counters = prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels), map[[2]string]prometheus.Counter{}
	reg.MustRegister(c.vector)
}

func (c *nameCounter) countName(scope, name string) (isFirst bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := [2]string{scope, name}
	if counter := c.counters[key]; counter != nil {
		counter.Inc()
		return false
	}
	if len(c.counters) >= maxNames {
		key[1] = otherNames
	}
	isFirst = c.counters[key] == nil
	if isFirst {
		c.counters[key] = c.vector.WithLabelValues(scope, key[1])
	}
	c.counters[key].Inc()
	return isFirst
}

// CountUnknownField counts a field that was ignored in an event, and reports whether that has begun a series.
func (r *Registry) CountUnknownField(eventType, field string) (isFirst bool) {
	return r.unknownFields.countName(eventType, field)
}

// CountUnknownParameter counts a query parameter that an operation of the API has ignored.
func (r *Registry) CountUnknownParameter(operation, parameter string) {
	r.unknownParameters.countName(operation, parameter)
}
