package service

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Ref names one round of a contact: a case that is contacted again after it ended has several.
type Ref struct {
	Contact string `v:"contact"`
	Row     string `v:"row"` // see [contactRow]
	Round   int64  `v:"round"`
}

// NewRef names a contact in whichever round. source is empty for a case.
func NewRef(contact, source string) *Ref {
	if source == "" {
		return &Ref{Contact: contact}
	}
	return &Ref{Contact: contact, Row: sourcePrefix + source}
}

// ticketRow is the desk's name for the contact, in whichever round.
func (r *Ref) ticketRow() string { return operators.RowKey(r.Contact, r.Row) }

// RouteRequested (contact → desk) asks who is to take a contact. A repeat changes nothing, unless the
// contact's agent has left.
type RouteRequested struct {
	Ref     Ref             `v:"ref"`
	Kind    string          `v:"kind"`
	Skill   string          `v:"skill"`
	Agents  event.OwnAgents `v:"agents"`
	NoRobot string          `v:"no_robot"` // why it needs a person, whatever its kind
	Until   state.Time      `v:"until"`    // when it expires
}

// Routed (desk → contact) says where a contact is.
type Routed struct {
	Ref      Ref             `v:"ref"`
	Turn     int64           `v:"turn"`   // of the decision; a later one has a higher turn
	Reason   string          `v:"reason"` // the step of the routing order
	Because  string          `v:"because"`
	Agent    string          `v:"agent"`
	Skill    string          `v:"skill"`
	Load     int64           `v:"load"`
	Capacity int64           `v:"capacity"`
	Position int64           `v:"position"`
	Waited   state.Time      `v:"waited_us"`
	Policy   event.PolicyRef `v:"policy"`

	IsTransfer bool `v:"is_transfer" since:"feature.ContactTransfers" rare:"true"` // a Skill is then the one that the transfer has named
}

// Released (contact → desk) gives up whatever an ended contact has at the desk.
type Released struct {
	Ref    Ref    `v:"ref"`
	Agent  string `v:"agent"`  // as published
	Robot  bool   `v:"robot"`  // as published
	Reason string `v:"reason"` // of the end; empty if that has been reported before
}

// Steps of the routing order.
const (
	ReasonOwnAgent       = "own_agent"
	ReasonFormerAgent    = "former_agent"
	ReasonExclusiveAgent = "exclusive_agent"
	ReasonRobot          = "robot"
	ReasonSkillGroup     = "skill_group"
	ReasonQueue          = "queue"    // an agent has taken it from the queue
	ReasonTransfer       = "transfer" // a transfer has named the agent
	reasonWaiting        = "waiting"
	reasonAgentLeft      = "agent_left" // no step: the contact is to ask again
)

// Reasons for the end of a contact.
const (
	EndResolved  = "resolved"
	EndExpired   = "expired"
	EndLate      = "late"
	EndQueueFull = "queue_full"
	EndErased    = "erased"
)
