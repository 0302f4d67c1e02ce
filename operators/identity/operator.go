package identity

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Operator is the stage of identifiers. Its key is an [event.IdentifierKey].
type Operator struct {
	Activity operators.In[event.ActivityRecorded] `name:"person.told" call:"recordActivity" shared:"true"`                   // to the first identifier
	Linked   operators.In[event.IdentityLinked]   `call:"linkIdentifiers" topic:"identities" key:"AnchorKey(e.Identifiers)"` // this and the next three: to the [Anchor]
	Split    operators.In[event.IdentitySplit]    `call:"splitIdentifiers" topic:"identities" key:"AnchorKey(e.Identifiers)"`
	Consent  operators.In[event.ConsentChanged]   `call:"recordConsent" topic:"identities" key:"AnchorKey(e.Identifiers)"`
	Erased   operators.In[event.SubjectErased]    `call:"eraseSubject" topic:"identities" key:"AnchorKey(e.Identifiers)"`

	Described operators.In[event.IdentityDescribed] `call:"recordDescription" topic:"identities" key:"AnchorKey(e.Identifiers)"`
	Traits    operators.In[event.TraitsChanged]     `call:"recordTraits" topic:"identities" key:"AnchorKey(e.Identifiers)" since:"feature.Traits"`
	Matched   operators.In[event.PairMatched]       `name:"pair.matched" call:"recordMatch"` // from a block
	Candidate operators.Out[event.CandidateUpdated] `name:"candidate.told"`                  // to a block, see [matching.Block]

	PairMessage    operators.In[event.PairUpdated]      `name:"pair.told" call:"handlePairMessage"`
	Routed         operators.In[event.MemberUpdated]    `name:"member.told" call:"routeMessage"` // from senders that do not know the home
	Placed         operators.In[event.MemberPlaced]     `name:"member.placed" call:"handlePlacement"`
	EraseRequested operators.In[event.IdentifierErased] `name:"identifier.erased" call:"eraseIdentifier" erases:"identifier"`

	Member  operators.Out[event.MemberUpdated]    `name:"member.told"`                           // to the home
	Seek    operators.Out[event.MemberUpdated]    `name:"member.sought"`                         // to other identifiers
	Pair    operators.Out[event.PairUpdated]      `name:"pair.told"`                             // to other identifiers
	Decline operators.Out[event.MemberPlaced]     `name:"member.placed"`                         // to a guest
	Erase   operators.Out[event.IdentifierErased] `name:"identifier.erased" erases:"identifier"` // to other identifiers
	Alert   operators.Out[event.IdentityAlert]    `name:"identity.alert"`

	ForgetBuyer operators.Out[event.BuyerForgotten] `name:"buyer.forgotten" erases:"buyer"` // to an order

	EraseContact operators.Out[event.ContactErased] `name:"contact.erased" since:"feature.Subjects" shared:"true"`

	VisitEvidence operators.Out[event.ActivityRecorded] `name:"visit.evidence" since:"feature.Subjects"`

	Absent operators.Out[AbsenceChanged] `name:"absence.changed" since:"feature.ErasedBuyers"` // to its own key

	// For the marks of imports.
	MarkKept         operators.In[event.MarkKept]    `name:"mark.kept" call:"listMark" since:"feature.ImportDetails"`
	LeaveOrderMark   operators.Out[event.MarkLeft]   `name:"order_mark.left" since:"feature.ImportDetails"`
	LeaveReceiptMark operators.Out[event.MarkLeft]   `name:"receipt_mark.left" since:"feature.ImportDetails"`
	marks            operators.Table[event.MarkKept] `name:"marks" rows:"maxMarks" erase:"by_handler"`
	marksSteps       operators.Steps                 `name:"marks" call:"continueErasingMarks" bound:"ordersPerStep" erasing:"true"`

	Requested operators.In[event.CustomerRequest] `name:"customer.requested" call:"routeRequest" since:"feature.Coupons" shared:"true"`
	Requests  Requests                            `opts:"part"`

	PassEarlier operators.Out[event.EarlierSalesChanged] `name:"earlier_sales.changed" since:"feature.CampaignReports" shared:"true"` // to its own paths

	Policies   operators.Broadcast[event.Policy]       `name:"policies"`
	StaffIndex operators.Broadcast[reference.StaffRef] `name:"owners"` // devices and cards of employees

	followTimer operators.Timer `name:"follow" call:"followMove"`
	reviewTimer operators.Timer `name:"review" call:"sendReviews"` // id: when it is due

	reassignTimer operators.Timer `name:"reassign" call:"reassignContact"` // id: the link's time and the contact
	splitTimer    operators.Timer `name:"split" call:"checkSplit"`         // id: the split's time

	// id: why it is excluded
	leaveSteps operators.Steps `name:"leave" call:"continueLeaving" bound:"ordersPerStep" stepped_since:"feature.SteppedScans" erasing:"id == Erased"`
	// id: the partner with which eraseLinks goes on
	unlinkSteps operators.Steps `name:"unlink" call:"continueUnlinking" bound:"partnersPerStep" stepped_since:"feature.SteppedScans" erasing:"true"`
	drainSteps  operators.Steps `name:"drain" call:"continueDraining" bound:"waitingPerStep" stepped_since:"feature.SteppedScans"`

	status   operators.Table[Status]              `name:"place" rows:"1" opts:"inline" erase:"remains"`
	partners operators.Table[Partner]             `name:"partners" rows:"MaxPartners" opts:"inline" erase:"by_handler"` // row: the other identifier's key
	waiting  operators.Table[event.MemberUpdated] `name:"waiting" rows:"maxWaiting" opts:"inline" erase:"by_handler"`   // row: number, 16 digits
	traces   operators.Table[Trace]               `name:"traces" rows:"maxWaiting" erase:"by_handler"`                  // row: a former home that still forwards

	descriptions operators.Table[Description] `name:"descriptions" rows:"1" erase:"by_handler"`
	orders       operators.Table[OrderRef]    `name:"orders" rows:"maxOrders" lifetime:"event.BuyerRetention" opts:"inline" erase:"by_handler"` // row: the order

	documents operators.Table[Document]   `name:"documents" rows:"maxDocuments" lifetime:"documentLifetime" erase:"by_handler"`
	released  operators.Table[event.Fact] `name:"released" rows:"maxWaiting" erase:"by_handler"` // row: number
	// id: the time of the erasure, the erased key and the next document
	documentSteps operators.Steps `name:"documents" call:"continueErasingDocuments" bound:"documentsPerStep" erasing:"true"`
	releaseSteps  operators.Steps `name:"release" call:"offerReleased" bound:"waitingPerStep"`

	// row: a hash of the sale's document and a number; the timer's id is that hash
	inquiries    operators.Table[event.CustomerRequest] `name:"inquiries" rows:"maxWaiting" erase:"by_handler"`
	inquiryTimer operators.Timer                        `name:"inquiry" call:"endInquiryWait"`

	sharedBy    operators.Table[SharedByBrand] `name:"shared_by" rows:"MaxPartners" erase:"by_handler"` // row: the brand
	withdrawals operators.Table[event.Consent] `name:"withdrawals" rows:"maxWithdrawals" erase:"by_handler"`
	// id: the withdrawal's row and the next partner
	withdrawSteps operators.Steps `name:"withdraw" call:"continueWithdrawing" bound:"partnersPerStep"`

	pendingErasures operators.Table[PendingErasure] `name:"pending_erasures" rows:"maxWaiting" erase:"by_handler"`
	decidedErasures operators.Table[DecidedErasure] `name:"decided_erasures" rows:"maxDecidedErasures" erase:"remains"`

	// For retention.
	Checked     operators.In[event.RetentionWalk] `name:"identifier.checked" call:"checkHomeless" since:"feature.Retention"`
	Expired     operators.In[Expiry]              `name:"identifier.expired" call:"expireIdentifier" since:"feature.Retention"`
	PairExpired operators.In[PairExpiry]          `name:"pair.expired" call:"expirePair" since:"feature.Retention"`
	ExpirePair  operators.Out[PairExpiry]         `name:"pair.expired" since:"feature.Retention"`
	PassExpiry  operators.Out[Expiry]             `name:"identifier.expired" since:"feature.Retention"` // to its own sessions
	expiries    operators.Table[ExpiryProgress]   `name:"expiries" rows:"1" erase:"by_handler"`
	expirySteps operators.Steps                   `name:"expire" call:"continueExpiry" bound:"ordersPerStep"`
	// id: as for documentSteps
	oldDocumentSteps operators.Steps `name:"old_documents" call:"continueExpiringDocuments" bound:"documentsPerStep"`

	placeQuery operators.Query[operators.NoQuestion, Status] `name:"place" call:"queryStatus"`
}

