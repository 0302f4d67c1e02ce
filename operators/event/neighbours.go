package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Neighbours ("neighbours") says how an SKU sells, and what is bought with it.
type Neighbours struct {
	_ operators.Input `type:"neighbours"`

	SKU        string        `v:"sku" privacy:"shown" rules:"id,key"` // the product
	Items      []Neighbour   `v:"items"`                              // at most 50 other SKUs; see docs/reference/features/recommendations.md
	Popularity state.Decimal `v:"popularity"`                         // 0 to 1: the share of recent baskets that hold the SKU
	Repeat     state.Decimal `v:"repeat"`                             // 0 to 1: the share of its buyers' later baskets that hold it again; 0 means unknown
	UsualUnits int64         `v:"usual_units"`                        // whole units in a typical basket that holds it, at most 1,000,000; default: 1
	Deleted    bool          `v:"deleted"`                            // true deletes the reference record
}

// Neighbour is an SKU that is bought with another.
type Neighbour struct {
	SKU   string        `v:"sku" privacy:"kept" rules:"required,key"` // a product that is bought with it
	Share state.Decimal `v:"share" rules:"required"`                  // above 0, at most 1: the share of the other SKU's baskets that hold this one too
}

// MaxNeighbours bounds the neighbours of an SKU.
//
// Limit (reference): Neighbours of an SKU.
// Beyond (refusal): The record is refused with `reference_invalid`.
const MaxNeighbours = 50

// OfferedItem is an SKU that an offer has named.
type OfferedItem struct {
	SKU  string     `v:"sku"`
	Time state.Time `v:"time"` // of the last such offer
}
