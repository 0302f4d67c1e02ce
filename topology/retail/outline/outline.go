// Package outline is the retail topology without its features: its name, its topics and the order of its
// stages. It imports no operator, so any package can use it without linking one.
//
// Start at [New]. [BuildPart] gives a test some features; the plan with all of them is in package retail.
package outline

import "anabranch.dev/topology"

// Name is the name of the topology.
const Name = "retail"

// Topic aliases.
const (
	TopicSales            = "sales"
	TopicStock            = "stock"
	TopicInteractions     = "interactions"
	TopicClicks           = "clicks"
	TopicBeacons          = "beacons"
	TopicRFID             = "rfid"
	TopicIdentities       = "identities"
	TopicReference        = "reference"
	TopicAllocations      = "allocations"
	TopicStockLevels      = "stock-levels"
	TopicAlerts           = "alerts"
	TopicCustomers        = "customers"
	TopicCredits          = "credits"
	TopicService          = "service"
	TopicSegments         = "segments"
	TopicAvailability     = "stock-availability"
	TopicMovements        = "stock-movements"
	TopicFulfilmentOrders = "fulfilment-orders"
	TopicCustomerStates   = "customer-states"
	TopicDeadLetters      = "dead-letters" // the core's own
)

// DefaultTopics gives each alias its topic name in Kafka.
func DefaultTopics() map[string]string {
	names := map[string]string{}
	for _, alias := range []string{
		TopicSales, TopicStock, TopicInteractions, TopicClicks, TopicBeacons, TopicRFID, TopicIdentities, TopicReference,
		TopicAllocations, TopicStockLevels, TopicAlerts, TopicCustomers, TopicCredits, TopicService, TopicSegments, TopicAvailability, TopicMovements, TopicDeadLetters,
		TopicFulfilmentOrders, TopicCustomerStates,
	} {
		names[alias] = "retail." + alias
	}
	return names
}

// stageOrder is the order that releases have given their stages, which decides the order of some messages.
// It never changes: a release appends its new stages, in the order that its plan has them.
var stageOrder = []string{
	"reference", "policy", "inventory", "capacity", "allocation", "receipt", "totals", "acceptance", "request", "visit",
	"tag", "fitting", "trail", "case", "identifier", "block", "customer", "directory", "action", "alert", "propensity",
	"bestseller", "orders", "stages", "reader", "bucket", "tagfact", "checkout", "gate", "shelf", "count", "census",
	"proposal", "catchment", "campaign", "worklist", "category", "wallet", "budget", "coupon", "epcis_event",
	"epcis_object", "epcis_booking", "epcis_archive", "epcis_index", "contact", "desk", "ledger", "account", "statistics",
	"destinations", "membership", "walker",
	"place_numbers", "trade", "fulfilment", "calibration", "brand_directory", "reviews", "trend", "service_sums",
	"path", "campaign_sums", "transactions", "order_rows",
}

// New starts the retail topology, ready for [topology.Include].
func New() *topology.Builder {
	b := topology.New(Name)
	topology.FixStageOrder(b, stageOrder...)
	topology.InputTopic(b, TopicReference, true) // other events refer to it, so it is read first
	topology.OptionalOutput(b, TopicCredits)
	topology.OptionalOutput(b, TopicService)
	topology.OptionalOutput(b, TopicSegments)
	topology.OptionalOutput(b, TopicAvailability)
	topology.OptionalOutput(b, TopicMovements)
	topology.OptionalOutput(b, TopicFulfilmentOrders)
	topology.OptionalOutput(b, TopicCustomerStates)
	return b
}

// BuildPart builds some features, and those that they build on, for a test or an experiment. They are wired
// as shipped, but what they send to another feature is dropped, and what another would publish is empty.
func BuildPart(features ...topology.Feature) (*topology.Plan, error) {
	b := New()
	for _, f := range features {
		topology.Include(b, f)
	}
	topology.LeaveOpen(b)
	return b.Build()
}
