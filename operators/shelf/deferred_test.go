package shelf_test

import (
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/stores"
)

func TestLateProductOfASessionBeforeTheUpgrade(t *testing.T) {
	s := &countedStore{store: newStore(t, 2)}
	rig, err := operatortest.NewRigAt(7, 2, storytest.BuildPlan(t, &stores.Feature{}), s.Now())
	checkError(t, err)
	s.Rig = rig
	s.sendEvent("stock.counted", &event.StockCounted{SKU: nameItem(0), Location: "M", Quantity: 8})
	s.sendCount([][]event.EpochRead{makeReads(0, 1, 2)})
	checkError(t, s.Raise(feature.CountEvidence))
	s.sendEvent("product", &event.Product{SKU: nameItem(0), GTIN: makeGTIN(0)})
	if alerts := s.stepClock(state.Minute); !strings.Contains(alerts, "expected=8 found=2") {
		t.Errorf("alerts = %q; want the shortfall", alerts)
	}
}
