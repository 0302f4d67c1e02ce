package action

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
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
