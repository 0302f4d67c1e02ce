package hold

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// enqueueClaim lets a claim wait at all its places.
func (b *Book) enqueueClaim(c operators.Context, claim *Claim, key string, sums []placeSum) {
	claim.State, claim.Number = Queued, nextNumber(sums)
	for _, s := range sums {
		s.marks.Queued++
		b.queue.Set(c, queueKey(s.at, claim.Number), Pointer{Claim: key})
	}
	b.claims.write(c, key, claim)
}

// dequeueClaim takes a claim out of the queues of its places.
func (b *Book) dequeueClaim(c operators.Context, r Resource, claim *Claim, sums []placeSum) {
	for _, s := range sums {
		r.Marks(s.at).Queued--
		b.queue.Delete(c, queueKey(s.at, claim.Number))
	}
}

// firstClaim returns the key of a place's first claim in an index, or "".
func firstClaim(c operators.Context, index operators.Table[Pointer], at Place) (key string) {
	if _, p := operators.Seek(c, index, at.Key(), ""); p != nil {
		return p.Claim
	}
	return ""
}

// ServeQueue answers the claims at the head of a place's queue: it grants those that fit and refuses
// those that decided holds make impossible. It returns the rest of budget, the call's share of
// [MaxAnswers]; 0 means that more may wait.
func (b *Book) ServeQueue(c operators.Context, r Resource, at Place, budget int) int {
	work := []Place{at}
	for len(work) > 0 && budget > 0 {
		at := work[len(work)-1]
		key := ""
		if r.Marks(at).Queued > 0 {
			key = firstClaim(c, b.queue, at)
		}
		if key == "" {
			work = work[:len(work)-1]
			continue
		}
		claim, open := b.claims.read(c, key)
		if !open || claim.State != Queued {
			panic("hold: the queue names a claim that does not wait")
		}
		sums := sumParts(nil, claim.Parts)
		if !b.tryAnswer(c, r, &claim, key, sums) {
			work = work[:len(work)-1]
			continue
		}
		budget--
		for _, s := range sums {
			if s.at != at {
				work = append(work, s.at)
			}
		}
	}
	return budget
}

// tryAnswer grants or refuses the head of a queue, and reports whether it could.
func (b *Book) tryAnswer(c operators.Context, r Resource, claim *Claim, key string, sums []placeSum) bool {
	first := true
	for _, s := range sums {
		m, limit := r.Marks(s.at), r.Limit(s.at)
		if s.units > limit-(m.Reserved-m.Undecided) {
			b.dequeueClaim(c, r, claim, sums)
			b.claims.delete(c, key)
			b.refuseClaim(c, r, claim, Short)
			return true
		}
		if s.units > limit-m.Reserved || firstClaim(c, b.queue, s.at) != key {
			first = false
		}
	}
	if !first {
		return false
	}
	b.dequeueClaim(c, r, claim, sums)
	b.grantClaim(c, r, claim, key, findMarks(r, sums))
	return true
}

// repeatGrants resends the grants that blocked an abandoned claim, so that their orders confirm or
// release them again. After a recovery the first reply may be lost, which would block the units
// for ever. One call scans [MaxGrantScan] claims, starting after the abandoned one, so that other
// calls reach the rest.
func (b *Book) repeatGrants(c operators.Context, r Resource, waited *Claim) {
	sums := sumParts(nil, waited.Parts)
	blocked := slices.ContainsFunc(sums, func(s placeSum) bool { return r.Marks(s.at).Undecided > 0 })
	if !blocked {
		return
	}
	from, left := claimKey(waited.Order, waited.Attempt), MaxGrantScan
	look := func(_ string, claim Claim) bool {
		if claim.State == Granted && slices.ContainsFunc(claim.Parts, func(p event.HoldPart) bool {
			return containsPlace(sums, Place{p.Location, p.Pool})
		}) {
			r.Answer(claim, true, "")
		}
		left--
		return left > 0
	}
	b.claims.scan(c, from, look)
	if left > 0 {
		b.claims.scan(c, "", func(key string, claim Claim) bool { return key < from && look(key, claim) })
	}
}
