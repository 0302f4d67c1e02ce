package analytics_test

import (
	"strings"
	"testing"

	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/internal/lib/feature"
)

func TestCrawlersAreIgnored(t *testing.T) {
	const (
		googlebot = "Mozilla/5.0 (compatible; Googlebot/2.1; +http://www.google.com/bot.html)"
		gptbot    = "Mozilla/5.0 AppleWebKit/537.36 (KHTML, like Gecko; compatible; GPTBot/1.2)"
		phone     = "Mozilla/5.0 (Linux; Android 12; CUBOT KingKong 7) AppleWebKit/537.36 Chrome/120.0 Safari/537.36"
		library   = "okhttp/4.12.0"
	)
	const search = `{"schema":"iglu:com.snowplowanalytics.snowplow/site_search/jsonschema/1-0-0","data":{"terms":["a"]}}`
	d, level := newDecoder(t), feature.EarnedValue
	d.FollowLevel(func() int { return level })
	for _, test := range []struct {
		agent            string
		isApp, isCrawler bool
	}{
		{googlebot, false, true}, {googlebot, true, true}, {gptbot, false, true}, {library, false, true},
		{library, true, false}, {phone, false, false}, {phone, true, false}, {"", false, false},
	} {
		platform, channel, sdk := "web", "web", "analytics.js"
		if test.isApp {
			platform, channel, sdk = "mob", "mobile", "analytics-android"
		}
		row := make([]string, 131)
		row[1], row[3], row[5], row[6], row[15] = platform, "2026-11-21 09:00:00.500", "unstruct", "m-1", "a-1"
		row[58], row[77] = `{"data":`+search+`}`, test.agent
		track := `"type":"track","anonymousId":"a-1","event":"Product Shared","properties":{"sku":"A"},` +
			`"context":{"userAgent":"` + test.agent
		for form, value := range map[string]string{
			"Segment":      wiretest.SegmentCall(track + `","library":{"name":"` + sdk + `"}}`),
			"RudderStack":  wiretest.SegmentCall(track + `"},"channel":"` + channel + `"`),
			"Snowplow row": strings.Join(row, "\t"),
			"Snowplow tracker": `{"e":"pv","eid":"m-1","duid":"a-1","uid":"u","dtm":1795251600500,"p":"` + platform +
				`","ua":"` + test.agent + `"}`,
		} {
			for _, level = range []int{feature.EarnedValue - 1, feature.EarnedValue} {
				got, want := summariseCall(t, d, value), test.isCrawler && level == feature.EarnedValue
				if strings.HasPrefix(got, "ignored") != want || !want && !strings.Contains(got, "cookie") {
					t.Errorf("%s, level %d, %+v: %s; want ignored = %t", form, level, test, got, want)
				}
			}
		}
	}
}
