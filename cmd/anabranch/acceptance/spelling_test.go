package acceptance

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/process"
)

func TestRequestsTakeAnySpelling(t *testing.T) {
	t.Parallel()
	node := process.StartDev(t, "--no-sample", "--kafka-port", fmt.Sprint(process.FreePort(t)))
	node.Submit(envelope("stock.counted", "1") + `"sku":"mug","location":"depot","quantity":5}`)
	node.Submit(envelope("order.placed", "2") + `"order":"A-1","channel":"Own Online","currency":"eur","lines":[{"line":1,"sku":"mug","quantity":1,"unit_price":"17.25"}]}`)
	node.Submit(envelope("order.shipped", "3") + `"order":"A-1","document":"D-1","location":"depot","lines":[{"line":1,"sku":"mug","quantity":1}]}`)
	node.Submit(envelope("location", "4") + `"location":"depot","kind":"Warehouse"}`)
	node.Submit(envelope("consent.changed", "5") + `"identifiers":[{"type":"loyalty","value":"7"}],"purpose":"marketing","medium":"sms","granted":false}`)
	node.Submit(envelope("consent.changed", "6") + `"identifiers":[{"type":"e-mail","value":"a@b.de"}],"purpose":"Marketing","granted":true}`)
	node.AwaitOutput(`unknown word.*(sms)`)
	for path, want := range map[string]string{
		"/v1/totals/eur?outcome=Ordered":                              "17.25",
		"/v1/reports/sales-by-origin?channel=Own+Online&currency=eur": "17.25",
		"/v1/locations?kind=Warehouse":                                "depot",
		"/v1/locations?kind=warehouse":                                "Warehouse",
		"/v1/customers/e-mail/a@b.de":                                 "Marketing",
		"/v1/orders?channel=OWN-ONLINE":                               "A-1",
	} {
		process.WaitUntil(t, process.Timeout, path+" showing "+want, func() bool {
			var answer any
			return node.Get(path, &answer) == nil && strings.Contains(fmt.Sprint(answer), want)
		})
	}
}
