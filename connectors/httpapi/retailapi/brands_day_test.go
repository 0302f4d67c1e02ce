package retailapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"anabranch.dev/engine/index/indextest"
)

// This file has what happens in a mall. Every brand uses the same SKUs, numbers, event ids and keys, and serves the same customer.

const (
	theCustomer   = "'customer':[{'type':'loyalty','value':'7001'}]"
	online        = "'channel':'own_online','currency':'EUR','location':'B'"
	isBrandDenied = "'code':'brand_forbidden'"
	isNotFound    = "'code':'not_found'"
	hasNoOthers   = "!" + otherBrands
)

var nextWeek = indextest.TimeOf(7 * 24 * int(time.Hour/time.Second))

func writeLine(number int, sku string, quantity int, price string) string {
	return fmt.Sprintf("{'line':%d,'sku':'%s','quantity':%d,'unit_price':'%s'}", number, sku, quantity, price)
}

func writeLines(lines ...string) string { return "'lines':[" + strings.Join(lines, ",") + "]" }

// nameGivenSKU returns the SKU that the retailer has given a brand.
func nameGivenSKU(brand string) string { return "lamp-of-" + brand }

// furnish sends the retailer's places and policies.
func (m *mall) furnish() {
	r := m.newClient(retailer)
	r.send("location", "'location':'A','kind':'warehouse','takes_returns':true,'shipping_cost':'2'")
	r.send("location", "'location':'B','kind':'store','channel':'own_store','tier':1,'takes_returns':true,'shipping_cost':'90'")
	r.send("staff", "'staff':'guide','location':'B','role':'guide'")
	for _, p := range mallPolicies {
		r.send("policy.published", p)
	}
}

var mallPolicies = []string{
	"'name':'coupons','coupons':{'enabled':true}",
	"'name':'credit','credit':{'enabled':true}",
	"'name':'reports','reports':{'count_sales':true,'brand_customers':true}",
	"'name':'scores','scores':{'enabled':true}",
	"'name':'stock','stock':{'publish_movements':true}",
}

// giveProducts has the retailer describe a product and a campaign of each brand. The events of each have a source of their own,
// so that ours are the same with or without the others.
func (m *mall) giveProducts(brands []string) {
	for _, brand := range brands {
		r := m.newClient(retailer)
		sku, source := nameGivenSKU(brand), ",'source':'erp-"+brand+"'"
		r.send("stock.counted", "'sku':'"+sku+"','location':'A','quantity':50"+source) // before its product, as at a go-live
		r.read("stock?", sku)                                                          // the index has it without a brand
		r.send("product", "'sku':'"+sku+"','brand':'"+brand+"','category':'light'"+source)
		r.send("campaign", "'campaign':'week-of-"+brand+"','brands':['"+brand+"'],'coupons':true,'budget':3"+source)
	}
}

// sellMixedBaskets has the retailer sell goods of several brands together. Ours is the first.
func (m *mall) sellMixedBaskets(brands []string) {
	var lines []string
	for i, brand := range brands {
		lines = append(lines, writeLine(i+1, nameGivenSKU(brand), 3, "70"))
	}
	r := m.newClient(retailer)
	r.events = 100
	r.send("campaign", "'campaign':'for-several','brands':['acme','rival0'],'coupons':true,'budget':3")
	r.send("order.placed", "'order':'mixed',"+online+","+theCustomer+","+writeLines(lines...))
	r.send("order.placed", "'order':'twin',"+online+","+writeLines(lines...))
	r.send("sale.completed", "'receipt':'mixed','location':'A',"+inStore+","+theCustomer+","+writeLines(lines...))
	if len(lines) > 1 {
		r.send("order.placed", "'order':'theirs',"+online+","+theCustomer+","+writeLines(lines[1:]...))
	}
	m.AwaitDecisions()
}

// tradeBriefly is the day of most brands. What they sell is more than a profile has room for.
func (c *client) tradeBriefly() {
	shirt := writeLines(writeLine(1, "shirt", 1, "20"))
	c.send("product", "'sku':'shirt','name':'Linen shirt','style':'linen','category':'tops'")
	c.send("stock.counted", "'sku':'shirt','location':'A','quantity':40")
	c.send("ad.shown", "'campaign':'spring','channel':'social','clicked':true,"+theCustomer)
	c.write(http.MethodPost, "orders", "'order':'1',"+online+","+theCustomer+","+shirt, "'order':'BRAND:1'", "'sku':'BRAND:shirt'", "'total':'0.00'")
	c.send("order.shipped", "'order':'1','document':'1'")
}

