package retail_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

const surveyedBuyers, surveyedDays = 300, 120

// visitPurchases lets everybody buy on the first day, and then with a chance of 45 % in any 30 days.
func visitPurchases(visit func(day state.Time, sale *event.SaleCompleted)) {
	random := rand.New(rand.NewPCG(1, 2))
	for day := range state.Time(surveyedDays) {
		for buyer := range surveyedBuyers {
			if day == 0 || random.IntN(50) == 0 {
				visit(day, &event.SaleCompleted{Receipt: fmt.Sprintf("%d-%d", day, buyer), Channel: "own_store", Location: "shop", Currency: "EUR",
					Customer: []event.Identifier{{Type: "loyalty", Value: fmt.Sprint(buyer)}},
					Lines:    []event.Line{{Line: 1, SKU: "pot", Quantity: 1, UnitPrice: state.One}}})
			}
		}
	}
}

func (s *importingShop) readBuyer(buyer int) *customer.View {
	key := fmt.Sprint("loyalty:", buyer)
	return s.ask("customer", "customer", key, &customer.Question{Identifier: key}).(*customer.View)
}

func (s *importingShop) wantMeanChance(least, most state.Decimal) {
	s.Helper()
	var sum state.Decimal
	for buyer := range surveyedBuyers {
		sum += s.readBuyer(buyer).PurchaseChance
	}
	if percent := 100 * sum / surveyedBuyers / state.One; percent < least || percent > most {
		s.Fatalf("mean chance = %d %%; want %d to %d", percent, least, most)
	}
}

func TestImportCalibratesChance(t *testing.T) {
	runImportingShop(t, func(s *importingShop) {
		visitPurchases(func(day state.Time, sale *event.SaleCompleted) {
			envelope := operatortest.Envelope{Source: operators.ImportSource, Time: importDay - (surveyedDays-day)*state.Day}
			s.noteEffects(s.rig.Tell("sale.imported", &event.SaleImported{Sold: sale}, envelope))
			s.noteEffects(s.rig.Step(50 * state.Millisecond)) // some surveys see only a part of the import
		})
		s.wantPublished(state.Minute)
		s.wantMeanChance(40, 50)
		if got := s.readBuyer(0).Calibration.Cases; got != 8*surveyedBuyers {
			t.Errorf("cases = %d; want 8 of each buyer, from 30 to 90 days ago", got)
		}
	})
}

func TestUpgradeAndNewModelAreCalibrated(t *testing.T) {
	rig, err := operatortest.NewRigAt(feature.CalibratedChance-1, 1, planWith(t, nil), importDay)
	if err != nil {
		t.Fatal(err)
	}
	s := &importingShop{T: t, rig: rig}
	visitPurchases(func(day state.Time, sale *event.SaleCompleted) {
		s.noteEffects(rig.Step(importDay + day*state.Day - rig.Now()))
		s.sendLive("sale.completed", sale)
	})
	s.wantMeanChance(15, 33)

	if err := rig.Raise(feature.CalibratedChance); err != nil {
		t.Fatal(err)
	}
	s.noteEffects(rig.Step(state.Day))
	s.wantMeanChance(40, 50)

	before := s.readBuyer(0).Calibration
	eager := policy.Default(policy.NameValue).Value
	eager.Purchases.R, eager.Purchases.A = 10*state.One, state.One/100
	s.sendLive("policy.published", &event.PolicyPublished{Name: policy.NameValue, Value: eager})
	s.wantMeanChance(40, 50)
	s.noteEffects(rig.Step(state.Day))
	s.wantMeanChance(38, 50)
	if after := s.readBuyer(0).Calibration; after.Expected < 2*before.Expected {
		t.Errorf("calibration = %+v; want one of the new model, which expects far more than %s", after, before.Expected)
	}
}
