package access

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"anabranch.dev/connectors/httpapi/problem"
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

// TokenSet holds callers by the hash of their token, so the time of a search says nothing about a token.
type TokenSet map[[sha256.Size]byte]*Caller

// NewTokenSet returns the callers of plain secrets, which have all rights, and of named tokens.
func NewTokenSet(withAllRights []string, named []Token) TokenSet {
	tokens, set := slices.Clone(named), TokenSet{}
	for _, secret := range withAllRights {
		tokens = append(tokens, Token{Secret: secret, Roles: allRoles})
	}
	for _, t := range tokens {
		sum := sha256.Sum256([]byte(t.Secret))
		set[sum] = &Caller{Name: cmp.Or(t.Name, fmt.Sprintf("sha256:%x", sum[:6])), Locations: slices.Clone(t.Locations),
			Roles: slices.DeleteFunc(ListRoles(), func(r Role) bool { return !slices.Contains(t.Roles, r) })}
	}
	return set
}

// FindCaller returns nil if a request lacks one of the tokens. An empty set admits everybody.
func (s TokenSet) FindCaller(r *http.Request) *Caller {
	if len(s) == 0 {
		return Anonymous
	}
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if !strings.EqualFold(scheme, "Bearer") {
		return nil
	}
	return s[sha256.Sum256([]byte(strings.TrimSpace(token)))]
}

// RefuseMissingToken returns the refusal of a request for which [TokenSet.FindCaller] finds nobody.
func RefuseMissingToken() *problem.Problem {
	return problem.New(http.StatusUnauthorized, problem.CodeTokenMissing, "this node wants the header Authorization: Bearer with one of its tokens")
}
