package inventory

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A tag that has left unpaid lowers its balance's gap, as a count would that proved it missing. So its unit is not
// promised until the alert is withdrawn, a count reads the tag, or the book is corrected.

// TakenTag is a tag that a balance's gap includes because of an alert.
type TakenTag struct {
	Hash       uint64     `v:"hash"`
	Time       state.Time `v:"time"`
	WasCounted bool       `v:"counted"` // so it has left, and is no part of a delivery
}

const (
	// Limit (stores): Tags in `unsold_exit` alerts per SKU and location that are promised again when their alert is
	// withdrawn.
	// Beyond (forgets taken_tags): The oldest are promised again only after a count.
	maxTakenTags = 256
	// deliveryWalk is how far apart a delivery's record and its way in through an exit may be. Antennas know no direction.
	deliveryWalk = 2 * state.Hour
)

func (o *Operator) recordTaken(c operators.Context, e *event.TagTaken) error {
	v := o.beginTxn(c).beginComparison(e.Location)
	tag := TakenTag{Hash: uint64(event.HashTag(e.EPC)), Time: e.Time}
	hasChanged := false
	if e.IsWithdrawn {
		hasChanged = v.returnTag(tag)
	} else if v.isCountable() {
		hasChanged = v.takeTag(tag)
	}
	if hasChanged {
		v.updateFindings("")
		v.saveObservation()
	}
	return v.tx.storeChanges()
}

// findTaken returns the balance that has a tag among its taken ones, or nil.
func (v *comparison) findTaken(hash uint64) (b *Balance, at int) {
	for i := range v.Balances {
		b = &v.Balances[i]
		if at = slices.IndexFunc(b.Taken, func(t TakenTag) bool { return t.Hash == hash }); at >= 0 {
			return b, at
		}
	}
	return nil, 0
}

func (v *comparison) takeTag(tag TakenTag) (hasChanged bool) {
	if b, at := v.findTaken(tag.Hash); b != nil {
		b.Taken = slices.Clone(b.Taken)
		b.Taken[at].Time = max(b.Taken[at].Time, tag.Time)
		return true
	}
	b := v.findBalanceOf(&tag)
	if b == nil || !v.isNewLoss(b, tag) {
		return false
	}
	b.Alerted = max(b.Alerted, tag.Time)
	if v.mayBeDelivery(b, tag) {
		b.excuseTag(tag)
		return true
	}
	b.addToGap(-1, tag.Time)
	operators.CountForgotten(v.tx.c, "taken_tags", len(b.Taken)+1-maxTakenTags)
	b.Taken = slices.Concat(b.Taken[max(0, len(b.Taken)+1-maxTakenTags):], []TakenTag{tag})
	if tag.Time > b.Counted {
		for i := range v.Counts { // a count of its zone must not miss it a second time
			v.Counts[i].Left++
		}
	}
	if !b.Watched { // fixed readers report the loss with its zone
		v.confirmSilently(b)
	}
	return true
}

// findBalanceOf returns the balance in which a count has read a tag, else the first that has units, else nil.
func (v *comparison) findBalanceOf(tag *TakenTag) (found *Balance) {
	for i := range v.Balances {
		b := &v.Balances[i]
		if _, book := v.sumBook(b); book+b.Gap <= 0 {
			continue
		}
		tags, _ := v.tx.o.countedTags.Get(v.tx.c, operators.RowKey(v.location, b.Pool))
		tag.WasCounted = tags.contains(uint32(tag.Hash))
		if tag.WasCounted {
			return b
		}
		if found == nil {
			found = b
		}
	}
	return found
}

// isNewLoss reports whether an alert tells more than the book and the counts since.
func (v *comparison) isNewLoss(b *Balance, tag TakenTag) bool {
	shelves := v.shelvesOf(b)
	if len(shelves) == 0 || slices.ContainsFunc(shelves, func(sh *shelf) bool { return sh.row.Counted > tag.Time }) {
		return false
	}
	return !b.isCountedLongAfter(tag.Time) || b.Unconfirmed > 0
}

func (b *Balance) isCountedLongAfter(at state.Time) bool {
	return len(b.History) > 0 && b.History[0].Zones == 0 && b.Counted > at+deliveryWalk
}

