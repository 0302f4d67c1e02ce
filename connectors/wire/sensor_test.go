package wire

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
)

func TestUnreadableMeasurementKeepsItsEvent(t *testing.T) {
	const (
		tag  = `"type":"tag.read","epc":"3034257BF7194E4000001A85","reader":"r",`
		read = tag + `"antenna":2,`
		seen = `"last_seen":"2026-11-21T09:00:00Z"`
		// A device in capitals also has a former pseudonym, which is visited after tx_power_dbm.
		ping = `"type":"beacon.ping","device":"6D92078A-8246-4BA4-AE5B-76104861E7DC","beacon":{"uuid":"u"},`
	)
	newRecord := func(fields string) connectors.RawRecord {
		const envelope = `"id":"1","source":"s","time":"2026-11-21T09:00:00Z"`
		return connectors.RawRecord{Value: fmt.Appendf(nil, "{%s,%s}", envelope, fields)}
	}
	d := newDecoder(t)
	for _, c := range []struct{ sent, meant, told string }{
		{read + `"rssi_dbm":"-56,30"`, read + `"rssi_dbm":-56.3`, ""},
		{read + `"rssi_dbm":"n/a","count":3,` + seen, read + `"count":3,` + seen, "rssi_dbm"},
		{read + `"rssi_dbm":-900,"first_seen":"soon","count":-1,` + seen, read + seen, "rssi_dbm first_seen count"},
		{read + `"rssi_dbm":-50,"last_seen":{"at":1},"count":"many"`, read + `"rssi_dbm":-50`, "last_seen count"},
		{ping + `"rssi_dbm":"−56 dBm","tx_power_dbm":"-59,0"`, ping + `"rssi_dbm":-56,"tx_power_dbm":-59`, ""},
		{ping + `"rssi_dbm":-56,"tx_power_dbm":-2147483648`, ping + `"rssi_dbm":-56`, "tx_power_dbm"},
		{ping + `"rssi_dbm":"n/a","tx_power_dbm":"n/a"`, "", "!signal_invalid rssi_dbm"},
		{tag + `"antenna":"left","rssi_dbm":"n/a"`, "", "!wrong_type antenna"},
	} {
		if got := listUnknown(t, newRecord(c.sent)); got != c.told {
			t.Errorf("unknown fields of %s = %q; want %q", c.sent, got, c.told)
		}
		if c.meant == "" {
			continue
		}
		got, _ := wiretest.Collect(d, newRecord(c.sent))
		want, _ := wiretest.Collect(d, newRecord(c.meant))
		if got[0].Reject != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("Decode(%s) = %+v; want %+v", c.sent, got[0].Payload.Value, want[0].Payload.Value)
		}
	}
	for _, eventType := range []string{"tag.read", TypeTagsRead} {
		if got, _ := ExplainUnknown(eventType, "rssi_dbm"); !strings.Contains(got, "has an unusable value") {
			t.Errorf("ExplainUnknown(%s) = %q; want it to say that the field is known", eventType, got)
		}
	}
}
