package backend

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/tenant"
	"anabranch.dev/state"
)

// EventBody is the input of a handler whose body holds events.
type EventBody struct {
	RawBody []byte `contentType:"application/json"`
	Headers BodyHeaders
}

// Resolve implements huma.Resolver.
func (b *EventBody) Resolve(ctx huma.Context) []error {
	b.Headers = ReadBodyHeaders(ctx)
	b.Headers.addReaderNames(ctx)
	return nil
}

// BodyHeaders are the request headers that say how to read a body.
type BodyHeaders struct {
	list          []connectors.Header
	encoding      string
	binary        bool                // CloudEvents' binary mode
	accountPrefix string              // of a tenant
	keepsFormer   bool                // see WithFormerPseudonyms
	unknown       *route.UnknownNames // of the request; nil for a body that the API has written itself
}

// List returns the headers as a decoder takes them.
func (h *BodyHeaders) List() []connectors.Header { return h.list }

// WithTime returns the headers with a time for an event that names none.
func (h BodyHeaders) WithTime(t state.Time) BodyHeaders {
	h.list = append(slices.Clip(h.list), connectors.Header{Key: "Ce-Time", Value: []byte(t.String())})
	return h
}

// WithFormerPseudonyms returns the headers for decoding a body with the pseudonyms of release 0.4.0.
func (h BodyHeaders) WithFormerPseudonyms() BodyHeaders {
	h.keepsFormer = true
	return h
}

// ListUnknownFields returns the fields that the decoder has ignored in one member of the body.
func (h *BodyHeaders) ListUnknownFields(member int) []string { return h.unknown.ListFields(member) }

// ListDroppedFields returns the fields of one member of the body from which [Intake.CheckRights] has dropped a value.
func (h *BodyHeaders) ListDroppedFields(member int) []string { return h.unknown.ListDropped(member) }

// CheckEncoding refuses a body that the decoder can't unpack.
func (h *BodyHeaders) CheckEncoding() error {
	if !slices.Contains([]string{"", "identity", "gzip", "x-gzip", "utf-8"}, strings.ToLower(h.encoding)) { // some clients put the charset there
		return problem.New(http.StatusUnsupportedMediaType, problem.CodeMediaType,
			"Content-Encoding "+strconv.Quote(h.encoding)+": only gzip is supported")
	}
	return nil
}

// NewBodyHeaders returns those of a body that the API writes for a request's caller.
func NewBodyHeaders(ctx context.Context) BodyHeaders {
	return BodyHeaders{accountPrefix: findAccountPrefix(ctx)}
}

// findAccountPrefix keeps the users of two brands' shops apart, who may both have the number 42.
func findAccountPrefix(ctx context.Context) string {
	if c := access.CallerOf(ctx); c.IsTenant() {
		return tenant.Qualify(c.Brands[0], "")
	}
	return ""
}

// ReadBodyHeaders returns the headers of a request, for a handler's huma.Resolver.
func ReadBodyHeaders(ctx huma.Context) BodyHeaders {
	h := BodyHeaders{encoding: ctx.Header("Content-Encoding"), binary: ctx.Header("Ce-Specversion") != "", unknown: route.FindUnknownNames(ctx),
		accountPrefix: findAccountPrefix(ctx.Context())}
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

// IsReaderParameter reports whether an [EventBody] takes a query parameter to say where tag reads come from.
func IsReaderParameter(name string) bool { return slices.Contains(readerParameters, name) }

// addReaderNames passes on where tag reads come from. Most readers let you set only the URL.
func (h *BodyHeaders) addReaderNames(ctx huma.Context) {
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
