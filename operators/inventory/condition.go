package inventory

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

// Condition is a state of an SKU at a place, such as out of stock, that was alerted, and has not ended.
type Condition struct {
	Since state.Time `v:"since"` // log time

	Staff string `v:"staff" since:"feature.ProductNames" rare:"true"` // who was last told where a variant is
}

// conditionKey returns the row of a kind of condition at a place.
func conditionKey(kind string, at hold.Place) string {
	return operators.RowKey(kind, at.Location, at.Pool)
}

// beginCondition returns the condition of the call's SKU whose alert is being sent.
func beginCondition(c operators.Context, products operators.Broadcast[event.Product], a *event.StockAlert) Condition {
	if a.Staff != "" && isVariant(c, products) {
		return Condition{Since: c.LogTime(), Staff: a.Staff}
	}
	return Condition{Since: c.LogTime()}
}

// answerLasts is how long an employee who was told where a variant is gets no second alert for it.
const answerLasts = state.Hour

// isAnswerDue reports whether an employee must be told where a variant is, although its condition is open. A size
// stays out for weeks, in which other associates are asked for it, and the places that have it change. asked may be nil.
func (o *Condition) isAnswerDue(c operators.Context, products operators.Broadcast[event.Product], asked *event.StockAsked) bool {
	if asked == nil || asked.Staff == "" || !isVariant(c, products) {
		return false
	}
	return o.Staff != asked.Staff || c.LogTime() >= o.Since+answerLasts
}

// isVariant is false below feature.ProductNames, where no product has a style.
func isVariant(c operators.Context, products operators.Broadcast[event.Product]) bool {
	p := products.Get(c, c.Key())
	return p != nil && p.Style != ""
}

// recoveryLevel is the number of free units that clears a safety stock alert.
func recoveryLevel(safety int64) int64 { return safety + max(1, safety/4) }
