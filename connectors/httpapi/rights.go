package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/route"
)

// rightsBody spares a client the OpenAPI document, which is some hundred times as large, and a copy of how rules are checked.
type rightsBody struct {
	Title      string          `json:"title" doc:"title of the API"`
	Operations map[string]bool `json:"operations" doc:"every operation of this node, such as GET /v1/token, and whether the token may call it"`
	Events     map[string]bool `json:"events" doc:"all event types, and whether the token may send each"`
}

func addRightsRoute(r *route.Router, cluster connectors.Cluster) {
	route.Add(r, route.Route{Pattern: "GET /v1/token/rights", Rule: access.AnyToken.ForBrands(access.ScopeAny),
		ID: "list-token-rights", Summary: "List the operations and event types that the caller's token may use",
		Description: "A permitted operation can still be denied for a specific resource, such as another store's order."},
		func(ctx context.Context, _ *struct{}) (*route.Response[rightsBody], error) {
			return backend.RespondWithIndex(ctx, cluster, "status", listRights(r.Document(), access.CallerOf(ctx)))
		})
}

func listRights(document *huma.OpenAPI, c *access.Caller) rightsBody {
	rights := rightsBody{Title: document.Info.Title, Operations: map[string]bool{}, Events: map[string]bool{}}
	for path, item := range document.Paths {
		for _, op := range []*huma.Operation{item.Get, item.Post, item.Put, item.Delete} {
			if op != nil {
				rights.Operations[op.Method+" "+path] = c.CheckRule(path, op.Extensions[route.RuleExtension].(access.Rule)) == nil
			}
		}
	}
	const eventsPath = "/v1/events"
	sendsAny := rights.Operations[http.MethodPost+" "+eventsPath]
	for name, rule := range document.Paths[eventsPath].Post.Extensions[typeRulesExtension].(map[string]access.Rule) {
		rights.Events[name] = sendsAny && c.CheckRule(name, rule) == nil
	}
	return rights
}
