package config

// OIDC says at which provider people sign in, and which claims give them which rights.
type OIDC struct {
	Issuer, CAFile             string
	ClientID, ClientSecretFile string
	Audiences, Scopes          []string
	NameClaim, StaffClaim      string
	Roles                      struct{ Stock, Orders, Customers, Act, Operate, Guide, Marketer, Agent, Supervisor []string }
	Locations, AllLocations    []string
	Brands, AllBrands          []string
}

// leaveUnchecked is the check of values that the node checks itself.
func leaveUnchecked(string) error { return nil }
