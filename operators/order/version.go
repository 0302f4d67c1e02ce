package order

import (
	"cmp"
	"strconv"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/state"
)

// Codes of an order whose number is known.
const (
	// Dead letter: An order with a different source, channel or currency already has this number.
	// Remedy: Give each shop's order numbers a distinct prefix, and resend the order.
	CodeOrderReused = "order_reused"
	// Dead letter: An order sets `edit` or `reopen`, but a version with a later `time` has already arrived.
	// Remedy: Check the order, and resend the edit with a new `time`.
	CodeEditOutdated = "edit_outdated"
)

// Kinds of documents by which the versions of an order are recognised.
const (
	kindVersionID      = "version id"
	kindVersionGoods   = "version goods"
	kindVersionContent = "version content"
)

// versionLog remembers the versions in which an order has come, and compares a further one with them.
type versionLog struct {
	*call
	parking     *intake.Parking
	documentLog *intake.DocumentLog

	documents operators.Table[intake.Document]
	versions  operators.Table[orderrow.Version]
	sentLines operators.Table[SentLine]
}

// The simple way to tell a retry from an edit is to compare the event with the stored order. That fails once
// versions overtake each other, as they do when they come through several partitions or are sent twice: a
// late copy of version 1 differs from version 2, and would undo it. So an order keeps two invariants:
//
//   - The version with the latest event time wins, in whichever sequence the versions arrive.
//   - Every version that the order has seen is recognised again, by its event's id and by its hashes.
//
// Nearly all orders have one version, and must not pay for this. The first version is therefore neither hashed nor
// given a row when it is placed. It is worked out from the order when a second comes.

// repeat is an order.placed whose number is known, with what the order knows of it.
type repeat struct {
	terms.Repeat
	terms        terms.Terms
	id           uint64 // hash of the event's id
	sent, newest orderrow.Version
	sentLines    map[int64]SentLine // by number; set if the event was completed with the other lines
	hasLaterLine bool               // the event has raised the time of one of those lines
}

// describeRepeat compares an event with the order and its versions. It only reads.
func (vl *versionLog) describeRepeat(e *event.OrderPlaced) (r repeat) {
	cause, h := vl.c.Cause(), &vl.head
	r.terms, r.id = terms.Of(e), intake.HashID(cause.ID)
	r.SaysEdit, r.SaysReopen, r.Awaited = e.Edit, e.Reopen, vl.c.Request() != ""
	r.SameSource, r.SameEvent = cause.Source == h.Source, r.id == h.Event || vl.hasSeen(kindVersionID, r.id)
	if r.IsResent() {
		return r // most repeats are, and nothing else counts for them
	}

	r.HasNoSource, r.IsReservation, r.PartlyShipped = h.Source == "", vl.head.IsReservation(), vl.isPartlyShipped()
	r.IsImported, r.WasClosed = h.IsImported(), vl.documentLog.LatestClosing(vl.c) != 0
	r.Cancelled, r.Cancelling = vl.findCancellation(e.Reopen)

	r.sent, r.newest = newVersion(&r.terms, vl.c.EventTime()), vl.readVersion()
	r.newest.Time = vl.findLatestTime(&r.newest)
	r.Age = terms.Age(cmp.Compare(r.sent.Time, r.newest.Time))
	r.OtherMarket = r.terms.Channel != h.Channel || r.terms.Currency != h.Currency
	r.KnownGoods = r.sent.Goods == r.newest.Goods || vl.hasSeen(kindVersionGoods, r.sent.Goods)
	r.KnownContent = vl.hasSeen(kindVersionContent, r.sent.Content)
	r.Unchanged = r.sent.Content == r.newest.Content && !vl.changesUnhashed(&r)
	r.SaysReopen = r.SaysReopen && !vl.documentLog.KeepsCancellation(vl.c, r.Repeat, h.Kind() == orderrow.PastOrder)
	r.trimToLevel(vl.level, e)
	return r
}

// changesUnhashed reports whether a term that the hashes leave out makes an event a new version.
func (vl *versionLog) changesUnhashed(r *repeat) bool {
	if r.SaysEdit && r.terms.Backorder != vl.head.Backorder {
		return true
	}
	// Another reservation is of use only to an order that may still lack units.
	namesAnother := r.terms.Reservation != "" && r.terms.Reservation != vl.head.ReadExtras().Reservation
	return namesAnother && (!vl.head.IsDecided() || vl.rows.HasFailed())
}

func (vl *versionLog) hasSeen(kind string, hash uint64) bool {
	return vl.documents.Stored(vl.c, versionRow(kind, hash)) != nil
}

// findLatestTime returns the time before which a version is overtaken by the newest.
func (vl *versionLog) findLatestTime(newest *orderrow.Version) state.Time {
	retried, _ := vl.documents.Get(vl.c, versionRow(kindVersionContent, newest.Content))
	latest := max(newest.Time, retried.Time, vl.documentLog.LatestClosing(vl.c))
	if vl.head.IsReservation() { // a version from before its end must not revive it
		latest = max(latest, vl.documentLog.LatestDocument(vl.c, intake.KindCancelled, ""))
	}
	return latest
}

