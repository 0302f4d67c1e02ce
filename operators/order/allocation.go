package order

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// Allocation decides where an order is served from and tracks it afterwards. Its key is the order
// number, or the document of a return without order. It writes only that order's rows; stock and
// capacity are claimed by message.
type Allocation struct {
	// From outside.
	Placed    operators.In[event.OrderPlaced]
	Cancelled operators.In[event.OrderCancelled]
	Shipped   operators.In[event.OrderShipped]
	Rejected  operators.In[event.OrderRejected]
	Returned  operators.In[event.ReturnReceived]

	// With the SKUs.
	StockAnswered     operators.In[event.AvailabilityAnswered]
	StockHeld         operators.In[event.HoldAnswered]
	Shortfall         operators.In[event.ShortfallFound]
	BackorderSupplied operators.In[event.BackorderReady]
	AskStock          operators.Out[event.AvailabilityRequested]
	HoldStock         operators.Out[event.HoldRequested]
	DecideStock       operators.Out[event.HoldDecided]
	ReleaseStock      operators.Out[event.HoldReleased]
	SettleStock       operators.Out[event.HoldSettled]
	MoveGoods         operators.Out[event.GoodsMoved]
	AskBackorder      operators.Out[event.BackorderRequested]

	// With the capacities.
	CapacityAnswered operators.In[event.AvailabilityAnswered]
	CapacityHeld     operators.In[event.HoldAnswered]
	AskCapacity      operators.Out[event.AvailabilityRequested]
	HoldCapacity     operators.Out[event.HoldRequested]
	DecideCapacity   operators.Out[event.HoldDecided]
	ReleaseCapacity  operators.Out[event.HoldReleased]
	SettleCapacity   operators.Out[event.HoldSettled]

	// With itself: parked events whose time has come.
	Resumed     operators.In[Resumed]
	ForgetBuyer operators.In[event.BuyerForgotten]
	Resume      operators.Out[Resumed]

	// To the outside.
	Decided        operators.Out[event.AllocationDecided]
	DecisionFailed operators.Out[event.AllocationDecided]
	Released       operators.Out[event.AllocationReleased]
	TotalsAdded    operators.Out[event.TotalsAdded]
	Compared       operators.Out[event.ShadowCompared] // to the policy stage; key the policy's name

	// To the places: how they have served.
	PlaceServed   operators.Out[event.PlaceServed]      // key location
	BuyerNotified operators.Out[event.OrderDecided]     // to the buyer, if known
	Demand        operators.Out[event.DemandObserved]   // to the catchment of the destination
	Activity      operators.Out[event.ActivityRecorded] // to the buyer's identifier
	OrderChanged  operators.Out[event.ActivityRecorded] // to the case, which holds the buyer below [leanLevel]
	Counted       operators.Out[event.OrdersCounted]    // to where the order was taken

	// What all orders share.
	Locations operators.Broadcast[event.Location]
	Products  operators.Broadcast[event.Product]
	Policies  operators.Broadcast[event.Policy]
	// Acceptances are of the places that have a low acceptance.
	Acceptances operators.Broadcast[event.Acceptance]

	heads        operators.Table[Head]
	buyerKeys    operators.Table[BuyerKey]
	buyers       operators.Table[Buyer] // while the first attempt runs
	lineRows     operators.Table[Line]
	demandRows   operators.Table[Demand]
	resourceRows operators.Table[Resource]
	plans        operators.Table[Plan] // the running round's
	parcels      operators.Table[Parcel]
	rejections   operators.Table[Rejection]
	documents    operators.Table[Document]
	versions     operators.Table[Version]
	removals     operators.Table[Removal]
	parked       operators.Table[Parked]
	decisions    operators.Table[Explanation] // see [factWriter.writeDecision]
	explanations operators.Table[Explanation] // of the lines that don't fit there

	legacyDecisions operators.Table[Decision]

	orderTimer   operators.Timer
	stepTimer    operators.Timer
	expiryTimer  operators.Timer
	parkedTimer  operators.Timer
	promiseTimer operators.Timer // ends the wait for supply
	orphanTimer  operators.Timer // id: parked event whose order has not come
}

