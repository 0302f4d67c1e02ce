// Package feature names every change that needs a feature level.
//
// Replicas must compute the same from one log, whichever build they run. A change to what is stored
// or decided therefore has a gate: the level from which it applies. Code compares the level in force
// with a gate, as in c.Level() >= feature.Decimals, and a field's tag says since:"feature.Decimals".
//
// A new gate is one line in the last group, whose level is not released yet. Once that level is
// released, add it to [Released], raise [Newest] and begin a new group. A gate's level never changes.
//
// The manual shows each gate's comment, and a group's comment from its second paragraph on.
package feature

const (
	First  = 1 // in force in a group that was never raised
	Newest = 8 // the highest that this build knows
)

// Released lists the highest level that each release knows, oldest first.
var Released = []uint64{1, 5, 6, 7}

// Level 2.
//
// Backups are authenticated, and `cluster accept-clock` can set log time back. A node also lists other nodes' alarms.
// Customers with many identifiers are merged, split and erased in steps, and the cost of an event does not grow with
// its customer's number of identifiers. Names of the documented lengths work in every event. Each new cluster tracks
// its delivery progress separately in Kafka: see docs/operate/upgrading.md#clusters-created-by-010.
//
// Below level 2, the names that form one key, such as SKU, location and pool, must fit in 512 bytes together. A
// transfer's `document` must be shorter than 256 bytes. A longer key causes the dead letter `key_invalid`, and a row
// key above 1 KiB causes `row_too_large`.
const (
	BackupMAC     = 2 // backup manifests are authenticated; older builds treat such a manifest as corrupt
	CaseItems     = 2 // the internal message that records a small purchase's buyer includes its items
	ClockRewind   = 2 // log time can be set back after it followed a wrong clock
	ClusterOrigin = 2 // a cluster created at this level or later marks its Kafka data with an id that restores keep
	CompositeKeys = 2 // a composite key may exceed the length limit of a single name
	IdleAliases   = 2 // a merged customer's old id is deleted once it has no offers left
	LargeHomes    = 2 // customers with many identifiers are merged, split and erased in steps
	NodeAlarms    = 2 // a node's status lists its alarms
	TotalsChanged = 2 // order totals record when they last changed
)

// Level 3.
//
// Orders and replication use less CPU time.
const (
	AppendStreams = 3 // a leader streams entries to its followers
	DirectCalls   = 3 // an operator can query another key in its group synchronously
	GoodsJournal  = 3 // profile events are appended to a journal instead of rewriting the customer's product list
	SparseFacts   = 3 // stored explanations omit cost terms that equal the previous item's
)

// Level 4.
//
// Level 4 adds order edits, free lines and goods sold by weight. It also improves duplicate detection, dead letters,
// identity resolution, beacon tracking and erasure.
//
// Below level 4, an event with `decimals: 3` is rejected with `feature_level_needed`, and a `unit_price` of 0 with
// `price_not_positive`. Unused analytics events become dead letters with the code `ignored`, and the API rejects them.
// After the upgrade, a redrive removes those dead letters. A shard at its dead letter limit drops the oldest dead
// letter, regardless of kind.
//
// Below level 4, beacon signals are compared only within the same second, so one lost ping can move a device to another
// zone. The same two customers may be reported as `alike` more than once a year. Erasure does not cover a location's
// recent visitors, so the record of a fitting room visit remains for up to 13 hours.
const (
	CustomerReviews  = 4 // two similar customers raise one alert, not one per update
	DeadLetterTriage = 4 // dead letters have a `detail`, and the most frequent kind is evicted first
	Decimals         = 4 // quantities may have three decimals, for goods sold by weight
	DocumentContent  = 4 // a repeated document number is a duplicate only if its content is the same
	FreeLines        = 4 // order and sale lines may have a price of 0
	IgnoredEvents    = 4 // ignored events are counted instead of dead-lettered
	LaneLevels       = 4 // message batches between groups carry the sender's feature level
	LossyPings       = 4 // zone detection tolerates sparse and lost beacon pings
	NeutralWording   = 4 // stored offers use gender-neutral wording
	OrderEdits       = 4 // the source that placed an order may edit it
	PlanTerms        = 4 // an explanation has the cost terms of each compared plan
	Respellings      = 4 // if an earlier release hashed an identifier differently, the old hash is linked only if it has data
	RowHeaderCheck   = 4 // a shard move rejects rows with an unreadable header
	SaleContent      = 4 // a sale's lines are kept for the return period
	ShortHeads       = 4 // a decided order no longer stores when its sourcing attempt began
	StrictLogins     = 4 // logins on a shared device do not merge customers
	ValueDecay       = 4 // a customer's published value index also decays while the customer is inactive
	VisitorErasure   = 4 // erasure also covers the visitor data of locations
)

