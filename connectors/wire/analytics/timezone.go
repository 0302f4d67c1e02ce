package analytics

import (
	"slices"
	"strings"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/timezone"
)

// Servers usually run in UTC, so that zone in a server's call says nothing about the customer. Any other zone is
// believed, because the server may be passing on the customer's.

// readSegmentZone returns the customer's time zone in a call of Segment or RudderStack, or "".
func readSegmentZone(root, context document.Loose, callName string) string {
	zone := context.FindText("timezone")
	if isUTC(zone) && isSegmentServer(root, context) {
		zone = ""
	}
	if zone != "" || callName != "identify" {
		return zone
	}
	zone = root.FindMember("traits").FindText("timezone") // a common custom trait
	if isUTC(zone) && isSegmentServer(root, context) {
		return ""
	}
	return zone
}

// readSnowplowZone returns the customer's time zone in a Snowplow event, or "".
func readSnowplowZone(root document.Loose) string {
	zone := root.FindText("os_timezone", "tz") // not geo_timezone: the IP address may be a server's
	if isUTC(zone) && root.FindText("platform", "p") == "srv" {
		return ""
	}
	return zone
}

// isUTC reports whether a zone is UTC by name, or an offset of zero such as GMT+0000.
func isUTC(zone string) bool {
	if zone == "" {
		return false
	}
	switch strings.TrimRight(strings.TrimPrefix(zone, "Etc/"), "+-0:") {
	case "", "UTC", "utc", "UCT", "GMT", "Universal", "Zulu":
		return true
	}
	return false
}

// serverLanguages end the names of the server-side libraries, such as analytics-node and Analytics.NET.
var serverLanguages = []string{"node", "python", "ruby", "go", "java", "php", "net", "rust", "clj"}

// isSegmentServer reports whether a call comes from a server-side library.
func isSegmentServer(root, context document.Loose) bool {
	if root.FindText("channel") == "server" {
		return true
	}
	library := strings.ToLower(context.FindMember("library").FindText("name"))
	return slices.Contains(serverLanguages, library[strings.LastIndexAny(library, "-. ")+1:])
}

// hasZoneToReport reports whether a call is worth a log entry for its time zone alone.
func (c *analyticsCall) hasZoneToReport(r wire.Record) bool {
	return c.timezone != "" && r.HasLevel(feature.CustomerZones) && timezone.FindReported(c.timezone) != ""
}

// isView reports whether a call is a page or screen view.
func (c *analyticsCall) isView() bool {
	return c.name == "page" || c.name == "screen" || c.name == "page_view" || c.sentName == "screen_view"
}

// linkUserToItself returns a call that only reports the time zone of a view's user. A shop's own server often sends
// the other events, without a zone. An anonymous view gives an invalid link, so that it creates no customer.
func (c *analyticsCall) linkUserToItself() *analyticsCall {
	link := *c
	link.analyticsEvent, link.linksItself = analyticsEvent{name: ruleTogether, eventType: linkType}, true
	isAnonymous := func(id rawIdentifier) bool { return id.typ != "account" }
	link.identifiers = slices.DeleteFunc(slices.Clone(c.identifiers), isAnonymous)
	return &link
}
