package retailapi_test

import (
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"anabranch.dev/connectors/wire"
)

func createKey(t *testing.T) wire.Key {
	key, err := wire.CreateKey(filepath.Join(t.TempDir(), "key"))
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func TestNamesOfBrands(t *testing.T) {
	m := openMall(t, createKey(t), 1)
	m.furnish()
	ours, rival, both, all := m.newClient(ourBrand), m.newClient("rival0"), m.newClient(twoBrands), m.newClient(retailer)
	both.events, all.events = 100, 100

	// A token of two brands gives neither what is the other's.
	both.send("product", "'sku':'cap','brand':'rival0'")
	both.send("campaign", "'campaign':'caps','brands':['rival0'],'coupons':true,'budget':1")
	both.send("product", "'sku':'acme:cap','brand':'rival0'", isBrandDenied)
	rival.send("stock.counted", "'sku':'cap','location':'A','quantity':5")
	both.send("order.placed", "'order':'7',"+online+","+writeLines(writeLine(1, "rival0:cap", 1, "5")), isBrandDenied)
	both.send("order.placed", "'order':'rival0:7',"+online+","+writeLines(writeLine(1, "cap", 1, "5")))
	rival.read("orders/7", "'sku':'rival0:cap'")
	rival.read("campaigns/caps", "'budget':1")
	both.read("stock?", "rival0:cap")
	both.send("campaign.spent", "'campaign':'rival0:posters','day':'"+testBegan.Format(time.DateOnly)+"','cost':'7','currency':'EUR'")
	rival.read("reports/campaigns?", "rival0:posters")
	for _, list := range []string{"products?", "stock?", "orders?", "campaigns?"} {
		ours.read(list, `'items':\[\]`)
	}

	// An SKU that the retailer gives later does not hide behind the brand's own.
	ours.send("product", "'sku':'lamp'")
	all.send("product", "'sku':'lamp','brand':'acme'")
	ours.send("stock.counted", "'sku':'lamp','location':'A','quantity':1", "'code':'name_ambiguous'")
	ours.send("stock.counted", "'sku':':lamp','location':'A','quantity':2")
	all.read("stock/lamp", "'on_hand':2")

	// A bundle of the retailer's is no way to another's goods.
	all.send("product", "'sku':'gift','brand':'acme','parts':[{'sku':'lamp','quantity':1},{'sku':'rival0:cap','quantity':1}]")
	ours.write(http.MethodPost, "quotes", online+","+writeLines(writeLine(1, "gift", 1, "9")), isBrandDenied)

	// A store of a brand does not get an order because it serves another brand's line.
	rival.send("stock.counted", "'sku':'cap','location':'A','quantity':0")
	rival.send("stock.counted", "'sku':'cap','location':'B','quantity':5")
	all.send("order.placed", "'order':'far','channel':'own_online','currency':'EUR',"+writeLines(writeLine(1, "lamp", 1, "9"), writeLine(2, "rival0:cap", 1, "5")))
	m.newClient(inShopB).read("orders/far", isForbidden)

	// A repeated event is one, with or without the prefix in its source.
	for _, source := range []string{"erp", "acme:erp"} {
		ours.call(http.MethodPost, "events", "{'id':'once','source':'"+source+"','type':'stock.received','sku':':lamp','location':'A','quantity':1}")
	}
	all.read("stock/lamp", "'on_hand':3")

	// The user 42 of one brand's shop is not that of another's, nor the retailer's.
	for _, c := range []*client{ours, rival} {
		c.send("cart.viewed", "'customer':[{'type':'account','value':'42'}]")
	}
	all.read("customers/account/42", isNotFound)
	if a, b := all.read("customers/account/acme:42").findText("customer"), all.read("customers/account/rival0:42").findText("customer"); a == b || a == "" {
		t.Errorf("the customers of two brands' account 42 are %q and %q", a, b)
	}
}

// An alert about a shared GTIN names the products of several brands.
func TestBrandSeesNoAlertAboutMasterData(t *testing.T) {
	m := openMall(t, createKey(t), 1)
	m.SendEvent("product", "'sku':'coat','brand':'%s','gtin':'9521234000013'", ourBrand)
	m.SendEvent("product", "'sku':'parka','brand':'%s','gtin':'9521234000013'", m.others[0])
	m.newClient(retailer).awaitAnswer("alerts", "shared_gtin")
	id := m.newClient(retailer).read("alerts").findText("id")
	m.newClient(retailer).read("alerts/"+id, "parka")
	m.newClient(ourBrand).read("alerts?sku=coat", isBrandDenied)
	m.newClient(ourBrand).read("alerts/"+id, isBrandDenied)
}
