package retail

import (
	"anabranch.dev/topology/retail/outline"
)

// Name is the name of the topology.
const Name = outline.Name

// Topic aliases.
const (
	TopicSales            = outline.TopicSales
	TopicStock            = outline.TopicStock
	TopicInteractions     = outline.TopicInteractions
	TopicClicks           = outline.TopicClicks
	TopicBeacons          = outline.TopicBeacons
	TopicRFID             = outline.TopicRFID
	TopicIdentities       = outline.TopicIdentities
	TopicReference        = outline.TopicReference
	TopicAllocations      = outline.TopicAllocations
	TopicStockLevels      = outline.TopicStockLevels
	TopicAlerts           = outline.TopicAlerts
	TopicCustomers        = outline.TopicCustomers
	TopicCredits          = outline.TopicCredits
	TopicService          = outline.TopicService
	TopicSegments         = outline.TopicSegments
	TopicAvailability     = outline.TopicAvailability
	TopicFulfilmentOrders = outline.TopicFulfilmentOrders
	TopicCustomerStates   = outline.TopicCustomerStates
	TopicMovements        = outline.TopicMovements
	TopicDeadLetters      = outline.TopicDeadLetters
)

// DefaultTopics gives each alias its topic name in Kafka.
func DefaultTopics() map[string]string { return outline.DefaultTopics() }
