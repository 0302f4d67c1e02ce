package order

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/internal/feature"
	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// decision turns an attempt's grants into reservations, writes the order's lines and publishes the
// result.
type decision struct {
	*attempt
	row          Decision
	lines        []event.DecidedLine
	allocated    int64
	backordered  int64
	open         int64
	failsWhole   bool // must be filled whole and can't be
	waiting      []event.BackorderRequested
	newBackorder bool         // some units are newly backordered
	lost         []event.Line // units that were promised earlier and now fail
	totals       [3]total     // allocated, backordered, failed

	servesWithoutStock bool
	deliveries         []event.Delivery
}

// Reasons of releases.
const (
	reasonReplan    = "replan"
	reasonCancelled = "cancelled"
	reasonRejected  = "rejected"
	reasonShortfall = "shortfall"
	reasonExpired   = "expired"
	reasonElsewhere = "shipped_elsewhere" // where it was reserved before
)

// maxInline is the number of effects above which a decision leaves backorders and parked events to
// a separate call.
const maxInline = 4_000

// decideAttempt ends the attempt with what this round has been granted. Afterwards each unit that the
// attempt wanted is reserved, backordered or failed, and each claim is confirmed or released.
func (o *Order) decideAttempt(a *attempt) {
	d := &o.scratch.decision
	*d = decision{}
	d.attempt, d.lines = a, o.scratch.recordLines.Make(o.countDemands())[:0]
	d.row.Attempt, d.row.Round, d.row.Policy, d.row.Plan, d.row.Decimals = o.head.Attempt, o.head.Round, a.policy.Version, o.readPlan(), a.market.Decimals
	for i, outcome := range [...]string{trade.OutcomeAllocated, trade.OutcomeBackordered, trade.OutcomeFailed} {
		d.totals[i].begin(o, outcome)
	}
	d.settleClaims()
	expires := operators.Present(o.c) + a.policy.Allocation.ReservationTTL // nobody can ship before the decision is out
	if o.head.isReservation() {
		expires = o.head.PromisedBy
	}
	if a.extras.Held {
		d.releaseHeld()
	}
	for i := range a.skus {
		d.writeSKU(&a.skus[i], expires)
	}
	if a.extras.WithoutStock {
		d.writeWithoutStock()
	}
	d.writeParcels()
	if a.market.IsDated() || a.extras.Pickup != nil {
		d.writeDeliveries()
	}
	d.publishDecision()
	d.notifyBuyer()
	d.reportDemand()
	if o.scratch.shared.samplesOrders {
		d.sampleOrder()
	}
	d.finishAttempt(expires)
}

// settleClaims keeps the parts that are granted, stock and capacity both, and
// releases every other claim of the round.
func (d *decision) settleClaims() {
	for i := range d.skus {
		s := &d.skus[i]
		if !d.isGranted(s.resource) {
			if s.resource.State == resourceClaimed && s.resource.Round == d.head.Round {
				d.o.releaseClaim(kindStock+s.Name, reasonReplan, nil)
			}
			d.dropParts(s, func(event.Part) bool { return true })
			continue
		}
		if !d.market.AnyLimited {
			continue
		}
		lost := d.dropParts(s, func(p event.Part) bool {
			k, _ := d.market.FindPlace(p.Location)
			return !d.capacityGranted(k)
		})
		if len(lost) > 0 {
			d.o.releaseClaim(kindStock+s.Name, reasonReplan, lost)
		}
	}
	if d.extras.Held {
		d.fallBackOnHeld()
	}
	if d.extras.Bundles {
		d.trimBundles()
	}
	if d.failsWhole = d.mustFail(); d.failsWhole {
		if d.releaseStock(); d.extras.Held {
			d.fallBackOnHeld()
		}
	}
	if d.o.resources.count() > len(d.skus) {
		d.releaseUnusedCapacities()
	}
	for i := range d.skus {
		if s := &d.skus[i]; s.hasParts() && !s.resource.Final {
			d.o.DecideStock.Emit(d.c, s.Name, &event.HoldDecided{
				Order: d.c.Key(), Attempt: d.head.Attempt, Round: d.head.Round, Resource: s.Name,
			})
		}
	}
}

