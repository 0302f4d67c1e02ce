package acceptance

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// On a quiet cluster a quote writes no log entry, and says what the same order then gets.
func TestQuoteEqualsOrder(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full) // starts three clusters
	for seed, c := range []struct{ nodes, groups, baskets int }{{1, 1, 150}, {1, 2, 80}, {3, 2, 50}} {
		t.Run(fmt.Sprintf("%d nodes, %d groups", c.nodes, c.groups), func(t *testing.T) {
			t.Parallel()
			dev := process.StartDev(t, "--no-sample", "--quiet", "--durability", "memory", "--kafka-port", "0",
				"--nodes", fmt.Sprint(c.nodes), "--groups", fmt.Sprint(c.groups))
			defer dev.Kill()
			s := &quotedShop{t: t, Rand: rand.New(rand.NewPCG(uint64(seed), 1)), node: dev.Node, hour: time.Now().UTC().Truncate(time.Hour)}
			s.describeShop()
			if c.nodes > 1 {
				s.turnToFollower()
			}
			for n := range c.baskets {
				if n%25 == 0 {
					s.publishPolicy(n / 25)
					s.restock()
				}
				s.compareQuote(fmt.Sprint("O", n))
			}
			for _, want := range []string{`"ready_at":"2`, `"arrives_by":"2`, `"outcome":"backordered"`, `"outcome":"partial"`, `"reason":"late"`,
				`"bundle":{`, `"without_stock":true`, `"reservation":`, "low service score"} {
				if !strings.Contains(s.compared.String(), want) {
					t.Errorf("no basket or quote with %s was compared", want)
				}
			}
		})
	}
}

// quotedShop is a random shop. All its cut-offs, opening hours, midnights and promises are on the full hour.
type quotedShop struct {
	*rand.Rand
	t        *testing.T
	node     *process.Node
	hour     time.Time // in which the test began
	events   int
	compared strings.Builder // the baskets and their quotes
}

type jsonObject = map[string]any

const quotedPlaces, quotedSKUs = 6, 8

func pickOne[T any](s *quotedShop, of ...T) T { return of[s.IntN(len(of))] }

func (s *quotedShop) submit(eventType string, e jsonObject) {
	s.events++
	e["type"], e["source"], e["id"] = eventType, "shop", fmt.Sprint("e", s.events)
	if answer := s.post("/v1/events", e); !bytes.Contains(answer, []byte(`"applied"`)) {
		s.t.Fatalf("%v: %s", e, answer)
	}
}

func (s *quotedShop) post(path string, body jsonObject) (answer []byte) {
	text, err := json.Marshal(body)
	s.check(err)
	process.WaitUntil(s.t, process.Timeout, "an answer of "+path, func() bool {
		request, err := http.NewRequestWithContext(s.t.Context(), http.MethodPost, "http://"+s.node.HTTP+path, bytes.NewReader(text))
		s.check(err)
		request.Header.Set("Content-Type", "application/json")
		if path == "/v1/orders" {
			request.Header.Set("Idempotency-Key", fmt.Sprint(body["order"]))
		}
		response, err := http.DefaultClient.Do(request)
		s.check(err)
		defer response.Body.Close()
		answer, err = io.ReadAll(response.Body)
		s.check(err)
		if !slices.Contains([]int{http.StatusOK, http.StatusServiceUnavailable, http.StatusGatewayTimeout}, response.StatusCode) {
			s.t.Fatalf("POST %s %s = %s %s", path, text, response.Status, answer)
		}
		return response.StatusCode == http.StatusOK
	})
	return answer
}

func (s *quotedShop) check(err error) {
	if s.t.Helper(); err != nil {
		s.t.Fatal(err)
	}
}

