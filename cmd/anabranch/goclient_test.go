package main

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"anabranch.dev/connectors/client"
	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/reload"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func newGoClient(t *testing.T, cfg client.Config) *client.Client {
	t.Helper()
	c, err := client.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.CloseIdleConnections)
	return c
}

func newTeapotCount(id string, quantity int64) client.Event {
	return client.Event{ID: id, Data: &event.StockCounted{SKU: "teapot", Location: "harbour", Quantity: quantity}}
}

func newTeapotOrder(number string) *event.OrderPlaced {
	return &event.OrderPlaced{Order: number, Channel: "own_online", Currency: "EUR",
		Lines: []event.Line{{Line: 1, SKU: "teapot", Quantity: 1, UnitPrice: 24 * state.One}}}
}

func expectProblem(t *testing.T, err error, code, field string) {
	t.Helper()
	if p, ok := errors.AsType[*client.Problem](err); !ok || p.Code != code || p.Field != field || client.IsTemporary(err) {
		t.Errorf("error = %v; want the problem %s with the field %q", err, code, field)
	}
}

func TestGoClientWithTLSAndToken(t *testing.T) {
	dir := t.TempDir()
	secure(t, dir)
	node := process.StartServe(t, serveConfig(t, dir, "n1", startKafka(t), fmt.Sprintf(
		"http: {tls: {cert_file: %s/http.pem, key_file: %[1]s/http.key}, auth: {tokens_file: %[1]s/tokens}}\n", dir)))
	authorities, err := reload.ReadAuthorities(dir + "/http.pem")
	if err != nil {
		t.Fatal(err)
	}
	cfg := client.Config{Addresses: []string{node.HTTP}, TLS: &tls.Config{RootCAs: authorities}}
	_, err = newGoClient(t, cfg).Send(t.Context(), newTeapotCount("c-0", 1))
	expectProblem(t, err, "token_missing", "")

	cfg.Token = "a-token-of-the-shop"
	c := newGoClient(t, cfg)
	checkGoClientEvents(t, c)
	checkGoClientOrders(t, c)

	_, err = client.Get[struct{}](t.Context(), c, nil, "orders", "no/such order")
	expectProblem(t, err, "not_found", "")
	for name, want := range map[string]string{"orders": `query parameters: "colour"`, "policies": "has no items"} {
		query := map[string]url.Values{"orders": {"colour": {"red"}}}[name]
		var last error
		for _, last = range client.List[struct{}](t.Context(), c, query, name) {
		}
		if last == nil || !strings.Contains(last.Error(), want) {
			t.Errorf("list %s = %v; want an error with %q", name, last, want)
		}
	}
}

func checkGoClientEvents(t *testing.T, c *client.Client) {
	for _, want := range []string{client.Applied, client.Duplicate} {
		if result, err := c.Send(t.Context(), newTeapotCount("c-1", 0)); err != nil || result.Outcome != want {
			t.Errorf("Send() = %+v, %v; want %s", result, err, want)
		}
	}
	_, err := c.Send(t.Context(), newTeapotCount("c-2", -1))
	expectProblem(t, err, "quantity_invalid", "quantity")

	results, err := c.SendBatch(t.Context(), []client.Event{newTeapotCount("c-3", -1), newTeapotCount("c-4", 1)})
	failed, ok := errors.AsType[*client.EventError](err)
	if !ok || failed.ID != "c-3" || failed.Result.DeadLetter == "" ||
		len(results) != 2 || results[1].Outcome != client.Applied {
		t.Errorf("SendBatch() = %+v, %v; want a dead letter, then an applied event", results, err)
	}
}

// checkGoClientOrders needs a stock of one teapot.
func checkGoClientOrders(t *testing.T, c *client.Client) {
	feed, err := c.OpenFeed(t.Context(), "allocation.decided", "allocation.failed")
	if err != nil {
		t.Fatal(err)
	}
	defer feed.Close()
	for _, outcome := range []string{"allocated", "failed"} {
		placed, err := c.PlaceOrder(t.Context(), "key-"+outcome, newTeapotOrder("W-"+outcome))
		if err != nil || placed.Lines[0].Outcome != outcome || placed.Decision.Failed != (outcome == "failed") {
			t.Fatalf("PlaceOrder() = %+v, %v; want %s", placed, err, outcome)
		}
		record, err := feed.Next()
		decided, ok := record.Data.(*event.AllocationDecided)
		if !ok || record.ID != placed.Decision.ID || record.Cause.ID != "key-"+outcome ||
			decided.Cost != placed.Decision.Cost {
			t.Errorf("Next() = %s, %v; want the decision %+v", record.Value, err, placed.Decision)
		}
	}
	_, err = c.PlaceOrder(t.Context(), "key-allocated", newTeapotOrder("W-other"))
	expectProblem(t, err, "idempotency_key_reused", "")
}

