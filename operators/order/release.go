package order

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// Reasons of releases.
const (
	reasonReplan    = "replan"
	reasonCancelled = "cancelled"
	reasonRejected  = "rejected"
	reasonShortfall = "shortfall"
	reasonExpired   = "expired"
	reasonElsewhere = "shipped_elsewhere" // where it was reserved before
)

// releaser ends what a decided order holds or waits for: reserved parts, parcels and backorders.
type releaser struct {
	*call
	reporter *reporter

	Unreserved      operators.Out[event.ReservationReleased]
	ReleaseStock    operators.Out[event.HoldReleased]
	SettleStock     operators.Out[event.HoldSettled]
	AskBackorder    operators.Out[event.BackorderRequested]
	ReleaseCapacity operators.Out[event.HoldReleased]
	SettleCapacity  operators.Out[event.HoldSettled]
	Released        operators.Out[event.AllocationReleased]
	PlaceServed     operators.Out[event.PlaceServed]
	parcels         operators.Table[orderrow.Parcel]
	expiryTimer     operators.Timer

	// Memory that calls reuse.
	heldParts     operators.Slab[event.HoldPart]
	keptParts     operators.Slab[orderrow.ReservedPart]
	places        operators.Slab[event.Part]
	changed       operators.Slab[event.ChangedLine]
	releasedLines operators.Slab[event.ReleasedLine]
	claimLists    operators.Slab[claimParts]
	attemptLists  operators.Slab[attemptLines]
	settlements   operators.Slab[event.HoldSettled]
}

// releaseBatch collects the reserved parts that one event releases or settles, so that each claim and
// attempt gets one message. It updates the head and parcels; the caller stores the lines.
type releaseBatch struct {
	*releaser
	claims   []claimParts
	byHold   map[claimKey]int // positions in claims, of all but the first few
	attempts []attemptLines
	taken    []event.HoldPart // by the last takeParts

	notFoundAt state.Time // when their place failed to find the parts, if it did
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

func (rl *releaser) newReleaseBatch() *releaseBatch {
	return &releaseBatch{releaser: rl}
}

// takeParts removes up to units from the line's parts that match fn, and returns how many. Releases
// take the newest first, shipments the oldest.
func (u *releaseBatch) takeParts(l *orderrow.Line, units int64, newest bool, fn func(p *orderrow.ReservedPart) bool) int64 {
	before := units
	u.taken = u.heldParts.Make(1)[:0]
	parts := append(u.keptParts.Make(len(l.Parts))[:0], l.Parts...)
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
	l.Parts = slices.DeleteFunc(parts, func(p orderrow.ReservedPart) bool { return p.Quantity <= 0 })
	u.head.Reserved -= before - units
	return before - units
}

func anyPart(*orderrow.ReservedPart) bool { return true }

// recordPart records n units of a part under its claim and attempt.
func (u *releaseBatch) recordPart(l *orderrow.Line, p *orderrow.ReservedPart, n int64) {
	k := u.claimOf(claimKey{p.Attempt, p.Round, l.SKU})
	k.parts = append(k.parts, event.HoldPart{Line: l.Line, Location: p.Location, Pool: p.Pool, Quantity: n})

	t := u.attemptOf(p.DecidedBy())
	part := event.Part{Location: p.Location, Pool: p.Pool, Quantity: n}
	if last := len(t.lines) - 1; last >= 0 && t.lines[last].Line == l.Line {
		t.lines[last].Parts = append(t.lines[last].Parts, part)
		return
	}
	t.lines = append(t.lines, event.ReleasedLine{Line: l.Line, SKU: l.SKU, Parts: append(u.places.Make(1)[:0], part)})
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
	if u.claims == nil {
		u.claims = u.claimLists.Make(1)[:0]
	}
	u.claims = append(u.claims, claimParts{key, u.heldParts.Make(1)[:0]})
	return &u.claims[len(u.claims)-1]
}

func (u *releaseBatch) attemptOf(attempt int64) *attemptLines {
	for i := range u.attempts {
		if u.attempts[i].attempt == attempt {
			return &u.attempts[i]
		}
	}
	if u.attempts == nil {
		u.attempts = u.attemptLists.Make(1)[:0]
	}
	u.attempts = append(u.attempts, attemptLines{attempt, u.releasedLines.Make(1)[:0]})
	return &u.attempts[len(u.attempts)-1]
}

// releaseParts gives the parts back to their SKUs and parcels, and publishes that.
func (u *releaseBatch) releaseParts(reason string) {
	if len(u.claims) == 0 {
		return
	}
	u.releaseClaims(reason)
	u.shrinkParcels(reason)
	u.publishRelease(reason)
}

func (u *releaseBatch) releaseClaims(reason string) {
	for i := range u.claims {
		k := &u.claims[i]
		u.head.Releases++
		u.ReleaseStock.Emit(u.c, k.sku, &event.HoldReleased{
			Order: u.c.Key(), Attempt: k.attempt, Round: k.round, Resource: k.sku, Reason: reason,
			Number: u.head.Releases, Parts: k.parts, NotFoundAt: u.notFoundAt,
		})
	}
}

// settleParts tells the SKUs that the parts have left.
func (u *releaseBatch) settleParts(p *intake.Parked) {
	for i := range u.claims {
		k := &u.claims[i]
		e := u.settlements.New()
		*e = event.HoldSettled{
			Order: u.c.Key(), Attempt: k.attempt, Resource: k.sku, Document: p.Document, Parts: k.parts, Time: p.Time,
		}
		u.SettleStock.Emit(u.c, k.sku, e)
	}
}

// updateParcels takes the batch's units out of their parcels, and lets change see each parcel before
// it is stored. Only places of limited capacity have parcels.
func (u *releaseBatch) updateParcels(change func(p orderrow.Parcel, location string) orderrow.Parcel) {
	if u.parcels.Count(u.c) == 0 {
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
			row := orderrow.ParcelRow(findParcelOwner(u.c, u.parcels, t.attempt, at), at)
			if p, limited := u.parcels.Get(u.c, row); limited {
				p.Reserved -= units[at]
				u.parcels.Set(u.c, row, change(p, at))
			}
		}
	}
}

