package customer

import (
	"math"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Directory publishes merges, splits and values of customers. Its key is a customer id.
//
// A customer's home can change but the id does not, so records are numbered here without gaps,
// and the higher version of a value wins whichever home it came from. The one row leads from
// the id, even an alias, to its founder and so to the home.
//
// Homes and identifiers publish nothing themselves: a record counter is stored under its key,
// and would name an erased person's identifier for weeks.
type Directory struct {
	Merged operators.In[event.CustomerMerged]
	Split  operators.In[event.CustomerSplit]
	Valued operators.In[event.CustomerValued]
	Erased operators.In[event.CustomerErased]

	MergedOut operators.Out[event.CustomerMerged]
	SplitOut  operators.Out[event.CustomerSplit]
	Value     operators.Out[event.CustomerValue]

	entries operators.Table[DirectoryEntry]
}

// DirectoryEntry is the row of one customer id.
type DirectoryEntry struct {
	Identifier string `v:"identifier"` // the founder's key; empty after an erasure
	Version    int64  `v:"version"`    // of the last value
}

const rowEntry = "entry"

// Declare implements operators.Operator.
func (o *Directory) Declare(d *operators.Declaration) {
	o.entries = operators.Keeps[DirectoryEntry](d, "entries", operators.MaxRows(1), operators.Inline())
	o.MergedOut = operators.Emits[event.CustomerMerged](d, "customer.merged")
	o.SplitOut = operators.Emits[event.CustomerSplit](d, "customer.split")
	o.Value = operators.Emits[event.CustomerValue](d, "customer.value")
	o.Merged = operators.On(d, "customer.merged", func(c operators.Context, e *event.CustomerMerged) error {
		o.MergedOut.Emit(c, c.Key(), e)
		return nil
	})
	o.Split = operators.On(d, "customer.split", func(c operators.Context, e *event.CustomerSplit) error {
		o.SplitOut.Emit(c, c.Key(), e)
		return nil
	})
	o.Valued = operators.On(d, "customer.valued", o.publishValue)
	o.Erased = operators.On(d, "customer.erased", o.eraseEntry)
	operators.Answers(d, "entry", o.queryEntry)
}

func (o *Directory) publishValue(c operators.Context, e *event.CustomerValued) error {
	if before, known := o.entries.Get(c, rowEntry); known && before.Version >= e.Version {
		return nil
	}
	o.entries.Set(c, rowEntry, DirectoryEntry{Identifier: e.Identifier, Version: e.Version})
	if e.Value != nil {
		o.Value.Emit(c, c.Key(), e.Value)
	}
	return nil
}

func (o *Directory) eraseEntry(c operators.Context, _ *event.CustomerErased) error {
	o.entries.Set(c, rowEntry, DirectoryEntry{Version: math.MaxInt64}) // a late value must not restore it
	return nil
}

// DirectoryQuestion asks for a [DirectoryEntry].
type DirectoryQuestion struct {
	Customer string `v:"customer"` // the id, which is also the key
}

func (o *Directory) queryEntry(r operators.Reader, _ *DirectoryQuestion) (*DirectoryEntry, error) {
	e, known := o.entries.Get(r, rowEntry)
	if !known {
		return nil, nil
	}
	return &e, nil
}
