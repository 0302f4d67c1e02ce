package config_test

import (
	"slices"
	"testing"
)

func TestSignInOfGuides(t *testing.T) {
	c, err := parse(`
node: {id: n1, data: /data}
cluster: {name: retail}
kafka: {brokers: [kafka:9092]}
privacy: {pseudonym_key_file: /key}
http:
  oidc: {issuer: "https://login.invalid", client_id: shop, staff_claim: employee, roles: {guide: [groups=guides]}, locations: [store=*]}
`, nil)
	if err != nil {
		t.Fatal(err)
	}
	if o := c.HTTP.OIDC; o.StaffClaim != "employee" || !slices.Equal(o.Roles.Guide, []string{"groups=guides"}) {
		t.Errorf("http.oidc = %+v; want the claim employee, and the role guide for groups=guides", o)
	}
}
