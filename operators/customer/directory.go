package customer

import (
	"math"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Directory speaks of customers. Its key is a customer's id.
//
// A customer may be kept anywhere, and move; his id stays. What is said of him is
// numbered here, without a gap, and of two values the later one stands, whichever way it
// came. An id leads to the identifier that the customer was named after, and that to his
// home: also the id of one who is another's alias by now.
//
// Homes and identifiers say nothing outside themselves: numbers stand with who gives
// them, and would name an erased person's identifier for weeks.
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

// DirectoryEntry is what is known of an id.
type DirectoryEntry struct {
	Identifier string `v:"identifier"` // key of the one that the customer was named after; "": he was erased
	Version    int64  `v:"version"`    // of the last value
}

const rowEntry = "entry"

// Declare implements operators.Operator.
func (o *Directory) Declare(d *operators.Declaration) {
	o.entries = operators.Keeps[DirectoryEntry](d, "entries", operators.MaxRows(1))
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
	o.Valued = operators.On(d, "customer.valued", o.valued)
	o.Erased = operators.On(d, "customer.erased", o.erased)
	operators.Answers(d, "entry", o.answer)
}

func (o *Directory) valued(c operators.Context, e *event.CustomerValued) error {
	if before, known := o.entries.Get(c, rowEntry); known && before.Version >= e.Version {
		return nil
	}
	o.entries.Set(c, rowEntry, DirectoryEntry{Identifier: e.Identifier, Version: e.Version})
	if e.Value != nil {
		o.Value.Emit(c, c.Key(), e.Value)
	}
	return nil
}

func (o *Directory) erased(c operators.Context, _ *event.CustomerErased) error {
	o.entries.Set(c, rowEntry, DirectoryEntry{Version: math.MaxInt64}) // a late value must not bring him back
	return nil
}

// DirectoryQuestion asks where a customer is found.
type DirectoryQuestion struct {
	Customer string `v:"customer"` // his id, which is the key too
}

func (o *Directory) answer(r operators.Reader, _ *DirectoryQuestion) (*DirectoryEntry, error) {
	e, known := o.entries.Get(r, rowEntry)
	if !known {
		return nil, nil
	}
	return &e, nil
}
