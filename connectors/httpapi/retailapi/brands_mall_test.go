package retailapi_test

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/index/indextest"
	"anabranch.dev/internal/app/assembly"
)

// mall is a real node that brands share. Each brand's token has the brand as its secret. Its JSON has single quotes.
type mall struct {
	*indextest.Shop
	others []string // the brands besides ourBrand whose events are sent
}

const (
	ourBrand    = "acme"
	otherBrands = "rival" // what the names of the others begin with
	inShopB     = "acme-in-B"
	twoBrands   = "acme-and-rival0"
	retailer    = "all"
)

// openMall starts a node that knows the tokens of so many other brands. Nodes with one key have the same pseudonyms.
func openMall(t *testing.T, key wire.Key, brands int) *mall {
	m := &mall{Shop: openShop(t, 1, func(cfg *assembly.Config) { cfg.Key, cfg.Durability = key, "memory" })}
	tokens := []access.Token{
		{Secret: ourBrand, Name: "ours", Roles: access.ListRoles(), Brands: []string{ourBrand}},
		{Secret: inShopB, Name: "ours-in-B", Roles: access.ListRoles(), Brands: []string{ourBrand}, Locations: []string{"B"}},
	}
	tokens = append(tokens, access.Token{Secret: twoBrands, Name: "group", Roles: access.ListRoles(), Brands: []string{ourBrand, otherBrands + "0"}})
	for i := range brands {
		brand := fmt.Sprint(otherBrands, i)
		m.others = append(m.others, brand)
		tokens = append(tokens, access.Token{Secret: brand, Name: "theirs", Roles: access.ListRoles(), Brands: []string{brand}})
	}
	n := m.Cluster.Nodes[0]
	var err error
	m.APIs[0], err = httpapi.New(httpapi.Config{Cluster: n, Plan: n.Plan, Decoder: n.Decoder, Encoder: n.Encoder,
		Features: retailapi.Features(), Timeout: time.Minute, Tokens: []string{retailer}, NamedTokens: tokens})
	m.Check(err)
	return m
}

// exchange is a request and its answer.
type exchange struct {
	method, path, body string
	status             int
	answer             string
}

func (x exchange) String() string {
	return fmt.Sprintf("%s %s %s = %d %s", x.method, x.path, x.body, x.status, x.answer)
}

// client sends the requests of one token, and remembers them.
type client struct {
	*mall
	token     string
	events    int // every client numbers its events alike
	exchanges []exchange
}

func (m *mall) newClient(token string) *client { return &client{mall: m, token: token} }

// call gives every write of a client another Idempotency-Key, which other clients use too.
func (c *client) call(method, path, body string) exchange {
	c.Helper()
	x := exchange{method: method, path: "/v1/" + path, body: strings.ReplaceAll(body, "'", `"`)}
	for run := ""; x.status == 0 || x.status == http.StatusAccepted; {
		r, w := httptest.NewRequest(method, x.path+run, strings.NewReader(x.body)), httptest.NewRecorder()
		r.Header.Set("Authorization", "Bearer "+c.token)
		r.Header.Set("Idempotency-Key", fmt.Sprint("key-", c.events))
		c.APIs[0].ServeHTTP(w, r)
		x.status, x.answer = w.Code, w.Body.String()
		run = "&run=" + x.findText("run")
	}
	if x.status >= http.StatusInternalServerError {
		c.Fatalf("as %s: %s", c.token, x)
	}
	c.exchanges = append(c.exchanges, x)
	return x
}

// findText returns the first text of a name in the answer.
func (x exchange) findText(name string) string {
	_, rest, _ := strings.Cut(x.answer, `"`+name+`":"`)
	text, _, _ := strings.Cut(rest, `"`)
	return text
}

// want matches the answer with patterns, as [wantPatterns] does. In them, BRAND stands for the client's token.
func (c *client) want(x exchange, patterns ...string) exchange {
	c.Helper()
	for _, pattern := range patterns {
		wantPatterns(c, "as "+c.token+": "+x.method+" "+x.path+" "+x.body, x.answer, strings.ReplaceAll(pattern, "BRAND", c.token))
	}
	return x
}

