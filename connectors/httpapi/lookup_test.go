package httpapi_test

import (
	"cmp"
	"encoding/json"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/internal/apitest"
	"anabranch.dev/state"
)

func TestLookup(t *testing.T) {
	h := newHandler(t, &fake{OnAsk: func(stage, query, key string, q state.Visitable, c connectors.Consistency) (state.Visitable, uint64, error) {
		if key == "nowhere" {
			return nil, 0, connectors.ErrNotFound
		}
		q.(*depotQuestion).Routes = []string{stage, query, key, string(c)}
		return q, 7, nil
	}}, func(cfg *httpapi.Config) {
		cfg.Tokens = []string{"secret"}
		declareLookup(cfg.Plan, "depot", "ledger", "/v1/depots/{depot}/parcels", newDepotQuestion)
	})
	for _, c := range []struct {
		path   string
		status int
		want   string
	}{
		{"a%2Fb/parcels", 200, `{"carrier":"","late":true,"limit":10,"floor":0,"serial":0,"min_weight":"0.00","since":null,"waited_us":0,"routes":["depot","ledger","a/b","linearizable"]}`},
		{"-/parcels?key=..&consistency=stale&carrier=post&late=0&limit=50&floor=2&serial=18446744073709551615&min_weight=999999999999.000001&since=2026-06-01T12:00:00%2B02:00&waited_us=5", 200,
			`{"carrier":"post","late":false,"limit":50,"floor":2,"serial":18446744073709551615,"min_weight":"999999999999.000001","since":"2026-06-01T10:00:00Z","waited_us":5,"routes":["depot","ledger","..","stale"]}`},
		{"a/parcels?limt=3&routes=x&limit=", 200, `{"unknown_parameters":["limt","routes"],"carrier":"","late":true,"limit":10,`},
		{"nowhere/parcels", 404, "ledger nowhere: not found"},
		{"a%00/parcels", 400, "key_invalid"},
		{"a/parcels?limit=many", 422, `limit=\"many\": expected a whole number`},
		{"a/parcels?limit=51", 422, `limit=\"51\": expected number <= 50`},
		{"a/parcels?floor=3", 422, `floor=\"3\": expected value to be one of`},
		{"a/parcels?serial=-1", 422, `serial=\"-1\": expected number >= 0`},
		{"a/parcels?late=maybe", 422, "expected true or false"},
		{"a/parcels?carrier=drone", 422, "post, courier"},
		{"a/parcels?min_weight=-0.5", 422, "expected number >= 0"},
		{"a/parcels?min_weight=NaN", 422, "min_weight"},
		{"a/parcels?since=yesterday", 422, "RFC 3339"},
		{"a/parcels?consistency=eventual", 422, "consistency"},
	} {
		w := call(t, h, "GET", "/v1/depots/"+c.path, "", "Authorization", "Bearer secret")
		if w.Code != c.status || !strings.Contains(w.Body.String(), c.want) || (w.Header().Get("Anabranch-Index") == "7") != (c.status == 200) {
			t.Errorf("%s = %d %v: %s; want %d with %s", c.path, w.Code, w.Header(), w.Body, c.status, c.want)
		}
	}
	w := call(t, h, "GET", "/v1/depots/a/parcels", "")
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 401, "token_missing")

	var doc struct {
		Paths map[string]map[string]json.RawMessage
	}
	if err := json.Unmarshal(call(t, h, "GET", "/openapi.json", "").Body.Bytes(), &doc); err != nil {
		t.Fatal(err)
	}
	op := string(doc.Paths["/v1/depots/{depot}/parcels"]["get"])
	for _, want := range []string{`"operationId":"get-ledger"`, `"summary":"The parcels that wait in a depot"`, `"in":"path","name":"depot","required":true`,
		`"description":"only this carrier's"`, `"default":10,"format":"int64","maximum":50,"minimum":1`, `"name":"consistency"`, "schemas/Ledger", "Anabranch-Index", `"404"`} {
		if !strings.Contains(op, want) {
			t.Errorf("the operation lacks %s: %s", want, op)
		}
	}
}

// Questions that can't be a lookup's.
type (
	listQuestion struct {
		depotQuestion
		Routes []string `v:"routes"`
	}
	untaggedQuestion struct {
		depotQuestion
		Limit int64
	}
	unreadableTag struct {
		depotQuestion
		Limit int64 `v:"limit" maximum:"many"`
	}
	defaultOutOfBounds struct {
		depotQuestion
		Limit int64 `v:"limit" default:"0" minimum:"1"`
	}
	flagQuestion struct {
		Output string `v:"output"`
	}
)

func (q *flagQuestion) Visit(v state.Visitor) { v.String("output", &q.Output) }

func TestFaultyLookups(t *testing.T) {
	for _, c := range []struct {
		name, route string
		question    state.Visitable
		want        string
	}{
		{"depot", "/v1/hubs/{hub}", nil, "already declares a lookup with this name"},
		{"hub", "/v1/depots/{hub}", nil, "collides with /v1/depots/{depot} of lookup depot"},
		{"hub", "/v1/dead-letters/{hub}", nil, "collides with the built-in endpoint /v1/dead-letters/"},
		{"hub", "/v1/epcis/hubs/{hub}", nil, "reserved for the built-in"},
		{"hub", "/v1/cluster/hubs/{hub}", nil, "reserved for the built-in"}, // which no rate limit covers
		{"dead-letter", "/v1/hubs/{hub}", nil, "the built-in endpoint /v1/dead-letters/{id} has the same name"},
		{"Late parcels", "/v1/hubs/{hub}", nil, "write it in lower case"},
		{"hub", "/hubs/{hub}", nil, "malformed"}, // which no token covers
		{"hub", "/v1/hubs", nil, "malformed"},
		{"hub", "/v1/{hub}", nil, "malformed"},
		{"hub", "/v1/hubs/{hub}/{bay}", nil, "malformed"},
		{"hub", "/v1/hubs/{hub...}", nil, "malformed"},
		{"hub", "/v1/../hubs/{hub}", nil, "malformed"},
		{"hub", "/v1/hubs/{hub}", &listQuestion{}, "declares an invalid field routes: a list or a struct"},
		{"hub", "/v1/hubs/{hub}", &untaggedQuestion{}, `needs the tag v:"limit"`},
		{"hub", "/v1/hubs/{hub}", &unreadableTag{}, "declares an invalid field limit: invalid float tag 'maximum'"},
		{"hub", "/v1/hubs/{hub}", &defaultOutOfBounds{}, `invalid tag default:"0": expected number >= 1`},
		{"hub", "/v1/hubs/{hub}", &flagQuestion{}, "declares an invalid field output: a parameter name"},
	} {
		plan := apitest.NewPlan(t)
		declareLookup(plan, "depot", "depot", "/v1/depots/{depot}", newDepotQuestion)
		declareLookup(plan, "hub", c.name, c.route, func() state.Visitable { return cmp.Or(c.question, newDepotQuestion()) })
		if _, err := httpapi.OpenAPI(plan, "1"); err == nil || !strings.Contains(err.Error(), "lookup "+c.name+": ") || !strings.Contains(err.Error(), c.want) {
			t.Errorf("lookup %s at %s: %v; want %q", c.name, c.route, err, c.want)
		}
	}
}
