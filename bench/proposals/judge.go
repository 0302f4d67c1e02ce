package main

import (
	"fmt"
	"time"

	"anabranch.dev/bench/replay"
	"anabranch.dev/operators/event"
)

// firstMonth is the first whose two months of fitting have a history of their own.
var firstMonth = time.Date(2011, time.April, 1, 0, 0, 0, 0, time.UTC)

// listMonths returns the months from firstMonth on that the data set has to their end, give or take a weekend.
func listMonths(demand []replay.Demand) (months []time.Time) {
	for start := firstMonth; len(selectPeriod(demand, start.AddDate(0, 1, -3), start.AddDate(0, 2, 0))) > 0; start = start.AddDate(0, 1, 0) {
		months = append(months, start)
	}
	return months
}

// trial is one month to judge. Its SKUs, prices and training data come from the time before it.
type trial struct {
	start            time.Time
	demand, training []replay.Demand
	prices           map[string]float64
}

func prepareTrial(demand []replay.Demand, start time.Time) (*trial, error) {
	past := selectPeriod(demand, time.Time{}, start)
	if len(past) == 0 || len(past) == len(demand) {
		return nil, fmt.Errorf("test %s: the data set must have orders before and in that month", start.Format("2006-01"))
	}
	ranks, prices := rankSKUs(past)
	return &trial{start: start, demand: selectSKUs(demand, ranks, 1), training: selectSKUs(past, ranks, fitEvery), prices: prices}, nil
}

// contender is a rule, with the parameters that are fitted for each month.
type contender struct {
	name       string
	parameters []parameter
	build      func([]parameter) rule
}

var (
	nothing          = contender{"nothing", nil, func([]parameter) rule { return rule{} }}
	reorderPoint     = contender{"fixed reorder point, fitted", reorderParameters, buildReorderPoint}
	fittedProposals  = contender{"proposals, fitted", proposalParameters, buildProposals}
	builtInProposals = contender{"proposals, built-in policy", nil, func([]parameter) rule { return rule{proposals: &event.DefaultStockPolicy().Proposals} }}
)

func (t *trial) runContender(c contender) (outcome, error) {
	if c.parameters == nil {
		return simulateMonth(t.demand, t.prices, t.start, c.build(nil))
	}
	fitted, err := fitRule(c.name, t.training, t.prices, t.start, c.parameters, c.build)
	if err != nil {
		return outcome{}, err
	}
	return simulateMonth(t.demand, t.prices, t.start, fitted)
}

// judgeMonth prints the outcomes of some contenders, and returns their costs.
func judgeMonth(demand []replay.Demand, start time.Time, contenders ...contender) (costs []float64, err error) {
	t, err := prepareTrial(demand, start)
	if err != nil {
		return nil, err
	}
	fmt.Println(start.Format("January 2006"))
	table := "\n| rule | lost units | of demand | lost sales, £ | moved units | bought units | sell-through | cost, £ |\n|---|---|---|---|---|---|---|---|\n"
	for _, c := range contenders {
		o, err := t.runContender(c)
		if err != nil {
			return nil, fmt.Errorf("test %s in %s: %w", c.name, start.Format("2006-01"), err)
		}
		table += fmt.Sprintf("| %s | %d | %.1f %% | %.0f | %d | %d | %.1f %% | %.0f |\n", c.name, o.lost, 100*float64(o.lost)/float64(o.lost+o.sold),
			o.lostRevenue, o.moved, o.bought, 100*float64(o.sold)/float64(o.opening+o.bought), o.cost)
		costs = append(costs, o.cost)
	}
	fmt.Println(table)
	return costs, nil
}

// judgeMonths prints each month, and then all costs beside those of the reorder point.
func judgeMonths(demand []replay.Demand, months []time.Time, r rise) error {
	contenders := []contender{reorderPoint, nothing, fittedProposals, builtInProposals}
	table := "| month | reorder point, £ | nothing | proposals, fitted | proposals, built-in policy |\n|---|---|---|---|---|\n"
	sums := make([]float64, len(contenders))
	for _, start := range months {
		costs, err := judgeMonth(r.reshapeDemand(demand, start), start, contenders...)
		if err != nil {
			return err
		}
		table += formatCosts(start.Format("2006-01"), costs)
		for i, cost := range costs {
			sums[i] += cost
		}
	}
	fmt.Print(table, formatCosts("sum", sums))
	return nil
}

// formatCosts compares the other costs with the first.
func formatCosts(name string, costs []float64) string {
	row := fmt.Sprintf("| %s | %.0f |", name, costs[0])
	for _, cost := range costs[1:] {
		row += fmt.Sprintf(" %.0f (%+.1f %%) |", cost, 100*(cost/costs[0]-1))
	}
	return row + "\n"
}