// Level 5.
//
// Level 5 adds RFID counts, live shelves, exits and dock doors (docs/reference/features/rfid.md), EPCIS
// (docs/reference/features/epcis.md), stock proposals (docs/reference/features/proposals.md) and the `stock` policy.
//
// Below level 5, RFID reads are used only to detect try-ons. The types `tag`, `tags.read`, `count.started`,
// `count.ended` and `campaign` need level 5. So do `gln` and `sublocations` of a `location`, `pool` of a `reader`, and
// `online_demand` of the allocation policy. A line's `epcs` are accepted but not used. Every read from an unknown
// antenna becomes a `reader_unknown` dead letter: send the `reader` record, then redrive the dead letters.
const (
	CountSessions     = 5 // handheld readers can count RFID tags between `count.started` and `count.ended`
	DoubtedStock      = 5 // explanations distinguish low-confidence units from safety stock
	EPCIS             = 5 // EPCIS events and capture jobs are accepted, and locations can have GLNs
	Gates             = 5 // exits and dock doors check tags against sales, returns and deliveries
	Goodbyes          = 5 // a node notifies its peers when it shuts down
	Proposals         = 5 // transfers, price changes and assortment changes are proposed, and `campaign` records are accepted
	ShelfObservations = 5 // RFID tags seen on a shelf are compared with system inventory
	StockPolicy       = 5 // the `stock` policy can be published
	TagPresence       = 5 // batched RFID reads and `tag` records are accepted, and fixed readers locate tags
)

