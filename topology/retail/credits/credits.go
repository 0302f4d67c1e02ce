// Package credits is the feature of the retail topology that credits each sale to the places, staff and media
// that had a part in it.
//
// It only attaches and connects stages, and holds no business logic. Start at [Feature.Attach].
package credits

import (
	"anabranch.dev/operators/credit"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/ordering"
)

// Stored names of the stages.
const (
	StageLedger  = "ledger"
	StageAccount = "account"
)

// Feature is the ledger of sales and the accounts.
type Feature struct {
	ledger  *credit.Ledger
	account *credit.Accounts
}

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// Attach implements [topology.Feature].
func (f *Feature) Attach(b *topology.Builder) {
	orders := topology.Include(b, &ordering.Feature{})
	people := topology.Include(b, &customers.Feature{})

	f.ledger = topology.Attach(b, StageLedger, &credit.Ledger{})
	f.account = topology.Attach(b, StageAccount, &credit.Accounts{})

	f.connectLedger(b, orders, people)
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
	topology.Connect(b, f.account.Post, f.account.Posted, aside)
}