// hasOvertaken reports whether the order has a version that is later than a cancellation with if_open.
func (vl *versionLog) hasOvertaken(p *intake.Parked) bool {
	newest := vl.readVersion()
	retried, _ := vl.documents.Get(vl.c, versionRow(kindVersionContent, newest.Content))
	return p.IsOvertaken(max(newest.Time, retried.Time))
}

// noteLaterRetry keeps the time of a retry. The order may have changed and changed back, with the version
// between still on its way.
func (vl *versionLog) noteLaterRetry(r *repeat) {
	vl.storeSentLines(r)
	vl.documents.Set(vl.c, versionRow(kindVersionContent, r.sent.Content), intake.Document{Time: r.sent.Time})
	vl.documents.Set(vl.c, versionRow(kindVersionID, r.id), intake.Document{Time: r.sent.Time})
}

// recordEvent remembers the event of a version, so that it counts once.
func (vl *versionLog) recordEvent(r *repeat) {
	if r.Reopens() {
		vl.documents.Set(vl.c, intake.DocumentRow(intake.KindReopened, ""), intake.Document{Time: r.sent.Time})
	}
	vl.documents.Set(vl.c, versionRow(kindVersionID, r.id), intake.Document{Time: r.sent.Time})
}

// recordOvertaken remembers a version that has come too late to take effect.
func (vl *versionLog) recordOvertaken(r *repeat) {
	vl.recordEvent(r)
	vl.recordReplaced(&r.sent)
}

// recordNewest makes an event the order's newest version, and returns the edit that brings the order to it.
func (vl *versionLog) recordNewest(r *repeat) *intake.Parked {
	vl.recordEvent(r)
	vl.recordReplaced(&r.newest)
	vl.storeSentLines(r)
	v := r.sent
	v.Edits, v.Applied = r.newest.Edits+1, r.newest.Applied
	v.Removed = r.newest.Removed
	vl.versions.Set(vl.c, orderrow.VersionKey, v)
	edit := &terms.ParkedEdit{Number: v.Edits, Reopen: r.Reopens(), IsDelayed: operators.IsDelayed(vl.c)}
	edit.IsLate = vl.level >= feature.LineIdentity && v.Time < vl.documentLog.LatestCancellation(vl.c)
	edit.StoreTerms(&r.terms)
	return &intake.Parked{Kind: intake.KindEdited, Time: v.Time, Document: "edit " + strconv.FormatInt(v.Edits, 10), Lines: r.terms.Lines, Edit: edit}
}

func versionRow(kind string, hash uint64) string {
	return intake.DocumentRow(kind, operators.RowNumber(hash))
}

func (vl *versionLog) recordReplaced(v *orderrow.Version) {
	vl.documents.Set(vl.c, versionRow(kindVersionGoods, v.Goods), intake.Document{Time: v.Time})
	vl.documents.Set(vl.c, versionRow(kindVersionContent, v.Content), intake.Document{Time: v.Time})
}

// readVersion returns the newest version. The first is derived from the order, so that placing
// one need not hash it.
func (vl *versionLog) readVersion() orderrow.Version {
	if v, edited := vl.versions.Get(vl.r, orderrow.VersionKey); edited {
		return v
	}
	t := terms.Terms{Lines: ListOrdered(vl.rows.CopyLines())}
	vl.head.ReadTerms(&t)
	return newVersion(&t, vl.head.Placed)
}

func newVersion(t *terms.Terms, at state.Time) orderrow.Version {
	h := t.Hash()
	return orderrow.Version{Time: at, Goods: h.Goods, Content: h.Content}
}

// findCancellation reports whether the order is cancelled, or has a cancellation parked, and in both cases only if
// the call's event is later. An earlier one is a copy of the order that has come late.
func (vl *versionLog) findCancellation(reopen bool) (cancelled, parked bool) {
	at := vl.documentLog.LatestCancellation(vl.c)
	if now := vl.c.EventTime(); now < at || now == at && !reopen {
		return false, false
	}
	if !vl.head.IsDecided() {
		return false, vl.parking.HasCancellation(vl.c)
	}
	cancelled = isCancelled(vl.rows.ListLines(nil))
	if !vl.parking.HasQueue(vl.c) {
		return cancelled, false
	}
	// A reopening may still be among the parked events. Its time alone can't tell, since a later cancellation may have the same.
	v, _ := vl.versions.Get(vl.r, orderrow.VersionKey)
	isReopening := v.Applied < v.Edits && vl.documentLog.LatestDocument(vl.c, intake.KindReopened, "") >= max(at, 1)
	return cancelled && !isReopening, vl.parking.HasCancellation(vl.c)
}
