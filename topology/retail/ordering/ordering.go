// Package ordering is the feature of the retail topology that keeps stock and capacity, decides orders, books
// sales and returns, and learns from them how well each place serves.
//
// It only attaches and connects stages, and holds no business logic. Start at [Feature.Attach].
package ordering

import (
	"anabranch.dev/operators/bidprice"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/preview"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/operators/rates"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/masterdata"
	"anabranch.dev/topology/retail/outline"
)

// Stored names of the stages.
const (
	StageInventory    = "inventory"
	StageCapacity     = "capacity"
	StageAllocation   = "allocation"
	StageReceipt      = "receipt"
	StageTotals       = "totals"
	StageAcceptance   = "acceptance"
	StageRequest      = "request"
	StageStatistics   = "statistics"
	StageDestinations = "destinations"
	StagePlaceNumbers = "place_numbers"
	StageTrade        = "trade"
	StageFulfilment   = "fulfilment"
)

// Feature is stock, orders and sales. Other features connect to the exported stages.
type Feature struct {
	Inventory  *inventory.Operator
	Allocation *order.Allocation
	Receipt    *order.Sales
	Acceptance *rates.Acceptance
	Statistics *statistics.Operator

	capacity     *hold.Capacity
	totals       *statistics.Totals
	destinations *bidprice.Destinations
	registry     *placeset.Registry
	trade        *journal.Operator
	fulfilment   *journal.Operator
}

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// Attach implements [topology.Feature].
func (f *Feature) Attach(b *topology.Builder) {
	master := topology.Include(b, &masterdata.Feature{})

	f.Inventory = topology.Attach(b, StageInventory, &inventory.Operator{})
	f.capacity = topology.Attach(b, StageCapacity, &hold.Capacity{})
	f.Allocation = topology.Attach(b, StageAllocation, preview.Extend(&order.Allocation{})).Allocation
	f.Receipt = topology.Attach(b, StageReceipt, &order.Sales{})
	f.totals = topology.Attach(b, StageTotals, &statistics.Totals{})
	f.Acceptance = topology.Attach(b, StageAcceptance, &rates.Acceptance{})
	topology.Attach(b, StageRequest, &order.Requests{})
	f.Statistics = topology.Attach(b, StageStatistics, &statistics.Operator{})
	f.destinations = topology.Attach(b, StageDestinations, &bidprice.Destinations{})
	f.registry = topology.Attach(b, StagePlaceNumbers, &placeset.Registry{})
	f.trade = topology.Attach(b, StageTrade, &journal.Operator{})
	f.fulfilment = topology.Attach(b, StageFulfilment, &journal.Operator{})

	// An order asks stock and capacity, and a return its receipt.
	topology.Together(b, StageAllocation, StageInventory, StageCapacity, StageReceipt)
	// These have few keys and hear of orders all the time, which would cost more across groups than it does here.
	topology.Together(b, StageTotals, StageAcceptance, StageDestinations, StagePlaceNumbers, StageTrade, StageFulfilment)
	topology.TogetherTopics(b, outline.TopicSales, outline.TopicStock)

	f.connectOrders(b, master)
	f.connectHolds(b)
	f.connectSearch(b)
	f.connectScores(b)
	f.connectGates(b, master)
	masterdata.ConnectOff(b, f.Inventory.Off)
}