// How long rows live.
const (
	Lifetime            = 400 * state.Day // returns come late
	ExplanationLifetime = 7 * state.Day
	DocumentLifetime    = 31 * state.Day
	ParkedLifetime      = DocumentLifetime // a rejected event can be corrected this long
)

// How long an event waits for its order. Returned goods are there even if the order never comes,
// say because it predates the cluster.
const (
	OrphanTimeout       = 7 * state.Day
	OrphanReturnTimeout = state.Hour
)

// WaitLifetime is how long a backorder without a promise date waits.
const WaitLifetime = 92 * state.Day

// MaxRounds bounds the rounds of an attempt.
const MaxRounds = 3

// Declare implements operators.Operator.
func (o *Allocation) Declare(d *operators.Declaration) {
	o.declareTables(d)
	o.declareOuts(d)
	o.Locations = operators.Reads[event.Location](d, "locations")
	o.Products = operators.Reads[event.Product](d, "products")
	o.Policies = operators.Reads[event.Policy](d, "policies")
	o.Acceptances = operators.Reads[event.Acceptance](d, "acceptances")

	o.Placed = operators.On(d, "order.placed", o.placeOrder)
	o.Cancelled = operators.On(d, "order.cancelled", o.cancelOrder)
	o.Shipped = operators.On(d, "order.shipped", o.shipOrder)
	o.Rejected = operators.On(d, "order.rejected", o.rejectAllocation)
	o.Returned = operators.On(d, "return.received", o.receiveReturn)
	o.StockAnswered = operators.On(d, "availability.answered", onAnswer(o, kindStock, availabilityOf))
	o.StockHeld = operators.On(d, "hold.answered", onAnswer(o, kindStock, holdOf))
	o.CapacityAnswered = operators.On(d, "capacity.answered", onAnswer(o, kindCapacity, availabilityOf))
	o.CapacityHeld = operators.On(d, "capacity.hold.answered", onAnswer(o, kindCapacity, holdOf))
	o.Shortfall = operators.On(d, "shortfall.found", o.handleShortfall)
	o.BackorderSupplied = operators.On(d, "backorder.ready", o.handleSupply)
	o.ForgetBuyer = operators.On(d, "buyer.forgotten", o.forgetBuyer)
	o.Resumed = operators.On(d, "event.resumed", o.resumeWork)

	o.orderTimer = operators.OnTimer(d, "order", operators.LogClock, o.forceDecision)
	o.stepTimer = operators.OnTimer(d, "step", operators.LogClock, o.endQueuedRound)
	o.expiryTimer = operators.OnTimer(d, "expiry", operators.LogClock, o.expireReservations)
	o.promiseTimer = operators.OnTimer(d, "promise", operators.LogClock, o.expireBackorders)
	o.parkedTimer = operators.OnTimer(d, "parked", operators.LogClock, o.dispatchParked)
	o.orphanTimer = operators.OnTimer(d, "stranger", operators.LogClock, o.expireOrphan)
	operators.ReadsWatermark(d)
	operators.Answers(d, "order", o.answerOrder)
	operators.Answers(d, "decision", o.answerDecision)
}

