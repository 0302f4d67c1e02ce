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
// Backups are authenticated, and `cluster accept-clock` can set log time back. A node also lists the alarms of the other
// nodes. Large customers are merged, split and erased in steps, and an event's cost does not grow with its customer's
// identifiers. Names of the documented lengths work in every event. New clusters get their own progress in Kafka: see
// docs/operate/upgrading.md#clusters-formed-by-010.
//
// Below this level, the names that form one key, such as SKU, location and pool, must fit in 512 bytes together, and a
// transfer's `document` in less than 256. A longer key gives the dead letter `key_invalid`, and a row key above 1 KiB
// gives `row_too_large`.
const (
	BackupMAC     = 2 // a backup's manifest is authenticated; older builds take such a manifest for damaged
	CaseItems     = 2 // the message that opens a purchase's case keeps its items, if they are few
	ClockRewind   = 2 // log time can be set back after it followed a wrong clock
	ClusterOrigin = 2 // all incarnations of a cluster share an origin, which marks their data in Kafka
	CompositeKeys = 2 // a key that is made of several names may be longer than one name
	IdleAliases   = 2 // a merged-away customer id is forgotten once it has no offer left
	LargeHomes    = 2 // a home with many identifiers merges, splits and erases in steps
	NodeAlarms    = 2 // a node's status lists its alarms
	TotalsChanged = 2 // order totals record when they last changed
)

// Level 3.
//
// Orders and replication take less processor time.
const (
	AppendStreams = 3 // a leader streams entries to its followers
	DirectCalls   = 3 // an operator may ask a key of its own group within one call
	GoodsJournal  = 3 // a customer's fact appends to a journal instead of rewriting the goods
	SparseFacts   = 3 // a stored explanation has only the cost terms that differ from the item before
)

// Level 4.
//
// Orders can be edited, and a repeated document number is a duplicate only if its content is the same. Lines may cost 0,
// and goods may be weighed. A sale's lines are stored for returns. Analytics events of no use are counted as `ignored`.
// Dead letters have a `detail`, and when too many pile up, those of the most frequent kind are dropped first. Two logins
// on one device stay two customers. One lost beacon ping does not move a device to another zone. Erasure reaches fitting
// rooms at once.
//
// Below this level, an event with `decimals: 3` is refused as `feature_level_needed`, and a `unit_price` of 0 as
// `price_not_positive`. Analytics events of no use become dead letters with the code `ignored`, and the API refuses
// them; after the upgrade, a redrive removes those dead letters. A shard that is full of dead letters drops the oldest
// of all. Beacons must be heard in the same second to be compared. The same two customers may be reported as `alike`
// more than once a year. An erasure does not reach what a location stores about its recent visitors, so a person's
// presence in a fitting zone remains for up to 13 hours.
const (
	CustomerReviews  = 4 // two similar customers raise one alert, not one for each description
	DeadLetterTriage = 4 // a dead letter has a detail, and a flood evicts only its own kind
	Decimals         = 4 // quantities may be in thousandths
	DocumentContent  = 4 // a repeated document number is a duplicate only if its content is the same
	FreeLines        = 4 // a line of an order or a sale may cost nothing
	IgnoredEvents    = 4 // an ignored event is counted and makes no dead letter
	LaneLevels       = 4 // a batch of messages between groups names the level of its sender
	LossyPings       = 4 // zones allow for sparse and lost pings
	NeutralWording   = 4 // a stored offer calls a customer "them"
	OrderEdits       = 4 // the source that placed an order may edit it
	PlanTerms        = 4 // an explanation has the cost terms of each compared plan
	Respellings      = 4 // a former pseudonym is linked only if something is stored under it
	RowHeaderCheck   = 4 // a shard move refuses a row whose header cannot be read
	SaleContent      = 4 // a sale's lines are kept for the return period
	ShortHeads       = 4 // a decided order no longer stores when its attempt began
	StrictLogins     = 4 // logins on one device do not join accounts
	ValueDecay       = 4 // a customer's published value index decays between changes too
	VisitorErasure   = 4 // erasure reaches the locations at which a person was heard or helped
)

