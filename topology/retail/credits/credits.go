// Package credits is the feature of the retail topology that credits each sale to the places, staff and media
// that had a part in it.
//
// It only attaches and connects stages, and holds no business logic. Start at [Feature.Attach].
package credits

import (
	"anabranch.dev/operators/campaign"
	"anabranch.dev/operators/credit"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/ordering"
)

// Stored names of the stages.
const (
	StageLedger       = "ledger"
	StageAccount      = "account"
	StagePath         = "path"
	StageCampaignSums = "campaign_sums"
)

// Feature is the ledger of sales, the accounts, and what campaigns cost and earn.
type Feature struct{}

type stages struct {
	ledger  *credit.Ledger
	account *credit.Accounts
	path    *campaign.Paths
	sums    *campaign.Sums
}

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// Attach implements [topology.Feature].
func (*Feature) Attach(b *topology.Builder) {
	orders := topology.Include(b, &ordering.Feature{})
	people := topology.Include(b, &customers.Feature{})

	s := new(stages)
	s.ledger = topology.Attach(b, StageLedger, &credit.Ledger{})
	s.account = topology.Attach(b, StageAccount, &credit.Accounts{})
	s.path = topology.Attach(b, StagePath, &campaign.Paths{})
	s.sums = topology.Attach(b, StageCampaignSums, &campaign.Sums{})

	s.connectLedger(b, orders, people)
	s.connectCampaigns(b, people)
}

// connectCampaigns leads touches to their paths, paths to the ledger, and all that is counted to its campaign.
func (s *stages) connectCampaigns(b *topology.Builder, people *customers.Feature) {
	topology.Connect(b, people.Interactions.CampaignsTouch, s.path.Touched, aside)
	topology.Connect(b, people.Interactions.CampaignsCount, s.sums.Counted, aside)
	topology.Connect(b, s.path.Request, people.Identifier.Requested, aside)
	topology.Connect(b, people.Identifier.PassEarlier, s.path.Changed, aside)
	topology.Connect(b, s.path.Count, s.sums.Counted, aside)
	topology.Connect(b, s.ledger.Campaigns.Walk, s.path.Walked, aside)
	topology.Connect(b, s.path.Walk, s.path.Walked, aside)
	topology.Connect(b, s.path.Answer, s.ledger.Walked, aside)
	topology.Connect(b, s.ledger.Campaigns.Count, s.sums.Counted, aside)
}

// connectLedger connects the ledger with sales, with their buyers' journeys and with accounts.
func (s *stages) connectLedger(b *topology.Builder, orders *ordering.Feature, people *customers.Feature) {
	for _, from := range people.Requests {
		topology.Connect(b, from.Sale, s.ledger.Answered, aside)
	}
	topology.Connect(b, orders.Allocation.Stated, s.ledger.Stated, aside)
	topology.Connect(b, orders.Receipt.Stated, s.ledger.Stated, aside)
	topology.Connect(b, orders.Receipt.Reversed, s.ledger.Refunded, aside)
	topology.Connect(b, s.ledger.Request, people.Identifier.Requested, aside)
	topology.Connect(b, people.Customer.CreditAttribute, s.ledger.Answered, aside)
	topology.Connect(b, people.Customer.CreditAward, s.account.Awarded, aside)
	topology.Connect(b, people.Customer.CreditOpen, s.account.Opened, aside)
	topology.Connect(b, s.ledger.Post, s.account.Posted, aside)
	topology.Connect(b, s.ledger.Guide, s.account.Guided, aside)
	topology.Connect(b, s.account.Post, s.account.Posted, aside)
}
