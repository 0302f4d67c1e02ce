package registry_test

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"anabranch.dev/connectors/registry"
	"anabranch.dev/internal/testing/tier"
)

func avroSchema(text string, refs ...sr.SchemaReference) sr.Schema {
	return sr.Schema{Schema: text, References: refs}
}

func protoSchema(text string, refs ...sr.SchemaReference) sr.Schema {
	return sr.Schema{Schema: `syntax = "proto3"; ` + text, Type: sr.TypeProtobuf, References: refs}
}

func jsonSchema(text string) sr.Schema { return sr.Schema{Schema: text, Type: sr.TypeJSON} }

const connectDecimal = `{"title":"org.apache.kafka.connect.data.Decimal","connect.parameters":{"scale":"2"}}`

// protoField is a message with one field v, of a type from a file.
func protoField(file, name string) sr.Schema {
	return protoSchema(fmt.Sprintf(`import "%s.proto"; message M { %s v = 1; }`, file, name))
}

func refer(name string) sr.SchemaReference {
	return sr.SchemaReference{Name: name, Subject: name, Version: 1}
}

func long(n int64) string { return string(binary.AppendVarint(nil, n)) }

// subjects are what schemas can refer to.
var subjects = map[string]sr.Schema{
	"shop.Price":      avroSchema(`{"type":"fixed","name":"shop.Price","size":2,"logicalType":"decimal","precision":4,"scale":2}`),
	"shop.Line":       avroSchema(`{"type":"record","name":"shop.Line","fields":[{"name":"price","type":"Price"}]}`, refer("shop.Price")),
	"shop/line.proto": protoSchema(`package shop; message Line { string sku = 1; }`),
	"loop.proto":      protoSchema(`import "loop.proto";`, refer("loop.proto")),
}

var tree = avroSchema(`{"type":"record","name":"T","fields":[{"name":"t","type":{"type":"array","items":"T"}}]}`)

