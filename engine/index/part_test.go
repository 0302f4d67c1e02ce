package index_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/report"
	"anabranch.dev/internal/assembly"
	"anabranch.dev/internal/testing/tier"
)

func (s *shop) fillShop() {
	for _, at := range []string{"A", "B"} {
		s.sendSettled("location", "'location':'%s','kind':'store','channel':'own_store','tier':1", at)
		s.sendSettled("staff", "'staff':'guide-%s','location':'%[1]s','role':'guide'", at)
		s.sendSettled("reader", "'reader':'gate-%s','antenna':1,'location':'%[1]s','zone':'door'", at)
		s.sendSettled("count.started", "'session':'C-%s','location':'%[1]s'", at)
	}
	s.sendSettled("campaign", "'campaign':'spring','coupons':true,'budget':5")
	for i, sku := range []string{"mug", "lamp", "vase", "rug", "cup"} {
		customer := fmt.Sprintf("{'type':'loyalty','value':'700%d'}", i)
		s.sendSettled("product", "'sku':'%s','brand':'Halda','category':'home-%d'", sku, i%2)
		s.sendSettled("stock.received", "'sku':'%s','location':'A','quantity':10,'document':'D-%[1]s'", sku)
		s.sendSettled("stock.transferred", "'sku':'%s','location':'A','to':'DC','quantity':3,'document':'T'", sku)
		s.sendSettled("stock.asked", "'sku':'%s','location':'B'", sku)
		s.sendSettled("sale.completed", "'receipt':'%d','location':'A','channel':'own_store','currency':'EUR','customer':[%s],'lines':[{'line':1,'sku':'%s','quantity':2,'unit_price':'3'}]", i, customer, sku)
		s.placeOrder(placed{number: fmt.Sprint("W-", i), location: "A", sku: sku, second: i / 2}, customer)
		s.awaitLanes()
	}
	s.sendSettled("subject.erased", "'identifiers':[{'type':'loyalty','value':'7001'}]")
}

func (s *shop) sendSettled(kind, fields string, args ...any) {
	s.Helper()
	s.sendEvent(kind, fields+",'time':'"+timeOf(s.events)+"'", args...)
	s.awaitLanes()
}

// awaitLanes waits until no message is on its way between groups.
func (s *shop) awaitLanes() {
	var before string
	s.await("empty lanes", func() bool {
		now, messages := "", 0
		for _, n := range s.cluster.Nodes {
			status, err := n.Status(s.Context())
			s.check(err)
			for _, g := range status.Groups {
				now, messages = fmt.Sprint(now, g.Applied, " "), messages+g.LaneMessages
			}
		}
		settled := messages == 0 && now == before
		before = now
		return settled
	})
}

// listReadPaths returns a request for each route of the API that reads what all nodes agree on.
func (s *shop) listReadPaths() (paths []string) {
	var api struct {
		Paths map[string]struct{ Get *struct{} }
	}
	s.check(json.Unmarshal(s.call(http.MethodGet, "/openapi.json", "").Body.Bytes(), &api))
	ofOneNode := regexp.MustCompile(`^(/|activity|cluster|erasures|groups|live|shards)`)
	fill := strings.NewReplacer("{sku}", "mug", "{order}", "W-0", "{location}", "A", "{session}", "C-A", "{campaign}", "spring", "{currency}", "EUR",
		"{type}/{value}", "loyalty/7000", "{name}", "allocation", "staff/{id}", "staff/guide-A", "{", "", "}", "")
	for _, path := range slices.Sorted(maps.Keys(api.Paths)) {
		if name := strings.TrimPrefix(path, "/v1/"); api.Paths[path].Get != nil && !ofOneNode.MatchString(name) {
			paths = append(paths, fill.Replace(name))
		}
	}
	for _, m := range report.ListMeasures(s.cluster.Nodes[0].Plan) {
		paths = append(paths, "reports/"+m.Name)
	}
	decisions, _ := s.readList("decisions?", "id")
	return append(paths, "decisions/"+decisions[0], "customers/loyalty/7001", "orders?limit=2", "stock?limit=2&location=DC", "orders?after=AAAA",
		"reports/unmet-demand?by=category,city_tier", "reports/penetration?by=brand")
}

