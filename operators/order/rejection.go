package order

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
)

// A rejection excludes its location from the order's later attempts. If it is about some goods only, it excludes the
// location only for their SKUs.

// Limit (orders): SKUs that one location can reject individually for an order.
// Beyond (forgets missing_skus): The location is excluded for the whole order.
const maxMissingSKUs = 32

// recordRejection remembers that a location has rejected some SKUs.
func (ra *reallocator) recordRejection(p *intake.Parked, skus []string) {
	next := orderrow.Rejection{Attempt: ra.head.Attempt, Reason: p.Reason}
	before := ra.rejections.Stored(ra.c, p.Location)
	if ra.level >= feature.WholeOrders && (before == nil || !before.IsOfWholeOrder()) && ra.isAboutGoods(p) {
		if before != nil {
			skus, next.IsMove = append(skus, before.SKUs...), before.IsMove
		}
		slices.Sort(skus)
		next.SKUs = slices.Compact(skus)
	}
	if len(next.SKUs) > maxMissingSKUs {
		next.SKUs, next.IsMove = nil, false
		operators.CountForgotten(ra.c, "missing_skus", 1)
	}
	ra.rejections.Set(ra.c, p.Location, next)
}

// isAboutGoods reports whether an applied rejection concerns only its SKUs. A busy store may list all its lines too.
func (ra *reallocator) isAboutGoods(p *intake.Parked) (isAbout bool) {
	if intake.MeansNotFound(p.Reason) || len(p.Lines) > 0 && p.Reason == "" {
		return true
	}
	ra.rows.ScanLines(func(l *orderrow.Line) bool { // The location keeps other units.
		isAbout = slices.ContainsFunc(l.Parts, func(part orderrow.ReservedPart) bool { return part.Location == p.Location })
		return !isAbout
	})
	return isAbout
}

// IsRejectedBy implements [sourcing.Order].
func (a *attempt) IsRejectedBy(location string) bool {
	if m := a.running.Move; m != nil && m.Author == "" && a.rows.ReadProgress(location).Blamed > 0 { // it is overdue itself
		return true
	}
	switch r := a.rejections.Stored(a.c, location); {
	case r == nil:
		return false
	case r.IsMove && !a.running.Readmits && location != a.running.Preferred, r.IsOfWholeOrder():
		return true
	default:
		isNotMissing := func(s sourcing.SKU) bool { return !slices.Contains(r.SKUs, s.Name) }
		return len(a.market.SKUs) > 0 && !slices.ContainsFunc(a.market.SKUs, isNotMissing)
	}
}

// IsMissingAt implements [sourcing.Order].
func (a *attempt) IsMissingAt(location, sku string) bool {
	r := a.rejections.Stored(a.c, location)
	return r != nil && slices.Contains(r.SKUs, sku)
}