// formats spells out records by the specifications. Without want, a record must be refused.
var formats = []struct {
	schema     sr.Schema
	body, want string
}{
	{avroSchema(`"long"`), long(1<<63 - 1), `9223372036854775807`},
	{avroSchema(`"long"`), "\x02\x02", ``},
	{avroSchema(`"string"`), "\x08\"\né", `"\"\u000aé"`},
	{avroSchema(`"string"`), long(1 << 40), ``},
	{avroSchema(`"float"`), "\x85\xeb\x9f\x41", `19.99`},
	{avroSchema(`"float"`), "\x00\x00\xc0\x7f", `"NaN"`},
	{avroSchema(`{"type":"array","items":["null","long",{"type":"int","logicalType":"date"}]}`), "\x06\x00\x02\x02\x04\x01\x00", `[null,1,"1969-12-31"]`},
	{avroSchema(`{"type":"map","values":{"type":"enum","name":"E","symbols":["A","B"]}}`), "\x04\x02y\x02\x02x\x00\x00", `{"x":"A","y":"B"}`},
	{avroSchema(`{"type":"long","logicalType":"timestamp-millis"}`), long(-1), `"1969-12-31T23:59:59.999Z"`},
	{avroSchema(`{"type":"long","logicalType":"time-micros"}`), long(3661_500_000), `"01:01:01.5"`},
	{avroSchema(`["null",{"type":"long","connect.name":"io.debezium.time.MicroTimestamp"}]`), "\x02\x02", `"1970-01-01T00:00:00.000001\u005a"`},
	{avroSchema(`[{"type":"bytes","logicalType":"big-decimal"}]`), "\x00\x06\x02\x7b\x02", `12.3`},
	{avroSchema(`{"type":"fixed","name":"U","size":16,"logicalType":"uuid"}`), "0123456789abcdef", `"30313233-3435-3637-3839-616263646566"`},
	{avroSchema(`{"type":"record","name":"my-db.R","fields":[{"name":"a","default":null,"type":{"type":"record","name":"V","connect.name":"io.debezium.data.VariableScaleDecimal",
		"fields":[{"name":"scale","type":"int"},{"name":"value","type":"bytes"}]}},{"name":"b","type":["null","V"]}]}`), "\x04\x02\x05\x02\x00\x02\xff", `{"a":0.05,"b":-1}`},
	{avroSchema(`{"type":"array","items":["shop.Line","shop.Price"]}`, refer("shop.Line"), refer("shop.Price")), "\x04\x00\x07\xcf\x02\xff\xff\x00", `[{"price":19.99},-0.01]`},
	{avroSchema(`{"type":"array","items":"boolean"}`), "\x03\x04\x01\x00\x02\x01\x00", `[true,false,true]`},
	{avroSchema(`{"type":"record","name":"R","namespace":"a","fields":[{"name":"a","type":"F"},{"name":"b","type":{"type":"fixed","name":"F","size":1}},
		{"name":"c","type":{"type":"fixed","name":"F","namespace":"b","size":3}},{"name":"d","type":{"type":"b.F"}}]}`), "aaabcabc", `{"a":"YQ==","b":"YQ==","c":"YWJj","d":"YWJj"}`},
	{avroSchema(`"int"`), long(1 << 31), ``},
	{avroSchema(`"double"`), "\x00\x00\x00\x00\x00\x00\xf8\x3f", `1.5`},
	{avroSchema(`{"type":"enum","name":"E","symbols":["A"]}`), "\x02", ``},
	{avroSchema(`{"type":"map","values":"int"}`), "\x06\x02b\x02\x02a\x04\x02b\x06\x00", `{"a":2,"b":3}`},
	{avroSchema(`{"type":"record","name":"record","fields":[{"name":"n","type":"int"},{"name":"a","type":["null","record"]}]}`), "\x02\x02\x04\x00", `{"a":{"a":null,"n":2},"n":1}`},
	{avroSchema(`{"type":"record","name":"a.R","fields":[{"name":"a","type":"F"},{"name":"b","type":{"type":"fixed","name":"F","namespace":"","size":1}}]}`), "aa", `{"a":"YQ==","b":"YQ=="}`},
	{avroSchema(`"shop.Price"`, refer("shop.Price"), sr.SchemaReference{Name: "again", Subject: "shop.Price", Version: 1}), "\x07\xcf", `19.99`},
	{avroSchema(`{"type":"shop.Price","logicalType":"decimal","scale":1}`, refer("shop.Price")), "\x07\xcf", `199.9`},
	{tree, "\x02\x00\x00", `{"t":[{"t":[]}]}`},

	{protoSchema(`message M { enum E { A = 0; } int32 n = 1; string s = 2; E e = 3; optional int32 o = 4; M m = 5; repeated E r = 6; }`), "\x00\x30\x07\x78\x01", `{"n":0,"s":"","e":"A","r":[7]}`},
	{protoSchema(`message M { fixed64 n = 1 [(confluent.field_meta) = {doc: "x"}]; map<int32, bool> m = 2; }`),
		"\x00\x09\xff\xff\xff\xff\xff\xff\xff\xff\x12\x04\x08\x02\x10\x01\x12\x00", `{"n":18446744073709551615,"m":{"0":false,"2":true}}`},
	{protoSchema(`message A {} message B { map<string, string> m = 1; message C { sint64 n = 1; } }`), "\x04\x02\x00\x08\x01", `{"n":-1}`},
	{protoSchema(`message M { repeated .M.TagsEntry tags = 1; message TagsEntry { option map_entry = true; string key = 1; string value = 2; } message N { M m = 1; } }`),
		"\x04\x00\x02\x0a\x05\x0a\x03\x0a\x01k", `{"m":{"tags":{"k":""}}}`},
	{sr.Schema{Type: sr.TypeProtobuf, Schema: "/* \" */ message/**/M { // '\n optional string s = 1 [default = '/*\\'//*/']; } //"}, "\x00", `{"s":"/*'//*/"}`},
	{protoSchema(`message A {}`), "\x02\x02", ``},
	{protoSchema(`message A {}`), "\x02\x01", ``},
	{protoSchema(`message A {}`), "\x00\x0a\x7f", ``},
	{protoSchema(`import "shop/line.proto"; message M { repeated shop.Line lines = 1; }`, refer("shop/line.proto")), "\x00\x0a\x03\x0a\x01x", `{"lines":[{"sku":"x"}]}`},
	{sr.Schema{Type: sr.TypeProtobuf, Schema: `message M { optional int32 n = 1 [default = 3]; optional int32 o = 2; }`}, "\x00", `{"n":3}`},
	{sr.Schema{Type: sr.TypeProtobuf, Schema: `edition = "2023"; message M { int32 n = 1 [features.field_presence = IMPLICIT]; int32 o = 2; }`}, "\x00", `{"n":0}`},
	{sr.Schema{Type: sr.TypeProtobuf, Schema: `IgMKAU0=`}, "\x00", `{}`},
	{sr.Schema{Type: sr.TypeProtobuf, Schema: `IiUKAU0SDAoEY29kZRgBIAEoCRISCgp1bml0X2NvdW50GAIgASgFYgZwcm90bzM=`}, "\x00\x10\x28", `{"code":"","unit_count":40}`}, // no json_name
	// These are as Karapace writes them.
	{protoSchema(`option optimize_for = 1; message M { reserved 2, 4 to 6, "a", "b", 9; int32 reserved = 1; }`), "\x00", `{"reserved":0}`},
	{protoSchema(`message M { E e = 1; enum E { A = 0; B = 1; C = 1; } }`), "\x00\x08\x01", `{"e":"B"}`},
	{protoSchema(`package p; message M { repeated .p.M.UnitPricesEntry unit_prices = 1; message UnitPricesEntry { string key = 1; .p.M.N value = 2; } message N { .p.M m = 1; } }`),
		"\x04\x00\x02\x0a\x05\x0a\x03\x0a\x01k", `{"m":{"unit_prices":{"k":{}}}}`},
	{sr.Schema{Type: sr.TypeProtobuf, Schema: `message M { int32 n = 1; repeated .M.TEntry t = 2; message TEntry { string key = 1; int32 value = 2; } }`},
		"\x00\x08\x01\x12\x03\x0a\x01k", `{"n":1,"t":{"k":0}}`},
	// These pairs are no maps.
	{protoSchema(`message M { repeated TEntry t = 1; message TEntry { string key = 1; int32 value = 2; } }`), "\x00", `{"t":[]}`},
	{protoSchema(`message M { repeated .M.TEntry t = 1; .M.TEntry one = 2; message TEntry { string key = 1; int32 value = 2; } }`), "\x00", `{"t":[]}`},
	{protoField("google/protobuf/timestamp", "google.protobuf.Timestamp"), "\x00\x0a\x02\x08\x3c", `{"v":"1970-01-01T00:01:00Z"}`},
	{protoField("google/protobuf/duration", "google.protobuf.Duration"), "\x00\x0a\x02\x08\x3c", `{"v":"60s"}`},
	{protoField("google/protobuf/wrappers", "google.protobuf.Int64Value"), "\x00\x0a\x00", `{"v":0}`},
	{protoField("google/protobuf/struct", "google.protobuf.Struct"), "\x00\x0a\x09\x0a\x07\x0a\x01k\x12\x02\x20\x01", `{"v":{"k":true}}`},
	{protoField("confluent/type/decimal", "confluent.type.Decimal"), "\x00\x0a\x06\x0a\x02\x07\xcf\x18\x02", `{"v":19.99}`},
	{protoField("confluent/type/decimal", "confluent.type.Decimal"), "\x00\x0a\x05\x18\xff\xff\xff\x7f", ``},
	{protoField("google/type/date", "google.type.Date"), "\x00\x0a\x07\x08\xea\x0f\x10\x03\x18\x01", `{"v":"2026-03-01"}`},
	{protoField("google/type/timeofday", "google.type.TimeOfDay"), "\x00\x0a\x02\x08\x09", `{"v":"09:00:00"}`},
	{protoField("google/type/money", "google.type.Money"), "\x00\x0a\x09\x0a\x03EUR\x10\x0a\x18\x64", `{"v":{"currency_code":"EUR","units":10,"nanos":100,"amount":10.0000001}}`},
	{protoSchema(`import "google/type/` + strings.ReplaceAll("calendar_period color datetime dayofweek decimal expr fraction interval latlng localized_text month phone_number postal_address quaternion",
		" ", `.proto"; import "google/type/`) + `.proto"; import "confluent/meta.proto"; import "confluent/types/decimal.proto"; message M {}`), "\x00", `{}`},

	{sr.Schema{Type: sr.TypeJSON, Schema: `{"$ref":"other.json"}`}, `{"n":1.10}`, `{"n":1.10}`},
	{sr.Schema{Type: sr.TypeJSON, Schema: `true`}, `{"n":`, ``},
	{sr.Schema{Type: sr.TypeJSON, Schema: `{"properties":{"d":{"connect.index":0,"oneOf":[{"type":"null"},{"title":"io.debezium.time.Date"}]}}}`}, `{"d":1,"n":1.10}`, `{"d":"1970-01-02","n":1.10}`},
	{jsonSchema(`{"items":{"oneOf":[` + connectDecimal + `,{"type":"null"}]}}`), `["B88=", "/w==", 1.5, "2.50", null]`, `[19.99,-0.01,1.5,"2.50",null]`},
	{jsonSchema(`{"additionalProperties":{"$ref":"#/definitions/d"},"properties":{"s":{}},"definitions":{"d":` + connectDecimal + `}}`), `{"a":"B88=","s":"B88="}`, `{"a":19.99,"s":"B88="}`},
	{jsonSchema(`{"connect.version":1,"title":"io.debezium.data.VariableScaleDecimal"}`), `{"scale":1,"value":"B88="}`, `199.9`},
	{jsonSchema(`{"connect.version":1,"$ref":"#"}`), `{}`, `{}`},
	{jsonSchema(connectDecimal), `"?"`, ``},
}

