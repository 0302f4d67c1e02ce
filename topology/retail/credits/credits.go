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

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// Attach implements [topology.Feature].
func (*Feature) Attach(b *topology.Builder) {
	orders := topology.Include(b, &ordering.Feature{})
	people := topology.Include(b, &customers.Feature{})

	ledger := topology.Attach(b, StageLedger, &credit.Ledger{})
	account := topology.Attach(b, StageAccount, &credit.Accounts{})
	path := topology.Attach(b, StagePath, &campaign.Paths{})
	sums := topology.Attach(b, StageCampaignSums, &campaign.Sums{})

	// Connect the ledger with sales, with their buyers' journeys and with accounts.
	for _, from := range people.Requests {
		topology.Connect(b, from.Sale, ledger.Answered, aside)
	}
	topology.Connect(b, orders.Allocation.Stated, ledger.Stated, aside)
	topology.Connect(b, orders.Receipt.Stated, ledger.Stated, aside)
	topology.Connect(b, orders.Receipt.Reversed, ledger.Refunded, aside)
	topology.Connect(b, ledger.Request, people.Identifier.Requested, aside)
	topology.Connect(b, people.Customer.Credit.Attribute, ledger.Answered, aside)
	topology.Connect(b, people.Customer.Credit.Award, account.Awarded, aside)
	topology.Connect(b, people.Customer.Credit.Open, account.Opened, aside)
	topology.Connect(b, ledger.Post, account.Posted, aside)
	topology.Connect(b, ledger.Guide, account.Guided, aside)
	topology.Connect(b, account.Post, account.Posted, aside)

	// Lead touches to their paths, paths to the ledger, and all that is counted to its campaign.
	topology.Connect(b, people.Interactions.Campaigns.Touch, path.Touched, aside)
	topology.Connect(b, people.Interactions.Campaigns.Count, sums.Counted, aside)
	topology.Connect(b, path.Request, people.Identifier.Requested, aside)
	topology.Connect(b, people.Identifier.PassEarlier, path.Changed, aside)
	topology.Connect(b, path.Count, sums.Counted, aside)
	topology.Connect(b, ledger.Campaigns.Walk, path.Walked, aside)
	topology.Connect(b, path.Walk, path.Walked, aside)
	topology.Connect(b, path.Answer, ledger.Walked, aside)
	topology.Connect(b, ledger.Campaigns.Count, sums.Counted, aside)
}
