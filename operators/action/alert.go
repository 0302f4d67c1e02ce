package action

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Alert is an offered action with its explanation and outcome. While it is open it escalates
// along the staff's superiors; an answer ends that, and a later trigger can withdraw it.
type Alert struct {
	ID         string              `v:"id"`         // the alert's id
	Time       state.Time          `v:"time"`       // log time
	State      string              `v:"state"`      // how far the alert has been handled
	Outcome    string              `v:"outcome"`    // the reported outcome, if any
	Staff      string              `v:"staff"`      // who took care of it
	Offer      event.ActionOffered `v:"offer"`      // the offer, if the alert is about a customer
	Trigger    event.Fact          `v:"trigger"`    // the profile event that caused the offer
	Purpose    string              `v:"purpose"`    // the purpose of the offer's rule
	Segment    string              `v:"segment"`    // the tier whose response rate the offer counts towards
	Candidates []Candidate         `v:"candidates"` // the actions that were considered, best first; at most 16
	Escalation []event.TimeOut     `v:"escalation"` // the escalation steps
	Levels     []Level             `v:"levels"`     // escalations so far

	Stock *event.StockAlert `v:"stock" since:"feature.StockAlertLookup"` // the stock alert, which has no offer, trigger or candidates

	Execution *event.ExecutionAlert `v:"execution" since:"feature.PlaceScores" rare:"true"` // in place of Stock

	// For a withdrawn `unsold_exit`, why its last tags were withdrawn: `sold` or `seen_again`. For `pos_offline`:
	// `pos_online`, `explained` or `replaced`. For master data: `corrected` or `replaced`.
	WithdrawalReason string `v:"withdrawal_reason" since:"feature.ExitEvidence" rare:"true"`

	MasterData *event.MasterDataAlert `v:"master_data" since:"feature.SharedGTINs" rare:"true"` // in place of Stock
}

func (a *Alert) isOpenAt(now state.Time) bool { return a.State == StateOpen && now <= a.Offer.Valid }

// States of an alert.
const (
	StateOpen         = "open"
	StateAcknowledged = "acknowledged"
	StateAnswered     = "answered" // its outcome is known
	StateWithdrawn    = "withdrawn"
)

// Candidate is an action that was considered, as explanations show it.
type Candidate struct {
	Rule    string            `v:"rule"`
	Action  string            `v:"action"`
	SKU     string            `v:"sku"`
	Score   event.ActionScore `v:"score"`   // the terms by which the action was ranked
	For     state.Decimal     `v:"for"`     // the rule's offers that had a response, weighted by age
	Against state.Decimal     `v:"against"` // the rule's offers that had no response, weighted by age
	Fate    string            `v:"fate"`    // `offered`, or why the action was not offered
}

// Level is one escalation of an alert.
type Level struct {
	ID   string          `v:"id"`   // decision id
	To   event.Addressee `v:"to"`   // who was notified
	Time state.Time      `v:"time"` // when the alert reached this level
}

// recordAnswer stops an alert's escalation and learns from its outcome. Only a purchase replaces an earlier outcome.
func (o *Operator) recordAnswer(c operators.Context, e *event.AlertAnswered) error {
	a, known := o.alerts.Get(c, e.Alert)
	hasModels := c.Level() >= feature.ResponseModels
	isCorrection := hasModels && e.Outcome == OutcomeBought && a.Outcome != OutcomeBought
	if !known || a.State == StateAnswered && !isCorrection || e.Outcome == "" && a.State != StateOpen {
		return nil
	}
	staff := e.Staff
	if a.State == StateAnswered {
		staff = cmp.Or(staff, a.Staff)
	}
	if a.State == StateOpen {
		o.escalateTimer.Clear(c, a.ID)
	}
	if a.State != StateWithdrawn {
		a.State, a.Staff = StateAcknowledged, staff
	}
	if e.Outcome != "" {
		a.State, a.Staff, a.Outcome = StateAnswered, staff, e.Outcome
		if hasModels {
			o.openFeedback().learnFromOutcome(c, a.ID, e.Outcome)
		} else {
			o.countLegacyOutcome(c, &a)
		}
	}
	o.alerts.Put(c, a.ID, &a)
	return nil
}

