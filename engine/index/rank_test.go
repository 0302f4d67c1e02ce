package index_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"anabranch.dev/engine/index/indextest"
	"anabranch.dev/internal/app/assembly"
)

// Each node has one of the two groups, so a page is merged from parts that have travelled between nodes.
func TestRankHoldsAcrossPagesAndNodes(t *testing.T) {
	s := openShop(t, 2, func(cfg *assembly.Config) {
		cfg.Groups, cfg.Shards, cfg.ReplicationFactor, cfg.Durability = 2, 2, 1, "memory"
	})
	s.SendEvent("stock.counted", "'sku':'mug','location':'DC','quantity':9")
	var failed []string
	for n := range 66 { // the oldest is placed first, and has the highest number
		failed = append(failed, fmt.Sprint("F-", 99-n))
		s.PlaceOrder(indextest.Order{Number: failed[n], Location: "A", SKU: "lamp", Second: n}, "")
	}
	for number, promise := range map[string]int{"promised-first": 90_000, "promised-later": 99_000} {
		s.SendEvent("order.placed", "'order':'%s','channel':'own_online','currency':'EUR','promised_by':'%s',"+
			"'lines':[{'line':1,'sku':'lamp','quantity':1,'unit_price':'2'}]", number, indextest.TimeOf(promise))
	}
	for _, number := range []string{"held", "calm"} {
		s.PlaceOrder(indextest.Order{Number: number, Location: "B", SKU: "mug", Second: -1}, "")
	}
	s.AwaitDecisions()
	s.SendEvent("order.intervened", "'order':'held','action':'hold','author':'ann','reason':'unpaid'")

	queue := slices.Concat([]string{"promised-first", "promised-later"}, failed, []string{"held"})
	const ranked = "orders?sort=urgency&limit=25"
	for s.Node = range s.APIs {
		s.WantList(ranked, "order", queue...)
	}
	s.WantList(ranked+"&location=B", "order", "held")
	s.WantList(ranked+"&prefix=f-9", "order", failed[:10]...)
	s.WantList(ranked+"&from="+indextest.TimeOf(3)+"&until="+indextest.TimeOf(40), "order", failed[3:40]...)

	s.SendEvent("order.cancelled", "'order':'promised-first'")
	s.WantList(ranked, "order", queue[1:]...)

	s.WantProblem("orders?sort=oldest", http.StatusUnprocessableEntity, "want urgency")
	for from, to := range map[string]string{ranked: "orders?limit=25", "orders?limit=25": ranked} {
		var page struct{ Next string }
		s.Check(json.Unmarshal(s.Call(http.MethodGet, from, "").Body.Bytes(), &page))
		s.WantProblem(to+"&after="+page.Next, http.StatusUnprocessableEntity, "invalid cursor")
	}
}
