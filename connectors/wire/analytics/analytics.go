package analytics

import (
	"cmp"
	"slices"
	"strconv"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/crawler"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// analyticsCall is what a document of Segment, RudderStack or Snowplow says, in our terms.
type analyticsCall struct {
	analyticsEvent
	sentName   string // the sender's name of the event
	unreadable string // a member that should hold JSON and doesn't

	linksUser bool // its identifiers are linked even if the event is of no use
	// A link needs two identifiers. To carry the time zone of a lone one, it links that identifier with itself.
	linksItself bool

	userAgent string
	origin    callOrigin // set only if there is a user agent

	id, source, time             string
	times                        callTimes // from which time is found
	identifiers                  []rawIdentifier
	session, channel, url, query string
	timezone                     string           // of the visitor's device
	utm                          *event.UTM       // the campaign that has brought the visitor, if any
	properties                   document.Loose   // of the call as a whole
	subjects                     []document.Loose // products or promotions, an event each; none: the properties describe it
}

// analyticsEvent is an event of a vendor's specification.
type analyticsEvent struct {
	name      string // as the vendor spells it; never a sender's text, since it labels a metric
	eventType string // ours; "" if it is of no use here
	why       string // it is of no use, if that needs saying
}

// callOrigin is the kind of tracker that has sent a call.
type callOrigin int

const (
	originUnknown callOrigin = iota
	originWeb
	originApp
	originServer // which may forward the user agent of its own client
)

type rawIdentifier struct{ typ, value string }

const (
	// Limit (events): Products in one analytics event.
	// Beyond (refusal): The event is rejected with `too_many_items`.
	maxSubjects = 100
	linkType    = "identity.linked"

	// The rule by which the identifiers of a click are linked too.
	ruleTogether = "together"

	// Browsers lose and repeat events, and anybody can forge them: they must not move stock.
	whyNoOrders = "orders, cancellations and returns are accepted only from the system of record"
)

// readAsLanding makes a plain page view a click on its campaign, if it has one.
func (c *analyticsCall) readAsLanding() {
	if c.utm != nil {
		c.eventType, c.properties, c.utm.PageView = "promotion.clicked", document.Loose{}, true
	}
}

// isFromCrawler errs towards people: crawlers run no app, and do not log in.
func (c *analyticsCall) isFromCrawler() bool {
	isAccount := func(id rawIdentifier) bool { return id.typ == "account" && id.value != "" }
	switch {
	case c.origin == originApp, slices.ContainsFunc(c.identifiers, isAccount):
		return false
	case c.origin == originWeb:
		return crawler.IsCrawlerOnWeb(c.userAgent)
	}
	return crawler.IsDeclaredCrawler(c.userAgent)
}

// decodeCall returns a call's first event, and adds the others as its siblings.
func decodeCall(r wire.Record, call *analyticsCall) operators.Event {
	if field := r.FindDryRun(); field != "" {
		return rejectCall(r, call, wire.CodeDryRun, field)
	}
	call.id, call.time = cmp.Or(call.id, string(r.HeaderID())), call.times.findEventTime(arrivalTime(r))
	switch {
	case call.userAgent != "" && r.HasLevel(feature.EarnedValue) && call.isFromCrawler():
		return ignoreCall(r, call, "its user agent is a known crawler")
	case call.unreadable != "":
		return rejectCall(r, call, wire.CodeMalformedJSON, call.unreadable)
	case call.sentName == "":
		return rejectCall(r, call, wire.CodeMissingField, "event")
	case call.eventType == "":
		return decodeUnusedCall(r, call)
	case len(call.subjects) > maxSubjects, r.ReservedEvents()+len(call.subjects)-1 > wire.MaxItems:
		return rejectCall(r, call, wire.CodeTooManyItems, "products")
	case len(call.subjects) == 0:
		call.subjects = []document.Loose{call.properties}
	}
	// All are translated first, because decoding overwrites the document that the call points into.
	bodies, size := make([][]byte, len(call.subjects)), 0
	for i := range bodies {
		bodies[i] = call.translateSubject(i)
		size += len(bodies[i])
		if size > wire.MaxRecordBytes {
			return rejectCall(r, call, wire.CodeTooLarge, "")
		}
	}
	r.ReserveEvents(len(bodies) - 1)
	var siblings []operators.Event
	for _, body := range bodies[1:] {
		siblings = append(siblings, decodeTranslation(r, call, body))
	}
	r.AddSiblings(siblings)
	return decodeTranslation(r, call, bodies[0]) // last, because only the last gets variants
}

// decodeUnusedCall returns the link that a call implies. Without a valid one, the call is only counted.
func decodeUnusedCall(r wire.Record, call *analyticsCall) operators.Event {
	if call.linksUser && r.CanLink() {
		link := *call
		link.analyticsEvent = analyticsEvent{name: ruleTogether, eventType: linkType}
		if !call.isView() { // page pings are frequent, and only repeat the zone
			link.timezone = ""
		}
		e, code := r.DecodeTranslation(link.translateSubject(0))
		if code == "" && e.Reject == nil {
			return e
		}
	}
	if call.isView() && call.hasZoneToReport(r) {
		e, code := r.DecodeTranslation(call.linkUserToItself().translateSubject(0))
		if code == "" && e.Reject == nil {
			return e
		}
	}
	return ignoreCall(r, call, cmp.Or(call.why, "Anabranch does not use this analytics event"))
}

func decodeTranslation(r wire.Record, call *analyticsCall, body []byte) operators.Event {
	e, code := r.DecodeTranslation(body)
	switch {
	case code != "":
		return rejectCall(r, call, code, "")
	case e.Reject == nil:
	case e.Reject.Code == wire.CodeIdentifiersMissing && call.eventType == linkType:
		if !call.linksItself && call.hasZoneToReport(r) {
			call.linksItself = true
			return decodeTranslation(r, call, call.translateSubject(0))
		}
		return ignoreCall(r, call, "linking requires at least two identifiers")
	default:
		e.Reject.Fields = append(e.Reject.Fields, operators.Field{Name: wire.FieldSentName, Value: call.shownName()})
	}
	return e
}

func (c *analyticsCall) shownName() string {
	if wire.LooksLikeName([]byte(c.sentName)) {
		return c.sentName
	}
	return c.name
}

// ignoreCall makes the event that stands for a call that is only counted.
func ignoreCall(r wire.Record, call *analyticsCall, why string) operators.Event {
	return standInFor(r, call, &operators.Reject{Code: operators.CodeIgnored, Fields: []operators.Field{
		{Name: operators.FieldDetail, Value: strconv.Quote(call.shownName()) + " is not applied: " + why}}})
}

// rejectCall makes the event that stands for a call that can't be translated.
func rejectCall(r wire.Record, call *analyticsCall, code, field string) operators.Event {
	return standInFor(r, call, &operators.Reject{Code: code, Hash: r.Hash(), Fields: []operators.Field{
		{Name: wire.FieldAtFault, Value: field}, {Name: wire.FieldSentName, Value: call.shownName()}}})
}

func standInFor(r wire.Record, call *analyticsCall, why *operators.Reject) operators.Event {
	e := operators.Event{Type: call.name, Reject: why,
		Source: wire.ShownCode([]byte(call.source)), ID: wire.ShownCode([]byte(call.id))}
	e.Time, _ = notation.ParseTime([]byte(call.time))
	r.StampEvent(&e)
	return e
}
