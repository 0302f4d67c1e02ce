package tagreport_test

import (
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/state"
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
		{`{"epc":"AB","antenna":"n/a","session":"s"},{"epc":"AC","antenna":-1,"zone":"wall"}`,
			"r/s AB@1:0×1 0 r//wall AC@1:0×1 0", "antenna"},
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

func TestHandheldNeedsNoAntenna(t *testing.T) {
	r := connectors.RawRecord{Key: []byte("r"), Value: []byte(`{"epc":"AB","antenna":"n/a"}`), Time: readTime,
		Headers: []connectors.Header{{Key: "session", Value: []byte("s")}, {Key: "zone", Value: []byte("wall")}}}
	const want = "r/s/wall AB@1:0×1 0"
	if events, _ := wiretest.Collect(newDecoder(), r); describeReads(events) != want {
		t.Errorf("events = %s; want %s", describeReads(events), want)
	}
}

func TestReplayNeedsTimeOfReadOrEnvelope(t *testing.T) {
	d := newDecoder()
	d.UseReplayClock()
	for _, c := range []struct{ body, want string }{
		{`{"type":"tags.read","time":"2026-11-21T09:00:00Z","reads":[{"epc":"AB","time":"soon"}]}`, "r AB@1:0×1 0"},
		{`{"type":"tags.read","reads":[{"epc":"AB","time":"soon"}]}`, "time_invalid"},
		{`{"epc":"AB","time":"soon"}`, "time_invalid"},
	} {
		r := connectors.RawRecord{Key: []byte("r"), Value: []byte(c.body), Time: readTime + state.Day}
		events, _ := wiretest.Collect(d, r)
		if got := describeReads(events); got != c.want {
			t.Errorf("%s gives %s; want %s", c.body, got, c.want)
		}
		if e := events[0]; e.Reject == nil && e.Time != readTime {
			t.Errorf("%s has the time %s; want the envelope's", c.body, e.Time)
		}
	}
}
