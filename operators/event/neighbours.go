package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Neighbours ("neighbours") supplies an SKU's basket statistics, including products frequently bought together.
type Neighbours struct {
	_ operators.Input `type:"neighbours"`

	SKU string `v:"sku" privacy:"shown" rules:"id,key"` // the product
	// Up to 50 SKUs that are bought with `sku`; see docs/reference/features/recommendations.md.
	Items      []Neighbour   `v:"items"`
	Popularity state.Decimal `v:"popularity"` // the share of recent baskets that contain the SKU; 0 to 1
	// The repurchase rate: the share of buyers' later baskets that contain the SKU again; 0 (unknown) to 1.
	Repeat     state.Decimal `v:"repeat"`
	UsualUnits int64         `v:"usual_units"` // the typical whole units per purchase, at most 1,000,000; default: 1
	Deleted    bool          `v:"deleted"`     // true deletes the record
}

// Neighbour is an SKU that is bought with another.
type Neighbour struct {
	SKU string `v:"sku" privacy:"kept" rules:"required,key"` // a product bought together with the event's `sku`
	// The share of baskets with the event's `sku` that also contain this item; above 0, at most 1.
	Share state.Decimal `v:"share" rules:"required"`
}

// MaxNeighbours bounds the neighbours of an SKU.
//
// Limit (reference): Neighbours (related products for recommendations) of an SKU.
// Beyond (refusal): The record is rejected with `reference_invalid`.
const MaxNeighbours = 50

// OfferedItem is an SKU that an offer has named.
type OfferedItem struct {
	SKU  string     `v:"sku"`
	Time state.Time `v:"time"` // of the last such offer
}
