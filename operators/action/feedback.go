package action

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/action/response"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A rule learns from each offer when that offer expires. Counting a response sooner would bias the model, because the
// offers that nobody answers would still be missing. Whatever arrives after the expiry corrects the count.

// Feedback is what an offer teaches its rule. It has a row of its own, because those who may read an alert may not
// read the customer's traits.
type Feedback struct {
	Rule        string             `v:"rule"`
	Action      string             `v:"action"`
	Features    []response.Feature `v:"features"`
	Predicted   state.Decimal      `v:"predicted"`
	Probability state.Decimal      `v:"probability"`
	Offered     state.Time         `v:"offered"`
	ValidUntil  state.Time         `v:"valid_until"`
	SKUs        []string           `v:"skus"` // the products that the offer names
	IsMarketing bool               `v:"is_marketing"`

	HasResponse bool       `v:"has_response"`
	IsVoid      bool       `v:"is_void"` // it had no chance, so it counts only with a response
	Counted     state.Time `v:"counted"` // the log time of the expiry, or 0 before it
}

// countOutcome returns the offers and responses that the model has counted for f.
func (f *Feedback) countOutcome() (offers, responses int64) {
	switch {
	case f.Counted == 0:
		return 0, 0
	case f.HasResponse:
		return 1, 1
	case f.IsVoid:
		return 0, 0
	}
	return 1, 0
}

// awaitFeedback remembers a new offer until it expires. Nothing is learned from a customer who objects to profiling.
func (o *Operator) awaitFeedback(c operators.Context, tx *txn, x *candidate, id string, e *event.ActionOffered) {
	if !tx.features.mayProfile {
		return
	}
	f := &Feedback{Rule: e.Rule, Action: e.Action, Features: slices.Clone(tx.listFeatures(x)),
		Predicted: e.Score.Propensity, Probability: e.Probability,
		ValidUntil: e.Valid, IsMarketing: x.rule.Purpose == event.PurposeMarketing}
	f.Offered = max(tx.now, tx.trigger.Time) // a sale from a fast clock is no response to the offer that it triggers
	if e.Facts.SKU != "" {
		f.SKUs = append(make([]string, 0, 1+len(e.Facts.Others)), e.Facts.SKU)
		for i := range e.Facts.Others {
			f.SKUs = append(f.SKUs, e.Facts.Others[i].SKU)
		}
	}
	o.feedback.Put(c, id, f)
	// An offer can be valid for as long as its row is kept.
	o.expiryTimer.Set(c, id, min(e.Valid, c.LogTime()+AlertsKept-state.Hour))
}

// countExpiredOffer lets the model count an offer, with or without a response.
func (o *Operator) countExpiredOffer(c operators.Context, id string) error {
	o.updateFeedback(c, id, func(f *Feedback) { f.Counted = c.LogTime() })
	return nil
}

// updateFeedback changes an offer's feedback, if it has any, and sends the model the difference.
func (o *Operator) updateFeedback(c operators.Context, id string, change func(*Feedback)) {
	f, known := o.feedback.Get(c, id)
	if !known {
		return
	}
	offersBefore, responsesBefore := f.countOutcome()
	change(&f)
	o.feedback.Put(c, id, &f)
	offers, responses := f.countOutcome()
	if offers == offersBefore && responses == responsesBefore {
		return
	}
	o.Observed.Emit(c, response.Key(f.Rule, f.Action), &response.Observation{
		Rule: f.Rule, Action: f.Action, Features: f.Features, Offered: f.Offered, Counted: f.Counted,
		Predicted: f.Predicted, Probability: f.Probability,
		Offers: offers - offersBefore, Responses: responses - responsesBefore,
	})
}

// learnFromOutcome takes a reported outcome. No other outcome takes a response back.
func (o *Operator) learnFromOutcome(c operators.Context, id, outcome string) {
	o.updateFeedback(c, id, func(f *Feedback) {
		f.HasResponse = f.HasResponse || outcome == OutcomeBought
		f.IsVoid = f.IsVoid || outcome == OutcomeNotMet
	})
}

// learnFromWithdrawal voids an offer that another has replaced, or whose product was bought before it was made. Other
// withdrawn offers still count. Otherwise a rule that makes customers unsubscribe would look better for it.
func (o *Operator) learnFromWithdrawal(c operators.Context, id, reason string) {
	if reason == ReasonReassigned || reason == OutcomeBought {
		o.updateFeedback(c, id, func(f *Feedback) { f.IsVoid = true })
	}
}

// learnFromTrigger counts a purchase as a response, and ends the learning of a customer who objects to profiling.
func (o *Operator) learnFromTrigger(c operators.Context, e *event.OffersEnded) {
	if !o.feedback.HasRows(c) {
		return
	}
	switch {
	case e.Reason == OutcomeBought:
		for _, id := range o.feedback.KeysWhere(c, func(f *Feedback) bool { return o.isResponse(c, f, e) }) {
			o.updateFeedback(c, id, func(f *Feedback) { f.HasResponse = true })
		}
	case e.Reason == ReasonConsent && event.ConsentsAt(c.Level(), e.Consents).OptedOut():
		for _, id := range o.feedback.Keys(c, "") {
			o.dropFeedback(c, id)
		}
	}
}

// isResponse reports whether a purchase is a new response to an offer. Its own time decides, since a till may upload
// it hours later. Marketing that names no product takes any purchase as a response.
func (o *Operator) isResponse(r operators.Reader, f *Feedback, purchase *event.OffersEnded) bool {
	if f.HasResponse || f.IsVoid || purchase.Bought <= f.Offered || purchase.Bought > f.ValidUntil {
		return false
	}
	if len(f.SKUs) == 0 {
		return f.IsMarketing
	}
	return slices.ContainsFunc(f.SKUs, func(sku string) bool { return o.isBoughtIn(r, sku, purchase.SKUs) })
}

// isBoughtIn reports whether a purchase has an SKU, or another size of it.
func (o *Operator) isBoughtIn(r operators.Reader, sku string, bought []string) bool {
	return slices.Contains(bought, sku) || o.isOtherSizeOfAny(r, sku, bought)
}

// dropFeedback forgets an offer. The model keeps what it has already counted.
func (o *Operator) dropFeedback(c operators.Context, id string) {
	if o.feedback.Stored(c, id) != nil {
		o.expiryTimer.Clear(c, id)
		o.feedback.Delete(c, id)
	}
}

// awaitsResponse reports whether a purchase or an objection could still change what this id's offers teach.
func (o *Operator) awaitsResponse(r operators.Reader) bool {
	return o.feedback.HasRow(r, func(f *Feedback) bool { return f.Counted == 0 || !f.HasResponse && !f.IsVoid })
}

func (o *Operator) isUncounted(r operators.Reader, id string) bool {
	f := o.feedback.Stored(r, id)
	return f != nil && f.Counted == 0
}