// connectOrders leads sales, returns and decisions to stock, and to what is learned from them.
func (f *Feature) connectOrders(b *topology.Builder, master *masterdata.Feature) {
	topology.Connect(b, master.Reference.Described, f.Inventory.Described, aside)
	topology.Connect(b, f.Allocation.Compared, master.Policy.Compared)
	topology.Connect(b, f.Receipt.Moved, f.Inventory.Moved)
	topology.Connect(b, f.Allocation.MoveGoods, f.Inventory.Moved)
	topology.Connect(b, f.Allocation.Resume, f.Allocation.Resumed)
	topology.Connect(b, f.Allocation.AskHandover, f.Allocation.HandoverAsked)
	topology.Connect(b, f.Allocation.HandOver, f.Allocation.HandedOver)
	topology.Connect(b, f.Allocation.PlaceServed, f.Acceptance.Served)
	topology.Connect(b, f.Allocation.Sampled, f.destinations.Sampled, aside)
	topology.Connect(b, f.Allocation.TotalsAdded, f.totals.Added)
	topology.Connect(b, f.Receipt.Totals, f.totals.Added)
	topology.Connect(b, f.Allocation.ClaimReturn, f.Receipt.Returned, aside)
	topology.Connect(b, f.Receipt.Matched, f.Allocation.ReturnMatched, aside)
	topology.Connect(b, f.Allocation.Statistics, f.Statistics.Added, aside)
	topology.Connect(b, f.Receipt.Statistics, f.Statistics.Added, aside)
	topology.Connect(b, f.Allocation.Journal, f.trade.Counted, aside)
	topology.Connect(b, f.Allocation.Fulfilment, f.fulfilment.Counted, aside)
	topology.Connect(b, f.Receipt.Journal, f.trade.Counted, aside)
	topology.Connect(b, f.Statistics.Journal, f.trade.Counted, aside)
}

// connectHolds connects orders with what they claim: stock and capacity.
func (f *Feature) connectHolds(b *topology.Builder) {
	topology.Connect(b, f.Allocation.AskStock, f.Inventory.Asked)
	topology.Connect(b, f.Allocation.HoldStock, f.Inventory.HoldAsked)
	topology.Connect(b, f.Allocation.DecideStock, f.Inventory.HoldDecided)
	topology.Connect(b, f.Allocation.ReleaseStock, f.Inventory.HoldReleased)
	topology.Connect(b, f.Allocation.SettleStock, f.Inventory.HoldSettled)
	topology.Connect(b, f.Allocation.MoveStock, f.Inventory.HoldMoved)
	topology.Connect(b, f.Allocation.Consign, f.Inventory.Consigned)
	topology.Connect(b, f.Allocation.AskBackorder, f.Inventory.BackorderAsked)
	topology.Connect(b, f.Inventory.Answered, f.Allocation.StockAnswered)
	topology.Connect(b, f.Inventory.HoldAnswered, f.Allocation.StockHeld)
	// Stock must not hold back the order's event clock, which serves its output and its customer.
	topology.Connect(b, f.Inventory.Shortfall, f.Allocation.Shortfall, aside)
	topology.Connect(b, f.Inventory.BackorderReady, f.Allocation.BackorderSupplied, aside)

	topology.Connect(b, f.Allocation.AskCapacity, f.capacity.Asked)
	topology.Connect(b, f.Allocation.HoldCapacity, f.capacity.HoldAsked)
	topology.Connect(b, f.Allocation.DecideCapacity, f.capacity.HoldDecided)
	topology.Connect(b, f.Allocation.ReleaseCapacity, f.capacity.HoldReleased)
	topology.Connect(b, f.Allocation.SettleCapacity, f.capacity.HoldSettled)
	topology.Connect(b, f.capacity.Answered, f.Allocation.CapacityAnswered)
	topology.Connect(b, f.capacity.HoldAnswered, f.Allocation.CapacityHeld)

	topology.Connect(b, f.Allocation.ImportHold, f.Inventory.ImportHold, aside)
	topology.Connect(b, f.Inventory.ImportHeld, f.Allocation.ImportHeld, aside)
}

// connectSearch keeps up what an order's search among many places reads: their numbers, and how busy they are.
func (f *Feature) connectSearch(b *topology.Builder) {
	topology.Connect(b, f.Inventory.AskNumbers, f.registry.Asked, aside)
	topology.Connect(b, f.capacity.CountParcels, f.capacity.ParcelsCounted, aside)
}

// connectScores leads to each place what counts for its scores.
func (f *Feature) connectScores(b *topology.Builder) {
	topology.Connect(b, f.Allocation.PlaceObserved, f.Acceptance.Observed, aside)
	topology.Connect(b, f.Receipt.PlaceObserved, f.Acceptance.Observed, aside)
	topology.Connect(b, f.Inventory.PlaceObserved, f.Acceptance.Observed, aside)
}

// connectGates tells stock which places have gates.
func (f *Feature) connectGates(b *topology.Builder, master *masterdata.Feature) {
	topology.Broadcast(b, master.Reference.Gates, f.Inventory.Gates.Described)
}
