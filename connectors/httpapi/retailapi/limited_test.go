package retailapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/index/indextest"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/coupon"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/state"
)

// twoStores is a real node at which store A has lamps and store B has mugs. Its JSON has single quotes.
type twoStores struct{ *indextest.Shop }

const (
	oneLamp = "{'line':1,'sku':'lamp','quantity':1,'unit_price':'70'}"
	oneMug  = "{'line':2,'sku':'mug','quantity':1,'unit_price':'5'}"
	inStore = "'channel':'own_store','currency':'EUR'"

	isApplied      = "'outcome':'applied'"
	isAppliedWhole = "^{" + isApplied
	losesOrder     = `'dropped_fields':\['order'\].*` + isApplied
	isForbidden    = "'code':'location_forbidden'"
)

func TestStoreTokenStaysInItsStore(t *testing.T) {
	s := twoStores{openShop(t, 1, func(*assembly.Config) {})}
	for at, sku := range map[string]string{"A": "lamp", "B": "mug"} {
		s.SendEvent("location", "'location':'%s','kind':'store','takes_returns':true", at)
		s.SendEvent("staff", "'staff':'guide-%s','location':'%[1]s','role':'guide'", at)
		s.SendEvent("stock.counted", "'sku':'%s','location':'%s','quantity':100", sku, at)
		s.SendEvent("stock.counted", "'sku':'vase','location':'%s','quantity':1", at)
	}
	for _, name := range []string{"scores", "service"} {
		s.SendEvent("policy.published", "'name':'%s','%[1]s':{'enabled':true}", name)
	}
	s.checkComplaints()
	s.checkSplitOrder()
	s.checkWholeOrders()
	s.checkLateAndRepeatedParcels()
	s.checkEditedPickup()
	s.checkCustomers()
	s.checkStock()
	s.checkCasesAndStaff()
}

// wantForB sends a request with B's token, and matches the answer with patterns. One that begins with ! must not match.
func (s twoStores) wantForB(method, path, body string, patterns ...string) string {
	s.Helper()
	s.Token = "of-B"
	got := s.Call(method, path, strings.ReplaceAll(body, "'", `"`)).Body.String()
	s.Token = "all"
	wantPatterns(s, path+" "+body, got, patterns...)
	return got
}

func wantPatterns(t testing.TB, what, got string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		expression, isBanned := strings.CutPrefix(strings.ReplaceAll(pattern, "'", `"`), "!")
		if regexp.MustCompile(expression).MatchString(got) == isBanned {
			t.Errorf("%s = %s; want %s", what, got, pattern)
		}
	}
}

func (s twoStores) writeEvent(kind, fields string) string {
	s.Events++
	return fmt.Sprintf("{'id':'%d','type':'%s','location':'B',%s}", s.Events, kind, fields)
}

func (s twoStores) sendAsB(kind, fields string, patterns ...string) {
	s.Helper()
	s.wantForB(http.MethodPost, "events", s.writeEvent(kind, fields), patterns...)
}

func (s twoStores) readAsB(path string, patterns ...string) string {
	s.Helper()
	return s.wantForB(http.MethodGet, path, "", patterns...)
}

func (s twoStores) placeAt(origin, number string, lines ...string) {
	s.SendEvent("order.placed", "'order':'%s','location':'%s',%s,'lines':[%s]", number, origin, inStore, strings.Join(lines, ","))
	s.AwaitDecisions()
}

func (s twoStores) checkComplaints() {
	s.placeAt("A", "of-A", oneLamp)
	s.placeAt("A", "of-both", oneLamp, oneMug)
	s.placeAt("A", "from-B", oneMug)
	s.placeAt("B", "for-B", oneLamp)
	complain := func(number, want string) {
		for kind, more := range map[string]string{"feedback.given": "", "social.posted": ",'platform':'x','post':'1'", "service.contacted": ",'medium':'phone'"} {
			s.sendAsB(kind, "'kind':'Complaint','customer':[{'type':'cookie','value':'c'}],'order':'"+number+"'"+more, want)
		}
	}
	for number, want := range map[string][2]string{"of-A": {isForbidden, isForbidden}, "of-both": {losesOrder, losesOrder},
		"from-B": {isAppliedWhole, isAppliedWhole}, "for-B": {losesOrder, isAppliedWhole}} {
		complain(number, want[0])
		s.SendEvent("order.shipped", "'order':'%s','document':'all'", number)
		complain(number, want[1])
	}
	complain("unknown", isApplied)
	s.sendAsB("feedback.given", "'kind':'praise','order':'of-A'", isApplied)
	s.sendAsB("shipment.voided", "'order':'of-both','document':'all'", isForbidden)
	s.sendAsB("coupon.redeemed", "'code':'c','order':'of-A'", isForbidden)
	s.sendAsB("order.header", "'order':'of-A','deleted':true", isForbidden)
	s.sendAsB("return.received", "'order':'of-A','document':'r','lines':["+oneLamp+"]", isAppliedWhole)
	s.SendEvent("stock.counted", "'sku':'lamp','location':'B','quantity':0")
}

