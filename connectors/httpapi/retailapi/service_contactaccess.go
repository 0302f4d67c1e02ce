package retailapi

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/operators"
	"anabranch.dev/operators/service"
)

// ContactInput names a contact. It is exported because huma reads only such embedded fields.
type ContactInput struct {
	Contact string `path:"contact" doc:"the contact's case id, or its event id if it has no case"`
	Source  string `query:"source" doc:"source of the contact's event. Required to resolve a contact without a case; otherwise needed only if two sources use the same id at the same time"`
}

// servedContact is a contact on which the caller may work.
type servedContact struct {
	service.ContactView
	name      string
	namesakes []service.ContactView // the others of its name that are going on, whoever has them
	index     uint64
}

// mayActFor reports whether the caller is a supervisor, or is that agent.
func mayActFor(c *access.Caller, agent string) bool {
	return c.HasRole(access.RoleSupervisor) || c.Staff != "" && c.Staff == agent
}

// readNamesakes returns all contacts of a name, and checks no rights.
func (a *serviceAPI) readNamesakes(ctx context.Context, name string, consistency connectors.Consistency) ([]service.ContactView, uint64, error) {
	if err := a.requireLevel(); err != nil {
		return nil, 0, err
	}
	if err := backend.CheckKey("contact", name); err != nil {
		return nil, 0, err
	}
	found, index, err := backend.Query[service.Namesakes](ctx, a.Stages, "contact", "contact", name, &operators.NoQuestion{}, consistency)
	if errors.Is(err, connectors.ErrNotFound) {
		return nil, index, nil
	}
	if err != nil {
		return nil, 0, problem.Of("contact "+name, err)
	}
	return found.Contacts, index, nil
}

// findServedContact returns the contact that a request names, or nil if it is unknown or a colleague's.
// An agent also finds a case that has ended with them, which no longer names a customer.
func (a *serviceAPI) findServedContact(ctx context.Context, in ContactInput) (*servedContact, error) {
	all, index, err := a.readNamesakes(ctx, in.Contact, connectors.Linearizable)
	if err != nil {
		return nil, err
	}
	isMeant := func(v service.ContactView) bool {
		return mayActFor(access.CallerOf(ctx), v.Agent) && (in.Source == "" || in.Source == v.Source)
	}
	at := slices.IndexFunc(all, func(v service.ContactView) bool { return v.IsLive && isMeant(v) })
	if at < 0 {
		at = slices.IndexFunc(all, isMeant)
	}
	if at < 0 {
		return nil, nil
	}
	served := &servedContact{ContactView: all[at], name: in.Contact, index: index}
	for i, v := range all {
		if i != at && v.IsLive {
			served.namesakes = append(served.namesakes, v)
		}
	}
	return served, nil
}

// requireServedContact does not tell an unknown contact from a colleague's.
func (a *serviceAPI) requireServedContact(ctx context.Context, in ContactInput) (*servedContact, error) {
	served, err := a.findServedContact(ctx, in)
	if served == nil && err == nil {
		err = problem.New(http.StatusNotFound, problem.CodeNotFound,
			"the contact is unknown, has ended, or is not assigned to this agent")
	}
	return served, err
}

// requireStaff returns the caller's employee.
func requireStaff(c *access.Caller) (string, error) {
	if c.Staff == "" {
		return "", problem.New(http.StatusNotFound, problem.CodeNotFound, "token "+c.Name+" has no contacts of its own, because it has no staff id")
	}
	return c.Staff, nil
}