// startKillingProxy returns an address for a node. If isFatal says so when the node responds with a decision, the
// node is killed and the caller's connection breaks.
func startKillingProxy(t *testing.T, node *process.Node, isFatal func() bool) string {
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: node.HTTP})
	proxy.ErrorHandler = func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) }
	proxy.ModifyResponse = func(r *http.Response) error {
		if r.Request.URL.Path == "/v1/orders" && r.StatusCode == http.StatusOK && isFatal() {
			node.Kill()
			return errors.New("the response is lost")
		}
		return nil
	}
	server := httptest.NewServer(proxy)
	t.Cleanup(server.Close)
	return server.URL
}

// The leader is killed after it has decided an order, but before the client has the response. Other orders are under
// way. Every call succeeds, and every order reserves once.
func TestGoClientOutlivesItsNode(t *testing.T) {
	const callers, ordersEach, fatalOrder = 6, 5, 8
	nodes, _ := serveThree(t, t.TempDir(), startKafka(t))
	if code, out := nodes[0].RunCommand("cluster", "init"); code != ui.ExitOK {
		t.Fatalf("cluster init = %d: %s", code, out)
	}
	lead := leader(t, nodes)
	var decisions atomic.Int64
	isFatal := func() bool { return decisions.Add(1) == fatalOrder }
	cfg := client.Config{RetryFor: process.Timeout}
	for i := range nodes {
		cfg.Addresses = append(cfg.Addresses, startKillingProxy(t, nodes[(lead+i)%len(nodes)], isFatal))
	}
	stock(nodes[lead], "kettle", 1) // waits until the leader accepts events, so that the client stays with it
	c := newGoClient(t, cfg)
	if _, err := c.Send(t.Context(), newTeapotCount("c-1", 1000)); err != nil {
		t.Fatal(err)
	}

	var running sync.WaitGroup
	for caller := range callers {
		running.Go(func() {
			for i := range ordersEach {
				number := fmt.Sprintf("W-%d-%d", caller, i)
				placed, err := c.PlaceOrder(t.Context(), "key-"+number, newTeapotOrder(number))
				if err != nil || placed.Order != number || placed.Decision.Attempt != 1 ||
					placed.Lines[0].Outcome != "allocated" {
					t.Errorf("PlaceOrder(%s) = %+v, %v; want its first decision", number, placed, err)
				}
			}
		})
	}
	running.Wait()
	if decisions.Load() <= callers*ordersEach {
		t.Errorf("the nodes sent %d decisions; want more than one for some order", decisions.Load())
	}

	teapots, err := client.Get[struct{ Places []struct{ Reserved int } }](t.Context(), c, nil, "stock", "teapot")
	if err != nil || len(teapots.Places) != 1 || teapots.Places[0].Reserved != callers*ordersEach {
		t.Errorf("stock = %+v, %v; want %d reserved", teapots, err, callers*ordersEach)
	}
	listed := 0
	for _, err := range client.List[struct{}](t.Context(), c, url.Values{"limit": {"7"}}, "decisions") {
		if err != nil {
			t.Fatal(err)
		}
		listed++
	}
	if listed != callers*ordersEach {
		t.Errorf("%d decisions are listed; want %d", listed, callers*ordersEach)
	}
}

// The guide's program is built as a module of its own, from the module cache, and prints what the guide shows.
func TestGoClientGuide(t *testing.T) {
	tier.Require(t, tier.CI)
	snippets := readSnippets(t, "docs/guides/go-client.md")
	program, want := snippets[1].text, snippets[2].text
	tree, err := filepath.Abs(moduleRoot)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	clitest.WriteFile(t, dir, "main.go", program)
	for _, name := range []string{"go.mod", "go.sum"} { // the tree's requirements are in the module cache
		text, err := os.ReadFile(filepath.Join(tree, name))
		if err != nil {
			t.Fatal(err)
		}
		clitest.WriteFile(t, dir, name, string(text))
	}
	runInModule := func(name string, args ...string) string {
		cmd := exec.CommandContext(t.Context(), name, args...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "GOPROXY=off", "GOWORK=off")
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %v\n%s", cmd.Args, err, out)
		}
		return string(out)
	}
	runInModule("go", "mod", "edit", "-module=example.org/shop", "-require=anabranch.dev@v0.0.0",
		"-replace=anabranch.dev="+tree, "-replace=github.com/DataDog/zstd="+tree+"/state/pebblestate/zstd")
	runInModule("go", "build", "-o", "shop", ".")

	dev := process.StartDev(t, "--no-sample", "--kafka-port", "0")
	for range 2 { // the second run repeats every id and key, and so changes nothing
		if got := runInModule(filepath.Join(dir, "shop"), dev.HTTP); got != want {
			t.Errorf("the program prints:\n%swant:\n%s", got, want)
		}
	}
}
