package signin

import (
	"maps"
	"net/netip"
	"strings"
	"sync"
	"time"

	"anabranch.dev/connectors/httpapi/access"
)

const (
	// Limit (api): Burst of failed sign-ins per client. The allowance refills by one per second. Failed token renewals
	// have the same limit. See [failed sign-ins](../operate/sign-in.md#failed-sign-ins-and-renewals).
	// Beyond (refusal): The request gets 429 `overloaded`, and does not reach the identity provider.
	clientBurst = 32
	// A client can forge X-Forwarded-For, so all clients behind one peer address also share a budget.
	peerBurst = 3 * clientBurst
	nodeBurst = 8 * clientBurst
)

// budget identifies a token bucket that allows burst failures at once, and one more after each interval.
type budget struct {
	owner    string
	burst    int
	interval time.Duration
}

// listOriginBudgets returns the budgets of a request about which only its origin is known.
func listOriginBudgets(from access.Origin) []budget {
	peer := findNetwork(from.Peer)
	// A proxy appends the address that it sees. Earlier entries are the client's own claims.
	forwarded := findNetwork(from.ForwardedFor[strings.LastIndexByte(from.ForwardedFor, ',')+1:])
	return []budget{
		{"client " + forwarded + " behind " + peer, clientBurst, time.Second},
		{"peer " + peer, peerBurst, time.Second / 4},
		{"node", nodeBurst, time.Second / 20},
	}
}

// listAccountBudgets returns the budgets of a renewal whose account is known. No other client can use them up.
func listAccountBudgets(subject string) []budget {
	return []budget{{"account " + subject, clientBurst, time.Second}}
}

// findNetwork returns an IPv4 address without its port, or the /64 of an IPv6 address, since one host can use all of
// that. It returns "" for any other text.
func findNetwork(text string) string {
	text = strings.TrimSpace(text)
	if withPort, err := netip.ParseAddrPort(text); err == nil {
		text = withPort.Addr().String()
	}
	address, err := netip.ParseAddr(text)
	switch {
	case err != nil:
		return ""
	case address.Unmap().Is4():
		return address.Unmap().String()
	}
	return netip.PrefixFrom(address, 64).Masked().String()
}

// failureLimiter limits the rate of failed requests. A request is charged before it starts, so that concurrent
// requests count, and is refunded if it succeeds. rate.Limiter can't refund a token that was used.
//
// Only a charge adds entries, and a full bucket needs none. So the node's budget bounds the entries of origins,
// and [maxIssuedTokens] those of accounts.
type failureLimiter struct {
	mu     sync.Mutex           // guards what follows
	fullAt map[budget]time.Time // when each bucket will have refilled
	swept  time.Time
}

// charge takes one token from each budget, or from none if one is empty.
func (l *failureLimiter) charge(budgets []budget) (isAllowed bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	if now.Sub(l.swept) >= time.Second {
		maps.DeleteFunc(l.fullAt, func(_ budget, at time.Time) bool { return !at.After(now) })
		l.swept = now
	}
	for _, b := range budgets {
		if l.fullAt[b].Sub(now) > time.Duration(b.burst-1)*b.interval {
			return false
		}
	}
	if l.fullAt == nil {
		l.fullAt = map[budget]time.Time{}
	}
	for _, b := range budgets {
		l.fullAt[b] = now.Add(max(l.fullAt[b].Sub(now), 0) + b.interval)
	}
	return true
}

func (l *failureLimiter) refund(budgets []budget) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, b := range budgets {
		l.fullAt[b] = l.fullAt[b].Add(-b.interval)
		if !l.fullAt[b].After(time.Now()) {
			delete(l.fullAt, b)
		}
	}
}
