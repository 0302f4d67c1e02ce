package mapping_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"reflect"
	"regexp"
	"strings"
	"sync"
	"testing"

	"go.yaml.in/yaml/v4"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/mapping"
	"anabranch.dev/connectors/registry"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

var retailEvents = sync.OnceValue(func() *wire.Decoder {
	d := wire.NewKeylessDecoder(retailwire.Formats()...)
	return must(d, d.AddInputs(must(retail.Plan())))
})

// parseTopic reads a mapping in YAML, or a file that holds one.
func parseTopic(text string) connectors.Topic {
	var spec map[string]any
	must(0, yaml.Unmarshal([]byte(text), &spec))
	if inner, ok := spec["mapping"].(map[string]any); ok {
		spec = inner
	}
	return connectors.Topic{Name: "shop", Mapping: string(must(json.Marshal(spec)))}
}

func compile(text string) *mapping.Decoder {
	return must(mapping.New(parseTopic(text), retailEvents(), nil))
}

// makeRecord makes a record of 07:00 on 20 November 2026. An empty value makes a tombstone.
func makeRecord(value string) *connectors.RawRecord {
	r := &connectors.RawRecord{Partition: 2, Offset: 5, Time: 1795158000 * state.Second, Key: []byte(`{"no":"cap"}`),
		Headers: []connectors.Header{{Key: "X-Shop", Value: []byte("north")}}}
	if value != "" {
		r.Value = []byte(value)
	}
	return r
}

func decode(d connectors.Decoder, r *connectors.RawRecord) (events []operators.Event) {
	d.Decode("", r, func(e operators.Event) { events = append(events, e) })
	return events
}

// describe prints a line for each event.
func describe(events []operators.Event) string {
	var lines []string
	for _, e := range events {
		if e.Reject == nil {
			lines = append(lines, string(wire.MarshalEvent(&e)))
		} else {
			_, why := wire.ExplainReject(e.Reject)
			lines = append(lines, fmt.Sprintf("%s %s: %s", e.ID, e.Reject.Code, why))
		}
	}
	return strings.Join(lines, "\n")
}

// expect compares a record's events with a line each, in which … stands for any text.
func expect(t *testing.T, d connectors.Decoder, r *connectors.RawRecord, want string) {
	t.Helper()
	pattern := "^.*" + strings.NewReplacer("…", ".*", "\n", ".*\n.*").Replace(regexp.QuoteMeta(want)) + ".*$"
	if got := describe(decode(d, r)); !regexp.MustCompile(pattern).MatchString(got) {
		t.Errorf("Decode(%.200s) =\n%.900s\nwant\n%s", r.Value, got, want)
	}
}

func TestDocumentedMappings(t *testing.T) {
	blocks := regexp.MustCompile("(?s)test=TestDocumentedMappings\n(.*?)\n```").FindAllStringSubmatch(string(must(os.ReadFile("../../docs/reference/mappings.md"))), -1)
	if len(blocks) == 0 {
		t.Fatal("the page has no examples")
	}
	for i := 0; i < len(blocks); i += 2 {
		record, event, _ := strings.Cut(blocks[i+1][1], "\n")
		for _, member := range regexp.MustCompile(`"\w+": [^,[}]+`).FindAllString(event, -1) {
			expect(t, compile(blocks[i][1]), makeRecord(record), strings.Replace(member, ": ", ":", 1))
		}
	}
}

