package analytics_test

import (
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/operators/event"
)

// listRemovals returns a cart removal without a quantity in each format. zone is a JSON value.
func listRemovals(zone string) map[string]string {
	const removal = `{"data":{"schema":"iglu:com.snowplowanalytics.snowplow/remove_from_cart/jsonschema/1-0-0",` +
		`"data":{"sku":"A"}}}`
	row := make([]string, 131)
	row[3], row[5], row[6], row[15] = "2026-11-21 09:00:00.500", "unstruct", "m-1", "a-1"
	row[58], row[100] = removal, strings.Trim(zone, `"`)
	return map[string]string{
		"Segment": wiretest.SegmentCall(`"type":"track","anonymousId":"a-1","event":"Product Removed",` +
			`"properties":{"sku":"A"},"context":{"timezone":` + zone + `}`),
		"Snowplow row": strings.Join(row, "\t"),
		"Snowplow tracker": `{"e":"ue","eid":"m-1","duid":"a-1","dtm":1795251600500,"ue_pr":` + removal +
			`,"tz":` + zone + `}`,
		"Snowplow JSON": `{"event":"unstruct","event_id":"m-1","domain_userid":"a-1",` +
			`"collector_tstamp":"2026-11-21T09:00:00Z","unstruct_event":` + removal + `,"os_timezone":` + zone + `}`,
		"own": `{"id":"1","source":"s","time":"2026-11-21T09:00:00Z","type":"cart.removed","sku":"A",` +
			`"timezone":` + zone + `}`,
	}
}

func decodeClick(t *testing.T, value string) *event.Click {
	t.Helper()
	e := wiretest.Decode(t, newDecoder(t), connectors.RawRecord{Value: []byte(value)})
	if e.Reject != nil {
		t.Fatalf("%s is rejected: %+v", value, e.Reject)
	}
	return e.Payload.Value.(*event.Click)
}

func TestTimezoneOfEachFormat(t *testing.T) {
	for zone, want := range map[string]string{
		`"America/Los_Angeles"`: "America/Los_Angeles", `"GMT+0530"`: "Asia/Kolkata",
		`"ann@example.org"`: "", `8`: "", `null`: "", `{"name":"UTC"}`: "", `"` + strings.Repeat("x", 5000) + `"`: "",
	} {
		for format, value := range listRemovals(zone) {
			if got := decodeClick(t, value).Timezone; got != want {
				t.Errorf("%s: time zone of %.40s = %q; want %q", format, zone, got, want)
			}
		}
	}
}

func TestRemovalGetsNoQuantity(t *testing.T) {
	removals := listRemovals(`""`)
	removals["REES46"] = strings.Replace(wiretest.REES46View, "view", "remove_from_cart", 1)
	for format, value := range removals {
		if got := decodeClick(t, value).Quantity; got != 0 {
			t.Errorf("%s: quantity = %d; want 0, which removes the whole line", format, got)
		}
	}
}
