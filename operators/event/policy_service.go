package event

import "anabranch.dev/state"

// ServicePolicy says which agent gets a service contact. See docs/reference/features/service.md.
type ServicePolicy struct {
	Enabled    bool         `v:"enabled"`                    // whether new contacts are routed. Contacts in progress are completed either way
	RobotKinds []string     `v:"robot_kinds" privacy:"kept"` // up to 100 contact kinds that are routed to the bot
	Groups     []SkillGroup `v:"groups"`                     // up to 32 skill groups, for contacts that specify no `skill`

	// For how long after serving a customer an agent gets that customer's new contacts, even while suspended (signed
	// in, but taking no other contacts); up to 31 days.
	OwnAgent state.Time `v:"own_agent_us"`
	// For how long after serving a customer an agent gets that customer's new contacts, unless the agent is suspended;
	// from `own_agent_us` to 31 days.
	FormerAgent state.Time `v:"former_agent_us"`
	// An unresolved contact ends this long after the customer's last message; 1 second to 4 hours.
	Timeout state.Time `v:"timeout_us"`
	// How long after a contact a purchase is attributed to the customer's last agent; up to 31 days.
	SaleWindow state.Time `v:"sale_window_us"`
	// An agent's maximum concurrent contacts if `agent.status` omits `capacity` or sends 0; 1 to 200. A change applies
	// to later status events.
	Capacity int64 `v:"capacity"`
	// The maximum queued contacts, up to 1,000,000. Further contacts end immediately with `queue_full`.
	MaxWaiting int64 `v:"max_waiting"`

	// An unresolved case expires this long after its last contact, even if routing is disabled. From `timeout_us` to 90
	// days; 0 means 14 days.
	CaseLapse state.Time `v:"case_lapse_us" since:"feature.CaseLapse" rare:"true"`
}

// SkillGroup leads contacts of some kinds to the agents who have a skill.
type SkillGroup struct {
	Skill string `v:"skill" privacy:"kept"` // the skill that the group's agents have
	// Up to 100 contact kinds that the group handles; if empty, all kinds that no other group lists.
	Kinds []string `v:"kinds" privacy:"kept"`
	// The group's load-balancing weight among groups that handle the same kind, up to 1,000; 0 means 1.
	Weight int64 `v:"weight"`
}

// Limits of service routing.
const (
	MaxContactTimeout = 4 * state.Hour
	// Limit (customers): The capacity of a service agent.
	// Beyond (refusal): The event is rejected with `agent_invalid`.
	MaxAgentCapacity = 200 // one call can fill an agent from the queue
	// Limit (customers): Skills of a service agent, and skill groups in the `service` policy.
	// Beyond (refusal): The event is rejected with `agent_invalid`, or the policy with `policy_invalid`.
	MaxSkillGroups = 32
	// Limit (customers): The highest `max_waiting` that the `service` policy may set.
	// Beyond (refusal): The policy is rejected with `policy_invalid`.
	MaxWaitingLimit = 1_000_000
)

// DefaultServicePolicy returns the built-in policy, which is switched off. Its lists must be empty,
// since a document that leaves a list out clears it.
func DefaultServicePolicy() *ServicePolicy {
	return &ServicePolicy{OwnAgent: 24 * state.Hour, FormerAgent: 72 * state.Hour, Timeout: 30 * state.Minute,
		SaleWindow: 24 * state.Hour, Capacity: 1, MaxWaiting: 100_000}
}
