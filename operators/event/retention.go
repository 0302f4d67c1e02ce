package event

import "anabranch.dev/state"

// RetentionWalk ("retention.walk") has all customers checked for expiry, shard by shard.
type RetentionWalk struct {
	Policy     int64      `v:"policy"` // version of the identity policy
	Period     state.Time `v:"period"` // the shortest retention period of that version; 0 if it has none
	ShardsDone int64      `v:"shards_done"`
}

// MemberRetention is the part of a [MemberUpdated] that concerns the member's expiry.
type MemberRetention struct {
	Linked state.Time `v:"linked"` // event time of a repeated link, which counts as activity
	// IsLeaving accompanies Follow. The home deletes the member if it is still empty and has made only Moves moves.
	IsLeaving bool  `v:"leaving"`
	Moves     int64 `v:"moves"`
}

// CustomerExpired ("customer.expired", home → what is kept by customer id) deletes an id's data. It is not an erasure:
// no marker stays, and the id may be used again.
type CustomerExpired struct {
	Version int64 `v:"version"` // the id's last; a higher version belongs to a customer who has returned
}

// RetentionPeriod returns how long an inactive customer is kept, or 0 for no limit.
func (p *IdentityPolicy) RetentionPeriod(isKnown bool) state.Time {
	if isKnown || p.AnonymousRetention == 0 {
		return p.KnownRetention
	}
	return p.AnonymousRetention
}

// ShortestRetention returns the shorter retention period, or 0 if no customer expires.
func (p *IdentityPolicy) ShortestRetention() state.Time { return p.RetentionPeriod(false) }
