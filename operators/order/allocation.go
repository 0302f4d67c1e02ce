package order

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/bidprice"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/deadline"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/fulfilmentorder"
	"anabranch.dev/operators/order/importmark"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/order/till"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/rehearsal"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// Allocation decides where an order is served from and tracks it afterwards. Its key is the order
// number, or the document of a return without order. It writes only that order's rows; stock and
// capacity are claimed by message.
type Allocation struct {
	// From outside. An order's number recognises a repeat of its placement.
	Placed    operators.In[event.OrderPlaced]    `call:"placeOrder" topic:"sales" key:"e.Order" opts:"idempotent,after_backlog" shared:"true"`
	Cancelled operators.In[event.OrderCancelled] `call:"cancelOrder" topic:"sales" key:"e.Order" shared:"true"`
	Shipped   operators.In[event.OrderShipped]   `call:"shipOrder" topic:"sales" key:"e.Order"`
	Rejected  operators.In[event.OrderRejected]  `call:"rejectAllocation" topic:"sales" key:"e.Order" opts:"after_backlog"`
	Returned  operators.In[event.ReturnReceived] `call:"receiveReturn" topic:"sales" key:"ReturnKey(e)"`

	Voided    operators.In[event.ShipmentVoided] `call:"voidShipment" topic:"sales" key:"e.Order" since:"feature.ShipmentsAsSent"`
	Picking   operators.In[event.OrderProgress]  `name:"order.picking" call:"beginPicking" topic:"sales" key:"e.Order" since:"feature.OrderChanges"`
	Ready     operators.In[event.OrderProgress]  `name:"order.ready" call:"finishPicking" topic:"sales" key:"e.Order" since:"feature.OrderChanges"`
	Collected operators.In[event.OrderCollected] `call:"collectOrder" topic:"sales" key:"e.Order" since:"feature.Pickups"`

	// Reservations, and what orders ask of them.
	ReservationPlaced    operators.In[event.ReservationPlaced]    `call:"placeReservation" topic:"sales" key:"ReservationPrefix + e.Reservation" opts:"idempotent,after_backlog" since:"feature.Reservations"`
	ReservationCancelled operators.In[event.ReservationCancelled] `call:"cancelReservation" topic:"sales" key:"ReservationPrefix + e.Reservation" since:"feature.Reservations"`
	HandoverAsked        operators.In[event.HandoverRequested]    `name:"handover.asked" call:"answerHandover" since:"feature.Reservations"`
	HandedOver           operators.In[event.HandedOver]           `name:"handover.answered" call:"takeHandover" since:"feature.Reservations"`
	AskHandover          operators.Out[event.HandoverRequested]   `name:"handover.asked" since:"feature.Reservations"`
	HandOver             operators.Out[event.HandedOver]          `name:"handover.answered" since:"feature.Reservations"`
	MoveStock            operators.Out[event.HoldMoved]           `name:"hold.moved" since:"feature.Reservations"`
	Reserved             operators.Out[event.ReservationDecided]  `name:"reservation.decided" topic:"allocations" opts:"indexed" since:"feature.Reservations"`
	Unreserved           operators.Out[event.ReservationReleased] `name:"reservation.released" topic:"allocations" since:"feature.Reservations"`

	// With the SKUs.
	StockAnswered     operators.In[event.AvailabilityAnswered]   `name:"availability.answered" call:"takeStockAnswer"`
	StockHeld         operators.In[event.HoldAnswered]           `name:"hold.answered" call:"takeStockHold"`
	Shortfall         operators.In[event.ShortfallFound]         `name:"shortfall.found" call:"handleShortfall"`
	BackorderSupplied operators.In[event.BackorderReady]         `name:"backorder.ready" call:"handleSupply"`
	AskStock          operators.Out[event.AvailabilityRequested] `name:"availability.asked"`
	HoldStock         operators.Out[event.HoldRequested]         `name:"hold.asked"`
	DecideStock       operators.Out[event.HoldDecided]           `name:"hold.decided"`
	ReleaseStock      operators.Out[event.HoldReleased]          `name:"hold.released"`
	SettleStock       operators.Out[event.HoldSettled]           `name:"hold.settled"`
	MoveGoods         operators.Out[event.GoodsMoved]            `name:"goods.moved"`
	AskBackorder      operators.Out[event.BackorderRequested]    `name:"backorder.asked"`

	// For places that can't serve, and pickups that are shipped to their store.
	Deletions operators.Broadcast[reference.Deletion] `name:"deleted_locations"`
	Consign   operators.Out[event.ConsignmentMoved]   `name:"consignment.moved" since:"feature.ShipToStore"`
	consigned operators.Table[consignedGoods]         `name:"consigned" lifetime:"Lifetime"`

	// For shortfalls.
	RankStock     operators.Out[event.HoldRanked]   `name:"hold.ranked" since:"feature.ShortfallRanks"`
	RankAsked     operators.In[event.RankRequested] `name:"rank.asked" call:"rankResponder.answerRank" answer:"AnswerRank" refuse:"refuseRank" since:"feature.ShortfallRanks"`
	AnswerRank    operators.Out[event.RankAnswered] `name:"rank.answered" since:"feature.ShortfallRanks"` // key SKU
	rankResponder rankResponder

	// With the capacities.
	CapacityAnswered operators.In[event.AvailabilityAnswered]   `name:"capacity.answered" call:"takeCapacityAnswer"`
	CapacityHeld     operators.In[event.HoldAnswered]           `name:"capacity.hold.answered" call:"takeCapacityHold"`
	AskCapacity      operators.Out[event.AvailabilityRequested] `name:"capacity.asked"`
	HoldCapacity     operators.Out[event.HoldRequested]         `name:"capacity.hold.asked"`
	DecideCapacity   operators.Out[event.HoldDecided]           `name:"capacity.hold.decided"`
	ReleaseCapacity  operators.Out[event.HoldReleased]          `name:"capacity.hold.released"`
	SettleCapacity   operators.Out[event.HoldSettled]           `name:"capacity.hold.settled"`

	// With the receipts.
	ReturnMatched operators.In[till.ReturnMatched]  `name:"return.matched" call:"bookMatchedReturn" since:"feature.TillReceipts"`
	ClaimReturn   operators.Out[till.ReturnClaimed] `name:"return.claimed" since:"feature.TillReceipts"`

	// With itself: parked events whose time has come.
	Resumed     operators.In[Resumed]              `name:"event.resumed" call:"resumeWork"`
	ForgetBuyer operators.In[event.BuyerForgotten] `name:"buyer.forgotten" call:"forgetBuyer" erases:"buyer"`
	Resume      operators.Out[Resumed]             `name:"event.resumed"`

	// To the outside.
	Decided        operators.Out[event.AllocationDecided]  `name:"allocation.decided" topic:"allocations" opts:"indexed"`
	DecisionFailed operators.Out[event.AllocationDecided]  `name:"allocation.failed" topic:"allocations" opts:"indexed"`
	Released       operators.Out[event.AllocationReleased] `name:"allocation.released" topic:"allocations"`
	Changed        operators.Out[event.OrderChanged]       `name:"order.changed" topic:"allocations" since:"feature.OrderChanges"`
	TotalsAdded    operators.Out[event.TotalsAdded]        `name:"totals.added"`
	Compared       operators.Out[event.ShadowCompared]     `name:"shadow.compared"` // to the policy stage; key the policy's name

	// To the places: how they have served.
	PlaceServed   operators.Out[event.PlaceServed]      `name:"place.served"`                 // key location
	BuyerNotified operators.Out[event.OrderDecided]     `name:"order.told" shared:"true"`     // to the buyer, if known
	Demand        operators.Out[event.DemandObserved]   `name:"demand.ordered" shared:"true"` // to the catchment of the destination
	Activity      operators.Out[event.ActivityRecorded] `name:"person.told" shared:"true"`    // to the buyer's identifier
	OrderChanged  operators.Out[event.ActivityRecorded] `name:"order.happened" shared:"true"` // to the case, which holds the buyer below feature.OrderKeepsBuyer
	Counted       operators.Out[event.OrdersCounted]    `name:"orders.counted" shared:"true"` // to where the order was taken

	// For the scores of places, and for credit.
	Stated        operators.Out[event.SaleStated]     `name:"sale.stated" since:"feature.Credits" shared:"true"` // to the ledger
	Complained    operators.In[event.OrderComplained] `name:"order.complained" call:"observeComplaint" since:"feature.PlaceScores" shared:"true"`
	PlaceObserved operators.Out[event.PlaceObserved]  `name:"place.observed" since:"feature.PlaceScores"` // key location
	LowScores     operators.Broadcast[event.LowScore] `name:"low_scores"`
	shippers      operators.Table[Shipper]            `name:"shippers" lifetime:"Lifetime"` // by location

	Statistics operators.Out[event.StatisticAdded] `name:"statistic.added" since:"feature.Statistics"` // for reports
	Journal    operators.Out[journal.Batch]        `name:"trade.counted" since:"feature.TradeJournal"`
	Fulfilment operators.Out[journal.Batch]        `name:"fulfilment.counted" since:"feature.TradeJournal"`
	verdicts   operators.Table[orderrow.Verdict]   `name:"verdicts" lifetime:"Lifetime"`
	delays     operators.Table[orderrow.Delay]     `name:"delays" lifetime:"Lifetime"` // by line
	lapses     operators.Table[orderrow.Lapse]     `name:"lapses" lifetime:"Lifetime"` // by line and location

	// For deadlines, and for people who step in.
	Intervened      operators.In[event.OrderIntervened]  `call:"intervene" topic:"sales" key:"e.Order" opts:"after_backlog" since:"feature.Interventions"`
	Alert           operators.Out[event.StockAlert]      `name:"stock.alert" topic:"alerts" since:"feature.Deadlines"`
	AlertRegistered operators.Out[event.AlertRegistered] `name:"alert.told" since:"feature.Deadlines" shared:"true"` // key decision id
	misses          operators.Table[deadline.Miss]       `name:"misses" lifetime:"Lifetime"`
	// For coupons.
	CouponUsed operators.In[event.CouponUse]               `name:"coupon.used" call:"addCoupon" since:"feature.CouponReturns" shared:"true"`
	Coupons    couponBook                                  `opts:"part" shared:"true"`
	fateQuery  operators.Query[operators.NoQuestion, Fate] `name:"fate" call:"reader.answerFate"`

	// For the topic of fulfilment orders.
	FulfilmentOrders fulfilmentorder.Publisher `opts:"part"`
	fulfilmentTimer  operators.Timer           `name:"fulfilment_orders" call:"reviewFulfilmentOrders"`

	// For bid prices.
	Sampled   operators.Out[event.OrderSampled]       `name:"order.sampled" since:"feature.BidPrices"`
	DemandMap operators.Broadcast[bidprice.DemandMap] `name:"demand_map"`

	// For imports.
	Imported    operators.In[event.OrderImported]                  `name:"order.imported" call:"importEvent" key:"e.Order" since:"feature.Imports"`
	ImportHeld  operators.In[event.HoldImported]                   `name:"hold.imported" call:"takeImportedHold" since:"feature.Imports"`
	ImportHold  operators.Out[event.HoldImported]                  `name:"hold.imported" since:"feature.Imports"`
	PastDemand  operators.Out[event.DemandImported]                `name:"demand.imported" since:"feature.Imports" shared:"true"`
	Marks       importmark.Book                                    `opts:"part" shared:"true"`
	shortages   operators.Table[Shortage]                          `name:"import_shortages" lifetime:"Lifetime"`
	importQuery operators.Query[operators.NoQuestion, ImportState] `name:"import" call:"answerImport"`

	rehearsalQuery operators.Query[rehearsal.Question, rehearsal.Answer] `name:"rehearsal" call:"rehearseImport"`

	// What all orders share.
	Locations operators.Broadcast[event.Location]        `name:"locations"`
	Products  operators.Broadcast[event.Product]         `name:"products"`
	Policies  operators.Broadcast[event.Policy]          `name:"policies"`
	Services  operators.Broadcast[event.DeliveryService] `name:"delivery_services"`
	Rates     operators.Broadcast[event.ExchangeRate]    `name:"exchange_rates"`
	Numbers   operators.Broadcast[placeset.Number]       `name:"place_numbers"`
	// Acceptances are of the places that have a low acceptance.
	Acceptances operators.Broadcast[event.Acceptance] `name:"acceptances"`

	heads        operators.Table[orderrow.Head]       `name:"heads" lifetime:"Lifetime" opts:"main"`
	buyerKeys    operators.Table[BuyerKey]            `name:"buyer_key" rows:"1" lifetime:"event.BuyerRetention" opts:"inline" erase:"by_handler"`
	buyers       operators.Table[Buyer]               `name:"buyers" rows:"1" lifetime:"Lifetime" erase:"remains"` // while the first attempt runs
	lineRows     operators.Table[orderrow.Line]       `name:"lines" rows:"event.MaxLines" lifetime:"Lifetime"`
	demandRows   operators.Table[orderrow.Demand]     `name:"demands" rows:"event.MaxLines" lifetime:"Lifetime"`
	resourceRows operators.Table[orderrow.Resource]   `name:"resources" rows:"maxResources" lifetime:"Lifetime"`
	plans        operators.Table[orderrow.Plan]       `name:"plans" rows:"1" lifetime:"Lifetime"`    // the running round's
	searches     operators.Table[orderrow.Search]     `name:"searches" rows:"1" lifetime:"Lifetime"` // the running attempt's
	parcels      operators.Table[orderrow.Parcel]     `name:"parcels" lifetime:"Lifetime"`
	rejections   operators.Table[orderrow.Rejection]  `name:"rejections" lifetime:"Lifetime"`
	documents    operators.Table[intake.Document]     `name:"documents" lifetime:"intake.DocumentLifetime"`
	versions     operators.Table[orderrow.Version]    `name:"versions" rows:"1" lifetime:"Lifetime"`
	sentLines    operators.Table[SentLine]            `name:"sent_lines" rows:"event.MaxLines" lifetime:"Lifetime"`
	removals     operators.Table[Removal]             `name:"removals" lifetime:"intake.DocumentLifetime"`
	parked       operators.Table[intake.Parked]       `name:"parked" lifetime:"ParkedLifetime"`
	decisions    operators.Table[Explanation]         `name:"packed_decisions" lifetime:"ExplanationLifetime" opts:"inline"` // see [explanation.Writer.Pack]
	explanations operators.Table[Explanation]         `name:"explanations" lifetime:"ExplanationLifetime"`                   // of the lines that don't fit there
	deliveries   operators.Table[orderrow.Deliveries] `name:"deliveries" lifetime:"ExplanationLifetime"`                     // by attempt
	progress     operators.Table[orderrow.Progress]   `name:"progress" lifetime:"Lifetime"`                                  // by location
	history      operators.Table[event.OrderChanged]  `name:"history" lifetime:"Lifetime"`                                   // by number

	furtherIDs    operators.Table[FurtherID]    `name:"further_ids" lifetime:"ExplanationLifetime"` // by decision id
	parcelEntries operators.Table[HistoryEntry] `name:"parcel_entries" lifetime:"Lifetime"`         // of a long history, by document and number
	parkedSteps   operators.Table[intake.Step]  `name:"parked_step" rows:"1" lifetime:"ParkedLifetime"`

	shipments  operators.Table[orderrow.Shipment] `name:"shipments" lifetime:"Lifetime"`                   // see [shipmentList]
	tracking   operators.Table[Tracking]          `name:"tracking" lifetime:"Lifetime" erase:"by_handler"` // by shipment
	returnRows operators.Table[orderrow.Return]   `name:"returns" lifetime:"Lifetime"`                     // see [returnList]

	legacyDecisions operators.Table[explanation.Decision] `name:"decisions" lifetime:"ExplanationLifetime"`

	orderTimer   operators.Timer `name:"order" call:"forceDecision"`
	steps        operators.Steps `name:"step" call:"continueAttempt"`
	expiryTimer  operators.Timer `name:"expiry" call:"expireReservations"`
	resumeSteps  operators.Steps `name:"parked" call:"dispatchParked" bound:"maxResumedLines" stepped_since:"feature.SteppedScans"`
	promiseTimer operators.Timer `name:"promise" call:"expireBackorders"` // ends the wait for supply
	orphanTimer  operators.Timer `name:"stranger" call:"expireOrphan"`    // id: parked event whose order has not come
	forgetTimer  operators.Timer `name:"forget" call:"forgetReservation"`

	orderQuery       operators.Query[Question, orderrow.State]              `name:"order" call:"reader.answerOrder" route:"/v1/orders/{order}" help:"An order with its sourcing decisions and their explanations"`
	decisionQuery    operators.Query[DecisionQuestion, DecisionState]       `name:"decision" call:"answerDecision"`
	reservationQuery operators.Query[ReservationQuestion, ReservationState] `name:"reservation" call:"reader.answerReservation" route:"/v1/reservations/{reservation}" prefix:"ReservationPrefix" help:"A reservation's units, locations and expiry"`
	linesQuery       operators.Query[operators.NoQuestion, orderrow.State]  `name:"lines" call:"reader.answerLines"`
	buyerQuery       operators.Query[BuyerQuestion, BuyerAnswer]            `name:"buyer" call:"answerBuyer"`
	quoteQuery       operators.Query[QuoteQuestion, QuoteAnswer]            `name:"quote" call:"answerQuote"`
	_                operators.Watermark

	// The parts that need no open order. The others are those of [Order].
	parking      intake.Parking
	documentLog  intake.DocumentLog
	decisionLog  decisionLog
	returnBooker returnBooker
	shipmentList shipmentList
	returnList   returnList
	lister       lister
	reader       reader
	fulfilmentTopic

	Interceptor Interceptor // or nil; it must be set before the stage's first call
}

