// Package retail is the shipped topology: which operators run, and what flows between them. It holds
// no business logic. The topics that a stage reads and writes are named by the tags of its ports.
//
// The plan is put together from features, each a package in this folder that attaches its own stages.
// A connection between two features is made by the one that builds on the other. Importing this package
// links every operator, so the tests of an operator include only the features that they need.
//
// Start at [Plan]. The names of stages are stored and never change; see released.go.
package retail

import (
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/contacts"
	"anabranch.dev/topology/retail/coupons"
	"anabranch.dev/topology/retail/credits"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/masterdata"
	"anabranch.dev/topology/retail/ordering"
	"anabranch.dev/topology/retail/outline"
	"anabranch.dev/topology/retail/proposals"
	"anabranch.dev/topology/retail/stores"
	"anabranch.dev/topology/retail/tables"
	"anabranch.dev/topology/retail/tracing"
)

//go:generate go test -run TestPlanPicture -update

// Plan builds the topology. Each feature builds only on features that are listed above it.
func Plan() (*topology.Plan, error) {
	b := outline.New()
	topology.Released(b, releasedNames...)
	topology.Include(b, &masterdata.Feature{}) // reference data and policies
	topology.Include(b, &ordering.Feature{})   // stock, orders and sales
	topology.Include(b, &customers.Feature{})  // activity, identities, customers and actions
	topology.Include(b, &stores.Feature{})     // RFID: tags, shelves, counts and gates
	topology.Include(b, &proposals.Feature{})  // reviews of stock, campaigns and worklists
	topology.Include(b, &coupons.Feature{})    // wallets, budgets and coupons
	topology.Include(b, &tracing.Feature{})    // EPCIS
	topology.Include(b, &contacts.Feature{})   // routing of service contacts
	topology.Include(b, &credits.Feature{})    // credit for sales
	topology.Include(b, &tables.Feature{})     // a database's transactions, and orders in two tables
	return b.Build()
}
