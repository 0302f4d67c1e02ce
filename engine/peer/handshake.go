package peer

import (
	"errors"
	"io"
	"net"
	"time"
)

// serveHandshake is the accepting half of the handshake. It authenticates a pending connection and
// hands it to a group's [Layer] or to the server of calls, or else refuses it with a reason.
// Nothing after the header is read before that.
func (p *Port) serveHandshake(pc *pendingConn) {
	c, h, err := p.authenticateConn(pc.conn)
	if err == nil {
		err = p.dispatchConn(pc, c, h)
	}
	if err == nil {
		return // it has a new owner
	}
	p.refuseConn(pc, c, err)
	p.pending.removeConn(pc)
	pc.conn.Close() // it has failed already
}

// refuseConn counts a refusal and tells the dialer why. The connection stays pending meanwhile,
// so that the limits still apply to it.
func (p *Port) refuseConn(pc *pendingConn, c net.Conn, err error) {
	reason := reasonOf(err)
	switch {
	case p.ctx.Err() != nil:
		return
	case p.pending.wasEvicted(pc):
		reason, err = ReasonCrowd, errors.New("too many connections without a header")
	case errors.Is(err, io.EOF):
		reason = ReasonSilent
	}
	p.refusals.recordRefusal(reason, pc.conn.RemoteAddr(), err)
	if r, ok := errors.AsType[*refusal](err); ok {
		sendRefusal(pc.conn, c, r.text)
	}
}

// authenticateConn sets up TLS, reads the header and checks the sender. It does not check the
// target.
func (p *Port) authenticateConn(raw net.Conn) (net.Conn, *header, error) {
	if err := enableKeepAlive(raw); err != nil {
		return raw, nil, err
	}
	if err := raw.SetDeadline(time.Now().Add(p.opts.timeouts.header)); err != nil {
		return raw, nil, err
	}
	c, certified, err := p.secureAccepted(raw)
	if err != nil {
		return c, nil, err
	}
	h, err := readHeader(c)
	switch {
	case err != nil:
	case certified.err != nil:
		err = certified.err
	case h.cluster != p.opts.Cluster:
		err = newRefusal(ReasonCluster, "cluster is %s, not %s", p.opts.Cluster, h.cluster)
	case p.tls != nil && h.from != certified.node:
		err = newRefusal(ReasonNode, "certificate belongs to node %s, not %s", certified.node, h.from)
	default:
		err = p.checkIncarnation(h)
	}
	if err == nil && !p.opts.Admits(h.from) && (h.kind != kindCalls || !p.wasMember(h.from)) {
		err = p.notMemberError(h.from)
	}
	return c, h, err
}

func (p *Port) wasMember(node string) bool { return p.opts.WasMember != nil && p.opts.WasMember(node) }

// checkIncarnation refuses a node whose data are from before or after a restore or recovery.
func (p *Port) checkIncarnation(h *header) error {
	if own := p.incarnation(); h.incarnation != 0 && own != 0 && h.incarnation != own {
		return newRefusal(ReasonIncarnation, "node %s has data of incarnation %d of cluster %s, and node %s of incarnation %d: "+
			"the cluster was restored or recovered in between", h.from, h.incarnation, p.opts.Cluster, p.opts.Node, own)
	}
	return nil
}

// incarnation returns that of this node's data, or 0 if it has none.
func (p *Port) incarnation() uint64 {
	if p.opts.Incarnation == nil {
		return 0
	}
	return p.opts.Incarnation()
}

func (p *Port) notMemberError(node string) error {
	return newRefusal(ReasonNode, "node %s is not a member of cluster %s", node, p.opts.Cluster)
}

// dispatchConn hands a connection to the target that its header names.
func (p *Port) dispatchConn(pc *pendingConn, c net.Conn, h *header) error {
	if h.kind != kindCalls {
		return p.offerStream(pc, c, h)
	}
	switch {
	case p.opts.Handle == nil:
		return newRefusal(ReasonTarget, "node %s answers no calls", p.opts.Node)
	case h.target != "" && h.target != p.opts.Node:
		return newRefusal(ReasonTarget, "node is %s, not %s", p.opts.Node, h.target)
	}
	return p.acceptCalls(pc, c, h.from)
}

// A refused connection is drained within these bounds, because closing it with unread bytes
// would reset it and lose the reason.
const (
	lingerTimeout = 250 * time.Millisecond
	lingerBytes   = 16 << 10
)

// sendRefusal sends the reason and waits for the other side to close. It is best effort.
func sendRefusal(raw, c net.Conn, reason string) {
	if err := raw.SetDeadline(time.Now().Add(lingerTimeout)); err != nil {
		return
	}
	writeAnswer(c, reason) // fails after a failed TLS handshake, whose alert is the answer
	if half, ok := raw.(interface{ CloseWrite() error }); ok {
		half.CloseWrite()
		io.CopyN(io.Discard, raw, lingerBytes)
	}
}

// keepAlive detects vanished hosts on idle connections.
var keepAlive = net.KeepAliveConfig{Enable: true, Idle: 5 * time.Second, Interval: 5 * time.Second, Count: 3}

// enableKeepAlive is needed because the listener may not be ours. TCP_NODELAY is Go's default.
func enableKeepAlive(c net.Conn) error {
	if t, ok := c.(*net.TCPConn); ok {
		return t.SetKeepAliveConfig(keepAlive)
	}
	return nil
}
