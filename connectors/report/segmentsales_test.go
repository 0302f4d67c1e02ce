package report

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

var (
	salesByBrand = Question{Measure: "segment-sales", By: []string{"brand"}}
	oneAlder     = mallLine{sku: "Alder-0", units: 1, price: 10}
)

func TestImportKeepsItsPurchasesWhileLiveSalesAreNotCounted(t *testing.T) {
	m := openMall(t, 4)
	m.countSales(false)
	const days = 200
	for day := range state.Time(days) {
		m.sendIn(operatortest.Envelope{Source: operators.ImportSource, Time: mallOpens - (days-day)*state.Day}, "sale.imported",
			fmt.Sprintf(`"sold":{"customer":[%s],"location":"jiaxing","channel":"own_store","receipt":"%d","currency":"CNY",%s}`,
				nameInMall(0, 0), day, formatMallLines([]mallLine{oneAlder})))
	}
	m.expect(salesByBrand, mallFigures{"Alder CNY": {1, 1, days, 10 * days}})
	m.expectWarning(salesByBrand, "")
	m.expect(Question{Measure: "worth", By: []string{"month"}, To: "2024-04-30"}, mallFigures{"2024-03 ": {1}, "2024-04 ": {1}})
}

func TestPurchasesOutlastBrowsingAndFollowTheirIdentifier(t *testing.T) {
	inOneGroupAndFour(t, func(t *testing.T, groups int) {
		m := openCountingMall(t, groups)
		for round := range 2 {
			for range 120 {
				m.sell(0, "CNY", oneAlder)
			}
			for range 400 { // none is newer than another, so the timeline is rewritten
				m.sellNow(0, "CNY", mallLine{sku: "Cedar-0", units: 1, price: 3})
			}
			m.browse(0, 0, 200*round)
		}
		want := mallFigures{"Alder CNY": {1, 1, 240, 2400}, "Cedar CNY": {1, 1, 800, 2400}}
		m.expect(salesByBrand, want)

		// The cookie's key is the smaller, so the loyalty number moves to it, and away again.
		both := fmt.Sprintf(`"identifiers":[%s,%s]`, nameInMall(0, 0), nameInMall(0, 1))
		for _, change := range [][2]string{{"identity.linked", both + `,"rule":"login","authenticated":true`}, {"identity.split", both}} {
			m.stepTo(m.Now() + state.Minute)
			m.send(change[0], "%s", change[1])
			m.stepTo(m.Now() + state.Minute)
			m.expect(salesByBrand, want)
			m.expectWarning(salesByBrand, "")
		}

		if m.countLogPages() == 0 {
			t.Error("no purchase has reached the log")
		}
		m.send("subject.erased", "%s", both)
		m.stepTo(m.Now() + state.Minute)
		if pages := m.countLogPages(); pages > 0 {
			t.Errorf("%d pages of purchases have outlived the erasure", pages)
		}
	})
}

// The order shares its block with a view from the future, so that block stays, while that of the cancellation leaves.
func TestRefundDoesNotOvertakeItsPurchase(t *testing.T) {
	m := openCountingMall(t, 1)
	m.sendIn(operatortest.Envelope{Time: m.Now() + 4*state.Minute}, "product.viewed", `"customer":[`+nameInMall(0, 0)+`],"channel":"own_online","sku":"Birch-0"`)
	m.orderCoat()
	m.browse(0, 0, 30)
	m.send("order.cancelled", `"order":"coat"`)
	m.browse(0, 0, 180)
	m.expect(salesByBrand, mallFigures{"Alder CNY": {1, 1, 1, 70, 70, 0}})
	m.expectWarning(salesByBrand, "")
}

func (m *mall) orderCoat() {
	m.send("order.placed", `"customer":[%s],"order":"coat","location":"web","channel":"own_online","currency":"CNY",%s`, nameInMall(0, 0),
		formatMallLines([]mallLine{{sku: "Alder-0", units: 1, price: 100}, {sku: "voucher", units: 1, price: -30}}))
}

func TestLostRefundIsWarnedOfLongAfterItsPurchase(t *testing.T) {
	m, seen := openMall(t, 1), mallFigures{}
	m.dropForecast()
	m.orderCoat()
	m.stepTo(m.Now() + 40*state.Day)
	m.send("order.cancelled", `"order":"coat"`)
	m.browse(0, 0, 200)
	m.expectWarning(Question{Measure: "segment-sales", From: formatUTC(m.Now())}, "may be missing: 1.")
	m.expectWarning(Question{Measure: "worth", By: []string{"day"}}, "purchases in this period may no longer be stored")

	// Once its week is over, all that is lost counts as it did then. So the order is undone.
	m.stepTo(m.Now() + 30*state.Day)
	m.endDay()
	m.noteWorth(seen)
	day := formatUTC(m.Now())
	m.stepTo(m.Now() + state.Day)
	q := Question{Measure: "worth", By: []string{"day"}, Filters: map[string]string{"day": day}}
	m.expect(q, seen)
	m.expectWarning(q, "")
}

func (m *mall) countLogPages() (pages int) {
	table := findTable[customer.PurchasePage](m.plan, stageOfHomes, "purchase_log")
	for _, key := range m.listKeys(stageOfHomes) {
		m.Rig.ReadKey(stageOfHomes, key, func(r operators.Reader) { pages += table.Count(r) })
	}
	return pages
}

func TestSegmentSalesWarnOfLostPurchases(t *testing.T) {
	long := mallLine{sku: strings.Repeat("s", 100), units: 1, price: 1}
	for name, c := range map[string]struct {
		isCounting bool
		receipts   int
		advice     string
	}{
		"while counting is off": {false, 200, "policy enable sales-reports"},
		"beyond a full log":     {true, customer.MaxPurchaseLogBytes/len(long.sku) + 150, "up to 128 KiB"},
	} {
		t.Run(name, func(t *testing.T) {
			m := openMall(t, 1)
			m.countSales(c.isCounting)
			for range c.receipts {
				m.sell(0, "CNY", long)
			}
			m.stepTo(m.Now() + 9*state.Day)
			m.sell(0, "CNY", oneAlder)
			m.expectWarning(salesByBrand, "may be missing: 1.")
			m.expectWarning(salesByBrand, c.advice)
			if pages := m.countLogPages(); pages > 2*customer.MaxPurchaseLogBytes/2048 || pages > 0 != c.isCounting {
				t.Errorf("the log has %d pages", pages)
			}

			today := Question{Measure: "segment-sales", By: []string{"brand"}, From: formatUTC(m.Now())}
			m.expect(today, mallFigures{"Alder CNY": {1, 1, 1, 10}})
			m.expectWarning(today, "")
		})
	}
}
