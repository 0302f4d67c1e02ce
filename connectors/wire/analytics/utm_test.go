package analytics_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/operators/event"
)

func TestUTMParameters(t *testing.T) {
	native := func(kind, fields string) string {
		return fmt.Sprintf(`{"id":"1","source":"app","time":"2026-11-21T09:00:00Z","type":%q,%s}`, kind, fields)
	}
	viewed := func(query string) string {
		return native("product.viewed", `"sku":"mug","url":"https://shop.example/p`+query+`"`)
	}
	row := make([]string, 131)
	row[3], row[5], row[6], row[15] = "2026-11-21 09:00:00.500", "page_view", "e-1", "k-1"
	row[47], row[48], row[49], row[50], row[51] = "cpc", "google", "term", "content", "autumn"
	const enriched = `{"event_id":"e-1","collector_tstamp":"2026-11-21T09:00:00Z","domain_userid":"k-1",`
	d := newDecoder(t)
	for value, want := range map[string]string{
		viewed("?utm_source=google&utm_medium=cpc&utm_campaign=Autumn+Sale%21&utm_term=wang&gclid=1"):  "product.viewed  &{Autumn Sale! google cpc false}",
		viewed("#/mug?UTM_Campaign=50%off&amp;utm_source=%E5%BE%AE%E4%BF%A1"):                          "product.viewed  &{50%off 微信  false}",
		viewed("?utm_id=21098765432&utm_source=13800138000"):                                           "product.viewed  &{21098765432   false}",
		viewed("?utm_campaign=wang%40example.org&utm_medium=email"):                                    "product.viewed  &{(not set)  email false}",
		viewed("?utm_campaign=wang%2540example.org&utm_source=%00&utm_medium=%ff"):                     "product.viewed  <nil>",
		viewed("?colour=red&utm_campaign="):                                                            "product.viewed  <nil>",
		native("cart.viewed", `"utm":{"campaign":"a","source":"wang@example.org"},"url":"/?utm_id=b"`): "cart.viewed  &{a   false}",
		native("promotion.clicked", `"url":"/?utm_campaign=autumn"`):                                   "promotion.clicked autumn &{autumn   false}",
		native("promotion.clicked", `"campaign":"banner","url":"/?utm_campaign=autumn"`):               "promotion.clicked banner &{autumn   false}",
		native("promotion.clicked", `"url":"/?colour=red"`):                                            "missing_field",
		native("promotion.viewed", `"url":"/?utm_campaign=autumn"`):                                    "missing_field",

		wiretest.SegmentCall(`"type":"page","properties":{"name":"Home","url":"https://shop.example/","search":"?utm_campaign=autumn"}`): "promotion.clicked autumn &{autumn   true}",
		wiretest.SegmentCall(`"type":"page","properties":{"url":"https://shop.example/?page=2"}`):                                        "ignored",
		`{"type":"page","messageId":"1","anonymousId":"k-1","timestamp":"2026-11-21T09:00:00Z",` +
			`"context":{"campaign":{"name":"TPS Letter","source":"Newsletter","medium":"email","term":"tps"}}}`: "promotion.clicked TPS Letter &{TPS Letter Newsletter email true}",
		`{"type":"track","event":"Product Added","messageId":"1","anonymousId":"k-1","timestamp":"2026-11-21T09:00:00Z","properties":{"products":[{"id":1},{"id":2}]},` +
			`"context":{"page":{"url":"https://shop.example/?utm_campaign=autumn"}}}`: "cart.added  &{autumn   false}; cart.added  <nil>",

		strings.Join(row, "\t"): "promotion.clicked autumn &{autumn google cpc true}",
		enriched + `"event":"page_view","page_url":"https://shop.example/?utm_campaign=autumn"}`: "promotion.clicked autumn &{autumn   true}",
		enriched + `"event":"page_ping","mkt_campaign":"autumn"}`:                                "ignored",
		enriched + `"event":"page_view"}`:                                                        "ignored",
	} {
		events, _ := wiretest.Collect(d, connectors.RawRecord{Value: []byte(value)})
		var got []string
		for _, e := range events {
			click, isClick := e.Payload.Value.(*event.Click)
			switch {
			case !isClick:
				got = append(got, e.Reject.Code)
			case strings.ContainsAny(click.URL, "?#"):
				t.Errorf("url of %s = %s; want it without its query", value, click.URL)
			default:
				got = append(got, fmt.Sprintf("%s %s %v", e.Type, click.Campaign, click.UTM))
			}
		}
		if strings.Join(got, "; ") != want {
			t.Errorf("Decode(%s) = %q; want %q", value, got, want)
		}
	}
}
