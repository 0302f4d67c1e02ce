package action

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Operator decides what is done for one customer, whose id is its key.
type Operator struct {
	Asked    operators.In[event.ActionAsked]
	Found    operators.In[event.StockFound]
	Returned operators.In[event.StockReturned]
	Answered operators.In[event.AlertAnswered]

	// With other ids of the same person.
	Succeeded     operators.In[event.CustomerSucceeded] // key: each of the two
	ContactsAsked operators.In[event.ContactsAsked]
	Handed        operators.In[event.ContactsHanded]
	Ended         operators.In[event.OffersEnded]
	Erased        operators.In[event.CustomerErased]
	Warned        operators.In[event.IdentityAlert]
	Pass          operators.Out[event.ActionAsked] // key: whom he is an alias of
	AskContacts   operators.Out[event.ContactsAsked]
	Hand          operators.Out[event.ContactsHanded]
	TellAlias     operators.Out[event.OffersEnded]   // key alias
	TellHeir      operators.Out[event.StockReturned] // key: whom he is an alias of

	Sought  operators.Out[event.StockSought]   // key SKU
	Await   operators.Out[event.StockAwaited]  // key SKU
	Told    operators.Out[event.AlertTold]     // key decision id
	Learned operators.Out[event.ActionLearned] // key [rates.PropensityKey]
	Sold    operators.Out[event.ItemSold]      // key category

	// To the outside; key customer. All that is said of one key on one topic comes from one
	// stage, which numbers it: warnings about who is who pass here for that alone.
	Offered    operators.Out[event.ActionOffered]
	Suppressed operators.Out[event.ActionSuppressed]
	Withdrawn  operators.Out[event.ActionWithdrawn]
	Warning    operators.Out[event.IdentityAlert]

	Locations    operators.Broadcast[event.Location]
	Products     operators.Broadcast[event.Product]
	Staff        operators.Broadcast[event.Staff]
	Owners       operators.Broadcast[reference.Owner] // employees by location and role
	Policies     operators.Broadcast[event.Policy]
	Propensities operators.Broadcast[event.Propensity]
	Bestsellers  operators.Broadcast[event.Bestsellers]

	// Explain and Next answer the API.
	Explain operators.Query[AlertQuestion, Alert]
	Next    operators.Query[NextQuestion, NextAnswer]

	heads   operators.Table[Head]    // one row
	waiting operators.Table[Waiting] // by number
	causes  operators.Table[Told]    // by cause
	alerts  operators.Table[Alert]   // by decision id
	others  operators.Table[Other]   // by customer

	reminders operators.Table[event.Reminder] // by rule and trigger
	portraits operators.Table[event.Portrait] // one row, while there are reminders

	escalate operators.Timer // id: alert
	remind   operators.Timer // id: reminder
	goes     operators.Timer // id: waiting trigger that can go on
}

// Declare implements [operators.Operator].
func (o *Operator) Declare(d *operators.Declaration) {
	o.heads = operators.Keeps[Head](d, "heads", operators.MaxRows(1), operators.Lifetime(HeadsKept))
	o.waiting = operators.Keeps[Waiting](d, "waiting", operators.MaxRows(maxWaiting))
	o.causes = operators.Keeps[Told](d, "causes", operators.Lifetime(CausesKept))
	o.alerts = operators.Keeps[Alert](d, "alerts", operators.Lifetime(AlertsKept))
	o.others = operators.Keeps[Other](d, "others", operators.Lifetime(OthersKept))
	o.reminders = operators.Keeps[event.Reminder](d, "reminders", operators.MaxRows(maxReminders))
	o.portraits = operators.Keeps[event.Portrait](d, "portraits", operators.MaxRows(1))

	o.Pass = operators.Emits[event.ActionAsked](d, "action.asked")
	o.AskContacts = operators.Emits[event.ContactsAsked](d, "contacts.asked")
	o.Hand = operators.Emits[event.ContactsHanded](d, "contacts.handed")
	o.TellAlias = operators.Emits[event.OffersEnded](d, "offers.ended")
	o.Sought = operators.Emits[event.StockSought](d, "stock.sought")
	o.Await = operators.Emits[event.StockAwaited](d, "stock.awaited")
	o.TellHeir = operators.Emits[event.StockReturned](d, "stock.returned")
	o.Told = operators.Emits[event.AlertTold](d, "alert.told")
	o.Learned = operators.Emits[event.ActionLearned](d, "action.learned")
	o.Sold = operators.Emits[event.ItemSold](d, "item.sold")
	o.Offered = operators.Emits[event.ActionOffered](d, "action.offered")
	o.Suppressed = operators.Emits[event.ActionSuppressed](d, "action.suppressed")
	o.Withdrawn = operators.Emits[event.ActionWithdrawn](d, "action.withdrawn")
	o.Warning = operators.Emits[event.IdentityAlert](d, "identity.alert")

	o.Locations = operators.Reads[event.Location](d, "locations")
	o.Products = operators.Reads[event.Product](d, "products")
	o.Staff = operators.Reads[event.Staff](d, "staff")
	o.Owners = operators.Reads[reference.Owner](d, "owners")
	o.Policies = operators.Reads[event.Policy](d, "policies")
	o.Propensities = operators.Reads[event.Propensity](d, "propensities")
	o.Bestsellers = operators.Reads[event.Bestsellers](d, "bestsellers")

	o.Asked = operators.On(d, "action.asked", o.asked)
	o.Found = operators.On(d, "stock.found", o.found)
	o.Returned = operators.On(d, "stock.returned", o.returned)
	o.Answered = operators.On(d, "alert.answered", o.answered)
	o.Succeeded = operators.On(d, "customer.succeeded", o.succeeded)
	o.ContactsAsked = operators.On(d, "contacts.asked", o.contactsAsked)
	o.Handed = operators.On(d, "contacts.handed", o.handed)
	o.Ended = operators.On(d, "offers.ended", o.ended)
	o.Erased = operators.On(d, "customer.erased", o.erased)
	o.Warned = operators.On(d, "identity.alert", func(c operators.Context, e *event.IdentityAlert) error {
		id := o.Warning.Emit(c, c.Key(), e)
		o.Told.Emit(c, id, &event.AlertTold{Alert: id, First: id})
		return nil
	})
	o.escalate = operators.OnTimer(d, "escalate", operators.LogClock, o.goUp)
	o.remind = operators.OnTimer(d, "remind", operators.LogClock, o.reminded)
	o.goes = operators.OnTimer(d, "resume", operators.LogClock, o.resumed)

	o.Explain = operators.Answers(d, "alert", o.explain)
	o.Next = operators.Answers(d, "next", o.next)
}

