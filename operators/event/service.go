package event

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// AgentDedicated ("agent.dedicated") assigns an exclusive service agent to a customer.
type AgentDedicated struct {
	_ operators.Input `type:"agent.dedicated"`

	Customer []Identifier `v:"customer" rules:"required"`        // the customer
	Staff    string       `v:"staff" privacy:"kept" rules:"key"` // the exclusive agent. Omit it to remove the assignment
}

// ServiceTransferred ("service.transferred") transfers a routed service contact to an agent or skill group. See
// docs/reference/features/service.md#transfers.
type ServiceTransferred struct {
	_ operators.Input `type:"service.transferred"`

	// The contact's id: its `case`, or else its `service.contacted` event's `id`.
	Contact string `v:"contact" privacy:"shown" rules:"required,key"`
	// The `source` of the `service.contacted` event; needed only if two sources use the same id concurrently.
	ContactSource string `v:"contact_source" privacy:"kept"`
	// The contact's current agent. Omit it if the contact is queued or with the bot.
	FromStaff string `v:"from_staff" privacy:"kept" rules:"key"`
	ToStaff   string `v:"to_staff" privacy:"kept" rules:"key"` // the target agent; set either `to_staff` or `to_skill`
	ToSkill   string `v:"to_skill" privacy:"kept" rules:"key"` // the target skill group
}

// Kinds of facts that routing reads.
const (
	FactAgentDedicated = "agent.dedicated"
	// A routed contact triggers actions twice. The second time Staff is its agent, if it has got one, and
	// Until is when that was settled.
	FactServiceContacted = "service.contacted"
)

// DeskKey is the one key of the stage that holds all agents and queues.
const DeskKey = "desk"

// AgentSince is an agent's relation to a customer, and when it was last confirmed.
type AgentSince struct {
	Staff string     `v:"staff"`
	Time  state.Time `v:"time"`
}

// OwnAgents are the agents who know a customer.
type OwnAgents struct {
	Last      AgentSince `v:"last"`
	Exclusive AgentSince `v:"exclusive"`
}

// Merge returns the newer agent of each kind. The result does not depend on the order of merging.
func (a OwnAgents) Merge(b OwnAgents) OwnAgents {
	newer := func(x, y AgentSince) AgentSince {
		if cmp.Or(cmp.Compare(x.Time, y.Time), cmp.Compare(x.Staff, y.Staff)) < 0 {
			return y
		}
		return x
	}
	return OwnAgents{newer(a.Last, b.Last), newer(a.Exclusive, b.Exclusive)}
}

// ContactOpened ("contact.opened", identifier → contact) passes a [ServiceContacted] on to be routed.
type ContactOpened struct {
	Identifiers []Identifier `v:"identifiers"` // the strongest first; none if the contact is nobody's
	Fact        Fact         `v:"fact"`
	Skill       string       `v:"skill"`
	Person      bool         `v:"person"`
}

// ContactErased ("contact.erased", identifier → contact) ends the contacts of an erased identifier.
type ContactErased struct {
	Identifier string `v:"identifier"` // its key
}

// Erases implements operators.Erasing: the key names no person.
func (*ContactErased) Erases(string) (name string, erases bool) { return "", true }

// ContactInquiry is a [CustomerRequest] by which a contact learns whose it is. It returns to the contact's key.
type ContactInquiry struct {
	Contact   string `v:"contact"`
	Row       string `v:"row"`
	Number    int64  `v:"number"`    // answers to earlier inquiries are ignored
	Strongest bool   `v:"strongest"` // it goes to the identifier that names the customer

	// The home sets these.
	Agents    OwnAgents `v:"agents"`
	OtherCase bool      `v:"other_case"` // the customer has an open case besides the contact's own
}

// SaleLed ("sale.led", home → desk) says that a customer has bought soon after an agent served them.
type SaleLed struct {
	Staff    string `v:"staff"`
	Document string `v:"document"` // the order or receipt, of which a large one comes in parts
}

// ContactSubject is what all records about a contact begin with.
type ContactSubject struct {
	Source string `v:"source"` // the event's source
	ID     string `v:"id"`     // the event's id
	Medium string `v:"medium"` // the medium of the contact
	Kind   string `v:"kind"`   // the kind of request
	Case   string `v:"case"`   // the service case
	Order  string `v:"order"`  // the order number
}

// ContactAssigned ("contact.assigned") assigns a service contact to an agent or the bot.
type ContactAssigned struct {
	Contact string `v:"contact"` // the contact's id: its `case`, or else its `service.contacted` event's `id`
	// The customer id, or empty if the contact is anonymous or its identifier is shared or erased. If the contact
	// itself links two identifiers, the id may become an alias at once.
	Customer string         `v:"customer"`
	About    ContactSubject `v:"about"`     // the contact's latest `service.contacted`
	Agent    string         `v:"agent"`     // the agent, or empty if the bot handles the contact
	Skill    string         `v:"skill"`     // the skill group that the agent was chosen from
	Load     int64          `v:"load"`      // the agent's current contacts, including this contact; at most `capacity`
	Capacity int64          `v:"capacity"`  // the agent's maximum concurrent contacts
	Waited   state.Time     `v:"waited_us"` // the time spent in the queue
	// The routing step that assigned the contact: `own_agent`, `former_agent`, `exclusive_agent`, `robot`,
	// `skill_group` or `queue`; see docs/reference/features/service.md#routing-order. `transfer` means that a
	// `service.transferred` specified the agent.
	Reason  string    `v:"reason"`
	Because string    `v:"because"` // a human-readable explanation, including skipped routing steps; its wording may change
	Policy  PolicyRef `v:"policy"`  // the policy version that was used
}

// ContactQueued ("contact.queued") says that a contact waits for an agent.
type ContactQueued struct {
	Contact string `v:"contact"` // the contact's id: its `case`, or else its `service.contacted` event's `id`
	// The customer id, or empty if the contact is anonymous or its identifier is shared or erased. If the contact
	// itself links two identifiers, the id may become an alias at once.
	Customer string         `v:"customer"`
	About    ContactSubject `v:"about"` // the contact's latest `service.contacted`
	// The skill group whose queue the contact joined; empty if any agent is eligible. Among several eligible groups,
	// the shortest queue is chosen.
	Skill    string `v:"skill"`
	Position int64  `v:"position"` // the initial queue position, from 1; it is not updated
	// A human-readable explanation, including skipped routing steps; its wording may change.
	Because string    `v:"because"`
	Policy  PolicyRef `v:"policy"` // the policy version that was used
}

// ContactEnded ("contact.ended") reports that a service contact has ended, freeing its agent or queue slot.
type ContactEnded struct {
	Contact string         `v:"contact"` // the contact's id: its `case`, or else its `service.contacted` event's `id`
	About   ContactSubject `v:"about"`   // the contact's latest `service.contacted`
	Agent   string         `v:"agent"`   // the contact's agent, if any
	// Why the contact ended.
	// `resolved`: by a `service.resolved`. `expired`: the contact timed out. `late`: it timed out before its event
	// arrived, and was not routed. `queue_full`: no agent was free and `max_waiting` contacts were queued. `erased`:
	// the customer was erased.
	Reason  string `v:"reason"`
	Because string `v:"because"` // a human-readable explanation; its wording may change
}

// Outcome is the step of the routing order that has taken the contact.
func (e *ContactAssigned) Outcome() string { return e.Reason }

// Outcome is the reason for the end.
func (e *ContactEnded) Outcome() string { return e.Reason }
