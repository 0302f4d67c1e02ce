package mapping_test

import (
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/mapping"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
)

func TestFaultsAboutDatabasesAreNamed(t *testing.T) {
	const lines = "type: order.line, fields: {order: $.no, line: $.line}"
	for text, want := range map[string]string{
		"{format: debezium, " + lines + "}":                                `without "transactions"`,
		"{transactions: t, " + lines + "}":                                 "this key needs format: debezium",
		"{format: debezium, grace: 30, " + products + "}":                  "write a duration such as 30s",
		"{format: debezium, grace: 2h, " + products + "}":                  "at most 1h",
		"{format: debezium, grace: 1s, transactions: t, " + products + "}": "remove grace",
		"{format: debezium, tables: []}":                                   "write a list of the tables",
		"{format: debezium, tables: [a], " + products + "}":                `accepts only "format" and "tables"`,
	} {
		if _, err := mapping.New(parseTopic(text), retailEvents(), nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("New(%s) = %v; want %s", text, err, want)
		}
	}
}

func TestRowPerLineIsRefusedOnlyIfNew(t *testing.T) {
	const rest = "sku: $.sku, quantity: 1, unit_price: 1"
	for lines, isRefused := range map[string]bool{
		"[{line: $.line, " + rest + "}]":                          true,
		"{each: $, fields: {line: $item.line, " + rest + "}}":     true,
		"[{line: 1, " + rest + "}]":                               false,
		"{each: $.items, fields: {line: $item.no, " + rest + "}}": false,
	} {
		d := compile("{format: debezium, type: order.placed, fields: {order: $.no, channel: own_online, currency: EUR, lines: " + lines + "}}")
		if err := d.CheckNew(feature.Newest, nil); (err != nil) != isRefused || isRefused && !strings.Contains(err.Error(), "outbox") {
			t.Errorf("CheckNew with the lines %s = %v", lines, err)
		}
	}
}

func TestNewTableNeedsItsTransactions(t *testing.T) {
	d := compile("{format: debezium, transactions: shop, " + products + "}")
	ends, rows := []connectors.Topic{parseTopic("{format: debezium, tables: [a]}")}, []connectors.Topic{parseTopic("{" + products + "}")}
	if err := d.CheckNew(feature.TableChanges, ends); err != nil {
		t.Error(err)
	}
	for want, err := range map[string]error{"cluster upgrade": d.CheckNew(feature.TableChanges-1, ends), "topic's mapping first": d.CheckNew(feature.TableChanges, rows)} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("CheckNew = %v; want %s", err, want)
		}
	}
}

// Each connector's second place is later than its first.
func TestPlacesInLogsNameAndOrderChanges(t *testing.T) {
	d := compile("{format: debezium, " + products + "}")
	for _, places := range [][2]string{
		{`"lsn": 99`, `"lsn": 100`},
		{`"file": "binlog.000009", "pos": 900, "row": 3`, `"file": "binlog.000010", "pos": 4, "row": 0`},
		{`"commit_lsn": "00:0a", "change_lsn": "00:09", "event_serial_no": 2`, `"commit_lsn": "00:0b", "change_lsn": "00:08", "event_serial_no": 1`},
		{`"commit_lsn": "00:0a", "change_lsn": "00:08"`, `"commit_lsn": "00:0a", "change_lsn": "00:09"`},
		{`"scn": "999", "rs_id": "0x01", "ssn": 0`, `"scn": "999", "rs_id": "0x01", "ssn": 1`},
		{`"scn": "999"`, `"scn": "1000"`},
		{`"ts_ms": 1795158000000, "ord": 9`, `"ts_ms": 1795158000000, "ord": 10`},
	} {
		var events []operators.Event
		for offset, place := range []string{places[0], places[0], places[1]} {
			r := makeRecord(`{"op": "u", "after": {"no": "cap"}, "source": {` + place + `}}`)
			r.Offset = int64(offset)
			d.Decode("", r, func(e operators.Event) { events = append(events, e) })
		}
		if first, again, next := events[0], events[1], events[2]; first.ID != again.ID || first.ID == next.ID || first.Change.Position >= next.Change.Position {
			t.Errorf("%s: ids %s, %s and %s at %q and %q", places, first.ID, again.ID, next.ID, first.Change.Position, next.Change.Position)
		}
	}
}

func TestDocumentKeysLoseTheirQuotes(t *testing.T) {
	for _, path := range []string{"$._id", "$.id", "$key.id"} {
		d := compile("{format: debezium, type: product, fields: {sku: " + path + "}}")
		for key, sku := range map[string]string{`"\"cap\""`: "cap", `"{\"$oid\": \"5f0c\"}"`: "5f0c", `"007"`: "007"} {
			for _, value := range []string{`{"op": "d", "before": null, "source": {"connector": "mongodb"}}`, ""} {
				r := makeRecord(value)
				r.Key = []byte(`{"id": ` + key + `}`)
				expect(t, d, r, `"sku":"`+sku+`"…"deleted":true`)
			}
		}
	}
}

