package event

import (
	"slices"

	"anabranch.dev/state"
)

// SegmentsPolicy defines the segments of customers. See docs/reference/features/segments.md.
type SegmentsPolicy struct {
	Declared    []Segment  `v:"declared"`        // up to 32 segments
	ReviewEvery state.Time `v:"review_every_us"` // how often live segments are checked for a customer who does nothing; 1 minute to 7 days
}

// Segment is the customers who meet a condition and have given the consent that it needs.
type Segment struct {
	Segment string `v:"segment" privacy:"kept"`                               // its name: 1 to 40 of `a-z`, `0-9`, `-` and `_`
	When    string `v:"when" privacy:"kept"`                                  // a condition in CEL; see docs/reference/features/segments.md#conditions
	Purpose string `v:"purpose" privacy:"kept" rules:"words=segment_purpose"` // the consent that members must have given: `marketing`, `profiling` or `automated_decision`; required with `live`, `medium` or `brand`
	Medium  string `v:"medium" privacy:"kept" rules:"words=contact_medium"`   // the medium that the consent must cover; if empty, the consent must name none
	Brand   string `v:"brand" privacy:"kept"`                                 // the brand that the consent must cover; if empty, the consent must name none
	Live    bool   `v:"live"`                                                 // who enters and leaves it is written to `retail.segments`
}

// DefaultSegmentsPolicy returns the built-in policy, which has no segments.
func DefaultSegmentsPolicy() *SegmentsPolicy { return &SegmentsPolicy{ReviewEvery: state.Day} }

// HasLive reports whether any segment is followed on the topic.
func (p *SegmentsPolicy) HasLive() bool {
	return slices.ContainsFunc(p.Declared, func(s Segment) bool { return s.Live })
}

// SegmentChanged ("segment.entered", "segment.left") says that a customer id has entered or left a live segment.
type SegmentChanged struct {
	Customer string    `v:"customer"` // the customer id
	Segment  string    `v:"segment"`  // the segment's name
	Reason   string    `v:"reason"`   // what made Anabranch judge the customer; see docs/reference/topics/segments.md#reasons
	Policy   PolicyRef `v:"policy"`   // the version by which the customer was judged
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
)

// SegmentWalk ("segments.walk") has all customers judged by a new policy, shard by shard.
type SegmentWalk struct {
	Policy     int64 `v:"policy"` // version
	ShardsDone int64 `v:"shards_done"`
}
