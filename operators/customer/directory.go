package customer

import (
	"math"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Directory publishes merges, splits, values and states of customers. Its key is a customer id.
//
// A customer's home can change but the id does not, so records are numbered here without gaps,
// and the higher version of a value wins whichever home it came from. The one row leads from
// the id, even an alias, to its founder and so to the home.
//
// Homes and identifiers publish nothing themselves: a record counter is stored under its key,
// and would name an erased person's identifier for weeks.
type Directory struct {
	Merged operators.In[event.CustomerMerged] `name:"customer.merged" call:"publishMerge"`
	Split  operators.In[event.CustomerSplit]  `name:"customer.split" call:"publishSplit"`
	Valued operators.In[event.CustomerValued] `name:"customer.valued" call:"publishValue"`
	Erased operators.In[event.CustomerErased] `name:"customer.erased" call:"eraseEntry" erases:"customer"`

	Expired operators.In[event.CustomerExpired] `name:"customer.expired" call:"expireCustomer" since:"feature.Retention"`
	Changed operators.In[StateChanged]          `name:"state.changed" call:"publishState" since:"feature.StateTopics"`

	MergedOut operators.Out[event.CustomerMerged] `name:"customer.merged" topic:"customers"`
	SplitOut  operators.Out[event.CustomerSplit]  `name:"customer.split" topic:"customers"`
	Value     operators.Out[event.CustomerValue]  `name:"customer.value" topic:"customers"`

	States StateTopic `opts:"part"`

	entries operators.Table[DirectoryEntry] `name:"entries" rows:"1" opts:"inline" erase:"remains"`

	entryQuery operators.Query[DirectoryQuestion, DirectoryEntry] `name:"entry" call:"queryEntry"`
}

// DirectoryEntry is the row of one customer id.
type DirectoryEntry struct {
	Identifier string `v:"identifier"` // the founder's key; empty after an erasure
	Version    int64  `v:"version"`    // of the last value

	// Moves and IsListed are those of the last [StateChanged].
	Moves    int64 `v:"moves" since:"feature.StateTopics" rare:"true"`
	IsListed bool  `v:"listed" since:"feature.StateTopics" rare:"true"` // the id belongs on the topic of states
}

const (
	rowEntry      = "entry"
	erasedVersion = math.MaxInt64
)

func (o *Directory) publishMerge(c operators.Context, e *event.CustomerMerged) error {
	o.MergedOut.Emit(c, c.Key(), e)
	o.forgetIfErased(c)
	return nil
}

func (o *Directory) publishSplit(c operators.Context, e *event.CustomerSplit) error {
	o.SplitOut.Emit(c, c.Key(), e)
	o.forgetIfErased(c)
	return nil
}

// forgetIfErased follows a record that the erasure may have overtaken, and whose number would keep the id.
func (o *Directory) forgetIfErased(c operators.Context) {
	if entry := o.entries.Stored(c, rowEntry); entry != nil && entry.Version == erasedVersion {
		operators.ForgetNumbers(c)
	}
}

func (o *Directory) publishValue(c operators.Context, e *event.CustomerValued) error {
	entry, known := o.entries.Get(c, rowEntry)
	if known && entry.Version >= e.Version {
		return nil
	}
	entry.Identifier, entry.Version = e.Identifier, e.Version
	o.entries.Set(c, rowEntry, entry)
	if e.Value != nil {
		o.Value.Emit(c, c.Key(), e.Value)
	}
	return nil
}

func (o *Directory) eraseEntry(c operators.Context, _ *event.CustomerErased) error {
	o.States.reportErasure(c, o.entries)
	o.entries.Set(c, rowEntry, DirectoryEntry{Version: erasedVersion}) // a late value must not restore it
	operators.ForgetNumbers(c)
	return nil
}

// expireCustomer keeps a marker, and the entry of a customer who has returned by way of another home.
func (o *Directory) expireCustomer(c operators.Context, e *event.CustomerExpired) error {
	if entry, _ := o.entries.Get(c, rowEntry); entry.Version <= e.Version {
		o.States.noteExpiry(c, &entry)
		o.entries.Delete(c, rowEntry)
		operators.ForgetNumbers(c)
	}
	return nil
}

// DirectoryQuestion asks for a [DirectoryEntry].
type DirectoryQuestion struct {
	Customer string `v:"customer"` // the id, which is also the key
}

func (o *Directory) queryEntry(r operators.Reader, _ *DirectoryQuestion) (*DirectoryEntry, error) {
	return o.entries.Stored(r, rowEntry), nil
}
