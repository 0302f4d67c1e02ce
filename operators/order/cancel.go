package order

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/money"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
)

// canceller cancels the units of a decided order that have not shipped.
type canceller struct {
	*call
	totals   *totalSender
	notifier *notifier
	releaser *releaser
	reporter *reporter
	matcher  *matcher
}

// applyCancel cancels unshipped units: backordered first, then reserved, newest first, then failed
// and expired.
func (cn *canceller) applyCancel(p *intake.Parked) error {
	lines, given, err := cn.matcher.matchLines(p)
	if err != nil {
		return err
	}
	u, sum, released := cn.releaser.newReleaseBatch(), cn.totals.newTotal(trade.OutcomeCancelled), cn.totals.newTotal(trade.OutcomeReleased)
	var cancelled, changed []event.Line
	var unqueued []int64 // the lines that lose backordered units
	// A discount that an edit has added after the shipment is still open, but the shipped goods keep their share of it.
	keepsDiscounts := len(p.Lines) == 0 && cn.level >= feature.LineIdentity && cn.rows.IsEdited() && cn.isPartlyShipped()
	for i := range lines {
		l := &lines[i]
		if keepsDiscounts && l.UnitPrice < 0 {
			continue
		}
		left := l.Quantity - l.Shipped - l.Cancelled
		units := given[i].Quantity
		if len(p.Lines) == 0 {
			units = left
		} else if cn.rows.IsEdited() {
			units -= cn.matcher.takeRemoved(l.SKU, units, p.Time)
		}
		if p.IfOpen {
			units = min(units, left)
		}
		if units > left {
			return operators.Rejectf(CodeCancelExceeds,
				"line %d: cancellation quantity %d exceeds the remaining quantity %d", l.Line, units, left)
		}
		if units == 0 {
			continue
		}

		l.Cancelled += units
		sum.addLine(units, given[i].UnitPrice, l.Decimals)
		if cn.head.ReadExtras().WithoutStock {
			cancelled = l.AppendNotice(cancelled, units, given[i].UnitPrice)
		}
		if l.Backordered > 0 {
			unqueued = append(unqueued, l.Line)
		}
		bought := units
		units -= cn.releaser.cancelBackorder(l, units) + orderrow.TakeUnits(&l.Unshipped, units)
		got := u.takeParts(l, units, true, anyPart)
		l.AddFormer(cn.c, u.taken, false)
		released.addLine(got, l.UnitPrice, l.Decimals)
		units -= got
		gone := l.TakeFailed(units)
		l.Expired -= units - gone
		changed = l.AppendNotice(changed, bought-gone, given[i].UnitPrice) // failed units never counted as bought
		cn.rows.SetLine(l)
	}
	if sum.sum.Lines == 0 && p.IfOpen {
		return nil
	}
	if sum.sum.Lines == 0 && len(p.Lines) == 0 {
		return operators.Rejectf(CodeCancelExceeds, "nothing is left to cancel")
	}

	cn.reporter.noteCancellation(u, unqueued, p.Time)
	u.releaseParts(reasonCancelled)
	if err := checkMatchedWorth(cn.limits(), given); err != nil {
		return err
	}
	money.NoteCancellation(cn.c, cn.Products, &cn.rows, cancelled, changed)
	sum.emit()
	released.emit()
	return cn.notifier.notifyCustomer(p, "order.cancelled", changed)
}

// CodeOrderCancelled refuses a version of a cancelled order, unless it says reopen.
//
// Dead letter: An order is placed or edited after all its units have been cancelled. Or an edit adds goods to a partly
// shipped order, and is dated before the cancellation of the order's last open units.
// Remedy: To place the order again, set `reopen`. To add goods to a partly shipped order, use a new `time`.
const CodeOrderCancelled = "order_cancelled"

// isCancelled reports whether cancellations have taken all that was not shipped. A fee that is left over does not count.
func isCancelled(lines []*orderrow.Line) bool {
	if slices.ContainsFunc(lines, func(l *orderrow.Line) bool { return !l.WithoutStock && l.Quantity > 0 }) {
		lines = slices.DeleteFunc(slices.Clone(lines), func(l *orderrow.Line) bool { return l.WithoutStock })
	}
	return slices.ContainsFunc(lines, func(l *orderrow.Line) bool { return l.Cancelled > l.Substituted }) &&
		!slices.ContainsFunc(lines, func(l *orderrow.Line) bool { return l.Quantity > l.Shipped+l.Cancelled })
}

// isPartlyShipped reports whether the customer has got any of the order, if only a gift card.
func (c *call) isPartlyShipped() bool {
	if c.level < feature.LineIdentity {
		return c.rows.HasShipped()
	}
	return slices.ContainsFunc(c.rows.ListLines(nil), func(l *orderrow.Line) bool {
		return l.Shipped > 0 && l.UnitPrice >= 0
	})
}

// refuseCancelled refuses an order that is placed again after its cancellation. If part of it has shipped, the
// same order is still a duplicate.
func (cn *canceller) refuseCancelled() error {
	if !isCancelled(cn.rows.ListLines(nil)) || cn.isPartlyShipped() {
		return nil
	}
	return rejectCancelled(cn.c.Key())
}

func rejectCancelled(order string) error {
	return operators.Rejectf(CodeOrderCancelled, "order %s is cancelled; to place it again, set reopen to true", order)
}
