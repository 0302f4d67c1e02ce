package inventory

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/bidprice"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory/backorder"
	"anabranch.dev/operators/inventory/journal"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/rehearsal"
	"anabranch.dev/state"
)

// Operator keeps the stock of one SKU, its key. Handlers change shelves and accounts only through
// a [txn].
type Operator struct {
	Counted        operators.In[event.StockCounted]     `call:"countStock" topic:"stock" key:"e.SKU"`
	Received       operators.In[event.StockReceived]    `call:"receiveStock" topic:"stock" key:"e.SKU"`
	Ordered        operators.In[event.StockOrdered]     `call:"orderStock" topic:"stock" key:"e.SKU" since:"feature.SupplierOrders"`
	Transferred    operators.In[event.StockTransferred] `call:"transferStock" topic:"stock" key:"e.SKU"`
	Adjusted       operators.In[event.StockAdjusted]    `call:"adjustStock" topic:"stock" key:"e.SKU"`
	Withheld       operators.In[event.StockWithheld]    `call:"withholdStock" topic:"stock" key:"e.SKU"`
	Released       operators.In[event.StockReleased]    `call:"releaseWithheld" topic:"stock" key:"e.SKU"`
	Moved          operators.In[event.GoodsMoved]       `name:"goods.moved" call:"moveGoods" shared:"true"`
	Enquired       operators.In[event.StockAsked]       `name:"stock.asked" call:"openEnquiries().recordEnquiry" shared:"true"`
	StockRequested operators.In[event.StockRequested]   `name:"stock.sought" call:"answerStockRequest" answer:"Found" refuse:"refuseStockRequest" shared:"true"`
	Awaited        operators.In[event.StockAwaited]     `name:"stock.awaited" call:"updateWatcher" shared:"true"`
	Described      operators.In[event.ProductDescribed] `name:"product.described" call:"refreshProduct"`

	Asked          operators.In[event.AvailabilityRequested] `name:"availability.asked" call:"answerAvailability" answer:"Answered" refuse:"hold.RefuseAvailability"`
	HoldAsked      operators.In[event.HoldRequested]         `name:"hold.asked" call:"requestHold" answer:"HoldAnswered" refuse:"hold.RefuseHold"`
	HoldDecided    operators.In[event.HoldDecided]           `name:"hold.decided" call:"decideHold"`
	HoldReleased   operators.In[event.HoldReleased]          `name:"hold.released" call:"releaseHold"`
	HoldSettled    operators.In[event.HoldSettled]           `name:"hold.settled" call:"settleHold"`
	HoldMoved      operators.In[event.HoldMoved]             `name:"hold.moved" call:"moveHold" since:"feature.Reservations"`
	Consigned      operators.In[event.ConsignmentMoved]      `name:"consignment.moved" call:"moveConsignment" since:"feature.ShipToStore"`
	BackorderAsked operators.In[event.BackorderRequested]    `name:"backorder.asked" call:"updateBackorder"`

	Answered        operators.Out[event.AvailabilityAnswered] `name:"availability.answered"`                             // key order
	HoldAnswered    operators.Out[event.HoldAnswered]         `name:"hold.answered"`                                     // key order
	Shortfall       operators.Out[event.ShortfallFound]       `name:"shortfall.found"`                                   // key order
	BackorderReady  operators.Out[event.BackorderReady]       `name:"backorder.ready"`                                   // key order
	Level           operators.Out[event.StockLevel]           `name:"stock.level" topic:"stock-levels" opts:"conflated"` // key sku/location/pool
	Alert           operators.Out[event.StockAlert]           `name:"stock.alert" topic:"alerts"`                        // key sku/location/pool
	AlertRegistered operators.Out[event.AlertRegistered]      `name:"alert.told" shared:"true"`                          // key decision id
	Found           operators.Out[event.StockFound]           `name:"stock.found" shared:"true"`                         // key customer
	Replenished     operators.Out[event.StockReplenished]     `name:"stock.returned" shared:"true"`                      // key customer

	Seen           operators.In[event.ItemSeen]       `name:"item.seen" call:"recordPresence" shared:"true"`
	ItemCounted    operators.In[event.ItemCounted]    `name:"item.counted" call:"compareCount" answer:"Compared" refuse:"refuseCount" shared:"true"`
	IndexRequested operators.In[event.IndexRequested] `name:"index.requested" call:"listOnRequest" shared:"true"`
	Listed         operators.Out[event.ShelfItem]     `name:"item.listed" shared:"true"`   // key location
	Compared       operators.Out[event.ItemCompared]  `name:"item.compared" shared:"true"` // key session

	Locations operators.Broadcast[event.Location]     `name:"locations"`
	Deletions operators.Broadcast[reference.Deletion] `name:"deleted_locations"`
	Products  operators.Broadcast[event.Product]      `name:"products"`
	Policies  operators.Broadcast[event.Policy]       `name:"policies"`
	// Acceptances are of the places that have a low acceptance.
	Acceptances operators.Broadcast[event.Acceptance] `name:"acceptances"`

	// For the scores of places.
	LowScores     operators.Broadcast[event.LowScore] `name:"low_scores"`
	PlaceObserved operators.Out[event.PlaceObserved]  `name:"place.observed" since:"feature.PlaceScores"` // key location

	// With exits and dock doors.
	Scanned operators.In[event.TransferScanned] `name:"transfer.scanned" call:"receiveScanned" shared:"true"`
	Booked  operators.Out[event.GoodsBooked]    `name:"goods.booked" since:"feature.Gates" shared:"true"` // key location
	Gates   reference.GateIndex                 `opts:"part" shared:"true"`

	Taken operators.In[event.TagTaken] `name:"tag.taken" call:"recordTaken" since:"feature.ExitEvidence" shared:"true"`

	Stock  operators.Query[StockQuestion, StockAnswer]                              `name:"stock" call:"answerStock"`
	Ledger operators.Query[LedgerQuestion, LedgerAnswer]                            `name:"ledger" call:"answerLedger"`
	Near   operators.Query[event.StockRequested, event.StockFound]                  `name:"near" call:"answerNear"`
	Quoted operators.Query[event.AvailabilityRequested, event.AvailabilityAnswered] `name:"availability" call:"quoteAvailability"`

	DeletionChanged operators.In[reference.DeletionChanged] `name:"deletion.changed" call:"followDeletion" since:"feature.UnfitPlaces" shared:"true"`

	// For bid prices.
	Valued        operators.In[event.StockValued]         `call:"takeBidPrices" topic:"stock" key:"e.SKU" since:"feature.BidPrices"`
	Off           policy.OffReporter                      `opts:"part"`
	DemandMap     operators.Broadcast[bidprice.DemandMap] `name:"demand_map"`
	ExchangeRates operators.Broadcast[event.ExchangeRate] `name:"exchange_rates"`
	sheets        operators.Table[bidprice.Sheet]         `name:"bid_prices" rows:"1" lifetime:"sheetKept"`
	orderSizes    operators.Table[bidprice.OrderSize]     `name:"order_size" rows:"1" lifetime:"sheetKept"`
	tills         operators.Table[bidprice.Pace]          `name:"till_paces" lifetime:"tillKept"` // by location
	solverTimer   operators.Timer                         `name:"bid_prices" call:"solveBidPrices"`

	BidPrices operators.Query[operators.NoQuestion, BidPricesAnswer] `name:"bids" call:"answerBidPrices" route:"/v1/bids/{sku}" help:"The bid price (opportunity cost) of an SKU's next unit at each location"`

	// For imports.
	Imported   operators.In[event.StockCounted]  `name:"stock.imported" call:"importCount" key:"e.SKU" since:"feature.Imports"`
	ImportHold operators.In[event.HoldImported]  `name:"hold.imported" call:"importHold" answer:"ImportHeld" refuse:"refuseImportedHold" since:"feature.Imports"`
	ImportHeld operators.Out[event.HoldImported] `name:"hold.imported" since:"feature.Imports"` // key order

	rehearsalQuery operators.Query[rehearsal.Question, rehearsal.Answer] `name:"rehearsal" call:"rehearseImport"`

	// With the periodic review.
	PositionsAsked operators.In[event.PositionsRequested] `name:"positions.requested" call:"reportPositions" answer:"Positions" refuse:"refusePositions" shared:"true"`
	AlertRaised    operators.In[event.StockAlert]         `name:"review.alerted" call:"relayAlert" shared:"true"`
	Positions      operators.Out[event.PositionsReported] `name:"positions.reported" shared:"true"`                         // key SKU
	RequestReview  operators.Out[event.ReviewRequested]   `name:"review.requested" since:"feature.Proposals" shared:"true"` // key SKU
	Demand         operators.Out[event.DemandObserved]    `name:"demand.unmet" since:"feature.Proposals" shared:"true"`     // key origin
	legacySupplies operators.Table[Supply]                `name:"supplies" rows:"MaxShelves"`                               // as shelves; written below feature.ShelfSupply

	// For a storefront.
	Storefront          operators.Query[AvailabilityQuestion, Availability] `name:"stocked" call:"answerStorefront"`
	AvailabilityChanged operators.Out[event.AvailabilityChanged]            `name:"availability.changed" topic:"stock-availability" since:"feature.LocationGroups"` // key sku/location group
	Members             operators.Broadcast[reference.Member]               `name:"location_groups"`
	groupStocks         operators.Table[GroupStock]                         `name:"group_stocks" lifetime:"groupStockKept"` // by location group

	// For the history of shelves.
	Journal journal.Journal                                   `opts:"part"`
	History operators.Query[journal.Question, journal.Answer] `name:"history" call:"answerHistory"`

	// For SKUs with many shelves.
	AskNumbers   operators.Out[placeset.NumbersRequested] `name:"numbers.asked" since:"feature.PlaceSearch"`
	index        stockIndex                               `opts:"part"`
	indexSteps   operators.Steps                          `name:"stock_index" call:"maintainIndex"`
	refreshSteps operators.Steps                          `name:"refresh" call:"continueRefresh"` // id: the next shelf

	BidPricesPage operators.Query[BidPricesQuestion, BidPricesAnswer] `name:"bids_page" call:"answerBidPricesPage"`

	transferQuery    operators.Query[TransferQuestion, TransferEnds] `name:"transfer" call:"answerTransfer"`
	stocktakings     operators.Table[Stocktaking]                    `name:"stocktaking" rows:"1"`
	stocktakingSteps operators.Steps                                 `name:"stocktaking" call:"continueStocktaking"`

	// For waking backorders.
	Services   operators.Broadcast[event.DeliveryService] `name:"delivery_services"`
	offerSteps operators.Steps                            `name:"offers" call:"continueOffers"`
	retryTimer operators.Timer                            `name:"offer_retry" call:"retryOffer"`         // id: the shelf
	lineSteps  operators.Steps                            `name:"line_review" call:"continueLineReview"` // id: the backorder's row

	// For enquiries that name a style.
	VariantAsked    operators.In[VariantAsked]          `name:"variant.asked" call:"openEnquiries().answerStyle"`
	VariantAnswered operators.In[VariantAnswered]       `name:"variant.answered" call:"openEnquiries().addVariantAnswer"`
	AskVariant      operators.Out[VariantAsked]         `name:"variant.asked" since:"feature.StyleInterest"`    // key SKU
	AnswerStyle     operators.Out[VariantAnswered]      `name:"variant.answered" since:"feature.StyleInterest"` // key style code
	Styles          operators.Broadcast[reference.Item] `name:"styles"`
	styleEnquiries  operators.Table[StyleEnquiry]       `name:"style_enquiries" lifetime:"styleEnquiryKept"` // by a hash of the event's id

	// For republishing stock levels.
	LevelDeleted operators.Out[operators.Tombstone] `name:"stock.level_deleted" topic:"stock-levels" since:"feature.StateTopics"`

	// For shortfalls.
	HoldRanked   operators.In[event.HoldRanked]     `name:"hold.ranked" call:"openRanking().rankHold" since:"feature.ShortfallRanks"`
	AskRank      operators.Out[event.RankRequested] `name:"rank.asked" since:"feature.ShortfallRanks"` // key order
	RankAnswered operators.In[event.RankAnswered]   `name:"rank.answered" call:"openRanking().takeRank" since:"feature.ShortfallRanks"`
	rankWaits    operators.Table[RankWait]          `name:"rank_waits" rows:"MaxShelves"` // as shelves

	// For parcels to pickup stores; see parcels.go and parcelcounts.go.
	parcels        operators.Table[ParcelLink]    `name:"parcel_links" lifetime:"TransferKept"`     // by store, number and transfer
	parcelArrivals operators.Table[ParcelArrival] `name:"parcel_arrivals" lifetime:"MovementsKept"` // as movements, then by transfer
	strayReceipts  operators.Table[StrayReceipt]  `name:"stray_receipts" lifetime:"TransferKept"`   // by store, transfer, time and pool

	// For work that goes on in steps.
	pendingCounts operators.Table[PendingCount] `name:"pending_counts" rows:"MaxShelves"`                                                      // as shelves
	countSteps    operators.Steps               `name:"count" call:"continueCount" bound:"stepMovements" stepped_since:"feature.SteppedScans"` // id: its row
	noticeRound   operators.Table[NoticeRound]  `name:"notice_round" rows:"1"`
	noticeSteps   operators.Steps               `name:"notice_round" call:"continueNotices" bound:"stepWatchers" stepped_since:"feature.SteppedScans"`

	book        hold.Book                    `opts:"part"`
	shelves     shelfStore                   `opts:"part"`
	movements   operators.Table[Movement]    `name:"movements" lifetime:"MovementsKept"` // by location, pool and event time; see ledger.go
	finds       operators.Table[Find]        `name:"finds" lifetime:"FindsKept"`         // as movements, of those that found units
	accounts    operators.Table[Accounts]    `name:"accounts" rows:"1"`
	documents   operators.Table[Document]    `name:"documents" lifetime:"DocumentsKept"` // by kind, number and what else tells them apart
	firstCounts operators.Table[FirstCounts] `name:"first_counts" rows:"1" lifetime:"firstCountsKept"`
	transfers   operators.Table[Transfer]    `name:"transfers" rows:"MaxTransfers"`                 // by document
	inbound     operators.Table[Inbound]     `name:"inbound" rows:"MaxTransfers+MaxSupplierOrders"` // the dated supply, by arrival and document
	backorders  backorder.Tables             `opts:"part"`

	supplierOrders operators.Table[SupplierOrder] `name:"supplier_orders" rows:"MaxSupplierOrders"`  // by number and location
	supplierTimer  operators.Timer                `name:"supplier_order" call:"reviewSupplierOrder"` // id: its row

	conditions operators.Table[Condition] `name:"conditions" lifetime:"ConditionKept"`              // open alerts, by kind, location and pool
	askers     operators.Table[Enquiry]   `name:"askers" lifetime:"DocumentsKept"`                  // by day and asker: a name that leads to nobody, from feature.HiddenAskers on
	unmet      operators.Table[Unmet]     `name:"unmet_demand" lifetime:"UnmetKept"`                // by day and location
	watchers   operators.Table[Watcher]   `name:"watchers" lifetime:"WatchersKept" erase:"remains"` // by customer

	listing      operators.Table[Listing]     `name:"listing" opts:"main"`                                                               // one row
	observations operators.Table[Observation] `name:"observations" rows:"MaxShelves"`                                                    // by location
	unseen       operators.Table[Unseen]      `name:"unseen" rows:"MaxShelves"`                                                          // as shelves
	listingSteps operators.Steps              `name:"listing" call:"continueListing" bound:"maxListed" pace:"operators.Context.LogTime"` // id: the next shelf to list
	findingTimer operators.Timer              `name:"finding" call:"reviewFindings"`                                                     // id: location

	countedTags operators.Table[CountedTags] `name:"counted_tags" rows:"MaxShelves"` // by location and pool

	resumeSteps   operators.Steps `name:"again" call:"catchUp" pace:"operators.Context.LogTime"` // id: shelf with unfinished claims, shortfall or level; "": refreshLevels
	supplyTimer   operators.Timer `name:"supply" call:"serveBacklog"`                            // wakes backorders
	transferTimer operators.Timer `name:"forgotten_transfer" call:"writeOff"`                    // id: idle transfer
	restockTimer  operators.Timer `name:"restocked" call:"notifyWatchers"`                       // sends restock notices
}

