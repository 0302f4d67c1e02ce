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
	"anabranch.dev/operators/order/till"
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

// Feature is stock, orders and sales.
// Other features connect to these ports; see [topology.Feature].
type Feature struct {
	Receipt    till.SalesShared
	Allocation order.AllocationShared
	Inventory  inventory.OperatorShared
	Statistics statistics.OperatorShared
	Acceptance rates.AcceptanceShared
}

type stages struct {
	inventory    *inventory.Operator
	allocation   *order.Allocation
	receipt      *till.Sales
	acceptance   *rates.Acceptance
	statistics   *statistics.Operator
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

	s := new(stages)
	s.inventory = topology.Attach(b, StageInventory, &inventory.Operator{})
	s.capacity = topology.Attach(b, StageCapacity, &hold.Capacity{})
	s.allocation = topology.Attach(b, StageAllocation, preview.Extend(&order.Allocation{})).Allocation
	topology.ResentOutput(b, outline.TopicAllocations)
	s.receipt = topology.Attach(b, StageReceipt, &till.Sales{})
	s.totals = topology.Attach(b, StageTotals, &statistics.Totals{})
	s.acceptance = topology.Attach(b, StageAcceptance, &rates.Acceptance{})
	topology.Attach(b, StageRequest, &order.Requests{})
	s.statistics = topology.Attach(b, StageStatistics, &statistics.Operator{})
	s.destinations = topology.Attach(b, StageDestinations, &bidprice.Destinations{})
	s.registry = topology.Attach(b, StagePlaceNumbers, &placeset.Registry{})
	s.trade = topology.Attach(b, StageTrade, &journal.Operator{})
	s.fulfilment = topology.Attach(b, StageFulfilment, &journal.Operator{})

	// An order asks stock and capacity, and a return its receipt.
	topology.Together(b, StageAllocation, StageInventory, StageCapacity, StageReceipt)
	// These have few keys and hear of orders all the time, which would cost more across groups than it does here.
	topology.Together(b, StageTotals, StageAcceptance, StageDestinations, StagePlaceNumbers, StageTrade, StageFulfilment)
	topology.TogetherTopics(b, outline.TopicSales, outline.TopicStock)

	s.connectOrders(b, master)
	s.connectHolds(b)
	s.connectSearch(b)
	s.connectStyles(b)
	s.connectScores(b)
	s.connectGates(b, master)
	masterdata.ConnectOff(b, s.inventory.Off)

	f.Receipt = till.SalesSharedOf(s.receipt)
	f.Allocation = order.AllocationSharedOf(s.allocation)
	f.Inventory = inventory.OperatorSharedOf(s.inventory)
	f.Statistics = statistics.OperatorSharedOf(s.statistics)
	f.Acceptance = rates.AcceptanceSharedOf(s.acceptance)
}

// connectOrders leads sales, returns and decisions to stock, and to what is learned from them.
func (s *stages) connectOrders(b *topology.Builder, master *masterdata.Feature) {
	topology.Connect(b, master.Reference.Described, s.inventory.Described, aside)
	topology.Connect(b, s.allocation.Compared, master.Policy.Compared)
	topology.Connect(b, s.receipt.Moved, s.inventory.Moved)
	topology.Connect(b, s.receipt.Alert, s.inventory.AlertRaised, aside)
	topology.Connect(b, s.allocation.MoveGoods, s.inventory.Moved)
	topology.Connect(b, s.allocation.Resume, s.allocation.Resumed)
	topology.Connect(b, s.allocation.AskHandover, s.allocation.HandoverAsked)
	topology.Connect(b, s.allocation.HandOver, s.allocation.HandedOver)
	topology.Connect(b, s.allocation.PlaceServed, s.acceptance.Served)
	topology.Connect(b, s.allocation.Sampled, s.destinations.Sampled, aside)
	topology.Connect(b, s.allocation.TotalsAdded, s.totals.Added)
	topology.Connect(b, s.receipt.Totals, s.totals.Added)
	topology.Connect(b, s.allocation.ClaimReturn, s.receipt.Returned, aside)
	topology.Connect(b, s.receipt.Matched, s.allocation.ReturnMatched, aside)
	topology.Connect(b, s.allocation.Statistics, s.statistics.Added, aside)
	topology.Connect(b, s.receipt.Statistics, s.statistics.Added, aside)
	topology.Connect(b, s.allocation.Journal, s.trade.Counted, aside)
	topology.Connect(b, s.allocation.Fulfilment, s.fulfilment.Counted, aside)
	topology.Connect(b, s.receipt.Journal, s.trade.Counted, aside)
	topology.Connect(b, s.statistics.Journal, s.trade.Counted, aside)
}

