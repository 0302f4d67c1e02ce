package customer

// SetLimits makes homes large above so many identifiers, and lets them pause after so much work.
func (o *Operator) SetLimits(members, step int) {
	o.limits = limits{members: members, links: 8 * members, step: step}
}
