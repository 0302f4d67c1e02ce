package retailapi_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi/retailapi"
)

// brandFields says what becomes of each text in an event that a brand sends, by the last part of its path.
var brandFields = map[string]string{
	"resolved":  "sku replaces sizes order",
	"qualified": "document receipt reservation campaign", // a stock event's document is unique within its SKU as it is
	"checked":   "brand brands",
	"dropped":   "staff case gtin epcs timezone subject",
	"shared":    "location locations location_group districts from to receipt_location type value payment_token session", // places and identity links
	"plain": "action author carrier category channel currency day kind medium name owner platform pool purpose query reason receipt_day region rule " +
		"service source style supplier_order to_pool tracking_number transfer url",
}

// A new field may name something of another brand, so it must be thought about before a brand can send it.
func TestEveryFieldHasARule(t *testing.T) {
	unused := map[string]bool{}
	for _, names := range brandFields {
		for name := range strings.FieldsSeq(names) {
			unused[name] = true
		}
	}
	for _, in := range newPlan(t).Inputs {
		if !retailapi.MaySend(in.Port.New()) {
			continue
		}
		_, schema := describePayload(t, in.Port.New())
		for _, path := range new(mentionDocument).listTexts(schema, "") {
			name := path[strings.LastIndex(path, ".")+1:]
			if _, hasRule := unused[name]; !hasRule {
				t.Errorf("%s: a brand can send %s; adopt it in package tenancy, and add it to brandFields", in.Type, path)
			}
			unused[name] = false
		}
	}
	for _, name := range slices.Sorted(maps.Keys(unused)) {
		if unused[name] {
			t.Errorf("brandFields has %s, which no brand can send", name)
		}
	}
}