func TestValues(t *testing.T) {
	const failed = "mapping_failed"
	for _, c := range [][4]string{ // a field, its value in the mapping, $.v, and the result
		{"sku", `$.v`, `18446744073709551615`, `"18446744073709551615"`},
		{"sku", `$.v`, `"a\"\u00e9"`, `"a\"é"`},
		{"sku", `$.v`, `{"a":1}`, "wrong_type"},
		{"sku", `$.w`, `1`, "missing_field…the mapping reads $.w"},
		{"sku", `$.v.$oid`, `{"$oid":"5a"}`, `"5a"`},
		{"quantity", `$.v`, `{"$numberLong":"12"}`, `12,`},
		{"quantity", `[{when: {$.v: {below: 0}}, from: 0}, $.v]`, `-2`, `0,`},
		{"time", `{from: $.v, unit: milliseconds}`, `{"$date":{"$numberLong":"1795158001000"}}`, `"2026-11-20T07:00:01Z"`},
		{"sku", `"$.v[-1]['a b']"`, `[1,{"a b":"x"}]`, `"x"`},
		{"sku", `"$.v[k=b].n"`, `[{"k":"a","n":1},{"k":"b","n":2}]`, `"2"`},
		{"sku", `$.v.a.0`, `"{\"a\":[7]}"`, `"7"`},
		{"sku", `$.v.a`, `"{\"a\""`, "malformed_json"},
		{"sku", `"{$key.no}/{$headers.x-shop}/{$topic}/{$partition}/{$offset}"`, `1`, `"cap/north/shop/2/5"`},
		{"sku", `["a-{$.w}", $.v, $$5]`, `null`, `"$5"`},
		{"sku", `{from: $.v, extract: "/(\\w+)$", case: upper}`, `"gid://x/ab"`, `"AB"`},
		{"sku", `{from: $.v, table: {"1": a}}`, `1`, `"a"`},
		{"sku", `{from: $.v, table: {"1": a}}`, `2`, failed},
		{"sku", `{from: $.v, table: {"1": a}, default: b}`, `2`, `"b"`},
		{"sku", `{when: {$.v: {above: 1, at_most: 2}}, from: a, default: b}`, `"2.0"`, `"a"`},
		{"sku", `{when: {$.v: "7"}, from: a, default: b}`, `"007"`, `"b"`},
		{"sku", `{when: {$.v: {exists: true}}, from: a, default: b}`, `[]`, `"b"`},
		{"sku", `{from: $.v, unit: days}`, `20777`, `"2026-11-20"`},
		{"sku", `{from: $.v, divide: 100}`, `9007199254740993`, `"90071992547409.93"`},
		{"sku", `{from: $.v, divide: 100}`, `-5`, `"-0.05"`},
		{"sku", `{from: $.v, base64_scale: 2}`, `"B88="`, `"19.99"`},
		{"quantity", `{from: $.v, divide: 100}`, `1000`, `10,`},
		{"quantity", `{from: $.v, multiply: -2, subtract: 1}`, `-3`, `5,`},
		{"quantity", `{from: 1, divide: $.v}`, `0`, failed},
		{"quantity", `$.v`, `" 010"`, `10,`},
		{"quantity", `$.v`, `"1,\"pool\":\"x\""`, "wrong_type"},
		{"quantity", `$.v`, `"1.5"`, "quantity_invalid"},
		{"time", `{from: $.v, unit: nanoseconds}`, `1795158001000002000`, `"2026-11-20T07:00:01.000002Z"`},
		{"time", `{from: $.v, unit: seconds}`, `1795158001000`, failed},
		{"time", `{from: $.v, zone: Europe/Berlin}`, `"2026-10-25 02:30:01.5"`, `"2026-10-25T00:30:01.5Z"`},
		{"time", `{from: $.v, zone: Europe/Berlin}`, `"2026-10-25T09:00:00Z"`, `"2026-10-25T09:00:00Z"`},
		{"time", `{from: $.v, zone: Europe/Berlin, unit: microseconds}`, `"2026-10-25T09:00:00Z"`, `"2026-10-25T08:00:00Z"`},
		{"time", `{from: $.v, zone: Asia/Kolkata, layout: "M/d/yy h:mm a"}`, `"3/4/26 1:00 PM"`, `"2026-03-04T07:30:00Z"`},
		{"time", `$.v`, `"2026-10-25 09:00:00"`, "time_invalid…zone"},
	} {
		fields := map[string]string{"sku": "a", "quantity": "1", "time": "$timestamp"}
		fields[c[0]] = c[1]
		d := compile(fmt.Sprintf("{type: stock.counted, time: %s, fields: {sku: %s, location: l, quantity: %s}}", fields["time"], fields["sku"], fields["quantity"]))
		if c[3][0] < 'a' {
			c[3] = `"` + c[0] + `":` + c[3]
		}
		expect(t, d, makeRecord(`{"v":`+c[2]+`}`), c[3])
	}
}

func change(op, row string) string {
	side := map[bool]string{true: "before", false: "after"}[op == "d"]
	return fmt.Sprintf(`{"op":%q,%q:%s,"source":{"ts_ms":1795150000000,"lsn":7}}`, op, side, row)
}

