package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// decodeEvents decodes a body into its events, each followed by its variants. An invalid body is
// refused, not dead-lettered: it has no topic position to redrive it from. Members of a batch may be
// rejects.
func (a *api) decodeEvents(body []byte, sent bodyHeaders, defaults envelopeDefaults) ([][]operators.Event, error) {
	if err := sent.checkEncoding(); err != nil {
		return nil, err
	}
	// The decoder takes envelope defaults from CloudEvents headers; of two, the later counts.
	now := time.Now()
	record := connectors.RawRecord{Value: body, Pushed: true, Time: state.TimeOf(now), Headers: []connectors.Header{{Key: "ce_source", Value: []byte(APISource)}}}
	if !sent.binary { // there it would override the body's
		record.Headers = append(record.Headers, connectors.Header{Key: "ce_time", Value: now.UTC().AppendFormat(nil, time.RFC3339Nano)})
	}
	if defaults.id != "" {
		record.Headers = append(record.Headers, connectors.Header{Key: "ce_id", Value: []byte(defaults.id)})
	}
	if defaults.eventType != "" {
		record.Headers = append(record.Headers, connectors.Header{Key: "ce_type", Value: []byte(defaults.eventType)})
	}
	record.Headers = append(record.Headers, sent.list...)
	var members [][]operators.Event
	var dryRun *operators.Reject
	record.OnUnknown = func(field string) { sent.request.noteUnknownField(len(members), field) }
	a.cfg.Decoder.Decode(a.topicOf(body, defaults.eventType), &record, func(e operators.Event) {
		if len(members) == 0 || !connectors.IsVariant(&e) {
			members = append(members, nil)
		}
		members[len(members)-1] = append(members[len(members)-1], e)
		if e.Reject != nil && e.Reject.Code == wire.CodeDryRun {
			dryRun = e.Reject
		}
	})
	if slices.ContainsFunc(members, func(m []operators.Event) bool { return m[0].Source == operators.ImportSource }) {
		return nil, problemOfImportSource()
	}
	if dryRun != nil { // one member speaks for its batch
		return nil, problemOfReject(dryRun)
	}
	if int64(len(body)) > a.cfg.MaxBodyBytes && !slices.ContainsFunc(members, isReport) {
		return nil, newProblem(http.StatusRequestEntityTooLarge, codeTooLarge,
			fmt.Sprintf("a body of %d bytes, want at most %d; only tag reads may have more", len(body), a.cfg.MaxBodyBytes))
	}
	if len(members) == 0 {
		return nil, notOneEvent(0)
	}
	if r := members[0][0].Reject; r != nil && r.Code != operators.CodeIgnored && len(members) == 1 {
		return nil, problemOfReject(r)
	}
	return members, nil
}

// bodyHeaders are the request headers that say how to read a body.
type bodyHeaders struct {
	list     []connectors.Header
	encoding string
	binary   bool // CloudEvents' binary mode
	request  *requestContext
}

func (h *bodyHeaders) checkEncoding() error {
	if !slices.Contains([]string{"", "identity", "gzip", "x-gzip", "utf-8"}, strings.ToLower(h.encoding)) { // some clients put the charset there
		return newProblem(http.StatusUnsupportedMediaType, codeMediaType, "Content-Encoding "+strconv.Quote(h.encoding)+": only gzip is unpacked")
	}
	return nil
}

func readBodyHeaders(ctx huma.Context) bodyHeaders {
	h := bodyHeaders{encoding: ctx.Header("Content-Encoding"), binary: ctx.Header("Ce-Specversion") != "", request: ctx.(*requestContext)}
	for _, name := range [...]string{"Content-Type", "Ce-Specversion", "Ce-Id", "Ce-Source", "Ce-Type", "Ce-Time", "Ce-Traceparent"} {
		value := ctx.Header(name)
		if value == "" || value == "application/json" {
			continue
		}
		if plain, err := url.PathUnescape(value); err == nil { // CloudEvents' HTTP binding escapes; not every sender does
			value = plain
		}
		h.list = append(h.list, connectors.Header{Key: name, Value: []byte(value)})
	}
	return h
}

var readerParameters = []string{"reader", "session", "zone"}

// addReaderNames passes on where tag reads come from. Most readers let you set only the URL.
func (h *bodyHeaders) addReaderNames(ctx huma.Context) {
	for _, name := range [...]string{"X-Reader-Id", "Reader-Id", "Reader", "Session", "Zone"} {
		if value := ctx.Header(name); value != "" {
			h.list = append(h.list, connectors.Header{Key: name, Value: []byte(value)})
		}
	}
	for _, name := range readerParameters {
		if value := ctx.Query(name); value != "" {
			h.list = append(h.list, connectors.Header{Key: name, Value: []byte(value)})
		}
	}
}

// envelopeDefaults fill in what a body may leave out.
type envelopeDefaults struct{ id, eventType string }

// decodeEvent decodes a body that must hold exactly one event.
func (a *api) decodeEvent(body []byte, sent bodyHeaders, defaults envelopeDefaults) (e operators.Event, variants []operators.Event, err error) {
	members, err := a.decodeEvents(body, sent, defaults)
	if err != nil {
		return e, nil, err
	}
	if len(members) > 1 {
		return e, nil, notOneEvent(len(members))
	}
	if r := members[0][0].Reject; r != nil {
		return e, nil, problemOfReject(r)
	}
	return members[0][0], members[0][1:], nil
}

func notOneEvent(n int) *Problem {
	return newProblem(http.StatusUnprocessableEntity, codeManyEvents, "the body holds "+strconv.Itoa(n)+" events, want 1")
}

// problemOfReject describes a body that the decoder rejected.
func problemOfReject(r *operators.Reject) *Problem {
	field, why := wire.ExplainReject(r)
	p := newProblem(http.StatusUnprocessableEntity, r.Code, why)
	p.Field = field
	return p
}

// topicOf returns the input topic of the body's event type.
func (a *api) topicOf(body []byte, eventType string) string {
	var peek struct {
		Type string `json:"type"`
	}
	// Invalid JSON is left for the decoder to reject.
	if err := json.Unmarshal(body, &peek); err == nil && peek.Type != "" {
		eventType = peek.Type
	}
	if in := a.cfg.Plan.Input(eventType); in != nil {
		return in.Topic
	}
	return ""
}
