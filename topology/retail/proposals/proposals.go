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

type stages struct {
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
func (*Feature) Attach(b *topology.Builder) {
	orders := topology.Include(b, &ordering.Feature{})
	people := topology.Include(b, &customers.Feature{})

	s := new(stages)
	s.proposal = topology.Attach(b, StageProposal, &proposal.Operator{})
	s.catchment = topology.Attach(b, StageCatchment, &proposal.Catchment{})
	s.campaign = topology.Attach(b, StageCampaign, &proposal.Campaigns{})
	s.worklist = topology.Attach(b, StageWorklist, &worklist.Operator{})
	s.category = topology.Attach(b, StageCategory, &proposal.Categories{})
	s.shop = topology.Attach(b, StageTrend, &proposal.Shop{})
	topology.Together(b, StageProposal) // a review asks the stock of its own SKU

	s.connectReviews(b, orders)
	s.connectDemand(b, orders, people)
	s.connectWorklists(b, people)
	masterdata.ConnectOff(b, s.campaign.Off)
	masterdata.ConnectOff(b, s.worklist.Off)
}

// connectReviews connects the periodic review of each SKU.
func (s *stages) connectReviews(b *topology.Builder, orders *ordering.Feature) {
	topology.Connect(b, s.campaign.Review, s.proposal.Requested, aside)
	topology.Connect(b, orders.Inventory.RequestReview, s.proposal.Requested, aside)
	topology.Connect(b, s.proposal.AskPositions, orders.Inventory.PositionsAsked, aside)
	topology.Connect(b, orders.Inventory.Positions, s.proposal.Positions)
	topology.Connect(b, s.proposal.Alert, orders.Inventory.AlertRaised, aside)
	topology.Connect(b, s.proposal.Report, s.category.Reported, aside)
	topology.Connect(b, s.proposal.ReportOutcome, s.shop.Reported, aside)
}

// connectDemand leads unmet demand and imported history to the forecast.
func (s *stages) connectDemand(b *topology.Builder, orders *ordering.Feature, people *customers.Feature) {
	topology.Connect(b, orders.Inventory.Demand, s.catchment.Observed, aside)
	topology.Connect(b, orders.Allocation.Demand, s.catchment.Observed, aside)
	topology.Connect(b, people.Interactions.Demand, s.catchment.Observed, aside)
	topology.Connect(b, s.catchment.Forward, s.catchment.Observed, aside)
	topology.Connect(b, s.catchment.Assigned, s.proposal.Demanded, aside)
	topology.Connect(b, s.proposal.Assortment, s.catchment.Reviewed, aside)

	topology.Connect(b, orders.Allocation.PastDemand, s.proposal.PastDemand, aside)
	topology.Connect(b, orders.Receipt.PastDemand, s.proposal.PastDemand, aside)
}

// connectWorklists leads proposals to the worklists, and the answers back.
func (s *stages) connectWorklists(b *topology.Builder, people *customers.Feature) {
	topology.Connect(b, s.proposal.Worklists.Report, s.worklist.Changed, aside)
	topology.Connect(b, s.catchment.Worklists.Report, s.worklist.Changed, aside)
	topology.Connect(b, s.worklist.MarkSKU, s.proposal.Worklists.Marked, aside)
	topology.Connect(b, s.worklist.MarkSearch, s.catchment.Worklists.Marked, aside)
	topology.Connect(b, people.Alert.AnswerProposal, s.worklist.AlertAnswered, aside)
}