// Level 6.
//
// A Kafka backlog is processed in time order across groups. Most events need less than half as many CPU instructions.
// Clusters support pausing, a replication factor, imports and additional topics. A cluster created at level 6 reserves
// shards for orders. An upgraded or restored cluster keeps its key-to-shard mapping.
//
// Orders support bundles, delivery promises, pickup, reservations and changes. The policies `credit`, `service`,
// `coupons`, `scores`, `traits`, `segments` and `reports` can be published. Proposals have a confidence. An alert
// escalates even if its agent has no manager. A location's `gln` can be any URI.
//
// Below level 6, a backlog is ordered only within each group. A customer's `links` may be empty, and only a leader
// shows an input's `end` and `state`. Stock proposals behave as with `plain_average: true`. A location's `timezone` is
// not validated, and its `gln` must be a GLN or SGLN.
//
// Below level 6, the following are rejected: a discount line (`price_not_positive`), a negative quantity on a receipt
// (`quantity_invalid`), a return that references a receipt (`feature_level_needed`), and a shipment of goods that are
// not reserved at its location (`ship_exceeds`). The other order lifecycle events and fields
// (docs/reference/features/orders.md), and `PUT /v1/orders/{order}`, are rejected with `feature_level_needed`. Placing
// a cancelled order again is treated as a duplicate. Added stock offsets negative system inventory only if its event
// time precedes the sale that caused the deficit.
//
// Below level 6, the EPCIS rules for `eventID`, repacking, locations without a GLN, and goods without a GTIN or serial
// number do not apply. A read that reports a tag's departure does not immediately remove the tag from its zone. A count
// does not report `packaging` and `sold` tags. A sale can be matched to a tag that passed an exit before the sale. That
// tag's alert is then withdrawn, and the real buyer's tag raises an alert instead.
const (
	BacklogPacing     = 6 // the cluster's clock follows a Kafka backlog's timestamps, and groups read it in step
	BidPrices         = 6 // sourcing can include a unit's opportunity cost for later orders
	Blocks            = 6 // internal queues store many items per row, and small rows are stored with their key's timers
	BuyerLeavesAfter  = 6 // a sale without EPCs is matched to the first tags that exit after the sale
	CompactOrders     = 6 // orders and decisions are stored compactly, and larger orders also query stock synchronously
	CountLeftOut      = 6 // an RFID count reports the packaging tags and sold tags that it excludes
	Coupons           = 6 // campaigns can grant single-use coupons within a budget
	Credits           = 6 // sales are attributed to the staff and media that contributed
	CustomerHistory   = 6 // an identifier's profile events are stored compactly
	Bundles           = 6 // a product can be a non-stock item, or a bundle of other products
	Deficits          = 6 // added stock first offsets any negative system inventory
	DeliveryServices  = 6 // decisions get dates from delivery services, and locations can have closed days
	DemandPosterior   = 6 // proposals use a probabilistic forecast, and are suppressed if data is insufficient
	EPCISContainers   = 6 // an EPCIS object can be in only one container at a time
	EPCISDoubts       = 6 // EPCIS goods that cannot be recorded in inventory cause a dead letter
	EPCISEventIDs     = 6 // `eventID` distinguishes otherwise identical EPCIS events, and matches an error declaration to its event
	FewClaims         = 6 // small sets of reservations share a storage row
	FewCounts         = 6 // small sets of tag counts share a storage row
	FewEvidence       = 6 // a visitor's activity at a few locations shares a storage row
	FewPlaces         = 6 // an SKU's proposal data for a few locations shares a storage row
	FewShelves        = 6 // an SKU with few inventory positions stores them in one row
	FewTagRows        = 6 // try-ons and RFID reader reports use fewer storage rows
	FewerInvitations  = 6 // identity resolution skips redundant work for identifiers that are already merged
	FirstCounts       = 6 // an SKU's first stock counts are deduplicated by hash
	GoingLive         = 6 // topics can be added and removed, and replayed state can switch to the wall clock
	Guests            = 6 // a new identifier can be stored directly with the customer that it is linked to
	HiddenAskers      = 6 // stock enquiries are stored without the customer's identifiers
	HomeCurrency      = 6 // exchange rates are accepted, and policies can specify a currency and local days
	Imports           = 6 // history, stock and open orders of any age can be imported
	JoinedShipments   = 6 // a shipment's lines form one profile event
	LateSessionChecks = 6 // a live session is not checked for expiry until it could have ended
	LazyClaimIndex    = 6 // confirmed reservations are indexed only when units must be reclaimed
	Lists             = 6 // receipts, transfers and proposed search terms store the fields that lists show
	LocationURIs      = 6 // EPCIS events can identify a location by any URI
	OneRowReceipts    = 6 // a short receipt is stored in one row
	OrderChanges      = 6 // orders can be picked, readdressed and reopened, and any source can send an explicit edit
	OrderKeepsBuyer   = 6 // the buyer is stored in the order instead of a separate record
	PackedRankers     = 6 // a profile's ranking data can be stored compactly
	Pauses            = 6 // a cluster can be paused, so that a snapshot includes its last decision
	PeerInputs        = 6 // nodes share the status of their inputs with peers
	PendingSales      = 6 // bestseller lists count sales in small batches
	OrderOptions      = 6 // an order can specify a store, delivery service and reservation, and be marked as an edit or reopening
	Pickups           = 6 // an order may be collected at a store
	PlaceScores       = 6 // locations get service and execution scores
	Recommendations   = 6 // related products (neighbours) are accepted, and customers get in-stock recommendations
	ReplicaLayout     = 6 // a group can be replicated on a subset of the nodes
	Reservations      = 6 // stock may be reserved without a sale, for an order to take over
	ReservedShards    = 6 // clusters created at this level keep orders and stock together in reserved shards
	Segments          = 6 // a policy can define customer segments, and publish membership changes to a topic
	ServiceRouting    = 6 // service contacts are routed to an agent, bot or queue
	ShelfMovements    = 6 // recent stock movements are stored in the inventory position's row
	ShelfSupply       = 6 // the running supply total is stored in the inventory position's row
	ShipmentsAsSent   = 6 // shipments are recorded as reported, regardless of reservations, and can be voided
	ShortCases        = 6 // a purchase's link to its buyer uses less storage if it expires within the order retention period
	Statistics        = 6 // sales, returns, feedback and empty searches are summed by day, and a return may give its reason
	ShownLinks        = 6 // customer lookups return identity links
	SteppedShortfalls = 6 // stock events can be applied while a shortfall is still being resolved in steps
	StockAlertLookup  = 6 // stock alerts are kept, and can be looked up by id
	SupplierOrders    = 6 // supplier orders count as incoming stock with a date
	TagDepartures     = 6 // a reader can report that a tag has left
	TillReceipts      = 6 // receipts can have returned lines and discounts, and a return can reference its receipt
	TimeoutReason     = 6 // an explanation says that a line failed because its attempt timed out
	Tombstones        = 6 // ended reservations and recorded documents are deduplicated by hash
	Traits            = 6 // a customer may have coarse traits, which action rules can read
	UnitsSinceCount   = 6 // RFID stock figures show the net movement since the last count
	Worklists         = 6 // proposals are ranked in a daily worklist per location, and staff can respond
	ZoneNames         = 6 // Windows time zone names are accepted, and unknown zones are rejected
)

