// Package tables is the feature of the retail topology that takes a database's changes by whole transactions, and joins
// orders that lie in two tables.
//
// It only attaches and connects stages, and holds no business logic. Start at [Feature.Attach].
package tables

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/capture"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/ordering"
)

// Stored names of the stages.
const (
	StageTransactions = operators.StageTransactions
	StageOrderRows    = "order_rows"
)

// Feature is transactions and the rows of orders.
type Feature struct{}

// Attach implements [topology.Feature].
func (*Feature) Attach(b *topology.Builder) {
	orders := topology.Include(b, &ordering.Feature{})
	sequencer := topology.Attach(b, StageTransactions, &capture.Sequencer{})
	assembler := topology.Attach(b, StageOrderRows, &capture.Assembler{})

	// In one group, no order can overtake the stock that was released before it.
	topology.Together(b, StageTransactions, StageOrderRows)

	aside := topology.Aside()
	topology.Connect(b, sequencer.Hold, sequencer.Held, aside)
	topology.Connect(b, sequencer.ForwardEnd, sequencer.Ended, aside)
	topology.Connect(b, sequencer.GiveUp, sequencer.GivenUp, aside)
	topology.Connect(b, assembler.Placed, orders.Allocation.Placed, aside)
	topology.Connect(b, assembler.Cancelled, orders.Allocation.Cancelled, aside)
}
