package access

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Token is a bearer token with its rights.
type Token struct {
	Secret string
	// Name stands for the token in problems and in the audit; empty: "sha256:" and the first 12
	// digits of the secret's hash. Tokens may share a name, as while one replaces another.
	Name string
	// Roles says what the token may do; it needs at least one.
	Roles []Role
	// Locations limits the token; nil: all locations.
	Locations []string
	// Brands limits the token; nil: all brands. The names that it makes begin with the first.
	Brands []string
	// Staff is the id of the employee who holds the token, if one does.
	Staff string
}

var tokenName = regexp.MustCompile(`^[\pL\pN_.@/-]{0,64}$`)

// Validate reports the token's first fault. It quotes nothing, because a secret may have slipped into any field.
func (t *Token) Validate() error {
	unknown := slices.IndexFunc(t.Roles, func(r Role) bool { return !slices.Contains(knownRoles, r) })
	switch {
	case t.Secret == "":
		return errors.New("the token is empty")
	case !tokenName.MatchString(t.Name):
		return errors.New("the name must have at most 64 characters, which are letters, digits or any of _.@/-")
	case strings.Contains(t.Name, t.Secret):
		return errors.New("the name contains the token; choose another name, because names are not kept secret")
	case strings.Contains(t.Staff, t.Secret):
		return errors.New("staff contains the token; use another value, because staff is not kept secret")
	case len(t.Roles) == 0:
		return errors.New("roles are missing: list one or more of " + joinRoles(knownRoles, ", "))
	case unknown >= 0:
		return fmt.Errorf("role %d in the list is unknown; use one of %s", unknown+1, joinRoles(knownRoles, ", "))
	case t.Locations != nil && (len(t.Locations) == 0 || slices.Contains(t.Locations, "")):
		return errors.New("a location is empty: list one or more locations, or omit locations to allow all")
	case t.Brands != nil && (len(t.Brands) == 0 || slices.Contains(t.Brands, "")):
		return errors.New("a brand is empty: list one or more brands, or omit brands to allow all")
	case slices.ContainsFunc(t.Brands, func(brand string) bool { return !IsTenantName(brand) }):
		return fmt.Errorf("a brand must have at most %d bytes and no colon or control character, "+
			"and must not be a wildcard such as all or *", maxBrandBytes)
	}
	return nil
}
