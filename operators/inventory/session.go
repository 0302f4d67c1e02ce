package inventory

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory/journal"
	"anabranch.dev/state"
)

// compareCount takes what a count session saw of the SKU, and answers with the differences.
func (o *Operator) compareCount(c operators.Context, e *event.ItemCounted) error {
	v := o.beginTxn(c).beginComparison(e.Scope.Location)
	answer := &event.ItemCompared{Item: event.ShelfItem{SKU: e.SKU}}
	if len(e.Zones) > 0 {
		v.markTagged()
	}
	switch {
	case !v.isTagged(e):
		v.forgetObservation()
	case !v.isInScope(e):
	case v.isOutdated(&e.Scope) || v.hasMovedTooOften(e.Scope.Started):
		answer.Fault = operators.CodeLate
	case c.Level() < feature.CountEvidence:
		answer = v.trustSession(e)
		v.saveObservation()
	default:
		if answer = v.weighSession(e); answer.Deferred == nil {
			v.saveObservation()
		}
	}
	answer.Item.GTIN = e.GTIN
	o.Compared.Emit(c, e.Scope.Session, answer)
	return v.tx.storeChanges()
}

func refuseCount(e *event.ItemCounted, code string) (key string, answer *event.ItemCompared) {
	return e.Scope.Session, &event.ItemCompared{Item: event.ShelfItem{SKU: e.SKU, GTIN: e.GTIN}, Fault: code}
}

// isTagged reports whether each unit is taken to carry a tag. A GTIN alone may be just a barcode.
func (v *comparison) isTagged(e *event.ItemCounted) bool {
	if !v.isCountable() {
		return false
	}
	l, _ := v.tx.o.listing.Get(v.tx.c, "")
	return l.Tagged || e.GTIN != "" && (v.policy.Tagged == event.TaggedGTIN || v.policy.Tagged == event.TaggedCategory && e.CategorySeen)
}

// isCountable reports whether tags can tell the quantity, as they can't a weight. A bundle has none.
func (v *comparison) isCountable() bool {
	return v.product.Decimals == 0 && !v.tx.rules.isBundle() && !slices.Contains(v.policy.UntaggedCategories, v.product.Category)
}

// forgetObservation withdraws what was concluded while the SKU was taken to be tagged.
func (v *comparison) forgetObservation() {
	o, c := v.tx.o, v.tx.c
	if o.observations.Stored(c, v.location) == nil {
		return
	}
	v.Findings = nil
	v.markShelves()
	o.findingTimer.Clear(c, v.location)
	o.observations.Delete(c, v.location)
	if o.countedTags.HasRows(c) {
		o.countedTags.DeletePrefix(c, operators.RowKey(v.location))
	}
	o.listAt(c, v.location)
}

// isInScope reports whether the session saw the SKU or should have, or may end its deficit.
func (v *comparison) isInScope(e *event.ItemCounted) bool {
	isBooked := func(s *Shelf) bool { return s.OnHand > 0 || s.Found > 0 && v.tx.c.Level() >= feature.Deficits }
	return len(e.Zones) > 0 ||
		slices.ContainsFunc(v.tx.shelves, func(sh *shelf) bool { return isBooked(&sh.row) && e.Scope.CoversPool(sh.at.Pool) }) ||
		slices.ContainsFunc(v.listZones(), func(z event.ZoneTags) bool { return e.Scope.CoversZone(z.Zone) })
}

// isOutdated reports whether there is a newer count, or the movements since are no longer known.
func (v *comparison) isOutdated(s *event.CountScope) bool {
	forgotten := s.Started < v.tx.c.LogTime()-MovementsKept+clockSlack
	return s.Ended < v.FullyCounted ||
		slices.ContainsFunc(v.Counts, func(z ZoneCount) bool { return s.Ended < z.Ended && s.CoversZone(z.Seen.Zone) }) ||
		slices.ContainsFunc(v.tx.shelves, func(sh *shelf) bool { return s.Ended < sh.row.Counted || forgotten && s.Started < sh.row.Moved })
}

// maxSessionMovements bounds the work of a comparison, which adds them up several times.
//
// Limit (stores): Stock movements per SKU and location during a count session.
// Beyond (refusal): The session skips the SKU. Its summary counts skipped SKUs.
const maxSessionMovements = 2048

// hasMovedTooOften reports whether the location's shelves have more than [maxSessionMovements] from an event time on.
func (v *comparison) hasMovedTooOften(since state.Time) bool {
	moved, most := 0, limitsOf(v.tx.c).sessionMovements
	for _, sh := range v.tx.shelves {
		if sh.row.Moved < since {
			continue
		}
		v.tx.o.movements.ScanFrom(v.tx.c, sh.at.Key(), movementKey(sh.at, since), func(string, *Movement) bool {
			moved++
			return moved <= most
		})
	}
	return moved > most
}

