package index_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/assembly"
)

// placed is what a test expects of an order.
type placed struct {
	number, location, sku, state string
	second                       int
}

var opening = time.Now().Add(-time.Hour).Truncate(time.Second).UTC()

func timeOf(second int) string {
	return opening.Add(time.Duration(second) * time.Second).Format(time.RFC3339)
}

func (s *shop) placeOrder(o placed, customer string) {
	s.Helper()
	s.sendEvent("order.placed", "'order':'%s','time':'%s','channel':'own_online','location':'%s','currency':'EUR','customer':[%s],'lines':[{'line':1,'sku':'%s','quantity':1,'unit_price':'2'}]",
		o.number, timeOf(o.second), o.location, customer, o.sku)
}

func (s *shop) awaitDecisions() {
	s.await("the last decision", func() bool {
		open, _ := s.readList("orders?state=deciding&limit=1000", "order")
		return len(open) == 0
	})
}

func (s *shop) compareOrders(orders []placed) {
	s.Helper()
	s.awaitDecisions()
	slices.SortFunc(orders, func(a, b placed) int { return cmp.Or(b.second-a.second, cmp.Compare(a.number, b.number)) })
	for query, selects := range map[string]func(placed) bool{
		"":                             func(placed) bool { return true },
		"state=failed&state=cancelled": func(o placed) bool { return o.state != "reserved" },
		"location=DC":                  func(o placed) bool { return o.state == "reserved" },
		"location=B&sku=mug":           func(o placed) bool { return o.location == "B" && o.sku == "mug" },
		"prefix=w-1":                   func(o placed) bool { return strings.HasPrefix(o.number, "W-1") },
		"from=" + timeOf(3) + "&until=" + timeOf(6): func(o placed) bool { return o.second >= 3 && o.second < 6 },
	} {
		var want []string
		for _, o := range orders {
			if selects(o) {
				want = append(want, o.number+" ["+o.state+"]")
			}
		}
		for s.node = range s.apis {
			s.wantList("orders?limit=7&"+query, "order states", want...)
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
	s.sendEvent("stock.counted", "'sku':'mug','location':'DC','quantity':1000")
	var orders []placed
	for round := range 3 {
		for i := range orders {
			if o := &orders[i]; o.state == "reserved" && random.IntN(4) == 0 {
				s.sendEvent("order.cancelled", "'order':'%s'", o.number)
				o.state = "cancelled"
			}
		}
		for range 25 {
			o := placed{fmt.Sprint("W-", len(orders)), []string{"A", "B"}[random.IntN(2)], "mug", "reserved", random.IntN(10)}
			if random.IntN(4) == 0 {
				o.sku, o.state = "lamp", "failed"
			}
			s.placeOrder(o, "")
			orders = append(orders, o)
		}
		for shard := 0; round > 0 && shard < 2; shard++ {
			s.await("a move", func() bool { return s.cluster.Nodes[0].Move(t.Context(), shard, (shard+round)%2) == nil })
		}
		s.compareOrders(orders)
	}
	s.stop()
	s.startNodes()
	s.compareOrders(orders)
}

// The memory is so small that the changed keys do not fit either.
func TestFullIndexKeepsTheNewestAndSaysSo(t *testing.T) {
	const orders, memory = 200, 8 << 10
	s := openShop(t, 1, func(cfg *assembly.Config) { cfg.IndexMemory, cfg.Durability = memory, "memory" })
	s.sendEvent("product", "'sku':'mug','time':'%s'", timeOf(-1))
	for n := range orders {
		s.placeOrder(placed{number: fmt.Sprint("order-", n), location: "A", sku: "mug", second: n}, "")
	}
	got, since := s.readList("orders?", "order")
	for i, number := range got {
		if want := fmt.Sprint("order-", orders-1-i); number != want {
			t.Fatalf("order %d = %s; want %s", i, number, want)
		}
	}
	if dropped := timeOf(orders - 1 - len(got)); len(got) < 20 || since != strings.Replace(dropped, "Z", ".000001Z", 1) {
		t.Errorf("%d orders since %q; want 20 or more, since just after %s", len(got), since, dropped)
	}
	if bytes, _ := s.cluster.Nodes[0].Metrics.SumMetric("anabranch_index_bytes"); bytes > memory || bytes < memory/2 {
		t.Errorf("the index takes %v bytes; want at most %d, and most of them", bytes, memory)
	}
	s.wantList("products?", "sku", "mug")
}

func TestIndexThatIsOff(t *testing.T) {
	openShop(t, 1, func(cfg *assembly.Config) { cfg.IndexMemory = -1 }).wantProblem("orders", http.StatusNotFound, "limits.index_memory")
}

func TestListsOfAShop(t *testing.T) {
	s := openShop(t, 1, func(*assembly.Config) {})
	for _, at := range []string{"A", "B"} {
		s.sendEvent("location", "'location':'%s','kind':'store'", at)
		s.sendEvent("staff", "'staff':'guide-%s','location':'%[1]s','role':'guide','own':[{'type':'device','value':'own-%[1]s'}]", at)
		s.sendEvent("reader", "'reader':'gate-%s','antenna':1,'location':'%[1]s','zone':'door'", at)
		s.sendEvent("stock.received", "'sku':'mug','location':'%s','quantity':10,'document':'D-%[1]s'", at)
		s.sendEvent("count.started", "'session':'C-%s','location':'%[1]s'", at)
		s.sendEvent("sale.completed", "'receipt':'1','location':'%s','channel':'own_store','currency':'EUR','lines':[{'line':1,'sku':'mug','quantity':2,'unit_price':'3'}]", at)
	}
	for _, sku := range []string{"mug", "Mug/2", "lamp", "mugwort"} {
		s.sendEvent("product", "'sku':'%s','brand':'Halda'", sku)
	}
	s.sendEvent("stock.transferred", "'sku':'mug','location':'A','to':'DC','quantity':3,'document':'T'")
	s.sendEvent("campaign", "'campaign':'spring','coupons':true,'budget':5")
	s.wantList("products?prefix=mug&limit=1", "sku", "Mug/2", "mug", "mugwort")
	s.sendEvent("product", "'sku':'mugwort','deleted':true")
	s.wantList("products?brand=Halda", "sku", "Mug/2", "lamp", "mug")
	s.wantList("sales?limit=1", "location amount", "B 6.00", "A 6.00")
	s.wantList("stock?", "sku on_hand in_transit locations", "mug 13 3 3")
	s.wantList("transfers?state=in_transit&location=A", "document from to sent", "T A DC 3")
	s.wantList("campaigns?", "campaign budget", "spring 5")
	s.wantProblem("orders?state=lost", http.StatusUnprocessableEntity, "want one of deciding")
	s.wantProblem("orders?from=yesterday", http.StatusUnprocessableEntity, "from must be a date")
	s.wantProblem("orders?after=AAAAAAAAAAAAAAAAAAAAAAAA", http.StatusUnprocessableEntity, "not the next of a page")

	s.token = "of-B"
	s.wantList("locations?", "location", "A", "B")
	s.wantList("stock?", "sku on_hand", "mug 8")
	s.wantList("staff?", "staff own", "guide-B []")
	s.wantList("readers?role=shelf", "reader", "gate-B")
	s.wantList("receipts?", "document quantity", "D-B 10")
	s.wantList("counts?status=open", "session", "C-B")
	s.wantList("sales?", "location", "B")
	s.wantList("transfers?", "document")
	s.wantProblem("stock?location=B&location=A", http.StatusForbidden, "is limited to B")
}

func TestListsOfACustomerUntilErased(t *testing.T) {
	const card, phone = "{'type':'loyalty','value':'7001'}", "{'type':'device','value':'d-88'}"
	s := openShop(t, 1, func(*assembly.Config) {})
	s.sendEvent("location", "'location':'B','kind':'store','channel':'own_store'")
	s.sendEvent("staff", "'staff':'guide','location':'B','role':'guide'")
	s.sendEvent("stock.counted", "'sku':'mug','location':'A','quantity':9")
	s.sendEvent("stock.asked", "'sku':'mug','location':'B'")
	for i, customer := range []string{card, phone, "{'type':'loyalty','value':'7002'}"} {
		s.placeOrder(placed{number: fmt.Sprint("W-", i), location: []string{"A", "B"}[i%2], sku: "mug", second: i}, customer)
	}
	s.sendEvent("order.shipped", "'order':'W-1','document':'S','location':'A'")
	s.sendEvent("identity.linked", "'identifiers':[%s,%s],'authenticated':true", card, phone)
	s.sendEvent("consent.changed", "'identifiers':[%s],'purpose':'marketing','granted':true", phone)
	s.sendEvent("stock.counted", "'sku':'lamp','location':'B','quantity':9")
	s.sendEvent("product.viewed", "'customer':[%s],'sku':'lamp','channel':'own_online'", phone)
	s.sendEvent("code.scanned", "'code':'door','customer':[%s],'channel':'own_store','location':'B'", phone)
	var who struct{ Customer string }
	s.check(json.Unmarshal(s.call(http.MethodGet, "customers/loyalty/7001", "").Body.Bytes(), &who))
	s.audited = nil
	s.wantList("orders?customer="+who.Customer, "order states served_by", "W-1 [shipped] [A]", "W-0 [reserved] [A]")
	s.wantList("alerts?state=open&staff=guide", "kind customer", "tell_guide "+who.Customer)
	if want := []string{who.Customer, who.Customer}; !slices.Equal(s.audited, want) {
		t.Errorf("audited %v; want %v", s.audited, want)
	}

	s.token = "of-B"
	s.wantList("decisions?", "order chosen", "W-1 [A]")
	s.wantList("alerts?", "message", "Nothing can be promised here, but 9 elsewhere.")
	s.wantProblem("alerts?about=customer", http.StatusForbidden, "role customers")
	s.wantProblem("orders?customer="+who.Customer, http.StatusForbidden, "role customers")

	s.token = "all"
	s.sendEvent("subject.erased", "'identifiers':[%s]", card)
	s.wantProblem("orders?customer="+who.Customer, http.StatusNotFound, "erased")
	s.wantList("alerts?", "kind", "out_of_stock")
	s.wantList("orders?", "order", "W-2", "W-1", "W-0")
}