const (
	products = `type: product, fields: {sku: $.no, brand: {from: $.b, table: {x: y}}, category: $.c, without_stock: $.fee}`
	counts   = `{type: stock.counted, each: $.rows, where: {$item.n: {not: 9}}, fields: {sku: $item.no, location: l, quantity: {from: $item.n, add: 0}}}`
	cancels  = `type: order.cancelled, fields: {order: $.no}`
)

// stories are a mapping, a record and its events.
var stories = [][3]string{
	{"{" + products + "}", `{"no":1,"fee":"Y","type":"x"}`, `{"id":"2-5-1795158000000","source":"kafka/shop","type":"product","time":"2026-11-20T07:00:00Z"…"without_stock":true`},
	{"{" + products + "}", ``, `"sku":"cap"…"deleted":true`},
	{"{" + products + "}", "\ufeff" + `{"no":1}`, `"sku":"1"`},
	{"{" + products + "}", `{"no":1,}`, `malformed_json…at byte 8`},
	{"{when: {$.status: a, $.name: b, $.x: c}, " + cancels + "}", `{"status":"held","name":"secret"}`, `mapping_unmatched…$.name is (hidden); $.status is "held"; $.x is absent`},
	{"{rules: [{when: {$.no: {matches: ^T}}, ignore: true}, {" + cancels + "}]}", `{"no":"T1"}`, `ignored: mapping.rules[0]`},
	{"{id: $.no, rules: [{continue: true, " + products + "}, {" + cancels + "}]}", `{"no":1}`, "\"1#1\"…product\n\"1#2\"…order.cancelled"},
	{counts, `{"rows":[{"no":"a","n":9},{"no":"b","n":"x"},{"no":"c","n":0}]}`, "0/2 mapping_failed\n0/3…\"c\""},
	{counts, `{"rows":[]}`, "ignored"},
	{counts, `{}`, "mapping_failed…no such list"},
	{`{type: order.cancelled, fields: {order: o, lines: {each: $, fields: {line: $item.l, sku: $item.s, quantity: $item.q}}}}`, `[{"x":1}]`, "missing_field: lines[0].line"},
	{`{type: order.cancelled, fields: {order: o, lines: {each: $.a, fields: {line: 1, sku: s, quantity: 1}}}}`, `{}`, "mapping_failed…no lines"},
	{`{type: order.cancelled, copy: $, fields: {lines: {each: $.a, copy: $item, fields: {line: $position}}}}`, `{"id":3,"order":4,"a":{"sku":5,"quantity":"6"}}`, `"id":"3"…"order":"4"…"line":1,"sku":"5","quantity":6`},
	{`{type: {from: $.t, table: {c: order.cancelled}}}`, `{"t":"c","order":4}`, `order.cancelled…"order":"4"`},
	{`{type: order.cancelled}`, `{"order":4,"dry_run":true}`, `dry_run_unsupported`},
	{`{type: tags.read, fields: {reader: r, reads: {each: $, fields: {epc: $item}}}}`, `["3074257BF7194E4000001A85"]`, `{"id"…tags.read`},
	{`{type: sale.completed, fields: {receipt: r, channel: own_store, location: l, currency: EUR, lines: [{line: 1, sku: s, quantity: 1, unit_price: 1, epcs: $}]}}`, `["TAG-17"]`, `"epcs":["TAG-17"]`},

	{`{type: product}`, `{"id":7,"sku":"a"}`, `"id":"2-5-`},
	{`{type: stock.counted}`, `{"sku":"a","location":"l","quantity":4,"time":"2026-01-01T00:00:00Z","__op":"d"}`, `11-20T07…"quantity":0`},
	{"{" + products + "}", `{"no":"a","__deleted":"true"}`, `"deleted":true`},
	{"{when: {$.__deleted: true}, " + cancels + "}", `{"no":"a","__deleted":"true"}`, `"order":"a"`},
	{"{format: debezium, time: $.at, " + products + "}", `{"no":"a","at":"2026-11-19T00:00:00Z","__deleted":true}`, `11-19T…"deleted":true`},
	{"{format: debezium, time: {when: {$op: r}, from: $.at}, " + products + "}", change("c", `{"no":"a","at":"2026-11-19T00:00:00Z"}`), `04:46:40Z`},
	{"{format: debezium, rules: [{when: {$.c: hats}, " + products + "}, {ignore: true}]}", change("d", `{"no":"a"}`), `mapping_unmatched…REPLICA IDENTITY`},
	{"{format: debezium, rules: [{when: {$.c: hats}, " + products + "}, {ignore: true}]}", change("d", `{"no":"a","c":"fees"}`), `ignored`},
	{"{format: debezium, tombstones: delete, " + products + "}", `{"no":"a","__source_ts_ms":1795150000000}`, `07:00:00Z`},
	{"{format: debezium, " + products + "}", change("r", `{"no":"a"}`), `"time":"2026-11-20T04:46:40Z","sku":"a"`},
	{"{format: debezium, time: $.at, " + products + "}", change("d", `{"no":"a","b":0,"at":0}`), `04:46:40Z","sku":"a"…"deleted":true`},
	{"{format: debezium, " + products + "}", `{"no":"a","__deleted":"true"}`, `"deleted":true`},
	{"{format: debezium, " + products + "}", change("d", `{"id":1}`), `missing_field…REPLICA IDENTITY`},
	{"{format: debezium, " + products + "}", change("u", `{"no":"a","b":"__debezium_unavailable_value"}`), `mapping_failed…REPLICA IDENTITY`},
	{"{format: debezium, " + products + "}", change("t", `null`), `deletion_unsupported`},
	{"{format: debezium, " + products + "}", `{"ts_ms":1}`, `ignored`},
	{"{format: debezium, " + products + "}", ``, `"sku":"cap"…"deleted":true`},
	{"{format: debezium, " + products + "}", `{"schema":null,"payload":null}`, `"sku":"cap"…"deleted":true`},
	{"{format: debezium, type: product, fields: {sku: [$.code, $.no]}}", ``, `ignored`},
	{"{format: debezium, rules: [{when: {$op: d}, ignore: true}, {" + products + "}]}", ``, `ignored`},
	{"{format: debezium, rules: [{when: {$.c: fees}, ignore: true}, {" + products + "}]}", ``, `ignored`},
	{"{format: debezium, rules: [{when: {$op: d}, continue: true, " + cancels + "}, {when: {$op: u}, " + products + "}]}", ``, `ignored`},
	{"{format: debezium, tombstones: delete, " + products + "}", ``, `"sku":"cap"…"deleted":true`},
	{"{format: debezium, type: stock.counted}", change("c", `{"sku":1,"location":2,"quantity":{"scale":1,"value":"Hg=="}}`), `"quantity":3`},
	{"{format: debezium, " + cancels + "}", change("d", `{"no":"a"}`), `ignored`},
	{"{format: debezium, when: {$op: d}, " + cancels + "}", change("d", `{"no":"a"}`), `"order":"a"`},
	{"{format: outbox, " + products + "}", change("d", `{"id":1,"payload":{"no":"a"}}`), `ignored`},
	{"{format: outbox, " + cancels + "}", change("u", `{"id":1,"payload":{"no":"a"}}`), `ignored`},
	{"{format: outbox, " + cancels + "}", `{"id":1,"payload":{"no":"a"}}`, `"id":"1"…"order":"a"`},
	{"{format: outbox, " + cancels + "}", `{"schema":{"type":"string"},"payload":"{\"id\":1,\"no\":\"a\"}"}`, `"id":"2-5-…"order":"a"`},
}

