package analytics_test

import (
	"strconv"
	"strings"
	"testing"

	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/internal/lib/feature"
)

const (
	googlebot = "Mozilla/5.0 (compatible; Googlebot/2.1; +http://www.google.com/bot.html)"
	webView   = "Mozilla/5.0 (Linux; Android 12) AppleWebKit/537.36 Chrome/120.0 Safari/537.36"
)

func TestCrawlersAreIgnored(t *testing.T) {
	const search = `{"schema":"iglu:com.snowplowanalytics.snowplow/site_search/jsonschema/1-0-0","data":{"terms":["a"]}}`
	type origin struct{ platform, channel, sdk string }
	web, app, unknown := origin{"web", "web", "analytics.js"}, origin{"mob", "mobile", "analytics-android"}, origin{}
	server := origin{"srv", "server", "analytics-node"}
	d, level := newDecoder(t), feature.EarnedValue
	d.FollowLevel(func() int { return level })
	for _, test := range []struct {
		agent     string
		origin    origin
		user      string
		isCrawler bool
	}{
		{googlebot, web, "", true},
		{googlebot, unknown, "", true},
		{"Mozilla/5.0 AppleWebKit/537.36 (KHTML, like Gecko; compatible; GPTBot/1.2)", web, "", true},
		{"Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 HeadlessChrome/120.0 Safari/537.36", web, "", true},
		{webView + " Chrome-Lighthouse", web, "", true},
		{"okhttp/4.12.0", web, "", true},
		{webView + strings.Repeat(" a", 600), web, "", true},
		{googlebot, web, "u", false},
		{googlebot, app, "", false},
		{googlebot, server, "", true},
		{googlebot, server, "u", false},
		{"axios/1.6.0", server, "", false},
		{"Go-http-client/2.0", server, "", false},
		{"python-requests/2.31.0", server, "", false},
		{"okhttp/4.12.0", app, "", false},
		{"axios/1.6.0", unknown, "", false},
		{"Go-http-client/2.0", unknown, "", false},
		{"Talbots/5.1 CFNetwork/1490.0.4 Darwin/23.2.0", app, "", false},
		{"Talbots/5.1 CFNetwork/1490.0.4 Darwin/23.2.0", web, "", false},
		{"BottegaVeneta/3.2 CFNetwork/1490.0.4 Darwin/23.2.0", app, "", false},
		{webView + " BottegaVeneta/3.2", unknown, "", false},
		{webView + " Checkers Sixty60/2.0", app, "", false},
		{webView + " Checkers Sixty60/2.0", web, "", false},
		{webView + " WhatsApp/2.24", web, "", false},
		{"Mozilla/5.0 (Linux; Android 12; CUBOT KingKong 7) AppleWebKit/537.36 Chrome/120.0", web, "", false},
		{"", web, "", false},
	} {
		row := make([]string, 131)
		row[1], row[3], row[5], row[6] = test.origin.platform, "2026-11-21 09:00:00.500", "unstruct", "m-1"
		row[12], row[15], row[58], row[77] = test.user, "a-1", `{"data":`+search+`}`, test.agent
		track := `"type":"track","anonymousId":"a-1","userId":"` + test.user +
			`","event":"Product Shared","properties":{"sku":"A"},"context":{"userAgent":"` + test.agent
		for form, value := range map[string]string{
			"Segment":      wiretest.SegmentCall(track + `","library":{"name":"` + test.origin.sdk + `"}}`),
			"RudderStack":  wiretest.SegmentCall(track + `"},"channel":"` + test.origin.channel + `"`),
			"Snowplow row": strings.Join(row, "\t"),
			"Snowplow tracker": `{"e":"ue","eid":"m-1","duid":"a-1","uid":"` + test.user +
				`","dtm":1795251600500,"p":"` + test.origin.platform + `","ua":"` + test.agent +
				`","ue_pr":` + strconv.Quote(row[58]) + `}`,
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

func TestIdentifyFromALibraryIsLinked(t *testing.T) {
	for _, agent := range []string{"axios/1.6.0", "Go-http-client/2.0"} {
		call := `"type":"identify","anonymousId":"a-1","userId":"u","context":{"userAgent":"` + agent + `"}`
		got := summariseCall(t, newDecoder(t), wiretest.SegmentCall(call))
		if !strings.Contains(got, "identity.linked") {
			t.Errorf("%s: %s; want a link", agent, got)
		}
	}
}
