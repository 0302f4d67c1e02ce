package signin

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/problem"
)

// mapping turns claims into a caller. Conditions only ever add rights, so a missing claim can't widen them.
type mapping struct {
	nameClaims        []string
	staffClaim        string
	roles             map[access.Role][]condition
	locations, brands scope
}

// scope says which locations, or which brands, an account gets.
type scope struct {
	some []condition // each gives a name
	all  []condition
}

// listNames returns nil and true for an account that gets all, and false for one that gets none.
func (s scope) listNames(all claims) (names []string, hasAny bool) {
	if len(s.some)+len(s.all) == 0 || slices.ContainsFunc(s.all, all.satisfies) {
		return nil, true
	}
	for _, c := range s.some {
		for _, match := range c.listMatches(all) {
			names = append(names, cmp.Or(c.name, match))
		}
	}
	slices.Sort(names)
	return slices.Compact(names), len(names) > 0
}

func parseMapping(cfg Config) (*mapping, error) {
	var faults []error
	parseList := func(key string, texts []string) (conditions []condition) {
		for _, text := range texts {
			c, err := parseCondition(text)
			if err := cmp.Or(err, checkName(c, key)); err != nil {
				faults = append(faults, fmt.Errorf("http.oidc.%s: %q: %w", key, text, err))
			}
			conditions = append(conditions, c)
		}
		return conditions
	}
	m := &mapping{
		nameClaims: []string{cfg.NameClaim, "preferred_username", "upn", "email", "name", "sub"},
		staffClaim: cfg.StaffClaim,
		roles:      map[access.Role][]condition{},
		locations:  scope{parseList("locations", cfg.Locations), parseList("all_locations", cfg.AllLocations)},
		brands:     scope{parseList("brands", cfg.Brands), parseList("all_brands", cfg.AllBrands)},
	}
	for _, role := range access.ListKnownRoles() {
		if texts := cfg.Roles[role]; len(texts) > 0 {
			m.roles[role] = parseList("roles."+string(role), texts)
		}
	}
	if len(m.roles) == 0 {
		faults = append(faults, errors.New("http.oidc.roles is missing, so nobody could sign in"))
	}
	if len(cfg.Locations)+len(cfg.AllLocations) == 0 {
		faults = append(faults, errors.New("http.oidc needs locations or all_locations; "+
			"'all_locations: [sub=*]' gives every account all locations"))
	}
	return m, errors.Join(faults...)
}

// checkName checks that a condition gives a location or a brand exactly if its key needs one.
func checkName(c condition, key string) error {
	what, givesName := map[string]string{"locations": "location", "brands": "brand"}[key]
	switch {
	case givesName && c.name == "" && !c.hasWildcard:
		return fmt.Errorf("the rule does not specify what it grants: want a * that matches the %s, "+
			"as in CLAIM=PREFIX*, or CLAIM=VALUE -> %s", what, strings.ToUpper(what))
	case !givesName && c.name != "":
		return errors.New("the form CLAIM=VALUE -> NAME is allowed only in http.oidc.locations and http.oidc.brands")
	}
	return nil
}

// mapClaims refuses an account that gets no role, no location or no brand.
func (m *mapping) mapClaims(all claims) (*access.Caller, error) {
	caller := &access.Caller{Name: m.chooseName(all)}
	hasOneID := m.staffClaim != "" && len(all.listValues(m.staffClaim)) == 1
	if ids := all.listTrustedValues(m.staffClaim); hasOneID && len(ids) == 1 {
		caller.Staff = ids[0]
	}
	for _, role := range access.ListKnownRoles() {
		if slices.ContainsFunc(m.roles[role], all.satisfies) {
			caller.Roles = append(caller.Roles, role)
		}
	}
	if len(caller.Roles) == 0 {
		return nil, refuseAccount(problem.CodeRoleMissing,
			caller.Name+" has no role here: nothing in http.oidc.roles matches", all)
	}
	var hasAny bool
	caller.Locations, hasAny = m.locations.listNames(all)
	if !hasAny {
		return nil, refuseAccount(problem.CodeLocationForbidden,
			caller.Name+" has no location here: nothing in http.oidc.locations or all_locations matches", all)
	}
	caller.Brands, hasAny = m.brands.listNames(all)
	if !hasAny {
		return nil, refuseAccount(problem.CodeBrandForbidden,
			caller.Name+" has no brand here: nothing in http.oidc.brands or all_brands matches", all)
	}
	if slices.ContainsFunc(caller.Brands, func(brand string) bool { return !access.IsTenantName(brand) }) {
		return nil, refuseAccount(problem.CodeBrandForbidden,
			caller.Name+" gets an invalid brand (too long, with a colon, or a wildcard) from", all)
	}
	return caller, nil
}

func (m *mapping) chooseName(all claims) string {
	for _, claim := range m.nameClaims {
		if names := all.listTrustedValues(claim); len(names) > 0 {
			return problem.Truncate(names[0], problem.MaxQuotedBytes) // every audit record repeats it
		}
	}
	return ""
}

// refuseAccount names the claims that have arrived, because the usual cause is one that the provider does not send.
func refuseAccount(code, why string, all claims) error {
	detail := "the account " + why + " its claims (" + strings.Join(slices.Sorted(maps.Keys(all)), ", ") + ")"
	if all.find("_claim_names.groups") != nil || all.find("hasgroups") != nil { // Entra's signs of an overage
		detail += "; it has too many groups for a token, so use app roles, or send only the application's groups"
	}
	if len(all.listUnverifiedEmails()) > 0 {
		detail += "; its email address is ignored, because email_verified is false"
	}
	return problem.New(http.StatusForbidden, code, detail)
}
