package signin

import (
	"errors"
	"net"
	"net/url"
	"slices"

	"anabranch.dev/connectors/httpapi/access"
)

// Config names a provider and what its claims are worth. It needs Issuer, ClientID, a role and a location.
type Config struct {
	Issuer           string
	CAFile           string // default: the system's authorities
	ClientID         string
	ClientSecretFile string   // default: a public client
	Audiences        []string // accepted besides ClientID
	Scopes           []string // asked for besides openid; default: profile and email
	NameClaim        string   // tried before the usual claims
	StaffClaim       string   // has the id of the employee; default: none

	// Roles and AllLocations list conditions of the form CLAIM=VALUE, of which one must hold. A * in VALUE stands for any text.
	Roles        map[access.Role][]string
	AllLocations []string
	// Locations lists conditions that each give the location that their * stands for, or the one that follows " -> ".
	Locations []string
	// Brands and AllBrands are to brands what those two are to locations. Without either, everybody has all brands.
	Brands, AllBrands []string
}

// Validate reports every fault, without reading a file or asking the provider.
func (c Config) Validate() error {
	var faults []error
	if !isProtectedURL(c.Issuer) {
		faults = append(faults, errors.New("http.oidc.issuer: want https://HOST/PATH; only a loopback address may use http"))
	}
	if c.ClientID == "" {
		faults = append(faults, errors.New("http.oidc.client_id is missing"))
	}
	if slices.Contains(c.Audiences, "") {
		faults = append(faults, errors.New("http.oidc.audiences: an audience is empty"))
	}
	_, err := parseMapping(c)
	return errors.Join(append(faults, err)...)
}

// isProtectedURL reports whether nobody on the network can read a secret or swap a key on the way.
func isProtectedURL(address string) bool {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" {
		return false
	}
	isLocal := u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback()
	return u.Scheme == "https" || u.Scheme == "http" && isLocal
}
