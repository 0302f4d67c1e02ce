package retailapi_test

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
	"anabranch.dev/engine/index/indextest"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/testing/tier"
)

func fillShop(s *indextest.Shop) {
	for _, at := range []string{"A", "B"} {
		sendSettled(s, "location", "'location':'%s','kind':'store','channel':'own_store','tier':1", at)
		sendSettled(s, "staff", "'staff':'guide-%s','location':'%[1]s','role':'guide'", at)
		sendSettled(s, "reader", "'reader':'gate-%s','antenna':1,'location':'%[1]s','zone':'door'", at)
		sendSettled(s, "count.started", "'session':'C-%s','location':'%[1]s'", at)
	}
	sendSettled(s, "campaign", "'campaign':'spring','coupons':true,'budget':5")
	for i, sku := range []string{"mug", "lamp", "vase", "rug", "cup"} {
		customer := fmt.Sprintf("{'type':'loyalty','value':'700%d'}", i)
		sendSettled(s, "product", "'sku':'%s','brand':'Halda','category':'home-%d'", sku, i%2)
		sendSettled(s, "stock.received", "'sku':'%s','location':'A','quantity':10,'document':'D-%[1]s'", sku)
		sendSettled(s, "stock.transferred", "'sku':'%s','location':'A','to':'DC','quantity':3,'document':'T'", sku)
		sendSettled(s, "stock.asked", "'sku':'%s','location':'B'", sku)
		sendSettled(s, "sale.completed", "'receipt':'%d','location':'A','channel':'own_store','currency':'EUR','customer':[%s],'lines':[{'line':1,'sku':'%s','quantity':2,'unit_price':'3'}]", i, customer, sku)
		s.PlaceOrder(indextest.Order{Number: fmt.Sprint("W-", i), Location: "A", SKU: sku, Second: i / 2}, customer)
		awaitLanes(s)
	}
	sendSettled(s, "subject.erased", "'identifiers':[{'type':'loyalty','value':'7001'}]")
}

func sendSettled(s *indextest.Shop, kind, fields string, args ...any) {
	s.Helper()
	s.SendEvent(kind, fields+",'time':'"+indextest.TimeOf(s.Events)+"'", args...)
	awaitLanes(s)
}

// awaitLanes waits until no message is on its way between groups.
func awaitLanes(s *indextest.Shop) {
	var before string
	s.Await("empty lanes", func() bool {
		now, messages := "", 0
		for _, n := range s.Cluster.Nodes {
			status, err := n.Status(s.Context())
			s.Check(err)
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
func listReadPaths(s *indextest.Shop) (paths []string) {
	var api struct {
		Paths map[string]struct{ Get *struct{} }
	}
	s.Check(json.Unmarshal(s.Call(http.MethodGet, "/openapi.json", "").Body.Bytes(), &api))
	ofOneNode := regexp.MustCompile(`^(/|activity|cluster|erasures|groups|live|shards)`)
	fill := strings.NewReplacer("{sku}", "mug", "{order}", "W-0", "{location}", "A", "{session}", "C-A", "{campaign}", "spring", "{currency}", "EUR",
		"{type}/{value}", "loyalty/7000", "{name}", "allocation", "staff/{id}", "staff/guide-A", "{", "", "}", "")
	for _, path := range slices.Sorted(maps.Keys(api.Paths)) {
		if name := strings.TrimPrefix(path, "/v1/"); api.Paths[path].Get != nil && !ofOneNode.MatchString(name) {
			paths = append(paths, fill.Replace(name))
		}
	}
	for _, m := range report.ListMeasures(s.Cluster.Nodes[0].Plan) {
		paths = append(paths, "reports/"+m.Name)
	}
	decisions, _ := s.ReadList("decisions?", "id")
	return append(paths, "decisions/"+decisions[0], "customers/loyalty/7001", "orders?limit=2", "stock?limit=2&location=DC", "orders?after=AAAA",
		"reports/unmet-demand?by=category,city_tier", "reports/penetration?by=brand")
}

var (
	// Each answer has its own positions and date, and each cluster its own log times, which are also in ids and cursors.
	ofOneAnswer  = regexp.MustCompile(`"positions":\[[^]]*]|"(creationDate|local_time)":"[^"]*"`)
	ofOneCluster = regexp.MustCompile(`\d{4}-\d\d-\d\d(T[\d:.]+Z)?|d-[0-9a-f]{30}|"next":"[^"]*"`)
)

func readAnswers(s *indextest.Shop) (answers []string) {
	for _, path := range listReadPaths(s) {
		w := s.Call(http.MethodGet, path, "")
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
	whole := openShop(t, 1, func(cfg *assembly.Config) { cfg.Groups, cfg.Durability = indextest.Shards, "memory" })
	fillShop(whole)
	want := readAnswers(whole)
	s := openShop(t, indextest.Shards+1, func(cfg *assembly.Config) {
		cfg.Groups, cfg.ReplicationFactor, cfg.Durability, cfg.Key = indextest.Shards, 1, "memory", whole.Key
	})
	fillShop(s)
	readOn := func(node int) []string {
		s.Node = node
		return readAnswers(s)
	}
	first, indexes := readOn(0), 0
	expectSameAnswers(t, "with all groups on one node", dropClusterParts(first), dropClusterParts(want), func() (_, _ []string) {
		return dropClusterParts(readOn(0)), dropClusterParts(readAnswers(whole))
	})
	for node := range s.APIs {
		expectSameAnswers(t, fmt.Sprint("on node 0, on node ", node), readOn(node), first, func() (_, _ []string) {
			first = readOn(0)
			return readOn(node), first
		})
		s.WantList("products?limit=2", "sku", "cup", "lamp", "mug", "rug", "vase")
		s.WantList("orders?limit=1", "order", "W-4", "W-2", "W-3", "W-0", "W-1")
		if bytes, _ := s.Cluster.Nodes[s.Node].Metrics.SumMetric("anabranch_index_bytes"); bytes > 0 {
			indexes++
		}
	}
	if indexes != indextest.Shards {
		t.Errorf("%d nodes have an index; want the %d that have a group", indexes, indextest.Shards)
	}
}