// escalateAlert sends an unanswered alert to the next superior while it is valid.
func (o *Operator) escalateAlert(c operators.Context, id string) error {
	a, known := o.alerts.Get(c, id)
	if !known || a.State != StateOpen || len(a.Levels) >= len(a.Escalation) || operators.Present(c) > a.Offer.Valid {
		return nil
	}
	notified := make([]event.Addressee, 0, len(a.Levels)+1)
	notified = append(notified, a.Offer.To)
	for _, l := range a.Levels {
		notified = append(notified, l.To)
	}
	to, found := o.findSuperior(c, notified)
	if !found {
		return nil
	}
	e := a.Offer
	e.To, e.Level, e.Alert = to, int64(len(a.Levels))+1, a.ID
	again := o.Offered.Emit(c, c.Key(), &e)
	o.RegisterAlert.Emit(c, again, &event.AlertRegistered{Alert: again, Customer: c.Key(), First: a.ID})
	a.Levels = append(slices.Clip(a.Levels), Level{ID: again, To: to, Time: operators.Present(c)})
	o.alerts.Put(c, id, &a)
	if n := len(a.Levels); n < len(a.Escalation) {
		o.escalateTimer.Set(c, id, operators.Present(c)+a.Escalation[n].After)
	}
	return nil
}

// ReasonResolved withdraws the alert of a resolved case. The other reasons for a withdrawal
// are [ReasonReassigned], [ReasonConsent], [ReasonOptedOut] and [OutcomeBought].
const ReasonResolved = "resolved"

// regroupingKinds are the triggers that can follow a merge or a split, which may change the consents.
var regroupingKinds = []string{"customer.regrouped", "customer.value", "identity.linked"}

func isRegrouping(c operators.Context, e *event.ActionTriggered) bool {
	return slices.Contains(regroupingKinds, e.Trigger.Kind) && isProfileOf(&e.Portrait, c.Key())
}

// endOutdatedOffers withdraws the offers that a trigger makes obsolete.
func (o *Operator) endOutdatedOffers(c operators.Context, e *event.ActionTriggered) {
	if o.alerts.Count(c)+o.reminders.Count(c)+o.relatedIDs.Count(c)+o.feedback.Count(c) == 0 {
		return
	}
	ended := event.OffersEnded{Causes: e.Causes}
	switch kind := e.Trigger.Kind; {
	case slices.Contains(purchaseKinds, kind):
		ended.Reason = OutcomeBought
		if c.Level() >= feature.ResponseModels {
			ended.Bought = e.Trigger.Time
		}
		for item := range e.Trigger.Goods {
			ended.SKUs = append(ended.SKUs, item.SKU)
		}
	case kind == "service.resolved":
		ended.Reason, ended.Case = ReasonResolved, e.Trigger.Case
	case kind == "consent.changed":
		ended.Reason, ended.Consents = ReasonConsent, e.Portrait.Consents
	case isRegrouping(c, e) && c.Level() >= feature.Subjects:
		ended.Reason, ended.Consents = ReasonConsent, e.Portrait.Consents
		if !slices.ContainsFunc(ended.Consents, func(x event.Consent) bool { return !x.Granted }) {
			o.withdrawAlerts(c, &ended) // a merge without a withdrawal takes no consent from the aliases
			return
		}
	default:
		return
	}
	o.endOffers(c, &ended)
}

// endAliasOffers handles the survivor's request to withdraw offers.
func (o *Operator) endAliasOffers(c operators.Context, e *event.OffersEnded) error {
	o.endOffers(c, e)
	if head, _ := o.heads.Get(c, ""); len(e.Names) > 0 && o.isIdleAlias(c, &head) {
		o.HandContacts.Emit(c, e.Names[len(e.Names)-1], &event.ContactsTransferred{Customer: c.Key(), Version: head.Version, Idle: true})
	}
	return nil
}

// endOffers withdraws obsolete offers here and at all aliases. e.Names lists the ids already
// visited: after splits and merges, aliases can form a cycle.
func (o *Operator) endOffers(c operators.Context, e *event.OffersEnded) {
	o.openFeedback().noteObjection(c, e)
	o.withdrawAlerts(c, e)
	o.dropOutdatedDeferrals(c, e)
	if len(e.SKUs) > 0 {
		o.stopAwaiting(c, func(r *event.Reminder) bool {
			return !isRecalledFromBefore(e, r.Trigger.Time) && openStyles(o).isAwaitingAny(c, r, e.SKUs)
		})
	}
	passed := *e
	passed.Names = append(slices.Clip(e.Names), c.Key())
	for _, customer := range o.relatedIDs.KeysWhere(c, func(x *RelatedID) bool { return x.Alias }) {
		if !slices.Contains(passed.Names, customer) {
			o.EndOffers.Emit(c, customer, &passed)
		}
	}
}