// Bounds of what is kept.
const (
	// MaxShelves is how many locations and pools can hold an SKU.
	//
	// Limit (stock): Stock pools per SKU, across all locations.
	// Beyond (refusal): The event is rejected with `too_many_rows`.
	MaxShelves = 1 << 16
	// MovementsKept is for how long after their arrival movements are kept;
	// a count that is older than movements no longer kept is refused.
	//
	// Limit (retention): Stock movements kept to adjust late stock counts, since the movement arrived.
	// Beyond: A count dated before a deleted movement is rejected with `late`.
	MovementsKept = 2 * state.Day
	// FindsKept is how long a late receipt can explain a find: the age limit of events.
	FindsKept = 31 * state.Day
	// DocumentsKept is how long document numbers are known.
	//
	// Limit (retention): Stock document numbers, such as delivery numbers.
	// Beyond: Duplicates are no longer detected.
	DocumentsKept = hold.MaxTombstoneLifetime
	// TransferKept is how long an open transfer may be idle before it is written off.
	//
	// Limit (retention): An open transfer, since its last event.
	// Beyond: Units still in transit are written off.
	TransferKept = 90 * state.Day
	// MaxTransfers is how many transfers of an SKU are known at a time.
	//
	// Limit (stock): Stored transfers per SKU.
	// Beyond (refusal): The event is rejected with `too_many_rows`.
	MaxTransfers = 1 << 16
	// ConditionKept is how long an open condition suppresses its alert.
	ConditionKept = 31 * state.Day
	// UnmetKept is how long unmet demand is known, by day.
	//
	// Limit (retention): Unmet demand.
	// Beyond: Reports and `anabranch get stock` omit it.
	UnmetKept = 92 * state.Day
	// MaxQuantity is the largest quantity of one event.
	MaxQuantity = hold.MaxQuantity
	// groupStockKept is after how long the next change of stock publishes an SKU's availability in a group again.
	groupStockKept = 400 * state.Day
	// clockSlack is how far event time may run ahead of log time.
	clockSlack = 5 * state.Minute
)

