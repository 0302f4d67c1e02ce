package signin

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi/access"
)

func newConfig() Config {
	return Config{Issuer: "https://login.invalid", ClientID: "console", Audiences: []string{"api://shop"},
		Roles: map[access.Role][]string{
			"stock":  {"groups=Store Staff", "realm_access.roles=staff", "roles=Stock.Read"},
			"orders": {"resource_access.shop.console.roles=orders", "scp=orders", "https://shop.example/till=true"},
		},
		Locations:    []string{"groups=/stores/*", "store=*", "groups=7c1e-42d0 -> Old Town"},
		AllLocations: []string{"roles=HeadOffice"},
	}
}

func TestMapClaims(t *testing.T) {
	m, err := parseMapping(newConfig())
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ name, claims, want string }{
		{"Keycloak", `"preferred_username":"mei","realm_access":{"roles":["offline_access","staff"]},
			"resource_access":{"shop.console":{"roles":["orders"]}},"groups":["/stores/hill","/stores/harbour"]`, "mei [stock orders] [harbour hill]"},
		{"Keycloak, another client's role", `"resource_access":{"shop":{"roles":["orders"]}},"store":"a"`, "role_missing"},
		{"Entra", `"name":"Mei","upn":"mei@shop","roles":["Stock.Read"],"scp":"read orders","groups":["7c1e-42d0"]`, "mei@shop [stock orders] [Old Town]"},
		{"Entra, a program", `"sub":"9f","roles":["Stock.Read","HeadOffice"],"store":"a"`, "9f [stock] []"},
		{"Entra, overage", `"roles":["Stock.Read"],"_claim_names":{"groups":"src1"}`, "too many groups"},
		{"Okta", `"sub":"mei@shop","scp":["orders"],"groups":["Everyone","Store Staff"],"store":12000001`, "mei@shop [stock orders] [12000001]"},
		{"no lists", `"groups":"Store Staff","https://shop.example/till":true,"store":"Old Town"`, "[stock orders] [Old Town]"},
		{"similar names", `"groups":["Store Staff 2","store staff","Ex Store Staff","*"],"roles":["operate"],"store":"a"`, "role_missing"},
		{"no location", `"groups":"Store Staff"`, "location_forbidden"},
		{"empty locations", `"groups":["Store Staff","/stores/"],"store":["", null, {"a":1}, ["a"]]`, "location_forbidden"},
		{"null", `"groups":"Store Staff","store":null,"realm_access":7`, "location_forbidden"},
		{"a star is only a name", `"groups":"Store Staff","store":"*"`, "[stock] [*]"},
	} {
		all, ok := decodeAs[claims]([]byte("{" + tt.claims + "}"))
		caller, err := m.mapClaims(all)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprintf("%s %v %v", caller.Name, caller.Roles, caller.Locations)
		}
		if !ok || !strings.Contains(got, tt.want) {
			t.Errorf("mapClaims(%s) = %s; want %s", tt.name, got, tt.want)
		}
	}
}

func TestMapClaimsToBrands(t *testing.T) {
	cfg := newConfig()
	cfg.Brands, cfg.AllBrands = []string{"groups=/brands/*"}, []string{"groups=Mall"}
	m, err := parseMapping(cfg)
	if err != nil {
		t.Fatal(err)
	}
	for groups, want := range map[string]string{
		`"/brands/north","/brands/east"`: "[east north]",
		`"/brands/north","Mall"`:         "[]",
		`"/brands/"`:                     "has no brand here",
		`"/brands/north:east"`:           "with a colon",
	} {
		all, _ := decodeAs[claims]([]byte(`{"roles":["Stock.Read","HeadOffice"],"groups":[` + groups + `]}`))
		caller, err := m.mapClaims(all)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(caller.Brands)
		}
		if !strings.Contains(got, want) {
			t.Errorf("brands of the groups %s = %s; want %s", groups, got, want)
		}
	}
}

func TestFaultyConfig(t *testing.T) {
	for want, spoil := range map[string]func(*Config){
		"want https":       func(c *Config) { c.Issuer = "http://login.invalid" },
		"roles is missing": func(c *Config) { c.Roles = nil },
		"needs locations":  func(c *Config) { c.Locations, c.AllLocations = nil, nil },
		"want CLAIM=VALUE": func(c *Config) { c.Roles["act"] = []string{"staff"} },
		"at most one *":    func(c *Config) { c.Locations = []string{"groups=*/*"} },
		"want a *":         func(c *Config) { c.Locations = []string{"groups=harbour"} },
		"is allowed only":  func(c *Config) { c.AllLocations = []string{"groups=a -> harbour"} },
	} {
		cfg := newConfig()
		spoil(&cfg)
		if err := cfg.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Validate() = %v; want %q", err, want)
		}
	}
}

func TestMapClaimsToStaff(t *testing.T) {
	for _, tt := range []struct{ claim, value, want string }{
		{"employee", `"g-1"`, "g-1"},
		{"employee", `20417`, "20417"},
		{"employee", `["g-1","g-2"]`, ""},
		{"employee", `null`, ""},
		{"", `"g-1"`, ""},
	} {
		cfg := newConfig()
		cfg.StaffClaim, cfg.Roles[access.RoleGuide] = tt.claim, []string{"groups=Guides"}
		m, err := parseMapping(cfg)
		if err != nil {
			t.Fatal(err)
		}
		all, _ := decodeAs[claims]([]byte(`{"groups":"Guides","store":"a","employee":` + tt.value + `}`))
		caller, err := m.mapClaims(all)
		if err != nil || caller.Staff != tt.want || !caller.HasRole(access.RoleGuide) {
			t.Errorf("mapClaims(%s) by the claim %q = %+v, %v; want the guide %q", tt.value, tt.claim, caller, err, tt.want)
		}
	}
}

func TestUnverifiedEmailGrantsNothing(t *testing.T) {
	for _, claim := range []string{"email", "preferred_username", "profile.emails"} {
		byEmail := []string{claim + "=*@shop.example"}
		cfg := Config{StaffClaim: claim, Roles: map[access.Role][]string{"stock": {"sub=*"}, "operate": byEmail},
			Locations: []string{"sub=* -> hill"}, AllLocations: byEmail, Brands: append(byEmail, "sub=* -> north")}
		m, err := parseMapping(cfg)
		if err != nil {
			t.Fatal(err)
		}
		const granted = `mei@shop.example "mei@shop.example" [stock operate] [] [mei north]`
		const denied = `u1 "" [stock] [hill] [north]`
		for verified, want := range map[string]string{
			`true`: granted, `"true"`: granted, `null`: granted, `false`: denied, `"false"`: denied, `"False"`: denied,
		} {
			all, _ := decodeAs[claims]([]byte(`{"sub":"u1","email":"mei@shop.example","email_verified":` + verified +
				`,"preferred_username":"mei@shop.example","profile":{"emails":["mei@shop.example"]}}`))
			c, err := m.mapClaims(all)
			if err != nil {
				t.Fatal(err)
			}
			if got := fmt.Sprintf("%s %q %v %v %v", c.Name, c.Staff, c.Roles, c.Locations, c.Brands); got != want {
				t.Errorf("mapClaims(by %s, email_verified: %s) = %s; want %s", claim, verified, got, want)
			}
		}
	}
}