func TestStories(t *testing.T) {
	for _, s := range stories {
		expect(t, compile(s[0]), makeRecord(s[1]), s[2])
	}
}

func TestTombstoneIsNotIgnoredIfNothingElseDeletes(t *testing.T) {
	for _, c := range [][3]string{ // a setting, the row before the tombstone, and the result
		{"", `{"no":"cap"}`, "deletion_unsupported…tombstones: delete"},
		{"", `{"no":"cap","__deleted":"true"}`, `"deleted":true`},
		{"", change("d", `{"no":"cap"}`), `"deleted":true`},
		{"tombstones: ignore, ", `{"no":"cap"}`, "ignored"},
	} {
		d := compile("{format: debezium, " + c[0] + products + "}")
		decode(d, makeRecord(c[1]))
		expect(t, d, makeRecord(""), c[2])
	}
}

func TestAddedTopicIsReadLikeItsInput(t *testing.T) {
	for input, value := range map[string]string{"rfid": `{"uptime":5}`, "clicks": `{"tagId":"GTM-1"}`} {
		var events []operators.Event
		for _, alias := range []string{input, input + ":shop", input + "2"} {
			compile("{}").Decode(alias, makeRecord(value), func(e operators.Event) { events = append(events, e) })
		}
		if len(events) != 3 || describe(events[:1]) != describe(events[1:2]) || describe(events[:1]) == describe(events[2:]) {
			t.Errorf("%s: want only the first two alike:\n%s", input, describe(events))
		}
	}
}