func TestEventsOfRowShareIt(t *testing.T) {
	d := compile("{format: debezium, transactions: t, each: $.items, type: product, fields: {sku: $item.no}}")
	for _, value := range []string{
		`{"op": "c", "after": {"items": [{"no": "a"}, {}, {"no": "c"}]}, "source": {}, "transaction": {"id": "7:90", "total_order": 2}}`,
		`{"items": [], "__deleted": "false", "__transaction_id": "7:90", "__transaction_total_order": 2}`,
	} {
		var shares int64
		d.Decode("", makeRecord(value), func(e operators.Event) {
			if tx := e.Change.Transaction; tx.Database == "t" && tx.ID == "7" && tx.Number == 2 {
				shares += tx.Share
			}
		})
		if shares != operators.WholeRow {
			t.Errorf("the events of %s have %d shares; want %d", value, shares, operators.WholeRow)
		}
	}
}

func TestRowsTimeOrdersChangesOnlyWithoutTransactions(t *testing.T) {
	for more, want := range map[string]bool{"": false, "time: $.at, ": true, "time: $.at, transactions: t, ": false} {
		events := decode(compile("{format: debezium, "+more+products+"}"), makeRecord(`{"op": "c", "source": {}, "after": {"no": "cap", "at": "2026-11-20T06:00:00Z"}}`))
		if got := events[0].Change.IsDated; got != want {
			t.Errorf("IsDated with {%s} = %v; want %v", more, got, want)
		}
	}
}

func TestZoneAppliesToColumnsWithoutOne(t *testing.T) {
	const record = `{"schema": {"type": "struct", "fields": [{"field": "local", "type": "int64", "name": "io.debezium.time.MicroTimestamp"},
		{"field": "zoned", "type": "string", "name": "io.debezium.time.ZonedTimestamp"}]},
		"payload": {"no": "cap", "local": 1795168800000000, "zoned": "2026-11-20T10:00:00Z"}}`
	for time, want := range map[string]string{
		"$.local":                              "10:00:00Z",
		"{from: $.local, zone: Asia/Shanghai}": "02:00:00Z",
		"{from: $.local, zone: Asia/Shanghai, unit: microseconds}": "02:00:00Z",
		"{from: $.zoned, zone: Asia/Shanghai}":                     "10:00:00Z",
	} {
		expect(t, compile(`{format: debezium, time: `+time+`, type: product, fields: {sku: $.no, brand: $.local}}`), makeRecord(record),
			`"time":"2026-11-20T`+want+`"…"brand":"2026-11-20T10:00:00Z"`)
	}
}

func TestRowThatMovesOutOfSightLeavesItsPlace(t *testing.T) {
	d := compile(`{format: debezium, rules: [{when: {$.site: returns}, ignore: true},
		{type: stock.counted, fields: {sku: $.no, location: $.site, pool: $.pool, quantity: $.n}}]}`)
	update := func(from string) string {
		return `{"op": "u", "source": {}, "before": {"no": "cap", "site": "` + from + `", "pool": null, "n": 4}, "after": {"no": "cap", "site": "returns", "n": 4}}`
	}
	expect(t, d, makeRecord(update("north")), `"location":"north"…"quantity":0`)
	expect(t, d, makeRecord(update("returns")), "ignored")
}

func TestDeletedLineMustNameItsOrder(t *testing.T) {
	d := compile("{format: debezium, transactions: t, type: order.line, fields: {order: $.no, line: $.id}}")
	for _, test := range []struct{ key, order, source, want string }{
		{`{"id": 5}`, "0", `{"lsn": 9}`, "mapping_failed…REPLICA IDENTITY"},
		{`{"id": 5}`, "71", `{"lsn": 9}`, `"order":"71"`},
		{`{"no": 0, "id": 5}`, "0", `{"lsn": 9}`, `"order":"0"`},
		{`{"id": 5}`, "0", `{"scn": "9"}`, `"order":"0"`},
	} {
		r := makeRecord(`{"op": "d", "before": {"id": 5, "no": ` + test.order + `}, "source": ` + test.source + `, "transaction": {"id": "7"}}`)
		r.Key = []byte(test.key)
		expect(t, d, r, test.want)
	}
}

func TestDeletedCountMustNameItsSKU(t *testing.T) {
	r := makeRecord(`{"op": "d", "before": {"id": 5, "no": 0, "site": 0, "units": 0}, "source": {"lsn": 9}}`)
	r.Key = []byte(`{"id": 5}`)
	expect(t, compile("{format: debezium, type: stock.counted, fields: {sku: $.no, location: $.site, quantity: $.units}}"), r, "mapping_failed…REPLICA IDENTITY")
}
