package mapping_test

import (
	"strings"
	"testing"
)

func TestFalseIsNoName(t *testing.T) {
	const record = `{"no":false,"yes":true,"ean":31,"text":"false","list":[false,"a"],"sku":false,"who":[{"type":"email","value":false}]}`
	count := func(sku string) string {
		return `{type: stock.counted, fields: {location: l, quantity: 1, sku: ` + sku + `}}`
	}
	product := func(fields string) string { return `{type: product, fields: {sku: a, ` + fields + `}}` }
	for spec, want := range map[string]string{
		count(`$.no`):                                                                    "missing_field…the mapping reads $.no",
		count(`[$.no, $.ean]`):                                                           `"sku":"31"`,
		count(`["{$.ean}-{$.no}", b]`):                                                   `"sku":"b"`,
		count(`{from: $.no, default: b}`):                                                `"sku":"b"`,
		count(`{from: [$.no, b], case: upper}`):                                          `"sku":"B"`,
		count(`{from: $.no, extract: ".+", default: b}`):                                 `"sku":"b"`,
		`{type: stock.counted, copy: $, fields: {location: l, quantity: 1}}`:             "missing_field",
		`{id: [$.no, "x{$.no}", $.ean], type: product, fields: {sku: a}}`:                `"id":"31"`,
		`{time: [{from: $.no, zone: UTC}, $timestamp], type: product, fields: {sku: a}}`: `"time":"2026-11-20T07:00:00Z"`,
		`{type: location, fields: {location: l, pools: {each: $.list}}}`:                 `"pools":["a"]`,

		count(`$.text`): `"sku":"false"`,
		count(`false`):  `"sku":"false"`,
		count(`{from: $.no, table: {"false": b}}`):                     `"sku":"b"`,
		count(`{when: {$.no: false}, from: b}`):                        `"sku":"b"`,
		count(`{when: {$.no: $.sku}, from: b}`):                        `"sku":"b"`,
		count(`{when: {$.no: {exists: true}}, from: b}`):               `"sku":"b"`,
		product(`without_stock: {from: $.no, table: {"false": true}}`): `"without_stock":true`,
		product(`without_stock: [$.no, $.yes]`):                        `"decimals":0}`,
		product(`attributes: [{name: vegan, value: $.no}]`):            `"value":"false"`,
		`{id: "{$.ean}-{$.no}", type: product, fields: {sku: a}}`:      `"id":"31-false"`,

		`{type: order.cancelled, fields: {order: o, document: "{$.ean}-{$.no}"}}`:                      `"document":"31-false"`,
		`{type: order.cancelled, fields: {order: o, document: {from: "{$.ean}-{$.no}", case: upper}}}`: `"document":"31-FALSE"`,
		`{type: order.cancelled, fields: {order: o, document: [$.no, "x{$.no}", b]}}`:                  `"document":"b"`,
	} {
		t.Run(spec, func(t *testing.T) { expect(t, compile(spec), makeRecord(record), want) })
	}
	for _, buyer := range []string{`customer: [{type: email, value: $.no}]`, `customer: [{type: shop, value: $.no}]`, `customer: $.who`, `payment_token: $.no`} {
		d := compile(`{type: order.placed, fields: {order: o, channel: own_online, currency: EUR, lines: [{line: 1, sku: a, quantity: 1, unit_price: 1}], ` + buyer + `}}`)
		got, want := describe(decode(d, makeRecord(record))), describe(decode(d, makeRecord(strings.ReplaceAll(record, "false", "null"))))
		if got != want || !strings.Contains(got, `"lines"`) {
			t.Errorf("%s gave %s; want an order as with null: %s", buyer, got, want)
		}
	}
}

func TestZoneWithoutUnit(t *testing.T) {
	d := compile(`{type: product, time: {from: $.at, zone: Asia/Shanghai}, fields: {sku: a}}`)
	for _, at := range []string{`1795168800`, `1795168800000`, `1795168800000000`, `"1795168800000"`, `1.7951688e9`} {
		expect(t, d, makeRecord(`{"at":`+at+`}`), `"time":"2026-11-20T02:00:00Z"`)
	}
	expect(t, d, makeRecord(`{"at":20777}`), "mapping_failed…unit")

	// For a date, the zone says where the instant is seen from.
	d = compile(`{type: product, fields: {sku: {from: $.at, zone: Asia/Shanghai}}}`)
	expect(t, d, makeRecord(`{"at":1795204800}`), `"sku":"2026-11-21"`)
}
