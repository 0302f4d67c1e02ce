package order

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/deadline"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// decision turns an attempt's grants into reservations, writes the order's lines and publishes the result.
type decision struct {
	*attempt // that is being decided
	outcome
	decisionLog

	totals    *totalSender
	notifier  *notifier
	reporter  *reporter
	releaser  *releaser
	requester *requester
	parking   *intake.Parking
	changes   *changeLog
	watcher   *watcher
	ranker    *ranker

	Reserved       operators.Out[event.ReservationDecided]
	DecideStock    operators.Out[event.HoldDecided]
	AskBackorder   operators.Out[event.BackorderRequested]
	DecideCapacity operators.Out[event.HoldDecided]
	Resume         operators.Out[Resumed]
	Decided        operators.Out[event.AllocationDecided]
	DecisionFailed operators.Out[event.AllocationDecided]
	furtherIDs     operators.Table[FurtherID]
	orderTimer     operators.Timer
	stepTimer      operators.Timer
	expiryTimer    operators.Timer
	promiseTimer   operators.Timer

	// Memory that calls reuse.
	decisionRows  operators.Slab[Explanation]
	explainer     explanation.Writer
	recordLines   operators.Slab[event.DecidedLine]
	records       operators.Slab[event.AllocationDecided]
	reservedParts operators.Slab[orderrow.ReservedPart]
}

// outcome is what one decision has come to so far.
type outcome struct {
	row          explanation.Decision
	lines        []event.DecidedLine
	allocated    int64
	backordered  int64
	open         int64
	failsWhole   bool // must be filled whole and can't be
	waiting      []event.BackorderRequested
	newBackorder bool         // some units are newly backordered
	lost         []event.Line // units that were promised earlier and now fail
	sums         [3]total     // allocated, backordered, failed

	isCounted          bool // for reports
	servesWithoutStock bool
	dates              []event.Delivery
	joins              []string // see [event.AllocationDecided]
}

// maxInline is the number of effects above which a decision leaves backorders and parked events to
// a separate call. A call needs that below feature.LargeShipments, and later levels do the same.
const maxInline = 4_000

// decideAttempt ends the attempt with what this round has been granted. Afterwards each unit that the
// attempt wanted is reserved, backordered or failed, and each claim is confirmed or released.
func (d *decision) decideAttempt(a *attempt) {
	d.attempt, d.outcome = a, outcome{}
	d.lines = d.recordLines.Make(d.rows.CountDemands())[:0]
	d.row.Attempt, d.row.Round, d.row.Policy, d.row.Plan, d.row.Decimals = d.head.Attempt, d.head.Round, a.policy.Version, d.rows.ReadPlan(), a.market.Decimals
	for i, name := range [...]string{trade.OutcomeAllocated, trade.OutcomeBackordered, trade.OutcomeFailed} {
		d.sums[i].begin(d.totals, name)
	}
	d.settleClaims()
	if move := a.running.Move; move != nil {
		if len(d.usedPlaces()) == 0 {
			d.abandonMove(move)
			return
		}
		d.takeMovedUnits(move)
	}
	present := operators.Present(d.c)
	expires := present + a.policy.Allocation.ReservationTTL // nobody can ship before the decision is out
	if d.head.IsReservation() {
		expires = d.head.PromisedBy
	} else if a.extras.Hold != nil {
		expires = max(expires, a.extras.Hold.Until)
	}
	if a.holdsUnits() {
		d.releaseHeld()
	}
	if !d.shared.isQuote && d.reporter.countsFulfilment() {
		d.isCounted = true
		d.reporter.counter.BeginDecision()
	}
	for i := range a.skus {
		d.writeSKU(&a.skus[i], expires)
	}
	if d.isCounted {
		d.reporter.counter.CountDecision(d.c, &d.market, d.usedPlaces())
	}
	if a.extras.WithoutStock {
		d.writeWithoutStock()
	}
	d.writeParcels()
	if a.market.Earlier != nil {
		d.joins = d.joinParcels()
	}
	if a.market.IsDated() || a.extras.Pickup != nil {
		d.writeDeliveries()
	}
	due := expires
	if d.watcher.isOn() {
		due = d.dateParts(present, expires)
	}
	if a.holdsUnits() || a.mayRankHigher() && !d.haveRequestsRanked() {
		d.rankClaims()
	}
	d.publishDecision()
	if a.extras.Hold != nil && d.allocated > 0 {
		d.repeatHold(a.extras.Hold)
	}
	d.notifier.notifyBuyer(d.lost)
	if a.policy.Allocation.OnlineDemand {
		d.reporter.reportDemand()
	}
	if d.shared.load().samplesOrders && a.market.HasDistances() {
		d.reporter.sampleOrder(len(a.skus))
	}
	d.finishAttempt(expires, due)
}

