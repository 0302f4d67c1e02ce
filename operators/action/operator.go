package action

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Operator decides the actions for one customer. Its key is the customer's id.
type Operator struct {
	// UnpackRanker undoes [event.Ranker.Pack]. It is nil if triggers come without a ranker.
	UnpackRanker func(packed string) event.Ranker

	Triggered  operators.In[event.ActionTriggered]
	StockFound operators.In[event.StockFound]
	Restocked  operators.In[event.StockReplenished]
	Answered   operators.In[event.AlertAnswered]

	// Between the ids of one person.
	Succeeded         operators.In[event.CustomerSucceeded] // key: each of the two
	ContactsRequested operators.In[event.ContactsRequested]
	ContactsHanded    operators.In[event.ContactsTransferred]
	OffersEnded       operators.In[event.OffersEnded]
	Erased            operators.In[event.CustomerErased]
	Warned            operators.In[event.IdentityAlert]
	Forward           operators.Out[event.ActionTriggered] // key: the survivor
	RequestContacts   operators.Out[event.ContactsRequested]
	HandContacts      operators.Out[event.ContactsTransferred]
	EndOffers         operators.Out[event.OffersEnded]      // key: an alias
	ForwardRestock    operators.Out[event.StockReplenished] // key: the survivor

	RequestStock  operators.Out[event.StockRequested]  // key SKU
	AwaitStock    operators.Out[event.StockAwaited]    // key SKU
	RegisterAlert operators.Out[event.AlertRegistered] // key decision id
	Learned       operators.Out[event.ActionLearned]   // key [rates.PropensityKey]
	Sold          operators.Out[event.ItemSold]        // key category

	// To topics, keyed by customer. One stage must number all records of a key on a topic,
	// which is the only reason why identity alerts pass through here.
	Offered    operators.Out[event.ActionOffered]
	Suppressed operators.Out[event.ActionSuppressed]
	Withdrawn  operators.Out[event.ActionWithdrawn]
	Warning    operators.Out[event.IdentityAlert]

	Locations    operators.Broadcast[event.Location]
	Products     operators.Broadcast[event.Product]
	Staff        operators.Broadcast[event.Staff]
	StaffIndex   operators.Broadcast[reference.StaffRef] // employees by location and role
	Policies     operators.Broadcast[event.Policy]
	Propensities operators.Broadcast[event.Propensity]
	Bestsellers  operators.Broadcast[event.Bestsellers]

	// Explain and Next answer the API.
	Explain operators.Query[AlertQuestion, Alert]
	Next    operators.Query[NextQuestion, NextAnswer]

	heads      operators.Table[Head]         // one row
	waiting    operators.Table[Waiting]      // by number
	causes     operators.Table[HandledCause] // by cause
	alerts     operators.Table[Alert]        // by decision id
	relatedIDs operators.Table[RelatedID]    // by customer
	reviews    operators.Table[Review]       // by hash of both customers

	reminders operators.Table[event.Reminder] // by rule and trigger
	profiles  operators.Table[StoredProfile]  // one row, while there are reminders

	escalateTimer operators.Timer // id: alert
	remindTimer   operators.Timer // id: reminder
	resumeTimer   operators.Timer // id: waiting trigger
}