// MaxPartners bounds an identifier's links. Beyond it, as with a card that gets a new token
// for each payment, new partners are ignored.
//
// Limit (customers): Direct links per identifier.
// Beyond (forgets partners): Further links are ignored. Reaching the limit raises a `large` identity alert.
const MaxPartners = 1_000

// maxWaiting bounds the messages that wait during a move.
//
// Limit (customers): Events queued per identifier while it is being merged into a customer.
// Beyond (refusal): The event is rejected with `too_many_rows`, and a coupon claim as `busy`.
const maxWaiting = 8_000

// Bounds of the identifiers of one event.
const (
	maxIdentifiers = 64  // as many as a record may have
	maxBytes       = 120 // of type and pseudonym
)

// Status says where an identifier's home is, or why it has none.
type Status struct {
	Home      string     `v:"home"`                          // empty if nothing is stored yet
	Move      int64      `v:"move"`                          // number of the move that led there
	Following bool       `v:"following"`                     // messages wait until the home answers
	Waiting   int64      `v:"waiting"`                       // sequence number of the last waiting message
	Excluded  string     `v:"barred"`                        // [Shared], [Staff], [Erased] or empty
	Erased    state.Time `v:"erased"`                        // event time
	Erasures  int64      `v:"erasures"`                      // also counts becoming staff; each gives a new customer id
	Dropped   int64      `v:"dropped"`                       // events ignored because of an exclusion
	Asking    bool       `v:"asking" since:"feature.Guests"` // to be a guest; it is Following too

	Returned  state.Time `v:"returned" since:"feature.ErasedBuyers" rare:"true"`  // see [Absence]
	Announced bool       `v:"announced" since:"feature.ErasedBuyers" rare:"true"` // the other stages know of its absence
	Draining  bool       `v:"draining" since:"feature.SteppedScans" rare:"true"`  // it is not Following, but some messages still wait

	HasSeveralUsers bool `v:"several_users" since:"feature.Subjects" rare:"true"` // probably; see household.go

	HasDocuments bool   `v:"documents" since:"feature.Subjects" rare:"true"`  // see [Document]
	OnlyBrand    string `v:"only_brand" since:"feature.Subjects" rare:"true"` // set while no other sender has used it
	// The key of the former pseudonym by which a staff record names the identifier.
	StaffAlias string `v:"staff_alias" since:"feature.Subjects" rare:"true"`
	// True for a phone number that was first stored, or erased, after the upgrade that tells its extensions apart.
	SparesExtensions bool `v:"spares_extensions" since:"feature.Subjects" rare:"true"`
	// What an extension has inherited from its bare number: the time of an erasure, or withdrawals of consent.
	NumberErased          state.Time `v:"number_erased" since:"feature.Subjects" rare:"true"`
	HasNumbersWithdrawals bool       `v:"number_withdrawals" since:"feature.Subjects" rare:"true"`
}

