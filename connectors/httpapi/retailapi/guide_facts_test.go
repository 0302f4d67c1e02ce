package retailapi_test

import (
	"net/http"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi/access"
)

func TestCardHasTheStoresPrices(t *testing.T) {
	s := openGuidedShop(t)
	mei := nameMember("mei")
	tomorrow := time.Now().Add(24 * time.Hour).Format(time.RFC3339)
	for sku, price := range map[string]string{"cap": "10", "belt": "20", "sock": "3"} {
		s.SendEvent("product", "'sku':'%s','price':'%s','currency':'EUR'", sku, price)
	}
	s.SendEvent("price", "'sku':'cap','channel':'own_store','price':'8.5','currency':'EUR'")
	s.SendEvent("price", "'sku':'belt','channel':'own_online','price':'1','currency':'EUR'")
	s.SendEvent("price", "'sku':'sock','channel':'own_store','price':'1','currency':'EUR','from':'%s'", tomorrow)
	for size, price := range map[string]string{"M": "40", "L": "45"} {
		s.SendEvent("product", "'sku':'oxford-%s','style':'oxford','variant':{'size':'%[1]s'},'price':'%s','currency':'EUR'",
			size, price)
	}
	s.SendEvent("consent.changed", "'identifiers':[%s],'purpose':'marketing','granted':true", mei)
	for _, sku := range []string{"cap", "belt", "sock", "oxford", "mug"} {
		s.SendEvent("product.viewed", "'channel':'own_online','sku':'%s','customer':[%s]", sku, mei)
	}
	s.enterStore("mei", "B")
	s.await(ann, openCard, mei, "'in_store':'B'")
	s.ask(ann, openCard, mei,
		"'sku':'cap'[^}]*'amount':'8.50','currency':'EUR'}",
		"'sku':'belt'[^}]*'amount':'20.00'",
		"'sku':'sock'[^}]*'amount':'3.00'",
		"'sku':'oxford'[^}]*'amount':'40.00','currency':'EUR','from':true",
		"'sku':'mug'", "!'sku':'mug'[^}]*'price'")
}

func TestCardShowsZoneAndTierAsConsentAllows(t *testing.T) {
	guide := []access.Role{access.RoleGuide}
	s := openShopFor(t, []access.Token{{Secret: "secret-" + ann, Name: ann, Roles: guide, Locations: []string{"A", "B"}}})
	const beacon = "f7826da6-4fa2-4e98-8024-bc5b71e0893e"
	const phone = "{'type':'device','value':'phone'}"
	atStore := func(store string) string { return "{'type':'device','value':'phone','location':'" + store + "'}" }
	s.SendEvent("beacon", "'beacon':'%s/1/7','location':'B','zone':'shoes'", beacon)
	s.SendEvent("consent.changed", "'identifiers':[%s],'purpose':'marketing','granted':true", phone)
	for secondsAgo := 40; secondsAgo >= 0; secondsAgo -= 2 {
		s.SendEvent("beacon.ping", "'time':'%s','device':'phone','beacon':{'uuid':'%s','major':1,'minor':7},'rssi_dbm':-50",
			time.Now().Add(-time.Duration(secondsAgo)*time.Second).Format(time.RFC3339), beacon)
	}
	s.await(ann, openCard, atStore("B"), "'zone':'shoes'")
	s.ask(ann, openCard, atStore("A"), "'in_store':'B'", "!'zone'", "'tier':")

	s.SendEvent("consent.changed", "'identifiers':[%s],'purpose':'marketing','granted':false", phone)
	s.await(ann, openCard, atStore("B"), "'allows_advice':false")
	s.ask(ann, openCard, atStore("B"), "'in_store':'B'", "!'zone'", "'tier':")

	s.SendEvent("consent.changed", "'identifiers':[%s],'purpose':'profiling','granted':false", phone)
	s.await(ann, openCard, atStore("B"), "profiling")
	s.ask(ann, openCard, atStore("B"), "!'tier'")
}

func TestOnlyTheCardShowsRecipients(t *testing.T) {
	s := openGuidedShop(t)
	mei := nameMember("mei")
	const own, ofBrand = "{'type':'account','value':'k-4711'}", "{'type':'account','value':'halda-17','brand':'Halda'}"
	s.SendEvent("identity.linked", "'identifiers':[%s,%s],'authenticated':true,'rule':'login'", mei, own)
	s.SendEvent("identity.linked", "'identifiers':[%s,%s],'authenticated':true,'rule':'login'", mei, ofBrand)
	s.enterStore("mei", "A")
	s.ask(ann, openCard, mei, "'status':404", "!k-4711")

	s.enterStore("mei", "B")
	s.await(ann, openCard, mei, "'recipients':[{'type':'account','value':'k-4711'}]")
	s.ask(ann, openCard, mei, "!halda-17", "!sealed")
	profile := s.Call(http.MethodGet, "customers/loyalty/mei", "").Body.String()
	wantPatterns(t, "the profile", profile, "'identifiers'", "!k-4711", "!recipients")
}

func TestCampaignRefusesAnUnclearValue(t *testing.T) {
	s := openShopFor(t, []access.Token{{Secret: "secret-" + ann, Name: ann, Roles: []access.Role{access.RoleMarketer}}})
	for fields, want := range map[string]string{
		"'discount_percent':'15'":                     "'outcome':'applied'",
		"'discount_amount':'5','currency':'EUR'":      "'outcome':'applied'",
		"'discount_percent':'101'":                    "discount_percent is 101",
		"'discount_amount':'5'":                       "needs a currency",
		"'discount_amount':'5','discount_percent':15": "specify only one",
	} {
		s.send(ann, "campaign", "'campaign':'autumn','coupons':true,'budget':5,"+fields, want)
	}
}
