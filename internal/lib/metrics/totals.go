package metrics

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"time"
)

// Totals is what some groups have counted since the node's start.
type Totals struct {
	Records     map[string]float64 // by type
	DeadLetters float64

	latencies map[float64]int64 // by a bucket's upper bound in seconds
}

// ReadTotals sums the chosen groups. It costs far less than a scrape, because it asks no watcher.
func (r *Registry) ReadTotals(isChosen func(group int) bool) (Totals, error) {
	t := Totals{Records: map[string]float64{}, latencies: map[float64]int64{}}
	families, err := r.totals.Gather()
	for _, f := range families {
		for _, m := range f.GetMetric() {
			labels := map[string]string{}
			for _, label := range m.GetLabel() {
				labels[label.GetName()] = label.GetValue()
			}
			if group, err := strconv.Atoi(labels["group"]); err != nil || !isChosen(group) {
				continue
			}
			if eventType, ok := labels["type"]; ok {
				t.Records[eventType] += m.GetCounter().GetValue()
			} else if _, ok := labels["code"]; ok {
				t.DeadLetters += m.GetCounter().GetValue()
			}
			// A native histogram gives each bucket's number and count as the difference from the one before.
			h := m.GetHistogram()
			deltas, bucket, count := h.GetPositiveDelta(), int32(0), int64(0)
			for _, span := range h.GetPositiveSpan() {
				bucket += span.GetOffset()
				for range span.GetLength() {
					count, deltas = count+deltas[0], deltas[1:]
					t.latencies[math.Exp2(math.Ldexp(float64(bucket), -int(h.GetSchema())))] += count
					bucket++
				}
			}
		}
	}
	return t, err
}

// EstimateLatency returns a quantile of the decision latencies since before, rounded up to its bucket's bound.
// It is 0 if there were none, or if the histogram has been reset or coarsened meanwhile.
func (t Totals) EstimateLatency(before Totals, quantile float64) time.Duration {
	added, total := maps.Clone(t.latencies), int64(0)
	for bound, count := range before.latencies {
		if added[bound] -= count; added[bound] < 0 {
			return 0
		}
	}
	for _, count := range added {
		total += count
	}
	rank := max(1, int64(math.Ceil(quantile*float64(total))))
	for _, bound := range slices.Sorted(maps.Keys(added)) {
		if rank -= added[bound]; rank <= 0 {
			return time.Duration(bound * float64(time.Second))
		}
	}
	return 0
}
