package mapping_test

import "testing"

func TestCopiedNamingNeverRefusesAProduct(t *testing.T) {
	const (
		whole   = "{format: debezium, type: product}"
		partial = "{format: debezium, type: product, copy: $, fields: {sku: $.no}}"
	)
	for _, c := range [][3]string{ // a mapping, an updated row and its event
		{whole, `{"sku":"a","name":"__debezium_unavailable_value","style":"s"}`, `"sku":"a"…"style":"s"…"keep_name":true,"keep_style":false,"keep_variant":false`},
		{partial, `{"no":"a","name":"Hat","style":"__debezium_unavailable_value","variant":["__debezium_unavailable_value"]}`,
			`"name":"Hat","style":"","variant":[],"keep_name":false,"keep_style":true,"keep_variant":true`},
		{whole, `{"sku":"a","name":"Hat","variant":"[new] M"}`, `"sku":"a"…"name":"Hat","style":"","variant":[]}`},
		{whole, `{"sku":"a","name":"Hat","variant":["[new] M"]}`, `"sku":"a"…"name":"Hat","style":"","variant":[]}`},
		{"{format: debezium, type: product, copy: $, fields: {keep_name: true}}", `{"sku":"a","name":"__debezium_unavailable_value"}`, `"keep_name":true`},
		{whole, `{"sku":"a","brand":"__debezium_unavailable_value"}`, `mapping_failed…REPLICA IDENTITY`}, // it can't be kept
	} {
		expect(t, compile(c[0]), makeRecord(change("u", c[1])), c[2])
	}
}
