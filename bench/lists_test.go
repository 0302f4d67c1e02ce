package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/topology/retail"
)

// BenchmarkListPage times linearizable pages of 50 over a million orders, from the request to its JSON.
func BenchmarkListPage(b *testing.B) {
	const orders, batch = 1_000_000, 50_000
	cfg := Config{Nodes: 1, Durability: "memory", Rate: 1, Duration: time.Second, HotMemory: 1 << 30, State: 1 << 30, Workload: Workload{SKUs: 2000, Locations: 8, Units: 1000}}
	cfg.setDefaults()
	r := newDecideRun(cfg, io.Discard)
	r.shop.began = r.shop.began.Add(-orders * time.Millisecond)
	_, err := r.run(b.Context(), "lists", r.meter.recordReplicated, func(ctx context.Context, _ *Report) error {
		err := r.loadShop(ctx)
		for n := 1; n <= orders && err == nil; n++ {
			r.shop.began = r.shop.began.Add(time.Millisecond)
			if r.orders[n%len(r.orders)].addRecord(r.shop.orderWithID(fmt.Sprint("W-", n), n)); n%batch == 0 {
				err = r.offerAll(ctx, retail.TopicSales)
			}
		}
		if err != nil {
			return err
		}
		n := r.cluster.Nodes[0]
		api, err := httpapi.New(httpapi.Config{Cluster: n, Plan: n.Plan, Features: retailapi.Features(), Decoder: n.Decoder, Encoder: n.Encoder, Timeout: 5 * time.Minute})
		if err == nil {
			timePages(b, api, r.shop.began.Add(-orders/2*time.Millisecond))
			fmt.Printf("the index takes %.0f MiB\n", sumMetric(r.cluster, "anabranch_index_bytes")/(1<<20))
		}
		return err
	})
	if err != nil {
		b.Fatal(err)
	}
}

func timePages(b *testing.B, api http.Handler, middle time.Time) {
	var answer struct {
		Items           []json.RawMessage
		Since, Customer string
	}
	get := func(path string) time.Duration {
		w, began := httptest.NewRecorder(), time.Now()
		api.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
		took := time.Since(began)
		if err := json.Unmarshal(w.Body.Bytes(), &answer); err != nil || w.Code != http.StatusOK || answer.Since != "" {
			b.Errorf("GET %s = %d %.200s, since %q; want a page of all orders", path, w.Code, w.Body, answer.Since)
		}
		return took
	}
	fmt.Printf("the first page waits %v for the index\n", get("/v1/orders").Round(time.Millisecond))
	get("/v1/customers/loyalty/4711")
	for _, query := range []string{"", "until=" + middle.UTC().Format(time.RFC3339), "state=reserved&location=place-03", "state=failed", "state=failed&state=backordered",
		"sku=sku-0042", "prefix=w-99999", "customer=" + answer.Customer} {
		b.Run("orders?"+query, func(b *testing.B) {
			var times []time.Duration
			for b.Loop() {
				times = append(times, get("/v1/orders?"+query))
			}
			slices.Sort(times)
			b.ReportMetric(times[len(times)/2].Seconds()*1000, "p50-ms")
			b.ReportMetric(times[len(times)-1].Seconds()*1000, "max-ms")
			b.ReportMetric(float64(len(answer.Items)), "items")
		})
	}
}
