package action

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/action/response"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Operator decides the actions for one customer. Its key is the customer's id.
type Operator struct {
	// UnpackRanker undoes [event.Ranker.Pack]. It is nil if triggers come without a ranker.
	UnpackRanker func(packed string) event.Ranker
	// FindModel, if set, replaces Models. A backtest uses it to read the models that really were in force.
	FindModel func(r operators.Reader, trigger *event.Fact, key string) *response.Model

	Triggered  operators.In[event.ActionTriggered]  `name:"action.asked" call:"handleTrigger"`
	StockFound operators.In[event.StockFound]       `name:"stock.found" call:"recordStock"`
	Restocked  operators.In[event.StockReplenished] `name:"stock.returned" call:"handleRestock"`
	Answered   operators.In[event.AlertAnswered]    `name:"alert.answered" call:"recordAnswer"`

	// Between the ids of one person.
	Succeeded         operators.In[event.CustomerSucceeded]    `name:"customer.succeeded" call:"recordSuccession"` // key: each of the two
	ContactsRequested operators.In[event.ContactsRequested]    `name:"contacts.asked" call:"answerContactRequest"`
	ContactsHanded    operators.In[event.ContactsTransferred]  `name:"contacts.handed" call:"receiveHandover"`
	OffersEnded       operators.In[event.OffersEnded]          `name:"offers.ended" call:"endAliasOffers"`
	Erased            operators.In[event.CustomerErased]       `name:"customer.erased" call:"eraseCustomer" erases:"customer"`
	Warned            operators.In[event.IdentityAlert]        `name:"identity.alert" call:"publishWarning"`
	Forward           operators.Out[event.ActionTriggered]     `name:"action.asked"` // key: the survivor
	RequestContacts   operators.Out[event.ContactsRequested]   `name:"contacts.asked"`
	HandContacts      operators.Out[event.ContactsTransferred] `name:"contacts.handed"`
	EndOffers         operators.Out[event.OffersEnded]         `name:"offers.ended"`   // key: an alias
	ForwardRestock    operators.Out[event.StockReplenished]    `name:"stock.returned"` // key: the survivor

	Expired operators.In[event.CustomerExpired] `name:"customer.expired" call:"expireCustomer" since:"feature.Retention"`

	RequestStock  operators.Out[event.StockRequested]  `name:"stock.sought"`   // key SKU
	AwaitStock    operators.Out[event.StockAwaited]    `name:"stock.awaited"`  // key SKU
	RegisterAlert operators.Out[event.AlertRegistered] `name:"alert.told"`     // key decision id
	Learned       operators.Out[event.ActionLearned]   `name:"action.learned"` // key [rates.PropensityKey]
	Sold          operators.Out[event.ItemSold]        `name:"item.sold"`      // key category

	// Its key is a [response.Key].
	Observed operators.Out[response.Observation] `name:"response.observed" since:"feature.ResponseModels"`

	// To topics, keyed by customer. One stage must number all records of a key on a topic,
	// which is the only reason why identity alerts pass through here.
	Offered    operators.Out[event.ActionOffered]    `name:"action.offered" topic:"alerts" opts:"indexed"`
	Suppressed operators.Out[event.ActionSuppressed] `name:"action.suppressed" topic:"alerts"`
	Withdrawn  operators.Out[event.ActionWithdrawn]  `name:"action.withdrawn" topic:"alerts"`
	Warning    operators.Out[event.IdentityAlert]    `name:"identity.alert" topic:"alerts"`

	Locations    operators.Broadcast[event.Location]     `name:"locations"`
	Products     operators.Broadcast[event.Product]      `name:"products"`
	Staff        operators.Broadcast[event.Staff]        `name:"staff"`
	StaffIndex   operators.Broadcast[reference.StaffRef] `name:"owners"` // employees by location and role
	Policies     operators.Broadcast[event.Policy]       `name:"policies"`
	Propensities operators.Broadcast[event.Propensity]   `name:"propensities"`
	Bestsellers  operators.Broadcast[event.Bestsellers]  `name:"bestsellers"`
	Neighbours   operators.Broadcast[event.Neighbours]   `name:"neighbours"`
	PopularItems operators.Broadcast[reference.Item]     `name:"popular_items"`

	Styles operators.Broadcast[reference.Item] `name:"styles"`
	Models operators.Broadcast[response.Model] `name:"response_models"`

	// These answer the API.
	Explain   operators.Query[AlertQuestion, Alert]         `name:"alert" call:"queryAlert"`
	Next      operators.Query[NextQuestion, NextAnswer]     `name:"next" call:"queryNext"`
	Shortlist operators.Query[ShortlistQuestion, Shortlist] `name:"shortlist" call:"queryShortlist"`

	heads      operators.Table[Head]         `name:"heads" rows:"1" lifetime:"HeadsKept" opts:"inline" erase:"remains"`
	waiting    operators.Table[Waiting]      `name:"waiting" rows:"maxWaiting" erase:"customer"`                     // by number
	causes     operators.Table[HandledCause] `name:"causes" lifetime:"CausesKept" opts:"inline" erase:"customer"`    // by cause
	alerts     operators.Table[Alert]        `name:"alerts" lifetime:"AlertsKept" erase:"customer"`                  // by decision id
	relatedIDs operators.Table[RelatedID]    `name:"others" lifetime:"RelatedIDsKept" opts:"inline" erase:"remains"` // by customer
	reviews    operators.Table[Review]       `name:"reviews" lifetime:"reviewsKept" erase:"customer"`                // by hash of both customers

	reminders operators.Table[event.Reminder] `name:"reminders" rows:"maxReminders" erase:"customer"` // by rule and trigger
	profiles  operators.Table[StoredProfile]  `name:"portraits" rows:"1" erase:"customer"`            // one row, while there are reminders

	offered operators.Table[OfferedItems] `name:"offered" rows:"1" lifetime:"offeredKept" erase:"customer"`
	lasting operators.Table[HandledCause] `name:"lasting_causes" lifetime:"lastingKept" erase:"customer"` // by cause; see once.go

	feedback operators.Table[Feedback] `name:"feedback" lifetime:"AlertsKept" erase:"customer"` // by decision id

	escalateTimer operators.Timer `name:"escalate" call:"escalateAlert"` // id: alert
	remindTimer   operators.Timer `name:"remind" call:"fireReminder"`    // id: reminder
	resumeTimer   operators.Timer `name:"resume" call:"resumeTrigger"`   // id: waiting trigger

	expiryTimer operators.Timer `name:"expire" call:"countExpiredOffer"` // id: alert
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

	// HasNewAlias is set from a merge until the merged profile arrives; see recall.go.
	HasNewAlias bool `v:"has_new_alias" since:"feature.ResponseModels" rare:"true"`
}

