package debezium_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/debezium"
	engine "anabranch.dev/internal/testing/debezium"
)

var record = flag.Bool("record", false, "run Debezium, and keep its records in "+recordsFile)

const recordsFile = "testdata/records.json"

const (
	noSchemas = " key.converter.schemas.enable=false value.converter.schemas.enable=false"
	flatten   = " transforms=f transforms.f.type=io.debezium.transforms.ExtractNewRecordState transforms.f.delete.tombstone.handling.mode=rewrite-with-tombstone"

	plainDecimals = `{"id":1,"price":-19.90,"weight":0.005,`
	plainTimes    = `"day":"2026-03-01","opens":"09:30:00.25","changed":"2026-03-01T10:00:00.123Z","zoned":"2026-03-01T08:00:00.000000Z"`
	rawTimes      = `"day":20513,"opens":34200250000,"changed":1772359200123000,"zoned":"2026-03-01T08:00:00.000000Z"`
)

// modes are settings of the connector, each with how the row of its snapshot must begin.
var modes = map[string]struct{ settings, row string }{
	"standard": {"", plainDecimals + strings.Replace(plainTimes, "123Z", "123"+debezium.LocalMark, 1)},
	"bare":     {noSchemas, `{"id":1,"price":"+Do=","weight":0.005,` + rawTimes},
	"connect":  {flatten + " transforms.f.add.fields=op,lsn,source.ts_ms time.precision.mode=connect decimal.handling.mode=double", `{"id":1,"price":-19.9,"weight":0.005,` + plainTimes},
	"iso":      {flatten + " transforms.f.add.headers=op,source.lsn,source.ts_us time.precision.mode=isostring", plainDecimals + strings.Replace(plainTimes, ".25", ".25Z", 1)},
	"strings":  {flatten + noSchemas + " transforms.f.add.headers=op,lsn,ts_ms decimal.handling.mode=string", `{"id":1,"price":"-19.90","weight":"0.005",` + rawTimes},
}

func recordChanges(t *testing.T) {
	db, java := engine.StartPostgres(t), engine.StartJava(t)
	db.RunSQL(t, `CREATE TABLE items (id int PRIMARY KEY, price numeric(8,2), weight numeric, day date, opens time, changed timestamp, zoned timestamptz, note text, image bytea);
		ALTER TABLE items ALTER note SET STORAGE EXTERNAL, ALTER image SET STORAGE EXTERNAL;
		INSERT INTO items VALUES (1, -19.90, 0.005, '2026-03-01', '09:30:00.25', '2026-03-01 10:00:00.123', '2026-03-01 10:00+02', repeat('x', 2100), repeat('x', 2100)::bytea)`)
	for name, mode := range modes {
		settings := map[string]string{"extended.headers.enabled": fmt.Sprint(name == "strings")}
		for setting := range strings.FieldsSeq(mode.settings) {
			key, value, _ := strings.Cut(setting, "=")
			settings[key] = value
		}
		java.StartConnector(t, db, name, settings)
	}
	records := java.AwaitRecords(t, len(modes))
	db.RunSQL(t, "UPDATE items SET price = 5; DELETE FROM items; COPY items (id) FROM STDIN;\n2\n3\n\\.\n")
	text, err := json.MarshalIndent(append(records, java.AwaitRecords(t, 5*len(modes))...), "", " ")
	if err == nil {
		err = os.WriteFile(recordsFile, append(text, '\n'), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func readRecords(t testing.TB) (records []engine.Record) {
	text, err := os.ReadFile(recordsFile)
	if err == nil {
		err = json.Unmarshal(text, &records)
	}
	if err != nil {
		t.Fatal(err)
	}
	return records
}

func readChange(r engine.Record) (debezium.Change, error) {
	var headers []connectors.Header
	for key, value := range r.Headers {
		headers = append(headers, connectors.Header{Key: key, Value: []byte(value)})
	}
	return debezium.ReadChange([]byte(r.Key), append([]byte(nil), r.Value...), headers)
}

func TestRecordsOfRealDebezium(t *testing.T) {
	if *record {
		recordChanges(t)
	}
	ops, positions := map[string]string{}, map[string][]string{}
	for _, r := range readRecords(t) {
		mode, _, _ := strings.Cut(r.Topic, ".")
		c, err := readChange(r)
		want := map[string]string{"r": modes[mode].row, "d": `{"id":1,`, "tombstone": `{"id":1}`, "c": `"price":null`,
			"u": fmt.Sprintf(`"note":%q,"image":%[1]q`, debezium.Unavailable)}[c.Op]
		if err != nil || !strings.Contains(string(c.Row), want) || (c.Time == 0) != (c.Op == "tombstone") {
			t.Errorf("%s, %s: row %.300s at %d, %v; want %s", mode, c.Op, c.Row, c.Time, err, want)
		}
		ops[mode] += c.Op + " "
		if c.Position != "" && !slices.Contains(positions[mode], c.Position) {
			positions[mode] = append(positions[mode], c.Position)
		}
	}
	for mode := range modes {
		if want := "r u d tombstone c c "; ops[mode] != want || len(positions[mode]) != 4 {
			t.Errorf("%s: operations %q at %v; want %q at 4 positions", mode, ops[mode], positions[mode], want)
		}
	}
}