func (d *decision) releaseUnusedCapacities() {
	used := d.usedPlaces()
	for _, r := range d.o.listResources(nil, kindCapacity) {
		if !slices.ContainsFunc(used, func(k int) bool { return kindCapacity+d.market.Places[k].Capacity == r.Key }) {
			d.releaseCapacity(resourceOf(r.Key))
		}
	}
}

func (d *decision) isGranted(r *Resource) bool {
	if r.State == resourceClaimed && planted.Is("allocation: no answer in time taken for a grant") {
		return r.Round == d.head.Round
	}
	return r.State == resourceGranted && r.Round == d.head.Round
}

// capacityGranted reports whether a place may send a parcel. One that was unlimited when its goods
// were claimed needs no grant.
func (d *decision) capacityGranted(k int) bool {
	p := &d.market.Places[k]
	if p.Capacity == "" || d.parcelGranted(p) {
		return true
	}
	if p.Schedule != nil {
		return !d.isCapacityClaimed(p.Location)
	}
	for day := range state.Time(sourcing.MaxParcelDays) {
		r, _ := d.o.readResource(kindCapacity + hold.CapacityKey(p.Location, d.head.Started+day*state.Day))
		if r.Round == d.head.Round {
			return false
		}
	}
	return true
}

func (d *decision) parcelGranted(p *sourcing.Place) bool {
	r, _ := d.o.readResource(kindCapacity + p.Capacity)
	return d.isGranted(&r)
}

// releaseStock gives everything back: the order is filled whole or not at all.
func (d *decision) releaseStock() {
	for i := range d.skus {
		if s := &d.skus[i]; s.hasParts() {
			d.o.releaseClaim(kindStock+s.Name, reasonReplan, nil)
		}
	}
	d.clearParts()
}

// releaseCapacity releases the claim on an unused parcel.
func (d *decision) releaseCapacity(key string) {
	r, _ := d.o.readResource(kindCapacity + key)
	if r.Round == d.head.Round && (r.State == resourceGranted || r.State == resourceClaimed) {
		d.o.releaseClaim(kindCapacity+key, reasonReplan, nil)
	}
}

// dropParts removes the parts that match fn from an SKU's lines and returns them.
func (d *decision) dropParts(s *skuDemand, fn func(p event.Part) bool) []event.HoldPart {
	var lost []event.HoldPart
	for i := range s.lines {
		l := &s.lines[i]
		if !slices.ContainsFunc(l.Parts, fn) {
			continue
		}
		var kept []event.Part
		for _, p := range l.Parts {
			if fn(p) {
				lost = append(lost, event.HoldPart{Line: l.Line, Location: p.Location, Pool: p.Pool, Quantity: p.Quantity})
				continue
			}
			kept = append(kept, p)
		}
		l.Parts, d.tallied = kept, false
	}
	return lost
}

