package retailapi_test

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/engine/index/indextest"
	"anabranch.dev/internal/app/assembly"
)

// openShirtShop has a white shirt in three sizes and a blue one in M. The store B lacks the white M.
func openShirtShop(t *testing.T) *indextest.Shop {
	s := openShop(t, 1, func(*assembly.Config) {})
	s.SendEvent("location", "'location':'B','kind':'store','lat':31.23,'lon':121.47,'takes_returns':true")
	s.SendEvent("location", "'location':'near','kind':'store','lat':31.24,'lon':121.48")
	s.SendEvent("location", "'location':'far','kind':'store','lat':39.9,'lon':116.4")
	s.SendEvent("location", "'location':'depot','kind':'warehouse','lat':31.23,'lon':121.471")
	s.SendEvent("staff", "'staff':'lin','role':'guide','location':'B'")
	for _, p := range [][]any{{"1", "A", "M", "white"}, {"2", "A", "XL", "white"}, {"3", "A", "L", "white"}, {"4", "A", "M", "blue"}, {"0", "other", "L", "white"}} {
		s.SendEvent("product", "'sku':'s%s','brand':'%s','name':'Oxford 牛津衬衫','style':'shirt','variant':[{'name':'size','value':'%s'},{'name':'colour','value':'%s'}]", p...)
		if p[0] != "1" {
			s.SendEvent("stock.received", "'sku':'s%s','location':'B','quantity':5", p[0])
		}
	}
	for location, units := range map[string]int{"near": 2, "far": 7, "depot": 90} {
		s.SendEvent("stock.received", "'sku':'s1','location':'%s','quantity':%d", location, units)
	}
	s.SendEvent("product", "'sku':'mug'")
	s.SendEvent("stock.received", "'sku':'mug','location':'far','quantity':5")
	return s
}

func wantNames(s *indextest.Shop, path string, skus ...string) {
	s.Helper()
	var named route.NamedProducts
	w := s.Call(http.MethodGet, path, "")
	s.Check(json.Unmarshal(w.Body.Bytes(), &named))
	if w.Code != http.StatusOK || !slices.Equal(slices.Sorted(maps.Keys(named.Products)), skus) || named.Error != "" {
		s.Errorf("%s = %d %s; want the names of %v", path, w.Code, w.Body, skus)
	}
	for sku, p := range named.Products {
		if p.Name != "Oxford 牛津衬衫" || p.Style != "shirt" || len(p.Variant) != 2 {
			s.Errorf("%s calls %s %+v", path, sku, p)
		}
	}
}

func TestProductsAreNamedAndFound(t *testing.T) {
	s := openShirtShop(t)
	s.WantList("products?words=OXFORD+white&brand=A", "sku", "s1", "s2", "s3")
	s.WantList("products?words="+url.QueryEscape("衬衫")+"&words=blu&limit=1", "sku", "s4")
	s.WantList("products?style=shirt&brand=other", "sku", "s0")
	s.WantList("products?words=oxford+dress", "sku")
	s.WantProblem("products?words=%21%3F", http.StatusUnprocessableEntity, "words has 0 search terms")

	s.SendEvent("order.placed", "'order':'O','channel':'own_online','currency':'EUR','lines':[{'line':1,'sku':'s2','quantity':1,'unit_price':'2'},"+
		"{'line':2,'sku':'mug','quantity':1,'unit_price':'2'}]")
	s.AwaitDecisions()
	decisions, _ := s.ReadList("decisions?", "id")
	wantNames(s, "orders/O", "s2")
	wantNames(s, "decisions/"+decisions[0], "s2")
	wantNames(s, "stock/s1?mistyped=1", "s1")
	wantNames(s, "stock/mug")
	wantNames(s, "stock", "s0", "s1", "s2", "s3", "s4")
	s.Token = "of-B"
	wantNames(s, "stock", "s0", "s2", "s3", "s4")

	s.Token = "all"
	s.SendEvent("product", "'sku':'s4','name':'Polo'")
	s.WantList("products?words=blue", "sku")
	s.WantList("products?words=polo", "sku", "s4")
}

