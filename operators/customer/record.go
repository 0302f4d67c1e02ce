package customer

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// factRecorder adds what a person has done to the member that brought it.
type factRecorder struct {
	*call
	stays     *stayIndex
	histories *historyStore
	totals    *runningTotals
	converter *currencyConverter
	journeys  *journeyStore
	ledgers   *ledgerStore
	brands    *brandKeeper
	reporter  *reporter
	valuer    *valuer
	surveys   *surveyRequester
	publisher *publisher
	afterFact *factPublisher
	agents    *agentTracker
	sightings *sightingRecorder

	locations operators.Broadcast[event.Location]
	staff     operators.Broadcast[event.Staff]

	days policy.Calendar
}

// recordFact adds a fact to its member, and publishes what follows from it. Most facts leave the
// member's own row as it is, which is then not stored.
func (fr *factRecorder) recordFact(key string, m Member, f *event.Fact, route *event.SubjectRoute) {
	stay, items, imported := m.Whereabouts, m.TimelineRows, f.IsImported(fr.c)
	if imported {
		fr.valuer.rewindTier(m.Customer, f)
	}
	if imported && profile.IsPurchaseOrRefund(f) {
		fr.surveys.requestSurvey() // the past has changed
	}
	if fr.policies.keepsBrands {
		fr.roster.ensureMember(key, &m) // the review of a brand asks for its customer
		fr.brands.AddFact(key, m.OwnID, f)
	}
	fr.addFact(key, &m, f)
	m.Whereabouts.noteAgent(fr.c, f)
	if fr.policies.credit.Enabled && !imported {
		fr.journeys.recordTouches(key, &m, f)
	}
	if len(fr.policies.holdOuts) > 0 {
		fr.ledgers.recordPurchase(key, f, fr.policies.holdOuts)
	}
	m.Whereabouts.applyFact(f)
	if f.Staff != "" && fr.isServedInStore(f) {
		keepNewest(&m.Whereabouts.Staff, &m.Whereabouts.Served, f.Staff, f.Time)
	}
	if fr.large != nil {
		fr.stays.indexStay(m.Customer, key, stay, m.Whereabouts)
	}
	if m.Whereabouts != stay || m.TimelineRows != items || m.precededBy(f.Time) || m.IsFirstIndirect || m.LacksRetailerEvent {
		if route == nil && f.Source == event.SourceAllocation && fr.c.Level() >= feature.Subjects {
			route = &event.SubjectRoute{Kind: event.RouteFollowUp} // its order may have been passed to this member
		}
		fr.sightings.markSeen(key, m, f.Time, f, route)
	}
	if route != nil && route.IsRepeat { // it has had its actions and counts
		fr.afterFact.reactToFact(key, &event.Fact{Kind: kindRegrouped, Time: fr.c.EventTime()})
		return
	}
	if fr.policies.routing && !imported {
		fr.agents.reportLedSale(key, f)
	}
	fr.afterFact.reactToFact(key, f)
}

// isServedInStore reports whether a fact's employee is the one to look after the customer for the rest of their visit.
func (fr *factRecorder) isServedInStore(f *event.Fact) bool {
	if fr.c.Level() < feature.ServingStaff {
		return f.Kind != event.FactAgentDedicated
	}
	return reference.IsServedInPerson(fr.c, fr.staff, fr.locations, f)
}

// addFact adds a fact to its member's history, and in a large home to its customer's total. It may change m,
// which it does not store.
func (fr *factRecorder) addFact(key string, m *Member, f *event.Fact) {
	counted := fr.converter.convertFact(key, f)
	countLargeAmounts(fr.c, counted)
	fr.histories.storeFact(key, m, f, counted)
	if fr.large != nil {
		var one profile.PartialProfile
		one.AddFact(counted, fr.policies.value)
		fr.totals.addToTotal(m.Customer, &one)
	}
}

// recordAnonymousOrder stores an order that came with a payment token only, under the day on which its location
// has counted it, so that a correction goes there.
func (fr *factRecorder) recordAnonymousOrder(key string, m Member, f *event.Fact) {
	if f.Location == "" {
		return
	}
	if day := fr.days.DayOfOrders(fr.c, fr.policies.table, fr.locations, f.Location, f.Time); day != f.Time {
		f = new(*f)
		f.Ordered = day
	}
	fr.addFact(key, &m, f)
	if m.Identified {
		var one profile.PartialProfile
		one.AddFact(f, fr.policies.value)
		fr.reporter.emitIdentifiedOrders(&one, false)
	}
}

// recordRates counts a member's amounts whose exchange rates have come.
func (fr *factRecorder) recordRates(key string, m *Member) {
	converted := fr.converter.convertWaiting(key, m)
	if converted {
		fr.publisher.publishCustomer(fr.roster.customerID(m.Customer), false, nil)
	}
}

// sightingRecorder keeps when each member was first seen, on which the founder and so the id of a customer depends.
type sightingRecorder struct {
	*call
	partitioner *partitioner
	updater     *indexUpdater
}

// markSeen stores a member that was seen at t. An earlier first sighting can change the
// customer's founder, and the retailer's first event can undo a brand's merge. f is nil for a consent or traits.
func (sr *sightingRecorder) markSeen(key string, m Member, t state.Time, f *event.Fact, route *event.SubjectRoute) {
	before, isNewToRetailer := m, false
	if !m.isUsedByRetailer() && sr.c.Level() >= feature.Subjects && identity.IsEmailOrPhone(key) {
		isNewToRetailer = identity.IsRetailerEvent(f, route)
		m.LacksRetailerEvent = !isNewToRetailer
	}
	m.noteSighting(t, route)
	older := m.firstSighting() != before.firstSighting() || route == nil && before.precededBy(t)
	sr.roster.members.Set(sr.c, key, m)
	switch {
	case sr.large != nil && isNewToRetailer && sr.large.Irregular:
		sr.large.Dirty = true
	case sr.large != nil && older:
		sr.updater.indexSighting(&resident{key: key, Member: before}, t)
	case sr.large != nil:
	case older && sr.roster.members.Count(sr.c) > 1, isNewToRetailer && sr.hasBrandLink():
		sr.partitioner.partitionHome(nil)
	}
}

func (sr *sightingRecorder) hasBrandLink() (isFound bool) {
	sr.roster.links.Scan(sr.c, "", func(_ string, l *Link) bool {
		isFound = l.Evidence.Brand != ""
		return !isFound
	})
	return isFound
}

// factPublisher has a customer published after a fact of theirs. In a large home that may be a later step.
type factPublisher struct {
	*call
	backlog   *backlog
	publisher *publisher
	passes    *passPlanner
}

// reactToFact publishes what follows from a fact. A pass that is due runs first, because it
// can change who the customer is.
func (fp *factPublisher) reactToFact(key string, f *event.Fact) {
	if l := fp.large; l != nil && l.Dirty && fp.c.LogTime() >= l.Earliest {
		fp.passes.planPass("", nil)
		fp.backlog.planTask(Task{Kind: taskReact, Key: key, Fact: f})
	} else if m := fp.roster.members.Stored(fp.c, key); m != nil {
		fp.publisher.publishCustomer(fp.roster.customerID(m.Customer), false, f, f.FirstID())
	}
}
