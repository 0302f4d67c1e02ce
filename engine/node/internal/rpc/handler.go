package rpc

import (
	"context"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// Handlers are the calls that a part answers, by name.
type Handlers map[string]Handler

// MergeHandlers joins the calls of several parts. It panics if two of them answer the same call.
func MergeHandlers(parts ...Handlers) Handlers {
	all := Handlers{}
	for _, part := range parts {
		for name, handle := range part {
			if all[name] != nil {
				panic("two parts answer the call " + name)
			}
			all[name] = handle
		}
	}
	return all
}

// ServeFunc answers a request on this node, whether it came from the API or from a peer.
type ServeFunc[Q, A any] = func(context.Context, Q) (*A, error)

// Handler is a ServeFunc on encoded messages.
type Handler func(ctx context.Context, c state.Codec, method string, request []byte) ([]byte, error)

// NewHandler adds decoding and encoding to serve. The answer has the request's feature level.
func NewHandler[Q, A any, PQ Visitable[Q], PA Visitable[A]](serve ServeFunc[*Q, A]) Handler {
	return func(ctx context.Context, c state.Codec, method string, request []byte) ([]byte, error) {
		q, err := decodeMessage[Q, PQ](c, method, request)
		if err != nil {
			return nil, err
		}
		a, err := serve(ctx, q)
		if err != nil {
			return nil, err
		}
		level, err := codec.DecodeLevel(request)
		if err != nil {
			return nil, err
		}
		return c.Append(nil, level, PA(a))
	}
}

// WithEmptyAnswer adapts a function that returns only an error.
func WithEmptyAnswer[Q any](serve func(context.Context, Q) error) ServeFunc[Q, Empty] {
	return func(ctx context.Context, q Q) (*Empty, error) { return &Empty{}, serve(ctx, q) }
}
