package analytics_test

import (
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/internal/wiretest"
)

func TestDeviceClockIsCorrected(t *testing.T) {
	// Times are written as @minute:second of one hour. The record arrives at 30:00.
	expand := strings.NewReplacer("@", "2026-11-21T09:", "~", "2026-11-21 09:")
	const viewed = `"type":"track","event":"Product Viewed","messageId":"m","anonymousId":"a","properties":{"sku":"A"}`
	segment := func(times string) string { return `{` + viewed + `,` + times + `}` }
	tracker := func(times string) string { return `{"e":"pv","eid":"m",` + times + `}` }
	row := make([]string, 131)
	row[3], row[4], row[5], row[6], row[119] = "~20:00.000", "~40:00.000", "page_view", "m", "~40:05.000"
	wall, replay := newDecoder(t), newDecoder(t)
	replay.UseReplayClock()
	arrival, _ := wire.ParseTime(expand.Replace("@30:00Z"))
	for _, c := range []struct{ name, value, want, replayed string }{
		{"RudderStack, fast", segment(`"originalTimestamp":"@40:00Z","sentAt":"@40:05Z","receivedAt":"@20:00Z"`), "19:55", "19:55"},
		{"RudderStack's library, slow", segment(`"originalTimestamp":"@01:00Z","sentAt":"@03:00Z"`), "28:00", "01:00"},
		{"Segment's library", segment(`"timestamp":"@40:00Z","sent_at":"@40:05Z"`), "29:55", "40:00"},
		{"corrected before", segment(`"timestamp":"@10:00Z","originalTimestamp":"@40:00Z","sentAt":"@40:05Z","receivedAt":"@20:00Z"`), "10:00", "10:00"},
		{"corrected, without the original", segment(`"timestamp":"@19:55Z","sentAt":"@40:05Z","receivedAt":"@20:00Z"`), "19:55", "19:55"},
		{"received, but not corrected", segment(`"timestamp":"@40:00Z","sentAt":"@40:05Z","receivedAt":"@20:00Z"`), "19:55", "19:55"},
		{"the device's twice", segment(`"timestamp":"@40:00Z","originalTimestamp":"@40:00Z","sentAt":"@40:05Z"`), "29:55", "40:00"},
		{"import", segment(`"timestamp":"@10:00Z","receivedAt":"@20:00Z"`), "10:00", "10:00"},
		{"no send time", segment(`"originalTimestamp":"@10:00Z"`), "10:00", "10:00"},
		{"only a send time", segment(`"sentAt":"@40:00Z"`), "30:00", "40:00"},
		{"clock set back", segment(`"timestamp":"@50:00Z","sentAt":"@40:00Z"`), "30:00", "50:00"},
		{"batch", `{"sentAt":"@41:00Z","batch":[` + segment(`"timestamp":"@40:00Z"`) + `]}`, "29:00", "40:00"},
		{"received batch", `{"sentAt":"@41:00Z","receivedAt":"@20:00Z","batch":[` + segment(`"originalTimestamp":"@40:00Z"`) + `]}`, "19:00", "19:00"},
		{"tracker", tracker(`"dtm":"1795254000000","stm":"1795254005000"`), "29:55", "40:00"},
		{"tracker, true time", tracker(`"ttm":"1795252200000","dtm":"1795254000000","stm":"1795254005000"`), "10:00", "10:00"},
		{"tracker without a send time, fast", tracker(`"dtm":1795254000000`), "30:00", "40:00"},
		{"tracker without a send time", tracker(`"dtm":1795252200000`), "10:00", "10:00"},
		{"row", strings.Join(row, "\t"), "19:55", "19:55"},
		{"enriched", `{"event_id":"m","derived_tstamp":"@10:00Z","collector_tstamp":"@20:00Z","dvce_created_tstamp":"@40:00Z","dvce_sent_tstamp":"@40:05Z"}`, "10:00", "10:00"},
		{"enriched without a send time", `{"event_id":"m","collector_tstamp":"@20:00Z","dvce_created_tstamp":"@10:00Z"}`, "20:00", "20:00"},
	} {
		for d, want := range map[*wire.Decoder]string{wall: c.want, replay: c.replayed} {
			e := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(expand.Replace(c.value)), Time: arrival})
			if want = expand.Replace("@" + want + "Z"); e.Time.String() != want {
				t.Errorf("%s, replayed %t: time = %s, %+v; want %s", c.name, d == replay, e.Time, e.Reject, want)
			}
		}
	}
	e := wiretest.Decode(t, wall, connectors.RawRecord{Value: []byte(expand.Replace(segment(`"timestamp":"soon","sentAt":"@40:00Z"`))), Time: arrival})
	if e.Reject == nil || e.Reject.Code != wire.CodeTimeInvalid {
		t.Errorf("a device's time that is none gives %+v; want %s", e.Reject, wire.CodeTimeInvalid)
	}
}
