package httpapi

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"
)

// Role is a set of rights that a token may have. No role includes another.
type Role string

// The roles.
const (
	RoleStock     Role = "stock"     // reads stock
	RoleOrders    Role = "orders"    // places, fulfils and reads orders and sales
	RoleCustomers Role = "customers" // reads customers
	RoleAct       Role = "act"       // handles alerts, and reports what happens to goods and customers
	RoleOperate   Role = "operate"   // runs the cluster, and sets policies and reference data
)

var allRoles = []Role{RoleStock, RoleOrders, RoleCustomers, RoleAct, RoleOperate}

// caller is who has sent a request. It holds nothing secret.
type caller struct {
	name      string
	roles     []Role
	locations []string // nil: all
}

// anonymous is the caller on a node without tokens.
var anonymous = &caller{name: "anonymous", roles: allRoles}

type callerKey struct{}

// callerOf returns the caller of a request. A context that is no request's has no rights.
func callerOf(ctx context.Context) *caller {
	if c, ok := ctx.Value(callerKey{}).(*caller); ok {
		return c
	}
	return &caller{locations: []string{}}
}

func (c *caller) hasRole(r Role) bool { return slices.Contains(c.roles, r) }

// isLimited reports whether the caller is limited to locations.
func (c *caller) isLimited() bool { return c.locations != nil }

func (c *caller) hasAllRights() bool { return len(c.roles) == len(allRoles) && !c.isLimited() }

// hasLocation reports whether the caller may see what belongs to any of these locations. What
// belongs to none is hidden from a limited caller.
func (c *caller) hasLocation(locations ...string) bool {
	return !c.isLimited() || slices.ContainsFunc(locations, func(l string) bool { return slices.Contains(c.locations, l) })
}

// requireRole refuses a caller that has none of the roles. what names the request.
func (c *caller) requireRole(what string, roles ...Role) error {
	if slices.ContainsFunc(roles, c.hasRole) {
		return nil
	}
	return newProblem(http.StatusForbidden, codeRoleMissing,
		what+" needs the role "+joinRoles(roles, " or ")+"; token "+c.name+" has "+joinRoles(c.roles, ", "))
}

// requireLocation refuses a caller that lacks a location which its request names.
func (c *caller) requireLocation(what, location string) error {
	switch {
	case c.hasLocation(location):
		return nil
	case location == "":
		return c.refuseLocation(what + " names no location")
	}
	return c.refuseLocation(what + " needs the location " + strconv.Quote(location))
}

// requireOwner refuses a caller that has none of the locations of something stored. It does not reveal them.
func (c *caller) requireOwner(what string, locations ...string) error {
	if c.hasLocation(locations...) {
		return nil
	}
	return c.refuseLocation(what + " belongs to none of the token's locations")
}

// requireAllLocations refuses a limited caller.
func (c *caller) requireAllLocations(what string) error {
	if !c.isLimited() {
		return nil
	}
	return c.refuseLocation(what + " needs a token for all locations")
}

func (c *caller) refuseLocation(why string) error {
	return newProblem(http.StatusForbidden, codeLocationForbidden, why+"; token "+c.name+" is limited to "+strings.Join(c.locations, ", "))
}

func joinRoles(roles []Role, separator string) string {
	names := make([]string, len(roles))
	for i, r := range roles {
		names[i] = string(r)
	}
	return strings.Join(names, separator)
}

// scope says what a token that is limited to locations gets of a route or an event type.
type scope string

const (
	scopeAny  scope = "any"  // the same as every token
	scopeOwn  scope = "own"  // what belongs to its locations; the handler must filter or check
	scopeNone scope = "none" // nothing
)

// rule says who may use a route or an event type. The zero rule allows nobody.
type rule struct {
	Open  bool   `json:"open,omitempty"`  // no token is needed
	Roles []Role `json:"roles,omitempty"` // the caller needs one of these
	Also  []Role `json:"also,omitempty"`  // and all of these
	Scope scope  `json:"locations,omitempty"`
	// AllRights stands for Also where a plan has no use for the other roles; see [api.fitRule].
	AllRights bool `json:"all_rights,omitempty"`
}

// allow returns the rule that admits each of the roles.
func allow(s scope, roles ...Role) rule { return rule{Roles: roles, Scope: s} }

// checkRule refuses a caller whom a rule does not admit.
func (c *caller) checkRule(what string, r rule) error {
	if r.Open {
		return nil
	}
	if r.Roles == nil {
		return newProblem(http.StatusForbidden, codeRoleMissing, what+" has no access rule, so nobody may use it")
	}
	if err := c.requireRole(what, r.Roles...); err != nil {
		return err
	}
	for _, role := range r.Also {
		if err := c.requireRole(what, role); err != nil {
			return err
		}
	}
	if r.AllRights {
		return c.checkRule(what, allRightsOnly)
	}
	if r.Scope == scopeNone {
		return c.requireAllLocations(what)
	}
	return nil
}

// ruleExtension is the member of an OpenAPI operation that holds its rule. Requests are checked
// against that very value, so the document can't differ from what is enforced.
const ruleExtension = "x-access"

// setRule states the rule of a route that is not in [routeRules], such as "GET /v1/things". It must
// precede the route's registration.
func (a *api) setRule(route string, r rule) { a.rules[route] = r }

// attachRule gives an operation its rule, if it has one.
func (a *api) attachRule(op *huma.Operation) {
	r, ok := a.rules[op.Method+" "+op.Path]
	if !ok {
		return
	}
	if op.Extensions == nil {
		op.Extensions = map[string]any{}
	}
	r = a.fitRule(r)
	op.Extensions[ruleExtension] = r
	op.Description = strings.TrimSpace(op.Description + " " + r.describe())
}

// fitRule adapts a rule to a plan without retail operators, where a token either operates or has all rights.
func (a *api) fitRule(r rule) rule {
	if r.Open || hasShippedStage(a.cfg.Plan) {
		return r
	}
	return rule{Roles: []Role{RoleOperate}, Scope: r.Scope, AllRights: r.Also != nil || !slices.Contains(r.Roles, RoleOperate)}
}

func (r rule) describe() string {
	if r.AllRights {
		return "Needs a token with all rights."
	}
	if r.Open {
		return "Needs no token."
	}
	text := "Needs the role " + joinRoles(r.Roles, " or ")
	if len(r.Roles) == len(allRoles) {
		text = "Needs any role"
	}
	if r.Also != nil {
		text += ", and also " + joinRoles(r.Also, ", ")
	}
	return text + ". A token that is limited to locations " +
		map[scope]string{scopeAny: "gets the same answer.", scopeOwn: "reaches only what belongs to them.", scopeNone: "is refused."}[r.Scope]
}

// admitCaller checks an operation's rule, and returns the request's context with its caller.
func (a *api) admitCaller(op *huma.Operation, request *http.Request) (context.Context, error) {
	r, _ := op.Extensions[ruleExtension].(rule)
	if r.Open {
		return request.Context(), nil
	}
	c := a.tokens.findCaller(request)
	if c == nil {
		return nil, problemOfMissingToken()
	}
	return context.WithValue(request.Context(), callerKey{}, c), c.checkRule(op.OperationID, r)
}