// No limit: [maxSearchResources] replaces it from feature.LargeShipments on, and no accepted order has more.
const maxResources = event.MaxLines + sourcing.MaxPlaces

// How long rows live.
const (
	// Limit (retention): An order, since its last change.
	// Beyond: The order is deleted.
	Lifetime = 400 * state.Day // returns come late
	// Limit (retention): A sourcing decision's explanation.
	// Beyond: The explanation is deleted.
	ExplanationLifetime = 7 * state.Day
	ParkedLifetime      = intake.DocumentLifetime // a rejected event can be corrected this long
)

// WaitLifetime is how long a backorder without a promise date waits.
//
// Limit (retention): A backorder without a promise date.
// Beyond: The units are sourced one last time, and cannot be backordered again.
const WaitLifetime = 92 * state.Day

// MaxRounds bounds the rounds of an attempt. A round is lost only if another order wins its units. With too few rounds,
// orders that race for the last units of nearby stores would fail although a warehouse has plenty.
//
// Limit (orders): Tries (rounds) per sourcing attempt when competing orders reserve the stock first.
// Beyond (refusal): The order keeps the units that it reserved. The decision lists the unallocated units with a reason.
const MaxRounds = 12

// ReturnKey is the order, or for a return without one its document.
func ReturnKey(e *event.ReturnReceived) string { return cmp.Or(e.Order, e.Document) }
