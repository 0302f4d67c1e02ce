package customer

import (
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// pastReader is the memory in which a [Census] looks back on one customer after the other.
type pastReader struct {
	converter     currencyConverter
	paid, counted []event.Fact
	past          profile.Past
}

// ReadPast returns the facts that are kept of a customer, as they came to each identifier and with their amounts as they were
// paid, and the customer before the first of them. Once it has maxFacts, those of further identifiers count as lost.
// The record must not be narrowed.
func (x *Record) ReadPast(maxFacts int) ([]event.Fact, *profile.Past) {
	pr := x.past
	pr.paid, pr.counted = pr.paid[:0], pr.counted[:0]
	for _, key := range x.Identifiers {
		if len(pr.paid) >= maxFacts {
			break
		}
		first, conversions := len(pr.paid), pr.converter.findConversions(key)
		pr.paid = x.view.histories.appendKeptFacts(pr.paid, key)
		for i := first; i < len(pr.paid); i++ {
			f := &pr.paid[i]
			if profile.IsPurchaseOrRefund(f) {
				f = conversions.RepeatFact(f, pr.converter.findRate)
			}
			pr.counted = append(pr.counted, *f)
		}
	}
	pr.past.Begin(x.whole, pr.counted, x.view.policies.value)
	return pr.paid, &pr.past
}

// ComputeIndex returns the value index of a fold at a time, by the policy of the census.
func (c *Census) ComputeIndex(fold *profile.PartialProfile, at state.Time) state.Decimal {
	return c.view.policies.value.ComputeIndex(fold, at)
}
