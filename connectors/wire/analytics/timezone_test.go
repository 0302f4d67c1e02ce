package analytics_test

import (
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

func TestTimezoneOfALink(t *testing.T) {
	const (
		tokyo    = `"context":{"timezone":"Asia/Tokyo"}`
		lone     = `"type":"identify","userId":"u-1",`
		pair     = lone + `"anonymousId":"a-1",`
		snowplow = `"eid":"m-1","duid":"a-1","uid":"u-1","dtm":1795251600500,"tz":"Asia/Tokyo"}`
		ignored  = "ignored"
	)
	call := wiretest.SegmentCall
	for _, test := range []struct {
		level       int
		value, want string
	}{
		{feature.CustomerZones, call(pair + tokyo), "Asia/Tokyo"},
		{feature.CustomerZones, call(lone + tokyo), "Asia/Tokyo"},
		{feature.CustomerZones, call(lone + `"anonymousId":"null",` + tokyo), "Asia/Tokyo"},
		{feature.CustomerZones, call(lone + `"traits":{"timezone":"Asia/Tokyo"}`), "Asia/Tokyo"},
		{feature.CustomerZones, call(pair + `"traits":{"timezone":"Europe/Paris"},` + tokyo), "Asia/Tokyo"},
		{feature.CustomerZones, call(pair + `"context":{"timezone":"Mars/Olympus"}`), ""},
		{feature.CustomerZones, call(lone + `"context":{"timezone":"Mars/Olympus"}`), ignored},
		{feature.CustomerZones, call(lone + `"channel":"server","context":{"timezone":"UTC"}`), ignored},
		{feature.CustomerZones, call(`"type":"identify","userId":"null",` + tokyo), ignored},
		{feature.CustomerZones, call(`"type":"page","userId":"u-1",` + tokyo), "Asia/Tokyo"},
		{feature.CustomerZones, call(`"type":"screen","userId":"u-1","anonymousId":"a-1",` + tokyo), "Asia/Tokyo"},
		{feature.CustomerZones, call(`"type":"page","anonymousId":"a-1",` + tokyo), ignored},
		{feature.CustomerZones, call(`"type":"page","userId":"u-1"`), ignored},
		{feature.CustomerZones, call(`"type":"track","event":"Order Completed","userId":"u-1",` + tokyo), ignored},
		{feature.CustomerZones, `{"e":"pv","eid":"m-1","uid":"u-1","dtm":1795251600500,"tz":"Asia/Tokyo"}`, "Asia/Tokyo"},
		{feature.CustomerZones, `{"e":"pv",` + snowplow, "Asia/Tokyo"},
		{feature.CustomerZones, `{"e":"ue","event_name":"screen_view",` + snowplow, "Asia/Tokyo"},
		{feature.CustomerZones, `{"e":"pp",` + snowplow, ""},
		{feature.CustomerZones - 1, call(lone + tokyo), ignored},
	} {
		d := newDecoder(t)
		d.FollowLevel(func() int { return test.level })
		e := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(test.value)})
		got := ignored
		if e.Reject == nil {
			got = e.Payload.Value.(*event.IdentityLinked).Timezone
		} else if e.Reject.Code != operators.CodeIgnored {
			t.Errorf("%s is rejected: %+v", test.value, e.Reject)
		}
		if got != test.want {
			t.Errorf("time zone of %s at level %d = %q; want %q", test.value, test.level, got, test.want)
		}
	}
}

func TestServersUTCIsNotTheCustomersZone(t *testing.T) {
	view := func(members string) string {
		return wiretest.SegmentCall(`"type":"track","userId":"u-1","event":"Product Viewed",` +
			`"properties":{"sku":"A"},` + members)
	}
	from := func(library, zone string) string {
		return view(`"context":{"library":{"name":"` + library + `"},"timezone":"` + zone + `"}`)
	}
	const landing = `{"e":"pv","eid":"m-1","duid":"a-1","dtm":1795251600500,"mkt_campaign":"spring","tz":"UTC","p":`
	for value, want := range map[string]string{
		from("@segment/analytics-node", "UTC"):                       "",
		from("analytics-python", "Etc/UTC"):                          "",
		from("Analytics.NET", "+00:00"):                              "",
		view(`"channel":"server","context":{"timezone":"GMT+0000"}`): "",
		from("analytics-go", "Europe/London"):                        "Europe/London",
		from("analytics-go", "GMT+1000"):                             "Etc/GMT-10",
		from("analytics.js", "UTC"):                                  "UTC",
		from("analytics-android", "UTC"):                             "UTC",
		landing + `"srv"}`:                                           "",
		landing + `"web"}`:                                           "UTC",
	} {
		if got := decodeClick(t, value).Timezone; got != want {
			t.Errorf("time zone of %s = %q; want %q", value, got, want)
		}
	}
}
