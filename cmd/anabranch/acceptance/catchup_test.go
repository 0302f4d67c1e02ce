package acceptance

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"anabranch.dev/connectors/kafka/embedded"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// Goods and an order for them wait in Kafka when the cluster first starts. It stays behind for as
// long as the test keeps reference data from it.
func TestCatchUp(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	broker, err := embedded.Start(embedded.Config{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := broker.Close(); err != nil {
			t.Error(err)
		}
	})
	f := newFleet(t, broker.Addr(), newKey(t), ", groups: 2", nil)
	s := newShop(t, broker.Addr())
	s.send("reference", location("shop", true))
	s.flush()

	client, err := kgo.NewClient(kgo.SeedBrokers(broker.Addr()))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	goods := envelope("stock.received", "goods") + `"sku":"A","location":"shop","pool":"store","quantity":2,"document":"goods"}`
	if err := client.ProduceSync(t.Context(),
		&kgo.Record{Topic: "retail.sales", Value: []byte(order("waited", 1)), Timestamp: time.Now()},
		&kgo.Record{Topic: "retail.stock", Value: []byte(goods), Timestamp: time.Now().Add(-time.Second)}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	withheld := broker.Cluster().Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: "retail.reference", Err: kerr.NotLeaderForPartition, Count: -1})
	for i := range f.nodes {
		f.start(i)
	}
	process.Start(t, "cluster", "init", "--addr", f.nodes[0].HTTP) // which waits until they are ready
	node, body := f.nodes[0], order("by-http", 1)
	process.WaitUntil(t, long, "the status to show the backlog", func() bool {
		_, out := node.RunCommand("cluster", "status")
		return strings.Contains(out, "the cluster is catching up: it has reached 20") && strings.Contains(out, "2 records are left")
	})
	process.WaitUntil(t, long, "the order to be refused for the backlog", func() bool {
		resp, answer := postOrder(t, node, body)
		if resp.StatusCode == http.StatusOK {
			t.Fatalf("the order has overtaken the backlog: %s", answer)
		}
		return resp.StatusCode == http.StatusServiceUnavailable && resp.Header.Get("Retry-After") != "" && strings.Contains(answer, "catching up")
	})

	withheld.Remove()
	process.WaitUntil(t, long, "the order to be decided", func() bool {
		resp, _ := postOrder(t, node, body)
		return resp.StatusCode == http.StatusOK
	})
	for _, id := range []string{"waited", "by-http"} {
		var got struct{ Reserved int }
		if err := node.Get("/v1/orders/"+id, &got); err != nil || got.Reserved != 1 {
			t.Errorf("order %s has %d units reserved, %v; want 1", id, got.Reserved, err)
		}
	}
	process.WaitUntil(t, long, "all to be well", func() bool {
		_, out := node.RunCommand("cluster", "status")
		return strings.Contains(out, "All is well")
	})
}

func postOrder(t *testing.T, node *process.Node, body string) (resp *http.Response, answer string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+node.HTTP+"/v1/orders", strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header = http.Header{"Content-Type": {"application/json"}, "Idempotency-Key": {"once"}}
	if resp, err = http.DefaultClient.Do(req); err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp, string(text)
}
