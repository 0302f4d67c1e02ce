package event

import "anabranch.dev/state"

// ServicePolicy says how service contacts are routed. A document is read over [DefaultServicePolicy].
type ServicePolicy struct {
	Enabled    bool         `v:"enabled"`
	RobotKinds []string     `v:"robot_kinds" privacy:"kept"` // the kinds of contacts that the robot answers
	Groups     []SkillGroup `v:"groups"`                     // for contacts that name no skill

	OwnAgent    state.Time `v:"own_agent_us"`    // for how long the last agent gets a customer's contacts
	FormerAgent state.Time `v:"former_agent_us"` // the same, unless that agent is suspended
	Timeout     state.Time `v:"timeout_us"`      // an unresolved contact ends so long after the customer was last heard
	SaleWindow  state.Time `v:"sale_window_us"`  // a purchase so soon after a contact counts as led by its agent
	Capacity    int64      `v:"capacity"`        // of an agent whose status names none
	MaxWaiting  int64      `v:"max_waiting"`     // further contacts are turned away
}

// SkillGroup leads contacts of some kinds to the agents who have a skill.
type SkillGroup struct {
	Skill  string   `v:"skill" privacy:"kept"`
	Kinds  []string `v:"kinds" privacy:"kept"` // empty: all that no other group lists
	Weight int64    `v:"weight"`               // its share among the groups of one kind; default 1
}

// Limits of service routing.
const (
	MaxContactTimeout = 4 * state.Hour
	// Limit (customers): The capacity of a service agent.
	// Beyond: The event is refused with `agent_invalid`.
	MaxAgentCapacity = 200 // one call can fill an agent from the queue
	// Limit (customers): Skills of a service agent, and skill groups in the `service` policy.
	// Beyond: The event is refused with `agent_invalid`, or the policy with `policy_invalid`.
	MaxSkillGroups  = 32
	MaxWaitingLimit = 1_000_000
)

// DefaultServicePolicy returns the built-in policy, which is switched off. Its lists must be empty,
// since a document that leaves a list out clears it.
func DefaultServicePolicy() *ServicePolicy {
	return &ServicePolicy{OwnAgent: 24 * state.Hour, FormerAgent: 72 * state.Hour, Timeout: 30 * state.Minute,
		SaleWindow: 24 * state.Hour, Capacity: 1, MaxWaiting: 100_000}
}