func (s twoStores) checkSplitOrder() {
	s.placeAt("web", "split", oneLamp, oneMug)
	readOwnPart := func() {
		s.readAsB("orders/split?explained=false", "mug", "!lamp", "!'A'")
		var o struct{ Decisions []struct{ ID string } }
		s.Check(json.Unmarshal([]byte(s.readAsB("orders/split", "mug", "!lamp", "!'A'")), &o))
		s.readAsB("decisions/"+o.Decisions[0].ID, "mug", "!lamp", "!'A'")
		s.readAsB("decisions/"+o.Decisions[0].ID+"?why_not=A", isForbidden)
		s.readAsB("orders?prefix=split&sku=mug", "'lines':1,'amount':'5.00'")
		s.readAsB("orders?prefix=split&sku=lamp", "!split")
	}
	readOwnPart()
	s.sendAsB("order.shipped", "'order':'split','lines':["+oneLamp+"]", isForbidden)
	s.sendAsB("order.collected", "'order':'split','lines':["+oneLamp+"]", isForbidden)
	s.sendAsB("order.shipped", "'order':'split','substitutes':[{'sku':'mug','quantity':1,'replaces':'lamp'}]", isForbidden)
	s.sendAsB("order.picking", "'order':'split'", isApplied)
	parcel := "'order':'split','document':'b','lines':[" + oneMug + "]"
	s.sendAsB("order.shipped", parcel, isApplied)
	s.sendAsB("order.shipped", parcel, "duplicate")
	s.SendEvent("order.shipped", "'order':'split','document':'a'")
	readOwnPart()
	s.sendAsB("shipment.voided", "'order':'split','document':'a'", isForbidden)
	s.sendAsB("shipment.voided", parcel, isApplied)
	wantPatterns(s, "the whole order", s.Call(http.MethodGet, "orders/split", "").Body.String(), "lamp", "mug")

	const vases = "{'line':1,'sku':'vase','quantity':2,'unit_price':'9'}"
	s.placeAt("web", "halves", vases)
	s.sendAsB("order.shipped", "'order':'halves','lines':["+vases+"]", isForbidden)
	s.sendAsB("order.shipped", "'order':'halves'", isApplied)

	s.SendEvent("reservation.placed", "'reservation':'cart','owner':'web','channel':'own_online','expires':'%s','lines':[%s,%s]",
		time.Now().Add(time.Hour).Format(time.RFC3339), oneLamp, oneMug)
	s.readAsB("reservations/cart?explained=true", "mug", "!lamp", "!'A'")
	s.sendAsB("order.placed", "'order':'taken','reservation':'cart',"+inStore+",'lines':["+oneLamp+"]", isForbidden)
}

func (s twoStores) checkWholeOrders() {
	s.placeAt("B", "own", oneLamp, oneMug)
	s.readAsB("orders/own", "lamp", "mug")
	s.SendEvent("order.placed", "'order':'pickup','pickup':{'location':'B','ship_to_store':true},%s,'lines':[%s,%s]", inStore, oneLamp, oneMug)
	s.readAsB("orders/pickup", "lamp", "mug")
	s.readAsB("orders?prefix=pickup&sku=lamp", "'amount':'75.00'")
}

