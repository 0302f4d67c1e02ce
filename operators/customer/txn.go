package customer

import (
	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// txn is the working state of one call at a home. It may write that home's rows and timers,
// and emit messages. The stage reuses one txn for all its calls.
type txn struct {
	view
	c             operators.Context
	guards        *identity.Guards // set by loadGuards
	excluded      *Member          // a member just removed as shared or staff
	policyVersion int64            // of the guards
	meter         *meter           // large homes only
	plan          []Task           // large homes only: runs before the stored tasks

	policies   operators.BroadcastVersion // of rules
	published  publishedPolicies
	routing    bool // the service policy is on
	credit     credit.Customer
	segments   segmentRules
	days       countingDays
	regrouping regrouping // reused by newRegrouping

	// Buffers, valid until the next customer is read.
	memberBuf []resident
	valuation Inactivity
}

func (o *Operator) beginTxn(c operators.Context) *txn {
	tx := operators.Scratch[txn](c)
	if tx.policies.Update(c) {
		tx.traitPolicy = policy.Traits(c, o.Policies).Traits
		if p := policy.Value(c, o.Policies); !tx.rules.BuiltFrom(p) {
			tx.rules = NewValueRules(p)
		}
		tx.routing = policy.Service(c, o.Policies).Service.Enabled
		tx.credit.Policy = policy.Credit(c, o.Policies).Credit
		tx.segments.setPolicy(policy.Segments(c, o.Policies))
	}
	if tx.workspace == nil {
		tx.workspace = new(workspace)
	}
	tx.o, tx.r, tx.c, tx.large = o, c, c, nil
	tx.guards, tx.excluded, tx.policyVersion, tx.meter, tx.plan = nil, nil, 0, nil, nil
	tx.openLarge()
	return tx
}

func (o *Operator) handleMessage(c operators.Context, e *event.MemberUpdated) error {
	tx, number := o.beginTxn(c), max(0, -e.Hops)
	if number != 0 { // it comes from the inbox
		released := *e
		released.Hops, e = 0, &released
	}
	if e.Guest != nil {
		if e = tx.answerGuest(e); e == nil {
			tx.finishCall()
			return nil
		}
	}
	if tx.large == nil {
		tx.dispatchMessage(e)
		return nil
	}
	tx.dispatchOrQueue(e, number)
	tx.finishCall()
	return nil
}

// dispatchMessage applies a message to its member, or forwards it if the member has moved.
func (tx *txn) dispatchMessage(e *event.MemberUpdated) {
	o, c := tx.o, tx.c
	m, here := o.members.Get(c, e.Identifier)
	switch {
	case e.Cleared != 0:
		tx.deleteForwardings(e.Identifier, e.Cleared)
		return
	case !here && e.Name != "":
		m = Member{OwnID: e.Name, Customer: e.Name, Moves: e.Move}
		if tx.large != nil || e.Fact == nil || e.Fact.Kind == event.FactUnnamed || e.Fact.Kind == kindRatesDue { // any other fact stores it
			o.members.Set(c, e.Identifier, m)
		}
		if tx.large != nil {
			tx.large.Dirty = true
			tx.indexMember(e.Identifier)
		}
	case !here, e.Move != m.Moves && e.Move != event.Wherever:
		if !planted.Is("customer: nothing passed on to a new home") {
			tx.forwardInOrder(e)
		}
		return
	}
	switch {
	case e.Follow:
		o.Placed.Emit(c, e.Identifier, &event.MemberPlaced{Home: c.Key(), Move: m.Moves})
	case e.Leave != "":
		tx.excludeMember(e.Identifier, m, e)
	case e.Request != nil:
		tx.deliverRequest(e.Identifier, &m, e.Request)
	case m.Erased:
	case e.Fact != nil && e.Fact.Kind == event.FactUnnamed:
		tx.recordAnonymousOrder(e.Identifier, m, e.Fact)
	case e.Fact != nil && e.Fact.Kind == kindRatesDue:
		tx.convertWaiting(e.Identifier, &m)
	case e.Fact != nil:
		tx.recordFact(e.Identifier, m, e.Fact)
	case e.Consent != nil:
		tx.recordConsent(e.Identifier, m, e.Consent)
	case len(e.Traits) > 0:
		tx.recordTraits(e.Identifier, m, e.Traits)
	case e.Link != nil:
		tx.updateLink(e.Identifier, e.Link)
	case e.Meeting != nil:
		tx.handleInvitation(e.Identifier, e.Meeting)
	case e.Likeness != nil:
		tx.reportLikeness(tx.customerID(m.Customer), e.Likeness)
	}
}

func (tx *txn) recordFact(key string, m Member, f *event.Fact) {
	stay, items, imported := m.Whereabouts, m.TimelineRows, f.IsImported(tx.c)
	if imported {
		tx.rewindTier(m.Customer, f)
	}
	tx.addFact(key, &m, f)
	tx.noteAgent(&m.Whereabouts, f)
	if tx.credit.Policy.Enabled && !imported {
		tx.recordTouches(key, &m, f)
	}
	if m.Whereabouts.applyFact(f); tx.large != nil {
		tx.indexStay(m.Customer, key, stay, m.Whereabouts)
	}
	if m.Whereabouts != stay || m.TimelineRows != items || m.precededBy(f.Time) {
		tx.markSeen(key, m, f.Time)
	}
	if tx.routing && !imported {
		tx.reportLedSale(key, f)
	}
	tx.reactToFact(key, f)
}

// precededBy reports whether t is before the member was first seen.
func (m *Member) precededBy(t state.Time) bool { return m.FirstSeen == 0 || t < m.FirstSeen }

// reactToFact publishes what follows from a fact. A pass that is due runs first, because it
// can change who the customer is.
func (tx *txn) reactToFact(key string, f *event.Fact) {
	if l := tx.large; l != nil && l.Dirty && tx.c.LogTime() >= l.Earliest {
		tx.planPass("", nil)
		tx.submitTask(Task{Kind: taskReact, Key: key, Fact: f})
	} else if m := tx.o.members.Stored(tx.c, key); m != nil {
		tx.publishCustomer(tx.customerID(m.Customer), false, f, f.FirstID())
	}
}

// markSeen stores a member that was seen at t. An earlier first sighting can change the
// customer's founder.
func (tx *txn) markSeen(key string, m Member, t state.Time) {
	before := m
	older := m.precededBy(t)
	if older {
		m.FirstSeen = t
	}
	tx.o.members.Set(tx.c, key, m)
	if older && tx.large != nil {
		tx.indexSighting(&resident{key: key, Member: before}, t)
	} else if older && tx.o.members.Count(tx.c) > 1 {
		tx.partitionHome(nil)
	}
}
