package ordering

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
)

// Feature is stock, orders and sales.
// Other features connect to these ports; see [topology.Feature].
type Feature struct {
	Receipt    receiptPorts
	Allocation allocationPorts
	Inventory  inventoryPorts
	Statistics statisticsPorts
	Acceptance acceptancePorts
}

type receiptPorts struct {
	BuyerNotified operators.Out[event.SaleCompleted]
	Counted       operators.Out[event.OrdersCounted]
	Kept          operators.Out[event.ActivityRecorded]
	MarksKept     operators.Out[event.MarkKept]
	MarksLeft     operators.In[event.MarkLeft]
	PastDemand    operators.Out[event.DemandImported]
	Refunded      operators.Out[event.ActivityRecorded]
	Reversed      operators.Out[event.SaleRefunded]
	Stated        operators.Out[event.SaleStated]
}

type allocationPorts struct {
	Activity        operators.Out[event.ActivityRecorded]
	AlertRegistered operators.Out[event.AlertRegistered]
	BuyerNotified   operators.Out[event.OrderDecided]
	Cancelled       operators.In[event.OrderCancelled]
	Complained      operators.In[event.OrderComplained]
	Counted         operators.Out[event.OrdersCounted]
	CouponUsed      operators.In[event.CouponUse]
	CouponsChanged  operators.Out[event.CouponUse]
	Demand          operators.Out[event.DemandObserved]
	MarksKept       operators.Out[event.MarkKept]
	MarksLeft       operators.In[event.MarkLeft]
	OrderChanged    operators.Out[event.ActivityRecorded]
	PastDemand      operators.Out[event.DemandImported]
	Placed          operators.In[event.OrderPlaced]
	Stated          operators.Out[event.SaleStated]
}

type inventoryPorts struct {
	AlertRaised     operators.In[event.StockAlert]
	AlertRegistered operators.Out[event.AlertRegistered]
	Awaited         operators.In[event.StockAwaited]
	Booked          operators.Out[event.GoodsBooked]
	Compared        operators.Out[event.ItemCompared]
	DeletionChanged operators.In[reference.DeletionChanged]
	Demand          operators.Out[event.DemandObserved]
	Enquired        operators.In[event.StockAsked]
	Found           operators.Out[event.StockFound]
	GatesHeard      operators.Broadcast[reference.Gate]
	IndexRequested  operators.In[event.IndexRequested]
	ItemCounted     operators.In[event.ItemCounted]
	Listed          operators.Out[event.ShelfItem]
	Moved           operators.In[event.GoodsMoved]
	Positions       operators.Out[event.PositionsReported]
	PositionsAsked  operators.In[event.PositionsRequested]
	Replenished     operators.Out[event.StockReplenished]
	RequestReview   operators.Out[event.ReviewRequested]
	Scanned         operators.In[event.TransferScanned]
	Seen            operators.In[event.ItemSeen]
	StockRequested  operators.In[event.StockRequested]
}

type statisticsPorts struct {
	Added operators.In[event.StatisticAdded]
}

type acceptancePorts struct {
	AlertRegistered operators.Out[event.AlertRegistered]
	Observed        operators.In[event.PlaceObserved]
}

func (s *stages) exportPorts() Feature {
	return Feature{
		Receipt: receiptPorts{BuyerNotified: s.receipt.BuyerNotified, Counted: s.receipt.Counted, Kept: s.receipt.Kept,
			MarksKept: s.receipt.Marks.Kept, MarksLeft: s.receipt.Marks.Left, PastDemand: s.receipt.PastDemand,
			Refunded: s.receipt.Refunded, Reversed: s.receipt.Reversed, Stated: s.receipt.Stated},
		Allocation: allocationPorts{Activity: s.allocation.Activity, AlertRegistered: s.allocation.AlertRegistered,
			BuyerNotified: s.allocation.BuyerNotified, Cancelled: s.allocation.Cancelled,
			Complained: s.allocation.Complained, Counted: s.allocation.Counted, CouponUsed: s.allocation.CouponUsed,
			CouponsChanged: s.allocation.Coupons.Changed, Demand: s.allocation.Demand,
			MarksKept: s.allocation.Marks.Kept, MarksLeft: s.allocation.Marks.Left,
			OrderChanged: s.allocation.OrderChanged, PastDemand: s.allocation.PastDemand, Placed: s.allocation.Placed,
			Stated: s.allocation.Stated},
		Inventory: inventoryPorts{AlertRaised: s.inventory.AlertRaised, AlertRegistered: s.inventory.AlertRegistered,
			Awaited: s.inventory.Awaited, Booked: s.inventory.Booked, Compared: s.inventory.Compared,
			DeletionChanged: s.inventory.DeletionChanged, Demand: s.inventory.Demand, Enquired: s.inventory.Enquired,
			Found: s.inventory.Found, GatesHeard: s.inventory.Gates.Heard, IndexRequested: s.inventory.IndexRequested,
			ItemCounted: s.inventory.ItemCounted, Listed: s.inventory.Listed, Moved: s.inventory.Moved,
			Positions: s.inventory.Positions, PositionsAsked: s.inventory.PositionsAsked,
			Replenished: s.inventory.Replenished, RequestReview: s.inventory.RequestReview,
			Scanned: s.inventory.Scanned, Seen: s.inventory.Seen, StockRequested: s.inventory.StockRequested},
		Statistics: statisticsPorts{Added: s.statistics.Added},
		Acceptance: acceptancePorts{AlertRegistered: s.acceptance.AlertRegistered, Observed: s.acceptance.Observed},
	}
}