// Declare implements [operators.Operator].
func (o *Operator) Declare(d *operators.Declaration) {
	o.heads = operators.Keeps[Head](d, "heads", operators.MaxRows(1), operators.Lifetime(HeadsKept), operators.Inline())
	o.waiting = operators.Keeps[Waiting](d, "waiting", operators.MaxRows(maxWaiting))
	o.causes = operators.Keeps[HandledCause](d, "causes", operators.Lifetime(CausesKept), operators.Inline())
	o.alerts = operators.Keeps[Alert](d, "alerts", operators.Lifetime(AlertsKept))
	o.relatedIDs = operators.Keeps[RelatedID](d, "others", operators.Lifetime(RelatedIDsKept), operators.Inline())
	o.reminders = operators.Keeps[event.Reminder](d, "reminders", operators.MaxRows(maxReminders))
	o.profiles = operators.Keeps[StoredProfile](d, "portraits", operators.MaxRows(1))
	o.reviews = operators.Keeps[Review](d, "reviews", operators.Lifetime(reviewsKept))

	o.Forward = operators.Emits[event.ActionTriggered](d, "action.asked")
	o.RequestContacts = operators.Emits[event.ContactsRequested](d, "contacts.asked")
	o.HandContacts = operators.Emits[event.ContactsTransferred](d, "contacts.handed")
	o.EndOffers = operators.Emits[event.OffersEnded](d, "offers.ended")
	o.RequestStock = operators.Emits[event.StockRequested](d, "stock.sought")
	o.AwaitStock = operators.Emits[event.StockAwaited](d, "stock.awaited")
	o.ForwardRestock = operators.Emits[event.StockReplenished](d, "stock.returned")
	o.RegisterAlert = operators.Emits[event.AlertRegistered](d, "alert.told")
	o.Learned = operators.Emits[event.ActionLearned](d, "action.learned")
	o.Sold = operators.Emits[event.ItemSold](d, "item.sold")
	o.Offered = operators.Emits[event.ActionOffered](d, "action.offered")
	o.Suppressed = operators.Emits[event.ActionSuppressed](d, "action.suppressed")
	o.Withdrawn = operators.Emits[event.ActionWithdrawn](d, "action.withdrawn")
	o.Warning = operators.Emits[event.IdentityAlert](d, "identity.alert")

	o.Locations = operators.Reads[event.Location](d, "locations")
	o.Products = operators.Reads[event.Product](d, "products")
	o.Staff = operators.Reads[event.Staff](d, "staff")
	o.StaffIndex = operators.Reads[reference.StaffRef](d, "owners")
	o.Policies = operators.Reads[event.Policy](d, "policies")
	o.Propensities = operators.Reads[event.Propensity](d, "propensities")
	o.Bestsellers = operators.Reads[event.Bestsellers](d, "bestsellers")

	o.Triggered = operators.On(d, "action.asked", o.handleTrigger)
	o.StockFound = operators.On(d, "stock.found", o.recordStock)
	o.Restocked = operators.On(d, "stock.returned", o.handleRestock)
	o.Answered = operators.On(d, "alert.answered", o.recordAnswer)
	o.Succeeded = operators.On(d, "customer.succeeded", o.recordSuccession)
	o.ContactsRequested = operators.On(d, "contacts.asked", o.answerContactRequest)
	o.ContactsHanded = operators.On(d, "contacts.handed", o.receiveHandover)
	o.OffersEnded = operators.On(d, "offers.ended", o.endAliasOffers)
	o.Erased = operators.On(d, "customer.erased", o.eraseCustomer)
	o.Warned = operators.On(d, "identity.alert", o.publishWarning)
	o.escalateTimer = operators.OnTimer(d, "escalate", operators.LogClock, o.escalateAlert)
	o.remindTimer = operators.OnTimer(d, "remind", operators.LogClock, o.fireReminder)
	o.resumeTimer = operators.OnTimer(d, "resume", operators.LogClock, o.resumeTrigger)

	o.Explain = operators.Answers(d, "alert", o.queryAlert)
	o.Next = operators.Answers(d, "next", o.queryNext)
}

// Head is the row that every decision about a customer reads.
type Head struct {
	SurvivorID       string          `v:"heir"`    // set if this id is an alias
	Version          int64           `v:"version"` // of the merge or split that set SurvivorID
	SeenVersion      int64           `v:"heard"`   // highest version of any merge or split
	PendingHandovers int64           `v:"awaits"`  // related ids whose contacts have not arrived
	Contacts         []event.Contact `v:"contacts"`
	Items            int64           `v:"items"` // items offered
	New              int64           `v:"new"`   // of those, neither bought nor seen before
	Late             int64           `v:"late"`  // triggers that came too late
	Zone             string          `v:"zone"`  // the customer's last time zone
}