// Head is what every decision about a customer needs of the past.
type Head struct {
	Heir     string          `v:"heir"`    // who he is an alias of; empty: he is himself
	Version  int64           `v:"version"` // of the last word about that
	Heard    int64           `v:"heard"`   // highest version of all that was said of him
	Awaits   int64           `v:"awaits"`  // former customers whose contacts have not come yet
	Contacts []event.Contact `v:"contacts"`
	Items    int64           `v:"items"` // that were offered to him
	New      int64           `v:"new"`   // of them: neither bought nor seen before
	Late     int64           `v:"late"`  // triggers that came when there was no more use in them
	Zone     string          `v:"zone"`  // time zone in which he was last
}

// Waiting is a trigger that waits for the stock of some SKUs, or for contacts that
// are on their way.
type Waiting struct {
	Asked event.ActionAsked `v:"asked"`
	Items []Looked          `v:"items"`
	Left  int64             `v:"left"` // answers that have not come
}

// Looked is an SKU whose stock was looked up.
type Looked struct {
	SKU      string           `v:"sku"`
	Exchange bool             `v:"exchange"` // at places that take returns
	New      bool             `v:"new"`      // he has neither bought nor seen it
	Known    bool             `v:"known"`
	Found    event.StockFound `v:"found"`
}

// Told is when somebody was told of a cause, or why nobody was.
type Told struct {
	Time    state.Time `v:"time"`
	Stopped string     `v:"stopped"` // the reason of an action that was suppressed
}

// Other is another customer id that was his, or is.
type Other struct {
	Expected int64 `v:"expected"` // version with which he was asked for his contacts
	Received int64 `v:"received"` // and that of his last answer
	Asks     int64 `v:"asks"`     // version with which he asks for ours; 0: he has his answer
	Alias    bool  `v:"alias"`    // of this one: what was offered to him counts here
}

// States of an alert.
const (
	StateOpen         = "open"
	StateAcknowledged = "acknowledged"
	StateAnswered     = "answered" // its outcome is known
	StateWithdrawn    = "withdrawn"
)

// Alert is what was told, why, and what became of it.
type Alert struct {
	ID         string              `v:"id"`
	Time       state.Time          `v:"time"` // log time
	State      string              `v:"state"`
	Outcome    string              `v:"outcome"`
	Staff      string              `v:"staff"` // who took care of it
	Offer      event.ActionOffered `v:"offer"`
	Trigger    event.Fact          `v:"trigger"`
	Purpose    string              `v:"purpose"`
	Segment    string              `v:"segment"`
	Candidates []Candidate         `v:"candidates"` // best first, at most [MaxCandidates]
	Escalation []event.TimeOut     `v:"escalation"`
	Levels     []Level             `v:"levels"` // who was told after the first
}

// Candidate is one thing that could have been done.
type Candidate struct {
	Rule    string            `v:"rule"`
	Action  string            `v:"action"`
	SKU     string            `v:"sku"`
	Score   event.ActionScore `v:"score"`
	For     state.Decimal     `v:"for"`     // answers that the propensity was learned from, faded:
	Against state.Decimal     `v:"against"` // how many took it and how many did not
	Fate    string            `v:"fate"`    // offered, or why not
}

// Level is one more person who was told of an alert.
type Level struct {
	ID   string          `v:"id"` // decision id
	To   event.Addressee `v:"to"`
	Time state.Time      `v:"time"`
}

