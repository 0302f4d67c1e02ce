package tally

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/state"
)

// account is what the notes of one order come to in one run.
//
// Invariant: once it is settled, each unit that the period's decisions have served is in exactly one parcel. Otherwise
// an order that was rejected and decided again would be paid for twice.
type account struct {
	notes []orderNote // in the order of the log

	// Set by settle.
	standing
	decisions []*orderNote
	parcels   []bookedParcel // none is empty
	terms     event.CostTerms
	cost      state.Decimal // the sum of terms
	decided   state.Decimal // the cost of all decisions
	readyAt   state.Time
}

// bookedParcel is a parcel with what has happened to it since.
type bookedParcel struct {
	parcel
	attempt   int64
	given     state.Time // when its place got it
	expired   int64      // of its units
	shippedAt state.Time
}

// isCounted reports whether the order is of the period. An earlier one has costs that no note tells of.
func (a *account) isCounted() bool {
	return len(a.decisions) > 0 && a.decisions[0].Attempt == 1 && a.decisions[0].Step == stepDecided
}

// wasCutAfterShortage reports whether the first decision left units unserved, and the order wants fewer by now.
func (a *account) wasCutAfterShortage() bool {
	if !a.isCounted() {
		return false
	}
	first := a.decisions[0]
	return first.sumUnits() < first.Asked && a.Wanted < first.Asked
}

// failIfRefused makes a failed order of one that only history has taken, such as a pickup at a store that is now
// deleted. Otherwise it would just be missing, and closing the store would lose no sale.
func (a *account) failIfRefused(history *account) {
	if len(a.notes) == 0 || !history.isCounted() || slices.ContainsFunc(a.notes, func(n orderNote) bool { return n.Step != stepRefused }) {
		return
	}
	n, first := &a.notes[0], history.decisions[0]
	n.Step, n.Attempt, n.Asked, n.BuyerKey = stepDecided, 1, first.Asked, first.BuyerKey
	n.Standing = standing{Currency: history.Currency, PromisedBy: history.PromisedBy, Wanted: history.Wanted, Failed: history.Wanted, Lost: history.Worth}
}

func (a *account) settle(splitPrice state.Decimal) {
	*a = account{notes: a.notes, decisions: a.decisions[:0], parcels: a.parcels[:0]}
	for i := range a.notes {
		a.bookNote(&a.notes[i], splitPrice)
	}
	// Voids come last, because the notes of an entry's records precede those of its shipments.
	for i := range a.notes {
		if n := &a.notes[i]; n.Step == stepVoided {
			a.bookVoid(n)
		}
	}
	a.dropWithdrawn()
	a.parcels = slices.DeleteFunc(a.parcels, func(p bookedParcel) bool { return p.Units == 0 })
	a.mergeJoined()
	a.terms = priceTogether(a.parcels, splitPrice)
	a.cost = sourcing.SumTerms(&a.terms)
}

func (a *account) bookNote(n *orderNote, splitPrice state.Decimal) {
	if n.Step != stepRefused {
		a.standing = n.Standing
	}
	switch n.Step {
	case stepDecided, stepReserved:
		first := len(a.parcels)
		for _, p := range n.Parcels {
			a.parcels = append(a.parcels, bookedParcel{parcel: p, attempt: n.Attempt, given: n.Time})
		}
		a.decided += a.priceDecision(n, first, splitPrice)
		a.decisions = append(a.decisions, n)
	case stepReleased, stepExpired:
		a.bookRelease(n)
	case stepUnreserved:
		for _, p := range n.Parcels {
			a.bookUnreserved(p, n.Time)
		}
		a.bookShipment(n)
	case stepShipped:
		a.bookShipment(n)
	case stepReady:
		a.readyAt = n.Time
	}
}

// priceDecision returns what a decision adds with the parcels from a position on. Units that join a parcel cost only
// their handling.
func (a *account) priceDecision(n *orderNote, first int, splitPrice state.Decimal) state.Decimal {
	terms := priceTogether(a.parcels[first:], splitPrice)
	cost := sourcing.SumTerms(&terms)
	subject := new(explanation.Subject)
	isLater := n.Attempt > 1 && n.Facts != nil && first < len(a.parcels) &&
		explanation.Unpack(n.Facts, subject).Render(subject).IsLaterParcel
	if isLater {
		cost += splitPrice
	}
	for _, p := range a.parcels[first:] {
		if p.Joins {
			cost -= p.Shipping + p.Capacity + p.Acceptance + p.Rules
		}
		if p.Joins && isLater {
			cost -= splitPrice
		}
	}
	return cost
}