// describeShop puts the places where it is noon, so that the time of day does not change what a seed tries.
func (s *quotedShop) describeShop() {
	process.WaitUntil(s.t, process.Timeout, "the newest feature level", func() bool {
		var status struct {
			Level int `json:"level_in_force"`
		}
		return s.node.Get("/v1/cluster", &status) == nil && status.Level == feature.Newest
	})
	for p := range quotedPlaces {
		s.submit("location", jsonObject{"location": fmt.Sprint("p", p), "kind": []string{"store", "store", "warehouse"}[p%3], "owner": pickOne(s, "", "franchise"),
			"lat": 48 + s.IntN(6), "lon": 8 + s.IntN(6), "timezone": fmt.Sprintf("Etc/GMT%+d", s.hour.Hour()-12), "pools": []string{"store", "online"},
			"opens": pickOne(s, "09:00", "15:00"), "closes": "19:00", "daily_capacity": []int{0, 2, 0, 9, 30, 4}[p],
			"handling_cost": pickOne(s, "0", "0.35"), "shipping_cost": pickOne(s, "0", "1", "160"), "currency": pickOne(s, "EUR", "JPY")})
	}
	s.submit("exchange_rate", jsonObject{"base": "EUR", "currency": "JPY", "day": s.hour.AddDate(0, 0, -3).Format(time.DateOnly), "rate": "160"})
	s.submit("delivery_service", jsonObject{"service": "standard", "regions": []string{"de", "at"}, "cutoff": "10:00", "days": 3, "price": "4"})
	s.submit("delivery_service", jsonObject{"service": "express", "regions": []string{"de"}, "locations": []string{"p1", "p2", "p3"},
		"cutoff": "16:00", "days": 1, "delivers_by": "12:00", "price": "12"})
	s.submit("product", jsonObject{"sku": "fee", "without_stock": true})
	s.submit("product", jsonObject{"sku": "set", "parts": []jsonObject{{"sku": "S0", "quantity": 2}, {"sku": "S1", "quantity": 1}}})
	s.submit("stock.ordered", jsonObject{"sku": "coming", "location": "p2", "quantity": 500, "supplier_order": "PO", "arrives": s.hour.Add(48 * time.Hour)})
	s.submit("policy.published", jsonObject{"name": "scores", "scores": jsonObject{"enabled": true, "service": jsonObject{"bar": "0.99"}}})
	process.WaitUntil(s.t, process.Timeout, "a place that ranks last", func() bool {
		s.submit("feedback.given", jsonObject{"kind": "complaint", "location": "p4"})
		var scores jsonObject
		return s.node.Get("/v1/scores/p4", &scores) == nil && scores["ranks_last"] == true
	})
}

func (s *quotedShop) publishPolicy(n int) {
	policy := jsonObject{"shipping_per_parcel": "3", "shipping_per_km": pickOne(s, "0", "0.01"), "split_per_parcel": pickOne(s, "0", "2"),
		"handling_per_unit": "0.2", "capacity_price": "1.5", "safety_stock": s.IntN(2), "order_timeout_us": 3600e6, "reservation_ttl_us": 864000e6,
		"returns_to": "on_hand", "partial_orders": n%3 != 2, "currency": "EUR", "local_days": n%4 != 3, "pickup_preparation_us": 3600e6}
	if n%2 == 1 {
		policy["rules"] = []jsonObject{{"rule": "owner", "when": `place.owner == "franchise"`, "effect": "cost", "cost": "1"},
			{"rule": "far", "when": `line.sku == "S0" && place.metres > 300000`, "effect": "forbid"}}
	}
	s.submit("policy.published", jsonObject{"name": "allocation", "allocation": policy})
}

func (s *quotedShop) restock() {
	for range 5 * quotedSKUs {
		s.submit("stock.received", jsonObject{"sku": fmt.Sprint("S", s.IntN(quotedSKUs)), "location": fmt.Sprint("p", s.IntN(quotedPlaces)),
			"pool": pickOne(s, "store", "online"), "quantity": 2 + s.IntN(12), "document": fmt.Sprint("R", s.events)})
	}
}

// turnToFollower sends all further requests to a node that leads no group, so that they cross the peer port.
func (s *quotedShop) turnToFollower() {
	var addresses []string
	for n := range 3 {
		addresses = append(addresses, s.node.AwaitOutput(fmt.Sprintf(`node n%d +http://(\S+)/`, n+1)))
	}
	process.WaitUntil(s.t, process.Timeout, "a node that leads nothing", func() bool {
		return slices.ContainsFunc(addresses, func(address string) bool {
			s.node.HTTP = address
			status := s.node.Status()
			return status.Ready && !slices.ContainsFunc(status.Groups, func(g process.Group) bool { return g.Role != "follower" })
		})
	})
}

func (s *quotedShop) makeLines(rare ...string) (lines []jsonObject) {
	for n := range 1 + s.IntN(4) {
		sku := fmt.Sprint("S", s.IntN(quotedSKUs))
		if s.IntN(4) == 0 {
			sku = pickOne(s, rare...)
		}
		lines = append(lines, jsonObject{"line": n + 1, "sku": sku, "quantity": 1 + s.IntN(3), "unit_price": "9.99"})
	}
	return lines
}