// sightingsOf is when a session first and last saw the SKU. An unseen one is zero at its end.
func sightingsOf(e *event.ItemCounted) (first, last state.Time) {
	return max(e.Scope.Started, cmp.Or(e.First, e.Scope.Ended)), max(e.Scope.Started, cmp.Or(e.Last, e.Scope.Ended))
}

// measureGaps returns each balance's gap before a session, and the gap that its tags show.
func (v *comparison) measureGaps(e *event.ItemCounted) (before, gaps []int64) {
	for _, z := range e.Zones {
		v.ensureBalance(z.Pool)
	}
	for _, sh := range v.tx.shelves {
		if len(e.Scope.Zones) > 0 && e.Scope.CoversPool(sh.at.Pool) {
			v.ensureBalance(sh.at.Pool)
		}
	}
	before, gaps = v.listProvenGaps(), make([]int64, len(v.Balances))
	for i := range v.Balances {
		b := &v.Balances[i]
		if _, book := v.sumBook(b); e.Scope.CoversPool(b.Pool) {
			gaps[i] = v.judgeFullCount(e, b, book) - book
		} else {
			gaps[i] = v.judgeZoneCount(e, b, book, book+before[i]) - book
		}
	}
	return before, gaps
}

// applyGaps records a session's result, alerts it, and books what the policy allows.
func (v *comparison) applyGaps(e *event.ItemCounted, before, gaps []int64) *event.ItemCompared {
	v.recordSession(e, gaps)
	v.updateFindings(e.Scope.Session)
	answer := &event.ItemCompared{Item: v.describeItem()}
	answer.Item.Zones, answer.Item.Seen, answer.Item.Since = e.Zones, event.SumTags(e.Zones), 0

	_, at := sightingsOf(e)
	before = coverPools(before)
	for i, gap := range coverPools(gaps) {
		b := &v.Balances[i]
		// A count of some zones books only what it has found out itself.
		own := clampUnits(gap-before[i], min(0, gap), max(0, gap))
		if e.Scope.CoversPool(b.Pool) && v.mayBook(event.BookFullCounts) {
			v.bookGap(b, gap, at, e.Scope.Session)
		} else if own != 0 && v.mayBook(event.BookCounts) {
			v.bookGap(b, own, at, e.Scope.Session)
		}
		answer.Booked = answer.Booked || b.Gap != gaps[i]
	}
	if answer.Booked {
		v.dropBookedFindings()
	}
	return answer
}

// sumMovements adds up what came to and what left shelves after an event time.
func (tx *txn) sumMovements(shelves []*shelf, after state.Time) (came, left int64) {
	for _, sh := range shelves {
		for _, m := range tx.listMovements(sh, after) {
			came, left = came+max(0, m.Delta), left+max(0, -m.Delta)
		}
	}
	return came, left
}

// judgeFullCount returns the units that are there now: the tags, and what moved after the last of
// them was seen. A unit that moved while they were counted may be among them or not, and the book
// gets the benefit of that doubt.
func (v *comparison) judgeFullCount(e *event.ItemCounted, b *Balance, book int64) int64 {
	first, last := sightingsOf(e)
	shelves, tags := v.shelvesOf(b), sumPool(e.Zones, b.Pool)-b.countTakenSince(e)
	came, _ := v.tx.sumMovements(shelves, e.Scope.Started)
	_, left := v.tx.sumMovements(shelves, first-1)
	cameLater, leftLater := v.tx.sumMovements(shelves, last+event.Epoch-1)
	return clampUnits(book, tags-left+cameLater, tags+came-leftLater)
}

// judgeZoneCount revises the units believed to be there. The book knows no zones, so the tags are
// held against what these zones had, less all that may have been sold from them.
func (v *comparison) judgeZoneCount(e *event.ItemCounted, b *Balance, book, believed int64) int64 {
	var inside, anywhere, outside, leftInside, leftOutside int64
	for _, z := range v.listZones() {
		if z.Pool != b.Pool {
			continue
		}
		if left := v.countLeft(z); e.Scope.CoversZone(z.Zone) {
			inside, leftInside = inside+z.Tags, max(leftInside, left)
		} else if z.Zone != "" {
			outside, leftOutside = outside+z.Tags, max(leftOutside, left)
		} else {
			anywhere += z.Tags
		}
	}
	had := inside + anywhere
	inside, outside = inside-leftInside, max(0, outside-leftOutside)
	first, _ := sightingsOf(e)
	_, left := v.tx.sumMovements(v.shelvesOf(b), first-1)
	tags := sumPool(e.Zones, b.Pool) - b.countTakenSince(e)
	if tags < inside { // unless another zone's count has shown where they went
		believed = min(believed, max(believed-(inside-tags), tags+outside))
	} else if tags > had && believed < book {
		believed = min(book, believed+tags-had)
	}
	return max(believed, tags-left)
}

