package index_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/engine/index/indextest"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/ordering"
	"anabranch.dev/topology/retail/outline"
)

// openShop runs only stock and orders, with the routes that every plan has.
func openShop(t testing.TB, nodes int, configure func(*assembly.Config)) *indextest.Shop {
	buildPlan := func() (*topology.Plan, error) { return outline.BuildPart(&ordering.Feature{}) }
	return indextest.OpenShop(t, indextest.Program{Plan: buildPlan}, nodes, configure)
}

func compareOrders(s *indextest.Shop, orders []indextest.Order) {
	s.Helper()
	s.AwaitDecisions()
	slices.SortFunc(orders, func(a, b indextest.Order) int { return cmp.Or(b.Second-a.Second, cmp.Compare(a.Number, b.Number)) })
	for query, selects := range map[string]func(indextest.Order) bool{
		"":                             func(indextest.Order) bool { return true },
		"state=failed&state=cancelled": func(o indextest.Order) bool { return o.State != "reserved" },
		"location=DC":                  func(o indextest.Order) bool { return o.State == "reserved" },
		"location=B&sku=mug":           func(o indextest.Order) bool { return o.Location == "B" && o.SKU == "mug" },
		"prefix=w-1":                   func(o indextest.Order) bool { return strings.HasPrefix(o.Number, "W-1") },
		"from=" + indextest.TimeOf(3) + "&until=" + indextest.TimeOf(6): func(o indextest.Order) bool { return o.Second >= 3 && o.Second < 6 },
	} {
		var want []string
		for _, o := range orders {
			if selects(o) {
				want = append(want, o.Number+" ["+o.State+"]")
			}
		}
		for s.Node = range s.APIs {
			s.WantList("orders?limit=7&"+query, "order states", want...)
		}
	}
}

// Many orders have the same time, and they do not come in its order.
func TestPagesEqualOrdersThroughMovesAndRestart(t *testing.T) {
	for _, factor := range []int{0, 1} {
		t.Run(fmt.Sprint("factor ", factor), func(t *testing.T) {
			t.Parallel()
			comparePagesThroughMoves(t, factor)
		})
	}
}

func comparePagesThroughMoves(t *testing.T, factor int) {
	s, random := openShop(t, 3, func(cfg *assembly.Config) { cfg.Groups, cfg.Shards, cfg.ReplicationFactor = 2, 2, factor }), rand.New(rand.NewPCG(1, 2)) // too few to reserve one
	s.SendEvent("stock.counted", "'sku':'mug','location':'DC','quantity':1000")
	var orders []indextest.Order
	for round := range 3 {
		for i := range orders {
			if o := &orders[i]; o.State == "reserved" && random.IntN(4) == 0 {
				s.SendEvent("order.cancelled", "'order':'%s'", o.Number)
				o.State = "cancelled"
			}
		}
		for range 25 {
			o := indextest.Order{Number: fmt.Sprint("W-", len(orders)), Location: []string{"A", "B"}[random.IntN(2)], SKU: "mug", State: "reserved", Second: random.IntN(10)}
			if random.IntN(4) == 0 {
				o.SKU, o.State = "lamp", "failed"
			}
			s.PlaceOrder(o, "")
			orders = append(orders, o)
		}
		for shard := 0; round > 0 && shard < 2; shard++ {
			s.Await("a move", func() bool { return s.Cluster.Nodes[0].Move(t.Context(), shard, (shard+round)%2) == nil })
		}
		compareOrders(s, orders)
	}
	s.Stop()
	s.StartNodes()
	compareOrders(s, orders)
}

// The memory is so small that the changed keys do not fit either.
func TestFullIndexKeepsTheNewestAndSaysSo(t *testing.T) {
	const orders, memory = 200, 8 << 10
	s := openShop(t, 1, func(cfg *assembly.Config) { cfg.IndexMemory, cfg.Durability = memory, "memory" })
	s.SendEvent("product", "'sku':'mug','time':'%s'", indextest.TimeOf(-1))
	for n := range orders {
		s.PlaceOrder(indextest.Order{Number: fmt.Sprint("order-", n), Location: "A", SKU: "mug", Second: n}, "")
	}
	got, since := s.ReadList("orders?", "order")
	for i, number := range got {
		if want := fmt.Sprint("order-", orders-1-i); number != want {
			t.Fatalf("order %d = %s; want %s", i, number, want)
		}
	}
	if dropped := indextest.TimeOf(orders - 1 - len(got)); len(got) < 20 || since != strings.Replace(dropped, "Z", ".000001Z", 1) {
		t.Errorf("%d orders since %q; want 20 or more, since just after %s", len(got), since, dropped)
	}
	if bytes, _ := s.Cluster.Nodes[0].Metrics.SumMetric("anabranch_index_bytes"); bytes > memory || bytes < memory/2 {
		t.Errorf("the index takes %v bytes; want at most %d, and most of them", bytes, memory)
	}
	s.WantList("products?", "sku", "mug")
}

func TestIndexThatIsOff(t *testing.T) {
	openShop(t, 1, func(cfg *assembly.Config) { cfg.IndexMemory = -1 }).WantProblem("orders", http.StatusNotFound, "limits.index_memory")
}

func TestIndexFollowsTheReplicas(t *testing.T) {
	factor := 0
	s := openShop(t, 2, func(cfg *assembly.Config) { cfg.ReplicationFactor = factor })
	s.PlaceOrder(indextest.Order{Number: "W-1", Location: "A", SKU: "mug"}, "")
	for _, factor = range []int{1, 2} {
		s.Stop()
		s.StartNodes()
		s.Await(fmt.Sprint(factor, " indexes"), func() bool {
			indexes := 0
			for s.Node = range s.APIs {
				s.WantList("orders?", "order", "W-1")
				if bytes, _ := s.Cluster.Nodes[s.Node].Metrics.SumMetric("anabranch_index_bytes"); bytes > 0 {
					indexes++
				}
			}
			return indexes == factor
		})
	}
}

// The SKU has so many shelves that the index keeps its item, unless a location is added.
func TestStockOfManyLocationsFollowsItsChanges(t *testing.T) {
	s := openShop(t, 1, func(cfg *assembly.Config) { cfg.Durability = "memory" })
	count := func(location string, second int) {
		s.SendEvent("stock.counted", "'sku':'mug','location':'%s','quantity':1,'time':'%s'", location, indextest.TimeOf(second))
	}
	wantChanged := func(second, locations int) {
		t.Helper()
		between := "from=" + indextest.TimeOf(second) + "&until=" + indextest.TimeOf(second+1)
		s.WantList("stock?"+between, "sku locations", fmt.Sprint("mug ", locations))
		s.WantList("stock?location=S0&"+between, "sku locations", "mug 1")
	}
	for n := range 20 {
		count(fmt.Sprint("S", n), 10)
	}
	wantChanged(10, 20)
	count("S1", 30)
	wantChanged(30, 20)
	count("S2", 20)
	wantChanged(30, 20)
	s.WantList("stock?location=new", "sku")
	count("new", 5)
	wantChanged(30, 21)
	s.WantList("stock?location=new", "sku", "mug")
	count("S3", 15)
	wantChanged(30, 21)
}
