package retailapi

import (
	"context"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/coupon"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/order"
	"anabranch.dev/state"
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

// NarrowAnswer implements [access.Policy].
func (p *accessPolicy) NarrowAnswer(ctx context.Context, answer state.Visitable) (state.Visitable, error) {
	answer, err := p.narrowToLocations(ctx, answer)
	if err != nil || !access.CallerOf(ctx).IsTenant() {
		return answer, err
	}
	return tenancy.Of(ctx, p.stages).NarrowAnswer(ctx, answer)
}

func (p *accessPolicy) narrowToLocations(ctx context.Context, answer state.Visitable) (state.Visitable, error) {
	v := viewOf(ctx)
	if !v.IsLimited() {
		return answer, nil
	}
	switch a := answer.(type) {
	case *order.State:
		return orderView{v, p.stages}.narrowOrder(ctx, *a)
	case *order.DecisionState:
		return orderView{v, p.stages}.narrowDecision(ctx, *a)
	case *order.ReservationState:
		return orderView{v, p.stages}.narrowReservation(ctx, *a)
	case *action.Alert:
		return v.narrowAlert(*a), nil
	case *coupon.State:
		return v.narrowCoupon(*a), nil
	}
	return answer, nil
}

// NarrowRecord implements [access.Policy]. It asks the cluster nothing, so only a record that names
// the order's origin is whole for that.
func (*accessPolicy) NarrowRecord(c *access.Caller, payload state.Visitable) state.Visitable {
	v := view{c}
	switch record := payload.(type) {
	case *event.AllocationDecided:
		if c.HasLocation(record.Origin.Location) {
			return payload
		}
		part := *record
		part.Lines, part.Deliveries = v.narrowDecided(part.Lines), v.narrowDeliveries(part.Deliveries)
		return &part
	case *event.ReservationDecided:
		part := *record
		part.Lines = v.narrowDecided(part.Lines)
		return &part
	case *event.AllocationReleased:
		part := *record
		part.Lines = v.narrowReleased(part.Lines)
		return &part
	case *event.ReservationReleased:
		part := *record
		part.Lines = v.narrowReleased(part.Lines)
		return &part
	case *event.OrderChanged:
		part := *record
		part.Lines = v.narrowChanged(&part)
		return &part
	case *event.TransferSuggested:
		return v.narrowSuggestion(*record)
	}
	return payload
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

func (v view) narrowReserved(parts []order.ReservedPart) []order.ReservedPart {
	return selectItems(parts, func(p *order.ReservedPart) bool { return v.HasLocation(p.Location) })
}

func (v view) narrowDeliveries(deliveries []event.Delivery) []event.Delivery {
	return selectItems(deliveries, func(d *event.Delivery) bool { return v.HasLocation(d.Location) })
}

func (v view) narrowDecided(lines []event.DecidedLine) []event.DecidedLine {
	return selectItems(lines, func(l *event.DecidedLine) bool {
		l.Parts = v.narrowParts(l.Parts)
		return len(l.Parts) > 0
	})
}

func (v view) narrowReleased(lines []event.ReleasedLine) []event.ReleasedLine {
	return selectItems(lines, func(l *event.ReleasedLine) bool {
		l.Parts = v.narrowParts(l.Parts)
		return len(l.Parts) > 0
	})
}

// narrowChanged returns all lines of a change that is about the caller's location, such as those that are on their way to it.
func (v view) narrowChanged(change *event.OrderChanged) []event.ChangedLine {
	if v.HasLocation(change.Location) {
		return change.Lines
	}
	return selectItems(change.Lines, func(l *event.ChangedLine) bool {
		l.Parts = v.narrowParts(l.Parts)
		return len(l.Parts) > 0
	})
}
