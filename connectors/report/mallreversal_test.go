package report

import (
	"testing"

	"anabranch.dev/state"
)

func TestReversedDiscountLeavesNoSegmentSales(t *testing.T) {
	one := func(sku string, price int) mallLine { return mallLine{sku: sku, units: 1, price: price} }
	bought := formatMallLines([]mallLine{one("Alder-0", 100), one("Birch-0", 50), one("voucher", -30)})
	for _, returns := range [][][]mallLine{
		{{one("Alder-0", 100)}, {one("Birch-0", 50), one("voucher", -30)}},
		{{one("Alder-0", 100), one("Birch-0", 50)}, {one("voucher", -30)}},
		{{one("Alder-0", 100)}, {one("Birch-0", 0)}},
		{{one("voucher", -15)}, {one("Alder-0", 0)}, {one("Birch-0", 0)}},
		{{one("voucher", -15)}, {one("Birch-0", 40)}, {one("Alder-0", 0)}},
	} {
		for _, isOrder := range []bool{true, false} {
			m := openMall(t, 1)
			sale := `"receipt":"r","receipt_location":"jiaxing","receipt_day":"2024-10-16"`
			const origin = `"customer":[%s],"currency":"CNY","channel":"own_store","location":"jiaxing",%s,%s`
			if isOrder {
				sale = `"order":"o"`
				m.send("order.placed", origin, nameInMall(0, 0), sale, bought)
				m.send("order.shipped", `"order":"o","document":"s","location":"depot"`)
			} else {
				m.send("sale.completed", origin, nameInMall(0, 0), `"receipt":"r"`, bought)
			}
			for i, lines := range returns {
				m.stepTo(m.Now() + state.Second)
				m.send("return.received", `"document":"back-%d","location":"jiaxing",%s,%s`, i, sale, formatMallLines(lines))
			}
			if net := m.formatNetSales(); net != "" {
				t.Errorf("%v (order: %t): net sales = %s; want none", returns, isOrder, net)
			}
		}
	}
}