// mergeJoined moves the units that have joined a parcel into that parcel.
func (a *account) mergeJoined() {
	for i := len(a.parcels) - 1; i > 0; i-- {
		later := &a.parcels[i]
		for j := i - 1; later.Joins && j >= 0; j-- {
			if p := &a.parcels[j]; p.Location == later.Location && (p.shippedAt == 0 || p.shippedAt >= later.given) {
				p.Units, p.expired, p.shippedAt = p.Units+later.Units, p.expired+later.expired, max(p.shippedAt, later.shippedAt)
				a.parcels = slices.Delete(a.parcels, i, i+1)
				break
			}
		}
	}
}

// bookRelease keeps expired units in their parcel. Otherwise all would be free for a shop that reports no shipments.
func (a *account) bookRelease(n *orderNote) {
	for _, released := range n.Parcels {
		for i := range a.parcels {
			p := &a.parcels[i]
			switch units := min(released.Units, p.Units-p.expired); {
			case p.attempt != n.Attempt || p.Location != released.Location:
			case n.Step == stepExpired:
				p.expired += units
			default:
				p.Units -= units
			}
		}
	}
}

// dropWithdrawn takes out the expired units that were cancelled, edited away or moved afterwards. No record releases
// those again, and the order's standing only tells how many are left. They stay in the oldest parcels.
func (a *account) dropWithdrawn() {
	kept := a.Expired
	for i := range a.parcels {
		p := &a.parcels[i]
		units := min(kept, p.expired)
		p.Units, p.expired, kept = p.Units-(p.expired-units), units, kept-units
	}
}

// bookUnreserved lets the units replace expired ones, and puts them into the last parcel that their place was given.
func (a *account) bookUnreserved(sent parcel, at state.Time) {
	rest, own := sent.Units, -1
	for i := range a.parcels {
		p := &a.parcels[i]
		units := min(rest, p.expired)
		p.Units, p.expired, rest = p.Units-units, p.expired-units, rest-units
		if p.Location == sent.Location {
			own = i
		}
	}
	if own >= 0 {
		a.parcels[own].Units += sent.Units
		return
	}
	a.parcels = append(a.parcels, bookedParcel{parcel: sent, given: at})
}

func (a *account) bookShipment(n *orderNote) {
	for _, sent := range n.Parcels {
		for i := len(a.parcels) - 1; i >= 0; i-- {
			if p := &a.parcels[i]; p.Location == sent.Location && p.Units > 0 {
				p.shippedAt = max(p.shippedAt, n.Time)
				break
			}
		}
	}
}

// bookVoid takes the units out of the oldest parcels of their place. Goods on their way to a pickup count as the
// store's already, so theirs is a parcel of any place.
func (a *account) bookVoid(n *orderNote) {
	for _, voided := range n.Parcels {
		isConsigned := a.IsPickup && slices.ContainsFunc(a.parcels, func(p bookedParcel) bool { return !p.IsPickup && p.Units > 0 })
		for i := range a.parcels {
			if p := &a.parcels[i]; isConsigned && !p.IsPickup || !isConsigned && p.Location == voided.Location {
				units := min(voided.Units, p.Units)
				p.Units, voided.Units = p.Units-units, voided.Units-units
			}
		}
	}
}

// priceTogether sums as [sourcing.Market.SumCost] does.
func priceTogether(parcels []bookedParcel, splitPrice state.Decimal) (t event.CostTerms) {
	for i := range parcels {
		p := &parcels[i]
		t.Shipping += p.Shipping
		t.Handling += event.Amount(p.Handling, p.Units, unitDecimals)
		t.Capacity += p.Capacity
		t.Acceptance += p.Acceptance
		t.Rules += p.Rules
	}
	t.Split = splitPrice * state.Decimal(max(0, len(parcels)-1))
	return t
}

type promiseFate int

const (
	noPromise promiseFate = iota
	promiseKept
	promiseLate
	promiseFailed
	promiseOpen
)

func (a *account) judgePromise(end state.Time) promiseFate {
	switch arrival := a.estimateArrival(); {
	case a.PromisedBy == 0 || a.Wanted == 0:
		return noPromise
	case a.Failed > 0:
		return promiseFailed
	case arrival == 0 && end <= a.PromisedBy:
		return promiseOpen
	case arrival == 0 || arrival > a.PromisedBy:
		return promiseLate
	}
	return promiseKept
}

// estimateArrival returns when the customer could have all goods, or 0 if some have yet to leave. No event reports a
// delivery, so a parcel comes as many days late as it has missed cut-offs. Without a delivery service it takes no time.
func (a *account) estimateArrival() state.Time {
	switch {
	case a.IsPickup && a.readyAt != 0 && a.Waiting == 0:
		return a.readyAt
	case a.Shipped < a.Wanted:
		return 0
	case a.IsPickup:
		return a.ShippedAt
	}
	arrival := a.ShippedAt
	for i := range a.parcels {
		if p := &a.parcels[i]; p.ShipsBy != 0 {
			missed := (max(0, p.shippedAt-p.ShipsBy) + state.Day - 1) / state.Day
			arrival = max(arrival, p.ArrivesBy+missed*state.Day)
		}
	}
	return arrival
}
