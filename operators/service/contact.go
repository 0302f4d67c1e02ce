package service

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Contacts follows a contact from its first event to its end. Its key is the contact's name: its case, or
// else the id of its event. All records about a contact come from here, so they are numbered in order.
type Contacts struct {
	Opened   operators.In[event.ContactOpened]   `name:"contact.opened" call:"openContact" since:"feature.ServiceRouting"`
	Answered operators.In[event.CustomerRequest] `name:"inquiry.answered" call:"recordAnswer" since:"feature.ServiceRouting"`
	Routed   operators.In[Routed]                `name:"contact.routed" call:"recordRoute" since:"feature.ServiceRouting"`
	Resolved operators.In[event.ServiceResolved] `name:"contact.resolved" call:"resolveContact" since:"feature.ServiceRouting"`
	Erased   operators.In[event.ContactErased]   `name:"contact.erased" call:"eraseContacts" since:"feature.ServiceRouting"`
	Rated    operators.In[event.FeedbackGiven]   `name:"contact.rated" call:"rateContact" since:"feature.ServiceReports"`

	Request operators.Out[event.CustomerRequest] `name:"customer.requested"`                           // to an identifier
	Route   operators.Out[RouteRequested]        `name:"route.requested"`                              // to the desk
	Release operators.Out[Released]              `name:"contact.released"`                             // to the desk
	Count   operators.Out[Counted]               `name:"stint.counted" since:"feature.ServiceReports"` // to the agent's sums

	Assigned operators.Out[event.ContactAssigned] `name:"contact.assigned" topic:"service"`
	Queued   operators.Out[event.ContactQueued]   `name:"contact.queued" topic:"service"`
	Ended    operators.Out[event.ContactEnded]    `name:"contact.ended" topic:"service"`

	Policies  operators.Broadcast[event.Policy]   `name:"policies"`
	Locations operators.Broadcast[event.Location] `name:"locations"`

	contacts operators.Table[Contact] `name:"contacts" rows:"maxSources" lifetime:"caseMemory" opts:"inline" erase:"by_handler"` // row: see [contactRow]
	dueTimer operators.Timer          `name:"due" call:"handleDeadline"`                                                         // id: the row

	eraseSteps operators.Steps `name:"erased" call:"endErasedContact" stepped_since:"feature.SteppedScans"` // id: the row

	caseQuery    operators.Query[operators.NoQuestion, CaseParties] `name:"case" call:"queryCase"`
	contactQuery operators.Query[operators.NoQuestion, Namesakes]   `name:"contact" call:"queryContact"`
}

const (
	// caseMemory is for how long a case is known to be open, and to have had an agent.
	caseMemory = 31 * state.Day
	// maxSources bounds the sources whose contacts have the same event id at one time.
	//
	// Limit (customers): Event sources that concurrently use the same event id for service contacts without a case.
	// Beyond (refusal): The contact is rejected with `too_many_rows`.
	maxSources = 64
	// maxInquiries is how many of an event's identifiers are asked. They may be linked only by this event,
	// so the strongest need not know what the others do.
	//
	// Limit (customers): Customer identifiers per service contact used to find the customer's previous or dedicated
	// agent.
	// Beyond (forgets contact_identifiers): Only the strongest identifiers, and identifiers already linked to them, are
	// used. See docs/reference/topics/identifiers.md#the-strongest-identifier.
	maxInquiries = 4
	// inquiryTimeout ends the wait for a home. The contact is then routed with what is known.
	inquiryTimeout = state.Minute
)

// Contact is what is kept under a contact's name. Without Live it names no person.
type Contact struct {
	Live      *LiveContact     `v:"live"`
	Round     int64            `v:"round"`
	Inquiry   int64            `v:"inquiry"` // number of the latest
	Open      bool             `v:"open"`    // an earlier round has ended unresolved
	Resolved  state.Time       `v:"resolved"`
	LastAgent event.AgentSince `v:"last_agent"`

	LastHeard state.Time `v:"last_heard" since:"feature.CaseLapse" rare:"true"` // in the round that has left it open

	Stint      *Stint `v:"stint" since:"feature.ServiceReports" rare:"true"`       // the latest, as it is counted
	ResolvedBy string `v:"resolved_by" since:"feature.ServiceReports" rare:"true"` // whom the latest resolution names
}

// LiveContact is a contact that has not ended.
type LiveContact struct {
	Fact       event.Fact      `v:"fact"` // of its latest event
	Skill      string          `v:"skill"`
	Identifier string          `v:"identifier"` // key of the strongest, unless it stands for nobody
	Heard      state.Time      `v:"heard"`      // event time of its newest event
	Until      state.Time      `v:"until"`
	Agents     event.OwnAgents `v:"agents"`
	NoRobot    string          `v:"no_robot"`

	// Customer is kept only until the desk has answered. By the time a waiting contact gets an agent,
	// the id may be another person's, or erased.
	Customer string  `v:"customer"`
	Pending  int64   `v:"pending"`  // answers that the latest inquiry lacks
	Deferred *Routed `v:"deferred"` // a decision that waits for those answers
	Changed  bool    `v:"changed"`  // the desk has not heard of the latest event

	// As last published.
	Turn   int64  `v:"turn"`
	Reason string `v:"reason"`
	Agent  string `v:"agent"`

	Began state.Time `v:"began" since:"feature.ServiceReports" rare:"true"` // event time of its first event; 0 if it is not counted

	IsTransferred bool `v:"is_transferred" since:"feature.ContactTransfers" rare:"true"`
}

const sourcePrefix = "source/"

// contactRow is empty for a case. Otherwise it is the source, because ids are unique only within one.
func contactRow(f *event.Fact) string {
	if f.Case != "" {
		return ""
	}
	return sourcePrefix + f.Source
}

