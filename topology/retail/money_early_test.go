package retail_test

import (
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

func TestReturnBeforeItsReceiptHasTheSameSums(t *testing.T) {
	for purchase, returns := range map[string]string{
		"buy coat@100":                 "return coat",
		"buy coat*2@100":               "return coat@80; return coat",
		"buy" + halfOff:                "return bag promo@-20; return coat",
		"buy set@90 bag@10":            "return set",
		"buy bag@20 bag@10":            "return bag@-10",
		"buy bag@100 tea*500@8":        "kiosk tea*250; kiosk bag restock@-5",
		"buy coat@100 fee@5 promo@-21": "return coat fee",
	} {
		want := tellSteps(t, false, purchase+"; "+returns).readSums()
		delete(want, "value") // it depends on the sequence of the buyer's events
		for _, groups := range []int{1, 3} {
			s := openMoneyShop(t, feature.Newest, groups, false)
			for step := range strings.SplitSeq(returns+"; "+purchase, "; ") {
				s.tellStep(step)
			}
			s.wantSums(returns+"; "+purchase, want)
		}
	}
}

func TestReturnBeforeItsReceiptMovesItsGoodsOnce(t *testing.T) {
	s := tellSteps(t, false, "kiosk coat")
	s.wantOnHand("coat", "kiosk", 1)
	s.documents--
	s.tellStep("kiosk coat")
	s.tellStep("buy coat@100")
	s.wantRefusal("kiosk coat", trade.CodeReturnExceeds)
	s.wantOnHand("coat", "kiosk", 1)
	s.wantSums("a late upload", moneySums{"sold": 100 * state.One, "returned": 100 * state.One})
}

func TestReturnThatDoesNotFitItsLateReceiptStaysAsBooked(t *testing.T) {
	for steps, returned := range map[string]state.Decimal{
		"return bag@30; buy coat@100":               30,
		"return coat*2@30; buy coat@100":            60,
		"return coat; return coat@30; buy coat@100": 130,
		"return coat@30; upgrade; buy coat@100":     30,
	} {
		tellSteps(t, false, steps).wantSums(steps, moneySums{"sold": 100 * state.One, "returned": returned * state.One})
	}
}

func TestEarlyReturnsAreLimited(t *testing.T) {
	steps := strings.Repeat("return coat; ", 33) + "buy coat*40@1"
	tellSteps(t, false, steps).wantSums("33 early returns", moneySums{"returned": 32 * state.One})

	s := tellSteps(t, false, "return coat")
	s.passDays(33)
	err := s.Rows("receipt", "S1/P", func(table *state.Table, row string, _ state.Visitable) {
		t.Errorf("row %q of %s is left after 33 days", row, table.Name)
	})
	if err != nil {
		t.Fatal(err)
	}
}
