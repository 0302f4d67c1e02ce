package httpapi

import (
	"net/http"
	"net/url"
	"strings"

	"anabranch.dev/internal/lib/tracecontext"
)

// carryTrace puts a request's trace context into its context. From there the cluster gives it to every event that the
// request submits, so no endpoint has to.
func carryTrace(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if trace := readTrace(r.Header); trace != "" {
			r = r.WithContext(tracecontext.NewContext(r.Context(), trace))
		}
		next.ServeHTTP(w, r)
	})
}

// readTrace prefers the CloudEvents headers, because a proxy may have set the standard ones for its own hop.
func readTrace(h http.Header) string {
	ofEvent := tracecontext.Parse(unescapeHeader(h.Get("Ce-Traceparent")), unescapeHeader(h.Get("Ce-Tracestate")))
	if parents := h["Traceparent"]; len(parents) == 1 { // several are invalid
		return tracecontext.Prefer(ofEvent, tracecontext.Parse(parents[0], strings.Join(h["Tracestate"], ",")))
	}
	return ofEvent
}

// unescapeHeader undoes the escaping of CloudEvents' HTTP binding, which not every sender applies.
func unescapeHeader(value string) string {
	if plain, err := url.PathUnescape(value); err == nil {
		return plain
	}
	return value
}