func (o *Allocation) declareTables(d *operators.Declaration) {
	order := operators.Lifetime(Lifetime)
	o.heads = operators.Keeps[Head](d, "heads", operators.Main(), order)
	o.buyerKeys = operators.Keeps[BuyerKey](d, "buyer_key", operators.MaxRows(1), operators.Lifetime(event.BuyerRetention), operators.Inline())
	o.buyers = operators.Keeps[Buyer](d, "buyers", operators.MaxRows(1), order)
	o.lineRows = operators.Keeps[Line](d, "lines", operators.MaxRows(event.MaxLines), order)
	o.demandRows = operators.Keeps[Demand](d, "demands", operators.MaxRows(event.MaxLines), order)
	o.resourceRows = operators.Keeps[Resource](d, "resources", operators.MaxRows(event.MaxLines+maxPlaces), order)
	o.plans = operators.Keeps[Plan](d, "plans", operators.MaxRows(1), order)
	o.parcels = operators.Keeps[Parcel](d, "parcels", order)
	o.rejections = operators.Keeps[Rejection](d, "rejections", order)
	o.documents = operators.Keeps[Document](d, "documents", operators.Lifetime(DocumentLifetime))
	o.parked = operators.Keeps[Parked](d, "parked", operators.Lifetime(ParkedLifetime))
	o.decisions = operators.Keeps[Explanation](d, "packed_decisions", operators.Lifetime(ExplanationLifetime), operators.Inline())
	o.legacyDecisions = operators.Keeps[Decision](d, "decisions", operators.Lifetime(ExplanationLifetime))
	o.explanations = operators.Keeps[Explanation](d, "explanations", operators.Lifetime(ExplanationLifetime))
	o.versions = operators.Keeps[Version](d, "versions", operators.MaxRows(1), order)
	o.removals = operators.Keeps[Removal](d, "removals", operators.Lifetime(DocumentLifetime))
}

func (o *Allocation) declareOuts(d *operators.Declaration) {
	o.AskStock = operators.Emits[event.AvailabilityRequested](d, "availability.asked")
	o.HoldStock = operators.Emits[event.HoldRequested](d, "hold.asked")
	o.DecideStock = operators.Emits[event.HoldDecided](d, "hold.decided")
	o.ReleaseStock = operators.Emits[event.HoldReleased](d, "hold.released")
	o.SettleStock = operators.Emits[event.HoldSettled](d, "hold.settled")
	o.MoveGoods = operators.Emits[event.GoodsMoved](d, "goods.moved")
	o.AskBackorder = operators.Emits[event.BackorderRequested](d, "backorder.asked")
	o.AskCapacity = operators.Emits[event.AvailabilityRequested](d, "capacity.asked")
	o.HoldCapacity = operators.Emits[event.HoldRequested](d, "capacity.hold.asked")
	o.DecideCapacity = operators.Emits[event.HoldDecided](d, "capacity.hold.decided")
	o.ReleaseCapacity = operators.Emits[event.HoldReleased](d, "capacity.hold.released")
	o.SettleCapacity = operators.Emits[event.HoldSettled](d, "capacity.hold.settled")
	o.Resume = operators.Emits[Resumed](d, "event.resumed")
	o.Decided = operators.Emits[event.AllocationDecided](d, "allocation.decided")
	o.DecisionFailed = operators.Emits[event.AllocationDecided](d, "allocation.failed")
	o.Released = operators.Emits[event.AllocationReleased](d, "allocation.released")
	o.TotalsAdded = operators.Emits[event.TotalsAdded](d, "totals.added")
	o.Compared = operators.Emits[event.ShadowCompared](d, "shadow.compared")
	o.PlaceServed = operators.Emits[event.PlaceServed](d, "place.served")
	o.BuyerNotified = operators.Emits[event.OrderDecided](d, "order.told")
	o.Demand = operators.Emits[event.DemandObserved](d, "demand.ordered")
	o.Counted = operators.Emits[event.OrdersCounted](d, "orders.counted")
	o.Activity = operators.Emits[event.ActivityRecorded](d, "person.told")
	o.OrderChanged = operators.Emits[event.ActivityRecorded](d, "order.happened")
}

// ReturnKey is the order, or for a return without one its document.
func ReturnKey(e *event.ReturnReceived) string { return cmp.Or(e.Order, e.Document) }

