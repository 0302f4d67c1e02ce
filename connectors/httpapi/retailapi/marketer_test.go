package retailapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/connectors/report/audience"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/index/indextest"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// marketedShop is a real node that also has a marketer's token.
type marketedShop struct{ *indextest.Shop }

func openMarketedShop(t *testing.T, groups, shards int) marketedShop {
	s := openShop(t, 1, func(cfg *assembly.Config) { cfg.Durability, cfg.Groups, cfg.Shards = "memory", groups, shards })
	n := s.Cluster.Nodes[0]
	var err error
	s.APIs[0], err = httpapi.New(httpapi.Config{Cluster: n, Plan: n.Plan, Decoder: n.Decoder, Encoder: n.Encoder,
		Features: retailapi.Features(), Timeout: time.Minute, Tokens: []string{"all"},
		NamedTokens: []access.Token{{Secret: "of-marketer", Name: "mia", Roles: []access.Role{access.RoleMarketer}}}})
	s.Check(err)
	return marketedShop{s}
}

// ask sends a request as the marketer, and matches the status and the answer as [wantPatterns] does.
func (s marketedShop) ask(request, body string, patterns ...string) []byte {
	s.Helper()
	s.Token = "of-marketer"
	defer func() { s.Token = "all" }()
	method, path, _ := strings.Cut(request, " ")
	w := s.Call(method, path, body)
	wantPatterns(s, fmt.Sprintf("%s %.150s", request, body), fmt.Sprint(w.Code, " ", w.Body), patterns...)
	return w.Body.Bytes()
}

func TestMarketerRights(t *testing.T) {
	s := openMarketedShop(t, 1, 4)
	s.ask("POST events", `{"id":"1","type":"campaign","campaign":"spring","coupons":true}`, "^200")
	s.ask("POST events", `{"id":"2","type":"campaign.spent","campaign":"spring","day":"2026-11-20","cost":"5","currency":"EUR"}`, "^200")
	s.ask("POST events", `{"id":"3","type":"product","sku":"mug"}`, "^403")
	for _, path := range strings.Fields("campaigns campaigns/spring policies/actions reports/campaigns reports/lift reports/segments reports/segment-sales") {
		s.ask("GET "+path, "", "^20")
	}
	s.ask("GET reports/offers", "", "^20")
	s.ask("GET reports/offer-groups", "", "^20")
	for _, path := range strings.Fields("customers customers/loyalty/1 alerts orders dead-letters reports/trade reports/credits policies/credit policies/-?key=credit") {
		s.ask("GET "+path, "", "^403")
	}
	s.ask("GET policies", "", "'segments'", "'actions'", "!'allocation'")

	const segments, credit = `"name":"segments","segments":{"declared":[{"segment":"all","when":"true"}]}`, `"credit":{"enabled":true}`
	s.ask("POST policies", `{"name":"credit",`+credit+`}`, "^403")
	s.ask("POST policy-checks", `{"name":"credit",`+credit+`}`, "^403")
	s.ask("POST policies", `{`+segments+`,`+credit+`}`, "^422", policy.CodeInvalid)
	s.ask("POST policies", `{`+segments+`,"actions":{}}`, "^422", policy.CodeInvalid)
	s.ask("POST events", `{"id":"4","type":"policy.published",`+segments+`}`, "^403")
	s.ask("POST policies", `{`+segments+`}`, "^200", "'version':1")
}

func TestMarketerChangesOnlyMarketing(t *testing.T) {
	s := openMarketedShop(t, 1, 4)
	write := func(id string, version int, change func(*event.ActionPolicy)) string {
		p := policy.NewClusterDefault(policy.NameActions).Actions
		p.Exploration = nil // an omitted setting is kept, so that is no change
		change(p)
		section, err := wire.MarshalJSON(p)
		s.Check(err)
		return fmt.Sprintf(`{"id":%q,"name":"actions","expected_version":%d,"actions":%s}`, id, version, section)
	}
	const service, marketing = 0, 2 // positions of built-in rules
	loosenCap := func(p *event.ActionPolicy) { p.Caps[1].Most++ }
	for id, change := range map[string]func(*event.ActionPolicy){
		"cap":          loosenCap,
		"exploration":  func(p *event.ActionPolicy) { p.Exploration = &event.Exploration{} },
		"quiet":        func(p *event.ActionPolicy) { p.QuietFrom = "23:00" },
		"zone":         func(p *event.ActionPolicy) { p.Timezone = "Asia/Tokyo" },
		"service-rule": func(p *event.ActionPolicy) { p.Rules[service].Say = "buy now" },
		"same-action":  func(p *event.ActionPolicy) { p.Rules[marketing].Action = p.Rules[service].Action },
		"relabelled":   func(p *event.ActionPolicy) { p.Rules[marketing].Purpose = event.PurposeService },
	} {
		s.ask("POST policies", write(id, 0, change), "^403", "needs the role operate")
		s.ask("POST policy-checks", write(id, 1, change), "^403")
	}
	reword := func(p *event.ActionPolicy) {
		p.Rules[marketing].Say = "hello"
		p.HoldOuts = []event.HoldOut{{HoldOut: "control", Share: state.One / 10}}
	}
	for range 2 {
		s.ask("POST policies", write("allowed", 1, reword), "^200", "'version':1", "hello", "control")
	}
	s.ask("POST policies", write("late", 1, loosenCap), "^409")
	s.ask("POST policies", write("early", 3, loosenCap), "^409")

	s.Call(http.MethodPost, "policies", write("tightened", 2, func(p *event.ActionPolicy) { p.Caps[1].Most-- }))
	s.ask("POST policies", write("undoing", 0, reword), "^403")
}

