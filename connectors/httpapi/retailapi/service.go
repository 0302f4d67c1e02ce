package retailapi

import (
	"context"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/retailapi/serviceapi"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/service"
	"anabranch.dev/state"
)

func addServiceRoutes(r *route.Router, parts backend.Parts) {
	rule := access.Allow(access.ScopeNone, access.RoleAct).OrJob(access.RoleSupervisor)
	r.AllowLookup(route.Lookup{Path: "/v1/service", Rule: rule})
	r.AllowLookup(route.Lookup{Path: "/v1/agents/{id}", Rule: rule})
	r.AllowList("contacts", rule)
	if findShipped(parts.Plan, "contact", "contact") == nil {
		return
	}
	homes := &homeFinder{stages: parts.Stages}
	finders := serviceapi.Finders{FindCustomer: func(ctx context.Context, key string) (*customer.View, error) {
		p, err := homes.findByKey(ctx, key, profileOnly, connectors.Linearizable)
		if err != nil {
			return nil, err
		}
		return p.View, nil
	}}
	if hasActions(parts.Plan) {
		finders.FindAlert = func(ctx context.Context, id string) (state.Visitable, error) {
			alert, _, err := findAlert(ctx, parts.Stages, id, connectors.Linearizable)
			return alert, err
		}
	}
	serviceapi.AddRoutes(r, parts, finders)
}

var serviceEntries = []accessEntry{
	entryFor(func(e *event.ServiceContacted) eventAccess {
		return eventAccess{
			location: e.Location,
			check:    func(s sending) error { return s.checkCase(s.ctx, e) },
			links:    customerLinks(&e.Customer),
			trim:     func(s sending) ([]string, error) { return s.trimComplaint(s.ctx, e.Kind, &e.Order) },
		}
	}),
	fixedEntry(eventAccess{}, &event.ServiceResolved{}, &event.ServiceTransferred{}, &event.AgentStatus{},
		&event.AgentDedicated{}),
	fixedEntry(recordAccess{namesCustomer: true}, &event.ContactQueued{}, &event.ContactAssigned{}),
	fixedEntry(recordAccess{}, &event.ContactEnded{}),
	fixedEntry(answerAccess{}, &service.Overview{}, &service.AgentView{}, &service.ContactItem{}),
}