// Level 7.
//
// `POST /v1/orders` returns 409 if an order number is reused with a different buyer. Sourcing considers every location
// of a large chain, and finds the best split for up to four units. Locations can form groups. A stored condition fails
// if it exceeds the step limit.
//
// In change data capture, a row's last change in the database log wins, regardless of age, and mappings can apply whole
// transactions. Below level 7, the change with the latest timestamp wins, Debezium's tombstones are ignored, and
// `grace` has no effect.
const (
	BisectedSilence   = 7 // the next change in an inactive customer's value is found by binary search
	BrandCustomers    = 7 // customer activity and value can be tracked separately per brand
	BundleStock       = 7 // stock events for a bundle are rejected, and its earlier stock is not promised
	BuyerConflicts    = 7 // an order number that is reused with a different buyer is detected
	CalibratedChance  = 7 // purchase probability is calibrated on the cluster's own data
	CampaignReports   = 7 // campaigns have cost and revenue, clicks have `utm` parameters, and a click may get more attribution than an impression
	PurchaseLog       = 7 // purchases and refunds can be kept after they drop out of the customer's timeline
	DailyFlows        = 7 // lifecycle phase transitions are counted by day
	Deadlines         = 7 // locations have order deadlines, and an order can be reassigned if its location misses a deadline
	CaseLapse         = 7 // a service case expires when its customer is inactive
	ContactTransfers  = 7 // service contacts can be read and transferred, and an agent's status can be partially updated
	CouponReturns     = 7 // a coupon is restored when its order fails or is cancelled, and ends if its campaign is deleted
	DelayedOrders     = 7 // an order from a delayed record waits briefly if stock is insufficient
	ErasedBuyers      = 7 // an erased person's new activity is stored anonymously until they opt in again
	EarlyIDs          = 7 // the id of a customer without activity is published if their consent or traits can trigger an action rule
	Exchanges         = 7 // exchange offers find the item from a service contact's order, and products can list their sizes
	ExpectedVersions  = 7 // a policy with `expected_version` is rejected unless it would be published as that version
	FinalClaims       = 7 // an order's uncontested reservations are confirmed as soon as they are granted
	FittingWakes      = 7 // a backorder is retried only when stock that it can use arrives
	FoundingLevel     = 7 // clusters created at this level or later get different default policies
	Healing           = 7 // an unreachable node's replicas are rebuilt elsewhere, and nodes report whether they have space
	HistoryCounts     = 7 // imported history counts in sales reports regardless of policy
	HoldOuts          = 7 // an action policy can exclude a control group of customers to measure lift
	ImportDetails     = 7 // a re-imported document must match the original's time, buyer, currency and other fields
	ImportRehearsal   = 7 // an import's dry run can apply its rows to a temporary copy of the state
	Interventions     = 7 // staff can reassign, pause, resume and re-source an order
	KeptInterests     = 7 // purchases do not evict views, carts and favourites from a profile
	LargeShipments    = 7 // even the largest accepted orders can be processed to completion
	LateReturns       = 7 // a late return, or a return at a location that accepts no returns, is recorded and raises an alert
	LocationGroups    = 7 // locations can form named groups, which orders, rules, lookups and a topic can reference
	MeteredConditions = 7 // conditions have a step limit, and rule steps count towards an order's work limit
	OffAnswers        = 7 // coupon claims are rejected instead of ignored while coupons are off
	OwnerQueries      = 7 // every node can look up the owner of a transfer, case or employee record, and an order's earlier locations
	PlannedQuantities = 7 // a proposal can be accepted with a different quantity
	PlaceSearch       = 7 // sourcing uses a stock index for SKUs with many locations
	ProductNames      = 7 // products can have a name, style and variant, which alerts and size offers use
	KeptNames         = 7 // a product update can omit the name, style or variant and keep the stored values
	ProductReviews    = 7 // reviews and their ratings are summed by product
	RelayedDigests    = 7 // nodes relay digests, so that a cluster can be verified through one address
	RepeatGoods       = 7 // frequently repurchased products are exempt from the recommendation cooldown
	ServiceReports    = 7 // contacts, ratings and agent-assisted sales are summed by agent and day
	ServingStaff      = 7 // contacts are rerouted when their agent signs out, and agents are not treated as store associates
	ShelfHistory      = 7 // inventory positions keep recent movements with their causes, and all movements can be published to a topic
	ShelfNumbers      = 7 // a new inventory position stores the sequence number of its last `stock.level`
	ShipToStore       = 7 // the goods of a pickup order can be shipped to the store from another location
	ShopTrend         = 7 // an SKU's forecast follows the retailer's overall sales trend
	SignedRefunds     = 7 // a negative price in a return or cancellation is a refund, unless the line refers to a discount
	Spellings         = 7 // stored consents and policy-defined values match regardless of case and spaces
	SpreadDiscounts   = 7 // orders and receipts spread their discounts over their lines by one rule
	SteppedLetters    = 7 // an erasure searches the dead letters in steps
	SteppedScans      = 7 // more operations whose cost grows with stored data run in steps
	TableChanges      = 7 // captured database changes are applied in order, as whole transactions
	Tenants           = 7 // a token may be limited to brands
	TillRefunds       = 7 // returned lines on a receipt reverse attribution, even if it refunds more than it sells
	TradeJournal      = 7 // sales, returns and fulfilment are journalled by line, and limits on daily totals apply per brand
	UnfitPlaces       = 7 // closed and deleted locations fulfil no orders, and locations without coordinates rank last
	UnfoundUnits      = 7 // a unit that a store could not find is not promised until it is counted or received
	UnplacedShipments = 7 // an imported shipment without a location counts once in sales reports
	WelcomeOnce       = 7 // an action, such as the built-in welcome, can be limited to once per customer
	WideSums          = 7 // sums of money and units do not overflow
)

