// Package indextest runs a shop's cluster in a test's process, and reads its lists through the HTTP API.
//
// The caller brings the plan and the routes, so a test links only the operators that it needs. What the
// package starts ends with the test, and any fault fails the test.
//
// Start at [OpenShop].
package indextest

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/kafka/embedded"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/topology"
)

// Program is what the nodes of a [Shop] run. Plan is required.
type Program struct {
	Plan     func() (*topology.Plan, error)
	Features []httpapi.Feature
	Formats  []wire.Format
}

// Shop is a cluster in this process, used through its API.
type Shop struct {
	testing.TB
	Key     wire.Key
	Cluster *assembly.Cluster
	APIs    []http.Handler // by node
	Stop    func()         // stops all nodes and waits for them
	Node    int            // that is asked
	Token   string         // that asks: "all", or "of-B", which is limited to the location B
	Audited []string       // the customers about whom something was read
	Events  int            // the id of the last event

	program   Program
	configure func(int, *assembly.Config)
}

// Shards is how many shards a [Shop] has, unless it is configured otherwise.
const Shards = 4

// OpenShop starts a cluster and waits until it is ready. configure may change each node's configuration.
func OpenShop(t testing.TB, p Program, nodes int, configure func(*assembly.Config)) *Shop {
	s, dir := &Shop{TB: t, Token: "all", APIs: make([]http.Handler, nodes), program: p}, t.TempDir()
	plan, err := p.Plan()
	s.Check(err)
	broker, err := embedded.Start(embedded.Config{Topics: assembly.BrokerTopics(plan)})
	s.Check(err)
	t.Cleanup(func() { s.Stop(); s.Check(broker.Close()) })
	s.Key, err = wire.CreateKey(filepath.Join(dir, "key"))
	s.Check(err)
	s.configure = func(i int, cfg *assembly.Config) {
		cfg.Dir, cfg.Key, cfg.Kafka.Brokers, cfg.Shards = filepath.Join(dir, fmt.Sprint(i)), s.Key, []string{broker.Addr()}, Shards
		cfg.Formats, cfg.Log = p.Formats, slog.New(slog.DiscardHandler)
		configure(cfg)
	}
	s.StartNodes()
	return s
}

