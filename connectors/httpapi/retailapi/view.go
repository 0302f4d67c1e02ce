package retailapi

import (
	"context"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/coupon"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/order/orderrow"
)

// view takes out of answers and records what they say of other locations than a caller's. It works on
// copies, because an answer may share memory with the state, and a record with other readers.
type view struct{ *access.Caller }

func viewOf(ctx context.Context) view { return view{access.CallerOf(ctx)} }

// selectItems returns copies of the items that keep accepts. keep may change the copy.
func selectItems[T any](items []T, keep func(*T) bool) (kept []T) {
	for _, item := range items {
		isKept := keep(&item)
		if isKept {
			kept = append(kept, item)
		}
	}
	return kept
}

// narrowAllocation shows the order's origin the whole record. The live feed does not query the cluster,
// so the order's other records, which don't name the origin, are narrowed for the origin too.
func (v view) narrowAllocation(whole *event.AllocationDecided) *event.AllocationDecided {
	if v.HasLocation(whole.Origin.Location) {
		return whole
	}
	part := *whole
	part.Lines, part.Deliveries = selectServedLines(v, part.Lines, partsOfDecided), v.narrowDeliveries(part.Deliveries)
	part.Joins = selectItems(part.Joins, func(location *string) bool { return v.HasLocation(*location) })
	return &part
}

// narrowStock keeps what every place has and expects, by which an associate finds goods.
func (v view) narrowStock(whole *inventory.StockAnswer) *inventory.StockAnswer {
	if v.IsTenant() {
		whole = tenancy.NarrowStock(*whole)
	}
	if !v.IsLimited() {
		return whole
	}
	a := *whole
	a.Unmet = selectItems(a.Unmet, func(u *inventory.Unmet) bool { return v.HasLocation(u.Location) })
	a.Inbound = selectItems(a.Inbound, func(in *event.Inbound) bool {
		if !v.HasLocation(in.Location) {
			in.SupplierOrder = ""
		}
		return true
	})
	return &a
}

// narrowAlert hides the details of what a customer has done at another location. The offer says what the staff need of it.
func (v view) narrowAlert(a action.Alert) *action.Alert {
	if v.isGuideOnly() && isAboutCustomer(&a) {
		return hideCustomerFacts(&a)
	}
	if t := a.Trigger; !v.HasLocation(t.Location) {
		a.Trigger = event.Fact{Kind: t.Kind, Time: t.Time, Channel: t.Channel, SKU: t.SKU}
	}
	return &a
}

// narrowCoupon tells the granting location where and when a coupon was used, but not for which sale.
func (v view) narrowCoupon(s coupon.State) *coupon.State {
	if s.Redemption != nil && !v.HasLocation(s.Redemption.Location) {
		used := *s.Redemption
		used.Order, used.Receipt, used.Request = "", "", event.EventRef{}
		s.Redemption = &used
	}
	return &s
}

// narrowSuggestion leaves the stock of a transfer's other end, and hides its demand.
func (v view) narrowSuggestion(s event.TransferSuggested) *event.TransferSuggested {
	hideDemand := func(o event.Outlook) event.Outlook {
		return event.Outlook{Free: o.Free, InTransit: o.InTransit, OnOrder: o.OnOrder, Until: o.Until, Confidence: o.Confidence}
	}
	if !v.HasLocation(s.To) {
		s.Outlook = hideDemand(s.Outlook)
	}
	if !v.HasLocation(s.Location) {
		s.Donor = hideDemand(s.Donor)
	}
	return &s
}

func (v view) narrowParts(parts []event.Part) []event.Part {
	return selectItems(parts, func(p *event.Part) bool { return v.HasLocation(p.Location) })
}

func (v view) narrowReserved(parts []orderrow.ReservedPart) []orderrow.ReservedPart {
	return selectItems(parts, func(p *orderrow.ReservedPart) bool { return v.HasLocation(p.Location) })
}

func (v view) narrowDeliveries(deliveries []event.Delivery) []event.Delivery {
	return selectItems(deliveries, func(d *event.Delivery) bool { return v.HasLocation(d.Location) })
}

// selectServedLines returns copies of the lines that the caller's locations serve, with only their parts.
func selectServedLines[L any](v view, lines []L, partsOf func(*L) *[]event.Part) []L {
	return selectItems(lines, func(l *L) bool {
		parts := partsOf(l)
		*parts = v.narrowParts(*parts)
		return len(*parts) > 0
	})
}

// narrowChanged returns all lines of a change that is about the caller's location, such as those that are on their way to it.
func (v view) narrowChanged(change *event.OrderChanged) []event.ChangedLine {
	if v.HasLocation(change.Location) {
		return change.Lines
	}
	return selectServedLines(v, change.Lines, partsOfChanged)
}