// Waiting is a trigger that waits for the stock of some SKUs, or for contacts that
// are on their way.
type Waiting struct {
	Request event.ActionTriggered `v:"asked"`
	Items   []StockLookup         `v:"items"`
	Pending int64                 `v:"left"` // stock answers still missing

	NewAsked int64 `v:"new_asked" since:"feature.Recommendations" rare:"true"` // new items that were asked for their stock
}

// StockLookup is an SKU and, once Known, its stock.
type StockLookup struct {
	SKU      string           `v:"sku"`
	Exchange bool             `v:"exchange"` // at places that take returns
	New      bool             `v:"new"`      // the customer has neither bought nor seen it
	Known    bool             `v:"known"`
	Found    event.StockFound `v:"found"`

	BoughtWith string `v:"bought_with" since:"feature.Recommendations" rare:"true"` // of a new item: the customer's item whose neighbour it is
	Replaces   string `v:"replaces" since:"feature.Exchanges" rare:"true"`          // of an exchange that the trigger does not name: the customer's item

	// Style is set if SKU is a style code. Found is then the sum of the variants that have answered; see stylestock.go.
	Style *event.StyleStock `v:"style" since:"feature.StyleInterest" rare:"true"`
	// Unanswered counts the variants of a style whose stock has been requested and has not arrived.
	Unanswered int64 `v:"unanswered" since:"feature.StyleInterest" rare:"true"`
}

// HandledCause records when a cause was last offered or suppressed.
type HandledCause struct {
	Time       state.Time `v:"time"`
	Suppressed string     `v:"stopped"` // the reason; empty if offered

	Agent string `v:"agent" since:"feature.ServingStaff" rare:"true"` // who was told, if the cause is a routed contact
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
	//
	// Limit (customers): Offers per customer that count towards frequency caps.
	// Beyond (refusal): Further actions that have a frequency cap are suppressed with the reason `frequency_cap`.
	MaxContacts = 256
	// maxMerged bounds the contacts after a merge.
	//
	// Limit (customers): Offers that count towards frequency caps after a customer merge.
	// Beyond (forgets merged_offers): The oldest are dropped.
	maxMerged = 400
	// HeadsKept is the lifetime of an idle [Head]. By then nothing arrives for an alias any
	// more.
	HeadsKept = 92 * state.Day
	// CausesKept is how long a cause is not offered again.
	CausesKept = 31 * state.Day
	// AlertsKept is how long an alert is explained.
	//
	// Limit (retention): An alert to a store associate.
	// Beyond: The alert's explanation is deleted.
	AlertsKept = 7 * state.Day
	// RelatedIDsKept is the lifetime of a [RelatedID].
	RelatedIDsKept = 31 * state.Day
	// MaxCandidates is how many candidates an explanation names.
	MaxCandidates = 16
	// maxWaiting bounds a customer's waiting triggers.
	//
	// Limit (customers): Next-best-action triggers per customer that are waiting for a stock lookup, a customer merge
	// or a Kafka backlog.
	// Beyond (forgets waiting_triggers): A further trigger that needs a stock lookup is evaluated without stock data.
	// During a merge or backlog, a further trigger is dropped.
	maxWaiting = 64
	// maxReminders bounds a customer's reminders.
	//
	// Limit (customers): Action rule evaluations scheduled for later, per customer.
	// Beyond (forgets reminders): The evaluation due last is dropped.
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
	for _, id := range o.alerts.Keys(c, "") {
		o.escalateTimer.Clear(c, id)
	}
	for _, id := range o.feedback.Keys(c, "") {
		o.expiryTimer.Clear(c, id)
	}
	o.stopAwaiting(c, func(*event.Reminder) bool { return true })
	for _, row := range o.reminders.Keys(c, "") {
		o.remindTimer.Clear(c, row)
	}
	o.Erased.EraseRows(c)
	o.relatedIDs.DeleteKeys(c, o.relatedIDs.KeysWhere(c, func(x *RelatedID) bool { return x.Requested == 0 }))
	operators.ForgetNumbers(c)
	return nil
}

// expireCustomer also deletes the versions, which begin at 1 again if the customer returns.
func (o *Operator) expireCustomer(c operators.Context, e *event.CustomerExpired) error {
	if head, _ := o.heads.Get(c, ""); head.SeenVersion > e.Version { // they have returned already
		return nil
	}
	o.heads.Delete(c, "")
	return o.eraseCustomer(c, nil)
}
