package retailapi_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/internal/testing/tier"
)

// A brand lives the same day twice: alone in a mall, and among other brands that live it too. Everything that its token can
// reach is read and written, and the two transcripts must be equal but for positions in the log.
func TestBrandCannotTellWhetherOthersExist(t *testing.T) {
	key := createKey(t)
	var alone, amongOthers []string
	for day := ""; day != time.Now().UTC().Format(time.DateOnly); { // reports end today, so midnight must not pass between the two
		day = time.Now().UTC().Format(time.DateOnly)
		alone, amongOthers = liveDay(openMall(t, key, 0)), liveDay(openMall(t, key, tier.Pick(t, 70, 999, 999)))
	}
	if len(alone) != len(amongOthers) {
		t.Errorf("%d answers and records alone, %d among others", len(alone), len(amongOthers))
	}
	differences := 0
	for i := range min(len(alone), len(amongOthers)) {
		if a, b := maskPositions(alone[i]), maskPositions(amongOthers[i]); a != b && differences < 10 {
			differences++
			t.Errorf("alone:\n%s\namong others:\n%s", a, b)
		}
	}
	t.Logf("compared %d answers and records", len(alone))
}

// busyBrands of the others live the whole day, and have lines in the retailer's orders.
const busyBrands = 3

// liveDay returns all that our brand was told.
func liveDay(m *mall) (transcript []string) {
	busy, quiet := m.others[:min(busyBrands, len(m.others))], m.others[min(busyBrands, len(m.others)):]
	ours, inShop := m.newClient(ourBrand), m.newClient(inShopB)
	m.furnish()
	m.giveProducts(append([]string{ourBrand}, busy...))
	readFeed := ours.followFeed()
	m.sellMixedBaskets(append([]string{ourBrand}, busy...))
	tradeAround := func(half int) {
		for i, brand := range slices.Concat(busy, quiet) {
			switch {
			case i%2 != half:
			case i < len(busy):
				m.newClient(brand).tradeFully(ourBrand)
			default:
				m.newClient(brand).tradeBriefly()
			}
		}
	}
	tradeAround(0)
	ours.tradeFully(otherBrands + "0")
	tradeAround(1)

	rules := readBrandRules(m)
	firstRead := len(ours.exchanges)
	ours.lookUp()
	for _, c := range []*client{ours, inShop} {
		c.walkLists(rules)
		c.walkReports()
	}
	inShop.read("orders/mixed", hasNoOthers, "lamp-of-acme")
	ours.send("product", "'sku':'last'")
	ours.send("stock.counted", "'sku':'last','location':'B','quantity':777")
	records := ours.foldLevels(readFeed(`"on_hand":777,"reserved"`))
	ours.readDecisionsOf(records)
	for _, x := range slices.Concat(ours.exchanges[firstRead:], inShop.exchanges) {
		wantPatterns(m, x.path, strings.ReplaceAll(x.answer, "acme:rival0:shirt", ""), "![^-]"+otherBrands+`\d`, "!lamp-of-rival[12]", `!\bc-[0-9a-f]{24}`)
	}
	ours.guessDecisions()
	ours.walkRefusals(rules)
	rules.wantAllUsed(m, ours.exchanges, records)

	for _, x := range slices.Concat(ours.exchanges, inShop.exchanges) {
		transcript = append(transcript, x.String())
	}
	return append(transcript, records...)
}

// readDecisionsOf reads the decisions that the feed has named, among them those about the retailer's orders.
func (c *client) readDecisionsOf(records []string) {
	for _, record := range records {
		if strings.Contains(record, `"type":"allocation.decided"`) {
			c.read("decisions/"+exchange{answer: record}.findText("id"), "'lines'")
		}
	}
}

// guessDecisions asks for the decision of another brand, or in a mall without others for one that does not exist.
func (c *client) guessDecisions() {
	for _, number := range []string{"theirs", otherBrands + "0:1"} {
		id := cmp.Or(c.newClient(retailer).read("orders/"+number).findText("id"), "d-"+strings.Repeat("0", 30))
		c.read("decisions/"+id, isNotFound)
	}
}

const brandRulesFile = "testdata/brands.txt"

// brandRules are the routes, event types and record types of the OpenAPI document, each with what a brand gets of it.
type brandRules struct {
	scopes     map[string]string // by "GET /v1/orders", "event product" or "record stock.level"
	parameters map[string][]documentedParameter
}

type documentedParameter struct {
	Name   string
	Schema struct{ Items *struct{ Enum []string } }
}

// readBrandRules fails for whatever the document has and brandRulesFile lacks or contradicts.
func readBrandRules(m *mall) *brandRules {
	type rule struct {
		Open   bool
		Brands string
	}
	var document struct {
		Paths map[string]map[string]struct {
			Rule       rule            `json:"x-access"`
			ByType     map[string]rule `json:"x-access-by-type"`
			Parameters []documentedParameter
		}
	}
	m.Check(json.Unmarshal(m.Call(http.MethodGet, "/openapi.json", "").Body.Bytes(), &document))
	rules := &brandRules{scopes: map[string]string{}, parameters: map[string][]documentedParameter{}}
	for path, operations := range document.Paths {
		for method, op := range operations {
			route := strings.ToUpper(method) + " " + path
			rules.scopes[route], rules.parameters[route] = cmp.Or(op.Rule.Brands, "refused"), op.Parameters
			if op.Rule.Open {
				rules.scopes[route] = "open"
			}
			for name, r := range op.ByType {
				rules.scopes[map[string]string{"post": "event ", "get": "record "}[method]+name] = cmp.Or(r.Brands, "refused")
			}
		}
	}
	stated := readStatedScopes(m)
	for _, name := range slices.Sorted(maps.Keys(rules.scopes)) {
		if stated[name] != rules.scopes[name] {
			m.Errorf("%s lacks the line: %s %s", brandRulesFile, rules.scopes[name], name)
		}
		delete(stated, name)
	}
	for name := range stated {
		m.Errorf("%s has a line for %s, which does not exist", brandRulesFile, name)
	}
	return rules
}

