// Package proposals is the feature of the retail topology that reviews each SKU's stock and demand, proposes
// transfers, prices and assortments, and ranks them in worklists. It also publishes campaigns.
//
// It only attaches and connects stages, and holds no business logic. Start at [Feature.Attach].
package proposals

import (
	"anabranch.dev/operators/proposal"
	"anabranch.dev/operators/worklist"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/masterdata"
	"anabranch.dev/topology/retail/ordering"
)

// Stored names of the stages.
const (
	StageProposal  = "proposal"
	StageCatchment = "catchment"
	StageCampaign  = "campaign"
	StageWorklist  = "worklist"
	StageCategory  = "category"
	StageTrend     = "trend"
)

// Feature is reviews, campaigns and worklists.
type Feature struct{}

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// Attach implements [topology.Feature].
func (*Feature) Attach(b *topology.Builder) {
	orders := topology.Include(b, &ordering.Feature{})
	people := topology.Include(b, &customers.Feature{})

	review := topology.Attach(b, StageProposal, &proposal.Operator{})
	catchment := topology.Attach(b, StageCatchment, &proposal.Catchment{})
	campaign := topology.Attach(b, StageCampaign, &proposal.Campaigns{})
	lists := topology.Attach(b, StageWorklist, &worklist.Operator{})
	category := topology.Attach(b, StageCategory, &proposal.Categories{})
	shop := topology.Attach(b, StageTrend, &proposal.Shop{})
	topology.Together(b, StageProposal) // a review asks the stock of its own SKU

	// Connect the periodic review of each SKU.
	topology.Connect(b, campaign.Review, review.Requested, aside)
	topology.Connect(b, orders.Inventory.RequestReview, review.Requested, aside)
	topology.Connect(b, review.AskPositions, orders.Inventory.PositionsAsked, aside)
	topology.Connect(b, orders.Inventory.Positions, review.Positions)
	topology.Connect(b, review.Alert, orders.Inventory.AlertRaised, aside)
	topology.Connect(b, review.Report, category.Reported, aside)
	topology.Connect(b, review.ReportOutcome, shop.Reported, aside)

	// Lead unmet demand and imported history to the forecast.
	topology.Connect(b, orders.Inventory.Demand, catchment.Observed, aside)
	topology.Connect(b, orders.Allocation.Demand, catchment.Observed, aside)
	topology.Connect(b, people.Interactions.Demand, catchment.Observed, aside)
	topology.Connect(b, catchment.Forward, catchment.Observed, aside)
	topology.Connect(b, catchment.Assigned, review.Demanded, aside)
	topology.Connect(b, review.Assortment, catchment.Reviewed, aside)

	topology.Connect(b, orders.Allocation.PastDemand, review.PastDemand, aside)
	topology.Connect(b, orders.Receipt.PastDemand, review.PastDemand, aside)

	// Lead proposals to the worklists, and the answers back.
	topology.Connect(b, review.Worklists.Report, lists.Changed, aside)
	topology.Connect(b, catchment.Worklists.Report, lists.Changed, aside)
	topology.Connect(b, lists.MarkSKU, review.Worklists.Marked, aside)
	topology.Connect(b, lists.MarkSearch, catchment.Worklists.Marked, aside)
	topology.Connect(b, people.Alert.AnswerProposal, lists.AlertAnswered, aside)

	masterdata.ConnectOff(b, campaign.Off)
	masterdata.ConnectOff(b, lists.Off)
}