func (s twoStores) checkLateAndRepeatedParcels() {
	s.placeAt("web", "cumulative", oneLamp, oneMug)
	const soFar = "'order':'cumulative','cumulative':true,'lines':[" + oneLamp + "," + oneMug + "]"
	s.sendAsB("order.shipped", soFar, isForbidden)
	s.SendEvent("order.shipped", "'order':'cumulative','location':'A'")
	s.sendAsB("order.shipped", soFar, isApplied)

	s.SendEvent("order.placed", "'order':'to-A','pickup':{'location':'A','ship_to_store':true},%s,'lines':[%s,%s]", inStore, oneLamp, oneMug)
	s.AwaitDecisions()
	s.sendAsB("order.shipped", "'order':'to-A','document':'b'", isApplied)
	s.sendAsB("order.shipped", "'order':'to-A','document':'b'", "duplicate")
	s.sendAsB("order.collected", "'order':'to-A'", isForbidden)
	s.sendAsB("order.shipped", strings.Replace(soFar, "cumulative", "to-A", 1), isApplied)
	s.WantList("orders?prefix=to-A", "states", "[reserved]")

	s.SendEvent("stock.counted", "'sku':'pot','location':'B','quantity':1")
	s.placeAt("web", "late", oneLamp, "{'line':2,'sku':'pot','quantity':1,'unit_price':'5'}")
	s.SendEvent("stock.counted", "'sku':'pot','location':'A','quantity':1")
	s.SendEvent("order.intervened", "'order':'late','action':'move','to':'A','author':'ann','reason':'slow'")
	s.AwaitDecisions()
	s.readAsB("orders/late", "pot", "!'reserved':1")
	s.sendAsB("order.shipped", "'order':'late'", isApplied)
	s.WantList("orders?prefix=late", "states", "[reserved shipped]")
}

// checkEditedPickup has B send a parcel to the store, before the order becomes a pickup of the store's own goods.
func (s twoStores) checkEditedPickup() {
	s.SendEvent("order.placed", "'order':'edited','pickup':{'location':'A','ship_to_store':true},%s,'lines':[%s]", inStore, oneMug)
	s.AwaitDecisions()
	s.sendAsB("order.shipped", "'order':'edited','document':'b'", isApplied)
	s.SendEvent("shipment.voided", "'order':'edited','document':'b'")
	s.AwaitDecisions()
	const edit = "{'pickup':{'location':'A'}," + inStore + ",'lines':[" + oneLamp + "]}"
	edited := s.Call(http.MethodPut, "orders/edited", strings.ReplaceAll(edit, "'", `"`))
	wantPatterns(s, "the edit", edited.Body.String(), "'pickup'", "!'ship_to_store':true")
	s.sendAsB("order.shipped", "'order':'edited','cumulative':true,'lines':["+oneLamp+"]", isForbidden, "another location fulfils")
}

func TestLateParcelOutlivesItsDecision(t *testing.T) {
	moved := orderrow.Line{Line: 2, SKU: "mug", Quantity: 1, Parts: []orderrow.ReservedPart{{Location: "there", Quantity: 1}}}
	for former, want := range map[string]int{"here": http.StatusOK, "yonder": http.StatusForbidden} {
		f := fakeWithAnswers(map[string]state.Visitable{
			"allocation/order": &orderrow.State{Lines: []orderrow.Line{moved}},
			"allocation/lines": &orderrow.State{Lines: []orderrow.Line{{Line: 2, Former: []orderrow.FormerPart{{Location: former, Quantity: 1}}}}},
		})
		const parcel = "{'id':'1','type':'order.shipped','order':'a','location':'here','lines':[" + oneMug + "]}"
		w := callAs(t, newHandler(t, f, addTokens), "all@here", "POST /v1/events", strings.ReplaceAll(parcel, "'", `"`))
		if w.Code != want {
			t.Errorf("a parcel of goods that were reserved %s = %d %s; want %d", former, w.Code, w.Body, want)
		}
	}
}

// writeIdentifiers takes them as TYPE/VALUE.
func writeIdentifiers(names ...string) string {
	var list []string
	for _, name := range names {
		kind, value, _ := strings.Cut(name, "/")
		list = append(list, fmt.Sprintf("{'type':'%s','value':'%s','authenticated':true}", kind, value))
	}
	return "'customer':[" + strings.Join(list, ",") + "]"
}

func (s twoStores) findCustomer(name string) string {
	var who struct{ Customer string }
	s.Check(json.Unmarshal(s.Call(http.MethodGet, "customers/"+name, "").Body.Bytes(), &who))
	return who.Customer
}

