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
	tx.sendRecipients(e.Identifiers, c.EventTime())
	tx.mayBeGuest = c.Level() >= feature.Guests
	tx.linkToAnchor(e.Identifiers, &event.LinkEvidence{Source: c.Cause().Source, ID: c.Cause().ID, Rule: tx.respellRule(e.Rule),
		Time: c.EventTime(), Authenticated: e.Authenticated})
	tx.repeatRecipients(e.Identifiers, c.EventTime(), e.Authenticated)
	expirer{tx}.reportRepeatedLink()
	if e.Timezone != "" && c.Level() >= feature.CustomerZones {
		reportTimezone(tx, e, isAdmitted)
	}
	return tx.finishCall()
}

// putHostFirst returns a link's identifiers with the smallest key first. That key will be their home. A new identifier
// becomes the guest of its first partner with a smaller key, and as the guest of any other it would have to move again.
func putHostFirst(ids []event.Identifier) []event.Identifier {
	host, smallest := 0, event.IdentifierKey(ids[0])
	for i := 1; i < len(ids); i++ {
		key := event.IdentifierKey(ids[i])
		if key < smallest {
			host, smallest = i, key
		}
	}
	if host == 0 {
		return ids
	}
	return slices.Concat(ids[host:host+1], ids[:host], ids[host+1:])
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