func TestFaultyMappings(t *testing.T) {
	for text, want := range map[string]string{
		`{feilds: {}}`:                           `mapping: unknown key "feilds"`,
		`{type: order.plcaed}`:                   "order.placed",
		`{type: policy.published}`:               "only the API",
		`{type: product, fields: {skew: a}}`:     `the required field "sku" is missing`,
		`{type: product, fields: {sku: $no}}`:    "is written $.name",
		`{type: product, fields: {sku: $item}}`:  "need an enclosing 'each'",
		`{type: product, fields: {sku: a-$.b}}`:  "must be in braces",
		`{type: product, id: uuid}`:              "constant id",
		`{type: $.t, fields: {sku: a}}`:          `constant "type"`,
		`{time: {from: $.t, zone: Mars}}`:        "not a time zone",
		`{time: {from: $.t, layout: "%Y"}}`:      "write a layout",
		`{when: {status: a}}`:                    "is not a path",
		`{when: a == b}`:                         "a condition lists",
		`{when: {$.a: {equals: b}}}`:             "unknown test",
		`{rules: [{ignore: true}, {}]}`:          "rule is unreachable",
		`{type: price, fields: {channel: web}}`:  "own_online",
		`{type: location, fields: {lat: north}}`: "not a number",

		`{type: order.placed, fields: {lines: {each: $.a, fields: {qty: 1}}}}`: `mapping.fields.lines.fields: unknown key "qty"`,
	} {
		if _, err := mapping.New(parseTopic(text), retailEvents(), nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("New(%s) = %v; want %q", text, err, want)
		}
	}
}

func TestChangesOfARowHaveTheirOwnIDs(t *testing.T) {
	d := compile("{format: debezium, id: $.no, " + products + "}")
	first, again := makeRecord(change("u", `{"no":"a"}`)), makeRecord(change("u", `{"no":"a"}`))
	again.Offset++
	a, b, c := decode(d, first)[0].ID, decode(d, again)[0].ID, decode(d, makeRecord(change("u", `{"no":"a","c":"hats"}`)))[0].ID
	if a != b || a == c {
		t.Errorf("ids of a change, its repetition and the next = %s, %s, %s", a, b, c)
	}
}

func TestCorrectedEventKeepsItsID(t *testing.T) {
	r := makeRecord(`{"rows":[{"no":"a","n":1},{"ean":"b","n":1}]}`)
	before, after := decode(compile(counts), r), decode(compile(strings.Replace(counts, "$item.no", "[$item.no, $item.ean]", 1)), r)
	if a, b := before[1], after[1]; a.Reject == nil || b.Reject != nil || a.ID != b.ID || a.Source != b.Source {
		t.Errorf("before:\n%s\nafter:\n%s", describe(before), describe(after))
	}
}

func TestMarksPass(t *testing.T) {
	for _, s := range stories {
		mark := compile(s[0]).Decode("", makeRecord(`{"type":"replay.mark","time":"2026-11-21T00:00:00Z"}`), func(operators.Event) { t.Error("a mark gave an event") })
		if mark.Time == 0 {
			t.Errorf("%s lost the mark", s[0])
		}
	}
}

func TestExpansionIsBounded(t *testing.T) {
	for text, items := range map[string]int{
		`{type: product, each: $.a, fields: {sku: $item}}`:            10_001,
		`{type: product, each: $.a, fields: {sku: a, brand: $.long}}`: 5000,

		`{type: location, each: $.a, fields: {location: l, pools: {each: $.a, where: {$item: {exists: false}}}}}`: 5000,
	} {
		expect(t, compile(text), makeRecord(`{"long":"`+strings.Repeat("x", 1000)+`","a":[1`+strings.Repeat(",1", items-1)+`]}`), "too_large")
	}
}

type reading struct{ Degrees int64 }

func (r *reading) Visit(v state.Visitor) { v.Int("degrees", &r.Degrees) }

