package wire

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

const shirtRow = `{"id":"e2","source":"shop","type":"product","time":"2026-03-10T08:05:00Z","sku":"shirt","safety_stock":2}`

// changeOf puts rows into Debezium's envelope. The change is at 08:06.
func changeOf(op, before, after string) string {
	return fmt.Sprintf(`{"before":%s,"after":%s,"source":{"name":"erp","table":"t","ts_ms":1773129960000},"op":%q,"ts_ms":1773129990000}`, before, after, op)
}

func withSchema(payload string) string {
	return `{"schema":{"type":"struct","fields":[]},"payload":` + payload + `}`
}

func summariseChange(e operators.Event) string {
	if p, ok := e.Payload.Value.(*event.Product); ok {
		return fmt.Sprintf("%s %s deleted=%t %s", e.Source, p.SKU, p.Deleted, e.Time.Wall().Format("15:04"))
	} else if e.Reject != nil {
		return strings.TrimSpace(e.Reject.Code + " " + wiretest.FieldOf(e.Reject.Fields, FieldAtFault))
	}
	return e.Type
}

func TestCapturedChanges(t *testing.T) {
	const deleted, deletedLater, kept = "shop shirt deleted=true 08:05", "shop shirt deleted=true 08:06", "shop shirt deleted=false 08:05"
	typed := func(name string) []connectors.Header {
		return []connectors.Header{{Key: headerType, Value: []byte(name)}}
	}
	d := newDecoder(t)
	for _, c := range []struct {
		key, value, want string
		headers          []connectors.Header
	}{
		{value: wiretest.WithMembers(`"__deleted":"true"`, shirtRow), want: deleted},
		{value: wiretest.WithMembers(`"__deleted":true,"gtin":"0"`, shirtRow), want: deleted},
		{value: wiretest.WithMembers(`"__op":"d","__source_ts_ms":1773129960000`, shirtRow), want: deletedLater},
		{value: wiretest.WithMembers(`"__deleted":"false","__op":"u"`, shirtRow), want: kept},
		{value: shirtRow, headers: []connectors.Header{{Key: "__op", Value: []byte("d")}}, want: deleted},
		{value: withSchema(wiretest.WithMembers(`"__deleted":"true"`, shirtRow)), want: deleted},
		{value: `{"payload":` + shirtRow + `,"schema":null}`, want: kept},
		{value: wiretest.WithMembers(`"specversion":"1.0","data":{"sku":"shirt","__deleted":"true"}`, shirtRow), want: deleted},
		{value: changeOf("d", shirtRow, "null"), want: deletedLater},
		{value: withSchema(changeOf("d", shirtRow, "null")), want: deletedLater},
		{value: changeOf("u", "null", shirtRow), want: kept},
		{value: changeOf("r", "null", `{"type":"product","sku":"shirt"}`), want: "erp shirt deleted=false 08:06"},
		{value: changeOf("d", `{"sku":"shirt"}`, "null"), headers: typed("product"), want: "erp shirt deleted=true 08:06"},
		{value: changeOf("d", `{"sku":"shirt"}`, "null"), want: "missing_field type"},
		{value: changeOf("d", `{"type":"product"}`, "null"), want: "missing_field sku"},
		{value: changeOf("d", "null", "null"), want: "missing_field before"},
		{value: changeOf("t", "null", "null"), headers: typed("product.listed"), want: "missing_field after"},
		{value: changeOf("c", "null", counted), want: "stock.counted"},
		{value: changeOf("d", counted, "null"), want: CodeDeletion},
		{value: wiretest.WithMembers(`"__deleted":"true"`, wiretest.Placed), want: CodeDeletion + " __deleted"},
		{value: wiretest.WithMembers(`"__op":"d"`, counted), want: CodeDeletion + " __op"},
		{value: wiretest.WithMembers(`"deleted":true`, counted), want: CodeDeletion + " deleted"},
		{value: wiretest.WithMembers(`"__deleted":false,"deleted":0`, counted), want: "stock.counted"},
		{value: wiretest.WithMembers(`"deleted":[]`, counted), want: "stock.counted"},
		{value: strings.Replace(wiretest.Placed, `"sku"`, `"__deleted":true,"sku"`, 1), want: CodeDeletion + " lines[].__deleted"},
		{key: `{"sku":"shirt"}`, headers: typed("product"), want: "kafka/sales shirt deleted=true 08:07"},
		{key: withSchema(`{"type":"product","sku":"shirt"}`), want: "kafka/sales shirt deleted=true 08:07"},
		{key: `{"sku":"shirt"}`, want: CodeNoValue},
		{key: `{"sku":"shirt"}`, headers: typed("stock.counted"), want: CodeNoValue},
		{key: `{"sku`, want: CodeNoValue},
	} {
		r := connectors.RawRecord{Key: []byte(c.key), Headers: c.headers, Time: 1773130020_000000}
		if c.value != "" {
			r.Value = []byte(c.value)
		}
		if got := summariseChange(wiretest.Decode(t, d, r)); got != c.want {
			t.Errorf("Decode(%s%s, %s) = %s; want %s", c.key, c.value, c.headers, got, c.want)
		}
	}
}

// A row has one id through all its changes. A movement must keep it, or a snapshot would book it again.
func TestChangesOfARowAreNoDuplicates(t *testing.T) {
	d, seen := newDecoder(t), map[string]bool{}
	idOf := func(value string) string { return wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(value)}).ID }
	for _, value := range []string{shirtRow, wiretest.WithMembers(`"__deleted":"true"`, shirtRow), changeOf("c", "null", shirtRow),
		changeOf("u", shirtRow, shirtRow), changeOf("d", shirtRow, "null")} {
		id := idOf(value)
		if seen[id] || id != idOf(value) {
			t.Errorf("id of %s = %q; want one of its own, the same each time", value, id)
		}
		seen[id] = true
	}
	if id := idOf(changeOf("r", "null", counted)); id != "k-1" {
		t.Errorf("id of a movement in a snapshot = %q; want its own", id)
	}
}