// Waiting is a trigger that waits for the stock of some SKUs, or for contacts that
// are on their way.
type Waiting struct {
	Request event.ActionTriggered `v:"asked"`
	Items   []StockLookup         `v:"items"`
	Pending int64                 `v:"left"` // stock answers still missing
}

// StockLookup is an SKU and, once Known, its stock.
type StockLookup struct {
	SKU      string           `v:"sku"`
	Exchange bool             `v:"exchange"` // at places that take returns
	New      bool             `v:"new"`      // the customer has neither bought nor seen it
	Known    bool             `v:"known"`
	Found    event.StockFound `v:"found"`
}

// HandledCause records when a cause was last offered or suppressed.
type HandledCause struct {
	Time       state.Time `v:"time"`
	Suppressed string     `v:"stopped"` // the reason; empty if offered
}

// RelatedID tracks the handover with an id that was merged with or split from this one.
type RelatedID struct {
	Expected  int64 `v:"expected"` // version of our request for its contacts
	Received  int64 `v:"received"` // version of its last answer
	Requested int64 `v:"asks"`     // version of its unanswered request for ours, or 0
	Alias     bool  `v:"alias"`    // it is an alias of this id
}

// Bounds of what is kept.
const (
	// ContactsKept is how long contacts count; no cap looks further back.
	ContactsKept = 33 * state.Day
	// MaxContacts is the number of stored contacts at which all capped actions stop.
	MaxContacts = 256
	// maxMerged bounds the contacts after a merge.
	maxMerged = 400
	// HeadsKept is the lifetime of an idle [Head]. By then nothing arrives for an alias any
	// more.
	HeadsKept = 92 * state.Day
	// CausesKept is how long a cause is not offered again.
	CausesKept = 31 * state.Day
	// AlertsKept is how long an alert is explained.
	AlertsKept = 7 * state.Day
	// RelatedIDsKept is the lifetime of a [RelatedID].
	RelatedIDsKept = 31 * state.Day
	// MaxCandidates is how many candidates an explanation names.
	MaxCandidates = 16
	// maxWaiting bounds a customer's waiting triggers.
	maxWaiting = 64
	// maxReminders bounds a customer's reminders.
	maxReminders = 32
	// maxText bounds texts that go into rows and messages.
	maxText = 512
)

// eraseCustomer deletes the customer's rows. Versions stay, so that requests for contacts are
// still answered.
func (o *Operator) eraseCustomer(c operators.Context, _ *event.CustomerErased) error {
	if head, known := o.heads.Get(c, ""); known { // reminders can exist without a head
		o.heads.Set(c, "", Head{Version: head.Version, SeenVersion: head.SeenVersion})
	}
	clearTable(c, o.waiting)
	clearTable(c, o.causes)
	clearTable(c, o.reviews)
	for _, id := range clearTable(c, o.alerts) {
		o.escalateTimer.Clear(c, id)
	}
	o.stopAwaiting(c, func(string) bool { return true })
	clearTable(c, o.profiles)
	for _, row := range clearTable(c, o.reminders) {
		o.remindTimer.Clear(c, row)
	}
	for _, customer := range matchingRows(c, o.relatedIDs, func(x *RelatedID) bool { return x.Requested == 0 }) {
		o.relatedIDs.Delete(c, customer)
	}
	return nil
}

// clearTable deletes all rows and returns their keys.
func clearTable[R any](c operators.Context, t operators.Table[R]) (rows []string) {
	rows = matchingRows(c, t, func(*R) bool { return true })
	for _, row := range rows {
		t.Delete(c, row)
	}
	return rows
}

// matchingRows returns keys, so that the caller can write to the table, which a scan must not.
func matchingRows[R any](r operators.Reader, t operators.Table[R], matches func(*R) bool) (rows []string) {
	t.Each(r, "", func(row string, value *R) {
		if matches(value) {
			rows = append(rows, row)
		}
	})
	return rows
}

func hasRow[R any](r operators.Reader, t operators.Table[R], matches func(*R) bool) bool {
	if t.Count(r) == 0 {
		return false
	}
	found := false
	t.Scan(r, "", func(_ string, row *R) bool {
		found = matches(row)
		return !found
	})
	return found
}
