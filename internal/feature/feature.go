// Package feature names every change that needs a feature level.
//
// Replicas must compute the same from one log, whichever build they run. A change to what is stored
// or decided therefore has a gate: the level from which it applies. Code compares the level in force
// with a gate, as in c.Level() >= feature.Decimals, and a field's tag says since:"feature.Decimals".
//
// A new gate is one line in the last group, whose level is not released yet. Once that level is
// released, add it to [Released], raise [Newest] and begin a new group. A gate's level never changes.
package feature

const (
	First  = 1 // in force in a group that was never raised
	Newest = 7 // the highest that this build knows
)

// Released lists the highest level that each release knows, oldest first.
var Released = []uint64{1, 5, 6}

// Level 2.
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
const (
	AppendStreams = 3 // a leader streams entries to its followers
	DirectCalls   = 3 // an operator may ask a key of its own group within one call
	GoodsJournal  = 3 // a customer's fact appends to a journal instead of rewriting the goods
	SparseFacts   = 3 // a stored explanation has only the cost terms that differ from the item before
)

// Level 4.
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
const (
	CountSessions     = 5 // a handheld counts tags between count.started and count.ended
	DoubtedStock      = 5 // an explanation tells units that are doubted from safety stock
	EPCIS             = 5 // EPCIS events and capture jobs are taken, and locations have GLNs
	Gates             = 5 // exits and dock doors check tags against sales, returns and deliveries
	Goodbyes          = 5 // a node that stops says goodbye to its peers
	Proposals         = 5 // stock is reviewed for transfers, prices and assortment, and campaigns are taken
	ShelfObservations = 5 // the tags seen on a shelf are compared with its book
	StockPolicy       = 5 // a policy may have a stock section
	TagPresence       = 5 // batches of reads and tag facts are taken, and fixed readers place tags
)

// Level 6.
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
	FewClaims         = 6 // a resource's claims share a row while they are few
	FewCounts         = 6 // an item's tag counts share a row while they are few
	FewEvidence       = 6 // a visitor's evidence shares a row while it is of few places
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
	LazyClaimIndex    = 6 // decided claims are indexed only once units must be taken back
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
	PlaceScores       = 6 // a place is scored for its service and its execution
	Recommendations   = 6 // neighbours of products are taken, and a customer is recommended items that are in stock
	ReplicaLayout     = 6 // a group may live on only some of the nodes
	Reservations      = 6 // stock may be reserved without a sale, for an order to take over
	ReservedShards    = 6 // a cluster that is founded from now on keeps the stages that decide together in shards of their own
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
	Tombstones        = 6 // ended claims and booked documents are remembered by their hashes
	Traits            = 6 // a customer may have coarse traits, which action rules can read
	UnitsSinceCount   = 6 // a shelf's items show what came and went since their count
	Worklists         = 6 // proposals are ranked into a list per place and day, and can be answered
	ZoneNames         = 6 // Windows' names of time zones are taken, and an unknown zone is refused
)

// Level 7 is not released yet. New gates join this group.
const (
	BuyerConflicts = 7 // an order can be asked whether a repeated request names another buyer
)
