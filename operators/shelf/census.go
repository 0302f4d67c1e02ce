package shelf

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Census asks every product's SKU to enter itself in its locations' indexes, once in a cluster's
// life. It lists no keys, so older stock of an SKU without a product follows when it next moves.
type Census struct {
	Requested operators.In[event.IndexRequested]  `name:"index.requested" call:"beginCensus"`
	Request   operators.Out[event.IndexRequested] `name:"index.requested"` // key SKU
	Products  operators.Broadcast[event.Product]  `name:"products"`

	first operators.Table[event.IndexRequested] `name:"first" rows:"1"`

	steps operators.Steps `name:"step" call:"askProducts" bound:"stepRows" pause:"stepPause"` // id: the next SKU
}

// censusKey is the only key of [Census].
const censusKey = "all"

func (o *Census) beginCensus(c operators.Context, e *event.IndexRequested) error {
	if o.first.Count(c) > 0 {
		return nil
	}
	o.first.Set(c, "", *e)
	return o.steps.Fire(c, "")
}

func (o *Census) askProducts(c operators.Context, from string) (operators.Progress, error) {
	next := operators.ScanBroadcastPage(c, o.Products, from, o.steps.Limit(c), func(sku string, _ *event.Product) {
		o.Request.Emit(c, sku, o.first.Stored(c, ""))
	})
	return operators.MoreFrom(next), nil
}
