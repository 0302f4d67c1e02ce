package customer

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/customer/retention"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// homePolicies is the policies in force, in the form in which homes use them.
type homePolicies struct {
	table operators.Broadcast[event.Policy]
	walks operators.Broadcast[event.RetentionWalk]

	// These last from call to call, until a broadcast table changes.
	version  operators.BroadcastVersion
	value    *profile.ValueRules
	traits   *event.TraitsPolicy
	credit   *event.CreditPolicy
	routing  bool // the service policy is on
	segments segmentRules
	holdOuts []event.HoldOutPeriod

	publishesStates bool // the topic of customer states is on

	countsSales                bool
	keepsBrands, mayHaveBrands bool // see [policy.KeepsBrandCustomers]

	// The coupons policy has been published. Wallets must follow their customers even after it is switched off.
	mayHaveWallets bool

	shortestRetention state.Time // 0 if no customer expires
	needsWalks        bool       // the built-in policy has a period, and no publication has started its walks

	// These are loaded by the calls that need them.
	guards          *identity.Guards
	identityVersion int64 // of the guards
}

// reload reads the policies that every call needs.
func (p *homePolicies) reload(c operators.Context) {
	p.traits = policy.Traits(c, p.table).Traits
	if value := policy.Value(c, p.table); !p.value.BuiltFrom(value) {
		p.value = profile.NewValueRules(value)
	}
	p.routing = policy.Service(c, p.table).Service.Enabled
	p.credit = policy.Credit(c, p.table).Credit
	p.holdOuts = policy.Actions(c, p.table).HoldOutPeriods
	p.countsSales = policy.CountsSales(c, p.table)
	p.keepsBrands, p.mayHaveBrands = policy.KeepsBrandCustomers(c, p.table)
	p.mayHaveWallets = p.table.Get(c, policy.NameCoupons) != nil
	p.segments.setPolicy(policy.Segments(c, p.table))
	p.publishesStates = policy.Outputs(c, p.table).Outputs.CustomerStates
	persons := policy.Identity(c, p.table)
	p.shortestRetention = persons.Identity.ShortestRetention()
	p.needsWalks = persons.Version == 0 && p.shortestRetention != 0 && p.walks.Get(c, retention.Key) == nil
}

// reviewsAll reports whether any customer may need a review when their identifiers change; see review.go.
func (p *homePolicies) reviewsAll() bool { return p.segments.anyLive || p.publishesStates }

// loadForProfiles reads the policies that a view needs to build profiles.
func (p *homePolicies) loadForProfiles(r operators.Reader) {
	p.value = profile.NewValueRules(policy.Value(r, p.table))
	p.value.SetLevel(operators.LevelOf(r))
	p.traits = policy.Traits(r, p.table).Traits
}

// loadGuards reads the identity policy.
func (p *homePolicies) loadGuards(c operators.Context) {
	current := policy.Identity(c, p.table)
	p.guards, p.identityVersion = identity.NewGuards(current.Identity), current.Version
}

// segmentRules is the segments policy in force. It is compiled when it is first needed.
type segmentRules struct {
	policy    *event.Policy
	anyLive   bool
	segmenter *policy.Segmenter
}

func (s *segmentRules) setPolicy(p *event.Policy) {
	if s.policy == nil || s.policy.Version != p.Version || s.policy.Published != p.Published {
		*s = segmentRules{policy: p, anyLive: p.Segments.HasLive()}
	}
}

func (s *segmentRules) listSegments(r operators.Reader, p *event.CustomerProfile, level uint8) []string {
	if s.segmenter == nil {
		var err error
		s.segmenter, err = policy.NewSegmenter(s.policy.Segments)
		if err != nil {
			panic(err) // it was checked when it was published
		}
	}
	return s.segmenter.ListSegments(r, p, level)
}
