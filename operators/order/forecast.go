package order

import (
	"anabranch.dev/internal/lib/prefetch"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// forecastLines bounds the SKUs that are named for one order. The rows of more would leave the cache before their turn.
const forecastLines = 4

// ForecastKeys names the SKUs and the buyer of a new order, whose rows the engine loads into the processor's cache.
// The order is not validated yet, and none may cause a panic.
func (o *Allocation) ForecastKeys(e state.Visitable, name func(out *operators.OutPort, key string)) {
	placed, ok := e.(*event.OrderPlaced)
	if !ok {
		return
	}
	prefetch.Value(placed.Destination)
	for i := range min(len(placed.Lines), forecastLines) {
		name(o.AskStock.OutPort, placed.Lines[i].SKU)
	}
	if len(placed.Customer) > 0 {
		name(o.Activity.OutPort, identity.AnchorKey(placed.Customer))
	}
}
