package retailapi_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/internal/app/assembly"
)

// namingProvider takes a token's first part for its holder's name.
type namingProvider struct{ access.Provider }

func (namingProvider) VerifyToken(_ context.Context, token string) (*access.Caller, error) {
	name, _, _ := strings.Cut(token, ".")
	return &access.Caller{Name: name, Subject: token, Roles: access.ListRoles()}, nil
}

func TestAuthorIsWhoHasSignedIn(t *testing.T) {
	s := twoStores{openShop(t, 1, func(*assembly.Config) {})}
	n := s.Cluster.Nodes[0]
	api, err := httpapi.New(httpapi.Config{Cluster: n, Plan: n.Plan, Decoder: n.Decoder, Encoder: n.Encoder, Features: retailapi.Features(),
		Tokens: []string{"all"}, Credentials: httpapi.Credentials{Provider: namingProvider{}}})
	s.Check(err)
	s.APIs[0] = api
	s.SendEvent("location", "'location':'A','kind':'store'")
	s.SendEvent("stock.counted", "'sku':'lamp','location':'A','quantity':1")
	s.placeAt("A", "1", oneLamp)

	const ann, bob, interventions = "ann.b.c", "bob.b.c", "orders/1/interventions"
	const hold, scores = "'id':'h','action':'hold','reason':'unpaid'", "'name':'scores','scores':{'enabled':true}"
	for _, step := range []struct{ token, path, fields, want, unwanted string }{
		{"all", interventions, hold, "'status':4.*author|author.*'status':4", "unpaid"},
		{ann, interventions, hold, "'author':'ann'", "bob"},
		{bob, interventions, hold, "'author':'ann'", "bob"}, // a repeat
		{bob, interventions, "'action':'release','reason':'paid','author':'eve'", "'author':'eve'", "'author':'bob'"},
		{"all", "policies", scores, "'version':1", "'author':'[^']"},
		{ann, "policies", scores + ",'id':'p','author':''", "'author':'ann'", "bob"},
		{bob, "policies", scores + ",'id':'p'", "'author':'ann'", "bob"}, // a repeat
		{bob, "policies", scores + ",'author':'eve'", "'author':'eve'", "'author':'bob'"},
	} {
		s.Token = step.token
		got := s.Call(http.MethodPost, step.path, strings.ReplaceAll("{"+step.fields+"}", "'", `"`))
		wantPatterns(t, step.token+" "+step.fields, got.Body.String(), step.want, "!"+step.unwanted)
	}
}
