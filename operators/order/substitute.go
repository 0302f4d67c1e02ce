package order

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// CodeSubstituteInvalid refuses a substitute that can't be booked.
//
// Dead letter: A substitute replaces more than the unshipped quantity, or is a bundle, a non-stock product or the
// ordered product itself. Or the event has more than 32 substitutes.
// Remedy: Correct the shipment. List a bundle's components separately.
const CodeSubstituteInvalid = "substitute_invalid"

const (
	reasonSubstituted = "substituted"
	// Limit (orders): Substitutes in one event.
	// Beyond (refusal): The event is rejected with `substitute_invalid`.
	maxSubstitutes = 32 // fit into a parked row, even with the longest SKUs
)

// shipSubstitutes cancels the replaced units, and ships each substitute as one or two new lines.
func (sh *shipping) shipSubstitutes(s *shipment, changed []event.Line) ([]event.Line, error) {
	all := sh.rows.ListLines(nil)
	kept := len(all) + len(s.p.Substitutes)
	if err := sh.checkKeptLines(kept); err != nil {
		return nil, err
	}
	number := all[len(all)-1].Line
	for _, sub := range s.p.Substitutes {
		sent := []event.Line{{Line: 1, SKU: sub.SKU, Quantity: sub.Quantity, UnitPrice: sub.UnitPrice, Decimals: sub.Decimals}}
		if err := event.CheckLines(sent, 0); err != nil {
			return nil, err
		}
		if resolved, err := event.ResolveLines(sh.c, sh.Products, sent, ""); err != nil || resolved != nil || sub.SKU == sub.Replaces {
			return nil, cmp.Or(err, operators.Rejectf(CodeSubstituteInvalid,
				"substitute %s is not allowed: a substitute can't be a bundle, a non-stock "+
					"product or the SKU that it replaces", sub.SKU))
		}
		taken, paid, err := sh.replaceUnits(s, sub.Replaces, cmp.Or(sub.ReplacesQuantity, sub.Quantity))
		if err != nil {
			return nil, err
		}
		from, known := s.findSource(taken)
		if !known {
			return nil, operators.Rejectf(CodeShipExceeds, "substitute %s: name the location that it left from", sub.SKU)
		}
		lines, err := sh.splitSubstitute(&sub, paid)
		kept += len(lines) - 1
		if err := cmp.Or(err, sh.checkKeptLines(kept)); err != nil {
			return nil, err
		}
		for _, line := range lines {
			number++
			l := &orderrow.Line{Line: number, SKU: sub.SKU, UnitPrice: line.UnitPrice, Decimals: sub.Decimals,
				Replaces: sub.Replaces}
			before := *l
			from.Quantity, sh.head.Lines = line.Quantity, sh.head.Lines+1
			s.sent.addUnclaimed(l, from)
			sh.totals.restoreUnits(l, line.Quantity)
			s.noteUnreserved(&before, l, from.Location)
			changed = sh.addShipped(s, l, line.Quantity, changed)
		}
	}
	return changed, nil
}

// replaceUnits cancels units of an SKU that a substitute replaces, first those at the shipment's location. It
// returns their reserved parts and their price.
func (sh *shipping) replaceUnits(s *shipment, sku string, units int64) (taken []event.HoldPart, paid state.Decimal, err error) {
	given, err := sh.matcher.spreadLines([]event.Line{{SKU: sku, Quantity: units}}, intake.KindShipped)
	if err != nil {
		return nil, 0, operators.Rejectf(trade.CodeLineUnknown, "the order has no SKU %q to replace", sku)
	}
	cancelled, released := sh.totals.newTotal(trade.OutcomeCancelled), sh.totals.newTotal(trade.OutcomeReleased)
	for _, g := range given {
		l, _ := sh.rows.ReadLine(g.Line)
		if l.WithoutStock || g.Quantity > l.RoomFor(intake.KindShipped) {
			return nil, 0, operators.Rejectf(CodeSubstituteInvalid,
				"line %d: quantity %d can't be substituted; "+
					"the line must be a stocked product with enough unshipped units (%d left)",
				l.Line, g.Quantity, l.RoomFor(intake.KindShipped)-l.Unshipped)
		}
		rest := g.Quantity
		for _, at := range []func(*orderrow.ReservedPart) bool{func(r *orderrow.ReservedPart) bool { return r.Location == s.p.Location }, anyPart} {
			rest -= s.replaced.takeParts(&l, rest, false, at)
			taken = append(taken, s.replaced.taken...)
		}
		released.addLine(g.Quantity-rest, l.UnitPrice, l.Decimals)
		rest -= sh.releaser.cancelBackorder(&l, rest)
		rest -= orderrow.TakeUnits(&l.Expired, rest)
		l.NoteFailed()
		l.Failed, l.Cancelled, l.Substituted = l.Failed-rest, l.Cancelled+g.Quantity, l.Substituted+g.Quantity
		sh.rows.SetLine(&l)
		cancelled.addLine(g.Quantity, l.UnitPrice, l.Decimals)
		paid += event.Amount(l.UnitPrice, g.Quantity, l.Decimals)
		s.removed = l.AppendNotice(s.removed, g.Quantity-rest, l.UnitPrice) // failed units never counted as bought
		s.substituted = append(s.substituted, event.ChangedLine{Line: l.Line, SKU: l.SKU, Quantity: g.Quantity})
	}
	cancelled.emit()
	released.emit()
	return taken, paid, nil
}
