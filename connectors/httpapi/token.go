package httpapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/route"
)

// Credentials are kept current by whoever runs the server. Each is optional.
type Credentials struct {
	// Tokens and MetricsTokens stand instead of the lists of [Config]. An empty set admits nobody.
	Tokens, MetricsTokens *access.TokenSet
	// Provider vouches for further tokens, and lets people sign in to the console.
	Provider access.Provider
	// ListCertifiedHosts returns the names in the server's certificate, which count as [Config.Hosts].
	ListCertifiedHosts func() []string
}

func (c *Config) newAuthenticator() access.Authenticator {
	tokens := cmp.Or(c.Credentials.Tokens, access.NewTokenSet(c.Tokens, c.NamedTokens))
	return access.Authenticator{Tokens: tokens, Provider: c.Credentials.Provider}
}

// checkTokens reports the faults of NamedTokens.
func (c *Config) checkTokens() (faults []error) {
	for i, t := range c.NamedTokens {
		err := t.Validate()
		if slices.Contains(c.Tokens, t.Secret) || slices.ContainsFunc(c.NamedTokens[:i], func(u access.Token) bool { return u.Secret == t.Secret }) {
			err = errors.New("the token is listed twice, so its permissions are ambiguous; remove one entry")
		}
		if err != nil {
			faults = append(faults, fmt.Errorf("httpapi: NamedTokens[%d]: %w", i, err))
		}
	}
	return faults
}

// TokenBody tells a caller its rights.
type TokenBody struct {
	Name         string        `json:"name" doc:"the token's name; anonymous on a node without tokens"`
	Roles        []access.Role `json:"roles" doc:"the token's roles, as used in each operation's x-access"`
	ImpliedRoles []access.Role `json:"implied_roles,omitempty" doc:"the job roles that the token's roles imply"`
	Staff        string        `json:"staff,omitempty" doc:"the id of the employee who holds the token"`
	Locations    []string      `json:"locations,omitempty" doc:"the locations to which the token is limited; absent if unlimited"`
	Brands       []string      `json:"brands,omitempty" doc:"the brands to which the token is limited; absent if unlimited"`
	Audited      bool          `json:"audited" doc:"whether this node audits reads of personal data"`
}

// addTokenRoute adds the route by which a client learns what it may offer to its user.
func addTokenRoute(r *route.Router, cluster connectors.Cluster, audited bool) {
	route.Add(r, route.Route{Pattern: "GET /v1/token", Rule: access.AnyToken.ForBrands(access.ScopeAny),
		ID: "describe-token", Summary: "The name, roles, locations and brands of the caller's token"},
		func(ctx context.Context, _ *struct{}) (*route.Response[TokenBody], error) {
			c := access.CallerOf(ctx)
			return backend.RespondWithIndex(ctx, cluster, "status", TokenBody{
				Name: c.Name, Roles: c.Roles, ImpliedRoles: c.ListImpliedRoles(), Staff: c.Staff,
				Locations: c.Locations, Brands: c.Brands, Audited: audited,
			})
		})
}