// mayBeDelivery reports whether a tag may have been on its way in. Each unit that came explains one tag.
func (v *comparison) mayBeDelivery(b *Balance, tag TakenTag) bool {
	since := tag.Time - deliveryWalk
	if tag.WasCounted || b.isCountedLongAfter(tag.Time) || v.hasMovedTooOften(since) {
		return false
	}
	came, _ := v.tx.sumMovements(v.shelvesOf(b), since)
	for _, other := range b.Excused {
		if other.Time >= since && other.Hash != tag.Hash {
			came--
		}
	}
	return came > 0
}

// excuseTag notes that a unit which came has explained a tag.
func (b *Balance) excuseTag(tag TakenTag) {
	recent := slices.DeleteFunc(slices.Clone(b.Excused), func(other TakenTag) bool {
		return other.Time < tag.Time-deliveryWalk || other.Hash == tag.Hash
	})
	b.Excused = append(recent[max(0, len(recent)+1-maxTakenTags):], tag)
}

// countTakenSince returns how many of the tags that a session has read have left unpaid since. The session does not say
// when it read each tag. But one that it has read after the exit is reported as found, which withdraws the alert.
func (b *Balance) countTakenSince(e *event.ItemCounted) (tags int64) {
	first, last := sightingsOf(e)
	hashes, isComplete := findHashes(e, b.Pool)
	for _, t := range b.Taken {
		if t.Time > first && t.isAmong(hashes) || t.Time > last && !isComplete {
			tags++
		}
	}
	return tags
}

func (t *TakenTag) isAmong(hashes []byte) bool {
	for i := range event.CountTagHashes(hashes) {
		if uint64(event.TagHashAt(hashes, i)) == t.Hash {
			return true
		}
	}
	return false
}

// settleTaken drops the taken tags that a session has had the last word on.
func (p *balanceCount) settleTaken(e *event.ItemCounted) {
	first, _ := sightingsOf(e)
	hashes, _ := findHashes(e, p.Pool)
	p.Taken = slices.DeleteFunc(slices.Clone(p.Taken), func(t TakenTag) bool {
		return t.Time <= first && (p.isFull || t.isAmong(hashes))
	})
	p.Overdrawn = min(p.Overdrawn, int64(len(p.Taken)))
	p.Excused = slices.DeleteFunc(slices.Clone(p.Excused), func(t TakenTag) bool { return t.Time < first-deliveryWalk })
}

// addToGap changes the gap by a unit that left or came back at a time, and with it the counts before that time.
func (b *Balance) addToGap(units int64, at state.Time) {
	b.Gap += units
	b.History = slices.Clone(b.History)
	for i := range b.History {
		if b.History[i].Sighted < at {
			b.History[i].Gap += units
		} else if i == 0 {
			b.Unconfirmed = max(0, b.Gap-b.History[0].Gap)
		}
	}
}

// confirmSilently makes a balance's shortfall a lasting one. It needs no alert beside that of the exit.
func (v *comparison) confirmSilently(b *Balance) {
	v.Findings = slices.DeleteFunc(slices.Clone(v.Findings), func(f Finding) bool {
		return f.Difference.Kind == event.DifferenceMissing && f.Difference.Pool == b.Pool
	})
	v.Findings = append(v.Findings, Finding{Since: v.tx.c.LogTime(),
		Difference: event.Difference{Kind: event.DifferenceMissing, Pool: b.Pool, Lasting: true}})
}

func (v *comparison) returnTag(tag TakenTag) (hasChanged bool) {
	b, at := v.findTaken(tag.Hash)
	if b == nil || b.Taken[at].Time > tag.Time { // a later alert names it
		return false
	}
	b.addToGap(1, b.Taken[at].Time)
	if b.Overdrawn > 0 { // its sale has raised the gap already
		b.Gap--
		b.Overdrawn--
	}
	b.Taken = slices.Delete(slices.Clone(b.Taken), at, at+1)
	return true
}

// followTaken updates the taken tags after a booking. Units that came explain the unknown tags that have just passed an
// exit. Units that a correction has written off settle the oldest tags.
func (b *Balance) followTaken(came int64, cameAt state.Time, writtenOff int64) {
	if len(b.Taken) == 0 {
		return
	}
	taken := b.Taken[min(max(0, writtenOff), int64(len(b.Taken))):]
	b.Taken = nil
	for _, t := range taken {
		if came > 0 && !t.WasCounted && max(cameAt-t.Time, t.Time-cameAt) <= deliveryWalk {
			b.addToGap(1, t.Time)
			b.excuseTag(t)
			came--
		} else {
			b.Taken = append(b.Taken, t)
		}
	}
	b.Overdrawn = min(b.Overdrawn, int64(len(b.Taken)))
}