// writeSKU writes the lines of an SKU: what is reserved, what waits for supply,
// what failed.
func (d *decision) writeSKU(s *skuDemand, expires state.Time) {
	supply := d.market.UsableInbound(s.SKU)
	for i := range s.lines {
		want := &s.lines[i]
		line := d.o.editLine(want.Line)
		out := event.DecidedLine{Line: want.Line, SKU: s.Name, Quantity: want.Quantity, Parts: want.Parts}
		got := want.assignedUnits()
		open := want.Quantity - got
		later := d.backorderUnits(want, open, &supply)
		open -= later
		line.Parts = append(d.o.reserved.Make(len(line.Parts) + len(want.Parts))[:0], line.Parts...)
		for _, p := range want.Parts {
			line.Parts = append(line.Parts, ReservedPart{
				Attempt: d.head.Attempt, Round: d.head.Round,
				Location: p.Location, Pool: p.Pool, Quantity: p.Quantity, Expires: expires,
			})
		}
		if out.Bundle = line.Bundle; len(want.Kept) > 0 {
			out.Parts = d.writeKept(line, want, expires)
		}
		line.Waiting -= want.Quantity
		line.Backordered += later
		line.Failed += open
		d.o.setLine(line)
		if later > 0 {
			d.newBackorder = d.newBackorder || !want.Waited
			d.waiting = append(d.waiting, event.BackorderRequested{
				Order: d.c.Key(), SKU: s.Name, Line: want.Line, Quantity: line.Backordered})
		} else if want.Waited && (line.Cancelled > 0 || len(line.Former) > 0) {
			// A change of the backorder may have crossed the supply notice, in which case the SKU queued it
			// again.
			d.waiting = append(d.waiting, event.BackorderRequested{Order: d.c.Key(), SKU: s.Name, Line: want.Line})
		}
		if open > 0 && d.head.Attempt > 1 {
			d.lost = line.appendNotice(d.lost, open, line.UnitPrice)
		}
		for j, units := range [...]int64{got, later, open} {
			d.totals[j].addLine(units, line.UnitPrice, line.Decimals)
		}
		d.head.Reserved += got
		d.allocated += got * d.market.ScaleOf(s.SKU)
		d.backordered += later * d.market.ScaleOf(s.SKU)
		d.open += open * d.market.ScaleOf(s.SKU)
		if d.setOutcome(s, &out, got, later, open); want.Forgone > 0 && out.Bundle != nil && out.Reason == sourcing.WhyShort && d.market.UsableTotal(s.SKU) >= want.Quantity {
			out.Reason = whyBundle
		}
		d.lines = append(d.lines, out)
	}
}

// backorderUnits is how many of a line's open units wait for supply. Units that have
// waited before go on waiting: a backorder is not taken back.
func (d *decision) backorderUnits(want *Demand, open int64, supply *int64) int64 {
	if d.failsWhole {
		return 0
	}
	if want.Waited {
		return open
	}
	units := min(open-want.Forgone, *supply)
	*supply -= units
	return units
}

func (d *decision) setOutcome(s *skuDemand, out *event.DecidedLine, got, later, open int64) {
	switch {
	case later > 0:
		out.Outcome = event.Backordered
	case got > 0:
		out.Outcome = event.Allocated
	default:
		out.Outcome = event.Failed
	}
	if open > 0 || later > 0 {
		out.Reason = d.describeShortage(s)
	}
}

// writeParcels notes what each place of limited capacity will send, and keeps
// its capacity.
func (d *decision) writeParcels() {
	for _, k := range d.usedPlaces() {
		p := &d.market.Places[k]
		if p.Capacity == "" || !d.parcelGranted(p) {
			continue
		}
		d.o.parcels.Set(d.c, parcelRow(d.head.Attempt, p.Location), Parcel{
			Attempt: d.head.Attempt, Capacity: p.Capacity, Round: d.head.Round, Reserved: d.quantityAt(p.Location),
		})
		d.o.DecideCapacity.Emit(d.c, p.Capacity, &event.HoldDecided{
			Order: d.c.Key(), Attempt: d.head.Attempt, Round: d.head.Round, Resource: p.Capacity,
		})
	}
}

