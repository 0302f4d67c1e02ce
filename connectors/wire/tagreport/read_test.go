package tagreport_test

import (
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
)

func TestUnreadableValueKeepsItsTag(t *testing.T) {
	for _, c := range []struct{ reads, want, told string }{
		{`{"epc":"AA","rssi":"-61"},{"epc":"AB","rssi":"-56,30"},{"epc":"AC","RSSI":"−70 dBm"}`,
			"r AA@1:0×1 -61 AB@1:0×1 -56.3 AC@1:0×1 -70", ""},
		{`{"epc":"AA","rssi":"n/a"},{"epc":"AB","rssi":true},{"epc":"AC","rssi":-900}`,
			"r AA@1:0×1 0 AB@1:0×1 0 AC@1:0×1 0", "rssi_dbm"},
		{`{"epc":"AB","peakRssiCdbm":"-56,30"}`, "r AB@1:0×1 0", "rssi_dbm"},
		{`{"epc":"AB","rssi":-50,"seenCount":"many","time":"soon"}`, "r AB@1:0×1 -50", "count time"},
		{`{"epc":"AB","time":"21.11.2026 09:00"}`, "r AB@1:0×1 0", "time"},
		{`{"epc":"AB","epoch":-1,"time":"2026-11-21T09:00:01Z"}`, "r AB@1:t1×1 0", "time"},
		{`{"epc":"AB","antenna":[1,2],"rssi":[null,-50]}`, "r AB@1:0×1 0 AB@2:0×1 -50", ""},
		{`{"epc":"AB","antenna":"left","rssi":"n/a"},{"epc":"AC"}`, "r AC@1:0×1 0 integer_invalid", ""},
	} {
		var told []string
		r := connectors.RawRecord{Key: []byte("r"), Value: []byte(`{"reads":[` + c.reads + `]}`), Time: readTime,
			OnUnknown: func(name string) { told = append(told, name) }}
		events, _ := wiretest.Collect(newDecoder(), r)
		if got := describeReads(events); got != c.want || strings.Join(told, " ") != c.told {
			t.Errorf("%s gives %s and tells %q; want %s and %q", c.reads, got, told, c.want, c.told)
		}
	}
}

func TestReplayRejectsUnreadableTime(t *testing.T) {
	d := newDecoder()
	d.UseReplayClock()
	r := connectors.RawRecord{Key: []byte("r"), Value: []byte(`{"epc":"AB","time":"soon"}`), Time: readTime}
	if events, _ := wiretest.Collect(d, r); describeReads(events) != "time_invalid" {
		t.Errorf("events = %s; want time_invalid", describeReads(events))
	}
}
