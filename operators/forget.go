package operators

// CountForgotten reports that a bound has made the call drop or leave out n things that would otherwise have counted.
// They are added to the metric anabranch_core_forgotten_total, unless the call fails. limit becomes the metric's
// label, so it must be a constant, such as "timeline_facts". Nothing is counted in a query or a dry run.
func CountForgotten(r Reader, limit string, n int) {
	if counter, ok := r.(interface{ CountForgotten(limit string, n int) }); ok && n > 0 {
		counter.CountForgotten(limit, n)
	}
}