// connectHolds connects orders with what they claim: stock and capacity.
func (s *stages) connectHolds(b *topology.Builder) {
	topology.Connect(b, s.allocation.AskStock, s.inventory.Asked)
	topology.Connect(b, s.allocation.HoldStock, s.inventory.HoldAsked)
	topology.Connect(b, s.allocation.DecideStock, s.inventory.HoldDecided)
	topology.Connect(b, s.allocation.ReleaseStock, s.inventory.HoldReleased)
	topology.Connect(b, s.allocation.SettleStock, s.inventory.HoldSettled)
	topology.Connect(b, s.allocation.MoveStock, s.inventory.HoldMoved)
	topology.Connect(b, s.allocation.RankStock, s.inventory.HoldRanked)
	topology.Connect(b, s.allocation.AnswerRank, s.inventory.RankAnswered)
	topology.Connect(b, s.allocation.Consign, s.inventory.Consigned)
	topology.Connect(b, s.allocation.AskBackorder, s.inventory.BackorderAsked)
	topology.Connect(b, s.inventory.Answered, s.allocation.StockAnswered)
	topology.Connect(b, s.inventory.HoldAnswered, s.allocation.StockHeld)
	// Stock must not hold back the order's event clock, which serves its output and its customer.
	topology.Connect(b, s.inventory.Shortfall, s.allocation.Shortfall, aside)
	topology.Connect(b, s.inventory.AskRank, s.allocation.RankAsked, aside)
	topology.Connect(b, s.inventory.BackorderReady, s.allocation.BackorderSupplied, aside)

	topology.Connect(b, s.allocation.AskCapacity, s.capacity.Asked)
	topology.Connect(b, s.allocation.HoldCapacity, s.capacity.HoldAsked)
	topology.Connect(b, s.allocation.DecideCapacity, s.capacity.HoldDecided)
	topology.Connect(b, s.allocation.ReleaseCapacity, s.capacity.HoldReleased)
	topology.Connect(b, s.allocation.SettleCapacity, s.capacity.HoldSettled)
	topology.Connect(b, s.capacity.Answered, s.allocation.CapacityAnswered)
	topology.Connect(b, s.capacity.HoldAnswered, s.allocation.CapacityHeld)

	topology.Connect(b, s.allocation.ImportHold, s.inventory.ImportHold, aside)
	topology.Connect(b, s.inventory.ImportHeld, s.allocation.ImportHeld, aside)
}

// connectSearch keeps up what an order's search among many places reads: their numbers, and how busy they are.
func (s *stages) connectSearch(b *topology.Builder) {
	topology.Connect(b, s.inventory.AskNumbers, s.registry.Asked, aside)
	topology.Connect(b, s.capacity.CountParcels, s.capacity.ParcelsCounted, aside)
}

// connectStyles lets a style ask its variants for their stock.
func (s *stages) connectStyles(b *topology.Builder) {
	topology.Connect(b, s.inventory.AskVariant, s.inventory.VariantAsked, aside)
	topology.Connect(b, s.inventory.AnswerStyle, s.inventory.VariantAnswered, aside)
}

// connectScores leads to each place what counts for its scores.
func (s *stages) connectScores(b *topology.Builder) {
	topology.Connect(b, s.allocation.PlaceObserved, s.acceptance.Observed, aside)
	topology.Connect(b, s.receipt.PlaceObserved, s.acceptance.Observed, aside)
	topology.Connect(b, s.inventory.PlaceObserved, s.acceptance.Observed, aside)
}

// connectGates tells stock which places have gates.
func (s *stages) connectGates(b *topology.Builder, master *masterdata.Feature) {
	topology.Broadcast(b, master.Reference.Gates, s.inventory.Gates.Described)
}
