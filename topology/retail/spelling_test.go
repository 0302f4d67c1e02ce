package retail_test

import (
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// A reminder and a live segment both date from before the level is raised, and the customer does nothing afterwards.
func TestStoredWithdrawalTakesEffect(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	for level, want := range map[uint64]string{feature.Spellings - 1: "action.offered", feature.Spellings: "segment.left"} {
		rig, err := operatortest.NewRigAt(feature.Spellings-1, 1, plan, 20_600*state.Day+4*state.Hour)
		if err != nil {
			t.Fatal(err)
		}
		tell := func(eventType string, e state.Visitable) {
			if _, err := rig.Tell(eventType, e, operatortest.Envelope{}); err != nil {
				t.Fatal(err)
			}
		}
		ann := []event.Identifier{{Type: "email", Value: "ann"}}
		tell("policy.published", &event.PolicyPublished{Name: "segments", Segments: &event.SegmentsPolicy{ReviewEvery: state.Day,
			Declared: []event.Segment{{Segment: "all", When: "true", Purpose: "marketing", Medium: "email", Live: true}}}})
		tell("stock.counted", &event.StockCounted{SKU: "mug", Location: "depot", Quantity: 50})
		tell("consent.changed", &event.ConsentChanged{Identifiers: ann, Purpose: "marketing", Granted: true})
		tell("consent.changed", &event.ConsentChanged{Identifiers: ann, Purpose: "Marketing", Medium: "E-Mail"})
		tell("product.favourited", &event.Click{Customer: ann, SKU: "mug", Channel: "own_online"})
		if level == feature.Spellings {
			if err := rig.Raise(level); err != nil {
				t.Fatal(err)
			}
		}
		effects, err := rig.Step(2 * state.Day)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, r := range effects.Records {
			if r.Type == "action.offered" || r.Type == "segment.left" {
				got = append(got, r.Type)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("at level %d: %v; want %s", level, got, want)
		}
	}
}

func TestEPCISBooksNoStockOfABundle(t *testing.T) {
	for level, want := range map[uint64]int64{feature.BundleStock - 1: 11, feature.BundleStock: 10} {
		s := openEPCISShopAt(t, level)
		bundle := &event.Product{SKU: "glasses", GTIN: "4012345111118", Parts: []event.BundlePart{{SKU: "lens", Quantity: 2}}}
		s.collectEffects(s.rig.Tell("product", bundle, operatortest.Envelope{}))
		s.captureEvent(`"eventTime":"2026-03-01T05:00:00Z","bizStep":"Receiving","epcList":["GLASSES.1"],"readPoint":{"id":"SHOP.1"}`)
		s.collectEffects(s.rig.Step(state.Hour))
		isRefused := slices.Contains(s.dead, event.CodeBundleInvalid)
		if got := s.countOnHand("glasses"); got != want || isRefused != (level == feature.BundleStock) {
			t.Errorf("at level %d: %d on hand, dead letters %v; want %d", level, got, s.dead, want)
		}
	}
}
