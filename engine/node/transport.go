package node

import (
	"context"
	"errors"
	"fmt"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/peer"
	"anabranch.dev/internal/feature"
	"anabranch.dev/state"
)

// transport makes typed calls to other nodes over the peer port. It never retries, and the
// errors in errorCodes still match [errors.Is] after the trip.
type transport struct {
	cfg      *Config
	dir      *directory
	replicas *replicas

	port *peer.Port // set once, by openPort
}

func (t *transport) openPort(handle peer.Handler) (err error) {
	cfg := t.cfg
	t.port, err = peer.Listen(peer.Options{
		Address: cfg.Peer, Listener: cfg.Listener, Cluster: cfg.Cluster, Node: cfg.ID, TLS: cfg.PeerTLS, Dial: cfg.Dial, Log: cfg.Log,
		Resolve: t.resolveNode, Admits: t.dir.admitsPeer, WasMember: t.dir.wasMember, Incarnation: t.dir.incarnation, Handle: handle,
	})
	return err
}

func (t *transport) close() error {
	if t.port == nil {
		return nil
	}
	return t.port.Close()
}

func (t *transport) listenAddr() string { return t.port.Addr().String() }

func (t *transport) resolveNode(node string) (string, error) {
	if node == t.cfg.ID {
		return t.listenAddr(), nil
	}
	id := t.dir.identity()
	if m := id.findMember(node); m != nil {
		return m.Peer, nil
	}
	return "", fmt.Errorf("node %s is not a member of this cluster", node)
}

// visitable is a pointer to a message.
type visitable[T any] interface {
	*T
	state.Visitable
}

// callNode calls another member. Calls are encoded at the level in force, except that a hello
// stays at the first one while a released build may have to understand it.
func callNode[A any, P visitable[A]](ctx context.Context, t *transport, node, method string, request state.Visitable) (*A, error) {
	level := uint8(t.replicas.highestLevel())
	if method == callHello && level < feature.ReplicaLayout {
		level = core.FirstLevel
	}
	b, err := t.cfg.Codec.Append(nil, level, request)
	if err != nil {
		return nil, fmt.Errorf("%s: encode: %w", method, err)
	}
	b, err = t.port.Call(ctx, node, method, b)
	if err != nil {
		return nil, decodeError(err)
	}
	return decodeMessage[A, P](t.cfg.Codec, method, b)
}

// callAddress calls whichever node listens at an address. Its build is unknown, so the request
// is encoded at the first feature level.
func callAddress[A any, P visitable[A]](ctx context.Context, t *transport, address, method string, request state.Visitable) (*A, error) {
	return callAddressAt[A, P](ctx, t, address, core.FirstLevel, method, request)
}

// callAddressAt is callAddress for a node that is known to understand a feature level.
func callAddressAt[A any, P visitable[A]](ctx context.Context, t *transport, address string, level uint64, method string, request state.Visitable) (*A, error) {
	b, err := t.cfg.Codec.Append(nil, uint8(level), request)
	if err != nil {
		return nil, fmt.Errorf("%s: encode: %w", method, err)
	}
	b, err = t.port.CallAddress(ctx, address, method, b)
	if err != nil {
		return nil, decodeError(err)
	}
	return decodeMessage[A, P](t.cfg.Codec, method, b)
}

func decodeMessage[A any, P visitable[A]](c state.Codec, method string, b []byte) (*A, error) {
	a := new(A)
	if err := c.Decode(b, P(a)); err != nil {
		return nil, fmt.Errorf("%s: decode: %w", method, err)
	}
	return a, nil
}

// errorCodes lists the errors that keep their identity between nodes. The first match counts.
var errorCodes = []struct {
	code string
	err  error
}{
	{"not_leader", errNotLeader},
	{"elsewhere", core.ErrElsewhere},
	{"unknown", connectors.ErrUnknown},
	{"not_found", connectors.ErrNotFound},
	{"overloaded", connectors.ErrOverloaded},
	{"unavailable", connectors.ErrUnavailable},
	{"no_quorum", group.ErrNoQuorum},
	{"superseded", group.ErrSuperseded},
	{"hold_lost", group.ErrHoldLost},
	{"not_leader", group.ErrNotLeader},
	{"forming", errForming},
	{"deadline", context.DeadlineExceeded},
	{"canceled", context.Canceled},
}

// encodeError gives an error its code for the trip to another node.
func encodeError(err error) error {
	for _, c := range errorCodes {
		if errors.Is(err, c.err) {
			return &peer.Refusal{Code: c.code, Text: err.Error()}
		}
	}
	return err
}

// remoteError is another node's error: its text, and the sentinel it wrapped.
type remoteError struct {
	text string
	kind error
}

func (e *remoteError) Error() string { return e.text }

func (e *remoteError) Unwrap() error { return e.kind }

// decodeError reverses encodeError.
func decodeError(err error) error {
	var r *peer.Refusal
	if !errors.As(err, &r) {
		return err
	}
	for _, c := range errorCodes {
		if r.Code == c.code {
			text := err.Error()
			if r.Code == "not_found" { // the text must not depend on which node was asked
				text = r.Text
			}
			return &remoteError{text, c.err}
		}
	}
	return err
}
