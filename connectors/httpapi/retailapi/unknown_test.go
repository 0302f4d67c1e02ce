package retailapi_test

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/engine/core"
)

const countBody = `{"id":"1","type":"stock.counted","sku":"shirt","location":"dc1","quantity":3}`

func withMembers(members, object string) string { return "{" + members + "," + object[1:] }

type namedAnswer struct {
	Fields     []string `json:"unknown_fields"`
	Parameters []string `json:"unknown_parameters"`
}

func TestAnswersNameWhatIsIgnored(t *testing.T) {
	for _, c := range []struct {
		method, path, body string
		status             int
		fields, parameters string
	}{
		{"POST", "/v1/events?reader=r&zone=z", countBody, 200, "", ""},
		{"POST", "/v1/events?a=1&b%5B%5D&a=2&dry_run=false", withMembers(`"uom":"kg"`, countBody), 200, "uom", "a b[] dry_run"},
		{"POST", "/v1/orders?reader=r", strings.Replace(orderBody, `"sku"`, `"gift":true,"sku"`, 1), 200, "lines[].gift", "reader"},
		{"POST", "/v1/dead-letters/d/redrive", `{"force":true}`, 200, "force", ""},
		{"GET", "/v1/dead-letters?limit=5&cod=late&dry_run=true", "", 200, "", "cod dry_run"},
		{"GET", "/v1/dead-letters/-?key=d&someone@example.org", "", 404, "", "(hidden)"},
	} {
		var counted []string
		h := newHandler(t, shop(connectors.Reply{Outcome: core.OutcomeAnswer, Decision: "d-1"}), func(c *httpapi.Config) {
			c.CountUnknownParameter = func(_, name string) { counted = append(counted, name) }
		})
		w := call(t, h, c.method, c.path, c.body, "Idempotency-Key", "k-1")
		var got namedAnswer
		if err := json.Unmarshal(w.Body.Bytes(), &got); err != nil || w.Code != c.status || !slices.Equal(counted, got.Parameters) ||
			strings.Join(got.Fields, " ") != c.fields || strings.Join(got.Parameters, " ") != c.parameters {
			t.Errorf("%s = %d: %s, counted %q; want %d, fields %q and parameters %q", c.path, w.Code, w.Body, counted, c.status, c.fields, c.parameters)
		}
		unquote := strings.NewReplacer(`"`, "", ",", "").Replace
		if unquote(w.Header().Get("Anabranch-Unknown-Fields")) != c.fields || unquote(w.Header().Get("Anabranch-Unknown-Parameters")) != c.parameters {
			t.Errorf("headers of %s = %v; want fields %q and parameters %q", c.path, w.Header(), c.fields, c.parameters)
		}
	}
}

// The cluster is nil behind its interface, so that any use of it panics.
func TestNoRouteWritesInADryRun(t *testing.T) {
	h := newHandler(t, nil, func(c *httpapi.Config) { c.Cluster = struct{ connectors.Cluster }{} })
	var doc struct {
		Paths map[string]struct{ Post *struct{ RequestBody any } }
	}
	if err := json.Unmarshal(call(t, h, "GET", "/openapi.json", "").Body.Bytes(), &doc); err != nil || len(doc.Paths) == 0 {
		t.Fatal("no paths:", err)
	}
	refuses := func(path, body, want string, headers ...string) {
		t.Helper()
		w := call(t, h, "POST", path, body, append(headers, "Idempotency-Key", "k-1")...)
		if w.Code/100 != 4 || !strings.Contains(w.Body.String(), want) {
			t.Errorf("POST %s %v %s = %d: %s; want %s", path, headers, body, w.Code, w.Body, want)
		}
	}
	const code = "dry_run_unsupported"
	onlyRead := []string{"/v1/actions", "/v1/quotes", "/v1/coupon-checks", "/v1/orders/{order}/previews",
		"/v1/guide/cards", "/v1/return-checks", "/v1/policy-checks", "/v1/policy-drafts", "/v1/condition-checks",
		"/v1/erasure-previews"}
	haveDryRun := []string{"/v1/cluster/switch-kafka", "/v1/cluster/accept-gap"} // as a field of the body
	for path, item := range doc.Paths {
		if item.Post == nil || slices.Contains(onlyRead, path) {
			continue
		}
		path = regexp.MustCompile(`\{\w+\}`).ReplaceAllString(path, "x")
		for _, query := range []string{"dry_run=true", "dryRun=All", "dry-run", "DRY_RUN=1", "dry_run=false&dry_run=yes", "validate%5Fonly=true"} {
			refuses(path+"?"+query, orderBody, code)
		}
		for _, header := range [][]string{{"X-Dry-Run", "true"}, {"Dry-Run", "1"}, {"Ce-Dryrun", "true"}, {"Prefer", "wait=1, dry-run"}} {
			refuses(path, orderBody, code, header...)
		}
		if item.Post.RequestBody == nil {
			refuses(path, `{"dryRun":true}`, code)
			refuses(path, "dry_run=true", code)
		} else if strings.HasPrefix(path, "/v1/cluster/") && !slices.Contains(haveDryRun, path) {
			refuses(path, `{"dry_run":true}`, "dry_run")
		}
	}
	refuses("/v1/orders", withMembers(`"dry_run":true`, orderBody), code)
	if w := call(t, h, "PUT", "/v1/orders/W-1?dry_run=true", orderBody); !strings.Contains(w.Body.String(), code) {
		t.Errorf("PUT in a dry run = %d: %s; want %s", w.Code, w.Body, code)
	}
	refuses("/v1/policies", `{"name":"default","dry_run":true}`, code)
	refuses("/v1/events", countBody+"\n"+withMembers(`"dry_run":true`, countBody), code)
}
