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

	t := u.attemptOf(p.decidedBy())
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
	u.releaseClaims(reason)
	u.shrinkParcels(reason)
	u.publishRelease(reason)
}

func (u *releaseBatch) releaseClaims(reason string) {
	for i := range u.claims {
		k := &u.claims[i]
		u.head.Releases++
		u.o.ReleaseStock.Emit(u.c, k.sku, &event.HoldReleased{
			Order: u.c.Key(), Attempt: k.attempt, Round: k.round, Resource: k.sku, Reason: reason,
			Number: u.head.Releases, Parts: k.parts,
		})
	}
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

// updateParcels takes the batch's units out of their parcels, and lets change see each parcel before
// it is stored. Only places of limited capacity have parcels.
func (u *releaseBatch) updateParcels(change func(p Parcel, location string) Parcel) {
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
			row := parcelRow(t.attempt, at)
			if p, limited := u.o.parcels.Get(u.c, row); limited {
				p.Reserved -= units[at]
				u.o.parcels.Set(u.c, row, change(p, at))
			}
		}
	}
}

// shrinkParcels takes units out of their parcels. One that is empty before it
// was sent gives its capacity back.
func (u *releaseBatch) shrinkParcels(reason string) {
	u.updateParcels(func(p Parcel, _ string) Parcel {
		if p.Reserved == 0 && !p.Shipped {
			u.o.ReleaseCapacity.Emit(u.c, p.Capacity, &event.HoldReleased{
				Order: u.c.Key(), Attempt: p.Attempt, Round: p.Round, Resource: p.Capacity, Reason: reason,
			})
		}
		return p
	})
}

// sendParcels settles the capacity of parcels that leave. What leaves a place
// later for the same attempt counts as the same parcel.
func (u *releaseBatch) sendParcels(document string) {
	u.updateParcels(func(p Parcel, location string) Parcel {
		if !p.Shipped {
			u.o.SettleCapacity.Emit(u.c, p.Capacity, &event.HoldSettled{
				Order: u.c.Key(), Attempt: p.Attempt, Resource: p.Capacity, Document: document,
				Parts: []event.HoldPart{{Location: location, Quantity: 1}},
			})
		}
		p.Shipped = true
		return p
	})
}

// publishRelease emits one release record per attempt.
func (u *releaseBatch) publishRelease(reason string) {
	if u.o.head.isReservation() {
		u.publishReservationRelease(reason, "")
		return
	}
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

// A shipment may arrive after the event that took its reservation away, such as a count of the
// emptied shelf or a late cancellation. It is still valid from any place where the line had units.

// maxFormer is how many former places of a line are kept.
const maxFormer = 8

// addFormer records where reservations ended.
func (l *Line) addFormer(parts []event.HoldPart, expired bool) {
	former := append(make([]FormerPart, 0, len(l.Former)+len(parts)), l.Former...)
next:
	for _, p := range parts {
		for i := range former {
			if f := &former[i]; f.Location == p.Location && f.Pool == p.Pool && f.Expired == expired {
				f.Quantity += p.Quantity
				continue next
			}
		}
		former = append(former, FormerPart{Location: p.Location, Pool: p.Pool, Quantity: p.Quantity, Expired: expired})
	}
	l.Former = former[max(0, len(former)-maxFormer):]
}

// formerAt counts the units formerly reserved at a location.
func (l *Line) formerAt(location string) (units int64) {
	for _, f := range l.Former {
		if f.Location == location {
			units += f.Quantity
		}
	}
	return units
}

// takeFormer removes up to units former units at a location and calls fn for each pool.
func (l *Line) takeFormer(location string, units int64, expired bool, fn func(pool string, units int64)) (got int64) {
	former := l.Former[:0:0]
	for _, f := range l.Former {
		if n := min(units-got, f.Quantity); n > 0 && f.Location == location && f.Expired == expired {
			fn(f.Pool, n)
			f.Quantity -= n
			got += n
		}
		if f.Quantity > 0 {
			former = append(former, f)
		}
	}
	l.Former = former
	return got
}

// shipFormer ships units from a place where they were formerly reserved, and returns how many.
// Their replacement reservations are collected in elsewhere, for release.
func (o *Order) shipFormer(u, elsewhere *releaseBatch, l *Line, units int64, location string) int64 {
	if units == 0 || location == "" {
		return 0
	}
	gone := claimParts{claimKey: claimKey{sku: l.SKU}} // of no attempt
	note := func(pool string, units int64) {
		for i := range gone.parts {
			if p := &gone.parts[i]; p.Pool == pool {
				p.Quantity += units
				return
			}
		}
		gone.parts = append(gone.parts, event.HoldPart{Line: l.Line, Location: location, Pool: pool, Quantity: units})
	}
	expired := min(units, l.Expired)
	if unknown := expired - l.takeFormer(location, expired, true, note); unknown > 0 {
		note("", unknown)
	}
	l.Expired -= expired
	if units -= expired; !o.isEdited(o.c) {
		units = min(units, l.Reserved()+l.Backordered+l.Failed+l.Cancelled)
	}
	late := l.takeFormer(location, units, false, note)
	late += l.takeFormer(location, units-late, true, note)
	rest := late - elsewhere.takeParts(l, late, true, anyPart)
	rest -= o.cancelBackorder(o.c, l, rest)
	for _, bucket := range []*int64{&l.Failed, &l.Cancelled} {
		rest -= takeUnits(bucket, rest)
	}
	if rest > 0 {
		o.restoreUnits(l, rest)
	}
	if len(gone.parts) > 0 {
		u.claims = append(u.claims, gone)
	}
	return expired + late
}

// answerStaleGrant handles an answer that the order is not waiting for. It confirms or releases a grant
// again, since after a recovery the resource may have lost the first reply. The order may be
// unknown.
func (o *Order) answerStaleGrant(e *event.HoldAnswered, row string) {
	if !e.Granted {
		return
	}
	stock := isStock(row)
	decide, release := o.DecideCapacity, o.ReleaseCapacity
	if stock {
		decide, release = o.DecideStock, o.ReleaseStock
	}
	if o.keepsGrant(e, stock) {
		decide.Emit(o.c, e.Resource, &event.HoldDecided{Order: o.c.Key(), Attempt: e.Attempt, Round: e.Round, Resource: e.Resource})
		return
	}
	release.Emit(o.c, e.Resource, &event.HoldReleased{Order: o.c.Key(), Attempt: e.Attempt, Round: e.Round, Resource: e.Resource, Reason: reasonReplan})
}

// keepsGrant reports whether the order has decided to keep something of a grant.
func (o *Order) keepsGrant(e *event.HoldAnswered, stock bool) bool {
	if !stock {
		return o.parcels.HasRow(o.c, func(p *Parcel) bool {
			return p.Attempt == e.Attempt && p.Round == e.Round && p.Capacity == e.Resource && (p.Reserved > 0 || p.Shipped)
		})
	}
	isOfGrant := func(p ReservedPart) bool { return p.Attempt == e.Attempt && p.Round == e.Round }
	return slices.ContainsFunc(o.listLines(nil), func(l *Line) bool { return l.SKU == e.Resource && slices.ContainsFunc(l.Parts, isOfGrant) }) ||
		o.head.extras().Held && slices.ContainsFunc(o.listDemands(nil, e.Resource), func(d *Demand) bool { return slices.ContainsFunc(d.Held, isOfGrant) })
}
