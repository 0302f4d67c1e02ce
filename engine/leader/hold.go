package leader

import "anabranch.dev/state"

// hold keeps traffic between groups out of the log while all groups are copied, so that
// the copies form a consistent cut. Without it a group could apply a message that its
// sender's copy has not sent, forget one that the receiver's copy lacks, or take in a
// shard that another copy still has. Held items stay queued, or are sent again if the
// queue is full. Everything else goes on, until the held messages are a [Step] old.
type hold struct {
	id    string // empty: there is none
	until state.Time
}

// HoldLanes keeps lanes out of the log until a time. It replaces an earlier hold.
func (t *Leadership) HoldLanes(id string, until state.Time) { t.Proposer.hold = hold{id, until} }

// HoldStatus reports whether a hold is still in force, and whether it is complete: no traffic
// between groups is in flight.
func (t *Leadership) HoldStatus(id string, now state.Time) (lasts, complete bool) {
	p := t.Proposer
	if !p.isHolding(now) || p.hold.id != id {
		return false, false
	}
	for _, e := range p.inFlight {
		for i := range e.Items {
			if it := &e.Items[i]; it.Lane != nil || it.LaneAck != nil || it.Import != nil || it.Sweep != nil {
				return true, false
			}
		}
	}
	return true, true
}

// ReleaseLanes ends a hold, and reports whether it has lasted until now.
func (t *Leadership) ReleaseLanes(id string, now state.Time) bool {
	lasted, _ := t.HoldStatus(id, now)
	if lasted {
		t.Proposer.hold = hold{}
	}
	return lasted
}

// isHolding reports whether a hold is in force. It forgets an expired one, which must not seem
// to have lasted.
func (p *Proposer) isHolding(now state.Time) bool {
	if p.hold.id != "" && now >= p.hold.until {
		p.hold = hold{}
	}
	return p.hold.id != ""
}