// Level 8 is not released yet. New gates join this group.
//
// Change data capture reads MySQL's compressed transactions, and a mapping may read an order from one row for each line.
//
// Below this level, if a compressed transaction sets a row to the same values twice, the second change is lost. A
// record with some of an order's lines replaces the whole order.
//
// The archive overwrites each group's head object, which records how far the log is archived, only twice an hour. Below
// this level, nodes overwrite that object after every upload, because nodes of 0.4.0 read the archive's progress from
// it.
const (
	ArchiveMarks     = 8 // the archive records upload progress in new objects instead of overwriting one object
	BrokenPromises   = 8 // reports count every broken promise, and only against the location that broke it
	CartLines        = 8 // a cart removal without a quantity removes the whole line
	CountEvidence    = 8 // a tag that an RFID count misses is judged by the read rate and by earlier counts
	CouponValues     = 8 // a campaign can state the value of its coupons
	CustomerZones    = 8 // a time zone in a customer's events decides their quiet hours
	DeferredOffers   = 8 // quiet hours postpone an offer that is still valid afterwards
	DismissedLetters = 8 // a dead letter can be dismissed
	DisplayNames     = 8 // locations and staff can have a display name
	EarnedValue      = 8 // engagement alone earns no top tier, and crawlers and refunded purchases add no value
	ExitEvidence     = 8 // an exit read is judged by its signal, the tag's history and the location's POS delay
	KafkaFailover    = 8 // the cluster can resume on a mirror of its Kafka topics, and a gap can be accepted once
	LineRows         = 8 // a record with some of an order's lines leaves the other lines in place
	LineIdentity     = 8 // an edit tells apart lines of one SKU, and bundle components from separately sold lines
	LinkReports      = 8 // nodes report which peers and Kafka brokers they reach, and leadership moves accordingly
	MinorUnits       = 8 // discounts are prorated in whole minor units of the currency, and voids and credit notes lower sales
	OptimalSplits    = 8 // the split of an order is found by a bounded search among all locations
	OrderDesk        = 8 // order lists show lines and deadlines, agents open a contact's order, and an ended order is not on hold
	PackedLanes      = 8 // the counters of the lanes between shards share rows, which makes messages between groups cheaper
	Parcels          = 8 // an order lists its shipments and returns
	ParkedReminders  = 8 // all replicas store the same row for a timer that comes due while its shard is moving
	PlainTexts       = 8 // some stored texts, such as the details of dead letters, have clearer wording
	ProposalFigures  = 8 // listed proposals have their prices, stock and sales rate
	PurchaseSteps    = 8 // customers with many recent purchases are merged, split and erased in short steps
	RankedLists      = 8 // a list can be sorted by rank, such as orders by urgency
	Recipients       = 8 // chosen identifiers are stored encrypted, and appear on the records about their customer
	ResponseModels   = 8 // each action rule learns who responds, and offers explore with a recorded probability
	Retention        = 8 // inactive customers expire after the retention periods of the identity policy
	RisingDemand     = 8 // replenishment proposals follow demand that rises
	ReturnChecks     = 8 // damaged returns are not sold again, and a return waits for its shipment
	ScanPauses       = 8 // a visit continues through the pauses in which a phone does not scan for beacons
	SharedGTINs      = 8 // two products with the same GTIN raise an alert
	SharedPositions  = 8 // distinct changes at the same database log position are not treated as duplicates
	ShelfSummaries   = 8 // an SKU with many inventory positions records their latest change, so the list index need not read them
	ShortfallRanks   = 8 // a shortfall takes units from the reservations that lose least
	SmallestHost     = 8 // a login's new identifiers join the one with the smallest key at once, which saves messages
	StateTopics      = 8 // fulfilment orders and customers have compacted topics, and such topics are republished
	StoreQueries     = 8 // returns can be checked before they are sent, and customer cards show prices and recipients
	StyleInterest    = 8 // interest in a style counts for the style's variants
	Subjects         = 8 // activity, consent, traits and erasure apply only to the person whom an event is about
	TraceStates      = 8 // the trace context of an event includes its `tracestate`
	UnpausedWalks    = 8 // background scans of customers, products and counted items do not pause during a replay or backlog
	VerifiedAuthors  = 8 // policies and manual interventions record the identity that the API authenticated
	WholeOrders      = 8 // a later sourcing attempt considers the parcels that the order already has
	ZoneRules        = 8 // local times follow release 2026c of the IANA time zones, which changes Vancouver, Edmonton, Morocco and Moldova
)
