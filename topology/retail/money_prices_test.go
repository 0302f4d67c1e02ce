package retail_test

import (
	"testing"

	"anabranch.dev/state"
)

func TestPriceSelectsTheReturnedLine(t *testing.T) {
	for steps, want := range map[string]struct{ sold, returned state.Decimal }{
		"buy bag@20 bag@10; return bag@10; return bag":                 {30, 30},
		"buy bag@20 bag@10; return bag@-10; return bag":                {30, 30},
		"buy bag@20 bag@10; return 7:bag@10; return bag":               {30, 30},
		"buy bag@20 bag@10; return bag bag@20":                         {30, 30},
		"buy bag@10 bag@20 bag@10; return bag*2@10; return bag":        {40, 40},
		"buy bag@20 bag@10 promo@-3; return bag@9; return bag":         {27, 27},
		"buy bag@20 bag@10 promo@-3; return bag@10; return bag":        {27, 27},
		"buy set@90 set@30; return set@30; return set":                 {120, 120},
		"buy tea*500@20 tea*500@10; return tea*500@10; return tea*500": {15, 15},

		// The number decides if its line was paid that price, or if the lines with that price lack room.
		"buy bag@20 bag@10 promo@-15; return bag@10; return bag": {15, 15},
		"buy bag*2@20 bag@10; return bag*2@10; return bag":       {50, 30},
		"buy bag@20 bag@10; return bag@15; return bag":           {30, 25},
		"buy bag@20 bag@10; return 2:bag; return bag@10":         {30, 20},
	} {
		for _, isOrder := range []bool{true, false} {
			tellSteps(t, isOrder, steps).wantSums(steps, expectSums(want.sold*state.One, want.returned*state.One))
		}
	}
}

func TestPriceSelectsTheCancelledLine(t *testing.T) {
	for steps, sold := range map[string]state.Decimal{
		"place bag@20 bag@10; cancel bag@10; ship":                               20,
		"place bag@20 bag@10 bag@5; cancel bag@10 bag@5; ship":                   20,
		"place bag@20 bag@10 promo@-3; cancel bag@9; ship":                       18,
		"place bag@20 bag@10 promo@-15; cancel bag@10; ship":                     5,
		"place set@90 set@30; cancel set@30; ship":                               90,
		"place bag@20 bag@10; amend bag@20 bag@10 coat@5; cancel bag@10; ship":   25,
		"place bag@20 bag@10; amend coat@5 bag@20 bag@10; cancel 2:bag@10; ship": 25,
	} {
		tellSteps(t, true, steps).wantSums(steps, expectSums(sold*state.One, 0))
	}
}

func TestPriceSelectsTheLineThatAnEditHasRemoved(t *testing.T) {
	s := tellSteps(t, true, "place bag@20 bag@10")
	s.tellDirective("%s", s.expandStep("amend bag@20"))
	s.tellStep("cancel bag@10") // at the time of the edit
	s.tellStep("ship")
	s.wantSums("one removal as an edit and a cancellation", expectSums(20*state.One, 0))
}

func TestReturnWithItsOwnNumbersIsARepeat(t *testing.T) {
	for _, reports := range [][2]string{{"2:bag@10", "bag@10"}, {"bag@10", "2:bag@10"}} {
		for _, isOrder := range []bool{true, false} {
			s := tellSteps(t, isOrder, "buy bag@20 bag@10; return "+reports[0])
			s.documents--
			s.tellStep("return " + reports[1])
			s.wantSums("a repeat of "+reports[0], expectSums(30*state.One, 10*state.One))
		}
	}
}
