package httpapi

var (
	// operatorsOnly is the rule of what concerns the whole cluster.
	operatorsOnly = allow(scopeNone, RoleOperate)
	// allRightsOnly is the rule of what may hold anything: snapshots, topics, and a user's own queries and event types.
	allRightsOnly = rule{Roles: []Role{RoleOperate}, Also: []Role{RoleStock, RoleOrders, RoleCustomers, RoleAct}, Scope: scopeNone}
	// importersOnly joins the rules of all event types that can be imported.
	importersOnly = rule{Roles: []Role{RoleOperate}, Also: []Role{RoleOrders, RoleAct}, Scope: scopeNone}
)

// routeRules says who may use each route. A route that has no rule, here or from [api.setRule], is
// refused to everybody; a lookup without one needs all rights.
var routeRules = map[string]rule{
	"GET /healthz":  {Open: true},
	"GET /readyz":   {Open: true},
	"GET /v1/token": allow(scopeAny, allRoles...),

	"GET /v1/activity": allow(scopeAny, allRoles...),

	// Each event and each record has a rule of its own.
	"POST /v1/events": allow(scopeOwn, RoleOrders, RoleAct, RoleOperate),
	"GET /v1/live":    allow(scopeOwn, allRoles...),

	"GET /v1/stock/{sku}":        allow(scopeAny, RoleStock),
	"GET /v1/bids/{sku}":         allow(scopeNone, RoleStock),
	"POST /v1/quotes":            allow(scopeAny, RoleOrders),
	"GET /v1/shelves/{location}": allow(scopeOwn, RoleStock),
	"GET /v1/counts/{session}":   allow(scopeOwn, RoleStock),
	"GET /v1/tags/{epc}":         allow(scopeOwn, RoleStock),
	"GET /v1/epcis/events":       allow(scopeNone, RoleStock),
	"GET /v1/epcis/events/{id}":  allow(scopeNone, RoleStock),
	"POST /v1/epcis/events":      allow(scopeNone, RoleAct),
	"POST /v1/epcis/capture":     allow(scopeNone, RoleAct),
	"GET /v1/epcis/capture/{id}": allow(scopeNone, RoleAct),

	"POST /v1/orders":                    allow(scopeOwn, RoleOrders),
	"GET /v1/orders/{order}":             allow(scopeOwn, RoleOrders),
	"PUT /v1/orders/{order}":             allow(scopeOwn, RoleOrders),
	"GET /v1/decisions/{id}":             allow(scopeOwn, RoleOrders),
	"POST /v1/reservations":              allow(scopeOwn, RoleOrders),
	"GET /v1/reservations/{reservation}": allow(scopeOwn, RoleOrders),
	"POST /v1/redemptions":               allow(scopeOwn, RoleOrders),
	"GET /v1/coupons/{coupon}":           allow(scopeOwn, RoleOrders),
	"GET /v1/totals/{currency}":          allow(scopeNone, RoleOrders),
	"GET /v1/credits/{sale}":             allow(scopeNone, RoleOrders),

	"GET /v1/customers/{type}/{value}": allow(scopeNone, RoleCustomers),
	"POST /v1/actions":                 allow(scopeNone, RoleCustomers),

	"GET /v1/customers/{type}/{value}/recommendations": allow(scopeNone, RoleCustomers),

	"GET /v1/alerts/{id}":          allow(scopeOwn, RoleAct), // one about a customer needs that role too
	"GET /v1/scores/{location}":    allow(scopeOwn, RoleAct),
	"GET /v1/worklists/{location}": allow(scopeOwn, RoleAct),
	"GET /v1/service":              allow(scopeNone, RoleAct),
	"GET /v1/agents/{id}":          allow(scopeNone, RoleAct),
	"GET /v1/staff/{id}":           allow(scopeNone, RoleAct),
	"GET /v1/accounts/{account}":   allow(scopeNone, RoleAct),
	"GET /v1/campaigns/{campaign}": allow(scopeNone, RoleAct),

	"GET /v1/policies/{name}":              operatorsOnly,
	"POST /v1/policies":                    operatorsOnly,
	"GET /v1/policies":                     operatorsOnly,
	"GET /v1/dead-letter-counts":           operatorsOnly,
	"GET /v1/dead-letters":                 operatorsOnly,
	"GET /v1/dead-letters/{id}":            operatorsOnly,
	"POST /v1/dead-letters/{id}/redrive":   operatorsOnly,
	"GET /v1/erasures":                     operatorsOnly,
	"POST /v1/erasures":                    operatorsOnly,
	"GET /v1/cluster":                      operatorsOnly,
	"GET /v1/groups/{g}":                   operatorsOnly,
	"GET /v1/shards":                       operatorsOnly,
	"GET /v1/topics":                       operatorsOnly,
	"PUT /v1/topics/{topic}":               allRightsOnly,
	"DELETE /v1/topics/{topic}":            allRightsOnly,
	"POST /v1/cluster/accept-clock":        operatorsOnly,
	"POST /v1/cluster/drain":               operatorsOnly,
	"POST /v1/cluster/init":                operatorsOnly,
	"POST /v1/cluster/move":                operatorsOnly,
	"POST /v1/cluster/pause":               operatorsOnly,
	"POST /v1/cluster/remove":              operatorsOnly,
	"POST /v1/cluster/repair-progress":     operatorsOnly,
	"POST /v1/cluster/skip":                operatorsOnly,
	"POST /v1/cluster/transfer":            operatorsOnly,
	"POST /v1/cluster/upgrade":             operatorsOnly,
	"POST /v1/cluster/add":                 operatorsOnly,
	"POST /v1/cluster/snapshots":           allRightsOnly,
	"GET /v1/cluster/snapshots/{id}":       allRightsOnly,
	"GET /v1/cluster/snapshots/{id}/file":  allRightsOnly,
	"POST /v1/cluster/snapshots/{id}/drop": allRightsOnly,

	"POST /v1/imports":       importersOnly,
	"POST /v1/imports/check": importersOnly,
}
