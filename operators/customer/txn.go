package customer

import (
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// txn is the working state of one call at a home. It may write that home's rows and timers, and emit
// messages. The stage reuses one txn for all its calls.
//
// A txn finds or creates the member that a message is for, and passes the message to a part. Every part has one
// job, and holds the [call] and the tables, ports and other parts that it uses, never the txn.
// A part uses only those that are listed before it, here or in [view].
type txn struct {
	view
	operator *Operator // for which the parts were assembled

	// The rows of members.
	converter currencyConverter
	journeys  journeyStore
	brands    brandKeeper
	data      memberData

	// Valuing and publishing customers.
	reporter  reporter
	segments  segmentFollower
	listings  stateReporter
	valuer    valuer
	surveys   surveyRequester
	publisher publisher

	// Who lives here, and who is one customer.
	linkIndex   linkIndex
	inviter     inviter
	expirer     expirer
	mover       mover
	announcer   announcer
	regrouper   regrouper
	guard       consentGuard
	partitioner partitioner
	eraser      eraser

	// The index and the steps of a large home.
	indexer   indexer
	passes    passPlanner
	afterFact factPublisher
	runner    taskRunner
	updater   indexUpdater
	inbox     inbox
	scheduler scheduler

	// What messages bring.
	agents      agentTracker
	requests    requestRouter
	linker      linker
	sightings   sightingRecorder
	facts       factRecorder
	preferences preferenceRecorder
	retention   retentionChecker
}

// beginTxn begins a call. If the home is large, a call that plans tasks or changes [Large] must end with finishCall.
func (o *Operator) beginTxn(c operators.Context) *txn {
	tx := o.bindTxn(c)
	tx.scheduler.openLarge()
	return tx
}

// bindTxn points the stage's txn at a call, and resets all that lasts for only one. The home still counts as small.
func (o *Operator) bindTxn(c operators.Context) *txn {
	tx := operators.Scratch[txn](c)
	if tx.operator != o {
		tx.assemble(o)
	}
	changed := tx.policies.version.Update(c)
	if changed {
		tx.policies.reload(c)
	}
	tx.policies.value.SetLevel(c.Level())
	tx.r, tx.c, tx.large, tx.meter = c, c, nil, nil
	tx.policies.guards, tx.policies.identityVersion = nil, 0
	tx.roster.excluded, tx.backlog.plan = nil, nil
	return tx
}

func (o *Operator) handleMessage(c operators.Context, e *event.MemberUpdated) error {
	tx := o.beginTxn(c)
	e, number := splitTicketNumber(e)
	if e.Guest != nil {
		e = tx.linker.answerGuest(e)
		if e == nil {
			tx.scheduler.finishCall()
			return nil
		}
	}
	if mayRemoveMembers(e, c.Key()) {
		tx.scheduler.openLargeForPurchases()
	}
	if tx.large == nil {
		tx.dispatchMessage(e)
		return nil
	}
	tx.dispatchOrQueue(e, number)
	tx.scheduler.finishCall()
	return nil
}

// dispatchOrQueue handles a message of a large home now if it is its turn, and a step leaves no work before it.
func (tx *txn) dispatchOrQueue(e *event.MemberUpdated, number int64) {
	t := tx.inbox.issueTicket(e, number)
	tx.scheduler.runStep()
	if t.inTurn && !tx.backlog.isBusy() {
		tx.dispatchMessage(e)
	} else {
		tx.inbox.queueMessage(e, t)
	}
}

// dispatchMessage applies a message to its member, or forwards it if the member has moved.
func (tx *txn) dispatchMessage(e *event.MemberUpdated) {
	m, here := tx.roster.members.Get(tx.c, e.Identifier)
	switch {
	case e.Cleared != 0:
		tx.forwarder.deleteForwardings(e.Identifier, e.Cleared)
		return
	case !here && e.Name != "":
		m = Member{OwnID: e.Name, Customer: e.Name, Moves: e.Move}
		if tx.large != nil || e.Fact == nil || e.Fact.Kind == event.FactUnnamed || e.Fact.Kind == kindRatesDue { // any other fact stores it
			tx.roster.members.Set(tx.c, e.Identifier, m)
		}
		if tx.large != nil {
			tx.large.Dirty = true
			tx.indexer.indexMember(e.Identifier)
		}
	case !here, e.Move != m.Moves && e.Move != event.Wherever:
		if !planted.Is("customer: nothing passed on to a new home") {
			tx.forwarder.forwardInOrder(e)
		}
		return
	}
	if tx.policies.shortestRetention != 0 {
		tx.retention.noteMessage(e, &m)
	}
	switch {
	case e.Follow && e.Retention != nil && e.Retention.IsLeaving:
		tx.expirer.answerLeaving(e.Identifier, &m, e.Retention.Moves)
	case e.Follow:
		tx.operator.Placed.Emit(tx.c, e.Identifier, &event.MemberPlaced{Home: tx.c.Key(), Move: m.Moves})
	case e.Leave != "":
		tx.eraser.excludeMember(e.Identifier, m, e)
	case e.Request != nil:
		tx.requests.deliverRequest(e.Identifier, &m, e.Request)
	case e.Survey != nil:
		tx.eraser.answerSurvey(e.Identifier, &m, e.Survey)
	case m.Erased:
	case e.Recipient != nil:
		tx.publisher.recordRecipient(e.Identifier, &m, e.Recipient.Sealed)
	case e.WantsState:
		tx.listings.repeatState(&m)
	case e.Route != nil && e.Route.Kind == event.RouteEmpty:
		tx.eraser.emptyMember(e.Identifier, m)
	case e.Route != nil && e.Route.Kind == identity.RouteBequest:
		tx.guard.passToExtension(e.Identifier, e.Route.Others[0])
	case e.Route != nil && e.Route.Kind == identity.RouteSplitCheck:
		tx.announcer.checkSplit(e.Identifier, &m, e.Route.Others)
	case e.Fact != nil && e.Fact.Kind == event.FactUnnamed:
		tx.facts.recordAnonymousOrder(e.Identifier, m, e.Fact)
	case e.Fact != nil && e.Fact.Kind == kindRatesDue:
		tx.facts.recordRates(e.Identifier, &m)
	case e.Fact != nil:
		tx.facts.recordFact(e.Identifier, m, e.Fact, e.Route)
	case e.Consent != nil, len(e.Traits) > 0:
		tx.preferences.recordPreference(m, e)
	case e.Link != nil && e.Erased != 0:
		tx.linker.handleErasedGuest(e)
	case e.Link != nil:
		tx.linker.updateLink(e.Identifier, e.Link)
	case e.Retention != nil:
		tx.retention.noteLinked(e.Identifier, m, e.Retention.Linked)
	case e.Meeting != nil:
		tx.linker.handleInvitation(e.Identifier, e.Meeting)
	case e.Likeness != nil:
		tx.announcer.reportLikeness(tx.roster.customerID(m.Customer), e.Likeness)
	}
}
