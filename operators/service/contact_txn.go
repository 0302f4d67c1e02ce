package service

import (
	"cmp"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// contactTxn is the working state of one call at a contact.
type contactTxn struct {
	o   *Contacts
	c   operators.Context
	row string
	Contact
}

func (o *Contacts) beginTxn(c operators.Context, row string) *contactTxn {
	tx := &contactTxn{o: o, c: c, row: row}
	if tx.Contact, _ = o.contacts.Get(c, row); tx.Live != nil {
		tx.Live = new(*tx.Live) // the stored one must not change
	}
	return tx
}

// storeContact writes the row and sets its timer. Only a case is remembered beyond its end.
func (tx *contactTxn) storeContact() {
	switch l := tx.Live; {
	case l == nil:
		tx.o.dueTimer.Clear(tx.c, tx.row)
	case l.Pending > 0:
		tx.o.dueTimer.Set(tx.c, tx.row, min(l.Until, tx.c.LogTime()+inquiryTimeout))
	default:
		tx.o.dueTimer.Set(tx.c, tx.row, l.Until)
	}
	if tx.Live == nil && tx.row != "" {
		tx.o.contacts.Delete(tx.c, tx.row)
		return
	}
	tx.o.contacts.Set(tx.c, tx.row, tx.Contact)
}

func (tx *contactTxn) ref() Ref { return Ref{Contact: tx.c.Key(), Row: tx.row, Round: tx.Round} }

// isResolvedSince reports whether a resolution has overtaken the contact that was made at a time. If it
// has already ended a round, a contact of the same instant is a new one.
func (tx *contactTxn) isResolvedSince(at state.Time) bool {
	k, _ := tx.o.contacts.Get(tx.c, "")
	return at < k.Resolved || at == k.Resolved && k.Round == 0
}

func (tx *contactTxn) beginRound() {
	tx.Round++
	tx.Live = &LiveContact{Agents: event.OwnAgents{Last: tx.LastAgent}}
	hasLapsed := tx.LastHeard != 0 && policy.HasLapsed(tx.c, tx.o.Policies, tx.LastHeard)
	if tx.Open && !hasLapsed {
		tx.Live.NoRobot = "its case is still open"
	}
}

// addEvent takes what a service.contacted says. Each one gives the contact its full time again, and need not
// repeat its kind or skill.
func (tx *contactTxn) addEvent(e *event.ContactOpened, until state.Time) {
	l := tx.Live
	kind := cmp.Or(e.Fact.Reason, l.Fact.Reason)
	l.Fact, l.Heard, l.Until, l.Changed = e.Fact, max(l.Heard, e.Fact.Time), max(l.Until, until), true
	l.Fact.Reason, l.Skill = kind, cmp.Or(e.Skill, l.Skill)
	if len(e.Identifiers) > 0 {
		l.Identifier, l.Customer = event.IdentifierKey(e.Identifiers[0]), ""
	}
	if e.Person {
		l.NoRobot = "a person is asked for"
	}
}

// askHomes asks for the customer of the contact's identifier, and for the agents of some others too.
func (tx *contactTxn) askHomes(others []event.Identifier) {
	l := tx.Live
	if l.Identifier == "" {
		tx.finishInquiry()
		return
	}
	tx.Inquiry, l.Pending = tx.Inquiry+1, int64(1+len(others))
	ask := func(key string) {
		tx.sendRequest(key, &event.CustomerRequest{Inquiry: &event.ContactInquiry{Contact: tx.c.Key(), Row: tx.row, Number: tx.Inquiry,
			Strongest: key == l.Identifier}})
	}
	ask(l.Identifier)
	for _, other := range others {
		ask(event.IdentifierKey(other))
	}
}

func (tx *contactTxn) sendRequest(identifier string, r *event.CustomerRequest) {
	f := &tx.Live.Fact
	r.Source, r.ID, r.Time = f.Source, f.ID, f.Time
	tx.o.Request.Emit(tx.c, identifier, r)
}

// finishInquiry goes on with what has waited for the homes.
func (tx *contactTxn) finishInquiry() {
	l := tx.Live
	if route := l.Deferred; route != nil {
		l.Deferred = nil
		tx.publishRoute(route)
	}
	if tx.Live == nil || !l.Changed {
		return
	}
	l.Changed = false
	tx.requestRoute()
}

func (tx *contactTxn) requestRoute() {
	l := tx.Live
	request := &RouteRequested{Ref: tx.ref(), Kind: l.Fact.Reason, Skill: l.Skill, NoRobot: l.NoRobot, Until: l.Until}
	if !l.IsTransferred { // the customer's own agent may be the one who has passed it on
		request.Agents = l.Agents
	}
	tx.o.Route.Emit(tx.c, event.DeskKey, request)
}

// noteTransfer keeps a later routing, as after a sign-out, from undoing a transfer.
func (tx *contactTxn) noteTransfer(r *Routed) {
	l := tx.Live
	l.IsTransferred = true
	l.Skill = cmp.Or(r.Skill, l.Skill)
	l.NoRobot = cmp.Or(l.NoRobot, "it was transferred")
	if l.Reason == ReasonRobot && !l.Changed {
		tx.requestRoute() // so that its new ticket learns when it expires
	}
}

// publishRoute publishes a decision of the desk, unless it is the one that is known.
func (tx *contactTxn) publishRoute(r *Routed) {
	l, name := tx.Live, tx.c.Key()
	switch {
	case r.Turn <= l.Turn:
	case r.Reason == EndQueueFull:
		tx.endContact(EndQueueFull, r.Because)
		return
	case r.Reason == reasonWaiting && l.Reason == reasonWaiting && !r.IsTransfer && tx.c.Level() >= feature.ServingStaff:
		// An agent took it and left before that was published.
	case r.Reason == reasonWaiting:
		tx.o.Queued.Emit(tx.c, name, &event.ContactQueued{Contact: name, Customer: l.Customer, About: l.subject(), Skill: r.Skill,
			Position: r.Position, Because: r.Because, Policy: r.Policy})
	default:
		tx.o.Assigned.Emit(tx.c, name, &event.ContactAssigned{Contact: name, Customer: l.Customer, About: l.subject(), Agent: r.Agent,
			Skill: r.Skill, Load: r.Load, Capacity: r.Capacity, Waited: r.Waited, Reason: r.Reason, Because: r.Because, Policy: r.Policy})
	}
	if r.Turn > l.Turn {
		tx.followRoute(r)
		l.Turn, l.Reason, l.Agent = r.Turn, r.Reason, r.Agent
	}
	if !l.Changed {
		l.Customer = ""
	}
	if l.Agent != "" {
		l.NoRobot = cmp.Or(l.NoRobot, "an agent has had it")
		tx.LastAgent = event.AgentSince{Staff: l.Agent, Time: tx.c.LogTime()}
		tx.reportToHome()
	}
}

// reportToHome tells the customer's home which agent has the contact, or that none will. The home remembers
// the agent, and lets the action rules that address an agent decide.
func (tx *contactTxn) reportToHome() {
	if l := tx.Live; l.Identifier != "" {
		routed := l.Fact
		routed.Staff, routed.Until = l.Agent, tx.c.LogTime()
		tx.sendRequest(l.Identifier, &event.CustomerRequest{Routed: &routed})
	}
}

// endContact publishes the end, frees the contact's agent or place, and forgets the person.
func (tx *contactTxn) endContact(reason, because string) {
	l, name := tx.Live, tx.c.Key()
	tx.o.Ended.Emit(tx.c, name, &event.ContactEnded{Contact: name, About: l.subject(), Agent: l.Agent, Reason: reason, Because: because})
	tx.o.Release.Emit(tx.c, event.DeskKey, &Released{Ref: tx.ref(), Agent: l.Agent, Robot: l.Reason == ReasonRobot, Reason: reason})
	tx.endStint()
	if tx.Open = reason != EndResolved; tx.Open && reason != EndErased && l.Agent == "" {
		tx.reportToHome()
	}
	if tx.Open && tx.c.Level() >= feature.CaseLapse {
		tx.LastHeard = max(tx.LastHeard, l.Heard)
	}
	tx.Live = nil
	tx.o.eraseSteps.Clear(tx.c, tx.row)
}

// eraseContact ends an erased customer's contact, and stores its case as one without a past.
func (tx *contactTxn) eraseContact() {
	tx.endContact(EndErased, "the customer was erased")
	tx.Open, tx.LastHeard, tx.LastAgent = false, 0, event.AgentSince{}
	tx.Stint, tx.ResolvedBy = nil, ""
	tx.storeContact()
}

func (l *LiveContact) subject() event.ContactSubject {
	f := &l.Fact
	return event.ContactSubject{Source: f.Source, ID: f.ID, Medium: f.Medium, Kind: f.Reason, Case: f.Case, Order: f.Order}
}