// Level 5.
//
// This level brings RFID counts, live shelves, exits and dock doors (docs/reference/features/rfid.md), EPCIS
// (docs/reference/features/epcis.md), stock proposals (docs/reference/features/proposals.md) and the `stock` policy.
//
// Below this level, RFID reads serve only to detect try-ons. The types `tag`, `tags.read`, `count.started`,
// `count.ended` and `campaign` need this level. So do `gln` and `sublocations` of a `location`, `pool` of a `reader`,
// and `online_demand` of the allocation policy. The `epcs` of a line are accepted but not used. Every read of an unknown
// antenna becomes a dead letter `reader_unknown`: send the `reader`, then redrive them.
const (
	CountSessions     = 5 // a handheld counts tags between count.started and count.ended
	DoubtedStock      = 5 // an explanation tells units that are doubted from safety stock
	EPCIS             = 5 // EPCIS events and capture jobs are taken, and locations have GLNs
	Gates             = 5 // exits and dock doors check tags against sales, returns and deliveries
	Goodbyes          = 5 // a node that stops says goodbye to its peers
	Proposals         = 5 // stock is reviewed for transfers, prices and assortment, and campaigns are taken
	ShelfObservations = 5 // the tags seen on a shelf are compared with its book
	StockPolicy       = 5 // a policy may have a stock section
	TagPresence       = 5 // batches of reads and tag records are taken, and fixed readers place tags
)

