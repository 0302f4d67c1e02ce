package inventory

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

// Operator keeps the stock of one SKU, its key. Handlers change shelves and accounts only through
// a [txn].
type Operator struct {
	Counted        operators.In[event.StockCounted]
	Received       operators.In[event.StockReceived]
	Transferred    operators.In[event.StockTransferred]
	Adjusted       operators.In[event.StockAdjusted]
	Withheld       operators.In[event.StockWithheld]
	Released       operators.In[event.StockReleased]
	Moved          operators.In[event.GoodsMoved]
	Enquired       operators.In[event.StockAsked]
	StockRequested operators.In[event.StockRequested]
	Awaited        operators.In[event.StockAwaited]
	Described      operators.In[event.ProductDescribed]

	Asked          operators.In[event.AvailabilityRequested]
	HoldAsked      operators.In[event.HoldRequested]
	HoldDecided    operators.In[event.HoldDecided]
	HoldReleased   operators.In[event.HoldReleased]
	HoldSettled    operators.In[event.HoldSettled]
	BackorderAsked operators.In[event.BackorderRequested]

	Answered        operators.Out[event.AvailabilityAnswered] // key order
	HoldAnswered    operators.Out[event.HoldAnswered]         // key order
	Shortfall       operators.Out[event.ShortfallFound]       // key order
	BackorderReady  operators.Out[event.BackorderReady]       // key order
	Level           operators.Out[event.StockLevel]           // key sku/location/pool
	Alert           operators.Out[event.StockAlert]           // key sku/location/pool
	AlertRegistered operators.Out[event.AlertRegistered]      // key decision id
	Found           operators.Out[event.StockFound]           // key customer
	Replenished     operators.Out[event.StockReplenished]     // key customer

	Seen           operators.In[event.ItemSeen]
	ItemCounted    operators.In[event.ItemCounted]
	IndexRequested operators.In[event.IndexRequested]
	Listed         operators.Out[event.ShelfItem]    // key location
	Compared       operators.Out[event.ItemCompared] // key session

	Locations operators.Broadcast[event.Location]
	Products  operators.Broadcast[event.Product]
	Policies  operators.Broadcast[event.Policy]
	// Acceptances are of the places that have a low acceptance.
	Acceptances operators.Broadcast[event.Acceptance]

	Gates GatePorts

	Stock  operators.Query[StockQuestion, StockAnswer]
	Ledger operators.Query[LedgerQuestion, LedgerAnswer]
	Near   operators.Query[event.StockRequested, event.StockFound]

	Review ReviewPorts

	book        hold.Book
	shelves     shelfStore
	movements   operators.Table[Movement]    // by location, pool and event time; see history.go
	finds       operators.Table[Find]        // as movements, of those that found units
	accounts    operators.Table[Accounts]    // one row
	documents   operators.Table[Document]    // by kind, number and what else tells them apart
	firstCounts operators.Table[FirstCounts] // one row
	transfers   operators.Table[Transfer]    // by document
	inbound     operators.Table[Inbound]     // by arrival and document, of dated transfers on their way
	backorders  operators.Table[Backorder]   // by order and line
	turns       operators.Table[Turn]        // by number
	woken       operators.Table[Woken]       // by order and line
	backlog     operators.Table[Backlog]     // one row

	conditions operators.Table[Condition] // open alerts, by kind, location and pool
	askers     operators.Table[Enquiry]   // by day and customer
	unmet      operators.Table[Unmet]     // by day and location
	watchers   operators.Table[Watcher]   // by customer

	listing      operators.Table[Listing]     // one row
	observations operators.Table[Observation] // by location
	unseen       operators.Table[Unseen]      // as shelves
	listingTimer operators.Timer              // id: the next shelf to list
	findingTimer operators.Timer              // id: location

	resumeTimer   operators.Timer // id: shelf with unfinished claims or shortfall; "": refreshLevels
	supplyTimer   operators.Timer // wakes backorders
	transferTimer operators.Timer // id: idle transfer
	restockTimer  operators.Timer // sends restock notices
}

