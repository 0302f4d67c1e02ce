package event

import (
	"slices"

	"anabranch.dev/state"
)

// SegmentsPolicy defines the segments of customers. See docs/reference/features/segments.md.
type SegmentsPolicy struct {
	Declared []Segment `v:"declared"` // up to 32 segments
	// How often an inactive customer's membership of live segments is re-evaluated; 1 minute to 7 days.
	ReviewEvery state.Time `v:"review_every_us"`
}

// Segment is the customers who meet a condition and have given the consent that it needs.
type Segment struct {
	Segment string `v:"segment" privacy:"kept"` // the segment's name: 1 to 40 characters from `a-z`, `0-9`, `-` and `_`
	// The membership condition, in CEL; see docs/reference/features/segments.md#conditions.
	When string `v:"when" privacy:"kept"`
	// The consent that members must have given; required with `live`, `medium` or `brand`.
	Purpose string `v:"purpose" privacy:"kept" rules:"words=segment_purpose"`
	// The medium that members' consent must cover. If empty, members need a consent that specifies no medium.
	Medium string `v:"medium" privacy:"kept" rules:"words=contact_medium"`
	// The brand that members' consent must cover. If empty, members need a consent that specifies no brand.
	Brand string `v:"brand" privacy:"kept"`
	Live  bool   `v:"live"` // if true, membership changes are published to `retail.segments`
}

// DefaultSegmentsPolicy returns the built-in policy, which has no segments.
func DefaultSegmentsPolicy() *SegmentsPolicy { return &SegmentsPolicy{ReviewEvery: state.Day} }

// HasLive reports whether any segment is followed on the topic.
func (p *SegmentsPolicy) HasLive() bool {
	return slices.ContainsFunc(p.Declared, func(s Segment) bool { return s.Live })
}

// SegmentChanged ("segment.entered", "segment.left") says that a customer id has entered or left a live segment.
type SegmentChanged struct {
	Customer string `v:"customer"` // the customer id
	Segment  string `v:"segment"`  // the segment's name
	// Why the customer's membership was re-evaluated; see docs/reference/topics/segments.md#reasons.
	Reason string    `v:"reason"`
	Policy PolicyRef `v:"policy"` // the policy version that was used

	// The customer's own identifiers; see docs/reference/features/recipients.md.
	Recipients *[]Recipient `v:"recipients" since:"feature.Recipients" rare:"true"`
}

// Reasons of a [SegmentChanged].
const (
	SegmentByActivity = "activity"
	SegmentByTraits   = "traits"
	SegmentByConsent  = "consent"
	SegmentByIdentity = "identity" // the customer has gained or lost identifiers
	SegmentByTime     = "time"
	SegmentByPolicy   = "policy"
	SegmentMerged     = "merged"   // the id has become an alias
	SegmentExcluded   = "excluded" // the id's identifier is shared or an employee's
	SegmentErased     = "erased"
	SegmentExpired    = "expired"
)

// SegmentWalk ("segments.walk") has all customers judged by a new policy, shard by shard.
type SegmentWalk struct {
	Policy     int64 `v:"policy"` // version
	ShardsDone int64 `v:"shards_done"`

	// Outputs is the version of the outputs policy, if that enables the topic of customer states.
	Outputs int64 `v:"outputs" since:"feature.StateTopics" rare:"true"`
}
