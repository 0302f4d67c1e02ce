package index_test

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
	"anabranch.dev/connectors/kafka/embedded"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/assembly"
	"anabranch.dev/topology/retail"
)

// shop is a retail cluster in this process, used through its API.
type shop struct {
	testing.TB
	key       wire.Key
	configure func(int, *assembly.Config)
	cluster   *assembly.Cluster
	apis      []http.Handler
	stop      func()
	node      int    // that is asked
	token     string // that asks
	audited   []string
	events    int
}

const shards = 4

func openShop(t testing.TB, nodes int, configure func(*assembly.Config)) *shop {
	s, dir := &shop{TB: t, token: "all", apis: make([]http.Handler, nodes)}, t.TempDir()
	plan, err := retail.Plan()
	s.check(err)
	broker, err := embedded.Start(embedded.Config{Topics: assembly.BrokerTopics(plan)})
	s.check(err)
	t.Cleanup(func() { s.stop(); s.check(broker.Close()) })
	s.key, err = wire.CreateKey(filepath.Join(dir, "key"))
	s.check(err)
	s.configure = func(i int, cfg *assembly.Config) {
		cfg.Dir, cfg.Key, cfg.Kafka.Brokers, cfg.Shards = filepath.Join(dir, fmt.Sprint(i)), s.key, []string{broker.Addr()}, shards
		cfg.Log = slog.New(slog.DiscardHandler)
		configure(cfg)
	}
	s.startNodes()
	return s
}

func (s *shop) check(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *shop) startNodes() {
	c, err := assembly.OpenCluster(len(s.apis), retail.Plan, s.configure)
	s.check(err)
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	done := make(chan error, 1)
	go func() { done <- c.Run(ctx) }()
	s.cluster, s.stop = c, sync.OnceFunc(func() { cancel(); s.check(<-done) })
	s.check(c.Ready(ctx))
	for i, n := range c.Nodes {
		s.apis[i], err = httpapi.New(httpapi.Config{Cluster: n, Plan: n.Plan, Decoder: n.Decoder, Encoder: n.Encoder, Timeout: time.Minute, Tokens: []string{"all"},
			NamedTokens: []httpapi.Token{{Secret: "of-B", Roles: []httpapi.Role{httpapi.RoleStock, httpapi.RoleOrders, httpapi.RoleAct}, Locations: []string{"B"}}},
			Audit: func(_ context.Context, _, _ string, customers []string) error {
				s.audited = append(s.audited, customers...)
				return nil
			}})
		s.check(err)
	}
}

// call repeats a request that has met an election.
func (s *shop) call(method, path, body string) (w *httptest.ResponseRecorder) {
	if !strings.HasPrefix(path, "/") {
		path = "/v1/" + path
	}
	s.await(path, func() bool {
		r := httptest.NewRequest(method, path, strings.NewReader(body))
		r.Header.Set("Authorization", "Bearer "+s.token)
		w = httptest.NewRecorder()
		s.apis[s.node].ServeHTTP(w, r)
		return w.Code < http.StatusServiceUnavailable
	})
	return w
}

func (s *shop) await(what string, done func() bool) {
	s.Helper()
	for deadline, tick := time.Now().Add(time.Minute), time.Tick(20*time.Millisecond); !done(); <-tick {
		if time.Now().After(deadline) {
			s.Fatalf("%s: not within a minute", what)
		}
	}
}

// sendEvent takes the fields as JSON with single quotes.
func (s *shop) sendEvent(kind, fields string, args ...any) {
	s.Helper()
	s.events++
	if !strings.Contains(fields, "'time'") {
		fields += ",'time':'" + time.Now().Format(time.RFC3339Nano) + "'"
	}
	body := fmt.Sprintf("{'source':'test','id':'%d','type':'%s',%s}", s.events, kind, fmt.Sprintf(fields, args...))
	if w := s.call(http.MethodPost, "events", strings.ReplaceAll(body, "'", `"`)); w.Code != http.StatusOK {
		s.Fatalf("%s = %d %s", body, w.Code, w.Body)
	}
}

// readList follows all pages, and returns some fields of each item.
func (s *shop) readList(query, fields string) (items []string, since string) {
	s.Helper()
	for after := ""; ; {
		var page struct {
			Items       []map[string]any
			Next, Since string
		}
		w := s.call(http.MethodGet, query+"&after="+after, "")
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

func (s *shop) wantList(query, fields string, want ...string) {
	s.Helper()
	if got, _ := s.readList(query, fields); strings.Join(got, ", ") != strings.Join(want, ", ") {
		s.Errorf("%s on node %d = %q; want %q", query, s.node, got, want)
	}
}

func (s *shop) wantProblem(query string, status int, text string) {
	s.Helper()
	if w := s.call(http.MethodGet, query, ""); w.Code != status || !strings.Contains(w.Body.String(), text) {
		s.Errorf("%s = %d %s; want %d with %q", query, w.Code, w.Body, status, text)
	}
}