// isQueuing reports whether a message to the home must wait.
func (p *Status) isQueuing() bool { return p.Following || p.Draining }

// Trace is a move whose forwarding a former home still keeps.
type Trace struct {
	Move int64 `v:"move"`
}

// Reasons for excluding an identifier.
const (
	Shared = event.NoCustomerShared
	Staff  = event.NoCustomerStaff
	Erased = event.NoCustomerErased
)

const rowStatus = "place"

// txn is the working state of one call at an identifier.
type txn struct {
	o          *Operator
	c          operators.Context
	status     Status
	before     Status
	guards     Guards
	err        error // undoes the call
	mayBeGuest bool

	policies operators.BroadcastVersion // of guards
	messages operators.Slab[event.MemberUpdated]
}

func (o *Operator) beginTxn(c operators.Context) *txn {
	p, _ := o.status.Get(c, rowStatus)
	tx := operators.Scratch[txn](c)
	if tx.o, tx.c, tx.status, tx.before, tx.err, tx.mayBeGuest = o, c, p, p, nil, false; tx.policies.Update(c) {
		tx.guards = Guards{policy.Identity(c, o.Policies).Identity}
	}
	switch staff := o.isStaff(c, p.StaffAlias); {
	case staff && p.Excluded == "":
		tx.excludeIdentifier(Staff)
	case !staff && p.Excluded == Staff: // no longer an employee
		tx.status.Excluded = ""
	}
	return tx
}

