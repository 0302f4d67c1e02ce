package event

import "anabranch.dev/state"

// ServicePolicy says which agent gets a service contact. See docs/reference/features/service.md.
type ServicePolicy struct {
	Enabled    bool         `v:"enabled"`                    // whether new contacts are routed; those that are under way are served and ended either way
	RobotKinds []string     `v:"robot_kinds" privacy:"kept"` // up to 100 kinds of contacts that the robot answers
	Groups     []SkillGroup `v:"groups"`                     // up to 32 skill groups, for contacts that name no skill

	OwnAgent    state.Time `v:"own_agent_us"`    // for how long the last agent gets a customer's contacts, even if suspended; up to 31 days
	FormerAgent state.Time `v:"former_agent_us"` // the same unless that agent is suspended; from `own_agent_us` to 31 days
	Timeout     state.Time `v:"timeout_us"`      // an unresolved contact ends so long after the customer was last heard; 1 second to 4 hours
	SaleWindow  state.Time `v:"sale_window_us"`  // for how long a purchase counts as led by the last agent; up to 31 days
	Capacity    int64      `v:"capacity"`        // the capacity of an agent whose status names none or 0, from 1 to 200; a change applies to later statuses
	MaxWaiting  int64      `v:"max_waiting"`     // how many contacts may wait, up to 1,000,000; further ones end at once as `queue_full`

	CaseLapse state.Time `v:"case_lapse_us" since:"feature.CaseLapse" rare:"true"` // an unresolved case lapses so long after its last contact, also while routing is off; from `timeout_us` to 90 days, and 0 means 14 days
}

// SkillGroup leads contacts of some kinds to the agents who have a skill.
type SkillGroup struct {
	Skill  string   `v:"skill" privacy:"kept"` // the skill that its agents have
	Kinds  []string `v:"kinds" privacy:"kept"` // up to 100 kinds of contacts that it takes; if empty, all that no other group lists
	Weight int64    `v:"weight"`               // its share among the groups of one kind, up to 1,000; 0 means 1
}

// Limits of service routing.
const (
	MaxContactTimeout = 4 * state.Hour
	// Limit (customers): The capacity of a service agent.
	// Beyond (refusal): The event is refused with `agent_invalid`.
	MaxAgentCapacity = 200 // one call can fill an agent from the queue
	// Limit (customers): Skills of a service agent, and skill groups in the `service` policy.
	// Beyond (refusal): The event is refused with `agent_invalid`, or the policy with `policy_invalid`.
	MaxSkillGroups = 32
	// Limit (customers): The highest `max_waiting` that the `service` policy may set.
	// Beyond (refusal): The policy is refused with `policy_invalid`.
	MaxWaitingLimit = 1_000_000
)

// DefaultServicePolicy returns the built-in policy, which is switched off. Its lists must be empty,
// since a document that leaves a list out clears it.
func DefaultServicePolicy() *ServicePolicy {
	return &ServicePolicy{OwnAgent: 24 * state.Hour, FormerAgent: 72 * state.Hour, Timeout: 30 * state.Minute,
		SaleWindow: 24 * state.Hour, Capacity: 1, MaxWaiting: 100_000}
}
