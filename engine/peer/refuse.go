package peer

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"sync"
	"time"
)

// Reason says why a connection was refused. The values are a fixed set of metric labels.
type Reason string

// Reasons of refusals, as counted in [Stats].
const (
	ReasonSilent      Reason = "silent"      // closed without sending anything
	ReasonSlow        Reason = "slow"        // header or handshake not done in time, or cut off
	ReasonCrowd       Reason = "crowd"       // the oldest of too many without a header
	ReasonGarbage     Reason = "garbage"     // not this protocol
	ReasonVersion     Reason = "version"     // another version of it
	ReasonTLS         Reason = "tls"         // no TLS where it is wanted, or the reverse, or a failed handshake
	ReasonCertificate Reason = "certificate" // signed by the authority, but it names no node of this cluster
	ReasonCluster     Reason = "cluster"     // another cluster
	ReasonIncarnation Reason = "incarnation" // another incarnation of the cluster
	ReasonNode        Reason = "node"        // the sender is no member, or not the one that its certificate names
	ReasonTarget      Reason = "target"      // meant for another node, group or replica
	ReasonBusy        Reason = "busy"        // too many connections for calls from one node, or a group that takes no streams
	ReasonFrame       Reason = "frame"       // a connection for calls brought something that is no call
)

// refusal is an error whose text is sent to the refused dialer.
type refusal struct {
	reason Reason
	text   string
}

func (r *refusal) Error() string { return r.text }

func newRefusal(reason Reason, format string, args ...any) error {
	return &refusal{reason, fmt.Sprintf(format, args...)}
}

// reasonOf classifies a handshake's error. Anything but a refusal is a failed read.
func reasonOf(err error) Reason {
	if r, ok := errors.AsType[*refusal](err); ok {
		return r.reason
	}
	return ReasonSlow
}

const (
	logEvery = 10 * time.Second // one line per reason and host
	maxHosts = 512              // remembered for that; the others share a line per reason
)

// refusals counts refusals and logs them, rate-limited so that a stranger can't flood the log.
type refusals struct {
	log *slog.Logger

	mu     sync.Mutex // guards what follows
	counts map[Reason]uint64
	lines  map[logKey]*logLimit
}

type logKey struct {
	reason Reason
	host   string
}

// logLimit suppresses repeats of a log line for a time.
type logLimit struct {
	until      time.Time
	suppressed int
}

func (r *refusals) recordRefusal(reason Reason, remote net.Addr, err error) {
	host, now := hostOf(remote), time.Now()
	r.mu.Lock()
	r.counts[reason]++
	suppressed, due := r.shouldLogLocked(logKey{reason, host}, now)
	r.mu.Unlock()
	switch {
	case !due:
	case reason == ReasonSilent: // health checks and port scans do this all day
		r.log.Debug("peer connection closed without sending data", "from", remote, "before", suppressed)
	default:
		r.log.Warn("peer connection rejected", "reason", string(reason), "from", remote, "err", err, "before", suppressed)
	}
}

// shouldLogLocked reports whether a line is due, and how many were suppressed before it.
func (r *refusals) shouldLogLocked(key logKey, now time.Time) (suppressed int, due bool) {
	limit := r.lines[key]
	if limit == nil && len(r.lines) >= maxHosts {
		maps.DeleteFunc(r.lines, func(_ logKey, limit *logLimit) bool { return now.After(limit.until) })
	}
	if limit == nil && len(r.lines) >= maxHosts {
		key.host = "others"
		limit = r.lines[key]
	}
	if limit == nil {
		limit = &logLimit{}
		r.lines[key] = limit
	}
	if now.Before(limit.until) {
		limit.suppressed++
		return 0, false
	}
	suppressed, limit.suppressed, limit.until = limit.suppressed, 0, now.Add(logEvery)
	return suppressed, true
}

func hostOf(a net.Addr) string {
	host, _, err := net.SplitHostPort(a.String())
	if err != nil {
		return a.String() // not a TCP address
	}
	return host
}
