package wire

import (
	"reflect"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/operators"
)

// A dead letter shows enough to add up what was refused, and nothing else.
func TestRejectFields(t *testing.T) {
	d := newDecoder(t)
	got := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(edit(t, "GBP", "QQQ"))}).Reject.Fields
	want := []operators.Field{
		{Name: "field", Value: "currency"}, {Name: "type", Value: "order.placed"}, {Name: "source", Value: "web-uk"},
		{Name: "id", Value: "o-536365"}, {Name: "order", Value: "536365"}, {Name: "location", Value: "web-uk"},
		{Name: "channel", Value: "own_online"}, {Name: "currency", Value: "QQQ"}, {Name: "lines", Value: "1"},
		{Name: "lines[0].line", Value: "1"}, {Name: "lines[0].sku", Value: "85123A"}, {Name: "lines[0].quantity", Value: "6"},
		{Name: "lines[0].unit_price", Value: "2.55"},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("fields =\n%v\nwant\n%v", got, want)
	}
	for _, c := range []struct{ old, new, field, shown string }{
		{`"order":"536365"`, `"order":"wang@example.com"`, "order", Hidden},
		{`"order":"536365"`, `"order":"Wang Xiaoming"`, "order", Hidden},
		{`"order":"536365"`, `"order":{"phone":"13800138000"}`, "order", Hidden},
		{`"id":"o-536365"`, `"id":"wang@example.com"`, "id", ""},
		{`"quantity":6`, `"quantity":13800138000`, "lines[0].quantity", Hidden},
		{`"quantity":6`, `"quantity":80995`, "lines[0].quantity", "80995"},
	} {
		value := strings.Replace(edit(t, "GBP", "QQQ"), c.old, c.new, 1)
		e := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(value)})
		if e.Reject == nil || wiretest.FieldOf(e.Reject.Fields, c.field) != c.shown {
			t.Errorf("%s is shown in %+v; want %q", c.new, e.Reject, c.shown)
		}
		if strings.Contains(e.ID, "@") {
			t.Errorf("%s: the event's id is %q; want none", c.new, e.ID)
		}
	}
}

// A well decoded event that fails later shows the same as one that is refused.
func TestFields(t *testing.T) {
	d := newDecoder(t)
	e := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(wiretest.Placed)})
	want := []operators.Field{
		{Name: "order", Value: "536365"}, {Name: "channel", Value: "own_online"}, {Name: "location", Value: "web-uk"},
		{Name: "currency", Value: "GBP"}, {Name: "lines", Value: "1"}, {Name: "lines[0].line", Value: "1"},
		{Name: "lines[0].sku", Value: "85123A"}, {Name: "lines[0].quantity", Value: "6"}, {Name: "lines[0].unit_price", Value: "2.55"},
	}
	if got := ShownFields(e.Payload.Value); !reflect.DeepEqual(got, want) {
		t.Errorf("Fields(order) =\n%v\nwant\n%v", got, want)
	}
}
