package operators

// CountForgotten reports that a bound has made the call drop or leave out n things that would otherwise have counted.
// They are added to the metric anabranch_core_forgotten_total, unless the call fails. limit becomes the metric's
// label, so it must be a constant, such as "timeline_facts". Nothing is counted in a query, a dry run or [TryRead].
func CountForgotten(r Reader, limit string, n int) {
	if n > 0 {
		EngineOf(r).CountForgotten(limit, n)
	}
}

// ForgetNumbers has the last numbers of the records that this key has emitted deleted within a few hours, instead of 400 days.
// They are stored under the key, so call it when a key that names a person is erased, after the call's last record.
// A record that is emitted later keeps its number for the usual time. Below feature level 7 it does nothing.
func ForgetNumbers(c Context) { EngineOf(c).ForgetNumbers() }
