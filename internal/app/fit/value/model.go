package value

import (
	"errors"
	"fmt"
	"math"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Purchases is the BG/NBD model of Fader, Hardie and Lee, "Counting Your Customers
// the Easy Way" (2005): customers buy at rates that follow a Gamma distribution
// (R, Alpha), and after each purchase leave with a probability that follows a Beta
// distribution (A, B). Time is in weeks.
type Purchases struct {
	R     float64 `json:"r"`
	Alpha float64 `json:"alpha"`
	A     float64 `json:"a"`
	B     float64 `json:"b"`
}

// LogLikelihood is the log-likelihood of the customers' purchases under the model.
func (m *Purchases) LogLikelihood(customers []Customer) (sum float64) {
	for i := range customers {
		sum += m.logLikelihoodOf(&customers[i])
	}
	return sum
}

func (m *Purchases) logLikelihoodOf(c *Customer) float64 {
	x := float64(c.Repeated)
	rate := logGamma(m.R+x) - logGamma(m.R) + m.R*math.Log(m.Alpha)
	leaves := logGamma(m.A+m.B) + logGamma(m.B+x) - logGamma(m.B) - logGamma(m.A+m.B+x)
	stays := -(m.R + x) * math.Log(m.Alpha+c.Age)
	if c.Repeated == 0 {
		return rate + leaves + stays
	}
	left := math.Log(m.A) - math.Log(m.B+x-1) - (m.R+x)*math.Log(m.Alpha+c.Last)
	larger := max(stays, left)
	return rate + leaves + larger + math.Log(math.Exp(stays-larger)+math.Exp(left-larger))
}

func logGamma(x float64) float64 {
	log, _ := math.Lgamma(x)
	return log
}

// FitPurchases returns the maximum-likelihood model.
func FitPurchases(customers []Customer) (*Purchases, error) {
	p, err := maximiseLikelihood(4, func(p []float64) float64 {
		return (&Purchases{R: p[0], Alpha: p[1], A: p[2], B: p[3]}).LogLikelihood(customers)
	})
	if err != nil {
		return nil, fmt.Errorf("purchases: %w", err)
	}
	return &Purchases{R: p[0], Alpha: p[1], A: p[2], B: p[3]}, nil
}

// maximiseLikelihood finds n positive parameters. It searches their logarithms, starting
// with all parameters at 1.
func maximiseLikelihood(n int, likelihood func([]float64) float64) ([]float64, error) {
	at := func(logs []float64) []float64 {
		p := make([]float64, n)
		for i := range p {
			p[i] = math.Exp(max(-maxLog, min(maxLog, logs[i])))
		}
		return p
	}
	best, err := findMinimum(n, func(logs []float64) float64 { return -likelihood(at(logs)) })
	if err != nil {
		return nil, err
	}
	return at(best), nil
}

// maxLog keeps parameters between e⁻⁹ and e⁹.
const maxLog = 9

// The series is rescaled by huge before it overflows. A is kept singular away from 1,
// where the formula is 0/0.
const (
	huge     = 1e100
	singular = 1e-6
)

// ExpectedDays is the expected number of purchase days in the next weeks for an active
// customer with repeated repeat days in the age weeks since their first purchase.
func (m *Purchases) ExpectedDays(repeated int, age, weeks float64) float64 {
	x := float64(repeated)
	if math.Abs(m.A-1) < singular {
		near := *m
		near.A = 1 + 2*singular
		return near.ExpectedDays(repeated, age, weeks)
	}
	z := weeks / (m.Alpha + age + weeks)
	// 2F1(r+x, b+x; a+b+x−1; z), by Euler's transformation (1−z)^(c−a−b) · 2F1(c−a, c−b; c; z),
	// whose series has terms that fall.
	a, b, c := m.R+x, m.B+x, m.A+m.B+x-1
	series, term, scale := 1.0, 1.0, 0.0
	for k := 0.0; math.Abs(term) > 1e-12*math.Abs(series) && k < 100_000; k++ {
		term *= (c - a + k) * (c - b + k) / (c + k) / (k + 1) * z
		series += term
		if math.Abs(series) > huge { // if all customers churn alike, A and B are in the thousands
			series, term, scale = series/huge, term/huge, scale+math.Log(huge)
		}
	}
	power := (m.R+x)*math.Log((m.Alpha+age)/(m.Alpha+age+weeks)) + (c-a-b)*math.Log1p(-z) + scale
	return (m.A + m.B + x - 1) / (m.A - 1) * (1 - math.Exp(power)*series)
}

// tableRows are the tabulated numbers of repeat days. Between two the expectation is
// nearly linear.
var tableRows = []int{0, 1, 2, 4, 8, 16, 64, 256}

// maxAgeWeeks ends the table, eleven years after the first purchase.
const maxAgeWeeks = 600

// ToPolicy tabulates the expected purchase days over a horizon of weeks, densely enough
// that linear interpolation is off by a hundredth at most.
func (m *Purchases) ToPolicy(weeks int64) event.PurchaseModel {
	p := event.PurchaseModel{R: toMillionths(m.R), Alpha: toMillionths(m.Alpha), A: toMillionths(m.A), B: toMillionths(m.B), Horizon: weeks}
	for _, x := range tableRows {
		row := event.ExpectedDays{Repeated: int64(x)}
		for age := 0.0; age <= maxAgeWeeks; age = max(age+1, math.Floor((m.Alpha+age)*columnGrowth-m.Alpha)) {
			days := min(m.ExpectedDays(x, age, float64(weeks)), float64(7*weeks))
			row.Since = append(row.Since, event.ExpectedSince{Weeks: int64(age), Days: toMillionths(days)})
		}
		p.Expected = append(p.Expected, row)
	}
	return p
}

// columnGrowth is the factor by which Alpha + age grows from column to column.
const columnGrowth = 1.2

func toMillionths(x float64) state.Decimal { return state.Decimal(math.Round(x * float64(state.One))) }

// Spend is the Gamma-Gamma model of Fader and Hardie, "The Gamma-Gamma Model of Monetary
// Value" (2013): a customer's spend varies around their own mean, and the means vary
// among customers. It covers repeat purchases only.
type Spend struct {
	P     float64 `json:"p"`
	Q     float64 `json:"q"`
	Gamma float64 `json:"gamma"`
}

// ErrNoMean: the fitted distribution of spend has no finite mean.
var ErrNoMean = errors.New("a few customers spend so much that the model has no finite mean; " +
	"remove the largest purchases from the input")

// LogLikelihood is the log-likelihood of the customers' spend under the model.
func (m *Spend) LogLikelihood(customers []Customer) (sum float64) {
	for i := range customers {
		c := &customers[i]
		if c.Repeated == 0 || c.Spent <= 0 {
			continue
		}
		px, mean := m.P*float64(c.Repeated), c.Spent/float64(c.Repeated)
		sum += logGamma(px+m.Q) - logGamma(px) - logGamma(m.Q) + m.Q*math.Log(m.Gamma) + (px-1)*math.Log(mean) +
			px*math.Log(float64(c.Repeated)) - (px+m.Q)*math.Log(m.Gamma+c.Spent)
	}
	return sum
}

// FitSpend returns the maximum-likelihood model.
func FitSpend(customers []Customer) (*Spend, error) {
	p, err := maximiseLikelihood(3, func(p []float64) float64 { return (&Spend{P: p[0], Q: p[1], Gamma: p[2]}).LogLikelihood(customers) })
	if err != nil {
		return nil, fmt.Errorf("spend: %w", err)
	}
	m := &Spend{P: p[0], Q: p[1], Gamma: p[2]}
	if toMillionths(m.Q) <= state.One {
		return nil, fmt.Errorf("spend: %w (q is %.3f)", ErrNoMean, m.Q)
	}
	return m, nil
}

// Mean is the expected spend per purchase day of an unknown customer.
func (m *Spend) Mean() float64 { return m.P * m.Gamma / (m.Q - 1) }