// shrinkParcels takes units out of their parcels. One that is empty before it
// was sent gives its capacity back.
func (u *releaseBatch) shrinkParcels(reason string) {
	u.updateParcels(func(p orderrow.Parcel, _ string) orderrow.Parcel {
		if p.Reserved == 0 && !p.Shipped {
			u.ReleaseCapacity.Emit(u.c, p.Capacity, &event.HoldReleased{
				Order: u.c.Key(), Attempt: p.Attempt, Round: p.Round, Resource: p.Capacity, Reason: reason,
			})
		}
		return p
	})
}

// sendParcels settles the capacity of parcels that leave. What leaves a place
// later for the same attempt counts as the same parcel.
func (u *releaseBatch) sendParcels(document string) {
	u.updateParcels(func(p orderrow.Parcel, location string) orderrow.Parcel {
		if !p.Shipped {
			u.SettleCapacity.Emit(u.c, p.Capacity, &event.HoldSettled{
				Order: u.c.Key(), Attempt: p.Attempt, Resource: p.Capacity, Document: document,
				Parts: []event.HoldPart{{Location: location, Quantity: 1}},
			})
		}
		p.Shipped = true
		return p
	})
}

// listRecords returns the lines of each release record: one for each attempt, unless that has too many.
func (u *releaseBatch) listRecords() []attemptLines {
	if len(u.attempts) == 1 && len(u.attempts[0].lines) == 1 {
		return u.attempts
	}
	records := make([]attemptLines, 0, len(u.attempts))
	for _, t := range u.attempts {
		for rest := t.lines; len(rest) > 0; {
			n, _ := countFitting(rest, u.limits().recordRoom, weighReleased)
			records, rest = append(records, attemptLines{t.attempt, rest[:n]}), rest[n:]
		}
	}
	return records
}

// publishRelease emits the release records.
func (u *releaseBatch) publishRelease(reason string) {
	if u.head.IsReservation() {
		u.publishReservationRelease(reason, "")
		return
	}
	if len(u.attempts) > 0 {
		u.reporter.noteRelease(u, reason)
	}
	for _, t := range u.listRecords() {
		u.Released.Emit(u.c, u.c.Key(), &event.AllocationReleased{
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
				u.PlaceServed.Emit(u.c, p.Location, &event.PlaceServed{Location: p.Location})
			}
		}
	}
}

// cancelBackorder takes units out of a line's backorder.
func (rl *releaser) cancelBackorder(l *orderrow.Line, units int64) int64 {
	units = min(units, l.Backordered)
	if units == 0 {
		return 0
	}
	l.Backordered -= units
	rl.AskBackorder.Emit(rl.c, l.SKU, &event.BackorderRequested{Order: rl.c.Key(), SKU: l.SKU, Line: l.Line, Quantity: l.Backordered})
	return units
}

// setExpiry makes all that is reserved expire at one time.
func (rl *releaser) setExpiry(at state.Time) {
	if hold := rl.head.ReadExtras().Hold; hold != nil {
		at = max(at, hold.Until)
	}
	rl.rows.EditParts(func(p *orderrow.ReservedPart) { p.Expires = at })
	if rl.head.Reserved > 0 {
		rl.head.Expiry = at
		rl.expiryTimer.Set(rl.c, timerExpiry, at)
	}
}

// listChanged returns the batch's parts by line.
func (u *releaseBatch) listChanged() (lines []event.ChangedLine) {
	switch {
	case len(u.claims) == 0:
		return nil
	case len(u.claims) == 1 && len(u.claims[0].parts) == 1: // most parcels, which have nothing to join or sort
		p := &u.claims[0].parts[0]
		parts := append(u.places.Make(1)[:0], event.Part{Location: p.Location, Pool: p.Pool, Quantity: p.Quantity})
		return append(u.changed.Make(1)[:0], event.ChangedLine{Line: p.Line, SKU: u.claims[0].sku, Quantity: p.Quantity, Parts: parts})
	}
	positions := map[int64]int{}
	for _, k := range u.claims {
		for _, p := range k.parts {
			at, known := positions[p.Line]
			if !known {
				at, positions[p.Line] = len(lines), len(lines)
				lines = append(lines, event.ChangedLine{Line: p.Line, SKU: k.sku})
			}
			lines[at].Quantity += p.Quantity
			lines[at].Parts = orderrow.AddPart(lines[at].Parts, event.Part{Location: p.Location, Pool: p.Pool, Quantity: p.Quantity})
		}
	}
	slices.SortFunc(lines, func(a, b event.ChangedLine) int { return int(a.Line - b.Line) })
	return lines
}