func TestReportBySKUHasNames(t *testing.T) {
	s := openShirtShop(t)
	s.SendEvent("product.reviewed", "'sku':'s1','channel':'own_online','score':4")
	s.SendEvent("product.reviewed", "'sku':'mug','channel':'own_online','score':5")
	day := func(days int) string { return time.Now().UTC().AddDate(0, 0, days).Format(time.DateOnly) }
	for query, want := range map[string]string{
		"format=csv":         "rated_5,name,variant,notes\r\nmug,1,1,5.00,0,0,0,0,1,,,",
		"format=csv&sku=mug": "rated_5,notes\r\n",
		"format=json":        `["s1",1,1,"4.00",0,0,0,1,0,"Oxford 牛津衬衫","M, white"]],"totals":[[null,2,2,"4.50",0,0,0,1,1,null,null]]`,
		"compare=previous&from=" + day(-1) + "&to=" + day(1): `0,0,null,"Oxford 牛津衬衫","M, white"]`,
	} {
		var answer string
		s.Await(query, func() bool {
			w := s.Call(http.MethodGet, "reports/reviews?"+query, "")
			answer = w.Body.String()
			return w.Code != http.StatusAccepted
		})
		if !strings.Contains(answer, want) {
			t.Errorf("reviews?%s = %s; want %s", query, answer, want)
		}
	}
}

func TestEachGuideIsToldWhoHasTheSize(t *testing.T) {
	s := openShirtShop(t)
	for _, staff := range []string{"lin", "lin", "", "mei"} {
		s.SendEvent("stock.asked", "'sku':'s1','location':'B','staff':'%s'", staff)
	}
	const told = "Oxford 牛津衬衫, M, white (s1): Out of stock here, with 99 available elsewhere. Nearest: 2 at near, 7 at far, 90 at depot."
	s.WantList("alerts?kind=out_of_stock", "staff message", "mei "+told, "lin "+told)
	s.WantList("alerts?staff=lin", "sku", "s1")
	s.SendEvent("stock.asked", "'sku':'s1','location':'B','staff':'mei','customer':[{'type':'loyalty','value':'W'}]")
	s.WantList("alerts?kind=ship_or_hold", "staff message", "mei offer to ship it or to hold it elsewhere; Oxford 牛津衬衫, M, white (s1): 0 here, 90 at depot, 2 at near")
}

func TestAnotherSizeIsOnlyAnExchange(t *testing.T) {
	s := openShirtShop(t)
	const who = "[{'type':'loyalty','value':'W'}]"
	s.SendEvent("consent.changed", "'identifiers':%s,'purpose':'marketing','granted':true", who)
	s.SendEvent("product.viewed", "'sku':'s3','channel':'own_online','customer':%s", who)
	s.SendEvent("code.scanned", "'code':'door','channel':'own_store','location':'B','customer':%s", who)
	s.WantList("alerts?kind=tell_guide", "state message", "open looked at Oxford 牛津衬衫, L, white (s3); Oxford 牛津衬衫, L, white (s3): 5 here")
	s.SendEvent("product.viewed", "'sku':'s4','channel':'own_online','customer':%s", who)
	s.SendEvent("order.placed", "'order':'O','channel':'own_online','currency':'EUR','customer':%s,'lines':[{'line':1,'sku':'s1','quantity':1,'unit_price':'2'}]", who)
	s.AwaitDecisions()
	s.WantList("alerts?kind=tell_guide", "state", "withdrawn")
	wantNames(s, "customers/loyalty/W/recommendations?location=B&ignore_rest=true", "s4") // without that flag s3 would rest, as it was offered

	s.SendEvent("order.shipped", "'order':'O','document':'P'")
	s.SendEvent("service.contacted", "'medium':'phone','kind':'too_small','case':'K','order':'O','customer':%s", who)
	messages, _ := s.ReadList("alerts?kind=service_recovery", "message")
	if want := "L, white (s3) for Oxford 牛津衬衫, M, white (s1): exchange at B"; len(messages) != 1 || !strings.Contains(messages[0], want) {
		t.Errorf("the agent is told %q; want %q", messages, want)
	}

	s.SendEvent("return.received", "'document':'R','order':'O','location':'B','lines':[{'line':1,'sku':'s1','quantity':1}]")
	wantNames(s, "customers/loyalty/W/recommendations?location=B&ignore_rest=true", "s3", "s4")
}
