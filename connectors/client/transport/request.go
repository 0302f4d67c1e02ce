package transport

import (
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"net/url"
)

// ErrEmptySegment is the error of a request that has "" in its path.
var ErrEmptySegment = errors.New("a segment of the path is empty")

// Request is a request to a route below /v1. Create it with [Get] or [Post].
type Request struct {
	Header http.Header
	// Idempotent says that the cluster applies the request once, however often it arrives. The request then goes to the
	// next node if its response is lost. A node that can't serve the request is tried last the next time.
	Idempotent bool

	method   string
	segments []string // of the path, not yet escaped
	query    url.Values
	body     any
}

// Get returns a GET request. query may be nil.
func Get(query url.Values, segments ...string) Request {
	return Request{method: http.MethodGet, segments: segments, query: query}
}

// Post returns a POST request. body is nil, bytes to send as they are, or a value to
// encode as JSON.
func Post(body any, segments ...string) Request {
	return Request{method: http.MethodPost, segments: segments, body: body}
}

// Put is [Post] with the method PUT.
func Put(body any, segments ...string) Request {
	return Request{method: http.MethodPut, segments: segments, body: body}
}

// Delete returns a DELETE request.
func Delete(segments ...string) Request {
	return Request{method: http.MethodDelete, segments: segments}
}

func (r Request) encodePath() (string, error) {
	path, query := "v1", url.Values{}
	maps.Copy(query, r.query)
	for _, s := range r.segments {
		switch s {
		case "":
			return "", ErrEmptySegment
		case ".", "..", "/": // routers and proxies would read these as path syntax
			if !query.Has("key") {
				query.Set("key", s)
			}
			s = "-"
		}
		path += "/" + url.PathEscape(s)
	}
	if len(query) > 0 {
		path += "?" + query.Encode()
	}
	return path, nil
}

func (r Request) encodeBody() ([]byte, error) {
	if raw, ok := r.body.([]byte); ok || r.body == nil {
		return raw, nil
	}
	return json.Marshal(r.body)
}
