package report

import (
	"math"
	"math/rand/v2"
	"strconv"
	"testing"

	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/customer/holdout"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// market says how the customers of a trial behave. A tenth are held out, and a fifth of those buy.
type market struct {
	lift    float64 // of the chance that a treated customer buys
	spread  float64 // the standard deviation of the logarithm of what a buyer spends
	merging float64 // the share of buyers who merge with a second customer
}

// runTrial passes customers through the product's own selection and counting.
func (m market) runTrial(seed uint64, ids []string) *experiment {
	dice := rand.New(rand.NewPCG(seed, 0))
	p := event.HoldOutPeriod{HoldOut: "trial-" + strconv.FormatUint(seed, 10), Share: state.One / 10, Began: 10}
	e := newExperiment(p)
	for _, id := range ids {
		c := holdout.Customer{ID: id, Members: []holdout.Member{{Active: 1}}}
		chance := 0.2
		if m.lift != 0 && !policy.IsHeldOut(p.HoldOut, p.Share, id) {
			chance *= 1 + m.lift
		}
		if dice.Float64() < chance {
			spent := 40 * math.Exp(m.spread*dice.NormFloat64())
			c.Members[0].Totals = []holdout.Total{{HoldOut: p.HoldOut, Currency: "EUR", Purchases: 1, Revenue: state.Decimal(spent * float64(state.One))}}
			if dice.Float64() < m.merging {
				c.Members[0].Standings = holdout.ListMerges([]event.HoldOutPeriod{e.period}, id, []string{id + "-other"})
			}
		}
		e.countCustomer(&c)
	}
	return e
}

// outcomes counts trials.
type outcomes struct{ holdTruth, findLift int }

func (o *outcomes) addTrial(c comparison, truth float64) {
	holds := c.lift != nil && c.lift.low <= truth && truth <= c.lift.high
	if truth == 0 {
		holds = c.difference.low <= 0 && 0 <= c.difference.high
	}
	o.holdTruth += int(countIf(holds))
	o.findLift += int(countIf(c.verdict == verdictHigher))
}

// runTrials runs 200 trials of 20,000 customers, with the seeds 1 to 200.
func (m market) runTrials(t *testing.T) (purchases, revenue outcomes) {
	ids := make([]string, 20_000)
	for i := range ids {
		ids[i] = identity.CustomerID("loyalty:"+strconv.Itoa(i), 0)
	}
	for seed := range uint64(200) {
		e := m.runTrial(seed+1, ids)
		purchases.addTrial(e.compareMetric(&e.purchases), m.lift)
		revenue.addTrial(e.compareMetric(e.revenue["EUR"]), m.lift)
	}
	t.Logf("%+v: purchases %+v, revenue %+v", m, purchases, revenue)
	return purchases, revenue
}

func TestLiftTrials(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, m := range []market{{spread: 0.5}, {spread: 0.5, lift: 0.2}} {
		purchases, revenue := m.runTrials(t)
		for _, got := range []outcomes{purchases, revenue} {
			if m.lift == 0 && (got.holdTruth < 180 || got.holdTruth > 198) {
				t.Errorf("without an effect, %d intervals hold zero; want 180 to 198", got.holdTruth)
			}
			if m.lift != 0 && min(got.findLift, got.holdTruth) < 180 {
				t.Errorf("the lift is found in %d trials, and in the interval in %d; want at least 180 each", got.findLift, got.holdTruth)
			}
		}
	}
}

// Neither a few very large buyers nor buyers who merge make a lift appear.
func TestLiftTrialsInHardMarkets(t *testing.T) {
	tier.Require(t, tier.Full)
	for _, m := range []market{{spread: 1}, {spread: 1, lift: 0.2}, {spread: 2}, {spread: 0.5, merging: 0.3}} {
		purchases, revenue := m.runTrials(t)
		for _, got := range []outcomes{purchases, revenue} {
			if got.holdTruth < 180 || m.lift == 0 && got.findLift > 10 {
				t.Errorf("%+v: %+v; want the truth in at least 180 intervals, and at most 10 false lifts", m, got)
			}
		}
	}
}

func newBuyers(buyers, customers float64) sample {
	return sample{size: customers, nonZero: buyers, sum: buyers, squares: buyers, largest: 1}
}

func TestVerdicts(t *testing.T) {
	withGiant := poolSamples(newBuyers(400, 2_000), sample{size: 1, nonZero: 1, sum: 1e6, squares: 1e12, largest: 1e6})
	for _, c := range []struct {
		name                string
		treated, held       sample
		verdict             string
		hasLift, hasOutlier bool
	}{
		{"nobody", sample{}, sample{}, verdictTooLittle, false, false},
		{"nobody held out", newBuyers(500, 1_000), sample{}, verdictTooLittle, false, false},
		{"few buyers", newBuyers(290, 9_000), newBuyers(9, 1_000), verdictTooLittle, false, false},
		{"only the treated buy", newBuyers(300, 9_000), newBuyers(0, 1_000), verdictHigher, false, false},
		{"everybody buys", newBuyers(900, 900), newBuyers(100, 100), verdictUnclear, true, false},
		{"harm", newBuyers(2_700, 18_000), newBuyers(400, 2_000), verdictLower, true, false},
		{"one giant order", newBuyers(3_600, 18_000), withGiant, verdictUnclear, false, true},
	} {
		got := compareArms(c.treated, c.held)
		if got.verdict != c.verdict || (got.lift != nil) != c.hasLift || got.hasOutlier != c.hasOutlier {
			t.Errorf("%s: compareArms = %+v; want %s, lift %t, outlier %t", c.name, got, c.verdict, c.hasLift, c.hasOutlier)
		}
	}
}

func TestLiftEndsWhereItsTestRejects(t *testing.T) {
	const treated, held, treatedError, heldError = 12, 10, 0.04, 0.5
	x := estimateLift(treated, held, treatedError, heldError)
	for ratio, want := range map[float64]float64{1 + x.low: z95, 1 + x.value: 0, 1 + x.high: -z95} {
		if z := (treated - ratio*held) / math.Sqrt(treatedError+ratio*ratio*heldError); math.Abs(z-want) > 1e-9 {
			t.Errorf("z at the ratio %f = %f; want %f", ratio, z, want)
		}
	}
}
