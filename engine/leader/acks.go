package leader

import (
	"math"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// acksDue reports whether the acknowledgements that wait are worth an entry of
// their own. They only trim the outbox, so they can wait a little for an entry
// that is proposed anyway: an entry of their own for each transaction would be
// as many as all others.
func (p *Proposer) acksDue(now state.Time) bool {
	return len(p.acks) > 0 && (now >= p.ackBy || p.Pressed())
}

// acksOpen reports whether acknowledgements wait or are on their way into the log.
func (p *Proposer) acksOpen() bool { return len(p.acks)+len(p.unapplied) > 0 }

// gatherAcks puts all acknowledgements first. The next leader reads on from where the
// oldest of those begins that are not applied: an entry before this one may yet fail,
// and its acknowledgements come after these then.
func (p *Proposer) gatherAcks(e *core.Entry) {
	if len(p.acks) == 0 {
		return
	}
	p.unapplied[e] = p.acks
	from := int64(math.MaxInt64)
	for _, some := range p.unapplied {
		for i := range some {
			from = min(from, some[i].Progress)
		}
	}
	acks := make([]core.Item, len(p.acks), len(p.acks)+len(e.Items))
	for i, ack := range p.acks {
		ack.Progress = from
		acks[i] = core.Item{Ack: &ack}
	}
	e.Items, p.acks, p.ackBy = append(acks, e.Items...), nil, 0
}
