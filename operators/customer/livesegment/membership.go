package livesegment

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Memberships publishes who enters and leaves live segments. Its key is a customer id.
//
// Homes send whole lists, and this stage publishes how each differs from the one before. The records
// of an id and a segment therefore alternate, whichever homes the lists come from.
type Memberships struct {
	Segmented operators.In[Segmented]            `name:"customer.segmented" call:"publishChanges" since:"feature.Segments"`
	Erased    operators.In[event.CustomerErased] `name:"customer.erased" call:"eraseCustomer" erases:"customer" since:"feature.ErasedBuyers"`

	Expired operators.In[event.CustomerExpired] `name:"customer.expired" call:"expireCustomer" since:"feature.Retention"`

	Entered operators.Out[event.SegmentChanged] `name:"segment.entered" topic:"segments"`
	Left    operators.Out[event.SegmentChanged] `name:"segment.left" topic:"segments"`

	// An id has one of these rows. An empty list is kept only to refuse older ones.
	current operators.Table[Membership] `name:"current" rows:"1" opts:"inline" erase:"by_handler"`
	emptied operators.Table[Membership] `name:"emptied" lifetime:"30*state.Day" erase:"remains"`
}

// Segmented ("customer.segmented") lists all live segments of a customer id.
type Segmented struct {
	Segments []string `v:"segments"`
	Reason   string   `v:"reason"`
	Policy   int64    `v:"policy"` // version
	Moves    int64    `v:"moves"`  // of the founder: one home's lists arrive in order, but a later home's may overtake them

	Recipients []event.Recipient `v:"recipients" since:"feature.Recipients" rare:"true"`
}

// Membership is what is published about a customer id.
type Membership struct {
	Segments []string `v:"segments"`
	Moves    int64    `v:"moves"`
}

func (o *Memberships) publishChanges(c operators.Context, e *Segmented) error {
	before, known := o.current.Get(c, "")
	if !known {
		before, _ = o.emptied.Get(c, "")
	}
	if e.Moves < before.Moves {
		return nil
	}
	publish := func(out operators.Out[event.SegmentChanged], names, except []string) {
		for _, name := range names {
			if !slices.Contains(except, name) {
				out.Emit(c, c.Key(), &event.SegmentChanged{Customer: c.Key(), Segment: name, Reason: e.Reason,
					Policy:     event.PolicyRef{Name: policy.NameSegments, Version: e.Policy},
					Recipients: state.PointToList(e.Recipients)})
			}
		}
	}
	publish(o.Left, before.Segments, e.Segments)
	publish(o.Entered, e.Segments, before.Segments)
	if e.Reason == event.SegmentErased {
		operators.ForgetNumbers(c)
	}
	keep, drop := o.current, o.emptied
	if len(e.Segments) == 0 {
		keep, drop = drop, keep
	}
	drop.Delete(c, "")
	keep.Set(c, "", Membership{Segments: e.Segments, Moves: e.Moves})
	return nil
}

// eraseCustomer is for a customer who has left all segments earlier, and for whom no list comes. One that does come
// has the last records, so publishChanges forgets their numbers again.
func (o *Memberships) eraseCustomer(c operators.Context, _ *event.CustomerErased) error {
	operators.ForgetNumbers(c)
	return nil
}

// expireCustomer follows the id's last list. A returning customer counts their moves from 0 again, so the emptied row
// would refuse their lists.
func (o *Memberships) expireCustomer(c operators.Context, _ *event.CustomerExpired) error {
	if !o.current.HasRows(c) {
		o.emptied.Delete(c, "")
		operators.ForgetNumbers(c)
	}
	return nil
}
