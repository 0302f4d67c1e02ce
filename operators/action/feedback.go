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
	IsReported  bool       `v:"is_reported"` // an outcome has confirmed the response
	IsVoid      bool       `v:"is_void"`     // it had no chance, so it is no non-response
	Counted     state.Time `v:"counted"`     // the log time of the expiry, or 0 before it

	Styles []OfferedStyle `v:"styles" rare:"true"` // those of SKUs that are style codes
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

// feedbackLog keeps the feedback of a customer's offers, and reports it to the models.
type feedbackLog struct {
	rows        operators.Table[Feedback]
	expiryTimer operators.Timer
	observed    operators.Out[response.Observation]
}

func (o *Operator) openFeedback() feedbackLog {
	return feedbackLog{o.feedback, o.expiryTimer, o.Observed}
}

// awaitFeedback remembers a new offer until it expires. Nothing is learned from a customer who objects to profiling.
func (l feedbackLog) awaitFeedback(c operators.Context, tx *txn, x *candidate, id string, e *event.ActionOffered) {
	if !tx.features.mayProfile {
		return
	}
	f := &Feedback{Rule: e.Rule, Action: e.Action, Features: slices.Clone(tx.listFeatures(x)),
		Predicted: e.Score.Propensity, Probability: e.Probability,
		ValidUntil: e.Valid, IsMarketing: x.rule.Purpose == event.PurposeMarketing}
	if len(tx.request.Deferred) > 0 { // quiet hours have used up some of its validity, but customers respond no sooner
		f.ValidUntil = tx.now + x.rule.Valid
	}
	f.Offered = max(tx.now, tx.trigger.Time) // a sale from a fast clock is no response to the offer that it triggers
	if e.Facts.SKU != "" {
		f.SKUs = append(make([]string, 0, 1+len(e.Facts.Others)), e.Facts.SKU)
		for i := range e.Facts.Others {
			f.SKUs = append(f.SKUs, e.Facts.Others[i].SKU)
		}
		f.Styles = listOfferedStyles(&e.Facts)
	}
	if tx.features.hasOverlong {
		operators.CountForgotten(c, "response_features", 1)
	}
	l.rows.Put(c, id, f)
	// An offer can be valid for as long as its row is kept.
	l.expiryTimer.Set(c, id, min(f.ValidUntil, c.LogTime()+AlertsKept-state.Hour))
}

// countExpiredOffer lets the model count an offer, with or without a response.
func (o *Operator) countExpiredOffer(c operators.Context, id string) error {
	o.openFeedback().updateFeedback(c, id, func(f *Feedback) { f.Counted = c.LogTime() })
	return nil
}

// updateFeedback changes an offer's feedback, if it has any, and sends the model the difference.
func (l feedbackLog) updateFeedback(c operators.Context, id string, change func(*Feedback)) {
	f, known := l.rows.Get(c, id)
	if !known {
		return
	}
	offersBefore, responsesBefore := f.countOutcome()
	change(&f)
	l.rows.Put(c, id, &f)
	offers, responses := f.countOutcome()
	if offers == offersBefore && responses == responsesBefore {
		return
	}
	l.observed.Emit(c, response.Key(f.Rule, f.Action), &response.Observation{
		Rule: f.Rule, Action: f.Action, Features: f.Features, Offered: f.Offered, Counted: f.Counted,
		Predicted: f.Predicted, Probability: f.Probability,
		Offers: offers - offersBefore, Responses: responses - responsesBefore,
	})
}

// learnFromOutcome takes a reported outcome. A purchase is no response to an offer that never reached the
// customer, whichever of the two is reported first.
func (l feedbackLog) learnFromOutcome(c operators.Context, id, outcome string) {
	l.updateFeedback(c, id, func(f *Feedback) {
		switch outcome {
		case OutcomeBought:
			f.HasResponse, f.IsReported = true, true
		case OutcomeNotMet:
			f.HasResponse, f.IsVoid = f.IsReported, true
		}
	})
}

// learnFromWithdrawal voids an offer that another has replaced, or whose product was bought before it was made. Other
// withdrawn offers still count. Otherwise a rule that makes customers unsubscribe would look better for it.
func (l feedbackLog) learnFromWithdrawal(c operators.Context, id, reason string) {
	if reason == ReasonReassigned || reason == OutcomeBought {
		l.updateFeedback(c, id, func(f *Feedback) { f.IsVoid = true })
	}
}

// learnFromPurchase counts a purchase as the response to those of some offers that it matches. hasProduct tells whether
// the purchase has a product that an offer names.
func (l feedbackLog) learnFromPurchase(c operators.Context, ids []string, bought state.Time,
	hasProduct func(*Feedback) bool) {
	for _, id := range ids {
		if f := l.rows.Stored(c, id); f != nil && f.isResponse(bought, hasProduct) {
			l.updateFeedback(c, id, func(f *Feedback) { f.HasResponse = true })
		}
	}
}

// noteObjection ends the learning from a customer who objects to profiling.
func (l feedbackLog) noteObjection(c operators.Context, e *event.OffersEnded) {
	if e.Reason == ReasonConsent && l.rows.HasRows(c) && event.ConsentsAt(c.Level(), e.Consents).OptedOut() {
		for _, id := range l.rows.Keys(c, "") {
			l.dropFeedback(c, id)
		}
	}
}

// isResponse reports whether a purchase is a new response to an offer. Its own time decides, since a till may upload
// it hours later. Marketing that names no product takes any purchase as a response.
func (f *Feedback) isResponse(bought state.Time, hasProduct func(*Feedback) bool) bool {
	if f.HasResponse || f.IsVoid || bought <= f.Offered || bought > f.ValidUntil {
		return false
	}
	if len(f.SKUs) == 0 {
		return f.IsMarketing
	}
	return hasProduct(f)
}

// dropFeedback forgets an offer. The model keeps what it has already counted.
func (l feedbackLog) dropFeedback(c operators.Context, id string) {
	if l.rows.Stored(c, id) != nil {
		l.expiryTimer.Clear(c, id)
		l.rows.Delete(c, id)
	}
}

// awaitsResponse reports whether a purchase or an objection could still change what this id's offers teach.
func (l feedbackLog) awaitsResponse(r operators.Reader) bool {
	return l.rows.HasRow(r, func(f *Feedback) bool { return f.Counted == 0 || !f.HasResponse && !f.IsVoid })
}

func (l feedbackLog) isUncounted(r operators.Reader, id string) bool {
	f := l.rows.Stored(r, id)
	return f != nil && f.Counted == 0
}
