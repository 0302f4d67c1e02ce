package fitness

import (
	"slices"

	"anabranch.dev/state"
)

// forgetAfter is the silence after which a link is dropped, so that removed nodes and brokers don't pile up.
const forgetAfter = state.Minute

// Tracker turns the responses to a node's probes into a [Report]. All times are readings of one monotonic clock.
// A Tracker is not safe for concurrent use.
type Tracker struct {
	node           string
	began          state.Time
	peers, brokers []contact
}

// contact is the latest unbroken series of responses of a peer or broker.
type contact struct {
	to          string
	first, last state.Time
	wasBroken   bool
}

// NewTracker returns the tracker of a node that begins to probe now.
func NewTracker(node string, now state.Time) *Tracker { return &Tracker{node: node, began: now} }

// RecordPeer records a response of another node.
func (t *Tracker) RecordPeer(node string, now state.Time) {
	t.peers = t.recordResponse(t.peers, node, now)
}

// RecordBroker records a response of a Kafka broker.
func (t *Tracker) RecordBroker(broker string, now state.Time) {
	t.brokers = t.recordResponse(t.brokers, broker, now)
}

func (t *Tracker) recordResponse(contacts []contact, from string, now state.Time) []contact {
	contacts = slices.DeleteFunc(contacts, func(c contact) bool { return now-c.last >= forgetAfter })
	i := slices.IndexFunc(contacts, func(c contact) bool { return c.to == from })
	if i < 0 {
		i, contacts = len(contacts), append(contacts, contact{to: from, last: t.began})
	}
	c := &contacts[i]
	if now-c.last >= brokenAfter {
		c.first, c.wasBroken = now, true
	}
	c.last = now
	return contacts
}

// BuildReport describes the links as they are now.
func (t *Tracker) BuildReport(now state.Time) Report {
	return Report{Node: t.node, Watched: now - t.began,
		Peers: describeContacts(t.peers, now), Brokers: describeContacts(t.brokers, now)}
}

func describeContacts(contacts []contact, now state.Time) (links []Link) {
	for _, c := range contacts {
		link := Link{To: c.to, Silence: now - c.last, Uptime: always}
		if c.wasBroken {
			link.Uptime = c.last - c.first
		}
		links = append(links, link)
	}
	return links
}