// Shelf is the row of one location and pool.
type Shelf struct {
	Location   string        `v:"location"`
	Pool       string        `v:"pool"`
	OnHand     int64         `v:"on_hand"`
	Withheld   int64         `v:"withheld"`
	InTransit  int64         `v:"in_transit"` // on its way here
	Marks      hold.Marks    `v:"marks"`
	Doubt      state.Decimal `v:"doubt"`      // confidence is one minus it
	Discrepant bool          `v:"discrepant"` // a discrepancy is open and was alerted
	// Counted and CountDocument identify the last count in event time. Difference is that count minus
	// the book stock of its time, which a deficit makes negative.
	Counted       state.Time `v:"counted"`
	CountDocument string     `v:"count_document"`
	Difference    int64      `v:"difference"`
	// Moved is the latest event time of a movement.
	Moved state.Time `v:"moved"`
	// Found is the deficit: the units taken beyond what was on hand since the last count, which no
	// addition has settled. FoundAt is the latest time of such a movement; see ledger.go.
	Found   int64      `v:"found"`
	FoundAt state.Time `v:"found_at"`
	// Safety and Promised are the safety stock and ATP last published. Policy and product may have
	// changed since.
	Safety   int64 `v:"safety"`
	Promised int64 `v:"promised"`
	// Supplied is a [Supply], to which that of the shelf's legacy row adds.
	Supplied int64 `v:"supplied" since:"feature.ShelfSupply"`
	// Movements are some of the recent ones, packed; see ledger.go.
	Movements string `v:"movements" since:"feature.ShelfMovements"`
	// Demands is a meter of the separate orders and sales, less cancellations.
	Demands int64 `v:"demands" since:"feature.DemandPosterior" rare:"true"`
	// LevelNumber is the sequence number of its last stock.level. It stays 0 in a shelf that was made below feature.ShelfNumbers,
	// whose numbers the engine keeps.
	LevelNumber uint64 `v:"level_number" since:"feature.ShelfNumbers" rare:"true"`
	// NotFound is the part of OnHand that the location has looked for in vain.
	NotFound *Unfound `v:"not_found" since:"feature.UnfoundUnits" rare:"true"`
	// JournalSequence and JournalPage are the [journal.Head] of its history.
	JournalSequence uint64 `v:"journal_sequence" since:"feature.ShelfHistory" rare:"true"`
	JournalPage     uint64 `v:"journal_page" since:"feature.ShelfHistory" rare:"true"`
}

