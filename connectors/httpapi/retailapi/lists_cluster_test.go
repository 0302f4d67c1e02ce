package retailapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/engine/index/indextest"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/topology/retail"
)

// openShop runs the whole retail topology, with all of its routes.
func openShop(t testing.TB, nodes int, configure func(*assembly.Config)) *indextest.Shop {
	p := indextest.Program{Plan: retail.Plan, Features: retailapi.Features(), Formats: retailwire.Formats()}
	return indextest.OpenShop(t, p, nodes, configure)
}

func TestListsOfAShop(t *testing.T) {
	s := openShop(t, 1, func(*assembly.Config) {})
	for _, at := range []string{"A", "B"} {
		s.SendEvent("location", "'location':'%s','kind':'store'", at)
		s.SendEvent("staff", "'staff':'guide-%s','location':'%[1]s','role':'guide','own':[{'type':'device','value':'own-%[1]s'}]", at)
		s.SendEvent("reader", "'reader':'gate-%s','antenna':1,'location':'%[1]s','zone':'door'", at)
		s.SendEvent("stock.received", "'sku':'mug','location':'%s','quantity':10,'document':'D-%[1]s'", at)
		s.SendEvent("count.started", "'session':'C-%s','location':'%[1]s'", at)
		s.SendEvent("sale.completed", "'receipt':'1','location':'%s','channel':'own_store','currency':'EUR','lines':[{'line':1,'sku':'mug','quantity':2,'unit_price':'3'}]", at)
	}
	for _, sku := range []string{"mug", "Mug/2", "lamp", "mugwort"} {
		s.SendEvent("product", "'sku':'%s','brand':'Halda'", sku)
	}
	s.SendEvent("stock.transferred", "'sku':'mug','location':'A','to':'DC','quantity':3,'document':'T'")
	s.SendEvent("campaign", "'campaign':'spring','coupons':true,'budget':5")
	s.WantList("products?prefix=mug&limit=1", "sku", "Mug/2", "mug", "mugwort")
	s.SendEvent("product", "'sku':'mugwort','deleted':true")
	s.WantList("products?brand=Halda", "sku", "Mug/2", "lamp", "mug")
	s.WantList("sales?limit=1", "location amount", "B 6.00", "A 6.00")
	s.WantList("stock?", "sku on_hand in_transit locations", "mug 13 3 3")
	s.WantList("transfers?state=in_transit&location=A", "document from to sent", "T A DC 3")
	s.WantList("campaigns?", "campaign budget", "spring 5")
	s.WantProblem("orders?state=lost", http.StatusUnprocessableEntity, "want one of deciding")
	s.WantProblem("orders?from=yesterday", http.StatusUnprocessableEntity, "from must be a date")
	s.WantProblem("orders?after=AAAAAAAAAAAAAAAAAAAAAAAA", http.StatusUnprocessableEntity, "invalid cursor")

	s.Token = "of-B"
	s.WantList("locations?", "location", "A", "B")
	s.WantList("stock?", "sku on_hand", "mug 8")
	s.WantList("staff?", "staff own", "guide-B []")
	s.WantList("readers?role=shelf", "reader", "gate-B")
	s.WantList("receipts?", "document quantity", "D-B 10")
	s.WantList("counts?status=open", "session", "C-B")
	s.WantList("sales?", "location", "B")
	s.WantList("transfers?", "document")
	s.WantProblem("stock?location=B&location=A", http.StatusForbidden, "is limited to B")
}

func TestSharedGTINIsListedAsAnAlert(t *testing.T) {
	s := openShop(t, 1, func(*assembly.Config) {})
	s.SendEvent("product", "'sku':'coat','brand':'Halda','gtin':'9521234000013'")
	s.SendEvent("product", "'sku':'parka','brand':'Other','gtin':'9521234000013'")
	awaitAlert := func(query string) (id string) {
		s.Await(query, func() bool {
			ids, _ := s.ReadList(query, "id")
			id = strings.Join(ids, "")
			return id != ""
		})
		return id
	}
	id := awaitAlert("alerts?state=open&sku=parka")
	s.WantList("alerts?", "about kind", "master_data shared_gtin")

	admin := s.Token
	s.Token = "of-B" // the fault is no location's
	s.WantList("alerts?", "kind")
	s.WantProblem("alerts/"+id, http.StatusForbidden, "limited to B")

	s.Token = admin
	s.SendEvent("product", "'sku':'parka','brand':'Other'")
	awaitAlert("alerts?about=master_data&state=withdrawn")
}

func TestListsOfACustomerUntilErased(t *testing.T) {
	const card, phone = "{'type':'loyalty','value':'7001'}", "{'type':'device','value':'d-88'}"
	s := openShop(t, 1, func(*assembly.Config) {})
	s.SendEvent("location", "'location':'B','kind':'store','channel':'own_store'")
	s.SendEvent("staff", "'staff':'guide','location':'B','role':'guide'")
	s.SendEvent("stock.counted", "'sku':'mug','location':'A','quantity':9")
	s.SendEvent("stock.asked", "'sku':'mug','location':'B'")
	for i, customer := range []string{card, phone, "{'type':'loyalty','value':'7002'}"} {
		s.PlaceOrder(indextest.Order{Number: fmt.Sprint("W-", i), Location: []string{"A", "B"}[i%2], SKU: "mug", Second: i}, customer)
	}
	s.SendEvent("order.shipped", "'order':'W-1','document':'S','location':'A'")
	s.SendEvent("identity.linked", "'identifiers':[%s,%s],'authenticated':true", card, phone)
	s.SendEvent("consent.changed", "'identifiers':[%s],'purpose':'marketing','granted':true", phone)
	s.SendEvent("stock.counted", "'sku':'lamp','location':'B','quantity':9")
	s.SendEvent("product.viewed", "'customer':[%s],'sku':'lamp','channel':'own_online'", phone)
	s.SendEvent("code.scanned", "'code':'door','customer':[%s],'channel':'own_store','location':'B'", phone)
	var who struct{ Customer string }
	s.Check(json.Unmarshal(s.Call(http.MethodGet, "customers/loyalty/7001", "").Body.Bytes(), &who))
	s.Audited = nil
	s.WantList("orders?customer="+who.Customer, "order states served_by", "W-1 [shipped] [A]", "W-0 [reserved] [A]")
	s.WantList("alerts?state=open&staff=guide", "kind customer", "tell_guide "+who.Customer)
	if want := []string{who.Customer, who.Customer}; !slices.Equal(s.Audited, want) {
		t.Errorf("audited %v; want %v", s.Audited, want)
	}

	s.Token = "of-B"
	s.WantList("decisions?", "order chosen", "W-1 [A]")
	s.WantList("alerts?", "message", "Out of stock here, with 9 available elsewhere.")
	s.WantProblem("alerts?about=customer", http.StatusForbidden, "role customers")
	s.WantProblem("orders?customer="+who.Customer, http.StatusForbidden, "role customers")

	s.Token = "all"
	s.SendEvent("subject.erased", "'identifiers':[%s]", card)
	s.WantProblem("orders?customer="+who.Customer, http.StatusNotFound, "erased")
	s.WantList("alerts?", "kind", "out_of_stock")
	s.WantList("orders?", "order", "W-2", "W-1", "W-0")
}
