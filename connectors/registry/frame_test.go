package registry_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/registry"
)

func TestEachSubjectHasItsContext(t *testing.T) {
	const root = `{"schema":"\"E\"","references":[{"name":"E","subject":"%s","version":1}]%s}`
	enum := func(symbol string) string {
		return fmt.Sprintf(`{"schema":%q}`, `{"type":"enum","name":"E","symbols":["`+symbol+`"]}`)
	}
	r := newRegistry(t, serve(t, routes{
		"":                                "40403",
		"/schemas/ids/1":                  fmt.Sprintf(root, "e", ""),
		"/schemas/ids/1/versions?a-value": `[{"subject":":.a:a-value","version":1}]`,
		"/schemas/ids/1?a-key":            fmt.Sprintf(root, "e", `,"subject":":.b:a-key"`),
		"/schemas/ids/1?c-key":            fmt.Sprintf(root, ":.a:e", `,"subject":":.b:c-key"`),
		"/schemas/ids/1?d-key":            fmt.Sprintf(root, ":.a:outer", ""),
		"/schemas/ids/1/versions?d-value": "503",
		"/subjects/:.a:outer/versions/1":  `{"schema":"[\"E\"]","references":[{"name":"inner","subject":"e","version":1}]}`,
		"/subjects/e/versions/1":          enum("DEFAULT"),
		"/subjects/:.a:e/versions/1":      enum("A"),
		"/subjects/:.b:e/versions/1":      enum("B"),
	}.ServeHTTP))
	for topic, want := range map[string][2]string{"a": {`"B"`, `"A"`}, "c": {`"A"`, `"DEFAULT"`}, "d": {`"A"`, "waits"}} {
		key, value := registry.NewSubjects(topic)
		for i, s := range []*registry.Subject{key, value} {
			if got := readOutcome(t, r, s.FindFrame([]byte("\x00\x00\x00\x00\x01\x00"), nil)); !strings.HasPrefix(got, want[i]) {
				t.Errorf("topic %s, part %d: got %s; want %s", topic, i, got, want[i])
			}
		}
	}
}

func TestIDsInHeaders(t *testing.T) {
	const (
		confluent, apicurio = "/apis/ccompat/v7", "/apis/registry/v2"
		guid, id            = "\x010123456789abcde", "\x00\x00\x00\x00\x00\x00\x00"
		guids               = confluent + "/schemas/guids/30313233-3435-3637-3839-6162636465"
		proto               = `syntax = "proto3"; message A { int32 a = 1; } message B { int32 b = 1; }`
	)
	answers := routes{
		"": "404",
		confluent + "/subjects/t-value/versions/latest": "40401",
		confluent + "/schemas/ids/1":                    intAnswer,
		guids + "61":                                    intAnswer,
		guids + "62":                                    fmt.Sprintf(`{"schemaType":"PROTOBUF","schema":%q}`, proto),
		guids + "63":                                    "40403",
		apicurio + "/ids/globalIds/1":                   `"shop.E"`,
		apicurio + "/ids/globalIds/1/references":        `[{"name":"shop.E","groupId":"g","artifactId":"e","version":"1.0"}]`,
		apicurio + "/groups/g/artifacts/e/versions/1.0": `{"type":"enum","name":"shop.E","symbols":["A"]}`,
		apicurio + "/ids/contentIds/1":                  proto,
	}
	r := newRegistry(t, serve(t, http.HandlerFunc(answers.ServeHTTP))+confluent)
	key, value := registry.NewSubjects("t")
	for _, c := range []struct {
		subject    *registry.Subject
		headers    []string
		body, want string
	}{
		{value, []string{"__value_schema_id", guid + "a"}, "\x0e", "7"},
		{value, []string{"__value_schema_id", "\x00\x00\x00\x00\x01"}, "\x0e", "7"},
		{key, []string{"__key_schema_id", guid + "a", "__value_schema_id", guid + "b"}, "\x0e", "7"},
		{value, []string{"__value_schema_id", guid + "a", "__value_schema_id", guid + "b\x02\x02"}, "\x08\x07", `{"b":7}`},
		{value, []string{"__value_schema_id", guid + "b\x00"}, "", `{"a":0}`},
		{value, []string{"__value_schema_id", guid + "c"}, "\x0e", "unknown"},
		{value, []string{"__value_schema_id", guid + "c"}, `{"n":1}`, `{"n":1}`},
		{value, []string{"__value_schema_id", guid + "d"}, "\x0e", "unknown"},
		{value, []string{"__value_schema_id", guid}, "\x0e", "refused: the header __value_schema_id"},
		{value, []string{"__key_schema_id", guid + "a"}, "\x0e", "no frame"},
		{value, []string{"apicurio.value.globalId", id + "\x01"}, "\x00", `"A"`},
		{value, []string{"apicurio.value.globalId", "1"}, "\x00", "refused: the header apicurio.value.globalId"},
		{value, []string{"apicurio.value.globalId", id + "\x01", "apicurio.value.encoding", "JSON"}, `{}`, "no frame"},
		{value, []string{"apicurio.protobuf.type.key", "A", "apicurio.value.contentId", id + "\x01", "apicurio.protobuf.type", "B"}, "\x08\x07", `{"b":7}`},
		{key, []string{"apicurio.key.contentId", id + "\x01", "apicurio.protobuf.type.key", "A", "apicurio.protobuf.type", "B"}, "\x08\x07", `{"a":7}`},
		{value, []string{"apicurio.value.contentId", id + "\x01"}, "\x08\x07", "refused"},
	} {
		var headers []connectors.Header
		for i := 0; i < len(c.headers); i += 2 {
			headers = append(headers, connectors.Header{Key: c.headers[i], Value: []byte(c.headers[i+1])})
		}
		got := "no frame"
		if c.subject.IsFramed([]byte(c.body), headers) {
			got = readOutcome(t, r, c.subject.FindFrame([]byte(c.body), headers))
		}
		if !strings.HasPrefix(got, c.want) || c.subject.IsFramed(nil, headers) {
			t.Errorf("%q with %q: got %s; want %s, and no frame of a tombstone", c.body, c.headers, got, c.want)
		}
	}
}

func TestNamesOfSchemas(t *testing.T) {
	for _, c := range []struct {
		schema     sr.Schema
		body, want string
	}{
		{avroSchema(`{"type":"record","name":"R","namespace":"a.b","fields":[]}`), "", "a.b.R"},
		{avroSchema(`{"type":"record","name":"R","fields":[]}`), "", "R"},
		{avroSchema(`["int","shop.Line"]`, refer("shop.Line")), "\x02ab", "shop.Line"},
		{avroSchema(`"int"`), "\x02", ""},
		{protoSchema(`package shop; message A {} message B { message C {} }`), "\x04\x02\x00", "shop.B.C"},
		{jsonSchema(`{"title":"Order"}`), "{}", "Order"},
		{jsonSchema(`{"$ref":"#/definitions/O","definitions":{"O":{"title":"Order"}}}`), "{}", "Order"},
	} {
		if _, got, err := fetchSchema(t, c.schema).AppendJSON(nil, frame(1, c.body)); got != c.want || err != nil {
			t.Errorf("AppendJSON(%q) with %s names %q, %v; want %q", c.body, c.schema.Schema, got, err, c.want)
		}
	}
}