// tradeFully sends every type of event that a brand may send. neighbour is a brand whose things it tries to use.
func (c *client) tradeFully(neighbour string) {
	c.tradeBriefly()
	c.keepStock()
	c.serveOwnOrders()
	c.serveRetailersOrders()
	c.engageCustomer()
	c.reachForOthers(neighbour)
}

func (c *client) keepStock() {
	c.send("product", "'sku':'hat','gtin':'06901234567892','category':'hats','sizes':['hat','hat-L']", `'dropped_fields':\['gtin'\]`)
	c.send("product", "'sku':'outfit','parts':[{'sku':'hat','quantity':1},{'sku':'shirt','quantity':1}]")
	c.send("product", "'sku':'lamp-of-BRAND','name':'Reading lamp','category':'light'")
	c.send("price", "'sku':'hat','channel':'own_online','price':'9','currency':'EUR'")
	c.send("stock.ordered", "'sku':'hat','location':'B','supplier_order':'1','quantity':9,'arrives':'"+nextWeek+"'")
	c.send("stock.received", "'sku':'hat','location':'B','quantity':8,'document':'1','supplier_order':'1'")
	c.send("stock.transferred", "'sku':'shirt','location':'A','to':'B','quantity':4,'document':'1'")
	c.send("stock.adjusted", "'sku':'hat','location':'B','quantity':-1")
	c.send("stock.withheld", "'sku':'hat','location':'B','quantity':2")
	c.send("stock.released", "'sku':'hat','location':'B','quantity':1")
	c.send("stock.asked", "'sku':'shirt','location':'B','staff':'guide',"+theCustomer, `'dropped_fields':\['staff'\]`)
}

func (c *client) serveOwnOrders() {
	hat, shirt := writeLine(1, "hat", 1, "9"), writeLine(2, "shirt", 2, "20")
	discounted := writeLines(hat, shirt, writeLine(3, "voucher", 1, "-5"))
	c.write(http.MethodPost, "quotes", online+","+discounted, "'outcome':'allocated'", "'total':'0.00'")
	c.write(http.MethodPost, "reservations", "'reservation':'1','owner':'shop','expires':'"+nextWeek+"','channel':'own_online','location':'B',"+writeLines(hat), "'BRAND:1'")
	c.send("reservation.placed", "'reservation':'2','owner':'shop','expires':'"+nextWeek+"','channel':'own_online',"+writeLines(shirt))
	c.send("reservation.cancelled", "'reservation':'2','owner':'shop'")
	c.send("order.placed", "'order':'2','reservation':'1',"+online+","+theCustomer+","+discounted)
	c.write(http.MethodPut, "orders/2", online+","+writeLines(hat, writeLine(2, "shirt", 3, "20")), "'quantity':3")
	c.write(http.MethodPost, "orders/2/interventions", "'action':'hold','author':'desk','reason':'check'", "'author':'desk'")
	c.send("order.intervened", "'order':'2','action':'release','author':'desk','reason':'fine'")
	c.send("order.shipped", "'order':'2','document':'1'")
	c.send("shipment.voided", "'order':'2','document':'1'")
	c.AwaitDecisions()
	c.send("order.cancelled", "'order':'2'")
	c.send("order.placed", "'order':'3','pickup':{'location':'B'},"+online+","+writeLines(hat))
	c.send("order.ready", "'order':'3'")
	c.send("order.collected", "'order':'3'")
	c.send("order.placed", "'order':'4',"+online+","+writeLines(writeLine(1, "hat", 500, "9")))
	c.send("order.placed", "'order':'5',"+online+","+writeLines(writeLine(1, "outfit", 1, "25")))
	c.send("return.received", "'order':'1','document':'1','location':'B','reason':'too_small',"+writeLines(writeLine(1, "shirt", 1, "20")))
	c.send("sale.completed", "'receipt':'1','location':'B',"+inStore+","+theCustomer+",'lines':[{'line':1,'sku':'hat','quantity':1,'unit_price':'9','epcs':['3074257BF7194E4000001A85']}]", `'dropped_fields':\['lines`)
	c.send("return.received", "'document':'2','location':'B','currency':'EUR',"+writeLines(hat))
	c.AwaitDecisions()
}