// placeOrder stores an order and starts its first attempt.
func (o *Allocation) placeOrder(c operators.Context, e *event.OrderPlaced) error {
	order, known := o.openOrder(c)
	if known {
		return order.placeAgain(e)
	}
	if err := checkOrder(c, e); err != nil {
		return err
	}
	if err := event.CheckDecimals(c, o.Products, e.Lines); err != nil {
		return err
	}
	order.head = Head{
		State: Decided, Channel: e.Channel, Location: e.Location, Staff: e.Staff, Currency: e.Currency,
		Destination: e.Destination, PromisedBy: e.PromisedBy, Backorder: e.Backorder, Placed: c.EventTime(),
		Known: len(identity.BuyerIdentifiers(e.Customer, e.PaymentToken)) > 0, Lines: int64(len(e.Lines)), Request: c.Request(),
	}
	cause := c.Cause()
	if order.level >= 4 {
		order.head.Source, order.head.Event = cause.Source, hashID(cause.ID)
	}
	order.beginFirstCall(Buyer{Customer: e.Customer, PaymentToken: e.PaymentToken, Source: cause.Source, ID: cause.ID})
	sum := order.newTotal(outcomeOrdered)
	for i := range e.Lines {
		l := &e.Lines[i]
		order.setLine(&Line{
			Line: l.Line, SKU: l.SKU, Quantity: l.Quantity, UnitPrice: l.UnitPrice, Waiting: l.Quantity, Decimals: l.Decimals,
		})
		order.setDemand(&Demand{SKU: l.SKU, Line: l.Line, Quantity: l.Quantity, Decimals: l.Decimals})
		sum.addLine(l.Quantity, l.UnitPrice, l.Decimals)
	}
	sum.emit()
	order.beginAttempt()
	if e.Location != "" {
		count := order.scratch.counts.New()
		*count = *event.CountOrder(e.Location, e.Channel, order.head.Placed, e.Customer)
		o.Counted.Emit(c, e.Location, count)
	}
	order.finishFirstCall()
	order.save()
	return nil
}

func checkOrder(c operators.Context, e *event.OrderPlaced) error {
	return cmp.Or(
		event.CheckChannel(e.Channel),
		event.CheckCurrency(e.Currency),
		event.CheckLines(e.Lines, event.MinPrice(c.Level())),
	)
}

func (o *Allocation) answerOrder(r operators.Reader, q *Question) (*State, error) {
	order, known := o.readOrder(r)
	if !known {
		return nil, nil
	}
	head := &order.head
	a := &State{
		Order: r.Key(), State: head.State, Attempt: head.Attempt, Round: head.Round, Placed: head.Placed,
		Currency: head.Currency, PromisedBy: head.PromisedBy, Destination: head.Destination, Backorder: head.Backorder, Reserved: head.Reserved,
		Origin: event.Origin{Channel: head.Channel, Location: head.Location, Staff: head.Staff},
	}
	for _, l := range order.listLines(nil) {
		if l.Quantity == 0 { // removed by an edit
			continue
		}
		line := *l
		line.Former = nil // internal: only late shipments need it
		a.Lines = append(a.Lines, line)
	}
	if q.Explained {
		for _, d := range o.listDecisions(r, head) {
			a.Decisions = append(a.Decisions, d.Render(head))
		}
	}
	return a, nil
}

func (o *Allocation) answerDecision(r operators.Reader, q *DecisionQuestion) (*DecisionState, error) {
	var found *Decision
	order, _ := o.readOrder(r)
	for _, d := range o.listDecisions(r, &order.head) {
		if q.ID == "" || d.ID == q.ID {
			found = d
		}
	}
	if found == nil {
		return nil, nil
	}
	row, listed := found.render(&order.head)
	a := &DecisionState{Order: r.Key(), Decision: row, Lines: renderLines(nil, found.Lines, listed)}
	o.explanations.Scan(r, zeroPad(found.Attempt, 6)+"/", func(_ string, e *Explanation) bool {
		a.Lines = renderLines(a.Lines, e.Facts, listed)
		return true
	})
	return a, nil
}
