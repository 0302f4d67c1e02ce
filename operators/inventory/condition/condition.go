// Package condition says when a stock alert that has been sent, such as out of stock, is due again.
package condition

//go:generate go run anabranch.dev/internal/visitgen .

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

// Open is a condition of an SKU at a place that was alerted, and has not ended.
type Open struct {
	Since state.Time `v:"since"` // log time

	Staff string `v:"staff" since:"feature.ProductNames" rare:"true"` // who was last told where a variant is
}

// Key returns the row of a kind of condition at a place.
func Key(kind string, at hold.Place) string { return operators.RowKey(kind, at.Location, at.Pool) }

// Begin returns the condition of the call's SKU whose alert is being sent.
func Begin(c operators.Context, products operators.Broadcast[event.Product], a *event.StockAlert) Open {
	if a.Staff != "" && isVariant(c, products) {
		return Open{Since: c.LogTime(), Staff: a.Staff}
	}
	return Open{Since: c.LogTime()}
}

// answerLasts is how long an employee who was told where a variant is gets no second alert for it.
const answerLasts = state.Hour

// IsAnswerDue reports whether an employee must be told where a variant is, although its condition is open. A size
// stays out for weeks, in which other associates are asked for it, and the places that have it change. asked may be nil.
func (o *Open) IsAnswerDue(c operators.Context, products operators.Broadcast[event.Product], asked *event.StockAsked) bool {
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

// RecoveryLevel is the number of free units that clears a safety stock alert.
func RecoveryLevel(safety int64) int64 { return safety + max(1, safety/4) }
