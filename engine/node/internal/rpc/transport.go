package rpc

import (
	"context"
	"fmt"
	"time"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/peer"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// Transport makes typed calls to other nodes over the peer port. It never retries, and the
// errors in errorCodes still match [errors.Is] after the trip.
type Transport struct {
	cfg      *config.Config
	dir      *datadir.Directory
	replicas *replica.Set

	port *peer.Port // set once, by OpenPort
}

// NewTransport returns a transport that can call once [Transport.OpenPort] has succeeded.
func NewTransport(cfg *config.Config, dir *datadir.Directory, replicas *replica.Set) *Transport {
	return &Transport{cfg: cfg, dir: dir, replicas: replicas}
}

const (
	// ContactTimeout bounds a call to a node that may not be there.
	ContactTimeout = 2 * time.Second
	// StatusTimeout bounds how long another node may take to describe itself.
	StatusTimeout = 2 * time.Second
)

// OpenPort begins to listen, and has handle answer the calls of other nodes.
func (t *Transport) OpenPort(handle peer.Handler) (err error) {
	cfg := t.cfg
	t.port, err = peer.Listen(peer.Options{
		Address: cfg.Peer, Listener: cfg.Listener, Cluster: cfg.Cluster, Node: cfg.ID, TLS: cfg.PeerTLS, Dial: cfg.Dial, Log: cfg.Log,
		Resolve: t.resolveNode, Admits: t.dir.AdmitsPeer, WasMember: t.dir.WasMember, Incarnation: t.dir.Incarnation, Handle: handle,
	})
	return err
}

// Close closes the peer port, if it was opened.
func (t *Transport) Close() error {
	if t.port == nil {
		return nil
	}
	return t.port.Close()
}

// Port returns the peer port, or nil before [Transport.OpenPort].
func (t *Transport) Port() *peer.Port { return t.port }

// ListenAddr returns the address that the peer port listens on.
func (t *Transport) ListenAddr() string { return t.port.Addr().String() }

func (t *Transport) resolveNode(node string) (string, error) {
	if node == t.cfg.ID {
		return t.ListenAddr(), nil
	}
	id := t.dir.Identity()
	if m := id.FindMember(node); m != nil {
		return m.Peer, nil
	}
	return "", fmt.Errorf("node %s is not a member of this cluster", node)
}

// CallNode calls another member. Calls are encoded at the level in force, except that a hello
// stays at the first one while a released build may have to understand it.
func CallNode[A any, P Visitable[A]](ctx context.Context, t *Transport, node, method string, request state.Visitable) (*A, error) {
	level := uint8(t.replicas.HighestLevel())
	if method == CallHello && level < feature.ReplicaLayout {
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

// CallAddress calls whichever node listens at an address. Its build is unknown, so the request
// is encoded at the first feature level.
func CallAddress[A any, P Visitable[A]](ctx context.Context, t *Transport, address, method string, request state.Visitable) (*A, error) {
	return CallAddressAt[A, P](ctx, t, address, core.FirstLevel, method, request)
}

// CallAddressAt is CallAddress for a node that is known to understand a feature level.
func CallAddressAt[A any, P Visitable[A]](ctx context.Context, t *Transport, address string, level uint64, method string, request state.Visitable) (*A, error) {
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

func decodeMessage[A any, P Visitable[A]](c state.Codec, method string, b []byte) (*A, error) {
	a := new(A)
	if err := c.Decode(b, P(a)); err != nil {
		return nil, fmt.Errorf("%s: decode: %w", method, err)
	}
	return a, nil
}
