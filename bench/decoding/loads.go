package main

import (
	"encoding/binary"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
)

// load is one event in one format.
type load struct {
	event, format, mapping, value string
	isLimited                     bool
}

// sample has the fields of one event in each encoding, without its id and time.
type sample struct {
	name, mapping, plain, renamed, avro, protobuf string
	firstSchema                                   byte // the id of its schema for Avro; that for Protobuf follows
}

func listLoads() (loads []load) {
	count := sample{name: "count", firstSchema: 2,
		mapping: `"type":"stock.counted","fields":{"sku":"$.article","location":"$.site","quantity":"$.units"}}`,
		plain:   `"type":"stock.counted","sku":"glasses-7","location":"riverside","quantity":12}`,
		renamed: `"article":"glasses-7","site":"riverside","units":12}`,
		avro:    encodeAvro("glasses-7", "riverside", 12), protobuf: encodeProtobuf(3, "glasses-7", "riverside", 12)}
	const id, at, envelope = "e-1234567", "2026-11-20T07:00:00.123Z", `{"id":"$.uid","time":"$.at","source":"shop",`
	for _, s := range []sample{count, makeOrder(1), makeOrder(20)} {
		renamed, mapping := fmt.Sprintf(`{"uid":%q,"at":%q,%s`, id, at, s.renamed), envelope+s.mapping
		change := `{"before":null,"after":` + renamed + `,"source":{"version":"3.0.8.Final","connector":"postgresql","name":"shop","ts_ms":1795158000123,` +
			`"snapshot":"false","db":"shop","schema":"public","table":"rows","txId":771,"lsn":24023128,"xmin":null},"op":"c","ts_ms":1795158000456}`
		loads = append(loads,
			load{s.name, "no mapping", "", fmt.Sprintf(`{"id":%q,"source":"shop","time":%q,%s`, id, at, s.plain), false},
			load{s.name, "renamed JSON", mapping, renamed, true},
			load{s.name, "renamed JSON, default envelope", "{" + s.mapping, "{" + s.renamed, true},
			load{s.name, "JSON Schema", mapping, makeFrame(1) + renamed, false},
			load{s.name, "Avro", mapping, makeFrame(s.firstSchema) + encodeAvro(id, at) + s.avro, false},
			load{s.name, "Protobuf", mapping, makeFrame(s.firstSchema+1) + "\x00" + encodeProtobuf(1, id, at) + s.protobuf, false},
			load{s.name, "Debezium", `{"format":"debezium",` + s.mapping, change, false})
	}
	return loads
}

// makeOrder makes an order without a customer, whose pseudonyms would cost all formats alike.
func makeOrder(lines int) sample {
	var plain, renamed []string
	for i := range lines {
		plain = append(plain, fmt.Sprintf(`{"line":%d,"sku":"glasses-7","quantity":2,"unit_price":"19.99"}`, i+1))
		renamed = append(renamed, fmt.Sprintf(`{"pos":%d,"article":"glasses-7","units":2,"price":"19.99"}`, i+1))
	}
	s := sample{name: fmt.Sprintf("%d-line order", lines), firstSchema: 4,
		mapping: `"type":"order.placed","fields":{"order":"$.number","channel":"$.via","currency":"$.money","lines":{"each":"$.items",` +
			`"fields":{"line":"$item.pos","sku":"$item.article","quantity":"$item.units","unit_price":"$item.price"}}}}`,
		plain:   `"type":"order.placed","order":"W-31337","channel":"own_online","currency":"EUR","lines":[` + strings.Join(plain, ",") + "]}",
		renamed: `"number":"W-31337","via":"own_online","money":"EUR","items":[` + strings.Join(renamed, ",") + "]}",
		avro:    encodeAvro("W-31337", "own_online", "EUR", lines), protobuf: encodeProtobuf(3, "W-31337", "own_online", "EUR")}
	for i := range lines {
		s.avro += encodeAvro(i+1, "glasses-7", 2, "19.99")
		s.protobuf += encodeProtobuf(6, encodeProtobuf(1, i+1, "glasses-7", 2, "19.99"))
	}
	s.avro += encodeAvro(0)
	return s
}

func makeFrame(schema byte) string { return string([]byte{0, 0, 0, 0, schema}) }

func encodeAvro(values ...any) string {
	var b []byte
	for _, v := range values {
		if s, ok := v.(string); ok {
			b = append(binary.AppendVarint(b, int64(len(s))), s...)
		} else {
			b = binary.AppendVarint(b, int64(v.(int)))
		}
	}
	return string(b)
}

func encodeProtobuf(firstField int, values ...any) string {
	var b []byte
	for i, v := range values {
		tag := byte(firstField+i) << 3
		if s, ok := v.(string); ok {
			b = append(binary.AppendUvarint(append(b, tag|2), uint64(len(s))), s...)
		} else {
			b = binary.AppendUvarint(append(b, tag), uint64(v.(int)))
		}
	}
	return string(b)
}

func startRegistry() *httptest.Server {
	const avro = `{"type":"record","name":"R","fields":[{"name":"uid","type":"string"},{"name":"at","type":"string"},`
	const protobuf = `syntax = "proto3"; message R { string uid = 1; string at = 2; `
	schemas := map[string][2]string{
		"1": {"JSON", `{"type":"object"}`},
		"2": {"AVRO", avro + `{"name":"article","type":"string"},{"name":"site","type":"string"},{"name":"units","type":"int"}]}`},
		"3": {"PROTOBUF", protobuf + `string article = 3; string site = 4; int32 units = 5; }`},
		"4": {"AVRO", avro + `{"name":"number","type":"string"},{"name":"via","type":"string"},{"name":"money","type":"string"},
			{"name":"items","type":{"type":"array","items":{"type":"record","name":"Item","fields":[{"name":"pos","type":"int"},
			{"name":"article","type":"string"},{"name":"units","type":"int"},{"name":"price","type":"string"}]}}}]}`},
		"5": {"PROTOBUF", protobuf + `string number = 3; string via = 4; string money = 5; repeated Item items = 6; }
			message Item { int32 pos = 1; string article = 2; int32 units = 3; string price = 4; }`},
	}
	return httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s := schemas[path.Base(r.URL.Path)]
		_, _ = fmt.Fprintf(w, `{"schemaType":%q,"schema":%q}`, s[0], s[1]) // the client reports a broken answer
	}))
}
