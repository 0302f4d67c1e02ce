// Package retail is the shipped topology: which operators run, and what flows between them. It holds
// no business logic. The topics that a stage reads and writes are named by the tags of its ports.
//
// Start at [Plan]. connections.go connects the stages; their names are stored and never change, see released.go.
package retail

import (
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/activity"
	"anabranch.dev/operators/bidprice"
	"anabranch.dev/operators/coupon"
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/gate"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/proposal"
	"anabranch.dev/operators/rates"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/operators/service"
	"anabranch.dev/operators/shelf"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/operators/trace"
	"anabranch.dev/operators/worklist"
	"anabranch.dev/topology"
)

//go:generate go test -run TestPlanPicture -update

// Name is the name of the topology.
const Name = "retail"

// Stored names of the stages.
const (
	StageReference    = "reference"
	StagePolicy       = "policy"
	StageInventory    = "inventory"
	StageCapacity     = "capacity"
	StageAllocation   = "allocation"
	StageReceipt      = "receipt"
	StageTotals       = "totals"
	StageAcceptance   = "acceptance"
	StageDestinations = "destinations"
	StageRequest      = "request"
	StageVisit        = "visit"
	StageTag          = "tag"
	StageFitting      = "fitting"
	StageInteractions = "trail"
	StageCase         = "case"
	StageIdentifier   = "identifier"
	StageBlock        = "block"
	StageCustomer     = "customer"
	StageDirectory    = "directory"
	StageAction       = "action"
	StageAlert        = "alert"
	StagePropensity   = "propensity"
	StageBestseller   = "bestseller"
	StageOrders       = "orders"
	StageStages       = "stages"
	StageStatistics   = "statistics"
	StageReader       = "reader"
	StageBucket       = "bucket"
	StageTagFact      = "tagfact"
	StageCheckout     = "checkout"
	StageGate         = "gate"
	StageShelf        = "shelf"
	StageCount        = "count"
	StageCensus       = "census"
	StageProposal     = "proposal"
	StageCatchment    = "catchment"
	StageCampaign     = "campaign"
	StageWorklist     = "worklist"
	StageCategory     = "category"
	StageWallet       = "wallet"
	StageContact      = "contact"
	StageDesk         = "desk"
	StageBudget       = "budget"
	StageCoupon       = "coupon"
	StageLedger       = "ledger"
	StageAccount      = "account"
	StageMembership   = "membership"
	StageWalker       = "walker"
	StageEPCISEvent   = "epcis_event"
	StageEPCISObject  = "epcis_object"
	StageEPCISBooking = "epcis_booking"
	StageEPCISArchive = "epcis_archive"
	StageEPCISIndex   = "epcis_index"
)

// Topic aliases.
const (
	TopicSales        = "sales"
	TopicStock        = "stock"
	TopicInteractions = "interactions"
	TopicClicks       = "clicks"
	TopicBeacons      = "beacons"
	TopicRFID         = "rfid"
	TopicIdentities   = "identities"
	TopicReference    = "reference"
	TopicAllocations  = "allocations"
	TopicStockLevels  = "stock-levels"
	TopicAlerts       = "alerts"
	TopicCustomers    = "customers"
	TopicCredits      = "credits"
	TopicService      = "service"
	TopicSegments     = "segments"
	TopicDeadLetters  = "dead-letters" // the core's own
)

// DefaultTopics gives each alias its topic name in Kafka.
func DefaultTopics() map[string]string {
	names := map[string]string{}
	for _, alias := range []string{
		TopicSales, TopicStock, TopicInteractions, TopicClicks, TopicBeacons, TopicRFID, TopicIdentities, TopicReference,
		TopicAllocations, TopicStockLevels, TopicAlerts, TopicCustomers, TopicCredits, TopicService, TopicSegments, TopicDeadLetters,
	} {
		names[alias] = "retail." + alias
	}
	return names
}

// graph holds the stages that are connected with others.
type graph struct {
	b            *topology.Builder
	reference    *reference.Operator
	policy       *policy.Operator
	inventory    *inventory.Operator
	capacity     *hold.Capacity
	allocation   *order.Allocation
	receipt      *order.Sales
	totals       *order.Totals
	acceptance   *rates.Acceptance
	destinations *bidprice.Destinations
	visit        *activity.Visits
	tag          *rfid.Tag
	fitting      *rfid.Fitting
	interactions *activity.Interactions
	cases        *activity.Cases
	identifier   *identity.Operator
	block        *identity.MatchBlock
	customer     *customer.Operator
	directory    *customer.Directory
	action       *action.Operator
	alert        *action.AlertRouter
	propensity   *rates.Propensity
	bestseller   *rates.Bestsellers
	orders       *customer.OrderCounts
	stages       *customer.StageCounts
	statistics   *statistics.Operator
	reader       *rfid.Reader
	bucket       *rfid.Bucket
	tagFact      *rfid.Facts
	checkout     *gate.Checkout
	gate         *gate.Operator
	shelves      *shelf.Operator
	count        *shelf.Session
	census       *shelf.Census
	proposal     *proposal.Operator
	catchment    *proposal.Catchment
	campaign     *proposal.Campaigns
	worklist     *worklist.Operator
	category     *proposal.Categories
	wallet       *coupon.Wallet
	contact      *service.Contacts
	desk         *service.Desk
	budget       *coupon.Budget
	coupon       *coupon.Coupon
	ledger       *credit.Ledger
	account      *credit.Accounts
	membership   *customer.Memberships
	walker       *customer.Walker
	epcis        *trace.Event
	object       *trace.Object
	booking      *trace.Booking
	archive      *trace.Archive
	index        *trace.Index
}

