package order

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
)

// requester sends the running attempt's questions, claims and releases to SKUs and capacities.
type requester struct {
	*call

	AskStock        operators.Out[event.AvailabilityRequested]
	HoldStock       operators.Out[event.HoldRequested]
	DecideStock     operators.Out[event.HoldDecided]
	ReleaseStock    operators.Out[event.HoldReleased]
	AskCapacity     operators.Out[event.AvailabilityRequested]
	HoldCapacity    operators.Out[event.HoldRequested]
	DecideCapacity  operators.Out[event.HoldDecided]
	ReleaseCapacity operators.Out[event.HoldReleased]
	parcels         operators.Table[orderrow.Parcel]

	// Memory that calls reuse.
	demands   []*orderrow.Demand
	heldParts operators.Slab[event.HoldPart]
}

// requestAvailability asks the resource with a row key what it could promise.
func (rq *requester) requestAvailability(row string, e event.AvailabilityRequested) {
	out := rq.AskStock
	if !orderrow.IsStock(row) {
		out = rq.AskCapacity
	}
	if first := rq.first; first != nil {
		at := len(first.answers)
		for len(first.room) <= at {
			first.room = append(first.room, new(event.AvailabilityAnswered))
		}
		first.question = e
		if rq.level >= feature.CompactOrders { // below it, an answer may be stored at once, so its memory can't be reused
			first.question.Room = first.room[at]
		}
		handled := askDirectly[event.AvailabilityAnswered](rq.call, out, row, &first.question)
		if handled {
			if len(first.answers) == at { // the answer will come as a message, which keeps that memory
				first.room[at] = new(event.AvailabilityAnswered)
			}
			return
		}
	}
	out.Emit(rq.c, e.Resource, new(e))
}

// askDirectly reports whether a request was handled, and keeps its answer if that came too.
func askDirectly[A, E any](o *call, out operators.Out[E], row string, request *E) bool {
	a, handled := operators.TryAsk[A](o.c, out, orderrow.ResourceOf(row), request)
	if a != nil {
		o.first.answers = append(o.first.answers, answer{row, a})
	}
	return handled
}

// sendClaim asks a resource for this round's parts. a is nil after round 1, and the request then has no rank.
func (rq *requester) sendClaim(row string, a *attempt) {
	r, known := rq.rows.ReadResource(row)
	ask := event.HoldRequested{Order: rq.c.Key(), Attempt: rq.head.Attempt, Round: rq.head.Round, Final: r.Final, Resource: orderrow.ResourceOf(row)}
	if orderrow.IsStock(row) {
		ask.Parts, ask.Searches = rq.claimedParts(ask.Resource), r.Survey != nil
		if a != nil && a.mayRankHigher() {
			ask.Rank = rq.findRequestRank(a, ask.Resource)
		}
		rq.requestHold(rq.HoldStock, row, ask)
		return
	}
	location := ""
	if a != nil {
		location = a.locationOf(ask.Resource)
	} else if known && len(r.Places) > 0 {
		location = r.Places[0].Location
	}
	ask.Parts = []event.HoldPart{{Location: location, Quantity: 1}}
	rq.requestHold(rq.HoldCapacity, row, ask)
}

// claimedParts are this round's parts of an SKU, all its lines together.
func (rq *requester) claimedParts(sku string) []event.HoldPart {
	rq.demands = rq.rows.ListDemands(rq.demands[:0], sku)
	n := 0
	for _, d := range rq.demands {
		n += len(d.Parts)
	}
	parts := rq.heldParts.Make(n)[:0]
	for _, d := range rq.demands {
		for i := range d.Parts {
			p := &d.Parts[i]
			parts = append(parts, event.HoldPart{Line: d.Line, Location: p.Location, Pool: p.Pool, Quantity: p.Quantity})
		}
	}
	return parts
}

// requestHold sends a claim to the resource with a row key.
func (rq *requester) requestHold(out operators.Out[event.HoldRequested], row string, e event.HoldRequested) {
	if first := rq.first; first != nil {
		first.claim = e
		handled := askDirectly[event.HoldAnswered](rq.call, out, row, &first.claim)
		if handled {
			return
		}
	}
	out.Emit(rq.c, e.Resource, new(e))
}

// releaseClaims releases this round's claims that are in one of the states.
func (rq *requester) releaseClaims(states ...string) {
	for _, r := range rq.rows.ListResources(nil, "") {
		if r.Round == rq.head.Round && slices.Contains(states, r.State) {
			rq.releaseClaim(r.Key, reasonReplan, nil)
		}
	}
}

// releaseClaim gives a claim of this round back, or parts of it.
func (rq *requester) releaseClaim(row, reason string, parts []event.HoldPart) {
	e := &event.HoldReleased{
		Order: rq.c.Key(), Attempt: rq.head.Attempt, Round: rq.head.Round,
		Resource: orderrow.ResourceOf(row), Reason: reason, Parts: parts,
	}
	if len(parts) > 0 {
		rq.head.Releases++
		e.Number = rq.head.Releases
	}
	if orderrow.IsStock(row) {
		rq.ReleaseStock.Emit(rq.c, e.Resource, e)
		return
	}
	rq.ReleaseCapacity.Emit(rq.c, e.Resource, e)
}

// answerStaleGrant handles an answer that the order is not waiting for. It confirms or releases a grant
// again, since after a recovery the resource may have lost the first reply. The order may be
// unknown.
func (rq *requester) answerStaleGrant(e *event.HoldAnswered, row string) {
	if !e.Granted {
		return
	}
	stock := orderrow.IsStock(row)
	decide, release := rq.DecideCapacity, rq.ReleaseCapacity
	if stock {
		decide, release = rq.DecideStock, rq.ReleaseStock
	}
	if rq.keepsGrant(e, stock) {
		decide.Emit(rq.c, e.Resource, &event.HoldDecided{Order: rq.c.Key(), Attempt: e.Attempt, Round: e.Round, Resource: e.Resource})
		return
	}
	release.Emit(rq.c, e.Resource, &event.HoldReleased{Order: rq.c.Key(), Attempt: e.Attempt, Round: e.Round, Resource: e.Resource, Reason: reasonReplan})
}

// keepsGrant reports whether the order has decided to keep something of a grant.
func (rq *requester) keepsGrant(e *event.HoldAnswered, stock bool) bool {
	if !stock {
		keeps := false
		rq.parcels.ScanFrom(rq.c, "", orderrow.ParcelRow(e.Attempt, ""), func(_ string, p *orderrow.Parcel) bool { // a later attempt may have taken it over
			keeps = p.Attempt == e.Attempt && p.Round == e.Round && p.Capacity == e.Resource && (p.Reserved > 0 || p.Shipped)
			return !keeps
		})
		return keeps
	}
	isOfGrant := func(p orderrow.ReservedPart) bool { return p.Attempt == e.Attempt && p.Round == e.Round }
	return slices.ContainsFunc(rq.rows.ListLines(nil), func(l *orderrow.Line) bool { return l.SKU == e.Resource && slices.ContainsFunc(l.Parts, isOfGrant) }) ||
		rq.head.ReadAttempt().Purpose == orderrow.ToReconsider &&
			slices.ContainsFunc(rq.rows.ListDemands(nil, e.Resource), func(d *orderrow.Demand) bool { return slices.ContainsFunc(d.Held, isOfGrant) })
}