func (s twoStores) checkCustomers() {
	const ann, bo, cy, di = "loyalty/7001", "account/bo-1", "email/cy@example.org", "email/di@example.org"
	for _, names := range [][]string{{ann}, {bo}, {cy, "payment_token/tok-cy"}, {di}, {"cookie/visitor"}} {
		s.SendEvent("product.viewed", "'sku':'mug',%s", writeIdentifiers(names...))
	}
	const goods, losesCustomer = inStore + ",'lines':[" + oneMug + "]", `'dropped_fields':\['customer'\]`
	for kind, fields := range map[string]string{"sale.completed": "'receipt':'1'," + goods, "order.placed": "'order':'two'," + goods,
		"product.viewed": "'sku':'mug'", "stock.asked": "'sku':'mug'", "staff.assisted": "'staff':'guide-B'", "code.scanned": "'code':'door'"} {
		s.sendAsB(kind, fields+","+writeIdentifiers(bo, ann, cy), isApplied, losesCustomer)
	}
	s.sendAsB("sale.completed", "'receipt':'2','payment_token':'tok-cy',"+goods+","+writeIdentifiers(ann), isApplied, `'dropped_fields':\['payment_token'\]`)
	writeView := func(names ...string) string {
		return s.writeEvent("product.viewed", "'sku':'mug',"+writeIdentifiers(names...))
	}
	s.wantForB(http.MethodPost, "events", "["+writeView(cy, "device/bridge")+","+writeView(di, "device/bridge")+"]", `'applied'},{'outcome':'applied',`+losesCustomer)
	s.wantForB(http.MethodPost, "events", "["+writeView(cy)+",{'id':'variant/"+strings.Repeat("0", 32)+"','type':'identity.linked','rule':'respelled',"+
		"'identifiers':[{'type':'email','value':'cy@example.org'},{'type':'email','value':'di@example.org'}]}]", isForbidden)

	attached := []string{ann, "email/ann@example.org", "cookie/visitor"}
	for range 2 { // the second time, they are one customer's
		s.wantForB(http.MethodPost, "events", writeView(attached...), isAppliedWhole)
	}
	s.wantForB(http.MethodPost, "events", writeView("email/Eve <eve@example.org>"), isAppliedWhole) // the decoder adds a link
	for _, name := range attached {
		s.Await("the link of "+name, func() bool { return s.findCustomer(name) == s.findCustomer(ann) })
	}
	ids := map[string]string{}
	for _, name := range []string{ann, bo, cy, di} {
		ids[s.findCustomer(name)] = name
	}
	if len(ids) != 4 || ids[""] != "" {
		s.Errorf("the customers are %v; want four", ids)
	}
}

func (s twoStores) checkStock() {
	for _, at := range []string{"A", "B"} {
		s.SendEvent("stock.counted", "'sku':'rug','location':'%s','quantity':2", at)
		s.SendEvent("stock.asked", "'sku':'rug','location':'%s','quantity':9", at)
		s.SendEvent("stock.ordered", "'sku':'rug','location':'%s','quantity':9,'supplier_order':'po-%[1]s','arrives':'%s'", at, indextest.TimeOf(90_000))
	}
	s.readAsB("stock/rug", "'A'", "po-B", "!po-A", "'unmet'.*'B'", "!'unmet'.*'A'")
	s.readAsB("stock/rug/history", "'location':'B'.*'cause':'count'", "!'A'")
	s.readAsB("stock/rug/history?location=A", isForbidden)
	s.readAsB("stock/rug/history?location=A&pool=store", isForbidden)
	s.readAsB("stock/lamp/history?location=B&pool=store&after=1-0-0", "!'cause':'count'")
	s.readAsB("reports/unmet-demand?by=place", "!'A'")
	for _, to := range []string{"B", "C"} {
		s.SendEvent("stock.transferred", "'sku':'rug','location':'A','to':'%s','quantity':1,'document':'to-%[1]s'", to)
	}
	const rug = "'sku':'rug','quantity':1,"
	s.readAsB("stock/rug/overview", "po-B", "!po-A", "'in_transit':2,", "'location':'C','pool':'store','quantity':1,'arrives':null", "'more_inbound':false")
	s.readAsB("stock/rug/overview?limit=1", `'places':\[{'location':'B'`, "!'location':'C'", "'in_transit':2,", "'place_count':3", "'more_inbound':true")
	s.readAsB("stock/rug/overview?location=C", "!'location':'[AB]'", "'in_transit':2,", "'place_count':1")
	s.readAsB("stock/rug/overview?offset=9", `'places':\[\]`, "'place_count':3")
	s.sendAsB("stock.received", rug+"'transfer':'to-C'", isForbidden)
	s.sendAsB("stock.transferred", rug+"'document':'to-C','to':'D'", isForbidden, `! C\b`)
	s.sendAsB("stock.received", rug+"'transfer':'to-B'", isApplied)
	s.sendAsB("stock.received", rug+"'transfer':'unannounced'", isApplied)
	s.sendAsB("stock.transferred", rug+"'document':'from-B','to':'A'", isApplied)
}

