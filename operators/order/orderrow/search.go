package orderrow

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/sourcing"
)

// Search is the state of an attempt's search.
type Search struct {
	Frontier sourcing.Frontier `v:"frontier"`

	Question    int64 `v:"question"`     // number of the last one to the SKUs, which their answers repeat
	Surveys     bool  `v:"surveys"`      // it asks for new surveys
	HasOverflow bool  `v:"has_overflow"` // an answer to it had no room for all shelves

	InShadow bool          `v:"in_shadow"` // it is the search of the shadow policy
	Shadow   *ShadowChoice `v:"shadow"`    // what that has found

	Offers int64            `v:"offers"` // places times SKUs that were asked about since the last pause
	Cause  *operators.Cause `v:"cause"`  // of the attempt, during a pause
}

// ShadowChoice is what a shadow policy would do with an order.
type ShadowChoice struct {
	Version int64        `v:"version"`
	Choice  event.Choice `v:"choice"`
	Parts   uint64       `v:"parts"` // a hash of them
}

// ApplySurvey notes what an answer has for a search, and begins one if need be.
func (w *Rows) ApplySurvey(res *Resource, e *event.AvailabilityAnswered) {
	if e.Survey != nil || e.Fault != "" {
		res.Survey = e.Survey
	}
	res.Loads = e.Loads
	w.OpenSearch()
	if e.Overflow {
		w.Search.HasOverflow = true
	}
}

// OpenSearch gives the attempt a search, unless it has one.
func (w *Rows) OpenSearch() {
	if w.Search == nil {
		w.searchMemory = Search{}
		w.Search = &w.searchMemory
	}
}
