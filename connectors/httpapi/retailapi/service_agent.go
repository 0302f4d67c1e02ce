package retailapi

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/service"
	"anabranch.dev/state"
)

// AgentWork is an agent's own status and contacts. It names no customer.
type AgentWork struct {
	Agent     string           `json:"agent"`
	Status    string           `json:"status" enum:"available,suspended,away"` // whether the agent takes contacts
	Suspended bool             `json:"suspended" doc:"whether the agent is suspended; also reported while the agent is unavailable"`
	Skills    []string         `json:"skills" nullable:"false"` // the agent's skills
	Load      int64            `json:"load"`                    // the number of contacts that are assigned to the agent
	Capacity  int64            `json:"capacity" doc:"maximum concurrent contacts; 0 before the agent's first status event"`
	Handled   int64            `json:"handled"`   // the number of contacts that were assigned to the agent, including open ones
	Resolved  int64            `json:"resolved"`  // the number of contacts that the agent has resolved
	LedSales  int64            `json:"led_sales"` // the orders and receipts within 24 hours after the agent served the customer
	Contacts  []ServiceContact `json:"contacts" nullable:"false" doc:"the agent's contacts, in order of assignment"`
}

// readAgent describes an agent who has never signed in as away.
func (a *serviceAPI) readAgent(ctx context.Context, staff string, consistency connectors.Consistency) (*service.AgentView, uint64, error) {
	if err := a.requireLevel(); err != nil {
		return nil, 0, err
	}
	agent, index, err := backend.Query[service.AgentView](ctx, a.Stages, "desk", "agent", event.DeskKey, &service.AgentQuestion{ID: staff}, consistency)
	if errors.Is(err, connectors.ErrNotFound) {
		return &service.AgentView{Agent: staff, Status: "away"}, index, nil
	}
	if err != nil {
		return nil, 0, problem.Of("agent "+staff, err)
	}
	return agent, index, nil
}

func (a *serviceAPI) getWork(ctx context.Context, in *route.ReadInput) (*route.Response[AgentWork], error) {
	staff, err := requireStaff(access.CallerOf(ctx))
	if err != nil {
		return nil, err
	}
	agent, index, err := a.readAgent(ctx, staff, in.Consistency)
	if err != nil {
		return nil, err
	}
	contacts, err := a.listHeldContacts(ctx, agent, in.Consistency)
	if err != nil {
		return nil, err
	}
	return &route.Response[AgentWork]{Index: index, Body: AgentWork{Agent: staff, Status: agent.Status, Suspended: agent.Suspended,
		Skills: append([]string{}, agent.Skills...), Load: agent.Load, Capacity: agent.Capacity,
		Handled: agent.Handled, Resolved: agent.Resolved, LedSales: agent.LedSales, Contacts: contacts}}, nil
}

// listHeldContacts leaves out a contact that has not heard of its agent yet, since it would not open for them.
func (a *serviceAPI) listHeldContacts(ctx context.Context, agent *service.AgentView, consistency connectors.Consistency) ([]ServiceContact, error) {
	var names []string
	for _, line := range agent.Contacts {
		if !slices.Contains(names, line.Contact) {
			names = append(names, line.Contact)
		}
	}
	found, err := backend.ReadEach(ctx, names, func(ctx context.Context, name string) ([]service.ContactView, error) {
		namesakes, _, err := a.readNamesakes(ctx, name, consistency)
		return namesakes, err
	})
	if err != nil {
		return nil, err
	}
	contacts := []ServiceContact{}
	for i, name := range names {
		for _, v := range found[i] {
			if v.IsLive && v.Agent == agent.Agent {
				contacts = append(contacts, describeContact(name, &v))
			}
		}
	}
	return contacts, nil
}

// AgentChange has the fields of a status that are to change.
type AgentChange struct {
	Available *bool `json:"available,omitempty" doc:"if false, the agent's contacts are rerouted"`
	Suspended *bool `json:"suspended,omitempty" doc:"if true, the agent gets only customers whom the agent has served recently"`
	// The number of contacts that the agent can handle at once.
	Capacity *int64   `json:"capacity,omitempty" minimum:"1" maximum:"200"`
	Skills   []string `json:"skills,omitzero" required:"false" nullable:"false" maxItems:"32" doc:"replaces all of the agent's skills; an empty list removes them"`
}

type agentStatusInput struct {
	ID string `path:"id" doc:"the agent"`
	WriteInput
	Body AgentChange
}

func (a *serviceAPI) changeStatus(ctx context.Context, in *agentStatusInput) (*outcomeResponse, error) {
	c, change := access.CallerOf(ctx), &in.Body
	setsTerms := change.Suspended != nil || change.Capacity != nil || change.Skills != nil
	if setsTerms || !mayActFor(c, in.ID) {
		if err := c.RequireRole("changing anything but your own availability", access.RoleSupervisor); err != nil {
			return nil, err
		}
	}
	if !setsTerms && change.Available == nil {
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter, "give at least one of available, suspended, capacity and skills")
	}
	if err := checkNames("an agent or a skill", append([]string{in.ID}, change.Skills...)...); err != nil {
		return nil, err
	}
	agent, _, err := a.readAgent(ctx, in.ID, connectors.Linearizable)
	if err != nil {
		return nil, err
	}
	at := max(state.TimeOf(time.Now()), agent.Updated) // the clock of the last sender may be ahead
	return a.submitWrite(ctx, serviceWrite{request: in, eventType: "agent.status", payload: change.buildStatus(in.ID), at: at})
}

func (change *AgentChange) buildStatus(staff string) *event.AgentStatus {
	status := &event.AgentStatus{Staff: staff, Skills: change.Skills}
	setOrKeep(status, "available", &status.Available, change.Available)
	setOrKeep(status, "suspended", &status.Suspended, change.Suspended)
	setOrKeep(status, "capacity", &status.Capacity, change.Capacity)
	if change.Skills == nil {
		status.Keep = append(status.Keep, "skills")
	}
	return status
}

func setOrKeep[T any](status *event.AgentStatus, name string, field, wanted *T) {
	if wanted == nil {
		status.Keep = append(status.Keep, name)
		return
	}
	*field = *wanted
}
