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
	const unknown = "; the decision did not record this location's stock or capacity"
	if p.Why != "" {
		return p.Why
	}
	if len(allocated) == 0 {
		return "the location was eligible, so it had no available stock or no parcel capacity left" + unknown
	}
	if drawback := p.DescribeDrawback(); drawback != "" {
		return "it ranks last for " + drawback + unknown
	}
	if cost := p.PriceAlone(allocated); cost > chosen {
		return fmt.Sprintf("alone it would cost at least %s, which is %s more than the chosen plan", cost, cost-chosen)
	}
	return "cost does not rule the location out, so it was short of stock, ranked last, or was too busy" + unknown
}