func (s twoStores) checkCasesAndStaff() {
	const contact = "'case':'K-1','medium':'phone',"
	s.SendEvent("service.contacted", "%s'location':'A',%s", contact, writeIdentifiers("loyalty/7001"))
	s.sendAsB("service.contacted", contact+writeIdentifiers("account/bo-1"), isForbidden)
	s.sendAsB("service.contacted", contact+writeIdentifiers("email/ann@example.org"), isApplied)

	const refund = inStore + ",'lines':[{'line':1,'sku':'mug','quantity':-1,'unit_price':'5'}]"
	s.sendAsB("sale.completed", "'receipt':'3','staff':'guide-A',"+refund, isApplied, `'dropped_fields':\['staff'\]`)
	s.sendAsB("sale.completed", "'receipt':'4','staff':'guide-B',"+refund, isAppliedWhole)
	s.sendAsB("sale.completed", "'receipt':'5','staff':'guide-A',"+inStore+",'lines':["+oneMug+"]", isAppliedWhole)
}

func TestSaleMarksNoTagOfAnotherStore(t *testing.T) {
	const sale = "{'id':'1','type':'sale.completed','receipt':'1','location':'here'," + inStore +
		",'lines':[{'line':1,'sku':'mug','quantity':1,'unit_price':'5','epcs':['3034257BF7194E4000001A85']}]}"
	for tag, want := range map[rfid.TagStatus]int{{Location: "there", Present: true}: 0, {Location: "there"}: 1, {Location: "here", Present: true}: 1} {
		f := fakeWithAnswers(map[string]state.Visitable{"tag/status": &tag})
		w := callAs(t, newHandler(t, f, addTokens), "all@here", "POST /v1/events", strings.ReplaceAll(sale, "'", `"`))
		if w.Code != http.StatusOK || len(f.Submitted[0].Payload.Value.(*event.SaleCompleted).EPCs.At(0)) != want {
			t.Errorf("a sale of %+v = %d %s; want it booked with %d tags", tag, w.Code, w.Body, want)
		}
	}
}

func TestAnswersHideSalesOfOtherStores(t *testing.T) {
	h := newHandler(t, fakeWithAnswers(map[string]state.Visitable{
		"coupon/coupon": &coupon.State{Place: "here", Redemption: &event.Redemption{Location: "there", Receipt: "hidden"}},
		"action/alert": &action.Alert{Offer: event.ActionOffered{To: event.Addressee{Location: "here"}},
			Trigger: event.Fact{Location: "there", Items: []event.FactItem{{SKU: "hidden"}}}},
	}), addTokens)
	for _, route := range []string{"GET /v1/coupons/a", "GET /v1/alerts/a"} {
		wantPatterns(t, route, callAs(t, h, "all@here", route, "").Body.String(), "'here'", "!hidden")
		wantPatterns(t, route, callAs(t, h, "all", route, "").Body.String(), "hidden")
	}
}

func TestLiveFeedShowsOnlyOwnLines(t *testing.T) {
	f := &fake{Watched: make(chan connectors.Watched)}
	address, _ := serve(t, newHandler(t, f, addTokens))
	limited, whole := openFeedAs(t, address, "all@here", ""), openFeedAs(t, address, "all", "")
	there, both := []event.Part{{Location: "there"}}, []event.Part{{Location: "there"}, {Location: "here"}}
	decided := []event.DecidedLine{{SKU: "lamp", Parts: there}, {SKU: "mug", Parts: both}}
	released := []event.ReleasedLine{{SKU: "lamp", Parts: there}, {SKU: "mug", Parts: both}}
	for kind, record := range map[string]state.Visitable{
		"allocation.decided": &event.AllocationDecided{Lines: decided, Deliveries: []event.Delivery{{Location: "there"}},
			Joins: []string{"there"}},
		"reservation.decided":  &event.ReservationDecided{Lines: decided},
		"allocation.released":  &event.AllocationReleased{Lines: released},
		"reservation.released": &event.ReservationReleased{Lines: released},
		"order.changed":        &event.OrderChanged{Lines: []event.ChangedLine{{SKU: "lamp", Parts: there}, {SKU: "mug", Parts: both}}},
		"transfer.suggested":   &event.TransferSuggested{SKU: "mug", Location: "here", To: "yonder", Outlook: event.Outlook{Campaign: "lamps"}},
	} {
		f.EmitRecord("a", kind, record)
		f.Watched <- connectors.Watched{Lost: 1} // which every reader is told
		wantPatterns(t, kind, readUntil(t, limited, "event: lost"), "mug", "!lamp", "!there")
		wantPatterns(t, kind, readUntil(t, whole, "event: lost"), "mug", "lamp")
	}
}
