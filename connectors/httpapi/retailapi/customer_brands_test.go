package retailapi_test

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/engine/index/indextest"
	"anabranch.dev/internal/app/assembly"
)

// openShopOfBrands has a token for Alder, one for Birch, and one for both. Loyalty number 1 has bought from
// the two brands, 2 only from Birch, and 3 only from Alder.
func openShopOfBrands(t *testing.T) *indextest.Shop {
	s := openShop(t, 1, func(*assembly.Config) {})
	var tokens []access.Token
	for _, name := range []string{"Alder", "Birch", "Birch,Alder"} {
		tokens = append(tokens, access.Token{Secret: name, Roles: []access.Role{access.RoleCustomers}, Brands: strings.Split(name, ",")})
	}
	n := s.Cluster.Nodes[0]
	var err error
	s.APIs[0], err = httpapi.New(httpapi.Config{Cluster: n, Plan: n.Plan, Decoder: n.Decoder, Encoder: n.Encoder,
		Features: retailapi.Features(), Tokens: []string{"all"}, NamedTokens: tokens,
		Audit: func(_ context.Context, _, _ string, customers []string) error {
			s.Audited = append(s.Audited, customers...)
			return nil
		}})
	s.Check(err)
	s.Token = "Alder"
	s.WantProblem("customers/loyalty/1", http.StatusNotFound, "policy enable brand-customers")
	s.Token = "all"
	s.SendEvent("policy.published", "'name':'reports','reports':{'count_sales':true,'brand_customers':true}")
	s.SendEvent("product", "'sku':'mug','brand':'Alder'")
	s.SendEvent("product", "'sku':'lamp','brand':'Birch'")
	const mug, lamp = "{'line':1,'sku':'mug','quantity':2,'unit_price':'3'}", "{'line':2,'sku':'lamp','quantity':1,'unit_price':'900'}"
	for i, lines := range []string{mug + "," + lamp, lamp, mug} {
		s.SendEvent("sale.completed", "'receipt':'%d','location':'A','channel':'own_store','currency':'EUR','customer':[{'type':'loyalty','value':'%[1]d'}],'lines':[%s]", i+1, lines)
	}
	return s
}

func readCustomerID(s *indextest.Shop, token, path string) string {
	s.Helper()
	s.Token = token
	var who struct{ Customer string }
	w := s.Call(http.MethodGet, "customers/"+path, "")
	if err := json.Unmarshal(w.Body.Bytes(), &who); err != nil || w.Code != http.StatusOK {
		s.Fatalf("%s for %s = %d %s", path, token, w.Code, w.Body)
	}
	return who.Customer
}

func TestBrandSeesOnlyItsOwnOfACustomer(t *testing.T) {
	s := openShopOfBrands(t)
	const card = "{'type':'loyalty','value':'1'}"
	s.SendEvent("product.viewed", "'customer':[{'type':'cookie','value':'k'}],'sku':'mug','channel':'own_online','campaign':'Birch:spring'")
	alias := readCustomerID(s, "Alder", "cookie/k")
	s.Token = "all"
	s.SendEvent("identity.linked", "'identifiers':[%s,{'type':'cookie','value':'k'}],'authenticated':true", card)
	s.SendEvent("consent.changed", "'identifiers':[%s],'purpose':'marketing','brand':'Birch','granted':true", card)
	s.SendEvent("consent.changed", "'identifiers':[%s],'purpose':'profiling','granted':true", card)
	s.SendEvent("subject.erased", "'identifiers':[{'type':'loyalty','value':'3'}]")
	whole, ofAlder, ofBirch := readCustomerID(s, "all", "loyalty/1"), readCustomerID(s, "Alder", "loyalty/1"), readCustomerID(s, "Birch", "loyalty/1")
	if ofAlder == ofBirch || ofAlder == alias || !strings.HasPrefix(ofAlder, "b-") {
		t.Errorf("ids = %s, %s and the alias %s; want three", ofAlder, ofBirch, alias)
	}
	for _, c := range []struct{ token, path, want string }{
		{"Alder", "cookie/k", ofAlder}, {"Alder", "customer/" + ofAlder, ofAlder}, {"Alder", "customer/" + alias, ofAlder},
		{"Birch", "cookie/k", ofBirch}, {"Birch,Alder", "loyalty/1", ofBirch}, {"Birch,Alder", "loyalty/1?brand=Alder", ofAlder},
		{"Birch,Alder", "customer/" + ofAlder, ofAlder}, {"all", "customer/" + whole + "?brand=Alder", ofAlder}, {"all", "customer/" + alias, whole},
	} {
		s.Audited = nil
		if got := readCustomerID(s, c.token, c.path); got != c.want || !slices.Equal(s.Audited, []string{whole}) {
			t.Errorf("%s for %s = %s, audited as %v; want %s, audited as %s", c.path, c.token, got, s.Audited, c.want, whole)
		}
	}

	s.Token = "Alder"
	body := s.Call(http.MethodGet, "customers/loyalty/1", "").Body.String()
	for part, want := range map[string]bool{
		`"sku":"mug"`: true, `"stage":"purchased"`: true, `"amount":"6.00"`: true, "product.viewed": true, "profiling": true, `"tier":"basic"`: true,
		"lamp": false, "Birch": false, "marketing": false, whole: false, "cookie": false, "loyalty": false, "906.00": false,
	} {
		if strings.Contains(body, part) != want {
			t.Errorf("the answer has %s: %t; want %t\n%s", part, !want, want, body)
		}
	}
	stranger := s.Call(http.MethodGet, "customers/loyalty/404", "")
	for _, path := range []string{"loyalty/2", "loyalty/3", "customer/" + whole, "customer/" + ofBirch, "customer/b-0"} {
		if w := s.Call(http.MethodGet, "customers/"+path, ""); w.Code != http.StatusNotFound || w.Body.String() != stranger.Body.String() {
			t.Errorf("%s = %d %s; want what a stranger gives, %s", path, w.Code, w.Body, stranger.Body)
		}
	}
	s.WantProblem("customers/loyalty/1?brand=Birch", http.StatusForbidden, "brand_forbidden")
}

func TestBrandListsItsCustomers(t *testing.T) {
	s := openShopOfBrands(t)
	var whole, own []string
	for _, path := range []string{"loyalty/3", "loyalty/1"} {
		whole, own = append(whole, readCustomerID(s, "all", path)), append(own, readCustomerID(s, "Alder", path))
	}
	s.Token = "all"
	s.WantList("customers?limit=1", "brand", "<nil>", "<nil>", "<nil>")
	s.WantList("customers?brand=Alder&limit=1", "customer brand_customer tier", whole[0]+" "+own[0]+" basic", whole[1]+" "+own[1]+" basic")

	s.Token, s.Audited = "Alder", nil
	s.WantList("customers?brand=Alder&limit=1&prefix="+own[1], "brand_customer", own[1])
	if !slices.Equal(s.Audited, whole[1:]) {
		t.Errorf("audited %v; want %v", s.Audited, whole[1:])
	}
	s.WantList("customers?limit=1", "customer", own...)

	s.Token = "all"
	s.SendEvent("subject.erased", "'identifiers':[{'type':'loyalty','value':'3'}]")
	s.WantList("customers?brand=Alder", "brand_customer", own[1])
}