func TestConditionFaults(t *testing.T) {
	s := openMarketedShop(t, 1, 4)
	s.ask("GET condition-terms", "", "'name':'customer.traits','kind':'texts'", "'visit.started'")
	for body, want := range map[string]string{
		`"segment","when":"customer.age > 1"`:                 "'fault':'name at 1:9: customer.age is not",
		`"segment","when":""`:                                 "'fault':'syntax",
		`"segment","when":"true","medium":"email"`:            "^422",
		`"rule","when":"true","purpose":"marketing"`:          "^422",
		`"rule","when":"stock.here > 0"`:                      "'fault':'name",
		`"rule","when":"trigger.bought && customer.in_store"`: "'depends_on':.'trigger.bought','customer.in_store'",
		`"item","when":"stock.here = 0"`:                      "as in: stock.here == 0','suggestion':'stock.here == 0'",
		`"item","when":"stock.here > 0"`:                      "^200 {}",
	} {
		s.ask("POST condition-checks", `{"use":`+body+`}`, want, "!audience")
	}
}

func TestConditionTermsFollowThePolicies(t *testing.T) {
	s := openMarketedShop(t, 1, 4)
	s.SendEvent("policy.published", "'name':'traits','traits':{'enabled':true,'declared':[{'trait':'pet','values':['cat']}]}")
	s.ask("GET condition-terms", "",
		"'customer.traits','kind':'texts','values':.'pet:cat'.}",
		"'customer.tier','kind':'text','values':.'"+policy.Default(policy.NameValue).Value.Tiers[0].Tier+"',",
		"'trigger.location','kind':'text','open':true,'list':'locations'}",
		"'customer.visits','kind':'number'}")
}

// addShoppers adds those with the numbers from up to until. Every second has a favourite, and a card in place of a cookie.
// Every third allows marketing by email, and every fifth refuses profiling.
func (s marketedShop) addShoppers(from, until int) {
	var batch []string
	for i := from; i < until; i++ {
		who := fmt.Sprintf(`[{"type":%q,"value":"shopper-%d"}]`, []string{"loyalty", "cookie"}[i%2], i)
		add := func(kind, fields string) {
			s.Events++
			batch = append(batch, fmt.Sprintf(`{"id":"%d","type":%q,%s:%s}`, s.Events, kind, fields, who))
		}
		add([]string{"product.favourited", "product.viewed"}[i%2], `"sku":"mug","channel":"own_online","customer"`)
		if i%3 == 0 {
			add("consent.changed", `"purpose":"marketing","medium":"email","granted":true,"identifiers"`)
		}
		if i%5 == 0 {
			add("consent.changed", `"purpose":"profiling","granted":false,"identifiers"`)
		}
		if len(batch) >= 500 || i == until-1 {
			if w := s.Call(http.MethodPost, "events", "["+strings.Join(batch, ",")+"]"); w.Code != http.StatusOK {
				s.Fatalf("add shoppers = %d %.500s", w.Code, w.Body)
			}
			batch = nil
		}
	}
}

func (s marketedShop) estimate(draft string) *audience.Audience {
	var check retailapi.ConditionCheck
	s.Check(json.Unmarshal(s.ask("POST condition-checks", `{"when":"customer.favourites > 0",`+draft+`}`, "^200"), &check))
	return check.Audience
}

func TestEstimateAgainstACount(t *testing.T) {
	tier.Require(t, tier.CI)
	const few, many = 300, 12_000
	matchesOf30 := map[string]int64{
		`"use":"segment"`: 12,
		`"use":"segment","purpose":"marketing","medium":"email"`: 4,
		`"use":"segment","purpose":"marketing","medium":"push"`:  0,
		`"use":"rule"`: 4,
	}
	for groups, shards := range map[int]int{1: 256, 3: 8} {
		t.Run(fmt.Sprint(groups, " groups"), func(t *testing.T) {
			s := openMarketedShop(t, groups, shards)
			s.addShoppers(0, few)
			for draft, n := range matchesOf30 {
				want := n * few / 30
				s.Await("an exact count of "+draft, func() bool {
					a := s.estimate(draft)
					return a.Exact && a.Customers.Estimate == few && a.Matches.Low == want && a.Matches.High == want && a.WithoutConsent.Estimate == few/2-want
				})
			}

			s.addShoppers(few, many)
			for draft, n := range matchesOf30 {
				began := time.Now()
				a, want := s.estimate(draft), n*many/30
				t.Logf("%s = %+v in %s; the count is %d", draft, *a, time.Since(began), want)
				// Each run has another key, and so another sample. This allows six standard deviations.
				m := a.Matches
				width := m.High - m.Low
				if a.Exact || a.Customers.InSample > many/5 || width > many/10 || want < m.Low-width || want > m.High+width {
					t.Error("want a narrow interval near the count, from a small sample")
				}
			}
		})
	}
}
