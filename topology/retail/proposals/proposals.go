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
type Feature struct {
	proposal  *proposal.Operator
	catchment *proposal.Catchment
	campaign  *proposal.Campaigns
	worklist  *worklist.Operator
	category  *proposal.Categories
	shop      *proposal.Shop
}

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// Attach implements [topology.Feature].
func (f *Feature) Attach(b *topology.Builder) {
	orders := topology.Include(b, &ordering.Feature{})
	people := topology.Include(b, &customers.Feature{})

	f.proposal = topology.Attach(b, StageProposal, &proposal.Operator{})
	f.catchment = topology.Attach(b, StageCatchment, &proposal.Catchment{})
	f.campaign = topology.Attach(b, StageCampaign, &proposal.Campaigns{})
	f.worklist = topology.Attach(b, StageWorklist, &worklist.Operator{})
	f.category = topology.Attach(b, StageCategory, &proposal.Categories{})
	f.shop = topology.Attach(b, StageTrend, &proposal.Shop{})
	topology.Together(b, StageProposal) // a review asks the stock of its own SKU

	f.connectReviews(b, orders)
	f.connectDemand(b, orders, people)
	f.connectWorklists(b, people)
	masterdata.ConnectOff(b, f.campaign.Off)
	masterdata.ConnectOff(b, f.worklist.Off)
}

// connectReviews connects the periodic review of each SKU.
func (f *Feature) connectReviews(b *topology.Builder, orders *ordering.Feature) {
	topology.Connect(b, f.campaign.Review, f.proposal.Requested, aside)
	topology.Connect(b, orders.Inventory.RequestReview, f.proposal.Requested, aside)
	topology.Connect(b, f.proposal.AskPositions, orders.Inventory.PositionsAsked, aside)
	topology.Connect(b, orders.Inventory.Positions, f.proposal.Positions)
	topology.Connect(b, f.proposal.Alert, orders.Inventory.AlertRaised, aside)
	topology.Connect(b, f.proposal.Report, f.category.Reported, aside)
	topology.Connect(b, f.proposal.ReportOutcome, f.shop.Reported, aside)
}

// connectDemand leads unmet demand and imported history to the forecast.
func (f *Feature) connectDemand(b *topology.Builder, orders *ordering.Feature, people *customers.Feature) {
	topology.Connect(b, orders.Inventory.Demand, f.catchment.Observed, aside)
	topology.Connect(b, orders.Allocation.Demand, f.catchment.Observed, aside)
	topology.Connect(b, people.Interactions.Demand, f.catchment.Observed, aside)
	topology.Connect(b, f.catchment.Forward, f.catchment.Observed, aside)
	topology.Connect(b, f.catchment.Assigned, f.proposal.Demanded, aside)
	topology.Connect(b, f.proposal.Assortment, f.catchment.Reviewed, aside)

	topology.Connect(b, orders.Allocation.PastDemand, f.proposal.PastDemand, aside)
	topology.Connect(b, orders.Receipt.PastDemand, f.proposal.PastDemand, aside)
}

// connectWorklists leads proposals to the worklists, and the answers back.
func (f *Feature) connectWorklists(b *topology.Builder, people *customers.Feature) {
	topology.Connect(b, f.proposal.Worklists.Report, f.worklist.Changed, aside)
	topology.Connect(b, f.catchment.Worklists.Report, f.worklist.Changed, aside)
	topology.Connect(b, f.worklist.MarkSKU, f.proposal.Worklists.Marked, aside)
	topology.Connect(b, f.worklist.MarkSearch, f.catchment.Worklists.Marked, aside)
	topology.Connect(b, people.Alert.AnswerProposal, f.worklist.AlertAnswered, aside)
}