// publishDecision emits the decision and stores its explanation.
func (d *decision) publishDecision() {
	anyLowScore := d.o.scratch.shared.network.HasLowScores() && d.allocated > 0
	if anyLowScore { // an earlier call may have made the choice
		d.market.PassOverLowScores()
	}
	for i := 0; i < len(d.skus) && (d.market.AnyExcluded || d.allocated == 0); i++ { // the reason names the nearest first
		d.market.SortOffersByDistance(d.skus[i].SKU)
	}
	if len(d.lines) > 1 {
		slices.SortFunc(d.lines, func(a, b event.DecidedLine) int { return cmp.Compare(a.Line, b.Line) })
	}
	d.adoptPlan(d.row.Plan)
	d.row.Cost = d.assignedCost()
	d.row.Because = d.describeDecision()
	if anyLowScore {
		d.row.Because += d.market.DescribeLowScores()
	}
	d.row.Time = d.c.LogTime()
	d.row.Failed = d.allocated == 0 && d.backordered == 0 && !d.servesWithoutStock
	e := d.o.scratch.records.New()
	e.Order, e.Attempt, e.Lines, e.Cost, e.Because, e.Candidate = d.c.Key(), d.head.Attempt, d.lines, d.row.Cost, d.row.Because, d.compared
	e.Origin = event.Origin{Channel: d.head.Channel, Location: d.head.Location, Staff: d.head.Staff}
	e.Policy = event.PolicyRef{Name: policy.NameAllocation, Version: d.row.Policy}
	switch e.Deliveries = d.deliveries; {
	case d.o.head.isReservation():
		d.row.ID = d.publishReservation()
	case d.row.Failed:
		d.row.ID = d.o.DecisionFailed.Emit(d.c, e.Order, e)
	default:
		d.row.ID = d.o.Decided.Emit(d.c, e.Order, e)
	}
	d.storeExplanation()
	for i := range d.totals {
		d.totals[i].emit()
	}
	if d.head.Request != "" {
		d.c.Answer(d.head.Request, d.row.ID)
		d.head.Request = ""
	}
}

// finishAttempt clears the attempt's rows, then requests backorders and resumes parked events.
func (d *decision) finishAttempt(expires state.Time) {
	d.o.orderTimer.Clear(d.c, timerOrder)
	d.o.stepTimer.Clear(d.c, timerStep)
	if d.head.Extras != nil {
		d.finishExtras()
	}
	d.o.clearAttempt()
	d.head.State, d.head.Pending, d.head.Refused = Decided, 0, 0
	if d.c.Level() >= feature.ShortHeads {
		d.head.Started = 0 // only a running attempt needs it, and the head is stored for over a year
	}
	if d.allocated > 0 && (d.head.Expiry == 0 || expires < d.head.Expiry) {
		d.head.Expiry = expires
		d.o.expiryTimer.Set(d.c, timerExpiry, expires)
	}
	if d.newBackorder { // older backorders keep their deadline
		d.o.promiseTimer.Set(d.c, timerPromise, cmp.Or(d.head.PromisedBy, d.c.LogTime()+WaitLifetime))
	}
	if len(d.skus)+len(d.waiting) > maxInline {
		d.o.Resume.Emit(d.c, d.c.Key(), &Resumed{Row: resumeRest})
		return
	}
	for i := range d.waiting {
		d.o.AskBackorder.Emit(d.c, d.waiting[i].SKU, &d.waiting[i])
	}
	d.o.resumeParked(d.c)
}

// finishExtras binds a pickup to the store that was found, and clears what only the attempt has needed.
func (d *decision) finishExtras() {
	x := d.o.head.editExtras()
	if used := d.usedPlaces(); d.market.SeeksStore() && len(used) > 0 {
		x.Store = d.market.Places[used[0]].Location
	}
	if x.Held, x.Preferred, x.Now = false, "", 0; *x == noExtras {
		d.head.Extras = nil
	}
}

// resumeParked schedules the parked events. Each may start an attempt that the others wait for, so it
// uses a timer that is due at once, for the same reason as [Allocation.endQueuedRound].
func (o *Allocation) resumeParked(c operators.Context) {
	if o.parked.Count(c) > 0 {
		o.parkedTimer.Set(c, timerParked, c.LogTime())
	}
}

// isCapacityClaimed reports whether this round has claimed a parcel of a location, on any day.
func (a *attempt) isCapacityClaimed(location string) bool {
	return slices.ContainsFunc(a.o.listResources(nil, kindCapacity), func(r *Resource) bool {
		key := resourceOf(r.Key)
		return r.Round == a.head.Round && key[:strings.LastIndexByte(key, '/')] == location
	})
}
