package wiretest

import (
	"encoding/base64"
	"fmt"
	"strings"
)

// Placed is an order with most of its fields.
const Placed = `{"id":"o-536365","source":"web-uk","type":"order.placed","time":"2026-11-21T09:00:00.123Z",
 "order":"536365","channel":"own_online","location":"web-uk","staff":"","currency":"GBP",
 "customer":[{"type":"loyalty","value":"17850"},{"type":"phone","value":"+86 138 0013 8000","authenticated":true}],
 "payment_token":"tok_9","destination":{"lat":51.5,"lon":-0.12,"region":"UK-LDN"},"promised_by":"2026-11-23T18:00:00Z",
 "lines":[{"line":1,"sku":"85123A","quantity":6,"unit_price":"2.55"}]}`

// SegmentViewed is a call of Segment with every kind of identifier.
const SegmentViewed = `{"type":"track","event":"Product Viewed","messageId":"m-1","timestamp":"2026-11-21T09:00:00.5Z",
 "anonymousId":"anon-77","userId":"u-1","context":{"page":{"url":"https://shop.example/p/1?mail=a@b.example"},
 "traits":{"email":"wang@example.org","phone":"13800138000"},"device":{"id":"dev-9"}},
 "properties":{"product_id":507,"sku":"GLS-7","category":"eyewear","brand":"lens","name":"Seven","price":899.5,"currency":"CNY","quantity":1,"session_id":"s-4"}}`

// REES46View is a row of REES46.
const REES46View = `2019-10-01 00:00:01 UTC,view,3900821,2053013552326770905,appliances.environment.water_heater,aqua,33.20,554748717,9333dfbd-b87a-4708-9857-6336556b0fcc`

// SegmentCall puts members into a call of Segment with an id and a time.
func SegmentCall(members string) string {
	return `{"messageId":"m-1","originalTimestamp":"2026-11-21T09:00:00.5Z",` + members + `}`
}

// SnowplowForms writes one self-describing event in all its forms. Entities are pairs of a schema
// and its data, the event's own first.
func SnowplowForms(entities ...string) map[string]string {
	var described []string
	var flat, warehouse string
	for i := 0; i < len(entities); i += 2 {
		described = append(described, fmt.Sprintf(`{"schema":"iglu:%s/jsonschema/1-0-2","data":%s}`, entities[i], entities[i+1]))
		format := `,"contexts_%s_1":[%s]`
		if i == 0 {
			format = `,"unstruct_event_%s_1":%s`
		}
		schema := strings.NewReplacer(".", "_", "/", "_", "-", "_").Replace(entities[i])
		member := fmt.Sprintf(format, schema, entities[i+1])
		flat += member
		name, data, _ := strings.Cut(member, ":")
		warehouse += fmt.Sprintf("%s:%q", strings.ToUpper(name), data)
	}
	own, contexts := `{"data":`+described[0]+`}`, `{"data":[`+strings.Join(described[1:], ",")+`]}`
	row := make([]string, 131)
	row[5], row[6], row[15], row[52], row[58], row[124] = "unstruct", "m-1", "a-1", contexts, own, "2026-11-21 09:00:00.500"
	const sent = `{"e":"ue","eid":"m-1","duid":"a-1","dtm":"1795251600500",`
	packed := fmt.Sprintf(sent+`"ue_px":%q,"cx":%q}`, base64.RawURLEncoding.EncodeToString([]byte(own)), base64.StdEncoding.EncodeToString([]byte(contexts)))
	return map[string]string{
		"row":           strings.Join(row, "\t") + "\n",
		"row of an app": "shop" + strings.Join(row, "\t"),
		"enriched":      `{"event":"unstruct","event_id":"m-1","domain_userid":"a-1","derived_tstamp":"2026-11-21T09:00:00.500Z"` + flat + `}`,
		"warehouse": `{"EVENT":"unstruct","EVENT_ID":"m-1","DOMAIN_USERID":"a-1",` +
			`"DERIVED_TSTAMP":"2026-11-21 09:00:00.500"` + warehouse + `}`,
		"tracker": fmt.Sprintf(sent+`"ue_pr":%q,"co":%q}`, own, contexts),
		"batch":   `{"schema":"iglu:com.snowplowanalytics.snowplow/payload_data/jsonschema/1-0-4","data":[` + packed + `]}`,
	}
}