// Bounds of what is kept.
const (
	// MaxShelves is how many locations and pools can hold an SKU.
	MaxShelves = 1 << 16
	// MovementsKept is for how long after their arrival movements are kept;
	// a count that is older than movements no longer kept is refused.
	MovementsKept = 2 * state.Day
	// FindsKept is how long a late receipt can explain a find: the age limit of events.
	FindsKept = 31 * state.Day
	// DocumentsKept is how long document numbers are known.
	DocumentsKept = hold.MaxTombstoneLifetime
	// TransferKept is how long an open transfer may be idle before it is written off.
	TransferKept = 90 * state.Day
	// MaxTransfers is how many transfers of an SKU are known at a time.
	MaxTransfers = 1 << 16
	// MaxBackorders is how many order lines can wait for an SKU.
	MaxBackorders = 1 << 20
	// WokenKept is how long a woken backorder keeps its turn.
	WokenKept = state.Day
	// ConditionKept is how long an open condition suppresses its alert.
	ConditionKept = 31 * state.Day
	// UnmetKept is how long unmet demand is known, by day.
	UnmetKept = 92 * state.Day
	// MaxQuantity is the largest quantity of one event.
	MaxQuantity = hold.MaxQuantity
	// clockSlack is how far event time may run ahead of log time.
	clockSlack = 5 * state.Minute
)

// Declare implements [operators.Operator].
func (o *Operator) Declare(d *operators.Declaration) {
	o.declareTables(d)
	o.declareObservations(d)
	o.declareReview(d)

	o.Answered = operators.Emits[event.AvailabilityAnswered](d, "availability.answered")
	o.HoldAnswered = operators.Emits[event.HoldAnswered](d, "hold.answered")
	o.Shortfall = operators.Emits[event.ShortfallFound](d, "shortfall.found")
	o.BackorderReady = operators.Emits[event.BackorderReady](d, "backorder.ready")
	o.Level = operators.Emits[event.StockLevel](d, "stock.level")
	o.Alert = operators.Emits[event.StockAlert](d, "stock.alert")
	o.AlertRegistered = operators.Emits[event.AlertRegistered](d, "alert.told")
	o.Found = operators.Emits[event.StockFound](d, "stock.found")
	o.Replenished = operators.Emits[event.StockReplenished](d, "stock.returned")

	o.Counted = operators.On(d, "stock.counted", o.countStock)
	o.Received = operators.On(d, "stock.received", o.receiveStock)
	o.Transferred = operators.On(d, "stock.transferred", o.transferStock)
	o.Adjusted = operators.On(d, "stock.adjusted", o.adjustStock)
	o.Withheld = operators.On(d, "stock.withheld", o.withholdStock)
	o.Released = operators.On(d, "stock.released", o.releaseWithheld)
	o.Moved = operators.On(d, "goods.moved", o.moveGoods)
	o.Enquired = operators.On(d, "stock.asked", o.recordEnquiry)
	o.Awaited = operators.On(d, "stock.awaited", o.updateWatcher)
	o.Described = operators.On(d, "product.described", o.refreshProduct)
	o.StockRequested = operators.OnRequest(d, "stock.sought", o.answerStockRequest, o.Found, refuseStockRequest)

	o.Asked = operators.OnRequest(d, "availability.asked", o.answerAvailability, o.Answered, hold.RefuseAvailability)
	o.HoldAsked = operators.OnRequest(d, "hold.asked", o.requestHold, o.HoldAnswered, hold.RefuseHold)
	o.HoldDecided = operators.On(d, "hold.decided", o.decideHold)
	o.HoldReleased = operators.On(d, "hold.released", o.releaseHold)
	o.HoldSettled = operators.On(d, "hold.settled", o.settleHold)
	o.BackorderAsked = operators.On(d, "backorder.asked", o.updateBackorder)

	o.Locations = operators.Reads[event.Location](d, "locations")
	o.Products = operators.Reads[event.Product](d, "products")
	o.Policies = operators.Reads[event.Policy](d, "policies")
	o.Acceptances = operators.Reads[event.Acceptance](d, "acceptances")

	o.resumeTimer = operators.OnTimer(d, "again", operators.LogClock, o.catchUp)
	o.supplyTimer = operators.OnTimer(d, "supply", operators.LogClock, o.serveBacklog)
	o.transferTimer = operators.OnTimer(d, "forgotten_transfer", operators.LogClock, o.writeOff)
	o.restockTimer = operators.OnTimer(d, "restocked", operators.LogClock, o.notifyWatchers)

	o.Stock = operators.Answers(d, "stock", o.answerStock)
	o.Ledger = operators.Answers(d, "ledger", o.answerLedger)
	o.Near = operators.Answers(d, "near", o.answerNear)
	o.declareGates(d)
}

