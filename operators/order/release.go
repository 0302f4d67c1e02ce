package order

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// releaseBatch collects the reserved parts that one event releases or settles, so that each claim and
// attempt gets one message. It updates the head and parcels; the caller stores the lines.
type releaseBatch struct {
	o        *Order
	c        operators.Context
	head     *Head
	claims   []claimParts
	byHold   map[claimKey]int // positions in claims, of all but the first few
	attempts []attemptLines
	taken    []event.HoldPart // by the last takeParts
}

type claimKey struct {
	attempt, round int64
	sku            string
}

type claimParts struct {
	claimKey
	parts []event.HoldPart
}

type attemptLines struct {
	attempt int64
	lines   []event.ReleasedLine
}

func (o *Order) newReleaseBatch() *releaseBatch {
	return &releaseBatch{o: o, c: o.c, head: &o.head}
}

// takeParts removes up to units from the line's parts that match fn, and returns how many. Releases
// take the newest first, shipments the oldest.
func (u *releaseBatch) takeParts(l *Line, units int64, newest bool, fn func(p *ReservedPart) bool) int64 {
	before := units
	u.taken = u.taken[:0]
	parts := slices.Clone(l.Parts)
	for k := range parts {
		i := k
		if newest {
			i = len(parts) - 1 - k
		}
		p := &parts[i]
		if units == 0 {
			break
		}
		if n := min(units, p.Quantity); n > 0 && fn(p) {
			p.Quantity -= n
			units -= n
			u.taken = append(u.taken, event.HoldPart{Line: l.Line, Location: p.Location, Pool: p.Pool, Quantity: n})
			u.recordPart(l, p, n)
		}
	}
	l.Parts = slices.DeleteFunc(parts, func(p ReservedPart) bool { return p.Quantity <= 0 })
	u.head.Reserved -= before - units
	return before - units
}

func anyPart(*ReservedPart) bool { return true }

// recordPart records n units of a part under its claim and attempt.
func (u *releaseBatch) recordPart(l *Line, p *ReservedPart, n int64) {
	k := u.claimOf(claimKey{p.Attempt, p.Round, l.SKU})
	k.parts = append(k.parts, event.HoldPart{Line: l.Line, Location: p.Location, Pool: p.Pool, Quantity: n})

	t := u.attemptOf(p.Attempt)
	part := event.Part{Location: p.Location, Pool: p.Pool, Quantity: n}
	if last := len(t.lines) - 1; last >= 0 && t.lines[last].Line == l.Line {
		t.lines[last].Parts = append(t.lines[last].Parts, part)
		return
	}
	t.lines = append(t.lines, event.ReleasedLine{Line: l.Line, SKU: l.SKU, Parts: []event.Part{part}})
}

func (u *releaseBatch) claimOf(key claimKey) *claimParts {
	const few = 8
	for i := range u.claims[:min(len(u.claims), few)] {
		if u.claims[i].claimKey == key {
			return &u.claims[i]
		}
	}
	if len(u.claims) >= few {
		if i, known := u.byHold[key]; known {
			return &u.claims[i]
		}
		if u.byHold == nil {
			u.byHold = map[claimKey]int{}
		}
		u.byHold[key] = len(u.claims)
	}
	u.claims = append(u.claims, claimParts{key, u.o.scratch.heldParts.Make(1)[:0]})
	return &u.claims[len(u.claims)-1]
}

func (u *releaseBatch) attemptOf(attempt int64) *attemptLines {
	for i := range u.attempts {
		if u.attempts[i].attempt == attempt {
			return &u.attempts[i]
		}
	}
	u.attempts = append(u.attempts, attemptLines{attempt: attempt})
	return &u.attempts[len(u.attempts)-1]
}

// releaseParts gives the parts back to their SKUs and parcels, and publishes that.
func (u *releaseBatch) releaseParts(reason string) {
	for i := range u.claims {
		k := &u.claims[i]
		u.head.Releases++
		u.o.ReleaseStock.Emit(u.c, k.sku, &event.HoldReleased{
			Order: u.c.Key(), Attempt: k.attempt, Round: k.round, Resource: k.sku, Reason: reason,
			Number: u.head.Releases, Parts: k.parts,
		})
	}
	u.shrinkParcels(reason)
	u.publishRelease(reason)
}

// settleParts tells the SKUs that the parts have left.
func (u *releaseBatch) settleParts(p *Parked) {
	for i := range u.claims {
		k := &u.claims[i]
		u.o.SettleStock.Emit(u.c, k.sku, &event.HoldSettled{
			Order: u.c.Key(), Attempt: k.attempt, Resource: k.sku, Document: p.Document, Parts: k.parts, Time: p.Time,
		})
	}
}

// forEachParcel calls keep with the units taken per attempt and location.
func (u *releaseBatch) forEachParcel(keep func(attempt int64, row, location string, units int64)) {
	if u.o.parcels.Count(u.c) == 0 {
		return
	}
	for i := range u.attempts {
		t := &u.attempts[i]
		var places []string
		units := map[string]int64{}
		for j := range t.lines {
			for _, p := range t.lines[j].Parts {
				if _, known := units[p.Location]; !known {
					places = append(places, p.Location)
				}
				units[p.Location] += p.Quantity
			}
		}
		for _, at := range places {
			keep(t.attempt, parcelRow(t.attempt, at), at, units[at])
		}
	}
}

// shrinkParcels takes units out of their parcels. One that is empty before it
// was sent gives its capacity back.
func (u *releaseBatch) shrinkParcels(reason string) {
	u.forEachParcel(func(attempt int64, row, _ string, units int64) {
		p, limited := u.o.parcels.Get(u.c, row)
		if !limited {
			return
		}
		p.Reserved -= units
		u.o.parcels.Set(u.c, row, p)
		if p.Reserved == 0 && !p.Shipped {
			u.o.ReleaseCapacity.Emit(u.c, p.Capacity, &event.HoldReleased{
				Order: u.c.Key(), Attempt: attempt, Round: p.Round, Resource: p.Capacity, Reason: reason,
			})
		}
	})
}

// sendParcels settles the capacity of parcels that leave. What leaves a place
// later for the same attempt counts as the same parcel.
func (u *releaseBatch) sendParcels(document string) {
	u.forEachParcel(func(attempt int64, row, location string, units int64) {
		p, limited := u.o.parcels.Get(u.c, row)
		if !limited {
			return
		}
		p.Reserved -= units
		first := !p.Shipped
		p.Shipped = true
		u.o.parcels.Set(u.c, row, p)
		if first {
			u.o.SettleCapacity.Emit(u.c, p.Capacity, &event.HoldSettled{
				Order: u.c.Key(), Attempt: attempt, Resource: p.Capacity, Document: document,
				Parts: []event.HoldPart{{Location: location, Quantity: 1}},
			})
		}
	})
}

// publishRelease emits one release record per attempt.
func (u *releaseBatch) publishRelease(reason string) {
	for i := range u.attempts {
		t := &u.attempts[i]
		u.o.Released.Emit(u.c, u.c.Key(), &event.AllocationReleased{
			Order: u.c.Key(), Attempt: t.attempt, Reason: reason, Lines: t.lines,
		})
	}
}

// creditPlaces credits the acceptance of each place that shipped.
func (u *releaseBatch) creditPlaces() {
	var changed []string
	for i := range u.claims {
		for _, p := range u.claims[i].parts {
			if !slices.Contains(changed, p.Location) {
				changed = append(changed, p.Location)
				u.o.PlaceServed.Emit(u.c, p.Location, &event.PlaceServed{Location: p.Location})
			}
		}
	}
}
