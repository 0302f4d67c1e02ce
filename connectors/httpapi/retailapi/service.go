package retailapi

import (
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/service"
)

// serviceAPI serves the routes with which agents and supervisors work: an agent's own contacts, a contact
// with its customer, and resolving, transferring and setting a status. All refuse a token that is limited to
// locations or brands, since one desk serves them all.
//
// Neither role sends events or names a customer. Each write makes its event here, and a customer is reached only
// through a contact that has passed the linearizable check in service_contactaccess.go. The answers are built field by
// field, so that a new field of a profile is not shown by accident, and are audited before they are given.
type serviceAPI struct {
	backend.Parts
	homes     *homeFinder
	hasAlerts bool // false if the topology has no actions
	hasOrders bool
}

func addServiceRoutes(r *route.Router, parts backend.Parts) {
	rule := access.Allow(access.ScopeNone, access.RoleAct).OrJob(access.RoleSupervisor)
	r.AllowLookup(route.Lookup{Path: "/v1/service", Rule: rule})
	r.AllowLookup(route.Lookup{Path: "/v1/agents/{id}", Rule: rule})
	r.AllowList("contacts", rule)
	if findShipped(parts.Plan, "contact", "contact") == nil {
		return
	}
	const onlyOwn = "Without the role supervisor, the contact must be assigned to the token's employee."
	rule = access.Allow(access.ScopeNone, access.RoleAgent, access.RoleSupervisor)
	a := &serviceAPI{Parts: parts, homes: &homeFinder{stages: parts.Stages}, hasAlerts: hasActions(parts.Plan)}
	route.Add(r, route.Route{Pattern: "GET /v1/service/work", Rule: rule,
		ID: "get-own-contacts", Summary: "The status and the contacts of the agent who holds the token"}, a.getWork)
	route.Add(r, route.Route{Pattern: "GET /v1/service/targets", Rule: rule,
		ID: "list-transfer-targets", Summary: "The agents and skill groups to which a contact can be transferred"}, a.listTargets)
	route.Add(r, route.Route{Pattern: "POST /v1/agents/{id}/status", Rule: rule,
		ID: "change-agent-status", Summary: "Update the specified fields of an agent's status",
		Description: "Without the role supervisor, a token can set only whether its own employee is available."},
		a.changeStatus)
	route.Add(r, route.Route{Pattern: "GET /v1/contacts/{contact}", Rule: rule,
		ID: "get-contact", Summary: "Get a service contact, including its customer while the contact is open",
		Description: onlyOwn}, a.getContact)
	if q := findShipped(parts.Plan, "allocation", "order"); q != nil {
		a.hasOrders = true
		route.Add(r, route.Route{Pattern: "GET /v1/contacts/{contact}/order", Rule: rule,
			ID: "get-contact-order", Summary: "Get the order that an open contact is about, if its customer placed it",
			Description: onlyOwn + " The order has no sourcing decisions, staff, reasons or coordinates.",
			Response:    r.Schemas.DescribeAnswer(q, "Order")}, a.getOrder)
	}
	route.Add(r, route.Route{Pattern: "POST /v1/contacts/{contact}/resolve", Rule: rule,
		ID: "resolve-contact", Summary: "End a contact, and close its case", Description: onlyOwn}, a.resolveContact)
	route.Add(r, route.Route{Pattern: "POST /v1/contacts/{contact}/transfer", Rule: rule,
		ID: "transfer-contact", Summary: "Transfer a contact to an agent or a skill group",
		Description: onlyOwn}, a.transferContact)
	route.Add(r, route.Route{Pattern: "POST /v1/contacts/{contact}/acknowledge", Rule: rule,
		ID: "acknowledge-contact-alert", Summary: "Acknowledge a contact's alert, so that the alert does not escalate",
		Description: onlyOwn}, a.acknowledgeAlert)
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

// requireLevel keeps questions from nodes that may not know them yet.
func (a *serviceAPI) requireLevel() error {
	return requireLevel(a.Stages, feature.ContactTransfers, "working on contacts needs")
}