// Level 6.
//
// A backlog is decided in order across groups, and log time follows it. Most events take less than half the
// instructions. A cluster can be paused, and can have a replication factor. It takes imports and added topics. A cluster
// that is founded at this level reserves shards for orders; an upgraded or restored one keeps its hashing.
//
// Orders get bundles, promises, pickup, reservations and changes, and shipments are booked as they happened. Receipts
// may have returns and discounts. Deliveries settle stock that was sold below zero. Supplier orders and exchange rates
// are taken. There are bid prices, worklists, neighbours for recommendations, and proposals with a confidence.
//
// The policies `credit`, `service`, `coupons`, `scores`, `traits`, `segments` and `reports` can be published. Returns,
// feedback and empty searches are counted for reports. An alert escalates from an agent who has no manager. Stock alerts
// can be looked up. Readers can report that a tag has left. EPCIS events are told apart by `eventID`. Locations may have
// Windows' names for time zones, and any URI as their `gln`.
//
// Below this level, a backlog is merged in order only within each group. A customer's `links` may be empty, and only a
// leader shows an input's `end` and `state`. Stock proposals behave as with `plain_average: true`. A location's
// `timezone` is not checked, and its `gln` must be a GLN or SGLN.
//
// Below it, a discount line is refused as `price_not_positive`, a receipt's negative quantity as `quantity_invalid`, and
// a return that names a receipt as `feature_level_needed`. A shipment of goods that are not reserved at its location is
// refused as `ship_exceeds`, and a cancelled order that is placed again is a duplicate. The other events and fields of
// an order's life (docs/reference/features/orders.md), and `PUT /v1/orders/{order}`, are refused as
// `feature_level_needed`. A deficit is settled only by additions whose event time is before the sale that caused it.
//
// Below it, the EPCIS rules for `eventID`, for repacking, for locations without a GLN, and for goods without a GTIN or
// serial number do not apply. A read which says that a tag is gone does not take the tag out of its zone at once. A
// count does not report its `packaging` and `sold` tags. A sale that is stamped after a tag has passed an exit withdraws
// that tag's alert at once, and the real buyer's tag then raises an alert.
const (
	BacklogPacing     = 6 // log time follows a backlog, and groups keep pace with each other
	BidPrices         = 6 // an allocation policy may price a unit by the later orders that could use it
	Blocks            = 6 // the core keeps its queues in rows of many items, and inline rows with their key's timers
	BuyerLeavesAfter  = 6 // a sale without EPCs covers the first tags that leave after it
	CompactOrders     = 6 // orders and their decisions are stored in short rows, and larger orders ask directly
	CountLeftOut      = 6 // a count shows the packaging and sold tags that it leaves out
	Coupons           = 6 // a campaign may grant coupons within its budget, whose codes are redeemed once
	Credits           = 6 // each sale is credited to those who had a part in it
	CustomerHistory   = 6 // an identifier's facts are packed into a history
	Bundles           = 6 // a product may be without stock, or a bundle of others
	Deficits          = 6 // every addition to a shelf first settles what was taken below zero
	DeliveryServices  = 6 // delivery services give decisions their dates, and a location may be closed on some days
	DemandPosterior   = 6 // proposals rest on a forecast with a spread, and are silent on thin evidence
	EPCISContainers   = 6 // an object is in one container at a time
	EPCISDoubts       = 6 // EPCIS goods that cannot be booked give a dead letter
	EPCISEventIDs     = 6 // an eventID tells equal EPCIS events apart, and leads a declaration to its event
	FewClaims         = 6 // a resource's hold records share a row while they are few
	FewCounts         = 6 // an item's tag counts share a row while they are few
	FewEvidence       = 6 // a visitor's evidence shares a row while it is of few locations
	FewPlaces         = 6 // the places of a stock review share a row while they are few
	FewShelves        = 6 // an SKU's shelves share a row while they are few
	FewTagRows        = 6 // a try-on and a reader's report store and scan fewer rows
	FewerInvitations  = 6 // a home neither invites nor partitions for identifiers that have already met
	FirstCounts       = 6 // an SKU's first count documents are remembered by their hashes
	GoingLive         = 6 // topics can be added and removed, and a state of the replay clock can move to the wall clock
	Guests            = 6 // a new identifier may begin in the home of one that it is linked with
	HiddenAskers      = 6 // an SKU knows who has asked for it only by a name that leads to nobody
	HomeCurrency      = 6 // exchange rates are taken, and policies may name a currency and ask for local days
	Imports           = 6 // history, stock and open orders of any age can be imported
	JoinedShipments   = 6 // the lines of a shipment travel as one fact
	LateSessionChecks = 6 // a live session is first looked at when it can have ended
	LazyClaimIndex    = 6 // decided hold records are indexed only once units must be taken back
	Lists             = 6 // receipts, transfers and proposed search terms keep what their lists show
	LocationURIs      = 6 // EPCIS events may name a location by any URI
	OneRowReceipts    = 6 // a short receipt holds its content in its own row
	OrderChanges      = 6 // an order may be picked, readdressed, reopened, and edited by any source that says so
	OrderKeepsBuyer   = 6 // an order keeps its buyer itself, instead of a case
	PackedRankers     = 6 // a stored profile may hold its ranker packed
	Pauses            = 6 // a cluster may be paused, so that a snapshot holds its last decision
	PeerInputs        = 6 // a node's status tells its peers of the inputs that it reads
	PendingSales      = 6 // bestsellers collect a few sales before they count them
	OrderOptions      = 6 // an order may name a store, a delivery service and a reservation, and say that it edits or reopens
	Pickups           = 6 // an order may be collected at a store
	PlaceScores       = 6 // a location is scored for its service and its execution
	Recommendations   = 6 // neighbours of products are taken, and a customer is recommended items that are in stock
	ReplicaLayout     = 6 // a group may live on only some of the nodes
	Reservations      = 6 // stock may be reserved without a sale, for an order to take over
	ReservedShards    = 6 // a cluster that is founded at this level keeps the stages that decide together in shards of their own
	Segments          = 6 // a policy may define segments of customers, and have them followed on a topic
	ServiceRouting    = 6 // a service contact is routed to an agent, a robot or a queue
	ShelfMovements    = 6 // a shelf's row holds its recent movements
	ShelfSupply       = 6 // a shelf's row holds its supply meter
	ShipmentsAsSent   = 6 // a shipment is booked as it happened, whatever was reserved, and may be voided
	ShortCases        = 6 // the case of a purchase that is kept no longer than an order takes the order's cheaper row
	Statistics        = 6 // sales, returns, feedback and empty searches are summed by day, and a return may give its reason
	ShownLinks        = 6 // a home answers with a customer's links
	SteppedShortfalls = 6 // a call may meet a shortfall that an earlier call has left to its timer
	StockAlertLookup  = 6 // stock alerts are kept, and can be looked up by id
	SupplierOrders    = 6 // goods that are ordered from a supplier are dated supply
	TagDepartures     = 6 // a reader can report that a tag has left
	TillReceipts      = 6 // a receipt may have returned lines and discounts, and a return may name its receipt
	TimeoutReason     = 6 // an explanation says that a line failed because its attempt timed out
	Tombstones        = 6 // ended hold records and booked documents are remembered by their hashes
	Traits            = 6 // a customer may have coarse traits, which action rules can read
	UnitsSinceCount   = 6 // a shelf's items show what came and went since their count
	Worklists         = 6 // proposals are ranked into a list per location and day, and can be answered
	ZoneNames         = 6 // Windows' names of time zones are taken, and an unknown zone is refused
)

