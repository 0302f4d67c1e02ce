package value

import (
	"cmp"
	"math"
	"slices"

	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Evaluation says how well a score predicted purchases.
type Evaluation struct {
	TopTenth float64 `json:"top_tenth"` // share of the purchases that the tenth with the highest scores made
	Spearman float64 `json:"spearman"`  // rank correlation of scores and purchases
}

// EvaluateScores compares customers' scores with their later purchases. Tied customers
// each count as their mean. Without purchases the result is zero.
func EvaluateScores(scores, purchases []float64) Evaluation {
	order := make([]int, len(scores))
	all := 0.0
	for i := range order {
		order[i] = i
		all += purchases[i]
	}
	if all == 0 {
		return Evaluation{}
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Compare(scores[b], scores[a]) })
	top, room := 0.0, float64(len(order))/10
	for i := 0; i < len(order) && room > 0; {
		next, sum := i, 0.0
		for ; next < len(order) && scores[order[next]] == scores[order[i]]; next++ {
			sum += purchases[order[next]]
		}
		n := float64(next - i)
		top += sum * min(1, room/n)
		room -= n
		i = next
	}
	return Evaluation{TopTenth: top / all, Spearman: correlateRanks(rankValues(scores), rankValues(purchases))}
}

// rankValues gives tied values the mean of their ranks.
func rankValues(values []float64) []float64 {
	order := make([]int, len(values))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Compare(values[a], values[b]) })
	rank := make([]float64, len(values))
	for i := 0; i < len(order); {
		next := i
		for next < len(order) && values[order[next]] == values[order[i]] {
			next++
		}
		for _, at := range order[i:next] {
			rank[at] = float64(i+next-1) / 2
		}
		i = next
	}
	return rank
}

// correlateRanks returns Pearson's correlation of two rankings, or 0 if one is constant.
func correlateRanks(a, b []float64) float64 {
	mean := float64(len(a)-1) / 2
	var ab, aa, bb float64
	for i := range a {
		x, y := a[i]-mean, b[i]-mean
		ab, aa, bb = ab+x*y, aa+x*x, bb+y*y
	}
	if aa == 0 || bb == 0 {
		return 0
	}
	return ab / math.Sqrt(aa*bb)
}

// profiles are the customers as the cluster would hold them at the end of a day.
type profiles struct {
	customers []Customer
	parts     []*profile.PartialProfile
	now       state.Time
}

// buildProfiles folds the purchases up to and including day end.
func buildProfiles(lines []Line, end int64) *profiles {
	r := &profile.ValueRules{} // price statistics do not affect the value
	p := &profiles{customers: SummariseCustomers(lines, end), now: state.Time(end+1)*state.Day - 1}
	name := ""
	for i := range lines {
		if dayOf(lines[i].Time) > end {
			continue
		}
		if len(p.parts) == 0 || lines[i].Customer != name {
			name = lines[i].Customer
			p.parts = append(p.parts, &profile.PartialProfile{})
		}
		f := lines[i].toFact()
		p.parts[len(p.parts)-1].AddFact(&f, r)
	}
	return p
}

// scoreCustomers returns each customer's value under a policy.
func (p *profiles) scoreCustomers(v *event.ValuePolicy) []float64 {
	r := profile.NewValueRules(&event.Policy{Value: v})
	scores := make([]float64, len(p.parts))
	for i, part := range p.parts {
		scores[i] = float64(profile.BuildProfile("", []*profile.PartialProfile{part}, p.now, r).Value.Index)
	}
	return scores
}

// EvaluatePolicy says how well customer values as of day end predicted purchases through
// day until. Lines must be sorted.
func EvaluatePolicy(v *event.ValuePolicy, lines []Line, end, until int64) Evaluation {
	p := buildProfiles(lines, end)
	return EvaluateScores(p.scoreCustomers(v), countPurchaseDays(lines, p.customers, end, until))
}
