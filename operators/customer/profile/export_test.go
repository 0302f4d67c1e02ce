package profile

// NewInactivity starts at the newest fact of a customer with a previous tier.
func NewInactivity(customer string, parts []*PartialProfile, tier string, r *ValueRules) *Inactivity {
	s := &Inactivity{}
	s.StartAtNewestFact(customer, foldPartials(parts, r), tier, r)
	return s
}

// StopBisecting makes the rules value every step of an inactivity, and reports whether they have skipped steps so far.
func (r *ValueRules) StopBisecting() (did bool) {
	did, r.onlyDecays = r.onlyDecays, false
	return did
}
