package shopdb

import (
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Orders lists the orders that ever had lines.
func (h *History) Orders() []string { return slices.Sorted(maps.Keys(h.versions)) }

// Compare returns how a cluster's state differs from the last of the tables. Its orders have their reserved units.
func (h *History) Compare(got Tables) (faults []string) {
	faults = appendDifferences(faults, "price", got.Prices, h.Last.Prices)
	faults = appendDifferences(faults, "stock", got.Stock, h.Last.Stock)
	for _, number := range h.Orders() {
		faults = appendDifferences(faults, "order "+number, got.Orders[number], h.Last.Orders[number])
	}
	slices.Sort(faults)
	return faults
}

func appendDifferences[K, V comparable](faults []string, what string, got, want map[K]V) []string {
	all := map[K]V{}
	maps.Copy(all, got)
	maps.Copy(all, want)
	for key := range all {
		if got[key] != want[key] {
			faults = append(faults, fmt.Sprintf("%s, %v: the cluster has %v, and the table %v", what, key, got[key], want[key]))
		}
	}
	return faults
}

// CheckDecisions goes through the records of the topic allocations. No unit may fail. An order's first decision is about one of
// its committed versions, whole. And beside those that follow a loss of units, it has at most one for each version.
func (h *History) CheckDecisions(records []*operators.Record) (faults []string) {
	decisions := map[string]int{}
	for _, r := range records {
		switch e := r.Payload.Value.(type) {
		case *event.AllocationReleased:
			if e.Reason == "shortfall" {
				decisions[e.Order]--
			}
		case *event.AllocationDecided:
			decisions[e.Order]++
			if e.Outcome() != event.Allocated || slices.ContainsFunc(e.Lines, func(l event.DecidedLine) bool { return l.Reason != "" }) {
				faults = append(faults, fmt.Sprintf("attempt %d of %s lacks units that the table always had: %+v", e.Attempt, e.Order, e.Lines))
			}
			if e.Attempt == 1 && !h.hadVersion(e) {
				faults = append(faults, fmt.Sprintf("%s was first decided with lines that it never had: %+v", e.Order, e.Lines))
			}
		}
	}
	for number, n := range decisions {
		if n > len(h.versions[number]) {
			faults = append(faults, fmt.Sprintf("%s was decided %d times for %d transactions", number, n, len(h.versions[number])))
		}
	}
	slices.Sort(faults)
	return faults
}

func (h *History) hadVersion(e *event.AllocationDecided) bool {
	return slices.ContainsFunc(h.versions[e.Order], func(version map[string]Line) bool {
		return len(version) == len(e.Lines) && !slices.ContainsFunc(e.Lines, func(l event.DecidedLine) bool { return version[l.SKU].Units != l.Quantity })
	})
}