// countLeft is how many units may have left a zone unnoticed.
func (v *comparison) countLeft(z event.ZoneTags) int64 {
	i := slices.IndexFunc(v.Counts, func(c ZoneCount) bool { return c.Seen.Zone == z.Zone && c.Seen.Pool == z.Pool })
	if _, live := findZone(v.Live, z); live || i < 0 {
		return 0
	}
	return v.Counts[i].Left
}

// recordSession replaces the counts of the session's zones, and the gaps.
func (v *comparison) recordSession(e *event.ItemCounted, gaps []int64) {
	s := &e.Scope
	for _, z := range v.listZones() {
		if tags, _ := findZone(e.Zones, z); tags < z.Tags && s.CoversZone(z.Zone) {
			v.balanceOf(z.Pool).Lost = z.Zone
		}
	}
	v.Counts = slices.DeleteFunc(v.Counts, func(z ZoneCount) bool { return s.CoversZone(z.Seen.Zone) })
	v.Live = slices.DeleteFunc(slices.Clone(v.Live), func(z event.ZoneTags) bool { return z.Tags == 0 && s.CoversZone(z.Zone) })
	first, last := sightingsOf(e)
	_, left := v.tx.sumMovements(v.tx.shelves, first-1)
	for i := range v.Balances {
		left += v.Balances[i].countTakenSince(e)
	}
	for i := range v.Counts {
		if z := &v.Counts[i].Seen; z.Zone == "" { // some of these now have a zone
			z.Tags = max(0, z.Tags-sumPool(e.Zones, z.Pool))
		}
	}
	for _, z := range e.Zones {
		if z.Zone == "" { // there is one count to a zone
			v.Counts = slices.DeleteFunc(v.Counts, func(c ZoneCount) bool { return c.Seen.Zone == "" && c.Seen.Pool == z.Pool })
		}
		v.Counts = append(v.Counts, ZoneCount{Seen: z, Ended: s.Ended, Left: left})
	}
	operators.CountForgotten(v.tx.c, "zone_counts", len(v.Counts)-2*event.MaxItemZones)
	v.Counts = v.Counts[max(0, len(v.Counts)-2*event.MaxItemZones):]
	if len(s.Zones) == 0 {
		v.FullyCounted = s.Ended
	}
	for i := range v.Balances {
		b := &v.Balances[i]
		_, book := v.sumBook(b)
		gaps[i] = max(gaps[i], -book)
		b.Gap, b.Counted, b.Hidden = gaps[i], max(b.Counted, last), max(0, book+gaps[i]-sumPool(v.Live, b.Pool))
		b.Sighted = sumPool(v.Live, b.Pool)
		for _, sh := range v.shelvesOf(b) { // only a count that is yet to come replaces this one
			b.Counted = max(b.Counted, sh.row.Counted)
		}
	}
}

func (v *comparison) mayBook(what string) bool {
	order := event.ListBookModes()
	return slices.Index(order, v.policy.Book) >= slices.Index(order, what) &&
		(len(v.policy.BookLocations) == 0 || slices.Contains(v.policy.BookLocations, v.location))
}

// bookGap changes a balance's book by units. It books a count, not an adjustment, so that a sale
// which is reported late is not taken off twice.
func (v *comparison) bookGap(b *Balance, units int64, at state.Time, document string) {
	shelves := v.shelvesOf(b)
	if len(shelves) == 0 && units > 0 {
		shelves = []*shelf{v.tx.resolveShelf(v.location, b.Pool)}
	}
	_, deficit := v.sumDeficit(b)
	for i, loss := range spreadLoss(shelves, max(0, -units)) {
		sh := shelves[i]
		before, asOf := sh.row.balance(), max(at, sh.row.Counted)
		if i == 0 {
			loss -= max(0, units)
		}
		came, left := v.tx.sumMovements(shelves[i:i+1], asOf)
		counted := max(0, before.OnHand-loss-came+left)
		v.tx.applyCount(sh, counted, asOf, asOf, document)
		v.tx.recorder.noteBooking(sh, before, counted, asOf, journal.Cause{Kind: journal.RFID, Document: document})
		booked := sh.row.OnHand - before.OnHand
		b.Gap -= booked
		_, remaining := v.sumDeficit(b)
		if v.tx.c.Level() >= feature.CountEvidence {
			b.Surplus = b.Surplus.addUnits(booked+deficit-remaining, at)
		}
		b.History, deficit = pastCounts(b.History).afterBooking(0, booked+deficit-remaining), remaining
		b.followTaken(0, 0, -booked)
	}
}