// Plan builds the topology.
func Plan() (*topology.Plan, error) {
	b := topology.New(Name)
	topology.Released(b, releasedNames...)
	topology.InputTopic(b, TopicReference, true) // other events refer to it, so it is read first
	topology.OptionalOutput(b, TopicCredits)
	topology.OptionalOutput(b, TopicService)
	topology.OptionalOutput(b, TopicSegments)
	g := &graph{b: b}
	g.reference = topology.Attach(b, StageReference, &reference.Operator{})
	g.policy = topology.Attach(b, StagePolicy, &policy.Operator{})
	g.inventory = topology.Attach(b, StageInventory, &inventory.Operator{})
	g.capacity = topology.Attach(b, StageCapacity, &hold.Capacity{})
	g.allocation = topology.Attach(b, StageAllocation, &order.Allocation{})
	g.receipt = topology.Attach(b, StageReceipt, &order.Sales{})
	g.totals = topology.Attach(b, StageTotals, &order.Totals{})
	g.acceptance = topology.Attach(b, StageAcceptance, &rates.Acceptance{})
	topology.Attach(b, StageRequest, &order.Requests{})
	g.visit = topology.Attach(b, StageVisit, &activity.Visits{})
	g.tag = topology.Attach(b, StageTag, &rfid.Tag{})
	g.fitting = topology.Attach(b, StageFitting, &rfid.Fitting{})
	g.interactions = topology.Attach(b, StageInteractions, &activity.Interactions{})
	g.cases = topology.Attach(b, StageCase, &activity.Cases{})
	g.identifier = topology.Attach(b, StageIdentifier, &identity.Operator{})
	g.block = topology.Attach(b, StageBlock, &identity.MatchBlock{})
	g.customer = topology.Attach(b, StageCustomer, &customer.Operator{})
	g.directory = topology.Attach(b, StageDirectory, &customer.Directory{})
	g.action = topology.Attach(b, StageAction, &action.Operator{UnpackRanker: customer.UnpackRanker})
	g.alert = topology.Attach(b, StageAlert, &action.AlertRouter{})
	g.propensity = topology.Attach(b, StagePropensity, &rates.Propensity{})
	g.bestseller = topology.Attach(b, StageBestseller, &rates.Bestsellers{})
	g.orders = topology.Attach(b, StageOrders, &customer.OrderCounts{})
	g.stages = topology.Attach(b, StageStages, &customer.StageCounts{})
	g.reader = topology.Attach(b, StageReader, &rfid.Reader{})
	g.bucket = topology.Attach(b, StageBucket, &rfid.Bucket{})
	g.tagFact = topology.Attach(b, StageTagFact, &rfid.Facts{})
	g.checkout = topology.Attach(b, StageCheckout, &gate.Checkout{})
	g.gate = topology.Attach(b, StageGate, &gate.Operator{})
	g.shelves = topology.Attach(b, StageShelf, &shelf.Operator{})
	g.count = topology.Attach(b, StageCount, &shelf.Session{})
	g.census = topology.Attach(b, StageCensus, &shelf.Census{})
	g.proposal = topology.Attach(b, StageProposal, &proposal.Operator{})
	g.catchment = topology.Attach(b, StageCatchment, &proposal.Catchment{})
	g.campaign = topology.Attach(b, StageCampaign, &proposal.Campaigns{})
	g.worklist = topology.Attach(b, StageWorklist, &worklist.Operator{})
	g.category = topology.Attach(b, StageCategory, &proposal.Categories{})
	g.wallet = topology.Attach(b, StageWallet, &coupon.Wallet{})
	g.budget = topology.Attach(b, StageBudget, &coupon.Budget{})
	g.coupon = topology.Attach(b, StageCoupon, &coupon.Coupon{})
	g.epcis = topology.Attach(b, StageEPCISEvent, &trace.Event{})
	g.object = topology.Attach(b, StageEPCISObject, &trace.Object{})
	g.booking = topology.Attach(b, StageEPCISBooking, &trace.Booking{})
	g.archive = topology.Attach(b, StageEPCISArchive, &trace.Archive{})
	g.index = topology.Attach(b, StageEPCISIndex, &trace.Index{})
	g.contact = topology.Attach(b, StageContact, &service.Contacts{})
	g.desk = topology.Attach(b, StageDesk, &service.Desk{})
	g.ledger = topology.Attach(b, StageLedger, &credit.Ledger{})
	g.account = topology.Attach(b, StageAccount, &credit.Accounts{})
	g.statistics = topology.Attach(b, StageStatistics, &statistics.Operator{})
	g.destinations = topology.Attach(b, StageDestinations, &bidprice.Destinations{})
	g.membership = topology.Attach(b, StageMembership, &customer.Memberships{})
	g.walker = topology.Attach(b, StageWalker, &customer.Walker{HomeStage: StageCustomer})
	g.connectStages()
	// An order asks stock and capacity, and a return its receipt. Reviews ask the stock of their own SKU.
	topology.Together(b, StageAllocation, StageInventory, StageCapacity, StageBudget, StageReceipt, StageProposal)
	// These have few keys and hear of orders all the time, which would cost more across groups than it does here.
	topology.Together(b, StageTotals, StageAcceptance, StageDestinations)
	topology.TogetherTopics(b, TopicSales, TopicStock)
	return b.Build()
}
