package access

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"anabranch.dev/connectors/httpapi/problem"
)

// Caller is who has sent a request. It holds nothing secret. All requests of a token share it, so it must not be changed.
type Caller struct {
	Name      string
	Roles     []Role
	Locations []string // nil: all
	Brands    []string // nil: all
	Staff     string   // the id of the employee who holds the token; may be empty

	Subject   string          // the identity provider's id of the account; empty for a static token
	Expires   time.Time       // zero: never
	Withdrawn <-chan struct{} // closed once the token no longer has these rights; may be nil
}

// HasLapsed reports whether the token has expired or was withdrawn since the request was admitted.
func (c *Caller) HasLapsed() bool {
	select {
	case <-c.Withdrawn:
		return true
	default:
		return !c.Expires.IsZero() && !time.Now().Before(c.Expires)
	}
}

// Anonymous is the caller on a node without tokens.
var Anonymous = &Caller{Name: "anonymous", Roles: basicRoles}

type callerKey struct{}

// WithCaller returns the context of a request that c has sent.
func WithCaller(ctx context.Context, c *Caller) context.Context {
	return context.WithValue(ctx, callerKey{}, c)
}

// CallerOf returns the caller of a request. A context that is no request's has no rights.
func CallerOf(ctx context.Context) *Caller {
	if c, ok := ctx.Value(callerKey{}).(*Caller); ok {
		return c
	}
	return &Caller{Locations: []string{}}
}

// IsLimited reports whether the caller is limited to locations.
func (c *Caller) IsLimited() bool { return c.Locations != nil }

// HasAllRights reports whether the caller has every role, location and brand.
func (c *Caller) HasAllRights() bool {
	return c.hasBasicRoles() && !c.IsLimited() && !c.IsTenant()
}

// HasLocation reports whether the caller may see what belongs to any of these locations. What
// belongs to none is hidden from a limited caller.
func (c *Caller) HasLocation(locations ...string) bool {
	return !c.IsLimited() || slices.ContainsFunc(locations, func(l string) bool { return slices.Contains(c.Locations, l) })
}

// RequireRole refuses a caller that has none of the roles. what names the request.
func (c *Caller) RequireRole(what string, roles ...Role) error {
	if slices.ContainsFunc(roles, c.HasRole) {
		return nil
	}
	if at := slices.IndexFunc(roles, c.lacksStoreFor); at >= 0 {
		return problem.New(http.StatusForbidden, problem.CodeLocationForbidden,
			what+" is denied, because the role "+string(roles[at])+
				" is valid only for a token that is limited to locations; set the locations of token "+c.Name)
	}
	return problem.New(http.StatusForbidden, problem.CodeRoleMissing,
		what+" needs the role "+joinRoles(roles, " or ")+"; token "+c.Name+" has "+joinRoles(c.Roles, ", "))
}

// RequireLocation refuses a caller that lacks a location which its request names.
func (c *Caller) RequireLocation(what, location string) error {
	switch {
	case c.HasLocation(location):
		return nil
	case location == "":
		return c.RefuseLocation(what + " specifies no location")
	}
	return c.RefuseLocation(what + " needs access to the location " + strconv.Quote(location))
}

// RequireOwner refuses a caller that has none of the locations of something stored. It does not reveal them.
func (c *Caller) RequireOwner(what string, locations ...string) error {
	if c.HasLocation(locations...) {
		return nil
	}
	return c.RefuseLocation(what + " belongs to none of the token's locations")
}

// RequireAllLocations refuses a limited caller.
func (c *Caller) RequireAllLocations(what string) error {
	if !c.IsLimited() {
		return nil
	}
	return c.RefuseLocation(what + " needs a token for all locations")
}

// RefuseLocation returns the refusal of a limited caller, with the reason and the locations that it has.
func (c *Caller) RefuseLocation(why string) error {
	return problem.New(http.StatusForbidden, problem.CodeLocationForbidden, why+"; token "+c.Name+" is limited to "+strings.Join(c.Locations, ", "))
}