// writeSKU writes the lines of an SKU: what is reserved, what waits for supply,
// what failed.
func (d *decision) writeSKU(s *skuDemand, expires state.Time) {
	supply := d.market.UsableInbound(s.SKU)
	for i := range s.lines {
		want := &s.lines[i]
		line := d.rows.EditLine(want.Line)
		out := event.DecidedLine{Line: want.Line, SKU: s.Name, Quantity: want.Quantity, Parts: want.Parts}
		got := want.AssignedUnits()
		open := want.Quantity - got
		later := d.backorderUnits(want, open, &supply)
		open -= later
		line.Parts = append(d.reservedParts.Make(len(line.Parts) + len(want.Parts))[:0], line.Parts...)
		for _, p := range want.Parts {
			line.Parts = append(line.Parts, orderrow.ReservedPart{
				Attempt: d.head.Attempt, Round: d.head.Round,
				Location: p.Location, Pool: p.Pool, Quantity: p.Quantity, Expires: expires,
			})
		}
		out.Bundle = line.Bundle
		if len(want.Kept) > 0 {
			out.Parts = d.writeKept(line, want, expires)
		}
		line.Waiting -= want.Quantity
		line.Backordered += later
		line.Failed += open
		if later > 0 {
			line.SupplyDue = deadline.FindSupplyDue(s.Inbound, d.head.PromisedBy, d.c.LogTime())
		}
		if d.isCounted {
			d.reporter.counter.NoteLine(d.c, line, out.Parts, later, open)
		}
		d.rows.SetLine(line)
		if later > 0 {
			d.newBackorder = d.newBackorder || !want.Waited
			d.waiting = append(d.waiting, event.BackorderRequested{Order: d.c.Key(), SKU: s.Name, Line: want.Line, Quantity: line.Backordered})
		} else if want.Waited {
			// The SKU waits for an answer to its supply notice. It may also have queued the line again, if a change crossed that.
			d.waiting = append(d.waiting, event.BackorderRequested{Order: d.c.Key(), SKU: s.Name, Line: want.Line})
		}
		if open > 0 && d.head.Attempt > 1 {
			d.lost = line.AppendNotice(d.lost, open, line.UnitPrice)
		}
		for j, units := range [...]int64{got, later, open} {
			d.sums[j].addLine(units, line.UnitPrice, line.Decimals)
		}
		d.head.Reserved += got
		d.allocated += got * d.market.ScaleOf(s.SKU)
		d.backordered += later * d.market.ScaleOf(s.SKU)
		d.open += open * d.market.ScaleOf(s.SKU)
		d.setOutcome(s, &out, got, later, open)
		if want.Forgone > 0 && out.Bundle != nil && out.Reason == sourcing.WhyShort && d.market.UsableTotal(s.SKU) >= want.Quantity {
			out.Reason = whyBundle
		}
		d.lines = append(d.lines, out)
	}
}

// backorderUnits is how many of a line's open units wait for supply. Units that have
// waited before go on waiting: a backorder is not taken back.
func (d *decision) backorderUnits(want *orderrow.Demand, open int64, supply *int64) int64 {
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
		d.parcels.Set(d.c, orderrow.ParcelRow(d.head.Attempt, p.Location), orderrow.Parcel{
			Attempt: d.head.Attempt, Capacity: p.Capacity, Round: d.head.Round, Reserved: d.quantityAt(p.Location),
		})
		d.DecideCapacity.Emit(d.c, p.Capacity, &event.HoldDecided{
			Order: d.c.Key(), Attempt: d.head.Attempt, Round: d.head.Round, Resource: p.Capacity,
		})
	}
}

