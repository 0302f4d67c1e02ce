package order_test

import (
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/topology"
)

// network is an [operatortest.Network] that knows orders.
type network struct{ *operatortest.Network }

const start = state.Time(1_780_308_000_000_000)

func newNetwork(plan *topology.Plan, seed uint64) *network {
	return &network{operatortest.NewNetwork(plan, seed)}
}

// sizeOf is the stored size of a row.
func sizeOf(v state.Visitable) int { return codec.New().Size(1, v) }
