package order

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/deadline"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// CodeInterventionRefused refuses what a person wants done with an order.
//
// Dead letter: A manual order intervention has fields that are invalid for its action, or applies to none of the
// order's units.
// Remedy: Check the order, and send a corrected intervention.
const CodeInterventionRefused = "intervention_refused"

// Limit (retention): Reservations of an order that is on hold.
// Beyond: The reservations expire. The order stays listed as at risk.
const longestHold = 365 * state.Day

// intervene leads to [intervener.applyIntervention], once the order is decided.
func (o *Allocation) intervene(c operators.Context, e *event.OrderIntervened) error {
	if fault := e.FindFault(); fault != "" {
		return refuseIntervention(fault)
	}
	p := &intake.Parked{Kind: intake.KindIntervened, Document: c.Cause().ID, Intervention: new(*e)}
	p.Intervention.Lines = nil // a parked event spreads its parts over rows
	for _, l := range e.Lines {
		p.Parts = append(p.Parts, event.HoldPart{Line: l.Line, Quantity: l.Quantity})
	}
	return o.applyOrPark(c, p)
}

func refuseIntervention(obstacle string) error {
	return operators.Rejectf(CodeInterventionRefused, "%s", operators.Public(obstacle))
}

// intervener does what a person wants done with a decided order.
type intervener struct {
	*call
	changes  *changeLog
	releaser *releaser
	mover    *mover
	watcher  *watcher
	picking  *picking
}

func (in *intervener) applyIntervention(p *intake.Parked) error {
	e := p.Intervention
	change := event.OrderChanged{At: p.Time, Document: p.Document, Author: e.Author, Reason: e.Reason,
		VerifiedAuthor: e.VerifiedAuthor}
	switch e.Action {
	case event.InterventionHold:
		return in.holdOrder(change)
	case event.InterventionRelease:
		return in.releaseOrder(change)
	}
	if x := in.head.ReadExtras(); e.To != "" && x.Pickup != nil && !x.Pickup.ShipToStore {
		if l := in.Locations.Get(in.c, e.To); l == nil || l.ReadKind(in.c) == "web" {
			return refuseIntervention("nobody can collect it at " + e.To + ", which is a web shop or not described")
		}
	}
	move := &orderrow.Move{To: e.To, Author: e.Author, Reason: e.Reason, Document: p.Document,
		VerifiedAuthor: e.VerifiedAuthor}
	if e.From != "" {
		move.From = []string{e.From}
	}
	obstacle := in.mover.beginMove(move, p.Parts)
	if obstacle != "" {
		return refuseIntervention(obstacle)
	}
	return nil
}

// holdOrder tells the order's places to stop, and keeps its goods.
func (in *intervener) holdOrder(change event.OrderChanged) error {
	isOwed := func(l *orderrow.Line) bool { return l.CountUnreserved() > 0 }
	hasEnded := in.head.Reserved == 0 && !slices.ContainsFunc(in.rows.ListLines(nil), isOwed)
	switch {
	case in.head.ReadExtras().Hold != nil && (!hasEnded || in.level < feature.OrderDesk):
		return refuseIntervention("it is on hold already")
	case hasEnded:
		return refuseIntervention("all its units have left or are cancelled")
	}
	hold := &orderrow.Hold{Author: change.Author, Reason: change.Reason, Since: change.At, Until: in.c.LogTime() + longestHold,
		VerifiedAuthor: change.VerifiedAuthor}
	in.head.EditExtras().Hold = hold
	in.releaser.setExpiry(hold.Until)
	change.Change, change.Lines = event.ChangeHeld, in.rows.ListReserved()
	in.changes.publishChange(change)
	return nil
}

// releaseOrder ends a hold. Deadlines and expiry count anew, since the places could not work meanwhile.
func (in *intervener) releaseOrder(change event.OrderChanged) error {
	if in.head.ReadExtras().Hold == nil {
		return refuseIntervention("it is not on hold")
	}
	x := in.head.EditExtras()
	x.Hold = nil
	in.watcher.restartDeadlines()
	in.releaser.setExpiry(operators.Present(in.c) + in.shared.load().policy.Allocation.ReservationTTL)
	change.Change, change.Lines = event.ChangeHoldReleased, in.rows.ListReserved()
	in.changes.publishChange(change)
	if slices.ContainsFunc(deadline.ListTasks(&in.rows), func(t deadline.Task) bool { return t.Step == deadline.StepCollect }) {
		in.picking.callCustomer(x.Store, change.At)
	}
	return nil
}

// repeatHold tells the places that a decision has just named that the order is on hold.
func (d *decision) repeatHold(hold *orderrow.Hold) {
	change := event.OrderChanged{Change: event.ChangeHeld, At: hold.Since, Author: hold.Author, Reason: hold.Reason,
		VerifiedAuthor: hold.VerifiedAuthor}
	for _, l := range d.lines {
		if len(l.Parts) > 0 {
			change.Lines = append(change.Lines, event.ChangedLine{Line: l.Line, SKU: l.SKU, Quantity: orderrow.SumParts(l.Parts), Parts: l.Parts})
		}
	}
	d.changes.publishChange(change)
}