// Confidence is how far the book is to be trusted.
func (s *Shelf) Confidence() state.Decimal { return state.One - s.Doubt }

// Movement is what one shelf gained or lost at one event time, without what was
// booked as found.
type Movement struct {
	Delta int64 `v:"delta"`
	Found int64 `v:"found"` // taken beyond what was on hand; see ledger.go
}

// Find holds the units found on a shelf at one event time. It outlives its movement, since a
// receipt may be weeks late.
type Find struct {
	Units int64 `v:"units"`
}

// Accounts are the balances of an SKU's ledger over all locations. They sum to
// zero. Supplier and Found fall below zero as goods come from there.
type Accounts struct {
	Supplier  int64 `v:"supplier"`
	OnHand    int64 `v:"on_hand"`
	InTransit int64 `v:"in_transit"`
	Sold      int64 `v:"sold"`
	Returned  int64 `v:"returned"` // come back, not inspected yet
	Shrink    int64 `v:"shrink"`
	Found     int64 `v:"found"`

	// OpenPage has the newest movements. It is no account, but changes with them, and a row of its own would cost more.
	OpenPage *journal.Page `v:"open_page" since:"feature.ShelfHistory" rare:"true"`

	// ListEdition and ListChanged summarize many shelves for the stock list; see lists.go. They are here for the same reason.
	ListEdition uint64     `v:"list_edition" since:"feature.ShelfSummaries" rare:"true"`
	ListChanged state.Time `v:"list_changed" since:"feature.ShelfSummaries" rare:"true"`
}

