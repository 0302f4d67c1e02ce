package order

import (
	"slices"
	"sort"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/money"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// canceller cancels the units of a decided order that have not shipped.
type canceller struct {
	*call
	totals   *totalSender
	notifier *notifier
	releaser *releaser
	matcher  *matcher

	removals operators.Table[Removal]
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
	for i := range lines {
		l := &lines[i]
		left := l.Quantity - l.Shipped - l.Cancelled
		units := given[i].Quantity
		if len(p.Lines) == 0 {
			units = left
		} else if cn.rows.IsEdited() {
			units -= cn.takeRemoved(l.SKU, units, p.Time)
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

	u.releaseParts(reasonCancelled)
	if err := checkMatchedWorth(cn.limits(), given); err != nil {
		return err
	}
	money.NoteCancellation(cn.c, cn.Products, &cn.rows, cancelled, changed)
	sum.emit()
	released.emit()
	return cn.notifier.notifyCustomer(p, "order.cancelled", changed)
}

// takeRemoved returns how many units of a cancellation were removed by edits that overtook it.
// Each removed unit counts for one cancellation.
func (cn *canceller) takeRemoved(sku string, units int64, cancelled state.Time) (got int64) {
	var rows []string
	from, found, isStepped := "", int64(0), cn.level >= feature.SteppedScans
	if isStepped {
		from = orderrow.DemandRow(sku, cn.findEditSince(sku, cancelled))
	}
	cn.removals.ScanFrom(cn.c, orderrow.DemandPrefix(sku), from, func(row string, r *Removal) bool {
		if r.Time >= cancelled {
			rows, found = append(rows, row), found+r.Units
		}
		return !isStepped || found < units
	})
	for _, row := range rows {
		r, _ := cn.removals.Get(cn.c, row)
		got += orderrow.TakeUnits(&r.Units, units-got)
		if r.Units == 0 && isStepped {
			cn.removals.Delete(cn.c, row)
		} else {
			cn.removals.Set(cn.c, row, r)
		}
	}
	return got
}

// findEditSince returns the number of the first edit from which on all removals of an SKU are at or after a time. Edits
// are numbered in the order of their times, so it can bisect them.
func (cn *canceller) findEditSince(sku string, at state.Time) int64 {
	version := cn.rows.ReadVersion()
	return int64(sort.Search(int(version.Edits)+1, func(edit int) bool {
		_, r := operators.Seek(cn.c, cn.removals, orderrow.DemandPrefix(sku), orderrow.DemandRow(sku, int64(edit)))
		return r == nil || r.Time >= at
	}))
}

// CodeOrderCancelled refuses a version of an order whose remainder is cancelled, unless it says reopen.
//
// Dead letter: An order is placed or edited after its unshipped units have all been cancelled.
// Remedy: To place the order again, set `reopen`.
const CodeOrderCancelled = "order_cancelled"

// isCancelled reports whether cancellations have taken all that was not shipped. A fee that is left over does not count.
func isCancelled(lines []*orderrow.Line) bool {
	if slices.ContainsFunc(lines, func(l *orderrow.Line) bool { return !l.WithoutStock && l.Quantity > 0 }) {
		lines = slices.DeleteFunc(slices.Clone(lines), func(l *orderrow.Line) bool { return l.WithoutStock })
	}
	return slices.ContainsFunc(lines, func(l *orderrow.Line) bool { return l.Cancelled > l.Substituted }) &&
		!slices.ContainsFunc(lines, func(l *orderrow.Line) bool { return l.Quantity > l.Shipped+l.Cancelled })
}

// refuseCancelled refuses an order that is placed again after its cancellation. If part of it has shipped, the
// same order is still a duplicate.
func (cn *canceller) refuseCancelled() error {
	if !isCancelled(cn.rows.ListLines(nil)) || cn.rows.HasShipped() {
		return nil
	}
	return rejectCancelled(cn.c.Key())
}

func rejectCancelled(order string) error {
	return operators.Rejectf(CodeOrderCancelled, "order %s is cancelled; to place it again, set reopen to true", order)
}
