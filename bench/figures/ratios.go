package main

import (
	"fmt"
	"io"
)

// comparison is a row of the comparison with 0.4.0.
type comparison struct {
	title            string
	name, side, path string // of the current build's figure
	format           func(series) string

	// accepted is the ratio that later builds should keep, or 0 for a row that is only reported.
	accepted       float64
	isHigherBetter bool
}

// tolerance is how much worse than the accepted ratio a ratio may be.
const tolerance = 0.05

const (
	perCPUSecond = "orders_per_cpu_second"
	basketCPU    = "chain.large.cpu_per_order_us"
	basketRate   = "achieved_per_second"
	customerCPU  = "sizing.six_nodes.phases.customer.cpu_us_by_node"
)

func formatCPUSeconds(s series) string { return formatNumber(s.median(), 2) + " s" }

var comparisons = []comparison{
	{"Three nodes: p50", "three-nodes", current, "latency_us.p50", formatTime, 0.82, false},
	{"Three nodes: p99", "three-nodes", current, "latency_us.p99", formatTime, 0, false},
	{"Three nodes: CPU time of a run", "three-nodes", current, "cpu_seconds", formatCPUSeconds, 0.87, false},
	{"Anonymous orders per CPU second", "orders-pairs", current, perCPUSecond, formatRate, 1.17, true},
	{"Orders with customers per CPU second", "customers-pairs", current, perCPUSecond, formatRate, 1.33, true},
	{"CPU time of a new customer in four groups", "four-groups", current, customerCPU, formatTime, 0.58, false},
	{"CPU time of a basket, lowest budget", "baskets", current, basketCPU, formatTime, 0.75, false},
	{"CPU time of a basket, default budget", "baskets", defaultBudget, basketCPU, formatTime, 0, false},
	{"Baskets decided per second, lowest budget", "baskets", current, basketRate, formatRate, 0.96, true},
	{"Baskets decided per second, default budget", "baskets", defaultBudget, basketRate, formatRate, 0, true},
}

// pairs holds the runs of both builds, and the ratio of each pair.
type pairs struct {
	comparison
	before, after, ratios series
}

func (all resultSet) readPairs(c comparison) (pairs, error) {
	before, err := all.readSeries(c.name, baseline, c.path)
	if err != nil {
		return pairs{}, err
	}
	after, err := all.readSeries(c.name, c.side, c.path)
	if err != nil {
		return pairs{}, err
	}
	if len(before) != len(after) {
		return pairs{}, fmt.Errorf("%s has %d runs of %s, but %d of %s", c.name, len(before), baseline, len(after), c.side)
	}
	p := pairs{comparison: c, before: before, after: after}
	for i := range before {
		p.ratios = append(p.ratios, after[i]/before[i])
	}
	return p, nil
}

func (p pairs) formatRow() string {
	return fmt.Sprintf("| %s | %d | %s | %s | %s %s |", p.title, len(p.ratios), p.format(p.before), p.format(p.after),
		formatRatio(p.ratios.median()), formatRange(p.ratios, formatRatio))
}

func (p pairs) keepsAcceptedRatio() bool {
	if p.isHigherBetter {
		return p.ratios.median() >= p.accepted*(1-tolerance)
	}
	return p.ratios.median() <= p.accepted*(1+tolerance)
}

// printVerdicts says which accepted ratios still hold.
func printVerdicts(w io.Writer, compared []pairs) {
	fmt.Fprintf(w, "Ratios to 0.4.0, which may be %g %% worse than accepted:\n", 100*tolerance)
	for _, p := range compared {
		if p.accepted == 0 {
			continue
		}
		verdict := "WORSE"
		if p.keepsAcceptedRatio() {
			verdict = "holds"
		}
		fmt.Fprintf(w, "  %s  %.3f, accepted %.2f  %s\n", verdict, p.ratios.median(), p.accepted, p.title)
	}
}