// Level 7.
//
// `POST /v1/orders` answers 409 to a known number with another buyer. An order sees every place of a large chain, and
// finds the best split of up to four units. Locations may form groups. A stored condition that takes too many steps fails.
//
// The last change of a database's row wins, at any age, and mappings may take whole transactions. A delayed order waits for stock.
// Below this level the latest time wins, Debezium's tombstones are ignored, and `grace` has no effect.
const (
	BisectedSilence   = 7 // the next change of a silent customer's value is found by bisection
	BrandCustomers    = 7 // what a customer does with each brand can be kept apart, and valued by itself
	BundleStock       = 7 // stock events for a bundle are refused, and what it had before is not promised
	BuyerConflicts    = 7 // an order can be asked whether a repeated request names another buyer
	CalibratedChance  = 7 // the chance of a purchase is calibrated by what the cluster has seen
	CampaignReports   = 7 // campaigns have cost and revenue, clicks have `utm` parameters, and a click may outweigh an impression
	PurchaseLog       = 7 // purchases and refunds can be kept after they have left the timeline
	DailyFlows        = 7 // moves between lifecycle stages are counted by day
	Deadlines         = 7 // a location has deadlines for an order, and may lose it if it misses one
	CaseLapse         = 7 // a service case lapses when its customer stays silent
	ContactTransfers  = 7 // a service contact can be read and transferred, and an agent's status may keep fields of the one before
	CouponReturns     = 7 // a coupon comes back when its order fails or is cancelled, and ends with its campaign
	DelayedOrders     = 7 // an order from a delayed record that lacks units waits a moment for stock
	ErasedBuyers      = 7 // what an erased person does before they opt in again is stored without their name
	EarlyIDs          = 7 // the id of a customer without activity is published once an action rule is on their consent or traits
	Exchanges         = 7 // an exchange is found from a contact's order, and products may list their sizes
	ExpectedVersions  = 7 // a policy may name the version that it is to become, and is refused if another has come first
	FinalClaims       = 7 // the claims of an order that meet no competition are decided when they are granted
	FittingWakes      = 7 // a backorder is woken only by units that it could take
	FoundingLevel     = 7 // a cluster knows that it was founded at this level or later, and then has other built-in policies
	Healing           = 7 // the replicas of a node that stays away are made anew, and nodes say whether they have room
	HistoryCounts     = 7 // imported history counts in the reports of sales, whatever the policy says
	HoldOuts          = 7 // an action policy may hold back a share of the customers, to measure its lift
	ImportDetails     = 7 // the mark of an import holds its time, buyer, currency and other fields, and a repeat must equal them
	ImportRehearsal   = 7 // the check of an import can try its rows on a scratch copy of the state
	Interventions     = 7 // a person can move, hold and release an order, and have it sourced again
	KeptInterests     = 7 // a customer's purchases do not push out their views, carts and favourites
	LargeShipments    = 7 // every order that was accepted can be carried to its end
	LateReturns       = 7 // a return that is late, or at a location that takes none, is booked and raises an alert
	LocationGroups    = 7 // locations form named groups, which orders, rules, lookups and a topic can name
	MeteredConditions = 7 // a condition is stopped after too many steps, and an order is charged for the steps of its rules
	OffAnswers        = 7 // a claim is refused while coupons are off, instead of getting no answer
	OwnerQueries      = 7 // every node can say whose a transfer, a case or an employee is, and where an order was reserved before
	PlannedQuantities = 7 // a proposal may be accepted with another quantity
	PlaceSearch       = 7 // an SKU with many shelves keeps an index of its stock, and an order searches its places by bounds
	ProductNames      = 7 // a product may have a name, a style and a variant, by which alerts name it and offers know its sizes
	KeptNames         = 7 // a product may be described anew without its name, style or variant, and keep them
	ProductReviews    = 7 // reviews and their ratings are summed by product
	RelayedDigests    = 7 // nodes pass their digests on, so that a cluster can be verified through one address
	RepeatGoods       = 7 // goods that are bought again and again do not rest after a purchase
	ServiceReports    = 7 // contacts, ratings and guided sales are summed by agent and day
	ServingStaff      = 7 // the contacts of an agent who signs out are routed again, and an agent is nobody's store associate
	ShelfHistory      = 7 // a shelf keeps its recent movements with their causes, and a topic may have them all
	ShelfNumbers      = 7 // a new shelf keeps the number of its last stock.level in its own row
	ShipToStore       = 7 // a pickup may be shipped to its store from elsewhere
	ShopTrend         = 7 // the forecast of an SKU follows the trend of the whole shop
	SignedRefunds     = 7 // a negative price in a return or cancellation is a refund, unless it names a discount
	Spellings         = 7 // stored consents, and words that a policy defines, match regardless of case and blanks
	SpreadDiscounts   = 7 // orders and receipts spread their discounts over their lines by one rule
	SteppedLetters    = 7 // an erasure searches the dead letters in steps
	SteppedScans      = 7 // further work that grew with what is stored goes on in steps
	TableChanges      = 7 // a database's changes take effect in their order and by whole transactions
	Tenants           = 7 // a token may be limited to brands
	TillRefunds       = 7 // goods that come back on a receipt take back credit, also beyond what it sells
	TradeJournal      = 7 // sales, returns and fulfilment are counted by line in a journal, and brands have their own room in the daily sums
	UnfitPlaces       = 7 // closed and deleted places serve no order, and those without coordinates rank last
	UnfoundUnits      = 7 // a unit that a store could not find is not promised until it is counted or received
	UnplacedShipments = 7 // an imported shipment without a location counts once in the reports of sales
	WelcomeOnce       = 7 // an action may be offered once per customer, as the built-in welcome is
	WideSums          = 7 // sums of money and units do not wrap
)

// Level 8 is not released yet. New gates join this group.
//
// Change data capture reads MySQL's compressed transactions, and a mapping may read an order from one row for each line.
//
// Below this level, a row that takes the same values twice in one compressed transaction loses the second change. A
// record with some of an order's lines replaces the whole order.
//
// The archive overwrites each group's head object only twice an hour. Below this level, nodes overwrite that object
// after every upload, because nodes of 0.4.0 read the archive's progress from it.
const (
	ArchiveMarks    = 8 // the archive records each upload only in a new object
	LineRows        = 8 // a record with some of an order's lines leaves the other lines in place
	SharedPositions = 8 // changes that share a position in a database's log are told apart from redelivered ones
	UnpausedWalks   = 8 // walks over customers, products and counted items do not pause in a replay or a backlog
)
