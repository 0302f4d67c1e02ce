package policy

import (
	"cmp"
	"fmt"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// NameService names the policy that says how service contacts are routed.
const NameService = "service"

var builtInService = Default(NameService)

// Service returns the service policy in force. It must not be modified.
func Service(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.Policy {
	return cmp.Or(policies.Get(r, NameService), builtInService)
}

const (
	defaultCaseLapse = 14 * state.Day
	maxCaseLapse     = 90 * state.Day
)

// HasLapsed reports whether a service case whose last contact was at a time no longer counts as open.
func HasLapsed(r operators.Reader, policies operators.Broadcast[event.Policy], contacted state.Time) bool {
	if operators.LevelOf(r) < feature.CaseLapse {
		return false
	}
	return r.LogTime() >= contacted+cmp.Or(Service(r, policies).Service.CaseLapse, defaultCaseLapse)
}

// maxAgentWindow bounds for how long an agent is remembered as a customer's own.
const maxAgentWindow = 31 * state.Day

func (k *checker) checkService(p *event.ServicePolicy) {
	k.checkDuration("own_agent_us", p.OwnAgent, maxAgentWindow)
	k.checkRange("former_agent_us", int64(p.FormerAgent), int64(p.OwnAgent), int64(maxAgentWindow))
	k.checkDuration("sale_window_us", p.SaleWindow, maxAgentWindow)
	k.checkRange("timeout_us", int64(p.Timeout), int64(state.Second), int64(event.MaxContactTimeout))
	if p.CaseLapse != 0 {
		k.checkRange("case_lapse_us", int64(p.CaseLapse), int64(p.Timeout), int64(maxCaseLapse))
	}
	k.checkRange("capacity", p.Capacity, 1, event.MaxAgentCapacity)
	k.checkRange("max_waiting", p.MaxWaiting, 0, event.MaxWaitingLimit)
	k.checkContactKinds("robot_kinds", p.RobotKinds)
	if len(p.Groups) > event.MaxSkillGroups {
		k.faultf("groups: %d entries, but at most %d are allowed", len(p.Groups), event.MaxSkillGroups)
	}
	var skills []string
	for i, g := range p.Groups {
		field := fmt.Sprintf("groups[%d]", i)
		skills = k.checkUniqueName(field+".skill", g.Skill, skills)
		k.checkContactKinds(field+".kinds", g.Kinds)
		k.checkRange(field+".weight", g.Weight, 0, maxGroupWeight)
	}
}

const (
	maxGroupWeight  = 1_000
	maxContactKinds = 100 // of one list
)

func (k *checker) checkContactKinds(field string, kinds []string) {
	if len(kinds) > maxContactKinds {
		k.faultf("%s: %d entries, but at most %d are allowed", field, len(kinds), maxContactKinds)
		return
	}
	var seen []string
	for i, kind := range kinds {
		seen = k.checkUniqueName(fmt.Sprintf("%s[%d]", field, i), kind, seen)
	}
}