func readStatedScopes(m *mall) map[string]string {
	text, err := os.ReadFile(brandRulesFile)
	m.Check(err)
	scopes := map[string]string{}
	for line := range strings.Lines(string(text)) {
		if scope, name, _ := strings.Cut(strings.TrimSpace(line), " "); scope != "" && scope != "#" {
			scopes[name] = scope
		}
	}
	return scopes
}

// listWith returns the names that begin with a prefix, and that a brand is or is not refused.
func (r *brandRules) listWith(prefix string, isRefused bool) (names []string) {
	for _, name := range slices.Sorted(maps.Keys(r.scopes)) {
		if rest, has := strings.CutPrefix(name, prefix); has && r.scopes[name] != "open" && (r.scopes[name] == "refused") == isRefused {
			names = append(names, rest)
		}
	}
	return names
}

// filterValues are tried in every filter of a list that has no fixed ones.
var filterValues = []string{"A", "B", "hat", ourBrand, "light", "linen"}

// walkLists reads every list that a brand may read, whole and by each value of each filter.
func (c *client) walkLists(rules *brandRules) {
	for _, name := range rules.listWith("GET /v1/", false) {
		parameters := rules.parameters["GET /v1/"+name]
		if strings.Contains(name, "/") || !slices.ContainsFunc(parameters, func(p documentedParameter) bool { return p.Name == "after" }) {
			continue
		}
		c.readPages(name + "?")
		for _, p := range parameters {
			if p.Schema.Items == nil {
				continue
			}
			values := p.Schema.Items.Enum
			if values == nil {
				values = filterValues
			}
			for _, value := range values {
				c.readPages(name + "?" + p.Name + "=" + value)
			}
		}
	}
}

// walkReports asks for every measure by each of its dimensions, as CSV, and compared with the days before.
func (c *client) walkReports() {
	var all retailapi.ReportsBody
	c.Check(json.Unmarshal([]byte(c.read("reports").answer), &all))
	const day = "2006-01-02"
	days := "&compare=previous&from=" + testBegan.AddDate(0, 0, -1).Format(day) + "&to=" + testBegan.AddDate(0, 0, 1).Format(day)
	for _, measure := range all.Measures {
		path := "reports/" + measure.Name + "?"
		if !measure.ForBrands {
			c.read(path, isBrandDenied)
			continue
		}
		if c.token == ourBrand {
			c.read(path, `'rows':\[\[`)
		}
		c.read(path + "format=csv")
		c.read(path + days)
		for _, dimension := range measure.Dimensions {
			c.read(path + "by=" + dimension)
		}
	}
}

var pathParameter = regexp.MustCompile(`{\w+}`)

// walkRefusals tries every route and record type that a brand must not use.
func (c *client) walkRefusals(rules *brandRules) {
	for _, method := range []string{http.MethodGet, http.MethodPost, http.MethodPut, http.MethodDelete} {
		for _, path := range rules.listWith(method+" /v1/", true) {
			c.want(c.call(method, pathParameter.ReplaceAllString(path, "B"), "{}"), isBrandDenied)
		}
	}
	for _, name := range rules.listWith("record ", true) {
		c.read("live?types="+name, isBrandDenied)
	}
	c.send("location", "'location':'A','deleted':true", isBrandDenied)
	c.send("subject.erased", "'identifiers':[{'type':'loyalty','value':'7001'}]", isBrandDenied)
	r, w := httptest.NewRequest(http.MethodGet, "/debug/pprof/", nil), httptest.NewRecorder()
	r.Header.Set("Authorization", "Bearer "+c.token)
	c.APIs[0].ServeHTTP(w, r)
	wantPatterns(c, "the profiler", w.Body.String(), isBrandDenied)
}

// wantAllUsed fails for a route, an event type or a record type that admits a brand, and that the day has not used with success.
func (r *brandRules) wantAllUsed(t testing.TB, exchanges []exchange, records []string) {
	for _, method := range []string{http.MethodGet, http.MethodPost, http.MethodPut, http.MethodDelete} {
		for _, path := range r.listWith(method+" ", false) {
			pattern := regexp.MustCompile("^" + pathParameter.ReplaceAllString(path, "[^/?]+") + `(\?|$)`)
			isUsed := func(x exchange) bool {
				return x.method == method && x.status == http.StatusOK && pattern.MatchString(x.path) && !strings.HasPrefix(x.answer, `{"items":[]`)
			}
			if !slices.ContainsFunc(exchanges, isUsed) && path != "/v1/live" {
				t.Errorf("%s %s admits a brand, and has given it nothing: use it in brands_day_test.go", method, path)
			}
		}
	}
	for _, name := range r.listWith("event ", false) {
		isSent := func(x exchange) bool {
			return strings.Contains(x.body, fmt.Sprintf(`"type":%q`, name)) && x.findText("outcome") == "applied"
		}
		if !slices.ContainsFunc(exchanges, isSent) {
			t.Errorf("a brand may send %s, and has not: send it in brands_day_test.go", name)
		}
	}
	for _, name := range r.listWith("record ", false) {
		if !slices.ContainsFunc(records, func(record string) bool { return strings.Contains(record, fmt.Sprintf(`"type":%q`, name)) }) {
			t.Errorf("a brand may follow %s, and has got none: cause one in brands_day_test.go", name)
		}
	}
}
