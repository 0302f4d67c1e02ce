package retailapi_test

import (
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/report"
	"anabranch.dev/engine/index/indextest"
	"anabranch.dev/internal/app/assembly"
)

// BenchmarkOtherNode compares the reads of the one node that has the state with those of a node that has none.
func BenchmarkOtherNode(b *testing.B) {
	const customers, skus, senders = 20_000, 2000, 32
	s := openShop(b, 2, func(cfg *assembly.Config) { cfg.ReplicationFactor, cfg.Durability = 1, "memory" })
	holder := slices.Index(s.Cluster.Nodes, s.Cluster.Leader(0))
	s.Node = holder
	var sending sync.WaitGroup
	for sender := range senders {
		own := *s
		sending.Go(func() {
			for i := sender; i < customers; i += senders {
				if own.Events = 3 * i; i < skus {
					own.SendEvent("product", "'sku':'sku-%d','brand':'brand-%d','category':'category-%d'", i, i%7, i%20)
				}
				own.SendEvent("sale.completed", "'receipt':'%d','location':'A','channel':'own_store','currency':'EUR','customer':[{'type':'loyalty','value':'%[1]d'}],"+
					"'lines':[{'line':1,'sku':'sku-%d','quantity':1,'unit_price':'3'}]", i, i*7%skus)
			}
		})
	}
	sending.Wait()
	s.Events = 3 * customers
	s.Call(http.MethodGet, "sales", "") // the index catches up
	for name, at := range map[string]int{"holder": holder, "other": 1 - holder} {
		n := s.Cluster.Nodes[at]
		for _, measure := range []string{"customers", "penetration"} {
			b.Run(measure+"/"+name, func(b *testing.B) {
				for b.Loop() {
					_, err := report.Compute(b.Context(), report.Source{Plan: n.Plan, Viewer: n}, report.Question{Measure: measure, Consistency: connectors.Linearizable}, nil)
					s.Check(err)
				}
			})
		}
		b.Run("page/"+name, func(b *testing.B) {
			for s.Node = at; b.Loop(); {
				s.Call(http.MethodGet, "sales", "")
			}
		})
		b.Run("feed/"+name, func(b *testing.B) {
			watched, times := n.Watch(b.Context()), []time.Duration(nil)
			for s.Node = holder; b.Loop(); {
				began, order := time.Now(), fmt.Sprint("W-", s.Events)
				s.PlaceOrder(indextest.Order{Number: order, Location: "A", SKU: "none"}, "")
				for (<-watched).Record.Key != order {
				}
				times = append(times, time.Since(began))
			}
			slices.Sort(times)
			b.ReportMetric(float64(times[len(times)/2].Microseconds()), "p50-µs")
		})
	}
}
