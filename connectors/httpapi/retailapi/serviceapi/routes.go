package serviceapi

import (
	"context"
	"net/http"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/state"
)

// Finders are the lookups that the other retail routes use too. They read linearizably, and check no rights.
type Finders struct {
	// FindCustomer takes an identifier's key. Its errors are problems.
	FindCustomer func(ctx context.Context, key string) (*customer.View, error)
	// FindAlert is nil if the topology has no actions.
	FindAlert func(ctx context.Context, id string) (state.Visitable, error)
}

type api struct {
	finders Finders
	cluster connectors.Cluster
	stages  *backend.Stages
	audit   access.AuditFunc
}

// AddRoutes adds the routes of agents and supervisors.
func AddRoutes(r *route.Router, parts backend.Parts, finders Finders) {
	const onlyOwn = "Without the role supervisor, the contact must be that of the token's employee."
	rule := access.Allow(access.ScopeNone, access.RoleAgent, access.RoleSupervisor)
	a := &api{finders: finders, cluster: parts.Cluster, stages: parts.Stages, audit: parts.Audit}
	route.Add(r, route.Route{Pattern: "GET /v1/service/work", Rule: rule,
		ID: "get-own-contacts", Summary: "The status and the contacts of the agent who holds the token"}, a.getWork)
	route.Add(r, route.Route{Pattern: "GET /v1/service/targets", Rule: rule,
		ID: "list-transfer-targets", Summary: "The agents and skill groups to which a contact can be transferred"}, a.listTargets)
	route.Add(r, route.Route{Pattern: "POST /v1/agents/{id}/status", Rule: rule,
		ID: "change-agent-status", Summary: "Change a part of an agent's status, and keep the rest",
		Description: "Without the role supervisor, a token sets only whether its own employee is available."}, a.changeStatus)
	route.Add(r, route.Route{Pattern: "GET /v1/contacts/{contact}", Rule: rule,
		ID: "get-contact", Summary: "A service contact, with its customer while it is going on", Description: onlyOwn}, a.getContact)
	route.Add(r, route.Route{Pattern: "POST /v1/contacts/{contact}/resolve", Rule: rule,
		ID: "resolve-contact", Summary: "End a contact, and close its case", Description: onlyOwn}, a.resolveContact)
	route.Add(r, route.Route{Pattern: "POST /v1/contacts/{contact}/transfer", Rule: rule,
		ID: "transfer-contact", Summary: "Pass a contact on to an agent or a skill group", Description: onlyOwn}, a.transferContact)
	route.Add(r, route.Route{Pattern: "POST /v1/contacts/{contact}/acknowledge", Rule: rule,
		ID: "acknowledge-contact-alert", Summary: "Take on an alert of a contact, so that it does not escalate", Description: onlyOwn}, a.acknowledgeAlert)
}

// requireLevel keeps questions from nodes that may not know them yet.
func (a *api) requireLevel() error {
	if a.stages.HasLevel(feature.ContactTransfers) {
		return nil
	}
	return problem.New(http.StatusUnprocessableEntity, operators.CodeLevelNeeded, "working on contacts needs a newer feature level: run cluster upgrade first")
}
