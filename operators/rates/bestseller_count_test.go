package rates

import (
	"math"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func TestFullCountDoesNotWrap(t *testing.T) {
	counts := BestsellerCounts{Items: []event.Seller{{SKU: "best", Units: math.MaxInt64 - 1}}, Sales: []event.Seller{{SKU: "best", Units: state.One}}}
	counts.foldSales(nil) // which reads at the newest level
	if got := counts.Items[0].Units; got != math.MaxInt64-1 {
		t.Errorf("the count is %s; want it unchanged", got)
	}
}
