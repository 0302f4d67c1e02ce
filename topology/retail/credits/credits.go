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
type Feature struct {
	ledger  *credit.Ledger
	account *credit.Accounts
	path    *campaign.Paths
	sums    *campaign.Sums
}

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// Attach implements [topology.Feature].
func (f *Feature) Attach(b *topology.Builder) {
	orders := topology.Include(b, &ordering.Feature{})
	people := topology.Include(b, &customers.Feature{})

	f.ledger = topology.Attach(b, StageLedger, &credit.Ledger{})
	f.account = topology.Attach(b, StageAccount, &credit.Accounts{})
	f.path = topology.Attach(b, StagePath, &campaign.Paths{})
	f.sums = topology.Attach(b, StageCampaignSums, &campaign.Sums{})

	f.connectLedger(b, orders, people)
	f.connectCampaigns(b, people)
}

// connectCampaigns leads touches to their paths, paths to the ledger, and all that is counted to its campaign.
func (f *Feature) connectCampaigns(b *topology.Builder, people *customers.Feature) {
	topology.Connect(b, people.Interactions.Campaigns.Touch, f.path.Touched, aside)
	topology.Connect(b, people.Interactions.Campaigns.Count, f.sums.Counted, aside)
	topology.Connect(b, f.path.Request, people.Identifier.Requested, aside)
	topology.Connect(b, people.Identifier.PassEarlier, f.path.Changed, aside)
	topology.Connect(b, f.path.Count, f.sums.Counted, aside)
	topology.Connect(b, f.ledger.Campaigns.Walk, f.path.Walked, aside)
	topology.Connect(b, f.path.Walk, f.path.Walked, aside)
	topology.Connect(b, f.path.Answer, f.ledger.Walked, aside)
	topology.Connect(b, f.ledger.Campaigns.Count, f.sums.Counted, aside)
}

// connectLedger connects the ledger with sales, with their buyers' journeys and with accounts.
func (f *Feature) connectLedger(b *topology.Builder, orders *ordering.Feature, people *customers.Feature) {
	for _, from := range people.ListRequests() {
		topology.Connect(b, from.Sale, f.ledger.Answered, aside)
	}
	topology.Connect(b, orders.Allocation.Stated, f.ledger.Stated, aside)
	topology.Connect(b, orders.Receipt.Stated, f.ledger.Stated, aside)
	topology.Connect(b, orders.Receipt.Reversed, f.ledger.Refunded, aside)
	topology.Connect(b, f.ledger.Request, people.Identifier.Requested, aside)
	topology.Connect(b, people.Customer.Credit.Attribute, f.ledger.Answered, aside)
	topology.Connect(b, people.Customer.Credit.Award, f.account.Awarded, aside)
	topology.Connect(b, people.Customer.Credit.Open, f.account.Opened, aside)
	topology.Connect(b, f.ledger.Post, f.account.Posted, aside)
	topology.Connect(b, f.ledger.Guide, f.account.Guided, aside)
	topology.Connect(b, f.account.Post, f.account.Posted, aside)
}
