package analytics_test

import (
	"reflect"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/analytics"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func TestSegment(t *testing.T) {
	d := newDecoder(t)
	e := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(wiretest.SegmentViewed)})
	if e.Reject != nil {
		t.Fatalf("rejected: %+v", e.Reject)
	}
	if e.Type != "product.viewed" || e.ID != "m-1" || e.Source != "segment" || e.Time.String() != "2026-11-21T09:00:00.5Z" {
		t.Errorf("envelope = %s %s %s %s", e.Type, e.ID, e.Source, e.Time)
	}
	got := *e.Payload.Value.(*event.Click)
	who := got.Customer
	session := got.Session
	got.Customer, got.Session = nil, ""
	want := event.Click{Channel: "own_online", SKU: "GLS-7", Category: "eyewear", Brand: "lens", Price: 899*state.One + state.One/2,
		Currency: "CNY", Quantity: 1, URL: "https://shop.example/p/1"}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("payload = %+v\nwant %+v", got, want)
	}
	for i, one := range []struct{ typ, value string }{
		{"cookie", "anon-77"}, {"account", "u-1"}, {"device", "dev-9"}, {"email", "wang@example.org"}, {"phone", "+8613800138000"},
	} {
		p, _ := newPseudonymiser(t).Pseudonym(one.typ, one.value)
		if i >= len(who) || who[i].Type != one.typ || who[i].Value != p {
			t.Fatalf("customer = %+v; want the pseudonym of %s at %d", who, one.typ, i)
		}
	}
	if p, _ := newPseudonymiser(t).Pseudonym("session", "s-4"); session != p {
		t.Errorf("session = %q; want the pseudonym of s-4", session)
	}
}

// All 28 events of the specification, and some of its first version.
func TestSegmentNames(t *testing.T) {
	d := newDecoder(t)
	for want, names := range map[string]string{
		"product.searched": "Products Searched", "product.listed": "Product List Viewed,Product List Filtered,Viewed Product Category",
		"promotion.viewed": "Promotion Viewed", "promotion.clicked": "Promotion Clicked", "product.clicked": "Product Clicked",
		"product.viewed": "Product Viewed,Viewed Product", "cart.added": "Product Added,Added Product,Wishlist Product Added to Cart",
		"cart.removed": "Product Removed", "cart.viewed": "Cart Viewed", "checkout.started": "Checkout Started",
		"product.favourited": "Product Added to Wishlist", "product.unfavourited": "Product Removed from Wishlist",
		"product.shared": "Product Shared", "product.reviewed": "Product Reviewed",
		"ignored": "Checkout Step Viewed,Checkout Step Completed,Payment Info Entered,Order Completed,Order Updated,Order Refunded," +
			"Order Cancelled,Coupon Entered,Coupon Applied,Coupon Denied,Coupon Removed,Cart Shared",
	} {
		for name := range strings.SplitSeq(names, ",") {
			for _, sent := range []string{name, strings.ToLower(name), strings.ToUpper(strings.ReplaceAll(name, " ", "_")), strings.ReplaceAll(name, " ", "")} {
				got := summariseCall(t, d, wiretest.SegmentCall(`"type":"track","event":"`+sent+`","properties":{"sku":"A","promotion_id":"P"}`))
				if got != want+" m-1 A P" && got != want+" "+name {
					t.Errorf("%s = %s; want %s", sent, got, want)
				}
			}
		}
	}
}