func TestFormats(t *testing.T) {
	for _, c := range formats {
		got, _, err := fetchSchema(t, c.schema).AppendJSON([]byte("x"), frame(1, c.body))
		if string(got) != "x"+c.want || (err != nil) != (c.want == "") || errors.Is(err, registry.ErrSchemaInvalid) {
			t.Errorf("AppendJSON(x, %q) with %s = %s, %v; want x%s", c.body, c.schema.Schema, got, err, c.want)
		}
	}
}

func TestSchemasThatCannotBeCompiled(t *testing.T) {
	file := filepath.Join(t.TempDir(), "local.proto")
	if err := os.WriteFile(file, []byte(`syntax = "proto3";`), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, s := range []sr.Schema{
		avroSchema(`{`), avroSchema(`"Other"`), avroSchema(`"int"`, refer("missing")), avroSchema(`"int"`, refer("..")),
		avroSchema(`"int"` + strings.Repeat(" ", 2<<20)), protoSchema(`message {`), {Type: sr.TypeJSON, Schema: `{`},
		protoSchema(`import "` + file + `"; message M {}`), protoSchema(`import "loop.proto"; message M {}`, refer("loop.proto")),
	} {
		if _, _, err := fetchSchema(t, s).AppendJSON(nil, frame(1, "\x00")); !errors.Is(err, registry.ErrSchemaInvalid) {
			t.Errorf("AppendJSON with %.80s = %v; want ErrSchemaInvalid", s.Schema, err)
		}
	}
}

func TestRecordsCannotExhaustMemory(t *testing.T) {
	tier.Require(t, tier.CI) // allocates much
	doubling := `{"type":"record","name":"R0","fields":[]}`
	for i := range 40 {
		doubling = fmt.Sprintf(`{"type":"record","name":"R%d","fields":[{"name":"a","type":%s},{"name":"b","type":"R%d"}]}`, i+1, doubling, i)
	}
	for name, c := range map[string]struct {
		schema sr.Schema
		body   string
	}{
		"values of no bytes": {avroSchema(`{"type":"array","items":{"type":"array","items":"null"}}`), long(10_000) + strings.Repeat(long(4000)+"\x00", 10_000) + "\x00"},
		"doubling records":   {avroSchema(doubling), ""},
		"claimed lengths":    {tree, strings.Repeat(long(100_000), 100_000)},
		"claimed maps":       {avroSchema(`{"type":"record","name":"T","fields":[{"name":"t","type":{"type":"map","values":"T"}}]}`), strings.Repeat(long(50_000)+"\x00", 100_000)},
		"claimed unions":     {avroSchema(`{"type":"record","name":"T","fields":[{"name":"t","type":{"type":"array","items":["null","T"]}}]}`), strings.Repeat(long(100_000)+"\x02", 200_000)},
		"repeated keys": {avroSchema(`{"type":"array","items":{"type":"map","values":{"type":"enum","name":"E","symbols":["A","` + strings.Repeat("x", 1<<20) + `"]}}}`),
			long(100) + strings.Repeat("\x08\x00\x02\x00\x02\x00\x02\x00\x00\x00", 100) + "\x00"},
		"deep nesting":   {tree, strings.Repeat("\x02", 1<<20)},
		"empty messages": {protoSchema(`message M { repeated M children = 1; }`), "\x00" + strings.Repeat("\x0a\x00", 1<<19)},
		"long names":     {protoSchema(`message M { repeated M ` + strings.Repeat("n", 10_000) + ` = 1; }`), "\x00" + strings.Repeat("\x0a\x00", 50_000)},
	} {
		r := fetchSchema(t, c.schema)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, _, err := r.AppendJSON(nil, frame(1, c.body))
		runtime.ReadMemStats(&after)
		if used := (after.TotalAlloc - before.TotalAlloc) >> 20; err == nil || used > 200 {
			t.Errorf("%s: AppendJSON = %v after allocating %d MiB; want an error within 200 MiB", name, err, used)
		}
	}
}

func FuzzAppendJSON(f *testing.F) {
	var registries []*registry.Registry
	for i, c := range formats {
		registries = append(registries, fetchSchema(f, c.schema))
		f.Add(uint8(i), c.body)
	}
	f.Fuzz(func(t *testing.T, i uint8, body string) {
		r := registries[int(i)%len(registries)]
		got, _, err := r.AppendJSON(nil, frame(1, body))
		again, _, _ := r.AppendJSON(nil, frame(1, body))
		if err == nil && !json.Valid(got) || !bytes.Equal(got, again) || strings.Contains(fmt.Sprint(err), "panicked") {
			t.Errorf("AppendJSON(%q) = %s, %v, and then %s", body, got, err, again)
		}
	})
}