// finishCall stores a changed status and returns the call's error.
func (tx *txn) finishCall() error {
	if tx.status.Erased != 0 {
		tx.announceAbsence()
	}
	if tx.before.Home == "" && tx.status.Home != "" {
		numberTxn{tx}.noteNewMember()
	}
	if tx.status != tx.before {
		tx.o.status.Set(tx.c, rowStatus, tx.status)
	}
	return tx.err
}

func (o *Operator) queryStatus(r operators.Reader, _ *operators.NoQuestion) (*Status, error) {
	p, known := o.status.Get(r, rowStatus)
	switch staff := o.isStaff(r, p.StaffAlias); {
	case staff && p.Excluded == "":
		p.Excluded, known = Staff, true
	case !staff && p.Excluded == Staff:
		p.Excluded = ""
	}
	if !known {
		return nil, nil
	}
	return &p, nil
}

// CodeIdentifiers rejects an event with malformed identifiers, or too few or too many.
//
// Dead letter: The event has too few or too many customer identifiers, or an empty identifier.
// Remedy: Fix the sender.
const CodeIdentifiers = "identifiers_invalid"

// RuleTogether is the rule of identifiers that came with one event.
const RuleTogether = "together"

// recordActivity links a fact's identifiers and sends the fact to the home of its subject.
func (o *Operator) recordActivity(c operators.Context, e *event.ActivityRecorded) error {
	if err := validateIdentifiers(e.Identifiers, 1); err != nil {
		return o.refuseEvent(c, e.Identifiers, err)
	}
	tx := o.beginTxn(c)
	if e.IsVisitEvidence {
		visitorFinder{tx}.offerEvidence(e)
		return tx.finishCall()
	}
	sendSubjectRecipient(tx, e.Identifiers, e.Fact.Time)
	tx.linkCooccurring(e.Identifiers, e.Fact.Time, e.Fact.Source, e.Fact.ID)
	if e.KeptByOrder { // this call must not fail, or no erasure would reach the order
		tx.err = nil // a pair with too many rules is linked by those
	}
	if !tx.isOwnSubject(e.Identifiers) {
		tx.routeActivity(e)
		return tx.finishCall()
	}
	admitted := tx.admitEvent(e.Fact.Time, false)
	if e.KeptByOrder {
		tx.listOrder(e.Fact.Order, admitted)
	}
	switch {
	case !admitted:
	case e.KeptByOrder && tx.status.Following && o.waiting.Count(c) >= maxWaiting:
		o.Seek.Emit(c, c.Key(), &event.MemberUpdated{Fact: &e.Fact})
	default:
		m := tx.messages.New()
		m.Fact = &e.Fact
		tx.sendToHome(m)
	}
	return tx.finishCall()
}

// splitIdentifiers withdraws the links between every two of the identifiers.
func (o *Operator) splitIdentifiers(c operators.Context, e *event.IdentitySplit) error {
	if err := validateIdentifiers(e.Identifiers, 2); err != nil {
		return err
	}
	tx := o.beginTxn(c)
	kind := tx.classifySplit(e)
	// Links from before feature.Spellings have their rule as it was sent.
	for _, rule := range slices.Compact([]string{e.Rule, tx.respellRule(e.Rule)}) {
		ev := event.LinkEvidence{Source: c.Cause().Source, ID: c.Cause().ID, Rule: rule, Time: c.EventTime()}
		for i := range e.Identifiers {
			for j := range e.Identifiers[:i] {
				tx.routeEvidence(event.IdentifierKey(e.Identifiers[i]), event.IdentifierKey(e.Identifiers[j]), &ev, kind)
			}
		}
	}
	return tx.finishCall()
}

