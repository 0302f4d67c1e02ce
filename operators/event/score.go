package event

import "anabranch.dev/state"

// PlaceObserved ("place.observed", → location) is evidence for the scores of a place. It is sent
// only while the policy scores is on.
type PlaceObserved struct {
	Kind   string `v:"kind"`
	Cases  int64  `v:"cases"`
	Faults int64  `v:"faults"`
	// Subject is a hash of the order, receipt or case, if that may count only once for the kind.
	Subject uint64 `v:"subject"`
}

// Kinds of [PlaceObserved].
const (
	ObservedSale      = "sale"      // the fault is that it names no customer
	ObservedDeadline  = "deadline"  // of a parcel or a pickup; the fault is that it was missed
	ObservedRefund    = "refund"    // a fault of an earlier sale or shipment
	ObservedComplaint = "complaint" // likewise
	ObservedCount     = "count"     // the cases are tags, if it was made with any
)

// ObserveCase returns the evidence of one case.
func ObserveCase(kind string, faulty bool) *PlaceObserved {
	if faulty {
		return &PlaceObserved{Kind: kind, Cases: 1, Faults: 1}
	}
	return &PlaceObserved{Kind: kind, Cases: 1}
}

// ObserveFault returns the evidence of a fault that counts once for its subject, or each time if
// it has none.
func ObserveFault(kind string, subject ...string) *PlaceObserved {
	e := &PlaceObserved{Kind: kind, Faults: 1}
	if len(subject) > 0 {
		e.Subject = HashContent(nil, subject...)
	}
	return e
}

// OrderComplained ("order.complained", person → order) is a complaint about an order, which
// knows the places that have served it.
type OrderComplained struct {
	Location string `v:"location"` // the complaint's own, which counts if the order knows none
}

// LowScore marks a place whose service score is below the bar, as broadcast. It holds only while
// the policy scores is on.
type LowScore struct {
	Since state.Time `v:"since"` // log time
}

// ExecutionAlert ("execution.alert") reports that a store's execution score has fallen below the policy's threshold.
type ExecutionAlert struct {
	Location string        `v:"location"` // the store
	Score    state.Decimal `v:"score"`    // the execution score: all `terms[].factor` values multiplied
	Bar      state.Decimal `v:"bar"`      // the score below which the policy raises this alert
	Weakest  string        `v:"weakest"`  // the component that lowers the score most
	Terms    []ScoreTerm   `v:"terms"`    // the score's components; see docs/reference/features/scores.md#terms-of-a-score
	Policy   PolicyRef     `v:"policy"`   // the policy version that was used
}

// ScoreTerm is one factor of a score.
type ScoreTerm struct {
	Term   string        `v:"term"`   // the component's name
	Cases  state.Decimal `v:"cases"`  // the time-decayed number of observations, such as sales or shipments
	Faults state.Decimal `v:"faults"` // the time-decayed number of failures among `cases`
	Share  state.Decimal `v:"share"`  // the success rate, smoothed towards `target` while there are few observations
	Target state.Decimal `v:"target"` // the policy's target success rate
	Factor state.Decimal `v:"factor"` // `share` ÷ `target`, and at most 1
}