// Bounds of what is kept.
const (
	// ContactsKept is how long contacts count; no cap looks further back.
	ContactsKept = 33 * state.Day
	// MaxContacts is how many contacts may be on record before nothing that a cap
	// counts is offered any more.
	MaxContacts = 256
	// maxMerged is how many contacts are kept of customers who became one.
	maxMerged = 400
	// HeadsKept is how long a customer is known of whom nothing is heard: by then
	// nothing comes any more for who he was an alias of.
	HeadsKept = 92 * state.Day
	// CausesKept is how long a cause is not told again.
	CausesKept = 31 * state.Day
	// AlertsKept is how long an alert is explained.
	AlertsKept = 7 * state.Day
	// OthersKept is how long other names of a customer are known.
	OthersKept = 31 * state.Day
	// MaxCandidates is how many candidates an explanation names.
	MaxCandidates = 16
	// maxWaiting is how many triggers of a customer may wait for answers.
	maxWaiting = 64
	// maxReminders is how many rules may be asked about a customer later.
	maxReminders = 32
	// maxText bounds texts that go into rows and messages.
	maxText = 512
)

// AlertQuestion ("alert") asks for an alert; the key is the customer it was told
// under.
type AlertQuestion struct {
	ID string `v:"id"` // decision id, of any telling
}

func (o *Operator) explain(r operators.Reader, q *AlertQuestion) (*Alert, error) {
	if a, known := o.alerts.Get(r, q.ID); known {
		return &a, nil
	}
	var found *Alert
	o.alerts.Scan(r, "", func(_ string, a *Alert) bool {
		for i := range a.Levels {
			if a.Levels[i].ID == q.ID {
				found = a
			}
		}
		return found == nil
	})
	return found, nil
}

// NextQuestion ("next") asks what would be best to do for a customer now, if
// something happened. Nothing is told, and nothing is kept. A trigger without a time
// happens now.
//
// Rules may speak of goods: an answer names the SKUs whose stock it lacks in Wants.
// Who asks again with what the SKUs have answered gets the whole list.
type NextQuestion struct {
	Asked event.ActionAsked `v:"asked"`
	Stock []Looked          `v:"stock"`
}

// NextAnswer lists what could be done, best first, with what speaks against it.
// Doing nothing is among it.
type NextAnswer struct {
	Customer string              `v:"customer"`
	Policy   event.PolicyRef     `v:"policy"`
	Ranked   []Ranked            `v:"ranked"`
	Wants    []event.StockSought `v:"wants"`
	Awaits   bool                `v:"awaits"` // contacts of a former id are on their way: nothing is offered now
	Heir     string              `v:"heir"`   // who he is an alias of: ask there
}

// Ranked is one thing that could be done.
type Ranked struct {
	Candidate Candidate         `v:"candidate"`
	Allowed   bool              `v:"allowed"`
	To        event.Addressee   `v:"to"`
	Message   string            `v:"message"`
	Facts     event.ActionFacts `v:"facts"`
}

// actionNothing is the name of doing nothing.
const actionNothing = "nothing"

func (o *Operator) next(r operators.Reader, q *NextQuestion) (*NextAnswer, error) {
	head, _ := o.heads.Get(r, "")
	asked := q.Asked
	if asked.Trigger.Time == 0 {
		asked.Trigger.Time = r.LogTime()
	}
	m := &moment{head: head, asked: asked}
	m.consult(o, r)
	m.open(o, r)
	a := &NextAnswer{Customer: r.Key(), Policy: m.ref(), Heir: head.Heir, Awaits: head.Awaits > 0}
	if m.choose() {
		at, lat, lon := m.position()
		for i := range m.items {
			it := &m.items[i]
			if !it.answered(q.Stock) {
				a.Wants = append(a.Wants, it.question(r.Key(), int64(i), at, lat, lon))
			}
		}
	}
	m.weigh()
	nothing := Ranked{Allowed: true, Candidate: Candidate{Action: actionNothing, Score: event.ActionScore{Priority: m.p.Nothing}}}
	for i := range m.candidates {
		x := &m.candidates[i]
		if nothing.Allowed && m.worthless(x) {
			a.Ranked, nothing.Allowed = append(a.Ranked, nothing), false
		}
		if x.fate == "" {
			x.fate, _ = m.stopped(x)
		}
		f := m.factsFor(x)
		a.Ranked = append(a.Ranked, Ranked{Candidate: x.explained(), Allowed: x.fate == "" && !a.Awaits, To: x.to, Message: m.message(x, &f), Facts: f})
	}
	if nothing.Allowed {
		a.Ranked = append(a.Ranked, nothing)
	}
	return a, nil
}

// answered takes over what is known of an item's stock.
func (it *item) answered(known []Looked) bool {
	for i := range known {
		if known[i].SKU == it.SKU && known[i].Exchange == it.Exchange {
			it.Known, it.Found = true, known[i].Found
			return true
		}
	}
	return false
}