func (c *client) serveRetailersOrders() {
	x := c.read("orders/mixed", "'order':'mixed'", "'reserved':3")
	var line int
	_, err := fmt.Sscanf(x.answer[strings.Index(x.answer, `"line":`):], `"line":%d`, &line)
	c.Check(err)
	lamp := writeLines(writeLine(line, "lamp-of-BRAND", 1, "70"))
	c.send("order.picking", "'order':'mixed','location':'A'")
	c.send("order.shipped", "'order':'mixed','document':'1','location':'A',"+lamp)
	c.send("order.cancelled", "'order':'mixed','document':'1',"+lamp)
	c.send("order.rejected", "'order':'mixed','document':'1','location':'A',"+lamp)
	c.AwaitDecisions()
	c.send("return.received", "'order':'mixed','document':'3','location':'A',"+lamp)
	for _, kind := range []string{"order.shipped", "order.cancelled", "order.ready", "order.picking"} {
		c.send(kind, "'order':'mixed'", isBrandDenied)
	}
	c.write(http.MethodPut, "orders/mixed", online+","+lamp, isNotFound)

	c.send("order.collected", "'order':'mixed',"+lamp, isBrandDenied)
	c.send("order.cancelled", "'order':':unknown',"+lamp, isNotFound)

	twin := "'order':'twin'," + online + "," + writeLines(writeLine(1, "shirt", 1, "20"))
	batch := "[{'id':'b1','type':'order.placed'," + twin + "},{'id':'b2','type':'order.cancelled','order':'twin'," + lamp + "}]"
	c.want(c.call(http.MethodPost, "events", strings.ReplaceAll(batch, "BRAND", c.token)), "'code':'name_ambiguous'")
	c.send("order.placed", twin)
	c.send("order.cancelled", "'order':'twin',"+lamp, "'code':'name_ambiguous'")
	c.read("orders/:twin", "lamp-of-BRAND", "!shirt")
	c.read("orders/"+c.token+":twin", "!lamp", "shirt")
}

func (c *client) engageCustomer() {
	c.send("campaign", "'campaign':'spring','coupons':true,'budget':5")
	c.send("consent.changed", "'identifiers':[{'type':'loyalty','value':'7001'}],'purpose':'marketing','granted':true")
	for _, kind := range []string{"product.searched", "product.listed", "product.clicked", "product.viewed", "product.favourited", "product.unfavourited",
		"product.shared", "product.reviewed", "cart.added", "cart.removed", "cart.viewed", "checkout.started", "promotion.viewed", "promotion.clicked"} {
		c.send(kind, "'sku':'hat','campaign':'spring','channel':'own_online','location':'B','score':4,"+theCustomer)
	}
	c.send("product.viewed", "'sku':'shirt','channel':'own_online','customer':[{'type':'cookie','value':'only-of-BRAND'}]")
	c.send("feedback.given", "'kind':'complaint','sku':'shirt','order':'1','location':'B','reason':'seam',"+theCustomer)
	c.send("promotion.clicked", "'campaign':'week-of-BRAND',"+theCustomer)
	c.send("promotion.clicked", "'url':'https://shop.example/?utm_campaign=spring&utm_source=mail',"+theCustomer)
	c.send("campaign.spent", "'campaign':'spring','day':'"+testBegan.Format(time.DateOnly)+"','cost':'12','currency':'EUR'")
	c.send("campaign", "'campaign':'week-of-BRAND','coupons':true,'budget':1000", isBrandDenied)

	// Each brand's shop has a user 42, and they are different people.
	c.send("identity.linked", "'identifiers':[{'type':'cookie','value':'only-of-BRAND'},{'type':'account','value':'42'}]")
	segment := "{'batch':[{'type':'identify','messageId':'s1','timestamp':'TIME','anonymousId':'phone-of-BRAND','userId':'42'}," +
		"{'type':'track','messageId':'s2','timestamp':'TIME','userId':'42','event':'Product Viewed','properties':{'sku':'new-in','brand':'Our Label'}}]}"
	c.want(c.call(http.MethodPost, "events", strings.NewReplacer("BRAND", c.token, "TIME", indextest.TimeOf(c.events)).Replace(segment)), "^{[^{]*"+isApplied)
}

