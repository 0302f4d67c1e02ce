package main

import (
	"context"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/testing/process"
)

// The node has no static tokens, and trusts the provider by an authority of its own.
func TestServeAuditsAPersonByName(t *testing.T) {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	encode := base64.RawURLEncoding.EncodeToString
	provider := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// One document serves for discovery and as the set of keys.
		fmt.Fprintf(w, `{"issuer":%q,"jwks_uri":%[1]q,"keys":[{"kty":"OKP","crv":"Ed25519","x":%q}]}`, "https://"+r.Host, encode(public))
	}))
	defer provider.Close()
	claims := fmt.Appendf(nil, `{"iss":%q,"aud":"shop","exp":%d,"sub":"u-7","email":"m@shop.example","name":"Mei Lin","groups":["crm"]}`,
		provider.URL, time.Now().Add(time.Hour).Unix())
	token := encode([]byte(`{"alg":"EdDSA"}`)) + "." + encode(claims)
	token += "." + encode(ed25519.Sign(private, []byte(token)))

	dir, broker := t.TempDir(), startKafka(t)
	caFile := clitest.WriteFile(t, dir, "ca.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: provider.Certificate().Raw})))
	n := process.StartServe(t, serveConfig(t, dir, "n1", broker, fmt.Sprintf(`http:
  audit: {topic: shop.audit}
  oidc: {issuer: %q, ca_file: %q, client_id: shop, name_claim: name,
    roles: {customers: [groups=crm], act: [groups=crm]}, all_locations: [sub=*]}`, provider.URL, caFile)))
	n.AwaitOutput(`"msg":"output topics made","topics":\["shop.audit"\]`)
	n.AwaitOutput(`"msg":"ready"`)
	const visit = `{"id":"e-1","type":"staff.assisted","staff":"ann","location":"north","customer":[{"type":"email","value":"bo@example.org"}]}`
	for _, step := range []struct{ token, route, body, want string }{
		{"", "GET /v1/token", "", "token_missing"},
		{"an-opaque-access-token", "GET /v1/token", "", "a JWT from its identity provider"},
		{token, "GET /v1/cluster", "", "role_missing"},
		{token, "POST /v1/events", visit, `"outcome":"applied"`},
		{token, "GET /v1/customers/email/bo@example.org", "", `"customer":"c-`},
	} {
		if got := requestWithToken(t, n, step.token, step.route, step.body); !strings.Contains(got, step.want) {
			t.Fatalf("%s = %s; want %s", step.route, got, step.want)
		}
	}

	consumer, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.ConsumeTopics("shop.audit"))
	if err != nil {
		t.Fatal(err)
	}
	defer consumer.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	fetched := consumer.PollRecords(ctx, 1)
	if err := fetched.Err(); err != nil {
		t.Fatal(err)
	}
	if got := string(fetched.Records()[0].Value); !strings.Contains(got, `"token":"Mei Lin","subject":"u-7"`) {
		t.Errorf("the audit has %s; want the person's name and subject", got)
	}
}