func TestCustomType(t *testing.T) {
	events := wire.NewKeylessDecoder()
	must(0, events.AddType(wire.Type{Name: "reading", New: func() state.Visitable { return new(reading) }, Verbatim: true}))
	expect(t, must(mapping.New(parseTopic(`{type: reading, fields: {degrees: $.t}}`), events, nil)), makeRecord(`{"t":"-4"}`), `"degrees":-4`)
}

func TestRecordsWithSchemas(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/schemas/ids/1" {
			http.Error(w, `{"error_code":40403}`, http.StatusNotFound)
			return
		}
		must(fmt.Fprintf(w, `{"schema":%q}`, `{"type":"record","name":"P","fields":[{"name":"type","type":"string"},{"name":"sku","type":"long"}]}`))
	}))
	defer server.Close()
	const product = "\x00\x00\x00\x00\x01\x0eproduct\x0e"
	for _, c := range [][3]string{
		{"{}", product, `"sku":"7"`}, {"{}", "", `"sku":"7"…"deleted":true`}, {"{type: product}", "", `"sku":"7"…"deleted":true`},
		{"{type: product, fields: {sku: $schema}}", product, `"sku":"P"`},
		{"{}", product[:9], "encoding_unsupported"}, {"{}", "\x00\x00\x00\x00\x02a", "schema_unknown"},
	} {
		d, r := must(mapping.New(parseTopic(c[0]), retailEvents(), must(registry.New(registry.Config{URLs: []string{server.URL}, MaxLag: 1})))), makeRecord(c[1])
		r.Key, r.Headers = []byte(product), []connectors.Header{{Key: "content-type", Value: []byte("application/avro")}}
		if d.IsPrepared(r) || d.Prepare(t.Context(), r) != nil || !d.IsPrepared(r) {
			t.Errorf("%q: want it prepared by Prepare, and not before", c[1])
		}
		expect(t, d, r, c[2])
	}
}

// Other topics wait longer for a schema that is fetched than for one that is compiled, so the two must be told apart.
func TestDecoderTellsCompilingFromFetching(t *testing.T) {
	var fields strings.Builder
	for i := range 1000 {
		fmt.Fprintf(&fields, "optional string f%d = %[1]d;", i+1)
	}
	asked, mayAnswer := make(chan struct{}), make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		asked <- struct{}{}
		<-mayAnswer
		must(fmt.Fprintf(w, `{"schemaType":"PROTOBUF","schema":%q}`, `syntax = "proto3"; message Row {`+fields.String()+"}"))
	}))
	defer server.Close()
	d := must(mapping.New(parseTopic("{}"), retailEvents(), must(registry.New(registry.Config{URLs: []string{server.URL}}))))
	sawCompiling := false
	for id := byte(1); id <= 100 && !sawCompiling; id++ { // a busy machine may miss the moment
		r, prepared := makeRecord(string([]byte{0, 0, 0, 0, id, 0})), make(chan error, 1)
		go func() { prepared <- d.Prepare(t.Context(), r) }()
		<-asked
		if d.IsCompiling(r) {
			t.Error("IsCompiling = true while the schema is fetched")
		}
		mayAnswer <- struct{}{}
		for !sawCompiling && len(prepared) == 0 {
			sawCompiling = d.IsCompiling(r)
		}
		if err := <-prepared; err != nil || d.IsCompiling(r) {
			t.Fatalf("Prepare = %v, and then IsCompiling = %t; want nil and false", err, d.IsCompiling(r))
		}
	}
	if !sawCompiling {
		t.Error("IsCompiling was never true")
	}
}

// Whatever the mapping and the record, there is an outcome, and the same each time.
func FuzzDecode(f *testing.F) {
	for _, s := range stories {
		f.Add(parseTopic(s[0]).Mapping, s[1])
	}
	f.Fuzz(func(t *testing.T, text, value string) {
		d, err := mapping.New(connectors.Topic{Name: "shop", Mapping: text}, retailEvents(), nil)
		if err != nil {
			return
		}
		r := makeRecord(value)
		if a, b := decode(d, r), decode(d, r); !reflect.DeepEqual(a, b) || len(a) == 0 && !bytes.Contains(r.Value, []byte("mark")) {
			t.Errorf("first:\n%s\nthen:\n%s", describe(a), describe(b))
		}
	})
}
