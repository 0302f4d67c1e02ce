package order_test

import (
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order/till"
	"anabranch.dev/state"
)

func TestSaleStories(t *testing.T) {
	plan := buildPlan(t)
	datadriven.Walk(t, "testdata/sales", func(t *testing.T, path string) {
		operatortest.Run(t, path, &operatortest.Suite{Plan: plan, Print: map[string][]string{"stock.level": {}}})
	})
}

// Whether a sale was stored at level 5 or in the one row of level 6, its content lasts for the
// return period and its number for [till.ReceiptLifetime].
func TestReceiptOutlastsItsContent(t *testing.T) {
	for _, level := range []uint64{5, 6} {
		rig, err := operatortest.NewRigAt(level, 1, buildPlan(t), 20_000*state.Day)
		check := func(e *operatortest.Effects, err error) *operatortest.Effects {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
			return e
		}
		check(nil, err)
		sell := func(units int64) *operatortest.Effects {
			return check(rig.Tell("sale.completed", &event.SaleCompleted{Receipt: "R1", Channel: "own_store", Location: "shop", Currency: "EUR",
				Lines: []event.Line{{Line: 1, SKU: "A", Quantity: units, UnitPrice: state.One}}}, operatortest.Envelope{}))
		}
		check(rig.Tell("product", &event.Product{SKU: "A", ReturnDays: 14}, operatortest.Envelope{}))
		sell(1)
		if level < 6 {
			check(nil, rig.Raise(6))
		}
		if !sell(1).Duplicate || sell(2).Duplicate {
			t.Errorf("level %d: want only the same sale to be a duplicate", level)
		}
		for day := 1; day <= 33; day++ {
			check(rig.Step(state.Day))
			var known, content bool
			check(nil, rig.Rows("receipt", "shop/R1", func(_ *state.Table, _ string, row state.Visitable) {
				r, isReceipt := row.(*till.Receipt)
				known, content = known || isReceipt, content || !isReceipt || r.Content != nil
			}))
			if content != (day < 14) || known != (day <= 31) && day != 32 {
				t.Errorf("level %d, day %d: known=%t content=%t", level, day, known, content)
			}
			if day != 30 {
				continue
			}
			if r := sell(1).Records; len(r) != 1 || operatortest.DeadLetterOf(r[0]).Code != till.CodeReceiptReused {
				t.Errorf("level %d: the number's reuse gave %v; want %s", level, r, till.CodeReceiptReused)
			}
		}
	}
}
