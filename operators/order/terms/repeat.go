package terms

// Repeat describes an order.placed whose number is known, beside the order that has the number.
type Repeat struct {
	// The event.
	SameEvent  bool // the order has had an event with this id
	SaysEdit   bool
	SaysReopen bool
	Awaited    bool // POST /v1/orders waits for its decision
	SameSource bool // it comes from the source that placed the order

	// The order.
	HasNoSource   bool // it was imported, or placed below feature.OrderEdits
	IsImported    bool // it is false below feature.TableChanges
	IsReservation bool
	WasClosed     bool // it has had a cancellation with if_open and without lines
	Cancelled     bool // cancellations before the event have taken all that was not shipped
	Cancelling    bool // a cancellation before the event waits for the running attempt
	PartlyShipped bool

	// The event's terms.
	OtherMarket  bool // its channel or currency is not the order's
	KnownGoods   bool // some version of the order has the same [Hashes.Goods]
	KnownContent bool // an earlier version has the same [Hashes.Content]
	Unchanged    bool // it would change nothing of the newest version
	Age          Age
}

// Age says how an event's time compares with that of the order's newest version.
type Age int

// The ages are the results of cmp.Compare.
const (
	Older Age = iota - 1
	SameTime
	Newer
)

// Case is what an order.placed with a known number is.
type Case int

// The cases, with what follows from each.
const (
	Retry             Case = iota // it is a duplicate, and changes nothing
	LaterRetry                    // it is a duplicate, but its time becomes that of the newest version
	RetryBehindCancel             // it waits for the cancellation, to be refused if that leaves nothing
	Edit                          // it becomes the newest version
	Reopening                     // it becomes the newest version, and the cancelled units are ordered again
	Overtaken                     // a later version has come first, so it has no effect
	Outdated                      // the same, but it says edit or reopen, so it is refused as edit_outdated
	AfterCancellation             // it is refused as order_cancelled
	Conflict                      // it is another order, and is refused as order_reused
)

// Classify names the case of a repeat. The first row that applies counts. This is the table under
// "Edit an order" in docs/reference/topics/sales.md.
func Classify(r Repeat) Case {
	reopens := r.Reopens()
	// Any source may change an order if it says so. A shop that reports states says reopen with each, and can't say
	// edit, since it does not know which of its orders were imported.
	insists := r.SaysEdit || reopens || r.SaysReopen && r.IsImported
	isForeign := !r.SameSource && !insists || r.OtherMarket

	switch {
	case r.IsResent():
		return Retry
	case r.Cancelled && !reopens && !r.PartlyShipped:
		return AfterCancellation

	// POST /v1/orders never edits. The API compares the terms, and answers with the decision or a conflict.
	case r.Awaited && !reopens:
		return Retry
	case r.HasNoSource && !insists:
		return Retry

	case isForeign && r.KnownGoods && !insists:
		return Retry // a second system reports the same order
	case isForeign:
		return Conflict

	case reopens && r.Age != Older:
		return Reopening
	case reopens:
		return r.classifyOlder()

	case r.Unchanged && r.waitsForCancellation():
		return RetryBehindCancel
	case r.Unchanged && r.Age == Newer:
		return LaterRetry
	case r.Unchanged, r.KnownContent && r.Age != Newer:
		return Retry

	case r.Age == Older:
		return r.classifyOlder()
	}
	return Edit
}

// classifyOlder names the case of a version that differs, and is older than the newest. A reservation's
// versions always say edit and reopen, so their sender has not asked to hear of it. Nor has one that reports states.
func (r *Repeat) classifyOlder() Case {
	if (r.SaysEdit || r.Reopens() && !r.WasClosed) && !r.IsReservation {
		return Outdated
	}
	return Overtaken
}

// IsResent reports whether the order has had this very event. Ids are unique only within a source.
func (r *Repeat) IsResent() bool { return r.SameEvent && (r.SameSource || r.SaysEdit) }

// Reopens reports whether the event asks to undo a cancellation, and there is one.
func (r *Repeat) Reopens() bool { return r.SaysReopen && (r.Cancelled || r.waitsForCancellation()) }

// waitsForCancellation reports whether the event can take its turn behind a parked cancellation. A caller
// that waits for an answer can't.
func (r *Repeat) waitsForCancellation() bool { return r.Cancelling && !r.Awaited }