// openContact begins a contact, or adds a further event to the one that its case has.
func (o *Contacts) openContact(c operators.Context, e *event.ContactOpened) error {
	tx := o.beginTxn(c, contactRow(&e.Fact))
	until := min(e.Fact.Time, c.LogTime()) + policy.Service(c, o.Policies).Service.Timeout
	overtaken := tx.isResolvedSince(e.Fact.Time)
	switch {
	case overtaken && tx.Round > 0, tx.Live != nil && until <= c.LogTime(): // it belongs to a round that is over
		return nil
	case tx.Live == nil:
		tx.beginRound()
		tx.beginCounting(e.Fact.Time)
	}
	tx.addEvent(e, until)
	switch {
	case overtaken:
		tx.endContact(EndResolved, "it was resolved before it could be routed")
		k, _ := o.contacts.Get(c, "")
		tx.resolveStint(k.ResolvedBy, k.Resolved)
	case until <= c.LogTime():
		tx.endContact(EndLate, "its time was over when the event arrived")
	default:
		operators.CountForgotten(c, "contact_identifiers", len(e.Identifiers)-maxInquiries)
		tx.askHomes(e.Identifiers[min(1, len(e.Identifiers)):min(maxInquiries, len(e.Identifiers))])
	}
	tx.storeContact()
	return nil
}

// recordAnswer takes what a home knows of the customer.
func (o *Contacts) recordAnswer(c operators.Context, e *event.CustomerRequest) error {
	tx, answer := o.beginTxn(c, e.Inquiry.Row), e.Inquiry
	l := tx.Live
	if l == nil || l.Pending == 0 || answer.Number != tx.Inquiry {
		return nil
	}
	if e.NoCustomer == event.NoCustomerErased && !l.Changed { // it had a customer, and this answer has overtaken their erasure
		if !o.eraseSteps.IsStepped(c) {
			tx.eraseContact()
		} else { // its agent may get the same person's next contact, and so on through the whole queue
			o.eraseSteps.Start(c, tx.row)
		}
		return nil
	}
	if answer.Strongest {
		if l.Customer = e.Customer; e.Customer == "" {
			l.Identifier = ""
		}
	}
	if l.Agents = l.Agents.Merge(answer.Agents); answer.OtherCase {
		l.NoRobot = cmp.Or(l.NoRobot, "another case is open")
	}
	if l.Pending--; l.Pending == 0 {
		tx.finishInquiry()
	}
	tx.storeContact()
	return nil
}

// recordRoute takes the desk's decision.
func (o *Contacts) recordRoute(c operators.Context, e *Routed) error {
	tx := o.beginTxn(c, e.Ref.Row)
	l := tx.Live
	if l == nil || tx.Round != e.Ref.Round {
		// Its release is on the way, unless a recovery has lost it. A second one does no harm.
		o.Release.Emit(c, event.DeskKey, &Released{Ref: e.Ref})
		return nil
	}
	if e.IsTransfer { // at once, since a later decision may replace this one before it is published
		tx.noteTransfer(e)
	}
	switch {
	case e.Reason == reasonAgentLeft:
		if !l.Changed { // otherwise a request follows as soon as the homes have answered
			tx.requestRoute()
		}
		return nil
	case l.Deferred != nil && e.Turn <= l.Deferred.Turn:
		return nil
	case e.Turn > l.Turn && l.Identifier != "" && l.Customer == "":
		if l.Deferred = e; l.Pending == 0 {
			tx.askHomes(nil)
		}
	default:
		l.Deferred = nil
		tx.publishRoute(e)
	}
	tx.storeContact()
	return nil
}

// resolveContact ends the contact that a resolution names, and remembers it for one that is still on its way.
// If the customer has written again since, the contact goes on.
func (o *Contacts) resolveContact(c operators.Context, e *event.ServiceResolved) error {
	row := ""
	if live := o.contacts.KeysWhere(c, func(k *Contact) bool { return k.Live != nil }); len(live) > 0 {
		own := contactRow(&event.Fact{Source: c.Cause().Source})
		if row = live[0]; row != "" && slices.Contains(live, own) {
			row = own
		}
	}
	tx := o.beginTxn(c, row)
	if c.Level() >= feature.ServiceReports && c.EventTime() >= tx.Resolved {
		tx.ResolvedBy = e.Staff
	}
	tx.Resolved, tx.Open = max(tx.Resolved, c.EventTime()), false
	if tx.Live != nil && tx.Live.Heard <= c.EventTime() {
		tx.endContact(EndResolved, "it was resolved")
	}
	if tx.Live == nil {
		tx.resolveStint(e.Staff, c.EventTime())
	}
	tx.storeContact()
	return nil
}

func (o *Contacts) handleDeadline(c operators.Context, row string) error {
	tx := o.beginTxn(c, row)
	switch {
	case tx.Live == nil:
		return nil
	case tx.Live.Until <= c.LogTime():
		tx.endContact(EndExpired, "it was not resolved in time")
	case tx.Live.Pending > 0:
		tx.Live.Pending = 0
		tx.finishInquiry()
	}
	tx.storeContact()
	return nil
}

func (o *Contacts) endErasedContact(c operators.Context, row string) (operators.Progress, error) {
	o.beginTxn(c, row).eraseContact()
	return operators.Done(), nil
}

func (o *Contacts) eraseContacts(c operators.Context, e *event.ContactErased) error {
	for _, row := range o.contacts.KeysWhere(c, func(k *Contact) bool { return k.Live != nil && k.Live.Identifier == e.Identifier }) {
		o.beginTxn(c, row).eraseContact()
	}
	return nil
}