// Check ends the test on an error.
func (s *Shop) Check(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// StartNodes starts the nodes on their directories, and waits until they are ready.
func (s *Shop) StartNodes() {
	c, err := assembly.OpenCluster(len(s.APIs), s.program.Plan, s.configure)
	s.Check(err)
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	done := make(chan error, 1)
	go func() { done <- c.Run(ctx) }()
	s.Cluster, s.Stop = c, sync.OnceFunc(func() { cancel(); s.Check(<-done) })
	s.Check(c.Ready(ctx))
	for i, n := range c.Nodes {
		s.APIs[i], err = httpapi.New(httpapi.Config{Cluster: n, Plan: n.Plan, Decoder: n.Decoder, Encoder: n.Encoder,
			Features: s.program.Features, Timeout: time.Minute, Tokens: []string{"all"},
			NamedTokens: []access.Token{{Secret: "of-B", Roles: []access.Role{access.RoleStock, access.RoleOrders, access.RoleAct}, Locations: []string{"B"}}},
			Audit: func(_ context.Context, _, _ string, customers []string) error {
				s.Audited = append(s.Audited, customers...)
				return nil
			}})
		s.Check(err)
	}
}

// Call repeats a request that has met an election.
func (s *Shop) Call(method, path, body string) (w *httptest.ResponseRecorder) {
	if !strings.HasPrefix(path, "/") {
		path = "/v1/" + path
	}
	s.Await(path, func() bool {
		r := httptest.NewRequest(method, path, strings.NewReader(body))
		r.Header.Set("Authorization", "Bearer "+s.Token)
		w = httptest.NewRecorder()
		s.APIs[s.Node].ServeHTTP(w, r)
		return w.Code < http.StatusServiceUnavailable
	})
	return w
}

// Await waits until done returns true.
func (s *Shop) Await(what string, done func() bool) {
	s.Helper()
	for deadline, tick := time.Now().Add(time.Minute), time.Tick(20*time.Millisecond); !done(); <-tick {
		if time.Now().After(deadline) {
			s.Fatalf("%s: not within a minute", what)
		}
	}
}

// SendEvent takes the fields as JSON with single quotes.
func (s *Shop) SendEvent(kind, fields string, args ...any) {
	s.Helper()
	s.Events++
	if !strings.Contains(fields, "'time'") {
		fields += ",'time':'" + time.Now().Format(time.RFC3339Nano) + "'"
	}
	body := fmt.Sprintf("{'source':'test','id':'%d','type':'%s',%s}", s.Events, kind, fmt.Sprintf(fields, args...))
	if w := s.Call(http.MethodPost, "events", strings.ReplaceAll(body, "'", `"`)); w.Code != http.StatusOK {
		s.Fatalf("%s = %d %s", body, w.Code, w.Body)
	}
}

// ReadList follows all pages, and returns some fields of each item.
func (s *Shop) ReadList(query, fields string) (items []string, since string) {
	s.Helper()
	for after := ""; ; {
		var page struct {
			Items       []map[string]any
			Next, Since string
		}
		w := s.Call(http.MethodGet, query+"&after="+after, "")
		if err := json.Unmarshal(w.Body.Bytes(), &page); err != nil || w.Code != http.StatusOK || after != "" && len(page.Items) == 0 {
			s.Fatalf("%s after %q = %d %s", query, after, w.Code, w.Body)
		}
		for _, item := range page.Items {
			var values []string
			for name := range strings.FieldsSeq(fields) {
				values = append(values, fmt.Sprint(item[name]))
			}
			items = append(items, strings.Join(values, " "))
		}
		if after = page.Next; after == "" {
			return items, page.Since
		}
	}
}

// WantList compares what [Shop.ReadList] returns.
func (s *Shop) WantList(query, fields string, want ...string) {
	s.Helper()
	if got, _ := s.ReadList(query, fields); strings.Join(got, ", ") != strings.Join(want, ", ") {
		s.Errorf("%s on node %d = %q; want %q", query, s.Node, got, want)
	}
}

// WantProblem expects a request to be refused.
func (s *Shop) WantProblem(query string, status int, text string) {
	s.Helper()
	if w := s.Call(http.MethodGet, query, ""); w.Code != status || !strings.Contains(w.Body.String(), text) {
		s.Errorf("%s = %d %s; want %d with %q", query, w.Code, w.Body, status, text)
	}
}

// Order is an order for one unit, with the state that a test expects of it.
type Order struct {
	Number, Location, SKU, State string
	Second                       int // its time; see [TimeOf]
}

var opening = time.Now().Add(-time.Hour).Truncate(time.Second).UTC()

// TimeOf formats a time that is so many seconds after the shop opened, an hour before the test began.
func TimeOf(second int) string {
	return opening.Add(time.Duration(second) * time.Second).Format(time.RFC3339)
}

// PlaceOrder sends an order. customer holds its identifiers, as JSON with single quotes.
func (s *Shop) PlaceOrder(o Order, customer string) {
	s.Helper()
	s.SendEvent("order.placed", "'order':'%s','time':'%s','channel':'own_online','location':'%s','currency':'EUR','customer':[%s],'lines':[{'line':1,'sku':'%s','quantity':1,'unit_price':'2'}]",
		o.Number, TimeOf(o.Second), o.Location, customer, o.SKU)
}

// AwaitDecisions waits until no order is being decided.
func (s *Shop) AwaitDecisions() {
	s.Await("the last decision", func() bool {
		open, _ := s.ReadList("orders?state=deciding&limit=1000", "order")
		return len(open) == 0
	})
}
