package retailapi

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/service"
)

// ContactTransfer says where a contact is, and where it is to go.
type ContactTransfer struct {
	FromStaff string `json:"from_staff,omitempty" maxLength:"256" doc:"the contact's current agent. An agent may omit the field. A supervisor omits it if the contact is queued or with the bot"`
	ToStaff   string `json:"to_staff,omitempty" maxLength:"256" doc:"the receiving agent; specify either to_staff or to_skill"`
	ToSkill   string `json:"to_skill,omitempty" maxLength:"100" doc:"the receiving skill group"`
}

type transferInput struct {
	ContactInput
	WriteInput
	Body ContactTransfer
}

// transferContact leaves it to the desk whether the contact is the agent's. Only there can't it move between
// the check and the transfer, and a repeated request is recognised although the contact is no longer theirs.
func (a *serviceAPI) transferContact(ctx context.Context, in *transferInput) (*outcomeResponse, error) {
	transfer, err := buildTransfer(access.CallerOf(ctx), in)
	if err != nil {
		return nil, err
	}
	before, err := a.findServedContact(ctx, in.ContactInput)
	if err != nil {
		return nil, err
	}
	answer, err := a.submitWrite(ctx, serviceWrite{request: in, eventType: "service.transferred", payload: transfer})
	if err != nil || before == nil {
		return answer, err
	}
	// Once this is answered, the former agent no longer sees the customer.
	for _, v := range append(before.namesakes, before.ContactView) { // the desk has chosen among them
		if err := a.awaitDecision(ctx, before.name, v.Source); err != nil {
			return nil, err
		}
	}
	return answer, nil
}

// awaitDecision waits until a contact is where the desk has put it. A repeated request could not wait
// for a change instead, since the first may have made it long ago.
func (a *serviceAPI) awaitDecision(ctx context.Context, name, source string) error {
	ticket, _, err := backend.Query[service.Ticket](ctx, a.Stages, "desk", "ticket", event.DeskKey, service.NewRef(name, source), connectors.Linearizable)
	if errors.Is(err, connectors.ErrNotFound) { // it has ended, or is with the robot
		return nil
	}
	if err != nil {
		return explainUnknownOutcome(err)
	}
	_, err = a.awaitContact(ctx, name, source, func(v *service.ContactView) bool { return !v.IsLive || v.Turn >= ticket.Turn })
	return err
}

func buildTransfer(c *access.Caller, in *transferInput) (*event.ServiceTransferred, error) {
	wish := in.Body
	if (wish.ToStaff == "") == (wish.ToSkill == "") {
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter, "give either to_staff or to_skill")
	}
	if err := checkNames("the target", cmp.Or(wish.ToStaff, wish.ToSkill)); err != nil {
		return nil, err
	}
	if !c.HasRole(access.RoleSupervisor) {
		wish.FromStaff = cmp.Or(wish.FromStaff, c.Staff)
	}
	if !mayActFor(c, wish.FromStaff) {
		return nil, c.RequireRole("transferring a contact that is not assigned to you", access.RoleSupervisor)
	}
	return &event.ServiceTransferred{Contact: in.Contact, ContactSource: in.Source,
		FromStaff: wish.FromStaff, ToStaff: wish.ToStaff, ToSkill: wish.ToSkill}, nil
}

// TransferTargets are those to whom a contact can go, in the order of their names.
type TransferTargets struct {
	Agents  []TargetAgent `json:"agents" nullable:"false" doc:"agents with capacity for another contact"`
	Skills  []TargetSkill `json:"skills" nullable:"false"` // the matching skill groups, including those without an available agent
	HasMore bool          `json:"more" doc:"true if results were omitted; use a longer prefix"`
}

// TargetAgent is an agent who has room.
type TargetAgent struct {
	Agent    string `json:"agent"`
	Load     int64  `json:"load"`     // the number of contacts that are assigned to the agent
	Capacity int64  `json:"capacity"` // the number of contacts that the agent can handle at once
}

// TargetSkill is a skill group.
type TargetSkill struct {
	Skill     string `json:"skill"`
	Available int64  `json:"available" doc:"number of signed-in agents with the skill"`
	Waiting   int64  `json:"waiting" doc:"number of contacts in the skill's queue"`
}

type targetsInput struct {
	route.ReadInput
	Prefix string `query:"prefix" maxLength:"256" doc:"only agents and skills whose name has this prefix"`
	Limit  int    `query:"limit" minimum:"1" maximum:"100" default:"6" doc:"maximum number of agents, and of skills"`
}

func (a *serviceAPI) listTargets(ctx context.Context, in *targetsInput) (*route.Response[TransferTargets], error) {
	if err := a.requireLevel(); err != nil {
		return nil, err
	}
	question := &service.OverviewQuestion{From: in.Prefix, Limit: int64(in.Limit) + 1, Free: true} // one more tells whether there are more
	desk, index, err := backend.Query[service.Overview](ctx, a.Stages, "desk", "service", event.DeskKey, question, in.Consistency)
	if errors.Is(err, connectors.ErrNotFound) {
		desk = &service.Overview{}
	} else if err != nil {
		return nil, problem.Of("agents", err)
	}
	agents, skills := []TargetAgent{}, []TargetSkill{}
	for _, line := range desk.Agents {
		if strings.HasPrefix(line.Agent, in.Prefix) {
			agents = append(agents, TargetAgent{Agent: line.Agent, Load: line.Load, Capacity: line.Capacity})
		}
	}
	for _, line := range desk.Groups {
		if line.Skill != "" && strings.HasPrefix(line.Skill, in.Prefix) {
			skills = append(skills, TargetSkill{Skill: line.Skill, Available: line.Available, Waiting: line.Waiting})
		}
	}
	return &route.Response[TransferTargets]{Index: index, Body: TransferTargets{
		Agents:  keepFirst(agents, in.Limit),
		Skills:  keepFirst(skills, in.Limit),
		HasMore: max(len(agents), len(skills)) > in.Limit || desk.GroupsLeftOut,
	}}, nil
}
