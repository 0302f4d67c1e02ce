package httpapi_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
)

func addTenants(c *httpapi.Config) {
	c.Tokens = []string{"retailer"}
	for secret, brand := range map[string]string{"north": "north", "north-again": "north", "south": "south"} {
		c.NamedTokens = append(c.NamedTokens, access.Token{Secret: secret, Roles: access.ListRoles(), Brands: []string{brand}})
	}
}

// openRequest returns the status of a request, and leaves it open until the test ends.
func openRequest(t *testing.T, server *httptest.Server, token, path string) int {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+token)
	response, err := server.Client().Do(request)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { response.Body.Close() })
	return response.StatusCode
}

func TestTenantUsesUpOnlyItsOwnLimits(t *testing.T) {
	for path, configure := range map[string]func(*httpapi.Config){
		"/v1/token": func(c *httpapi.Config) { c.RequestRate = 1 },
		"/v1/live":  func(*httpapi.Config) {},
	} {
		server := httptest.NewServer(newHandler(t, running(), func(c *httpapi.Config) { addTenants(c); configure(c) }))
		t.Cleanup(server.Close)
		admitted := 0
		for openRequest(t, server, []string{"north", "north-again"}[admitted%2], path) == http.StatusOK {
			if admitted++; admitted > 8 {
				t.Fatalf("GET %s: two tokens of one brand were admitted %d times", path, admitted)
			}
		}
		for _, token := range []string{"south", "retailer"} {
			if status := openRequest(t, server, token, path); status != http.StatusOK || admitted == 0 {
				t.Errorf("GET %s as %s, after %d of another brand = %d; want 200", path, token, admitted, status)
			}
		}
	}
}