// makeBasket also reserves some baskets first: the same goods or others, for the same address or none.
func (s *quotedShop) makeBasket(number string) jsonObject {
	basket := jsonObject{"channel": "own_online", "currency": pickOne(s, "EUR", "EUR", "JPY"), "backorder": s.IntN(2) == 0,
		"lines":       s.makeLines("set", "fee", "coming", "coming", "unknown"),
		"destination": jsonObject{"lat": 48 + s.IntN(6), "lon": 8 + s.IntN(6), "region": pickOne(s, "de", "de", "at", "jp")}}
	switch s.IntN(8) {
	case 0:
		basket["pickup"] = jsonObject{}
	case 1:
		basket["pickup"] = jsonObject{"location": fmt.Sprint("p", s.IntN(quotedPlaces))}
	case 2:
		basket["service"] = pickOne(s, "standard", "express")
	}
	if s.IntN(3) == 0 {
		basket["promised_by"] = s.hour.Add(pickOne[time.Duration](s, 3, 30, 200) * time.Hour)
	}
	if s.IntN(5) == 0 {
		basket["reservation"] = "cart-" + number
		if s.IntN(6) > 0 {
			s.post("/v1/reservations", jsonObject{"reservation": basket["reservation"], "owner": "web", "expires": s.hour.Add(24 * time.Hour), "channel": "own_online",
				"lines": pickOne[any](s, basket["lines"], s.makeLines("set")), "destination": pickOne(s, basket["destination"], nil)})
		}
	}
	return basket
}

// readLogEnds returns each group's commit index, and whether no message between groups is on its way.
func (s *quotedShop) readLogEnds() (ends []uint64, quiet bool) {
	status, leaders, busy := s.node.Status(), 0, false
	ends = make([]uint64, len(status.Groups))
	for _, n := range status.Nodes {
		for _, g := range n.Groups {
			if g.Role == "leader" {
				ends[g.Group], leaders, busy = g.Commit, leaders+1, busy || g.LaneMessages > 0 || g.Applied < g.Commit
			}
		}
	}
	return ends, leaders == len(ends) && !busy
}

// quoteWithoutEntry asks until no log has grown during a quote. A quiet group still writes an entry now and then, to
// note a delivery or to keep its watermark moving. A quote that wrote one would do so every time.
func (s *quotedShop) quoteWithoutEntry(basket jsonObject) (answer []byte) {
	for range 10 {
		var before []uint64
		process.WaitUntil(s.t, process.Timeout, "a quiet cluster", func() (quiet bool) { before, quiet = s.readLogEnds(); return quiet })
		answer = s.post("/v1/quotes", basket)
		if after, _ := s.readLogEnds(); slices.Equal(before, after) {
			return answer
		}
	}
	s.t.Fatalf("a log has grown during each of 10 quotes for %v", basket)
	return nil
}

// quotedPlan is what a quote and a decision both say.
type quotedPlan struct {
	Lines []struct {
		Line, Quantity       int
		SKU, Outcome, Reason string
		Parts                []jsonObject
	}
	Deliveries   []jsonObject
	Cost, Policy jsonObject
	Because      string
}

func (s *quotedShop) compareQuote(number string) {
	basket := s.makeBasket(number)
	answer := s.quoteWithoutEntry(basket)
	var quote struct {
		quotedPlan
		At time.Time
	}
	s.check(json.Unmarshal(answer, &quote))

	basket["order"] = number
	var order struct {
		quotedPlan
		Decision struct {
			quotedPlan
			Time time.Time
		}
	}
	s.check(json.Unmarshal(s.post("/v1/orders", basket), &order))
	got := order.Decision
	if got.Lines = order.Lines; got.Time.Hour() != quote.At.Hour() { // a cut-off may lie between them
		return
	}
	for i := range min(len(got.Deliveries), len(quote.Deliveries)) { // an open store begins when the order comes
		ready, _ := time.Parse(time.RFC3339, fmt.Sprint(got.Deliveries[i]["ready_at"]))
		quoted, _ := time.Parse(time.RFC3339, fmt.Sprint(quote.Deliveries[i]["ready_at"]))
		if ready.Sub(quoted).Abs() <= got.Time.Sub(quote.At).Abs() && ready.IsZero() == quoted.IsZero() {
			got.Deliveries[i]["ready_at"], quote.Deliveries[i]["ready_at"] = nil, nil
		}
	}
	text, err := json.Marshal(basket)
	s.check(err)
	if fmt.Sprint(got.quotedPlan) != fmt.Sprint(quote.quotedPlan) {
		s.t.Errorf("%s\n   gets %+v\nquoted %+v", text, got.quotedPlan, quote.quotedPlan)
	}
	s.compared.Write(append(text, answer...))
}