// reachForOthers names what is a neighbour's in every place where a name can stand.
func (c *client) reachForOthers(neighbour string) {
	for _, sku := range []string{nameGivenSKU(neighbour), neighbour + ":shirt"} {
		theirs := writeLines(writeLine(1, sku, 1, "1"))
		c.send("stock.counted", "'sku':'"+sku+"','location':'A','quantity':0", isBrandDenied)
		c.send("price", "'sku':'"+sku+"','channel':'own_online','price':'1','currency':'EUR'", isBrandDenied)
		c.send("product", "'sku':'set','parts':[{'sku':'"+sku+"','quantity':1}]", isBrandDenied)
		c.send("product.reviewed", "'sku':'"+sku+"','score':1") // of a product that the sender has yet to describe
		c.send("order.cancelled", "'order':'mixed',"+theirs, isBrandDenied)
		c.send("order.shipped", "'order':'mixed','substitutes':[{'sku':'shirt','quantity':1,'replaces':'"+sku+"'}]", isBrandDenied)
		c.send("sale.completed", "'receipt':'9','location':'A',"+inStore+","+theirs, isBrandDenied)
		c.write(http.MethodPost, "orders", "'order':'9',"+online+","+theirs, isBrandDenied)
		c.write(http.MethodPost, "quotes", online+","+theirs, isBrandDenied)
		for _, path := range []string{"stock/" + sku, "stock/" + sku + "/history", "stock/" + sku + "/overview", "availability?sku=" + sku, "orders?sku=" + sku, "reports/unmet-demand?sku=" + sku} {
			c.read(path, isBrandDenied)
		}
		c.send("product", "'sku':'"+sku+"','name':'Claimed'") // it is a new product of the sender's
	}
	c.send("product", "'sku':'cap','brand':'"+neighbour+"'", isBrandDenied)
	c.send("campaign", "'campaign':'summer','brands':['"+neighbour+"']", isBrandDenied)
	c.send("campaign", "'campaign':'week-of-"+neighbour+"','deleted':true")
	c.send("ad.shown", "'brand':'"+neighbour+"',"+theCustomer, `'dropped_fields':\['brand'\]`)
	c.send("consent.changed", "'identifiers':[{'type':'loyalty','value':'7001'}],'purpose':'profiling','granted':false", isBrandDenied)
	c.send("product", "'sku':'lamp-of-BRAND','deleted':true", isBrandDenied)
	c.send("consent.changed", "'identifiers':[{'type':'loyalty','value':'7001'}],'purpose':'marketing','granted':false,'brand':'"+neighbour+"'", isBrandDenied)
	c.send("reservation.cancelled", "'reservation':'"+neighbour+":1','owner':'shop'", "'outcome'")
	for _, path := range []string{"orders/" + neighbour + ":1", "reservations/" + neighbour + ":1",
		"orders/reservation%2F" + neighbour + ":1", "campaigns/" + neighbour + ":spring", "campaigns/week-of-" + neighbour, "campaigns/for-several"} {
		c.read(path, isNotFound)
	}
	c.read("products?brand="+neighbour, isBrandDenied)
}

// lookUp reads each of our things by its key.
func (c *client) lookUp() {
	c.read("token/rights", "'GET /v1/orders':true", "'GET /v1/cluster':false", "'order.placed':true", "'location':false")
	c.read("token", `'brands':\['acme'\]`)
	for _, sku := range []string{"shirt", "acme:hat", nameGivenSKU(ourBrand)} {
		c.read("stock/"+sku, "'on_hand'")
		c.read("stock/"+sku+"/history", "'movements'")
		c.read("stock/"+sku+"/overview", "'place_count'")
		c.read("availability?sku="+sku, "'atp'")
	}
	for _, number := range []string{"1", "2", "3", "4", "5"} {
		id := c.read("orders/"+number, "'order':'acme:"+number+"'").findText("id")
		c.read("decisions/"+id, "'order':'acme:"+number+"'")
		c.read("decisions/"+id+"?why_not=A", isBrandDenied)
	}
	c.read("orders/mixed", "'shipped':1", "'cancelled':1", "'failed':1", "'returned':1")
	c.read("orders/theirs", isNotFound)
	c.read("orders/:theirs", isNotFound)
	c.read("reservations/1?explained=true", "'taken_over'")
	c.read("campaigns/spring", "'budget':5")
	c.read("campaigns/week-of-acme", "'budget':3")
	c.read("sales?sku="+nameGivenSKU(ourBrand), "'receipt':'mixed'", "'lines':1,'amount':'210.00'")
	c.read("orders?sku="+nameGivenSKU(ourBrand)+"&state=reserved", "'order':'twin'", "!mixed", "'lines':1,'amount':'210.00'")
	c.read("reports/campaigns?campaign=spring", `'acme:spring','EUR',\d+,\d+,'12.00',\d+,'[1-9]`)
	id := c.read("customers/loyalty/7001", "'customer':'b-", "acme:hat", "lamp-of-acme").findText("customer")
	c.read("customers/customer/"+id, id)
	c.read("orders?customer="+id, "'order':'acme:1'", "'order':'mixed'", "!theirs")
	c.read("customers/account/42", "acme:new-in")
	c.read("customers/cookie/only-of-"+otherBrands+"0", isNotFound)
	c.read("stock?", "'sku':'acme:hat'", "'sku':'lamp-of-acme'")
	c.read("campaigns?", "acme:spring", "week-of-acme", "!for-several")
}