// withdrawAlerts withdraws the alerts that e makes obsolete. The same scan finds the offers that a purchase may answer.
func (o *Operator) withdrawAlerts(c operators.Context, e *event.OffersEnded) {
	var answerable []string
	open := o.alerts.KeysWhere(c, func(a *Alert) bool {
		if a.Time < e.Bought && (a.Purpose == event.PurposeMarketing || a.Offer.Facts.SKU != "") {
			answerable = append(answerable, a.ID)
		}
		return a.isOpenAt(c.LogTime())
	})
	// This comes first, because a withdrawn offer takes no purchase as its response.
	o.openFeedback().learnFromPurchase(c, answerable, e.Bought, func(f *Feedback) bool {
		isBought := func(sku string) bool { return o.isBoughtIn(c, sku, e.SKUs) }
		return slices.ContainsFunc(f.SKUs, isBought) || openStyles(o).isAnyStyleIn(c, f.Styles, e.SKUs)
	})
	for _, id := range open {
		reason := o.withdrawalReason(c, o.alerts.Stored(c, id), e)
		if reason != "" {
			o.withdrawAlert(c, id, reason, e.Causes)
		}
	}
}

func (o *Operator) withdrawAlert(c operators.Context, id, reason string, causes []string) {
	a, _ := o.alerts.Get(c, id)
	a.State = StateWithdrawn
	o.escalateTimer.Clear(c, id)
	o.alerts.Put(c, id, &a)
	o.openFeedback().learnFromWithdrawal(c, id, reason)
	o.Withdrawn.Emit(c, c.Key(), &event.ActionWithdrawn{Customer: c.Key(), Action: a.Offer.Action, Alert: id, Reason: reason, Causes: causes})
}

// withdrawalReason returns why e makes an alert obsolete, or "".
func (o *Operator) withdrawalReason(r operators.Reader, a *Alert, e *event.OffersEnded) (reason string) {
	about, marketing := a.Offer.Facts.SKU, a.Purpose == event.PurposeMarketing
	switch e.Reason {
	case ReasonResolved: // an alert that the resolution itself triggered stays
		if e.Case != "" && a.Offer.Facts.Case == e.Case && a.Trigger.Kind != "service.resolved" {
			return ReasonResolved
		}
	case OutcomeBought:
		if isRecalledFromBefore(e, max(a.Time, a.Trigger.Time)) {
			return ""
		}
		if marketing && (about == "" || o.isBoughtIn(r, about, e.SKUs) ||
			openStyles(o).isOfferedStyleIn(r, &a.Offer.Facts, e.SKUs)) {
			return OutcomeBought
		}
	case ReasonConsent:
		switch {
		case !marketing:
		case event.ConsentsAt(operators.LevelOf(r), e.Consents).OptedOut():
			return ReasonOptedOut
		case !event.ConsentsAt(operators.LevelOf(r), e.Consents).AllowsContact(&a.Offer.To,
			openStyles(o).findOfferedBrand(r, &a.Offer.Facts)):
			return ReasonConsent
		}
	}
	return ""
}

// isBoughtIn reports whether a purchase has an SKU, or another size of it.
func (o *Operator) isBoughtIn(r operators.Reader, sku string, bought []string) bool {
	return slices.Contains(bought, sku) || o.isOtherSizeOfAny(r, sku, bought)
}

// Review records that somebody was asked whether two customers are one person.
type Review struct {
	Asked state.Time `v:"asked"` // log time
}

const reviewsKept = 365 * state.Day

// publishWarning publishes an identity alert; one about two customers only once.
func (o *Operator) publishWarning(c operators.Context, e *event.IdentityAlert) error {
	if operators.IsImport(c) {
		return nil
	}
	if e.Other != "" && c.Level() >= feature.CustomerReviews {
		// A hash, because erasing the other customer does not reach this key.
		sum := sha256.Sum256([]byte(e.Customer + e.Other))
		row := hex.EncodeToString(sum[:8])
		if o.reviews.Stored(c, row) != nil {
			return nil
		}
		o.reviews.Set(c, row, Review{Asked: c.LogTime()})
	}
	id := o.Warning.Emit(c, c.Key(), e)
	o.RegisterAlert.Emit(c, id, &event.AlertRegistered{Alert: id, First: id})
	return nil
}