// Sum is zero in a consistent ledger.
func (a *Accounts) Sum() int64 {
	return a.Supplier + a.OnHand + a.InTransit + a.Sold + a.Returned + a.Shrink + a.Found
}

// Document is the tombstone of a document number that was applied.
type Document struct {
	Time    state.Time `v:"time"`
	Content uint64     `v:"content" since:"feature.DocumentContent"` // see [event.HashContent]

	Quantity int64 `v:"quantity" since:"feature.Lists" rare:"true"` // of a receipt

	Matched int64 `v:"matched" since:"feature.Parcels" rare:"true"` // of Quantity: the units that came in parcels to a pickup store
}

// Transfer is goods between two places, by the transfer's document number. One
// that was received before it was sent is not Known yet.
type Transfer struct {
	Document string     `v:"document"`
	Known    bool       `v:"known"`
	Location string     `v:"location"` // where to
	Pool     string     `v:"pool"`
	Sent     int64      `v:"sent"`
	Received int64      `v:"received"`
	Excess   int64      `v:"excess"` // received beyond what was sent, booked as found
	Arrives  state.Time `v:"arrives"`
	Scanned  int64      `v:"scanned" since:"feature.Gates"` // received by a dock door, and by no receipt yet

	From  string     `v:"from" since:"feature.Lists" rare:"true"`  // the location of its first consignment
	Began state.Time `v:"began" since:"feature.Lists" rare:"true"` // event time

	Earmark *hold.Earmark `v:"earmark" since:"feature.ShipToStore" rare:"true"` // of a consignment
	// When units of a consignment last arrived without a receipt, in event time.
	Arrived state.Time `v:"arrived" since:"feature.Parcels" rare:"true"`
}

// Coming is how much of a transfer is still to come.
func (t *Transfer) Coming() int64 {
	if !t.Known {
		return 0
	}
	return max(0, t.Sent-t.Received)
}

// Inbound indexes open transfers and supplier orders by arrival time.
type Inbound struct {
	Document string         `v:"document"` // of a transfer
	Ordered  *event.Inbound `v:"ordered" since:"feature.SupplierOrders" rare:"true"`
}

// Enquiry is a customer's unmet enquiry of one day. Of several the earliest counts, then the first
// by location.
type Enquiry struct {
	Location string     `v:"location"`
	Time     state.Time `v:"time"` // event time
	Units    int64      `v:"units"`
}

// Unmet is the unmet demand of one day at one location.
type Unmet struct {
	Location  string `v:"location"`
	Day       string `v:"day"`       // the location's calendar day, as 2026-11-20
	Customers int64  `v:"customers"` // known ones, each once
	Anonymous int64  `v:"anonymous"` // enquiries without an identifier
	Units     int64  `v:"units"`     // the units that were wanted, but not available
}
