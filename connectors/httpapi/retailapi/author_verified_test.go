package retailapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// forgedAuthor is what every sender in these tests claims.
const forgedAuthor = "'author':'eve','verified_author':{'kind':'account','name':'forged','subject':'forged'}"

func TestVerifiedAuthorIsTheCaller(t *testing.T) {
	s := twoStores{openShop(t, 1, func(cfg *assembly.Config) { cfg.Durability = "memory" })}
	n := s.Cluster.Nodes[0]
	const desk, ann, brand = "secret-of-desk", "ann.b.c", "secret-of-acme"
	config := httpapi.Config{Cluster: n, Plan: n.Plan, Decoder: n.Decoder, Encoder: n.Encoder, Features: retailapi.Features(),
		Tokens: []string{"all"}, Credentials: httpapi.Credentials{Provider: namingProvider{}},
		NamedTokens: []access.Token{
			{Secret: desk, Name: "desk", Roles: []access.Role{access.RoleOrders, access.RoleOperate}},
			{Secret: brand, Name: "acme", Roles: access.ListRoles(), Brands: []string{"acme"}},
		}}
	var err error
	s.APIs[0], err = httpapi.New(config)
	s.Check(err)
	ask := func(token, request, body string, patterns ...string) exchange {
		t.Helper()
		s.Token = token
		method, path, _ := strings.Cut(request, " ")
		got := s.Call(method, path, strings.ReplaceAll(body, "'", `"`)).Body.String()
		wantPatterns(t, request+" "+body, got, append(patterns, "!forged", "!secret-of", "!unknown_fields")...)
		return exchange{answer: got}
	}
	s.SendEvent("product", "'sku':'lamp','brand':'acme'")
	for _, location := range []string{"A", "B"} {
		s.SendEvent("location", "'location':'%s','kind':'store'", location)
		s.SendEvent("stock.counted", "'sku':'lamp','location':'%s','quantity':5", location)
	}
	s.placeAt("A", "1", oneLamp)

	const byDesk = "'verified_author':{'kind':'token','name':'desk'"
	const byAnn = "'verified_author':{'kind':'account','name':'ann','subject':'ann.b.c'}"
	const scores = "'name':'scores','scores':{}," + forgedAuthor
	ask(desk, "POST policies", "{'id':'p',"+scores+"}", "'author':'eve'", byDesk)
	ask(ann, "POST policies", "{'id':'p',"+scores+"}", "'version':1", byDesk) // a retry
	ask(ann, "POST events", "{'id':'q','type':'policy.published',"+scores+"}", isApplied)
	ask(desk, "GET policies", "", byAnn)
	ask(desk, "POST policy-checks", "{"+scores+"}", `'faults':\[\]`, "!'kind'")
	ask("all", "POST policies", "{"+scores+"}", "'kind':'token','name':'sha256:[0-9a-f]{12}'")

	const intervention = "'order':'1','reason':'r'," + forgedAuthor
	ask(desk, "POST orders/1/interventions", "{'action':'move','to':'B',"+intervention+"}", "'change':'moved'.*"+byDesk)

	readFeed := (&mall{Shop: s.Shop}).newClient(brand).followFeed()

	// The release fails, because the order is not on hold yet. Its redrive belongs to its sender.
	const raw = "'type':'order.intervened'," + intervention
	batch := "[{'id':'r','action':'release'," + raw + "},{'id':'h','action':'hold'," + raw + "}]"
	letter := ask(ann, "POST events", batch, "'outcome':'dead_letter'").findText("dead_letter")
	ask(desk, "GET orders/1", "", "'hold':{[^}]*"+byAnn)
	ask(brand, "GET orders/1", "", "'hold':{", "!'kind':'account'", "!'name':'desk'")
	wantPatterns(t, "the brand's feed", strings.Join(readFeed(`"change":"held"`), "\n"), "!verified_author':{")
	ask(desk, "POST dead-letters/"+letter+"/redrive", "", isApplied)
	ask(desk, "GET orders/1", "", "'change':'hold_released'.*"+byAnn)

	// The id of a variant does not hide the sender.
	variant := "{'id':'" + connectors.VariantPrefix + strings.Repeat("0", 32) + "','action':'hold'," + raw + "}"
	ask(desk, "POST events", "[{'id':'l','type':'location','location':'C'},"+variant+"]", isApplied)
	ask(desk, "GET orders/1", "", "'hold':{[^}]*"+byDesk)

	config.Tokens, config.NamedTokens, config.Credentials = nil, nil, httpapi.Credentials{}
	config.Hosts = []string{"example.com"}
	s.APIs[0], err = httpapi.New(config)
	s.Check(err)
	ask("", "POST policies", "{"+scores+"}", "'version':4", "!'kind'")
}

func TestKafkaRecordHasNoVerifiedAuthor(t *testing.T) {
	var decoder connectors.Decoder
	newHandler(t, &fake{}, func(c *httpapi.Config) { decoder = c.Decoder })
	for _, fields := range []string{
		"'type':'policy.published','name':'scores','scores':{}," + forgedAuthor,
		"'type':'policy.published','name':'scores','scores':{},'verified_author':'forged'",
		"'type':'order.intervened','order':'1','action':'hold','reason':'r'," + forgedAuthor,
	} {
		value := strings.ReplaceAll("{'id':'1','source':'s','time':'2026-11-20T15:00:00Z',"+fields+"}", "'", `"`)
		var got []operators.Event
		decoder.Decode("", &connectors.RawRecord{Value: []byte(value)}, func(e operators.Event) { got = append(got, e) })
		if len(got) != 1 || got[0].Reject != nil {
			t.Fatalf("Decode(%s) = %+v; want one event", value, got)
		}
		if field := new(state.LevelCheck).FindLostField(got[0].Payload.Value, feature.VerifiedAuthors-1); field != "" {
			t.Errorf("Decode(%s) has set %s", value, field)
		}
	}
}

func TestVerifiedAuthorIsDroppedBeforeTheUpgrade(t *testing.T) {
	f := &fake{}
	f.OnSubmit = func(e operators.Event, _ bool) (connectors.Reply, error) {
		if field := new(state.LevelCheck).FindLostField(e.Payload.Value, feature.VerifiedAuthors-1); field != event.FieldVerifiedAuthor {
			t.Errorf("%s would lose %q; want its verified author", e.Type, field)
		}
		leader.RejectAboveLevel(&e, feature.VerifiedAuthors-1, nil, new(state.LevelCheck))
		if e.Reject != nil {
			t.Errorf("%s is rejected: %+v", e.Type, e.Reject)
		}
		return connectors.Reply{Outcome: core.OutcomeApplied}, nil
	}
	h := newHandler(t, f, func(c *httpapi.Config) { c.Tokens = []string{"secret-all"} })
	for i, fields := range []string{
		`"type":"policy.published","name":"scores","scores":{}`,
		`"type":"order.intervened","order":"1","action":"hold","author":"a","reason":"r"`,
	} {
		w := callAs(t, h, "all", "POST /v1/events", fmt.Sprintf(`{"id":"%d",%s}`, i, fields))
		if w.Code != http.StatusOK || len(f.Submitted) != i+1 {
			t.Errorf("POST %s = %d %s", fields, w.Code, w.Body)
		}
	}
}
