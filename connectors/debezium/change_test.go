package debezium_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/connectors/debezium"
)

var changes = map[string]string{
	`{"ts_ms":1}`: ` `,
	`{"status":"BEGIN","id":"1","event_count":null,"data_collections":null}`:        ` `,
	`{"source":{},"ddl":"DROP TABLE t"}`:                                            ` `,
	`{"op":"m","source":{},"message":{}}`:                                           ` `,
	`{"op":"t","source":{}}`:                                                        `t `,
	`{"op":"d","before":null}`:                                                      `d "k"`,
	`{"schema":null,"payload":null}`:                                                `tombstone "k"`,
	`{"op":"cut","source":"web"}`:                                                   `u {"op":"cut","source":"web"}`,
	`{"__deleted":true}`:                                                            `d {"__deleted":true}`,
	`{"a":"why __debezium_unavailable_value?"}`:                                     `u {"a":"why __debezium_unavailable_value?"}`,
	`{"schema":{"type":"string"},"payload":"{\"order\": 1}"}`:                       `u {"order": 1}`,
	` { "op" : "c", "after" : { "a\"" : [ ], "b" : "}\\" } } `:                      `c { "a\"" : [ ], "b" : "}\\" }`,
	`{"op":"u","before":{"a":"long"},"after":{"a":"__debezium_unavailable_value"}}`: `u {"a":"long"}`,
	`{"op":"u","before":{"a":""},"after":{"a":["__debezium_unavailable_value"]}}`:   `u {"a":"__debezium_unavailable_value"}`,

	`{"schema":{"values":{"items":{"name":"io.debezium.time.MicroTimestamp"}}},"payload":{"a":[9223372036825200000,null]}}`: `u {"a":["infinity",null]}`,

	``:                                     `error`,
	`[1]`:                                  `error`,
	`{"op":"c","after":null}`:              `error`,
	`{"op":"x","after":{}}`:                `error`,
	`{"schema":{"fields":1},"payload":{}}`: `error`,

	strings.Repeat(`{"scale":`, 40) + "1" + strings.Repeat("}", 40): `error`,
}

func TestReadChange(t *testing.T) {
	for value, want := range changes {
		c, err := debezium.ReadChange([]byte("k"), []byte(value), nil)
		if got := c.Op + " " + string(c.Row); (err != nil) != (want == "error") || err == nil && got != want {
			t.Errorf("ReadChange(%s) = %q, %v; want %q", value, got, err, want)
		}
	}
}

func TestRepeatedChangeKeepsItsPosition(t *testing.T) {
	for _, form := range []string{`{"n":1,"__lsn":%d,"__ts_ms":%d}`, `{"op":"c","after":{},"source":{"file":"f","pos":4,"row":%d},"ts_ms":%d}`} {
		position := func(place, sent int) string {
			c, err := debezium.ReadChange([]byte("1"), fmt.Appendf(nil, form, place, sent), nil)
			if err != nil {
				t.Fatal(err)
			}
			return c.Position
		}
		if first, again, next := position(1, 1), position(1, 2), position(2, 1); first != again || first == next {
			t.Errorf("%s: positions %q, again %q, next %q", form, first, again, next)
		}
	}
}

func TestAppendDecimal(t *testing.T) {
	for _, c := range []struct {
		encoded string
		scale   int
		want    string
	}{
		{"AA==", 2, "0.00"}, {"AA==", -2, "0"}, {"gA==", 4, "-0.0128"}, {"AIA=", -1, "1280"},
		{"AQAAAAAAAAAA", 1, "1844674407370955161.6"}, {"19.90", 2, ""}, {"", 2, ""}, {"AQ==", 1 << 30, ""},
	} {
		if got, err := debezium.AppendDecimal(nil, []byte(c.encoded), c.scale); string(got) != c.want || (err != nil) != (c.want == "") {
			t.Errorf("AppendDecimal(%s, %d) = %s, %v; want %s", c.encoded, c.scale, got, err, c.want)
		}
	}
}

func FuzzReadChange(f *testing.F) {
	for value := range changes {
		f.Add("k", value)
	}
	for _, r := range readRecords(f) {
		f.Add(r.Key, r.Value)
	}
	f.Fuzz(func(t *testing.T, key, value string) {
		c, err := debezium.ReadChange([]byte(key), []byte(value), nil)
		for _, part := range [][]byte{c.Row, c.Before, c.Key, c.Source} {
			if part != nil && (err != nil || !json.Valid(part)) {
				t.Errorf("ReadChange(%q, %q) gives %q, %v", key, value, part, err)
			}
		}
	})
}

// A change that is sent again after an upgrade must keep the id that release 0.3.0 gave it.
func TestKeyThatLooksLikeDocumentsKeepsPosition(t *testing.T) {
	c, err := debezium.ReadChange([]byte(`{"id":"12"}`), []byte(`{"op":"c","after":{"id":"12"},"source":{"lsn":7}}`), nil)
	if want := "b50baad8e7c97e17964caa86"; err != nil || c.Position != want {
		t.Errorf("Position = %s, %v; want %s", c.Position, err, want)
	}
}
