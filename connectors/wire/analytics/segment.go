package analytics

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Segment returns the format of Segment's calls (https://segment.com/docs/connections/spec/), which are
// RudderStack's too.
func Segment() wire.Format {
	return wire.Format{DecodeCall: decodeSegment, BatchDefaults: []string{"context", "sentAt", "receivedAt"}}
}

func decodeSegment(r wire.Record, _ []byte) (operators.Event, bool) {
	call := readSegment(r.Document().LooseAt(0))
	if call == nil {
		return operators.Event{}, false
	}
	if call.name == segmentTrack && r.KnowsType([]byte(call.sentName)) {
		call.eventType = call.sentName // it is named as one of ours
	}
	return decodeCall(r, call), true
}

// ListSegmentCalls returns the types that Segment's calls have, sorted.
func ListSegmentCalls() []string { return slices.Sorted(maps.Keys(segmentCalls)) }

const segmentTrack = "track"

// segmentCalls maps the six calls to our types. That of a track call depends on its event.
var segmentCalls = map[string]string{segmentTrack: "", "identify": linkType, "alias": linkType, "page": "", "screen": "", "group": ""}

// segmentEvents holds the e-commerce events by folded name, of version 2 and of version 1.
var segmentEvents = func() map[string]analyticsEvent {
	events := map[string]analyticsEvent{}
	for _, e := range []analyticsEvent{
		{name: "Products Searched", eventType: "product.searched"},
		{name: "Product List Viewed", eventType: "product.listed"},
		{name: "Product Category Viewed", eventType: "product.listed"},
		{name: "Product List Filtered", eventType: "product.listed"},
		{name: "Promotion Viewed", eventType: "promotion.viewed"},
		{name: "Promotion Clicked", eventType: "promotion.clicked"},
		{name: "Product Clicked", eventType: "product.clicked"},
		{name: "Product Viewed", eventType: "product.viewed"},
		{name: "Product Added", eventType: "cart.added"},
		{name: "Product Removed", eventType: "cart.removed"},
		{name: "Cart Viewed", eventType: "cart.viewed"},
		{name: "Checkout Started", eventType: "checkout.started"},
		{name: "Order Started", eventType: "checkout.started"},
		{name: "Product Shared", eventType: "product.shared"},
		{name: "Product Added to Wishlist", eventType: "product.favourited"},
		{name: "Product Removed from Wishlist", eventType: "product.unfavourited"},
		{name: "Wishlist Product Added to Cart", eventType: "cart.added"},
		{name: "Product Reviewed", eventType: "product.reviewed"},
		{name: "Order Completed", why: whyNoOrders},
		{name: "Order Updated", why: whyNoOrders},
		{name: "Order Refunded", why: whyNoOrders},
		{name: "Order Cancelled", why: whyNoOrders},
		{name: "Checkout Step Viewed"}, {name: "Checkout Step Completed"}, {name: "Payment Info Entered"}, {name: "Cart Shared"},
		{name: "Coupon Entered"}, {name: "Coupon Applied"}, {name: "Coupon Denied"}, {name: "Coupon Removed"},
	} {
		events[document.FoldName(e.name)] = e
		if verb := strings.LastIndexByte(e.name, ' '); strings.HasSuffix(e.name, "ed") { // version 1 begins with the verb
			events[document.FoldName(e.name[verb:]+e.name[:verb])] = e
		}
	}
	return events
}()

// segmentPlatforms are what the vendors call a channel. All are the shop's own.
var segmentPlatforms = []string{"web", "browser", "mobile", "app", "client", "server"}

// readSegment returns the call in a document, or nil if there is none.
func readSegment(root document.Loose) *analyticsCall {
	name := segmentCallName(root)
	eventType, known := segmentCalls[name]
	if !known {
		return nil
	}
	properties, context := root.FindMember("properties"), root.FindMember("context")
	c := &analyticsCall{
		analyticsEvent: analyticsEvent{name: name, eventType: eventType},
		sentName:       name,
		id:             root.FindText("messageId"),
		source:         cmp.Or(root.FindText("source"), "segment"),
		times:          segmentTimes(root),
		timezone:       readSegmentZone(root, context, name),
		identifiers:    segmentIdentifiers(root, context),
		session:        properties.FindText("session_id"), // not context.sessionId: that is a time, which strangers share
		url:            cmp.Or(properties.FindText("url"), context.FindMember("page").FindText("url")),
		query:          properties.FindText("query"),
		utm:            segmentCampaign(properties, context),
		properties:     properties,
	}
	if channel := properties.FindText("channel"); !slices.Contains(segmentPlatforms, document.FoldName(channel)) {
		c.channel = channel
	}
	c.userAgent = context.FindText("userAgent")
	if c.userAgent != "" {
		c.origin = findSegmentOrigin(root, context)
	}
	if name == segmentTrack {
		c.sentName = root.FindText("event")
		c.analyticsEvent = cmp.Or(segmentEvents[document.FoldName(c.sentName)], c.analyticsEvent)
	}
	if name == "page" || name == "screen" {
		c.readAsLanding()
	}
	if subjectField(c.eventType) == "sku" && !properties.FindMember("sku", "product_id").IsPresent() {
		c.subjects = properties.FindMember("products").ListItems()
	}
	return c
}