func TestSegmentCalls(t *testing.T) {
	d := newDecoder(t)
	const added = `"type":"track","event":"Product Added","properties":`
	for _, c := range [][2]string{
		{`"type":"identify","anonymousId":"a","userId":7,"traits":{"email":"a@example.org"}`, "identity.linked identify cookie account email"},
		{`"type":"Identify","channel":"web","userId":"u","context":{"traits":{"phone":"+442079460018"}}`, "identity.linked identify account phone"},
		{`"type":"identify","anonymousId":"a","userId":null,"traits":{"phone":"-"}`, "ignored identify"},
		{`"type":"alias","previousId":"a","userId":"u"`, "identity.linked alias account cookie"},
		{`"type":"alias","previousId":"a","anonymousId":"a","userId":"u"`, "identity.linked alias cookie account"},
		{`"type":"alias","previousId":"v","anonymousId":"a","userId":"u"`, "identity.linked alias cookie account account"},
		{`"previousId":"a@example.org","userId":"u"`, "identity.linked alias account email"},
		{`"type":"page"`, "ignored page"},
		{`"type":"SCREEN"`, "ignored screen"},
		{`"groupId":"g","userId":"u","traits":{"email":"office@example.org"}`, "ignored group"},
		{`"type":"track","event":"Video Played"`, "ignored track"},
		{`"type":"track","event":"track"`, "ignored track"},
		{`"type":"track"`, "missing_field event track"},
		{`"type":"track","event":"cart.added","properties":{"sku":"A"}`, "cart.added m-1 A"},
		{`"event":"Viewed Product","anonymous_id":"a","properties":{"id":5,"quantity":0,"category":["hats","red"]}`, "product.viewed m-1 5 hats cookie"},
		{`"type":"track","event":"Products Searched","properties":{"query":{"colour":"red"},"channel":"Web"}`, "product.searched m-1"},
		{added + `{"productId":"A","price":"149.00","quantity":"10","currency":"usd"}`, "cart.added m-1 A 10 149.00 USD"},
		{added + `{"SKU":"A","quantity":1.0}`, "cart.added m-1 A 1"},
		{added + `{"sku":"A","quantity":"1.5"}`, "quantity_invalid quantity Product Added"},
		{added + `{"sku":"A","price":"1,299"}`, "money_invalid price Product Added"},
		{added + `{"currency":"EUR","products":[{"sku":"A"},{},{"sku":"B"}]}`, "cart.added m-1 A EUR; missing_field sku Product Added; cart.added m-1#3 B EUR"},
		{added + `{"products":[` + strings.Repeat(`{},`, analytics.MaxSubjects) + `{}]}`, "too_many_items products Product Added"},
	} {
		if got := summariseCall(t, d, wiretest.SegmentCall(c[0])); got != c[1] {
			t.Errorf("%s = %s; want %s", c[0], got, c[1])
		}
	}
}

// Some characters are longer as we write them: a document within the limit may be
// beyond it once it is in our form.
func TestSegmentGrowsTooLong(t *testing.T) {
	d := newDecoder(t)
	doc := strings.Replace(wiretest.SegmentViewed, "GLS-7", strings.Repeat(`\b`, wire.MaxRecordBytes/6), 1)
	if e := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(doc)}); e.Reject == nil || e.Reject.Code != wire.CodeTooLarge {
		t.Errorf("%d bytes: %+v; want %s", len(doc), e.Reject, wire.CodeTooLarge)
	}
	packed := append([]byte("\x83\xa4type\xa5track\xa5event\xabCart Viewed\xa6userId\xdb\x00\x04\x00\x00"), make([]byte, 1<<18)...)
	e := wiretest.Decode(t, d, connectors.RawRecord{Value: packed, Headers: []connectors.Header{{Key: "content-type", Value: []byte("application/msgpack")}}})
	if e.Reject == nil || e.Reject.Code != wire.CodeTooLarge {
		t.Errorf("MessagePack of %d bytes: %+v; want %s", len(packed), e.Reject, wire.CodeTooLarge)
	}
}

// What is counted in floating point is meant to be round, and a rating is a string in
// Segment's own examples.
func TestSegmentNumbers(t *testing.T) {
	d := newDecoder(t)
	for _, c := range []struct {
		price, rating string
		want          event.Click
	}{
		{"59.970000000000006", `"5"`, event.Click{Price: 59_970_000, Score: 5}},
		{"18.999999999999996", "4.5", event.Click{Price: 19_000_000, Score: 5}},
		{`"18.99"`, `"4.4"`, event.Click{Price: 18_990_000, Score: 4}},
	} {
		doc := strings.Replace(strings.Replace(wiretest.SegmentViewed, "Product Viewed", "Product Reviewed", 1), "899.5", c.price+`,"rating":`+c.rating, 1)
		e := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(doc)})
		if e.Reject != nil {
			t.Errorf("price %s, rating %s: rejected: %+v", c.price, c.rating, e.Reject)
			continue
		}
		if got := e.Payload.Value.(*event.Click); got.Price != c.want.Price || got.Score != c.want.Score {
			t.Errorf("price %s, rating %s: %s and %d; want %s and %d", c.price, c.rating, got.Price, got.Score, c.want.Price, c.want.Score)
		}
	}
}