var (
	// Each answer has its own positions and date, and each cluster its own log times, which are also in ids and cursors.
	ofOneAnswer  = regexp.MustCompile(`"positions":\[[^]]*]|"(creationDate|local_time)":"[^"]*"`)
	ofOneCluster = regexp.MustCompile(`\d{4}-\d\d-\d\d(T[\d:.]+Z)?|d-[0-9a-f]{30}|"next":"[^"]*"`)
)

func (s *shop) readAnswers() (answers []string) {
	for _, path := range s.listReadPaths() {
		w := s.call(http.MethodGet, path, "")
		answers = append(answers, fmt.Sprintln(path, w.Code, ofOneAnswer.ReplaceAllString(w.Body.String(), "")))
	}
	return answers
}

func dropClusterParts(answers []string) (rest []string) {
	for _, a := range answers {
		rest = append(rest, ofOneCluster.ReplaceAllString(a, ""))
	}
	return rest
}

// expectSameAnswers reads both sides again if they differ, because in a slow run timers fire between two readings.
func expectSameAnswers(t *testing.T, as string, got, want []string, readAgain func() (got, want []string)) {
	t.Helper()
	for tries := 0; tries < 8 && !slices.Equal(got, want); tries++ {
		got, want = readAgain()
	}
	for i := range want {
		if got[i] != want[i] {
			t.Errorf("%swant as %s: %s", got[i], as, want[i])
		}
	}
}

func TestEveryNodeAnswersAsIfItHadEverything(t *testing.T) {
	tier.Require(t, tier.CI)
	whole := openShop(t, 1, func(cfg *assembly.Config) { cfg.Groups, cfg.Durability = shards, "memory" })
	whole.fillShop()
	want := whole.readAnswers()
	s := openShop(t, shards+1, func(cfg *assembly.Config) {
		cfg.Groups, cfg.ReplicationFactor, cfg.Durability, cfg.Key = shards, 1, "memory", whole.key
	})
	s.fillShop()
	readOn := func(node int) []string {
		s.node = node
		return s.readAnswers()
	}
	first, indexes := readOn(0), 0
	expectSameAnswers(t, "with all groups on one node", dropClusterParts(first), dropClusterParts(want), func() (_, _ []string) {
		return dropClusterParts(readOn(0)), dropClusterParts(whole.readAnswers())
	})
	for node := range s.apis {
		expectSameAnswers(t, fmt.Sprint("on node 0, on node ", node), readOn(node), first, func() (_, _ []string) {
			first = readOn(0)
			return readOn(node), first
		})
		s.wantList("products?limit=2", "sku", "cup", "lamp", "mug", "rug", "vase")
		s.wantList("orders?limit=1", "order", "W-4", "W-2", "W-3", "W-0", "W-1")
		if bytes, _ := s.cluster.Nodes[s.node].Metrics.SumMetric("anabranch_index_bytes"); bytes > 0 {
			indexes++
		}
	}
	if indexes != shards {
		t.Errorf("%d nodes have an index; want the %d that have a group", indexes, shards)
	}
}

func TestIndexFollowsTheReplicas(t *testing.T) {
	factor := 0
	s := openShop(t, 2, func(cfg *assembly.Config) { cfg.ReplicationFactor = factor })
	s.placeOrder(placed{number: "W-1", location: "A", sku: "mug"}, "")
	for _, factor = range []int{1, 2} {
		s.stop()
		s.startNodes()
		s.await(fmt.Sprint(factor, " indexes"), func() bool {
			indexes := 0
			for s.node = range s.apis {
				s.wantList("orders?", "order", "W-1")
				if bytes, _ := s.cluster.Nodes[s.node].Metrics.SumMetric("anabranch_index_bytes"); bytes > 0 {
					indexes++
				}
			}
			return indexes == factor
		})
	}
}
