package kafka

import (
	"cmp"
	"context"
	"errors"
	"net"
	"sync"
	"time"
)

// A broker whose host has died sends no reset. Kafka replaces that broker after about 9 seconds, and the clients here
// must be free to ask for the replacement by then. The limits below concern the broker's operating system. A broker that is
// only slow reaches them only if it stops reading in the middle of a large request, which is then sent again.
const (
	// dialTimeout bounds a TCP connection and, separately, its TLS handshake.
	dialTimeout = 3 * time.Second
	// deadHostAfter is how long a host may leave data or keep-alive probes unacknowledged.
	deadHostAfter = 3 * time.Second

	// suspectAfter is how long a failed dial must have taken to make its address a suspect. A suspect gets a short
	// timeout. Otherwise each new client, and each request that may go to any broker, would wait for the dead host again.
	suspectAfter = time.Second
	// A suspect's timeout is suspectFactor times the duration of its last successful dial, and at least
	// minSuspectTimeout.
	suspectFactor     = 4
	minSuspectTimeout = 50 * time.Millisecond
	// assumedDialTime stands in for the duration if no dial of an address has succeeded.
	assumedDialTime = 75 * time.Millisecond
	// suspectFor ends the suspicion, in case the host is back but further away than before.
	suspectFor = 30 * time.Second
)

var keepAlive = net.KeepAliveConfig{Enable: true, Idle: time.Second, Interval: time.Second, Count: 2}

// errHostSilent must not be a timeout. After a timeout, franz-go sends records to the same broker again, and does not
// ask whether their partitions have a new leader.
var errHostSilent = errors.New("i/o timeout")

type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// hostDialer opens TCP connections, and remembers which addresses have not responded.
type hostDialer struct {
	connect dialFunc

	mu    sync.Mutex             // guards hosts
	hosts map[string]dialHistory // by address; brokers are few, so entries are never deleted
}

type dialHistory struct {
	dialTime     time.Duration // of the last successful dial
	suspectUntil time.Time
}

// brokerDialer is shared by all clients of the process, because a sink replaces its clients after every error.
var brokerDialer = newHostDialer((&net.Dialer{KeepAliveConfig: keepAlive, Control: limitUnacknowledged}).DialContext)

func newHostDialer(connect dialFunc) *hostDialer {
	return &hostDialer{connect: connect, hosts: map[string]dialHistory{}}
}

func (d *hostDialer) dialHost(ctx context.Context, network, address string) (net.Conn, error) {
	start := time.Now()
	bounded, cancel := context.WithTimeout(ctx, d.chooseTimeout(address))
	defer cancel()
	conn, err := d.connect(bounded, network, address)
	switch {
	case err == nil:
		d.recordSuccess(address, time.Since(start))
	case ctx.Err() == nil && time.Since(start) >= suspectAfter: // a shortened dial may not have tried all of a name's hosts
		d.recordSilence(address)
	}
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Timeout() && ctx.Err() == nil {
		return nil, &net.OpError{Op: op.Op, Net: op.Net, Addr: op.Addr, Err: errHostSilent}
	}
	return conn, err
}

func (d *hostDialer) chooseTimeout(address string) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	h := d.hosts[address]
	if time.Now().Before(h.suspectUntil) {
		return min(max(suspectFactor*cmp.Or(h.dialTime, assumedDialTime), minSuspectTimeout), dialTimeout)
	}
	return dialTimeout
}

func (d *hostDialer) recordSuccess(address string, took time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.hosts[address] = dialHistory{dialTime: took}
}

func (d *hostDialer) recordSilence(address string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	h := d.hosts[address]
	h.suspectUntil = time.Now().Add(suspectFor)
	d.hosts[address] = h
}
