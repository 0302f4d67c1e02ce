package value

import (
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// portraits are customers as the cluster would know them at the end of a day.
type portraits struct {
	customers []Customer
	parts     []*customer.Partial
	now       state.Time
}

// portray tells profiles all that was bought until the end of a day.
func portray(lines []Line, end int64) *portraits {
	r := &customer.ValueRules{} // what a profile keeps of prices is no part of the value
	p := &portraits{customers: Customers(lines, end), now: state.Time(end+1)*state.Day - 1}
	name := ""
	for i := range lines {
		if dayOf(lines[i].Time) > end {
			continue
		}
		if len(p.parts) == 0 || lines[i].Customer != name {
			name = lines[i].Customer
			p.parts = append(p.parts, &customer.Partial{})
		}
		f := lines[i].fact()
		p.parts[len(p.parts)-1].Add(&f, r)
	}
	return p
}

// scores are the customers' values under a policy.
func (p *portraits) scores(v *event.ValuePolicy) []float64 {
	r := customer.NewValueRules(&event.Policy{Value: v})
	scores := make([]float64, len(p.parts))
	for i, part := range p.parts {
		scores[i] = float64(customer.BuildPortrait("", []*customer.Partial{part}, p.now, r).Value.Index)
	}
	return scores
}

// JudgeUnder says how well the value under a policy, as it was at the end of a day,
// foresaw who would buy until another. Lines are sorted.
func JudgeUnder(v *event.ValuePolicy, lines []Line, end, until int64) Judgement {
	p := portray(lines, end)
	return Judge(p.scores(v), later(lines, p.customers, end, until))
}
