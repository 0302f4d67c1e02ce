package fitness

import (
	"math"
	"slices"

	"anabranch.dev/state"
)

const (
	// ProbeEvery is how often a node must probe each link. The other durations of this package depend on it.
	ProbeEvery = 500 * state.Millisecond
	// brokenAfter is the silence after which a link counts as broken. A single probe that times out takes less.
	brokenAfter = 2500 * state.Millisecond
	// always is the uptime of a link that has never been broken.
	always = state.Time(math.MaxInt64)
)

// Report says what a node reaches.
type Report struct {
	Node    string     `v:"node"`
	Watched state.Time `v:"watched"` // how long the node has been probing
	Peers   []Link     `v:"peers"`
	Brokers []Link     `v:"brokers"`
}

// Link describes the responses of one peer or broker to a node's probes.
type Link struct {
	To      string     `v:"to"`
	Silence state.Time `v:"silence"` // time since the last response
	Uptime  state.Time `v:"uptime"`  // time from the end of the last break to the last response
}

func (l Link) isUp() bool { return l.Silence < brokenAfter && l.Uptime >= 0 }

// findLink returns one of the report's links. A peer or broker that is not listed has been silent from the start.
func (r *Report) findLink(links []Link, to string) Link {
	if i := slices.IndexFunc(links, func(l Link) bool { return l.To == to }); i >= 0 {
		return links[i]
	}
	return Link{To: to, Silence: r.Watched, Uptime: -1}
}

func (r *Report) listPeersExcept(node string) []Link {
	return slices.DeleteFunc(slices.Clone(r.Peers), func(l Link) bool { return l.To == node })
}
