package explanation

import (
	"fmt"

	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/state"
)

// WhyNot says why a decision did not choose a location.
type WhyNot struct {
	Location string `v:"location"`
	Because  string `v:"because"`
	// IsStored says that the decision has kept the reason. Otherwise it is worked out now, under the decision's policy, but
	// from today's reference data and state of the order, and without the location's stock and parcels.
	IsStored bool `v:"stored"`
}

// DescribeLoss says why a place that is not listed has lost to a plan of some cost.
func DescribeLoss(p *sourcing.Place, chosen state.Decimal, allocated []sourcing.Units) string {
	const unknown = "; the stock and parcels of a place that is not listed are not stored"
	if p.Why != "" {
		return p.Why
	}
	if len(allocated) == 0 {
		return "nothing excludes it, so it had nothing to promise or no parcel left" + unknown
	}
	if drawback := p.DescribeDrawback(); drawback != "" {
		return "it ranks last for " + drawback + unknown
	}
	if cost := p.PriceAlone(allocated); cost > chosen {
		return fmt.Sprintf("alone it would cost at least %s, which is dearer by %s", cost, cost-chosen)
	}
	return "its own costs don't rule it out, so it lacked some of the goods, ranked last, or was too busy" + unknown
}
