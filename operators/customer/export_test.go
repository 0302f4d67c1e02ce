package customer

import "anabranch.dev/operators"

// SetLimits makes homes large above so many identifiers, and lets them pause after so much work.
func (o *Operator) SetLimits(members, step int) {
	o.limits = limits{members: members, links: 8 * members, step: step}
}

// NewMeter wraps a context as a large home does, and returns the counter of its work.
func NewMeter(c operators.Context) (operators.Context, *int) {
	m := &meter{Context: c}
	return m, &m.work
}
