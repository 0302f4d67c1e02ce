package order

import (
	"cmp"
	"slices"
	"strconv"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// Codes of an order whose number is known.
const (
	CodeOrderReused  = "order_reused"  // it is a different order
	CodeEditOutdated = "edit_outdated" // it says that it edits, but a later version has come
)

// Version is the newest version of an order. Only an order that came in several has the row.
type Version struct {
	Time    state.Time `v:"time"`  // event time
	Goods   uint64     `v:"goods"` // this and the next: see [terms.Hashes]
	Content uint64     `v:"content"`
	Edits   int64      `v:"edits"`   // accepted so far
	Applied int64      `v:"applied"` // the last edit that took effect: later ones are parked
}

const rowVersion = "version"

// Kinds of documents by which the versions of an order are recognised.
const (
	kindVersionID      = "version id"
	kindVersionGoods   = "version goods"
	kindVersionContent = "version content"
)

// The simple way to tell a retry from an edit is to compare the event with the stored order. That fails once
// versions overtake each other, as they do when they come through several partitions or are sent twice: a
// late copy of version 1 differs from version 2, and would undo it. So an order keeps two invariants:
//
//   - The version with the latest event time wins, in whichever sequence the versions arrive.
//   - Every version that the order has seen is recognised again, by its event's id and by its hashes.
//
// Nearly all orders have one version, and must not pay for this. The first version is therefore neither hashed nor
// given a row when it is placed. It is worked out from the order when a second comes.

// placeAgain handles an order whose number is known: a retry, an edit, a reopening or another order.
func (o *Order) placeAgain(e *event.OrderPlaced) error {
	r := o.describeRepeat(e)
	switch terms.Classify(r.Repeat) {
	case terms.Retry:
		return operators.ErrDuplicate
	case terms.LaterRetry:
		o.noteLaterRetry(&r)
		return operators.ErrDuplicateNoted
	case terms.RetryBehindCancel:
		return o.parkEvent(o.c, &Parked{Kind: kindPlacedAgain, Time: r.sent.Time}, true)
	case terms.AfterCancellation:
		return rejectCancelled(o.c.Key())
	case terms.Conflict:
		return operators.Rejectf(CodeOrderReused, "number %s is taken by the order of %s from source %s (%s, %s)",
			o.c.Key(), o.head.Placed, o.head.Source, o.head.Channel, o.head.Currency)
	case terms.Outdated:
		_, invalid := o.checkOrder(&r.terms)
		return cmp.Or(invalid, operators.Rejectf(CodeEditOutdated, "the order has a version of %s, which is later than %s", r.newest.Time, r.sent.Time))
	case terms.Overtaken:
		if _, err := o.checkOrder(&r.terms); err != nil {
			return err
		}
		o.recordOvertaken(&r)
		return nil
	case terms.Edit, terms.Reopening:
		if _, err := o.checkOrder(&r.terms); err != nil {
			return err
		}
		return o.applyVersion(o.recordNewest(&r))
	}
	panic("order: a repeat has no case")
}

// repeat is an order.placed whose number is known, with what the order knows of it.
type repeat struct {
	terms.Repeat
	terms        terms.Terms
	id           uint64 // hash of the event's id
	sent, newest Version
}

// describeRepeat compares an event with the order and its versions. It only reads.
func (o *Order) describeRepeat(e *event.OrderPlaced) (r repeat) {
	cause, h := o.c.Cause(), &o.head
	r.terms, r.id = terms.Of(e), trade.HashID(cause.ID)
	r.SaysEdit, r.SaysReopen, r.Awaited = e.Edit, e.Reopen, o.c.Request() != ""
	r.SameSource, r.SameEvent = cause.Source == h.Source, r.id == h.Event || o.hasSeen(kindVersionID, r.id)
	if r.IsResent() {
		return r // most repeats are, and nothing else counts for them
	}

	r.HasNoSource, r.IsReservation, r.PartlyShipped = h.Source == "", o.head.isReservation(), o.hasShipped()
	if o.level >= feature.OrderChanges {
		r.Cancelled, r.Cancelling = o.findCancellation(e.Reopen)
	}

	r.sent, r.newest = newVersion(&r.terms, o.c.EventTime()), o.readVersion()
	r.newest.Time = o.findLatestTime(&r.newest)
	r.Age = terms.Age(cmp.Compare(r.sent.Time, r.newest.Time))
	r.OtherMarket = r.terms.Channel != h.Channel || r.terms.Currency != h.Currency
	r.KnownGoods = r.sent.Goods == r.newest.Goods || o.hasSeen(kindVersionGoods, r.sent.Goods)
	r.KnownContent = o.hasSeen(kindVersionContent, r.sent.Content)
	r.Unchanged = r.sent.Content == r.newest.Content && !o.changesUnhashed(&r)
	return r
}

// changesUnhashed reports whether a term that the hashes leave out makes an event a new version.
func (o *Order) changesUnhashed(r *repeat) bool {
	if r.SaysEdit && r.terms.Backorder != o.head.Backorder {
		return true
	}
	// Another reservation is of use only to an order that may still lack units.
	namesAnother := r.terms.Reservation != "" && r.terms.Reservation != o.head.extras().Reservation
	return namesAnother && (o.head.State != Decided || o.hasFailed())
}

func (o *Order) hasSeen(kind string, hash uint64) bool {
	return o.documents.Stored(o.c, versionRow(kind, hash)) != nil
}

// findLatestTime returns the time before which a version is overtaken by the newest.
func (o *Order) findLatestTime(newest *Version) state.Time {
	retried, _ := o.documents.Get(o.c, versionRow(kindVersionContent, newest.Content))
	latest := max(newest.Time, retried.Time)
	if o.head.isReservation() { // a version from before its end must not revive it
		latest = max(latest, o.latestDocument(o.c, kindCancelled, ""))
	}
	return latest
}

// noteLaterRetry keeps the time of a retry. The order may have changed and changed back, with the version
// between still on its way.
func (o *Order) noteLaterRetry(r *repeat) {
	o.documents.Set(o.c, versionRow(kindVersionContent, r.sent.Content), Document{Time: r.sent.Time})
	o.documents.Set(o.c, versionRow(kindVersionID, r.id), Document{Time: r.sent.Time})
}

// recordEvent remembers the event of a version, so that it counts once.
func (o *Order) recordEvent(r *repeat) {
	if r.Reopens() {
		o.documents.Set(o.c, documentRow(kindReopened, ""), Document{Time: r.sent.Time})
	}
	o.documents.Set(o.c, versionRow(kindVersionID, r.id), Document{Time: r.sent.Time})
}

// recordOvertaken remembers a version that has come too late to take effect.
func (o *Order) recordOvertaken(r *repeat) {
	o.recordEvent(r)
	o.recordReplaced(o.c, &r.sent)
}

// recordNewest makes an event the order's newest version, and returns the edit that brings the order to it.
func (o *Order) recordNewest(r *repeat) *Parked {
	o.recordEvent(r)
	o.recordReplaced(o.c, &r.newest)
	v := r.sent
	v.Edits, v.Applied = r.newest.Edits+1, r.newest.Applied
	o.versions.Set(o.c, rowVersion, v)
	edit := &Edit{Number: v.Edits, Reopen: r.Reopens()}
	edit.storeTerms(&r.terms)
	return &Parked{Kind: kindEdited, Time: v.Time, Document: "edit " + strconv.FormatInt(v.Edits, 10), Lines: r.terms.Lines, Edit: edit}
}

// applyVersion applies an edit, at once or when the order is decided.
func (o *Order) applyVersion(p *Parked) error {
	if o.head.State != Decided {
		return o.parkEvent(o.c, p, true)
	}
	o.head.Request = o.c.Request()
	if err := o.applyEvent(p); err != nil {
		return err
	}
	if o.head.State == Decided && o.head.Request != "" {
		return operators.ErrDuplicate // it was to be reopened, but all that it asks for has shipped, so no decision follows
	}
	return nil
}

func (o *Order) hasFailed() bool {
	return slices.ContainsFunc(o.listLines(nil), func(l *Line) bool { return l.Failed > 0 })
}

func versionRow(kind string, hash uint64) string { return documentRow(kind, operators.RowNumber(hash)) }

func (o *Allocation) recordReplaced(c operators.Context, v *Version) {
	o.documents.Set(c, versionRow(kindVersionGoods, v.Goods), Document{Time: v.Time})
	o.documents.Set(c, versionRow(kindVersionContent, v.Content), Document{Time: v.Time})
}

func (o *Allocation) isEdited(r operators.Reader) bool {
	return o.versions.Stored(r, rowVersion) != nil
}

// readVersion returns the newest version. The first is derived from the order, so that placing
// one need not hash it.
func (o *Order) readVersion() Version {
	if v, edited := o.versions.Get(o.r, rowVersion); edited {
		return v
	}
	t := terms.Terms{Lines: ListOrdered(o.copyLines())}
	o.head.readTerms(&t)
	return newVersion(&t, o.head.Placed)
}

func newVersion(t *terms.Terms, at state.Time) Version {
	h := t.Hash()
	return Version{Time: at, Goods: h.Goods, Content: h.Content}
}
