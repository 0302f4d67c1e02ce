package hold

import (
	"slices"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// MoveHold takes parts out of the claims of one holder and makes them a decided claim of another. The units
// stay reserved throughout, so no limit is asked. It returns the new claim and the parts that were no longer held.
func (b *Book) MoveHold(c operators.Context, r Resource, e *event.HoldMoved) (claim *Claim, missing []event.HoldPart) {
	claim = &Claim{Order: e.Order, Attempt: e.Attempt, Round: e.Round, Number: findRankedFlag(c)}
	for rest := e.Parts; len(rest) > 0; {
		n := 1 // the next parts of one claim, which is stored once for all of them
		for n < len(rest) && rest[n].Attempt == rest[0].Attempt && rest[n].Round == rest[0].Round {
			n++
		}
		for i, units := range b.takeHanded(c, r, e.From, rest[:n], claim) {
			p := rest[i]
			if units < p.Part.Quantity && planted.Is("hold: a takeover gets units that were reclaimed") {
				p.Part.Quantity = units // so the order is not told
			}
			part := event.HoldPart{Line: p.Line, Location: p.Part.Location, Pool: p.Part.Pool}
			claim.Parts, missing = AddUnits(claim.Parts, part, units), AddUnits(missing, part, p.Part.Quantity-units)
		}
		rest = rest[n:]
	}
	b.addDecided(c, r, claim)
	return claim, missing
}

// takeHanded removes parts from the one claim of a holder that they all name, and returns the units that each has got.
func (b *Book) takeHanded(c operators.Context, r Resource, holder string, parts []event.HandedPart, to *Claim) []int64 {
	units := make([]int64, len(parts))
	from, open := b.claims.read(c, claimKey(holder, parts[0].Attempt))
	if !open || from.Round != parts[0].Round || from.State == Queued {
		return units
	}
	to.Number &= from.Number // units from before an upgrade clear the new claim's rankedFlag
	left := slices.Clone(from.Parts)
	for i, p := range parts {
		for _, taken := range b.subtractParts(r, &from, left, []event.HoldPart{p.Part}) {
			units[i] += taken.Quantity
		}
	}
	b.storeRemainder(c, &from, left)
	return units
}

// AddDecided stores a claim as a reservation, without asking for a limit. One without parts is left out.
func (b *Book) AddDecided(c operators.Context, r Resource, claim *Claim) {
	claim.Number = findRankedFlag(c)
	b.addDecided(c, r, claim)
}

// addDecided keeps the rankedFlag that the claim has.
func (b *Book) addDecided(c operators.Context, r Resource, claim *Claim) {
	if len(claim.Parts) == 0 {
		return
	}
	key, sums := claimKey(claim.Order, claim.Attempt), findMarks(r, sumParts(nil, claim.Parts))
	for _, s := range sums {
		s.marks.Reserved += s.units
		s.marks.Undecided += s.units
	}
	b.markDecided(c, claim, key, sums)
	b.claims.write(c, key, claim)
}

// AddUnits adds units to the part of the same line and place.
func AddUnits(parts []event.HoldPart, p event.HoldPart, units int64) []event.HoldPart {
	if units == 0 {
		return parts
	}
	at := slices.IndexFunc(parts, func(q event.HoldPart) bool { return q.Line == p.Line && q.Location == p.Location && q.Pool == p.Pool })
	if at < 0 {
		at, parts = len(parts), append(parts, p)
	}
	parts[at].Quantity += units
	return parts
}
