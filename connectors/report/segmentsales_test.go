package report

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

func TestHistoryCountsIfImportedAfterTheSwitch(t *testing.T) {
	m := openMall(t, 4)
	importSale := func(person int) {
		m.sendIn(operatortest.Envelope{Source: operators.ImportSource, Time: mallOpens - 30*state.Day}, "sale.imported",
			fmt.Sprintf(`"sold":{"customer":[%s],"location":"jiaxing","channel":"own_store","receipt":"%d","currency":"CNY",%s}`,
				nameInMall(person, 0), person, formatMallLines([]mallLine{{sku: "Alder-0", units: 2, price: 10}})))
	}
	expectWarning := func(q Question, want string) {
		t.Helper()
		if got := fmt.Sprint(m.ask(q).Warnings); !strings.Contains(got, want) {
			t.Errorf("warnings of %s = %s; want %q", q.Measure, got, want)
		}
	}
	m.keepBrands(false)
	importSale(0)
	expectWarning(Question{Measure: "worth"}, "before you import history")
	expectWarning(Question{Measure: "segment-sales"}, "before you import history")

	m.keepBrands(true)
	importSale(0)
	importSale(1)
	m.expect(Question{Measure: "segment-sales", By: []string{"day"}}, mallFigures{"2024-09-16 CNY": {2, 1, 2, 20}})
	expectWarning(Question{Measure: "segment-sales"}, "whose sales are missing: 1.")
	if a := m.ask(Question{Measure: "segment-sales", From: "2024-10-01"}); len(a.Warnings) > 0 {
		t.Errorf("warnings of a period after the missing sale = %q", a.Warnings)
	}
	m.expect(Question{Measure: "worth", By: []string{"day"}, Brands: mallBrands}, mallFigures{"2024-10-14 ": {1}, "2024-10-15 ": {1}, "2024-10-16 ": {1}})
}
