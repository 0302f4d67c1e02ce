package retailapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"anabranch.dev/internal/app/assembly"
)

// describeServing returns what a preview promises of an order: its costs, where its units are, and whether it is held.
func (s twoStores) describeServing(method, path, body string) string {
	s.Helper()
	w := s.Call(method, path, strings.ReplaceAll(body, "'", `"`))
	var order struct {
		Decisions []struct{ Cost json.RawMessage }
		Lines     []struct {
			Failed int64
			Parts  []struct {
				Location          string
				Quantity, Attempt int64
			}
		}
		Risks []string
	}
	if w.Code != http.StatusOK {
		s.Fatalf("%s %s = %d %s; want an order", path, body, w.Code, w.Body)
	}
	s.Check(json.Unmarshal(w.Body.Bytes(), &order))
	text, err := json.Marshal(order)
	s.Check(err)
	return string(text)
}

// wantTruePreview previews an intervention, and then makes it.
func (s twoStores) wantTruePreview(number, fields string, patterns ...string) {
	s.Helper()
	path := "orders/" + number
	before := s.describeServing(http.MethodGet, path, "")
	previewed := s.describeServing(http.MethodPost, path+"/previews", "{"+fields+"}")
	if now := s.describeServing(http.MethodGet, path, ""); now != before || previewed == before {
		s.Errorf("%s: order %s, preview %s, and then order %s; want only the preview to differ", fields, before, previewed, now)
	}
	if got := s.describeServing(http.MethodPost, path+"/interventions", "{'author':'ann','reason':'slow',"+fields+"}"); got != previewed {
		s.Errorf("%s = %s; want the preview %s", fields, got, previewed)
	}
	wantPatterns(s, fields, previewed, patterns...)
}

func TestPreviewEqualsIntervention(t *testing.T) {
	for _, stores := range []int{5, 300} { // an order searches among so many
		t.Run(fmt.Sprint(stores), func(t *testing.T) {
			s := twoStores{openShop(t, 1, func(cfg *assembly.Config) { cfg.Durability = "memory" })}
			for i := range stores {
				s.SendEvent("location", "'location':'S%d','kind':'store','lat':50,'lon':%f,'shipping_cost':'%[1]d','daily_capacity':9", i, 8+float64(i)/100)
				s.SendEvent("stock.counted", "'sku':'lamp','location':'S%d','quantity':1", i)
			}
			s.SendEvent("order.placed", "'order':'1','channel':'own_online','currency':'EUR','destination':{'lat':50,'lon':8},'lines':[%s,%s]", oneLamp, oneMug)
			s.AwaitDecisions()
			s.SendEvent("order.rejected", "'order':'1','location':'S0'")
			s.AwaitDecisions()

			// A quote would choose S0, which has rejected the order.
			s.wantTruePreview("1", "'action':'source','from':'S1'", "'Location':'S2'", "'Failed':1")
			s.SendEvent("stock.counted", "'sku':'mug','location':'S3','quantity':1")
			s.wantTruePreview("1", "'action':'source'", "'Location':'S2'.*'Location':'S3'", "!'Failed':1")
			// The order itself holds the last mug there.
			s.wantTruePreview("1", "'action':'move','to':'S3'", "'Location':'S3'.*'Location':'S3'")
			s.wantTruePreview("1", "'action':'hold'", "'held'")
			s.wantTruePreview("1", "'action':'release'", "!'held'")
		})
	}
}

func TestPreviewIsRefusedAsInterventionWouldBe(t *testing.T) {
	s := twoStores{openShop(t, 1, func(*assembly.Config) {})}
	for _, at := range []string{"A", "B"} {
		s.SendEvent("location", "'location':'%s','kind':'store'", at)
	}
	s.SendEvent("stock.counted", "'sku':'lamp','location':'A','quantity':2")
	s.placeAt("A", "of-A", oneLamp)
	s.placeAt("B", "of-B", oneLamp)
	for _, c := range []struct{ order, body, want string }{
		{"of-A", "{'action':'move','to':'B'}", "'status':409.*B has none to promise|B has none to promise.*'status':409"},
		{"of-A", "{'action':'source'}", "no other place can serve it"},
		{"of-A", "{'action':'release'}", "it is not on hold"},
		{"of-A", "{'action':'move'}", "'status':422"},
		{"of-A", "{'action':'hold','order':'of-B'}", "'status':422"},
		{"unknown", "{'action':'hold'}", "'status':404"},
	} {
		got := s.Call(http.MethodPost, "orders/"+c.order+"/previews", strings.ReplaceAll(c.body, "'", `"`))
		wantPatterns(t, c.order+" "+c.body, got.Body.String(), c.want)
	}
	s.wantForB(http.MethodPost, "orders/of-A/previews", "{'action':'hold'}", isForbidden)
	s.wantForB(http.MethodPost, "orders/of-B/previews", "{'action':'hold'}", "'held'")
	s.readAsB("orders/of-B", "'attempt':1", "!'held'")
	wantPatterns(t, "dead letters", s.Call(http.MethodGet, "dead-letters", "").Body.String(), "!intervention_refused")
}
