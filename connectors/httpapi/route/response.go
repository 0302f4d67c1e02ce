package route

import (
	"bytes"
	"io"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/state"
)

// Response is a JSON body and the log index that it reflects.
type Response[B any] struct {
	Index uint64 `header:"Anabranch-Index" doc:"the log index that the response reflects"`
	Body  B
}

// RawResponse is a response whose body is already encoded.
type RawResponse struct {
	Index       uint64 `header:"Anabranch-Index" doc:"the log index that the response reflects"`
	ContentType string `header:"Content-Type"`
	Body        []byte
}

// RawJSON returns the response with an encoded JSON body.
func RawJSON(index uint64, body []byte) *RawResponse {
	return &RawResponse{Index: index, ContentType: "application/json", Body: body}
}

// EncodeAnswer turns the result of a read into its response or problem. what names it in a problem.
func EncodeAnswer(what string, answer state.Visitable, index uint64, err error) (*RawResponse, error) {
	if err != nil {
		return nil, problem.Of(what, err)
	}
	body, err := wire.MarshalJSON(answer)
	if err != nil {
		return nil, problem.Of(what, err)
	}
	return RawJSON(index, body), nil
}

// writeJSON returns only encoding errors, because huma panics on any error. A write fails only
// when the client has gone, and the server then closes the connection.
func writeJSON(w io.Writer, v any) error {
	var b bytes.Buffer
	if err := huma.DefaultJSONFormat.Marshal(&b, v); err != nil {
		return err
	}
	_, _ = b.WriteTo(w)
	return nil
}

// MapBodies converts a list. It never returns nil, which JSON would show as null.
func MapBodies[T, B any](list []T, bodyOf func(T) B) []B {
	bodies := make([]B, len(list))
	for i, item := range list {
		bodies[i] = bodyOf(item)
	}
	return bodies
}

// WallTime is the zero time, which JSON leaves out, if t is not set.
func WallTime(t state.Time) time.Time {
	if t == 0 {
		return time.Time{}
	}
	return t.Wall()
}
