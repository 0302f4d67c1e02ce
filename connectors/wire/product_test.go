package wire

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/operators/event"
)

func TestNamingNeverRefusesAProduct(t *testing.T) {
	const nothing = "||[]"
	long := strings.Repeat("x", MaxStringBytes+1)
	for _, c := range []struct{ members, want, unknown string }{
		{`"name":" Shirt ","style":"s","variant":[{"name":"size","value":"M"},{"name":"colour"}]`, "Shirt|s|[{size M}]", ""},
		{`"name":501,"style":4711,"variant":{"size":42,"fit":null,"colour":"red"}`, "501|4711|[{size 42} {colour red}]", ""},
		{`"style":"1E+05","variant":{"name":"size","value":"M"}`, "|1E+05|[{size M}]", ""},
		{`"variant":[{"size":"M"}]`, "||[{size M}]", ""}, // as a mapping copies an object
		{`"variant":[{"id":1,"name":"size","value":"M"}]`, "||[{size M}]", "variant[].id"},
		{`"name":"Shirt","keep_name":"yes","keep_style":false,"keep_variant":{}`, "Shirt||[]", "keep_name keep_variant"},
		{`"name":null,"style":"","variant":[]`, nothing, ""},
		{`"name":{"en":"Shirt"},"style":["a"],"variant":"M / Blue"`, nothing, "name style variant"},
		{`"name":"a\nb","style":true,"variant":7`, nothing, "name style variant"},
		{`"name":"` + long + `","style":"` + long[:600] + `","variant":{"size":"` + long + `"}`, nothing, "name style variant"},
		{`"name":"a","name":"b","variant":{"size":"M"},"variant":{"size":"L"}`, nothing, "name variant"},
		{`"name":"Shirt","variant":["M","Blue"]`, "Shirt||[]", "variant"},
		{`"variant":{"size":"M","colour":{"en":"red"}}`, nothing, "variant"},
		{`"variant":{"size":"M","Size":"L"}`, nothing, "variant"},
		{`"variant":{"id":7,"name":"M / Blue"}`, nothing, "variant"},
		{`"variant":[{"value":"M"}]`, nothing, "variant"},
		{`"variant":{"a":1,"b":1,"c":1,"d":1,"e":1,"f":1,"g":1,"h":1,"i":1}`, nothing, "variant"},
	} {
		body := []byte(`{"id":"1","source":"s","type":"product","time":"2026-11-21T09:00:00Z","sku":"a","attributes":[{"name":"n","value":"v"}],` + c.members + "}")
		e := newDecoder(t).Unmarshal("", body)
		p, isProduct := e.Payload.Value.(*event.Product)
		if !isProduct {
			t.Errorf("%.90s is refused: %+v", c.members, e.Reject)
			continue
		}
		got, unknown := fmt.Sprintf("%s|%s|%v", p.Name, p.Style, p.Variant), listUnknown(t, connectors.RawRecord{Value: body})
		if got != c.want || unknown != c.unknown || fmt.Sprint(p.Attributes) != "[{n v}]" {
			t.Errorf("%.90s = %s with %v, unknown %q; want %s, unknown %q", c.members, got, p.Attributes, unknown, c.want, c.unknown)
		}
	}
}
