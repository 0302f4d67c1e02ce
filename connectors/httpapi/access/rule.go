package access

import (
	"cmp"
	"errors"
	"net/http"
	"reflect"
	"slices"

	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Scope says what a token that is limited to locations, or to brands, gets of a route or an event type.
type Scope string

// The scopes.
const (
	ScopeAny  Scope = "any"  // the same as every token
	ScopeOwn  Scope = "own"  // what belongs to its locations or brands; the handler must filter or check
	ScopeNone Scope = "none" // nothing
)

// Rule says who may use a route or an event type. The zero rule allows nobody.
type Rule struct {
	Open  bool   `json:"open,omitempty"`  // no token is needed
	Roles []Role `json:"roles,omitempty"` // the caller needs one of these
	Also  []Role `json:"also,omitempty"`  // and all of these
	Scope Scope  `json:"locations,omitempty"`
	// Brands is the scope of a token that is limited to brands. A rule that does not state it refuses such a token.
	Brands Scope `json:"brands,omitempty"`
	// AllRights stands for Also where a plan has no use for the other roles; see [FitRule].
	AllRights bool `json:"all_rights,omitempty"`
}

// Allow returns the rule that admits each of the roles.
func Allow(s Scope, roles ...Role) Rule { return Rule{Roles: roles, Scope: s} }

// ForBrands returns the rule with a scope for tokens that are limited to brands.
func (r Rule) ForBrands(s Scope) Rule {
	r.Brands = s
	return r
}

// OrJob returns the rule that admits a job role too.
func (r Rule) OrJob(job Role) Rule {
	r.Roles = slices.Concat(r.Roles, []Role{job})
	return r
}

func (r Rule) admitsAnyRole() bool { return len(r.Roles) == len(knownRoles) }

// AdmitsTenants reports whether the rule gives anything to a token that is limited to brands.
func (r Rule) AdmitsTenants() bool { return r.Open || r.Brands == ScopeAny || r.Brands == ScopeOwn }

// Rules that many routes share.
var (
	// Public is the rule of what needs no token.
	Public = Rule{Open: true}
	// AnyToken is the rule of what every token may see.
	AnyToken = Allow(ScopeAny, knownRoles...)
	// OperatorsOnly is the rule of what concerns the whole cluster.
	OperatorsOnly = Allow(ScopeNone, RoleOperate)
	// AllRightsOnly is the rule of what may hold anything: snapshots, topics, and a user's own queries and event types.
	AllRightsOnly = Rule{Roles: []Role{RoleOperate}, Also: []Role{RoleStock, RoleOrders, RoleCustomers, RoleAct}, Scope: ScopeNone}
)

// Validate reports a rule that leaves open whom it admits, or what a limited token gets.
func (r Rule) Validate() error {
	switch {
	case r.Open:
		return nil
	case len(r.Roles) == 0:
		return errors.New("no access rule")
	case r.Scope != ScopeAny && r.Scope != ScopeOwn && r.Scope != ScopeNone:
		return errors.New("the access rule has no scope for tokens that are limited to locations")
	}
	return nil
}

// RevealsCustomers reports whether the rule guards something that may name a customer.
func (r Rule) RevealsCustomers() bool {
	return slices.Contains(r.Roles, RoleCustomers) || slices.Contains(r.Also, RoleCustomers)
}

// CheckRule refuses a caller whom a rule does not admit.
func (c *Caller) CheckRule(what string, r Rule) error {
	if r.Open {
		return nil
	}
	if r.Roles == nil {
		return problem.New(http.StatusForbidden, problem.CodeRoleMissing,
			what+" has no access rule, so all requests are denied")
	}
	if c.IsTenant() && !r.AdmitsTenants() {
		return c.RequireAllBrands(what)
	}
	// A token whose only role does not count may still learn what it is.
	if err := c.RequireRole(what, r.Roles...); err != nil && (!r.admitsAnyRole() || len(c.Roles) == 0) {
		return err
	}
	for _, role := range r.Also {
		if err := c.RequireRole(what, role); err != nil {
			return err
		}
	}
	if r.AllRights {
		return c.CheckRule(what, AllRightsOnly)
	}
	if r.Scope == ScopeNone {
		return c.RequireAllLocations(what)
	}
	return nil
}

// Describe puts the rule into words, for the OpenAPI document.
func (r Rule) Describe() string {
	if r.AllRights {
		return "Needs a token with all permissions."
	}
	if r.Open {
		return "Needs no token."
	}
	text := "Needs the role " + joinRoles(r.Roles, " or ")
	if r.admitsAnyRole() {
		text = "Needs any role"
	}
	if r.Also != nil {
		text += ", and also " + joinRoles(r.Also, ", ")
	}
	gets := map[Scope]string{ScopeAny: "gets the same response.", ScopeOwn: "can access only data within that limit.",
		ScopeNone: "is denied."}
	return text + ". A token that is limited to locations " + gets[r.Scope] +
		" A token that is limited to brands " + gets[cmp.Or(r.Brands, ScopeNone)]
}

// FitRule adapts a rule to a plan without shipped events, where a token either operates or has all rights.
func FitRule(plan *topology.Plan, r Rule) Rule {
	if r.Open || hasShippedEvents(plan) {
		return r
	}
	return Rule{Roles: []Role{RoleOperate}, Scope: r.Scope, AllRights: r.Also != nil || !slices.Contains(r.Roles, RoleOperate)}
}

func hasShippedEvents(plan *topology.Plan) bool {
	return slices.ContainsFunc(plan.Inputs, func(in *topology.Input) bool { return IsShippedEvent(in.Port.New()) }) ||
		slices.ContainsFunc(plan.Sinks, func(s *topology.SinkLink) bool { return IsShippedEvent(s.Port.New()) })
}

// IsShippedEvent tells the events that package event declares from a user's, which may have the same names.
func IsShippedEvent(v state.Visitable) bool {
	return reflect.TypeOf(v).Elem().PkgPath() == reflect.TypeFor[event.Line]().PkgPath()
}