// publishDecision emits the decision and stores its explanation.
func (d *decision) publishDecision() {
	anyRanked := d.market.HasRanks() && d.allocated > 0
	if anyRanked { // an earlier call may have made the choice
		d.market.PassOverOutranked()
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
	if anyRanked {
		d.row.Because += d.market.DescribeRanks()
	}
	d.row.Time = d.c.LogTime()
	d.row.Failed = d.allocated == 0 && d.backordered == 0 && !d.servesWithoutStock
	e := d.records.New()
	e.Order, e.Attempt, e.Lines, e.Cost, e.Because, e.Candidate = d.c.Key(), d.head.Attempt, d.lines, d.row.Cost, d.row.Because, d.compared
	e.Origin = event.Origin{Channel: d.head.Channel, Location: d.head.Location, Staff: d.head.Staff}
	e.Policy = event.PolicyRef{Name: policy.NameAllocation, Version: d.row.Policy}
	e.Deliveries, e.Joins = d.dates, d.joins
	rest := d.splitRecord(e)
	d.row.ID = d.emitRecord(e)
	for rest != nil {
		e, rest = rest, d.splitRecord(rest)
		d.furtherIDs.Set(d.c, d.emitRecord(e), FurtherID{First: d.row.ID})
	}
	d.storeExplanation()
	for i := range d.sums {
		d.sums[i].emit()
	}
	if d.head.Request != "" {
		d.c.Answer(d.head.Request, d.row.ID)
		d.head.Request = ""
	}
}

// alwaysFit is how many lines fit into any record. Weighing them would cost every order.
const alwaysFit = 2

// splitRecord returns what the decision's record has no room for, or nil.
func (d *decision) splitRecord(e *event.AllocationDecided) (rest *event.AllocationDecided) {
	if max(len(e.Lines), len(e.Deliveries)) <= d.shared.limits().wholeLines {
		return nil
	}
	if d.shared.isQuote { // it makes no record
		return nil
	}
	if d.head.IsReservation() { // its records have no dates
		e.Deliveries = nil
	}
	return splitDecision(e, d.extras.Owner)
}

// emitRecord publishes a record of the decision, and returns its id.
func (d *decision) emitRecord(e *event.AllocationDecided) string {
	switch {
	case d.head.IsReservation():
		return d.publishReservation(e)
	case d.row.Failed:
		return d.DecisionFailed.Emit(d.c, e.Order, e)
	}
	return d.Decided.Emit(d.c, e.Order, e)
}

// finishAttempt clears the attempt's rows, then requests backorders and resumes parked events. What it has reserved
// expires at one time, and is first due at another.
func (d *decision) finishAttempt(expires, due state.Time) {
	if d.shared.first == nil || d.head.Round > 1 || d.rows.Search != nil { // the first round of a first call has set neither
		d.orderTimer.Clear(d.c, timerOrder)
		d.stepTimer.Clear(d.c, timerStep)
	}
	if d.market.SeeksStore() && len(d.usedPlaces()) > 0 { // the pickup stays at the store that was found
		d.settleStore(d.market.Places[d.usedPlaces()[0]].Location)
	}
	if len(d.waiting) > 0 { // once is enough, since supply starts an attempt for one SKU
		d.waiting[0].FullDays = listFullDays(d.rows, &d.market, d.waiting[0].SKU)
		d.trimLegacyRequests()
	}
	d.rows.ClearAttempt()
	d.head.BecomeDecided(d.level)
	if d.allocated > 0 && (d.head.Expiry == 0 || expires < d.head.Expiry) {
		d.head.Expiry = expires
		d.expiryTimer.Set(d.c, timerExpiry, due)
	}
	if d.extras.Pickup.MayBeShipped() {
		d.watcher.noteStoreWait()
	}
	if d.head.Attempt > 1 { // earlier attempts have deadlines too
		d.watcher.noteChange()
	}
	if d.newBackorder { // older backorders keep their deadline
		d.promiseTimer.Set(d.c, timerPromise, cmp.Or(d.head.PromisedBy, d.c.LogTime()+WaitLifetime))
	}
	if len(d.skus)+len(d.waiting) > maxInline {
		d.Resume.Emit(d.c, d.c.Key(), &Resumed{Row: resumeRest})
		return
	}
	var terms *event.BackorderTerms
	for i := range d.waiting {
		terms = d.shared.describeWait(d.rejections, d.waiting[i].SKU, terms)
		d.waiting[i].Terms = terms
		d.AskBackorder.Emit(d.c, d.waiting[i].SKU, &d.waiting[i])
	}
	if d.opensParcelForBackorders() { // their SKUs must hear of it, and the parked events follow then
		d.Resume.Emit(d.c, d.c.Key(), &Resumed{Row: resumeTerms})
		return
	}
	d.parking.ResumeParked(d.c)
}
