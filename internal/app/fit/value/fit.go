package value

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Fitted is a value policy with the models and statistics behind it.
type Fitted struct {
	Policy     event.ValuePolicy
	Purchases  Purchases
	Spend      Spend
	Likelihood float64 // log-likelihood of the purchase model
	Customers  int
	Repeaters  int        // who bought on more than one day
	Backtest   Evaluation // of the customer value, within the fitted period
}

// Fit fits a value policy to the purchases up to and including day end. Settings that
// purchases cannot determine come from base. Lines must be sorted. It is deterministic.
func Fit(lines []Line, end int64, base *event.ValuePolicy) (*Fitted, error) {
	customers := SummariseCustomers(lines, end)
	f := &Fitted{Policy: *base, Customers: len(customers)}
	for i := range customers {
		if customers[i].Repeated > 0 {
			f.Repeaters++
		}
	}
	if f.Repeaters < minRepeaters {
		return nil, ErrTooFew
	}
	purchases, err := FitPurchases(customers)
	if err != nil {
		return nil, err
	}
	spend, err := FitSpend(customers)
	if err != nil {
		return nil, err
	}
	f.Purchases, f.Spend, f.Likelihood = *purchases, *spend, purchases.LogLikelihood(customers)
	f.Policy.Purchases = purchases.ToPolicy(base.Purchases.Horizon)
	f.Policy.Spend = event.SpendModel{P: toMillionths(spend.P), Q: toMillionths(spend.Q), Gamma: toMillionths(spend.Gamma)}
	f.Policy.Prices = priceQuintiles(lines, end)
	if err := f.fitWeights(lines, end, base.Worth); err != nil {
		return nil, err
	}
	f.fitTiers(lines, end)
	return f, nil
}

// ErrTooFew: there are too few repeat customers to learn from.
var ErrTooFew = errors.New("too little data to fit the model: fewer than 100 customers bought on more than one day")

// ErrAlike: all customers bought equally often, so no ranking can be learned.
var ErrAlike = errors.New("in the later part of the period, all customers bought equally often or not at all, " +
	"so the model has nothing to predict")

const minRepeaters = 100

// The search grid: half-lives in days, and the worth of a purchase day as a multiple of
// its mean spend.
var (
	halfLives = []int64{30, 45, 60, 90, 120, 180, 270, 365}
	multiples = []float64{0.5, 1, 2, 4, 8}
)

// closeEnough is the difference below which two rank correlations count as equal.
const closeEnough = 0.001

// fitWeights searches for the half-life and engagement weights whose customer value best
// predicts purchases. It backtests at three days before end and uses no later purchase.
// Ties go to the shortest half-life, then the smallest weights.
func (f *Fitted) fitWeights(lines []Line, end int64, worth event.EngagementWorth) error {
	middles := buildBacktests(lines, end)
	if !slices.ContainsFunc(middles, backtest.hasVariance) {
		return ErrAlike
	}
	var all []Fitted
	best := math.Inf(-1)
	for _, days := range halfLives {
		for _, multiple := range multiples {
			tried := *f
			tried.Policy.HalfLifeDays = days
			tried.Policy.Worth = scaleWeights(worth, f.Spend.Mean()*multiple*float64(state.One)/float64(worth.Bought))
			tried.Backtest = Evaluation{}
			for _, m := range middles {
				j := EvaluateScores(m.scoreCustomers(&tried.Policy), m.bought)
				tried.Backtest.TopTenth += j.TopTenth / float64(len(middles))
				tried.Backtest.Spearman += j.Spearman / float64(len(middles))
			}
			all = append(all, tried)
			best = max(best, tried.Backtest.Spearman)
		}
	}
	*f = all[slices.IndexFunc(all, func(t Fitted) bool { return t.Backtest.Spearman >= best-closeEnough })]
	return nil
}

// backtest holds customers as of some day, and what they bought afterwards.
type backtest struct {
	*profiles
	bought []float64
}

// hasVariance reports whether some customers bought more than others.
func (m backtest) hasVariance() bool { return slices.Min(m.bought) < slices.Max(m.bought) }

// outlierShare is the share of earliest lines to ignore, so that a few wrong dates do
// not stretch the period.
const outlierShare = 0.01

func buildBacktests(lines []Line, end int64) (list []backtest) {
	var days []int64
	for i := range lines {
		if day := dayOf(lines[i].Time); day <= end {
			days = append(days, day)
		}
	}
	slices.Sort(days)
	begin := days[int(outlierShare*float64(len(days)))]
	for _, share := range []float64{1. / 2, 2. / 3, 3. / 4} {
		day := begin + int64(share*float64(end-begin))
		p := buildProfiles(lines, day)
		list = append(list, backtest{p, countPurchaseDays(lines, p.customers, day, end)})
	}
	return list
}

// scaleWeights multiplies the engagement weights by a factor, except for the share of spend.
func scaleWeights(w event.EngagementWorth, factor float64) event.EngagementWorth {
	for _, d := range []*state.Decimal{&w.Seen, &w.Looked, &w.Wanted, &w.Visited, &w.Tried, &w.Recommended, &w.Bought} {
		*d = state.Decimal(roundTwoDigits(float64(*d) * factor))
	}
	return w
}

// roundTwoDigits keeps two significant digits.
func roundTwoDigits(x float64) float64 {
	if x == 0 {
		return 0
	}
	unit := math.Pow(10, math.Floor(math.Log10(x))-1)
	return math.Round(x/unit) * unit
}

// fitTiers starts the tiers at the top fifth of customers, the top fifth of those, and so on.
func (f *Fitted) fitTiers(lines []Line, end int64) {
	scores := buildProfiles(lines, end).scoreCustomers(&f.Policy)
	slices.Sort(scores)
	f.Policy.Tiers = slices.Clone(f.Policy.Tiers)
	above := 1.0
	for i := range f.Policy.Tiers[1:] {
		above /= 5
		from := state.Decimal(roundTwoDigits(scores[int((1-above)*float64(len(scores)))]))
		f.Policy.Tiers[i+1].From = max(from, f.Policy.Tiers[i].From+1)
	}
}

const (
	fewestPrices   = 50  // that a category needs for quintiles
	mostCategories = 200 // the most bought are kept
)

// priceQuintiles returns the quintiles of unit prices by category, up to and including day end.
func priceQuintiles(lines []Line, end int64) (list []event.CategoryPricing) {
	paid := map[string][]state.Decimal{}
	for i := range lines {
		if l := &lines[i]; l.Category != "" && l.Units > 0 && l.Paid > 0 && dayOf(l.Time) <= end {
			paid[l.Category] = append(paid[l.Category], l.Paid/state.Decimal(l.Units))
		}
	}
	names := slices.SortedFunc(maps.Keys(paid), func(a, b string) int {
		return cmp.Or(cmp.Compare(len(paid[b]), len(paid[a])), cmp.Compare(a, b))
	})
	for _, name := range names[:min(len(names), mostCategories)] {
		p := paid[name]
		if len(p) < fewestPrices {
			break
		}
		slices.Sort(p)
		n := len(p)
		list = append(list, event.CategoryPricing{Category: name, Second: p[n/5], Third: p[2*n/5], Fourth: p[3*n/5], Fifth: p[4*n/5]})
	}
	slices.SortFunc(list, func(a, b event.CategoryPricing) int { return cmp.Compare(a.Category, b.Category) })
	return list
}
