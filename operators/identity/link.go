package identity

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
)

func (o *Operator) linkIdentifiers(c operators.Context, e *event.IdentityLinked) error {
	if err := validateIdentifiers(e.Identifiers, 2); err != nil {
		return err
	}
	if isRespelling(c, e) {
		o.askFormerPseudonym(c, e)
		return nil
	}
	tx := o.beginTxn(c)
	isAdmitted := tx.admitEvent(c.EventTime(), e.Authenticated)
	tx.mayBeGuest = c.Level() >= feature.Guests
	tx.linkToAnchor(e.Identifiers, &event.LinkEvidence{Source: c.Cause().Source, ID: c.Cause().ID, Rule: tx.respellRule(e.Rule),
		Time: c.EventTime(), Authenticated: e.Authenticated})
	expirer{tx}.reportRepeatedLink()
	if e.Timezone != "" && c.Level() >= feature.CustomerZones {
		reportTimezone(tx, e, isAdmitted)
	}
	return tx.finishCall()
}

// reportTimezone sends a link's time zone to the subject that a click with the same identifiers would have. isAdmitted
// is false if this identifier ignores the link.
func reportTimezone(tx *txn, e *event.IdentityLinked, isAdmitted bool) {
	zone := reference.FindReportedZone(e.Timezone) // an event that a Go program sends has met no decoder
	if zone == "" {
		return
	}
	cause := tx.c.Cause()
	activity := &event.ActivityRecorded{
		Identifiers: slices.Compact(slices.Clone(StrongestFirst(e.Identifiers))),
		Fact: event.Fact{Kind: event.FactTimezoneReported, Time: tx.c.EventTime(), Source: cause.Source, ID: cause.ID,
			Timezone: zone},
	}
	switch {
	case !tx.isOwnSubject(activity.Identifiers):
		tx.routeActivity(activity)
	case isAdmitted:
		tx.sendToHome(&event.MemberUpdated{Fact: &activity.Fact})
	}
}