func (c *client) read(path string, patterns ...string) exchange {
	c.Helper()
	return c.want(c.call(http.MethodGet, path, ""), patterns...)
}

// write sends a command. Its time follows from its number, so that it is the same in every mall.
func (c *client) write(method, path, fields string, patterns ...string) exchange {
	c.Helper()
	c.events++
	fields = strings.ReplaceAll(fields, "BRAND", c.token)
	return c.want(c.call(method, path, fmt.Sprintf("{'id':'%d','time':'%s',%s}", c.events, indextest.TimeOf(c.events), fields)), patterns...)
}

// send expects an event to be applied, unless patterns say what else.
func (c *client) send(kind, fields string, patterns ...string) exchange {
	c.Helper()
	if patterns == nil {
		patterns = []string{isApplied}
	}
	return c.write(http.MethodPost, "events", "'type':'"+kind+"',"+fields, patterns...)
}

// readPages follows a list to its end, two items at a time.
func (c *client) readPages(query string) {
	c.Helper()
	x := c.read(query + "&limit=2")
	for next := x.findText("next"); next != ""; next = x.findText("next") {
		x = c.read(query + "&limit=2&after=" + next)
	}
}

// followFeed returns the function that waits for a record with a text, and returns all up to it.
func (c *client) followFeed() (readUntil func(text string) []string) {
	server := httptest.NewServer(c.APIs[0])
	request, err := http.NewRequestWithContext(c.Context(), http.MethodGet, server.URL+"/v1/live", nil)
	c.Check(err)
	request.Header.Set("Authorization", "Bearer "+c.token)
	response, err := server.Client().Do(request)
	c.Check(err)
	records := make(chan string, 10_000)
	go func() {
		defer close(records)
		defer response.Body.Close()
		for lines := bufio.NewScanner(response.Body); lines.Scan(); {
			if record, isData := strings.CutPrefix(lines.Text(), "data: "); isData {
				records <- record
			}
		}
	}()
	c.Cleanup(func() {
		for range records { // the test's context has ended
		}
		server.Close()
	})
	return func(text string) (read []string) {
		for record := range records {
			if read = append(read, record); strings.Contains(record, text) {
				return read
			}
		}
		c.Fatalf("the feed has ended without %s", text)
		return nil
	}
}

// foldLevels keeps only the last stock.level of each shelf, since the topic leaves out those that follow each other closely.
func (c *client) foldLevels(records []string) (folded []string) {
	type shelf struct{ Type, SKU, Location, Pool string }
	last := map[shelf]string{}
	for _, record := range records {
		var r shelf
		c.Check(json.Unmarshal([]byte(record), &r))
		if r.Type == "stock.level" {
			last[r] = record
		} else {
			folded = append(folded, record)
		}
	}
	var levels []string
	for _, record := range last {
		levels = append(levels, recordNumber.ReplaceAllString(maskPositions(record), ""))
	}
	return append(folded, slices.SortedFunc(slices.Values(levels), cmp.Compare)...)
}

var (
	// testBegan tells log times from event times, which are all earlier.
	testBegan    = time.Now().Add(-time.Minute).UTC()
	timeText     = regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:.]+Z`)
	localTime    = regexp.MustCompile(`"local_time":"[^"]*"`) // when the question was asked
	recordNumber = regexp.MustCompile(`"number":\d+,`)
	// positionText matches the ids of decisions and dead letters, indexes, cursors and runs.
	positionText = regexp.MustCompile(`\bd-[0-9a-f]{30}\b|\bdl-[0-9a-f-]+|"index":\d+|"(next|run)":"[\w-]+"|after=[\w-]+|at index \d+ \(\S+\)|"source":"anabranch/[^"]*"`)
)

// maskPositions hides what says where in the log something has happened. That is shared, and so is the log's time.
func maskPositions(text string) string {
	text = localTime.ReplaceAllString(text, "LOCAL TIME")
	return timeText.ReplaceAllStringFunc(positionText.ReplaceAllString(text, "POSITION"), func(text string) string {
		if at, err := time.Parse(time.RFC3339Nano, text); err == nil && at.After(testBegan) && at.Nanosecond() != 0 {
			return "LOG TIME"
		}
		return text
	})
}