// classifySplit decides whether a split also keeps its identifiers apart. With a rule and more than two identifiers it
// undoes one event, which has not linked every two of them. [RuleTogether] is the exception: it is how separate events
// join strangers through a common identifier.
func (tx *txn) classifySplit(e *event.IdentitySplit) evidenceKind {
	if tx.c.Level() < feature.Subjects ||
		len(e.Identifiers) > 2 && e.Rule != "" && tx.respellRule(e.Rule) != RuleTogether {
		return evidenceSplit
	}
	if len(e.Identifiers) > maxKeptApart { // checkSplit reports those that stay together
		operators.CountForgotten(tx.c, "kept_apart", len(e.Identifiers))
		return evidenceSplit
	}
	return evidenceApart
}

// respellRule returns a link's rule as the policy spells it, so that the link gets its weight.
func (tx *txn) respellRule(sent string) string {
	rules := tx.guards.Rules
	if sent == "" || slices.ContainsFunc(rules, func(r event.LinkRule) bool { return r.Rule == sent }) {
		return sent
	}
	for _, r := range rules {
		if event.IsSameWord(tx.c.Level(), r.Rule, sent) {
			return r.Rule
		}
	}
	return sent
}

func validateIdentifiers(ids []event.Identifier, least int) error {
	if len(ids) < least || len(ids) > maxIdentifiers {
		return operators.Rejectf(CodeIdentifiers, "%d identifiers, want %d to %d", len(ids), least, maxIdentifiers)
	}
	for i := range ids {
		if ids[i].Type == "" || ids[i].Value == "" || len(ids[i].Type)+len(ids[i].Value) > maxBytes {
			return operators.Rejectf(CodeIdentifiers, "identifier %d: type or value is missing or too long", i)
		}
	}
	return nil
}

// linkCooccurring links the identifiers of one event. The link is authenticated if all are.
func (tx *txn) linkCooccurring(ids []event.Identifier, t state.Time, source, id string) {
	tx.sendRecipients(ids, t)
	if len(ids) < 2 {
		return
	}
	isAuthenticated := areAuthenticated(ids)
	tx.linkToAnchor(ids, &event.LinkEvidence{Source: source, ID: id, Rule: RuleTogether, Time: t, Authenticated: isAuthenticated})
	tx.repeatRecipients(ids, t, isAuthenticated)
}

// linkToAnchor links the strongest identifier with each of the others. If that is a phone number, an email address
// is linked with them too, because either of the two may turn out to be shared.
func (tx *txn) linkToAnchor(ids []event.Identifier, ev *event.LinkEvidence) {
	anchor := Anchor(ids)
	ev.Brand = findBrand(ids)
	if tx.mayBeGuest && len(ids) > 2 && tx.c.Level() >= feature.SmallestHost {
		ids = putHostFirst(ids)
	}
	tx.linkToWeaker(anchor, ids, ev)
	if len(ids) < 3 || anchor.Type != typePhone || tx.c.Level() < feature.Subjects {
		return
	}
	s := &tx.status
	if s.Excluded == Shared || s.Excluded == "" && !s.predatesReturn(ev.Time) || s.mayBeStranger(ev.Time) ||
		tx.defersTo(typeEmail, ev.Time) {
		if second := &StrongestFirst(ids)[1]; second.Type == typeEmail {
			tx.linkToWeaker(second, ids, ev)
		}
	}
}

func (tx *txn) linkToWeaker(centre *event.Identifier, ids []event.Identifier, ev *event.LinkEvidence) {
	for i := range ids {
		if other := &ids[i]; Compare(centre, other) < 0 {
			tx.routeEvidence(event.IdentifierKey(*centre), event.IdentifierKey(*other), ev, evidenceLink)
		}
	}
}

// admitEvent reports whether an event counts, and records it as dropped if not.
func (tx *txn) admitEvent(t state.Time, proof bool) bool {
	tx.liftErasure(t, proof)
	if tx.status.Excluded == "" && !tx.status.predatesReturn(t) {
		return true
	}
	tx.status.Dropped++
	return false
}

func (p *Status) predatesErasure(t state.Time) bool { return t != 0 && t <= p.Erased }