func (o *Operator) declareObservations(d *operators.Declaration) {
	o.listing = operators.Keeps[Listing](d, "listing", operators.Main())
	o.observations = operators.Keeps[Observation](d, "observations", operators.MaxRows(MaxShelves))
	o.unseen = operators.Keeps[Unseen](d, "unseen", operators.MaxRows(MaxShelves))
	o.Listed = operators.Emits[event.ShelfItem](d, "item.listed")
	o.Compared = operators.Emits[event.ItemCompared](d, "item.compared")
	o.Seen = operators.On(d, "item.seen", o.recordPresence)
	o.ItemCounted = operators.OnRequest(d, "item.counted", o.compareCount, o.Compared, refuseCount)
	o.IndexRequested = operators.On(d, "index.requested", o.listOnRequest)
	o.listingTimer = operators.OnTimer(d, "listing", operators.LogClock, o.continueListing)
	o.findingTimer = operators.OnTimer(d, "finding", operators.LogClock, o.reviewFindings)
}

func (o *Operator) declareTables(d *operators.Declaration) {
	o.book.Declare(d)
	o.shelves.declare(d)
	o.movements = operators.Keeps[Movement](d, "movements", operators.Lifetime(MovementsKept))
	o.finds = operators.Keeps[Find](d, "finds", operators.Lifetime(FindsKept))
	o.accounts = operators.Keeps[Accounts](d, "accounts", operators.MaxRows(1))
	o.documents = operators.Keeps[Document](d, "documents", operators.Lifetime(DocumentsKept))
	o.firstCounts = operators.Keeps[FirstCounts](d, "first_counts", operators.MaxRows(1), operators.Lifetime(firstCountsKept))
	o.transfers = operators.Keeps[Transfer](d, "transfers", operators.MaxRows(MaxTransfers))
	o.inbound = operators.Keeps[Inbound](d, "inbound", operators.MaxRows(MaxTransfers))
	o.backorders = operators.Keeps[Backorder](d, "backorders", operators.MaxRows(MaxBackorders))
	o.turns = operators.Keeps[Turn](d, "backorder_turns", operators.MaxRows(MaxBackorders))
	o.woken = operators.Keeps[Woken](d, "woken_backorders", operators.Lifetime(WokenKept))
	o.backlog = operators.Keeps[Backlog](d, "backlog", operators.MaxRows(1))
	o.conditions = operators.Keeps[Condition](d, "conditions", operators.Lifetime(ConditionKept))
	o.askers = operators.Keeps[Enquiry](d, "askers", operators.Lifetime(DocumentsKept))
	o.unmet = operators.Keeps[Unmet](d, "unmet_demand", operators.Lifetime(UnmetKept))
	o.watchers = operators.Keeps[Watcher](d, "watchers", operators.Lifetime(WatchersKept))
}
