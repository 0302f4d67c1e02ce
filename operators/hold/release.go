package hold

import (
	"slices"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// ReleaseHold frees parts of a hold, or without parts ends the claim, queued or granted. It returns
// the freed parts and whether they were decided. Units that are not held are ignored.
func (b *Book) ReleaseHold(c operators.Context, r Resource, e *event.HoldReleased) (given []event.HoldPart, decided bool) {
	claim, open := b.claims.read(c, claimKey(e.Order, e.Attempt))
	if !open || claim.Round != e.Round {
		return nil, false
	}
	if claim.State == Queued {
		b.closeClaim(c, r, &claim)
		b.repeatGrants(c, r, &claim)
		return nil, false
	}
	decided = claim.State == Decided
	if len(e.Parts) > 0 {
		return b.removeParts(c, r, &claim, e.Parts), decided
	}
	b.closeClaim(c, r, &claim)
	return claim.Parts, decided
}

// SettleHold ends the reservations of shipped goods, decided or not, and returns the parts that were
// reserved.
func (b *Book) SettleHold(c operators.Context, r Resource, order string, attempt int64, parts []event.HoldPart) []event.HoldPart {
	claim, open := b.claims.read(c, claimKey(order, attempt))
	if !open || claim.State == Queued {
		return nil
	}
	return b.removeParts(c, r, &claim, parts)
}

// removeParts removes parts from a granted or decided claim, never more than it
// holds, and returns what it removed. A claim without parts ends.
func (b *Book) removeParts(c operators.Context, r Resource, claim *Claim, parts []event.HoldPart) []event.HoldPart {
	if all := claim.Parts; slices.Equal(parts, all) { // most shipments
		for _, p := range all {
			b.freeUnits(r, claim, Place{p.Location, p.Pool}, p.Quantity)
		}
		b.storeRemainder(c, claim, nil)
		return all
	}
	left := slices.Clone(claim.Parts)
	taken := b.subtractParts(r, claim, left, parts)
	b.storeRemainder(c, claim, left)
	return taken
}

// subtractParts takes parts off left, which is a copy of the claim's, and frees their units. It stores nothing.
func (b *Book) subtractParts(r Resource, claim *Claim, left, parts []event.HoldPart) (taken []event.HoldPart) {
	for _, p := range parts {
		want := p.Quantity
		for i := range left {
			l := &left[i]
			if want <= 0 {
				break
			}
			if l.Line != p.Line || l.Location != p.Location || l.Pool != p.Pool || l.Quantity == 0 {
				continue
			}
			units := min(want, l.Quantity)
			l.Quantity -= units
			want -= units
			b.freeUnits(r, claim, Place{p.Location, p.Pool}, units)
			taken = append(taken, event.HoldPart{Line: p.Line, Location: p.Location, Pool: p.Pool, Quantity: units})
		}
	}
	return taken
}

// storeRemainder stores what is left of a claim.
func (b *Book) storeRemainder(c operators.Context, claim *Claim, left []event.HoldPart) {
	rest := slices.DeleteFunc(left, func(p event.HoldPart) bool { return p.Quantity <= 0 })
	if claim.State == Decided && b.decided.Count(c) > 0 {
		after := sumParts(nil, rest)
		for _, s := range sumParts(nil, claim.Parts) {
			if !containsPlace(after, s.at) {
				b.unindexClaim(c, s.at, claim)
			}
		}
	}
	claim.Parts = rest
	if len(rest) > 0 {
		b.claims.write(c, claimKey(claim.Order, claim.Attempt), claim)
		return
	}
	b.deleteClaim(c, claim)
}

// deleteClaim remembers that a claim has ended, in place of the claim.
func (b *Book) deleteClaim(c operators.Context, claim *Claim) {
	closed := closedKey(claim.Order, claim.Attempt, claim.Round)
	b.claims.delete(c, claimKeyIn(closed))
	if !b.Tombstones.Add(c, closed, ClosedLifetime) {
		b.closed.Set(c, closed, Closed{Reason: Released})
	}
}

// closeClaim closes a whole claim, whatever its state.
func (b *Book) closeClaim(c operators.Context, r Resource, claim *Claim) {
	sums := sumParts(nil, claim.Parts)
	if claim.State == Queued {
		b.dequeueClaim(c, r, claim, sums)
	}
	for _, s := range sums {
		if claim.State != Queued || planted.Is("hold: a waiting claim gives units back") {
			b.freeUnits(r, claim, s.at, s.units)
		}
		if claim.State == Decided {
			b.unindexClaim(c, s.at, claim)
		}
	}
	b.deleteClaim(c, claim)
}

func (b *Book) freeUnits(r Resource, claim *Claim, at Place, units int64) {
	m := r.Marks(at)
	m.Reserved -= units
	if claim.State == Granted {
		m.Undecided -= units
	}
}

func containsPlace(sums []placeSum, at Place) bool {
	return slices.ContainsFunc(sums, func(s placeSum) bool { return s.at == at })
}

// Only [Book.ReclaimUnits] reads the index of decided claims, and most resources never call it. So from
// feature.LazyClaimIndex on, the index is empty until then. It is built in steps, which bounds the work of a call.
//
// Invariant: an index that is neither empty nor being built is complete.
//
// No limit: further steps follow.
const maxIndexStep = 512 // claims

// IndexProgress is the row of a book whose index is being built.
type IndexProgress struct {
	Next string `v:"next"` // key of the first claim that may be missing
}

// extendIndex takes the next step of building the index, if one is needed, and reports whether the
// index is complete.
func (b *Book) extendIndex(c operators.Context) (complete bool) {
	progress, begun := b.indexing.Get(c, "")
	if !begun && b.isIndexed(c) {
		return true
	}
	seen := 0
	b.claims.scan(c, progress.Next, func(key string, claim Claim) bool {
		if seen++; seen > maxIndexStep {
			b.indexing.Set(c, "", IndexProgress{Next: key})
			return false
		}
		if claim.State == Decided {
			b.indexClaim(c, key, &claim, sumParts(nil, claim.Parts))
		}
		return true
	})
	if seen <= maxIndexStep {
		b.indexing.Delete(c, "")
	}
	return seen <= maxIndexStep
}

// MergeParts sums a line's parts at one place, which differ only until pools are resolved. A line's
// parts must be adjacent.
func MergeParts(parts []event.HoldPart) []event.HoldPart {
	if len(parts) == 1 {
		return parts
	}
	list := make([]event.HoldPart, 0, len(parts))
next:
	for _, p := range parts {
		for i := len(list) - 1; i >= 0 && list[i].Line == p.Line; i-- {
			if list[i].Location == p.Location && list[i].Pool == p.Pool {
				list[i].Quantity += p.Quantity
				continue next
			}
		}
		list = append(list, p)
	}
	return list
}
