package httpapi

import (
	"bytes"
	"cmp"
	"io"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
)

// reading is a request whose body may break off. That is the client's fault, or his
// network's, where huma takes it for ours.
type reading struct {
	request
	broken bool
}

// request is a name for what has a method of its own.
type request huma.Context

// Param implements huma.Context. A "-" in the path stands for the query's key, if there
// is one: browsers, proxies and routers take ".", ".." and "/" for parts of the path, even
// when they are escaped.
func (r *reading) Param(name string) string {
	value := r.request.Param(name)
	if value == "-" {
		return cmp.Or(r.Query("key"), value)
	}
	return value
}

// BodyReader implements huma.Context.
func (r *reading) BodyReader() io.Reader { return r }

// Read implements io.Reader.
func (r *reading) Read(p []byte) (int, error) {
	n, err := r.request.BodyReader().Read(p)
	r.broken = r.broken || err != nil && err != io.EOF
	return n, err
}

// SetStatus implements huma.Context.
func (r *reading) SetStatus(status int) { r.request.SetStatus(r.status(status)) }

func (r *reading) status(status int) int {
	if r.broken && status == http.StatusInternalServerError {
		return http.StatusBadRequest
	}
	return status
}

// writeJSON writes an answer. huma panics at any error, so only one of encoding is
// returned: a write fails when the client has gone, and the server closes its connection.
func writeJSON(w io.Writer, v any) error {
	var b bytes.Buffer
	if err := huma.DefaultJSONFormat.Marshal(&b, v); err != nil {
		return err
	}
	_, _ = b.WriteTo(w)
	return nil
}