// findSegmentOrigin reads the channel, which RudderStack sets. Segment often only names its library.
func findSegmentOrigin(root, context document.Loose) callOrigin {
	switch root.FindText("channel") {
	case "web", "browser":
		return originWeb
	case "mobile", "app":
		return originApp
	case "server":
		return originServer
	}
	library := context.FindMember("library").FindText("name")
	switch library {
	case "":
		return originUnknown
	case "analytics.js":
		return originWeb
	}
	if slices.ContainsFunc(appPlatforms, func(platform string) bool { return strings.Contains(library, platform) }) {
		return originApp
	}
	return originServer
}

// appPlatforms are parts of the names of Segment's and RudderStack's libraries for apps.
var appPlatforms = []string{"android", "-ios", "swift", "kotlin", "react-native", "flutter", "xamarin", "unity"}

// segmentCampaign reads context.campaign, which the browser's library fills from the page's address, or else that
// address. A call's own url is often the canonical one, which has no query.
func segmentCampaign(properties, context document.Loose) *event.UTM {
	named, page := context.FindMember("campaign"), context.FindMember("page")
	return cmp.Or(
		wire.NewUTM(cmp.Or(named.FindText("name"), named.FindText("id")), named.FindText("source"), named.FindText("medium")),
		wire.ReadUTM(properties.FindText("url")), wire.ReadUTM(page.FindText("url")),
		wire.ReadUTM(properties.FindText("search")), wire.ReadUTM(page.FindText("search")))
}

// segmentCallName returns a document's type. Bodies for the tracking API leave that to the URL, so
// their members have to tell.
func segmentCallName(root document.Loose) string {
	switch name := root.FindMember("type"); {
	case name.IsPresent():
		return document.FoldName(name.AsText())
	case !root.FindMember("anonymousId", "userId").IsPresent():
		return ""
	}
	for _, sign := range [...][2]string{{"event", segmentTrack}, {"previousId", "alias"}, {"groupId", "group"}, {"traits", "identify"}, {"name", "page"}} {
		if root.FindMember(sign[0]).IsPresent() {
			return sign[1]
		}
	}
	return ""
}

// segmentTimes reads a call's times. Segment's libraries write the device's time as timestamp. Its
// servers move that to originalTimestamp, where RudderStack's libraries write it at once.
func segmentTimes(root document.Loose) callTimes {
	t := callTimes{settled: root.FindText("timestamp"), created: root.FindText("originalTimestamp"),
		sent: root.FindText("sentAt"), received: root.FindText("receivedAt")}
	if t.created == "" && t.sent != "" && t.received == "" {
		t.settled, t.created = "", t.settled
	}
	t.doubted = t.sent != ""
	return t
}

// segmentIdentifiers reads no properties: an address there may be that of a gift's recipient.
func segmentIdentifiers(root, context document.Loose) []rawIdentifier {
	traits, remembered := root.FindMember("traits"), context.FindMember("traits")
	cookie, account := root.FindText("anonymousId"), root.FindText("userId")
	// An alias doesn't say what kind of id came before. Trackers send the user's, or else the anonymous one.
	previous := rawIdentifier{"cookie", root.FindText("previousId")}
	switch {
	case previous.value == cookie:
	case cookie != "", previous.value == account:
		previous.typ = "account"
	case strings.Contains(previous.value, "@"):
		previous.typ = "email"
	}
	return []rawIdentifier{
		{"cookie", cookie},
		{"account", account},
		{"device", context.FindMember("device").FindText("id")},
		{"email", cmp.Or(traits.FindText("email"), remembered.FindText("email"))},
		{"phone", cmp.Or(traits.FindText("phone"), remembered.FindText("phone"))},
		previous,
	}
}
