package analytics_test

import (
	"testing"

	"anabranch.dev/connectors/wire/internal/wiretest"
)

func TestSnowplow(t *testing.T) {
	const core, enhanced = "com.snowplowanalytics.snowplow", "com.google.analytics.enhanced-ecommerce/"
	const shop = core + ".ecommerce/"
	const action = shop + "snowplow_ecommerce_action"
	d := newDecoder(t)
	for want, entities := range map[string][]string{
		"cart.added m-1 A 2 9.50 EUR cookie; cart.added m-1#2 B cookie": {action, `{"type":"add_to_cart"}`,
			shop + "product", `{"id":"A","price":9.5,"quantity":2,"currency":"EUR"}`, shop + "product", `{"id":"B"}`},
		"product.viewed m-1 A cookie account": {action, `{"type":"product_view"}`, shop + "product", `{"id":"A"}`, shop + "user", `{"id":"u"}`},
		"product.listed m-1 cookie":           {action, `{"type":"list_view"}`, shop + "product", `{"id":"A"}`, shop + "user", `{"id":"u","is_guest":true}`},
		"promotion.clicked m-1 P cookie":      {action, `{"type":"promo_click"}`, shop + "promotion", `{"id":"P"}`},
		"checkout.started m-1 cookie":         {action, `{"type":"checkout_step"}`, shop + "checkout_step", `{"step":1}`},
		"ignored checkout_step":               {action, `{"type":"checkout_step"}`, shop + "checkout_step", `{"step":2}`},
		"ignored transaction":                 {action, `{"type":"transaction"}`},
		"missing_field sku list_click":        {action, `{"type":"list_click"}`},
		"promotion.viewed m-1 P cookie; promotion.viewed m-1#2 Q cookie": {enhanced + "action", `{"action":"view"}`,
			enhanced + "promoFieldObject", `{"id":"P"}`, enhanced + "promoFieldObject", `{"name":"Q"}`, enhanced + "impressionFieldObject", `{"id":"A"}`},
		"product.listed m-1 cookie account":   {enhanced + "action", `{"action":"view"}`, enhanced + "impressionFieldObject", `{"id":"A"}`, shop + "user", `{"id":"u"}`},
		"ignored unstruct":                    {core + "/link_click", `{}`},
		"cart.removed m-1 A 1 3.00 cookie":    {core + "/remove_from_cart", `{"sku":"A","unitPrice":3,"quantity":1}`},
		"product.searched m-1 red hat cookie": {core + "/site_search", `{"terms":["red","hat"]}`},
		"product.viewed m-1 A cookie":         {enhanced + "action", `{"action":"detail"}`, enhanced + "productFieldObject", `{"id":"A"}`},
	} {
		for form, value := range wiretest.SnowplowForms(entities...) {
			if got := summariseCall(t, d, value); got != want {
				t.Errorf("%s = %s; want %s", form, got, want)
			}
		}
	}
	for members, want := range map[string]string{`"e":"pv"`: "ignored page_view", `"e":"ue","ue_px":"eyJk"`: "malformed_json ue_px unstruct"} {
		if got := summariseCall(t, d, `{"dtm":1795251600500,`+members+`}`); got != want {
			t.Errorf("%s = %s; want %s", members, got, want)
		}
	}
}

func TestSnowplowLinksItsUser(t *testing.T) {
	const linked = "identity.linked together cookie account"
	const user = `"e":"pv","contexts_com_snowplowanalytics_snowplow_ecommerce_user_1":`
	const entity = `"e":"pv","contexts":{"data":[{"schema":` +
		`"iglu:com.snowplowanalytics.snowplow.ecommerce/user/jsonschema/1-0-0","data":`
	d := newDecoder(t)
	for members, want := range map[string]string{
		entity + `"{\"id\":\"u\"}"}]}`:          linked,
		entity + `""}]}`:                        "ignored page_view",
		entity + `"{"}]}`:                       "malformed_json contexts page_view",
		user + `"\"[{\\\"id\\\":\\\"u\\\"}]\""`: linked,
		`"e":"pv","uid":"u"`:                    linked,
		`"e":"pp","uid":"u"`:                    linked,
		`"e":"se","uid":"u"`:                    linked,
		`"e":"tr","uid":"u"`:                    linked,
		`"e":"pv","uid":"null"`:                 "ignored page_view",
		`"e":"pv","uid":"1.2E+11"`:              "ignored page_view",
		`"e":"pv","contexts_x_1":"{"`:           "ignored page_view",
		user + `["{\"id\":\"u\"}"]`:             linked,
		user + `"null"`:                         "ignored page_view",
		user + `"[{"`:                           "malformed_json comsnowplowanalyticssnowplowecommerceuser page_view",
	} {
		if got := summariseCall(t, d, `{"eid":"m-1","duid":"a-1","dtm":1795251600500,`+members+`}`); got != want {
			t.Errorf("%s = %s; want %s", members, got, want)
		}
	}
}
