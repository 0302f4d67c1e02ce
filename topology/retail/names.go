package retail

import (
	"anabranch.dev/topology/retail/contacts"
	"anabranch.dev/topology/retail/coupons"
	"anabranch.dev/topology/retail/credits"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/masterdata"
	"anabranch.dev/topology/retail/ordering"
	"anabranch.dev/topology/retail/outline"
	"anabranch.dev/topology/retail/proposals"
	"anabranch.dev/topology/retail/stores"
	"anabranch.dev/topology/retail/tables"
	"anabranch.dev/topology/retail/tracing"
)

// Name is the name of the topology.
const Name = outline.Name

// Stored names of the stages.
const (
	StageReference = masterdata.StageReference
	StagePolicy    = masterdata.StagePolicy

	StageInventory    = ordering.StageInventory
	StageCapacity     = ordering.StageCapacity
	StageAllocation   = ordering.StageAllocation
	StageReceipt      = ordering.StageReceipt
	StageTotals       = ordering.StageTotals
	StageAcceptance   = ordering.StageAcceptance
	StageRequest      = ordering.StageRequest
	StageStatistics   = ordering.StageStatistics
	StageTrade        = ordering.StageTrade
	StageFulfilment   = ordering.StageFulfilment
	StageDestinations = ordering.StageDestinations

	StageVisit        = customers.StageVisit
	StageInteractions = customers.StageInteractions
	StageCase         = customers.StageCase
	StageIdentifier   = customers.StageIdentifier
	StageBlock        = customers.StageBlock
	StageCustomer     = customers.StageCustomer
	StageDirectory    = customers.StageDirectory
	StageAction       = customers.StageAction
	StageAlert        = customers.StageAlert
	StagePropensity   = customers.StagePropensity
	StageBestseller   = customers.StageBestseller
	StageOrders       = customers.StageOrders
	StageStages       = customers.StageStages
	StageCalibration  = customers.StageCalibration
	StageMembership   = customers.StageMembership
	StageWalker       = customers.StageWalker

	StageBrandDirectory = customers.StageBrandDirectory

	StageTag      = stores.StageTag
	StageFitting  = stores.StageFitting
	StageReader   = stores.StageReader
	StageBucket   = stores.StageBucket
	StageTagFact  = stores.StageTagFact
	StageCheckout = stores.StageCheckout
	StageGate     = stores.StageGate
	StageShelf    = stores.StageShelf
	StageCount    = stores.StageCount
	StageCensus   = stores.StageCensus

	StageProposal  = proposals.StageProposal
	StageCatchment = proposals.StageCatchment
	StageCampaign  = proposals.StageCampaign
	StageWorklist  = proposals.StageWorklist
	StageCategory  = proposals.StageCategory
	StageTrend     = proposals.StageTrend

	StageWallet = coupons.StageWallet
	StageBudget = coupons.StageBudget
	StageCoupon = coupons.StageCoupon

	StageEPCISEvent   = tracing.StageEPCISEvent
	StageEPCISObject  = tracing.StageEPCISObject
	StageEPCISBooking = tracing.StageEPCISBooking
	StageEPCISArchive = tracing.StageEPCISArchive
	StageEPCISIndex   = tracing.StageEPCISIndex

	StageContact     = contacts.StageContact
	StageDesk        = contacts.StageDesk
	StageServiceSums = contacts.StageServiceSums

	StageLedger       = credits.StageLedger
	StageAccount      = credits.StageAccount
	StagePath         = credits.StagePath
	StageCampaignSums = credits.StageCampaignSums

	StageTransactions = tables.StageTransactions
	StageOrderRows    = tables.StageOrderRows
)

// Topic aliases.
const (
	TopicSales        = outline.TopicSales
	TopicStock        = outline.TopicStock
	TopicInteractions = outline.TopicInteractions
	TopicClicks       = outline.TopicClicks
	TopicBeacons      = outline.TopicBeacons
	TopicRFID         = outline.TopicRFID
	TopicIdentities   = outline.TopicIdentities
	TopicReference    = outline.TopicReference
	TopicAllocations  = outline.TopicAllocations
	TopicStockLevels  = outline.TopicStockLevels
	TopicAlerts       = outline.TopicAlerts
	TopicCustomers    = outline.TopicCustomers
	TopicCredits      = outline.TopicCredits
	TopicService      = outline.TopicService
	TopicSegments     = outline.TopicSegments
	TopicAvailability = outline.TopicAvailability
	TopicMovements    = outline.TopicMovements
	TopicDeadLetters  = outline.TopicDeadLetters
)

// DefaultTopics gives each alias its topic name in Kafka.
func DefaultTopics() map[string]string { return outline.DefaultTopics() }
