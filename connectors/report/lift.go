package report

import (
	"cmp"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/holdout"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// This file has the measure that compares the arms of hold-outs. estimate.go has its statistics.

const (
	metricBuyers    = "buyers"
	metricPurchases = "purchases"
	metricRevenue   = "revenue"
)

var armNames = [...]string{holdout.HeldOut: "held_out", holdout.Treated: "treated", holdout.MergedAcross: "merged_across", holdout.MergedWithin: "merged_within"}

var liftDimensions = []dimension{byHoldOut, byVersion, byMetric, byCurrency, byArm}

var lift = &measure{
	name: "lift", help: "Marketing lift: purchases and revenue per customer, compared with a hold-out group",
	role: "customers", stage: stageOfHomes,
	jobs:       forMarketers,
	dimensions: liftDimensions, always: liftDimensions,
	figures: []figure{
		newComputed("customers", TypeCount, "All customers of the arm, whether or not they have bought or got an offer"),
		newComputed("total", TypeScore, "The arm's buyers, purchases or revenue in the period"),
		newComputed("per_customer", TypeScore, "total ÷ customers"),
		newComputed("difference", TypeScore, "per_customer of the treated arm minus per_customer of the held-out arm"),
		newComputed("low", TypeScore, "The lower end of the difference's 95 % confidence interval"),
		newComputed("high", TypeScore, "The upper end of the difference's 95 % confidence interval"),
		newComputed("lift", TypeShare, "difference ÷ per_customer of the held-out arm"),
		newComputed("lift_low", TypeShare, "The lower end of the lift's 95 % confidence interval"),
		newComputed("lift_high", TypeShare, "The upper end of the lift's 95 % confidence interval"),
		{Column: Column{"verdict", TypeText,
			"How the treated arm compares with the held-out arm", []string{verdictHigher, verdictLower, verdictUnclear, verdictTooLittle}}},
	},
	limits: []string{
		"Confidence intervals are 95 %. Unclear means that the interval includes zero: there is no effect, " +
			"or too little data to detect an effect.",
		"Choose the metric and the last day beforehand. Stopping at the first clear verdict produces false positives.",
		"Customers who were merged during a hold-out are counted separately, and not compared.",
	},
	begin: beginLift,
}

// experiment is the counts of one period of a hold-out.
type experiment struct {
	period            event.HoldOutPeriod
	customers         [len(armNames)]int64
	buyers, purchases armMoments
	revenue           map[string]*armMoments // by currency
}

type armMoments [len(armNames)]moments

func newExperiment(p event.HoldOutPeriod) *experiment {
	return &experiment{period: p, revenue: map[string]*armMoments{}}
}

func beginLift(s *scan, r operators.Reader) (readKey, error) {
	experiments, err := s.selectExperiments(policy.Actions(r, s.findPolicies()).HoldOutPeriods)
	if err != nil {
		return nil, err
	}
	if len(experiments) == 0 {
		s.warnings = append(s.warnings, "No customers are held out. Add hold_outs to the actions policy, and publish it.")
		return func(operators.Reader) error { return nil }, nil
	}
	for _, e := range experiments {
		s.limits = append(s.limits, e.describePeriod())
	}
	s.limits = append(s.limits, s.measure.limits...)
	s.computeRows = func() (rows [][]any) {
		for _, e := range experiments {
			rows = append(rows, e.listRows(s)...)
		}
		return rows
	}
	return readCustomers(func(c *census, _ *fact) {
		customer := c.customer.ReadForHoldOuts()
		for _, e := range experiments {
			e.countCustomer(customer)
		}
	})(s, r)
}

// selectExperiments returns those that the filters admit, by name and version.
func (s *scan) selectExperiments(periods []event.HoldOutPeriod) (list []*experiment, err error) {
	name, version := s.filters[byHoldOut], s.filters[byVersion]
	var known []string
	for _, p := range periods {
		e := newExperiment(p)
		known = append(known, e.String())
		if (name == "" || name == p.HoldOut) && (version == "" || version == strconv.FormatInt(p.Version, 10)) {
			list = append(list, e)
		}
	}
	if list == nil && name+version != "" {
		return nil, refusef("there is no such hold-out; the actions policy has %s", cmp.Or(strings.Join(known, ", "), "none"))
	}
	slices.SortFunc(list, func(a, b *experiment) int {
		return cmp.Or(strings.Compare(a.period.HoldOut, b.period.HoldOut), cmp.Compare(a.period.Version, b.period.Version))
	})
	return list, nil
}

// String implements [fmt.Stringer].
func (e *experiment) String() string {
	return fmt.Sprintf("%q of version %d", e.period.HoldOut, e.period.Version)
}

func (e *experiment) describePeriod() string {
	p, end := &e.period, "now"
	if p.Ended != 0 {
		end = p.Ended.Wall().Format(time.RFC3339)
	}
	return fmt.Sprintf("Hold-out %s: %s %% of the customers are excluded from %s, from %s until %s.",
		e, strings.TrimSuffix((100*p.Share).String(), ".00"), cmp.Or(strings.Join(p.Actions, ", "), "marketing"), p.Began.Wall().Format(time.RFC3339), end)
}

func (e *experiment) countCustomer(c *holdout.Customer) {
	for _, subject := range holdout.ListSubjects(c, &e.period) {
		arm := subject.FindArm()
		e.customers[arm]++
		purchases := int64(0)
		for _, t := range subject.Totals {
			purchases += t.Purchases
			if t.Revenue != 0 || t.Currency != "" {
				e.ensureRevenue(t.Currency)[arm].addValue(t.Revenue)
			}
		}
		if purchases > 0 {
			e.buyers[arm].addValue(state.One)
			e.purchases[arm].addValue(state.Decimal(purchases) * state.One)
		}
	}
}

func (e *experiment) ensureRevenue(currency string) *armMoments {
	if e.revenue[currency] == nil {
		e.revenue[strings.Clone(currency)] = new(armMoments)
	}
	return e.revenue[currency]
}

func (e *experiment) compareMetric(m *armMoments) comparison {
	return compareArms(newSample(&m[holdout.Treated], e.customers[holdout.Treated]), newSample(&m[holdout.HeldOut], e.customers[holdout.HeldOut]))
}

// listRows also adds the experiment's warnings to the scan.
func (e *experiment) listRows(s *scan) (rows [][]any) {
	var untold []string
	addMetric := func(metric, currency string, m *armMoments) {
		f := fact{byHoldOut: e.period.HoldOut, byVersion: strconv.FormatInt(e.period.Version, 10), byMetric: metric, byCurrency: currency}
		if !s.admits(&f, []dimension{byArm}) {
			return
		}
		c, name := e.compareMetric(m), strings.TrimSpace(currency+" "+metric)
		if c.verdict == verdictTooLittle {
			untold = append(untold, name)
		}
		s.warnIf(c.hasOutlier,
			"Hold-out %s: one customer causes most of the variance in %s. Use the buyers metric instead.", e, name)
		rows = append(rows, e.listArms(s, f, m, c)...)
	}
	addMetric(metricBuyers, "", &e.buyers)
	addMetric(metricPurchases, "", &e.purchases)
	for _, currency := range slices.Sorted(maps.Keys(e.revenue)) {
		addMetric(metricRevenue, currency, e.revenue[currency])
	}
	s.warnIf(untold != nil, "Hold-out %s: there is too little data to estimate the lift in %s. "+
		"The smaller arm needs about %d buyers.", e, strings.Join(untold, ", "), minBuyers)

	compared := e.buyers[holdout.HeldOut].nonZero + e.buyers[holdout.Treated].nonZero
	merged := e.buyers[holdout.MergedAcross].nonZero + e.buyers[holdout.MergedWithin].nonZero
	s.warnIf(10*merged > merged+compared, "Hold-out %s: %d of %d buyers were merged, and are excluded from the lift.",
		e, merged, merged+compared)
	return rows
}

// listArms returns the rows of one metric. The comparison is in that of the treated.
func (e *experiment) listArms(s *scan, f fact, m *armMoments, c comparison) (rows [][]any) {
	for i, customers := range e.customers {
		arm := holdout.Arm(i)
		f[byArm] = armNames[arm]
		isCompared := arm == holdout.HeldOut || arm == holdout.Treated
		if !s.admits(&f, nil) || customers == 0 && !isCompared {
			continue
		}
		var cells []any
		for _, d := range s.by {
			cells = append(cells, f[d])
		}
		figures := map[string]any{ // by name; a missing one is null
			"customers": customers, "total": formatQuotient(&m[arm].sum, big.NewInt(int64(state.One))), "verdict": "",
		}
		if customers > 0 {
			figures["per_customer"] = formatQuotient(&m[arm].sum, big.NewInt(customers*int64(state.One)))
		}
		if arm == holdout.Treated {
			figures["difference"], figures["low"], figures["high"] = formatInterval(c.difference)
			figures["lift"], figures["lift_low"], figures["lift_high"] = formatInterval(c.lift)
			figures["verdict"] = c.verdict
		}
		for _, column := range s.measure.figures {
			cells = append(cells, figures[column.Name])
		}
		rows = append(rows, cells)
	}
	return rows
}

// formatInterval returns three cells, which are null without an interval.
func formatInterval(x *interval) (value, low, high any) {
	if x == nil {
		return nil, nil, nil
	}
	format := func(n float64) any {
		exact := new(big.Rat).SetFloat64(n)
		return formatQuotient(exact.Num(), exact.Denom())
	}
	return format(x.value), format(x.low), format(x.high)
}