func TestSearchWithoutCountIsNotEmpty(t *testing.T) {
	d := newDecoder(t)
	for properties, want := range map[string]int64{
		`{"query":"shoe"}`: -1, `{"query":"shoe","totalResults":null}`: -1, `{"query":"shoe","total_results":0}`: 0, `{"totalResults":"12"}`: 12,
	} {
		call := wiretest.SegmentCall(`"type":"track","event":"Products Searched","properties":` + properties)
		e := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(call)})
		if e.Reject != nil {
			t.Errorf("%s: rejected: %+v", properties, e.Reject)
		} else if got := e.Payload.Value.(*event.Click).Found; got != want {
			t.Errorf("%s: found = %d; want %d", properties, got, want)
		}
	}
}

func TestSegmentRefused(t *testing.T) {
	d := newDecoder(t)
	for what, c := range map[string]struct{ old, new, code, field string }{
		"no number":              {`"messageId":"m-1",`, "", wire.CodeIDMissing, "id"},
		"no time":                {`"timestamp":"2026-11-21T09:00:00.5Z",`, "", wire.CodeMissingField, "time"},
		"a time of somewhere":    {"2026-11-21T09:00:00.5Z", "yesterday", wire.CodeTimeInvalid, "time"},
		"an article as a list":   {`"sku":"GLS-7"`, `"sku":["GLS-7"]`, wire.CodeWrongType, "sku"},
		"a price below nothing":  {"899.5", "-1", wire.CodeMoneyInvalid, "price"},
		"a channel of others":    {`"brand":"lens"`, `"channel":"fax"`, wire.CodeChannelUnknown, "channel"},
		"properties as a number": {`"properties":{`, `"properties":7,"other":{`, wire.CodeMissingField, "sku"},
	} {
		doc := strings.Replace(wiretest.SegmentViewed, c.old, c.new, 1)
		e := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(doc)})
		if e.Reject == nil || e.Reject.Code != c.code || e.Reject.Fields[0].Value != c.field {
			t.Errorf("%s: %+v; want %s at %s", what, e.Reject, c.code, c.field)
		}
	}
}

// A click without identifiers belongs to its session, and RudderStack numbers sessions by the clock.
func TestSessionStartIdentifiesNobody(t *testing.T) {
	call := wiretest.SegmentCall(`"type":"track","event":"Product Viewed","properties":{"sku":"A"},"context":{"sessionId":1795251600}`)
	e := wiretest.Decode(t, newDecoder(t), connectors.RawRecord{Value: []byte(call)})
	if click, ok := e.Payload.Value.(*event.Click); !ok || click.Session != "" {
		t.Errorf("payload = %+v, reject %+v; want a click without a session", e.Payload.Value, e.Reject)
	}
}

func TestBatchDefaults(t *testing.T) {
	events, _ := wiretest.Collect(newDecoder(t), connectors.RawRecord{Value: []byte(`{"sentAt":"2026-11-21T09:00:00Z","context":{"device":{"id":"d"}},"batch":[
		{"type":"track","event":"Cart Viewed","messageId":"1"},
		{"type":"track","event":"Cart Viewed","messageId":"2","context":{"traits":{"email":"a@example.org"}}}]}`)})
	for i := range 2 {
		if c, ok := events[i].Payload.Value.(*event.Click); !ok || len(c.Customer) != i+1 || events[i].Time != 1795251600_000000 {
			t.Errorf("member %d = %+v %+v; want the batch's time and device", i, events[i], c)
		}
	}
}

func TestPropertiesIdentifyNobody(t *testing.T) {
	call := wiretest.SegmentCall(`"type":"track","event":"Product Viewed","userId":"u",` +
		`"properties":{"sku":"A","email":"friend@example.org","phone":"13800138000"}`)
	if got, want := summariseCall(t, newDecoder(t), call), "product.viewed m-1 A account"; got != want {
		t.Errorf("call = %s; want %s", got, want)
	}
}
