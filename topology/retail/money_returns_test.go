package retail_test

import (
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

func (s *moneyShop) wantRefusal(step, code string) {
	s.t.Helper()
	line, input, _ := strings.Cut(s.expandStep(step), "\n")
	cmd, args, err := datadriven.ParseLine(line)
	if err != nil {
		s.t.Fatal(err)
	}
	text, err := s.Tell(&datadriven.TestData{Cmd: cmd, CmdArgs: args, Input: input})
	if err != nil || !strings.Contains(text, code) {
		s.t.Errorf("%s (order: %t) = %s, %v; want %s", step, s.isOrder, text, err, code)
	}
}

func TestCreditNoteForWhatWasNotSoldIsRefused(t *testing.T) {
	for _, isOrder := range []bool{true, false} {
		s := tellSteps(t, isOrder, "buy bag@100")
		for _, lines := range []string{"hat@-50", "hat@-50 cap@-20", "bag@-100 hat@-50"} {
			s.wantRefusal("return "+lines, trade.CodeLineUnknown)
		}
		s = tellSteps(t, isOrder, "buy bag@100 bag@-10")
		for _, lines := range []string{"hat@-50", "bag@-100 hat@-6 cap@-6", "bag@-100 bag@10 hat@-50", "bag@-100 bag@10 hat@-5", "bag@-100 coat@-5"} {
			s.wantRefusal("return "+lines, trade.CodeLineUnknown)
		}
		s.documents-- // the last one is corrected
		s.tellStep("return bag@-100 voucher@-10")
		s.wantSums("the discount under another name", expectSums(90*state.One, 90*state.One))
		s.wantOnHand("bag", "S1", 100_000)
	}
}

func TestLineNumbersMeanTheSameInOrdersAndReceipts(t *testing.T) {
	for steps, returned := range map[string]state.Decimal{
		"buy bag*2@50 bag@-10; return 1:bag 2:bag":         90,
		"buy bag*2@50 bag@-10; return 1:bag 2:bag@-10":     40,
		"buy set@90 cup@50; return 1:cup":                  50,
		"buy set@90 cup@50; return 1:cup; return set":      140,
		"buy set@90 cup@50; return 1:cup*2 3:pot":          90,
		"buy set@90 cup@50; return 1:cup@30; return 9:cup": 80,
		"buy set@90 set@30; return 2:cup":                  10,
	} {
		for _, isOrder := range []bool{true, false} {
			tellSteps(t, isOrder, steps).wantSums(steps, moneySums{"returned": returned * state.One})
		}
	}
}

func TestReturnAfterMonthsTakesBackCredit(t *testing.T) {
	for _, isOrder := range []bool{true, false} {
		for _, more := range []string{"", " set@0", "; upgrade"} { // a receipt with a bundle is stored in other rows
			s := tellSteps(t, isOrder, "buy"+halfOff+more)
			s.passDays(100)
			s.wantAlerts(s.tellStep("return bag"), 1, 0)
			s.wantSums("100 days"+more, moneySums{"returned": 50 * state.One, "credit of sales": 50 * state.One})
		}
	}
}

func TestReceiptIsForgottenAfterAYearDespiteCredit(t *testing.T) {
	s := tellSteps(t, false, "buy bag*2@100")
	s.passDays(364)
	s.tellStep("return bag")
	s.passDays(2)
	s.tellStep("return bag")
	s.wantSums("a year", moneySums{"credit of sales": 100 * state.One})
	s.wantOnHand("bag", "S1", 100_000)
}
