package customer

// WithLimits makes an operator whose homes are large above so many identifiers, and pause after
// so much work.
func WithLimits(members, step int) *Operator {
	return &Operator{limits: limits{members: members, links: 8 * members, step: step}}
}

// NewInactivity starts at the newest fact of a customer with a previous tier.
func NewInactivity(customer string, parts []*PartialProfile, tier string, r *ValueRules) *Inactivity {
	s := &Inactivity{}
	s.startAtNewestFact(customer, foldPartials(parts), tier, r)
	return s
}
