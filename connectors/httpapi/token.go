package httpapi

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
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
}

// ListRoles returns all roles.
func ListRoles() []Role { return slices.Clone(allRoles) }

var tokenName = regexp.MustCompile(`^[\pL\pN_.@/-]{0,64}$`)

// Validate reports the token's first fault. It quotes nothing, because a secret may have slipped into any field.
func (t *Token) Validate() error {
	unknown := slices.IndexFunc(t.Roles, func(r Role) bool { return !slices.Contains(allRoles, r) })
	switch {
	case t.Secret == "":
		return errors.New("the token is empty")
	case !tokenName.MatchString(t.Name):
		return errors.New("a name has at most 64 letters, digits and characters of _.@/-")
	case strings.Contains(t.Name, t.Secret):
		return errors.New("the name contains the token, and names are not kept secret")
	case len(t.Roles) == 0:
		return errors.New("roles are missing: name one or more of " + joinRoles(allRoles, ", "))
	case unknown >= 0:
		return fmt.Errorf("role %d in the list is none of %s", unknown+1, joinRoles(allRoles, ", "))
	case t.Locations != nil && (len(t.Locations) == 0 || slices.Contains(t.Locations, "")):
		return errors.New("a location is empty: name one or more, or leave locations out to allow all")
	}
	return nil
}

// checkTokens reports the faults of NamedTokens.
func (c *Config) checkTokens() (faults []error) {
	for i, t := range c.NamedTokens {
		err := t.Validate()
		if slices.Contains(c.Tokens, t.Secret) || slices.ContainsFunc(c.NamedTokens[:i], func(u Token) bool { return u.Secret == t.Secret }) {
			err = errors.New("the token is listed twice, so its rights are unclear")
		}
		if err != nil {
			faults = append(faults, fmt.Errorf("httpapi: NamedTokens[%d]: %w", i, err))
		}
	}
	return faults
}

// tokenSet holds callers by the hash of their token, so the time of a search says nothing about a token.
type tokenSet map[[sha256.Size]byte]*caller

func newTokenSet(withAllRights []string, named []Token) tokenSet {
	tokens, set := slices.Clone(named), tokenSet{}
	for _, secret := range withAllRights {
		tokens = append(tokens, Token{Secret: secret, Roles: allRoles})
	}
	for _, t := range tokens {
		sum := sha256.Sum256([]byte(t.Secret))
		set[sum] = &caller{name: cmp.Or(t.Name, fmt.Sprintf("sha256:%x", sum[:6])), locations: slices.Clone(t.Locations),
			roles: slices.DeleteFunc(ListRoles(), func(r Role) bool { return !slices.Contains(t.Roles, r) })}
	}
	return set
}

// findCaller returns nil if a request lacks one of the tokens. An empty set admits everybody.
func (s tokenSet) findCaller(r *http.Request) *caller {
	if len(s) == 0 {
		return anonymous
	}
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if !strings.EqualFold(scheme, "Bearer") {
		return nil
	}
	return s[sha256.Sum256([]byte(strings.TrimSpace(token)))]
}

func problemOfMissingToken() *Problem {
	return newProblem(http.StatusUnauthorized, codeTokenMissing, "this node wants the header Authorization: Bearer with one of its tokens")
}

// TokenBody tells a caller its rights.
type TokenBody struct {
	Name      string   `json:"name" doc:"anonymous on a node without tokens"`
	Roles     []Role   `json:"roles" doc:"as in the x-access of each operation"`
	Locations []string `json:"locations,omitempty" doc:"to which the token is limited; absent: all"`
	Audited   bool     `json:"audited" doc:"whether this node records who reads about a person"`
}

// registerToken adds the route by which a client learns what it may offer to its user.
func (a *api) registerToken() {
	addTypedRoute(a, http.MethodGet, "/v1/token", "describe-token", "The name, roles and locations of the caller's token",
		func(ctx context.Context, _ *struct{}) (*response[TokenBody], error) {
			c := callerOf(ctx)
			return respondWithIndex(ctx, a, "status", TokenBody{c.name, c.roles, c.locations, a.cfg.Audit != nil})
		})
}
