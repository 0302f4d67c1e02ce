package retailapi_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/engine/index/indextest"
	"anabranch.dev/internal/app/assembly"
)

// The tokens of a guidedShop. The first two are also the ids of their employees.
const (
	ann      = "ann"
	bob      = "bob"
	nameless = "nameless" // a guide's at B without staff
)

// guidedShop is a real node with the stores A and B, whose guides work at B. Its JSON has single quotes.
type guidedShop struct {
	*indextest.Shop
	auditFault error
}

func openGuidedShop(t *testing.T) *guidedShop {
	var tokens []access.Token
	for secret, staff := range map[string]string{ann: ann, bob: bob, nameless: ""} {
		tokens = append(tokens, access.Token{Secret: "secret-" + secret, Name: secret, Roles: []access.Role{access.RoleGuide}, Locations: []string{"B"}, Staff: staff})
	}
	return openShopFor(t, tokens)
}

func openShopFor(t *testing.T, tokens []access.Token) *guidedShop {
	s := &guidedShop{Shop: openShop(t, 1, func(cfg *assembly.Config) {
		cfg.Durability, cfg.RecipientTypes = "memory", []string{"account"}
	})}
	n := s.Cluster.Nodes[0]
	var err error
	s.APIs[0], err = httpapi.New(httpapi.Config{Cluster: n, Plan: n.Plan, Decoder: n.Decoder, Encoder: n.Encoder,
		OpenRecipient: n.OpenRecipient,
		Features:      retailapi.Features(), Timeout: time.Minute, Tokens: []string{"all"}, NamedTokens: tokens,
		Audit: func(_ context.Context, token, route string, customers []string) error {
			s.Audited = append(s.Audited, token+" "+route+" "+strings.Join(customers, ","))
			return s.auditFault
		}})
	s.Check(err)
	for at, sku := range map[string]string{"A": "lamp", "B": "mug"} {
		s.SendEvent("location", "'location':'%s','kind':'store','takes_returns':true", at)
		s.SendEvent("product", "'sku':'%s','name':'Blue %[1]s'", sku)
		s.SendEvent("stock.counted", "'sku':'%s','location':'%s','quantity':100", sku, at)
	}
	s.SendEvent("staff", "'staff':'ann','location':'B','role':'guide','own':[{'type':'loyalty','value':'of-ann'}]")
	return s
}

// ask sends a request such as "GET guide/orders" with a guide's token, and matches the answer as [wantPatterns] does.
func (s *guidedShop) ask(token, request, body string, patterns ...string) exchange {
	s.Helper()
	method, path, _ := strings.Cut(request, " ")
	r, w := httptest.NewRequest(method, "/v1/"+path, strings.NewReader(strings.ReplaceAll(body, "'", `"`))), httptest.NewRecorder()
	r.Header.Set("Authorization", "Bearer secret-"+token)
	r.Header.Set("Idempotency-Key", "always-the-same")
	s.APIs[0].ServeHTTP(w, r)
	wantPatterns(s, "as "+token+": "+request+" "+body, w.Body.String(), patterns...)
	return exchange{status: w.Code, answer: w.Body.String()}
}

// await asks until the answer has a text.
func (s *guidedShop) await(token, request, body, text string) {
	s.Helper()
	s.Await(request+" "+body+" with "+text, func() bool {
		return strings.Contains(s.ask(token, request, body).answer, strings.ReplaceAll(text, "'", `"`))
	})
}

func (s *guidedShop) send(token, kind, fields string, patterns ...string) {
	s.Helper()
	s.Events++
	s.ask(token, "POST events", fmt.Sprintf("{'id':'%d','type':'%s',%s}", s.Events, kind, fields), patterns...)
}

const openCard = "POST guide/cards"

func nameMember(number string) string { return "{'type':'loyalty','value':'" + number + "'}" }

// enterStore lets a member scan a code, which shows that they are in a store.
func (s *guidedShop) enterStore(number, store string) {
	s.SendEvent("code.scanned", "'code':'door','location':'%s','channel':'own_store','customer':[%s]", store, nameMember(number))
}

func TestGuideServesOnlyWhoIsInTheStore(t *testing.T) {
	s := openGuidedShop(t)
	mei := nameMember("mei")
	for _, sku := range []string{"mug", "lamp"} {
		s.SendEvent("product.viewed", "'session':'s','channel':'own_online','sku':'%s','customer':[%s]", sku, mei)
	}
	s.Await("the customer", func() bool { return s.Call(http.MethodGet, "customers/loyalty/mei", "").Code == http.StatusOK })
	closed := s.ask(ann, openCard, nameMember("nobody"), "'status':404", "in the token.s stores now").answer
	for _, who := range []string{mei, nameMember("of-ann"), "{'type':'customer','value':'c-000000000000000000000000'}"} {
		if got := s.ask(ann, openCard, who).answer; got != closed {
			t.Errorf("the card of %s = %s; want that of a stranger, %s", who, got, closed)
		}
	}
	s.ask(nameless, openCard, mei, "'status':404", "no staff id")

	s.enterStore("mei", "B")
	s.await(ann, openCard, mei, "'in_store':'B'")
	s.Audited = nil
	id := s.ask(nameless, openCard, mei, "'allows_advice':false", `'interests':\[\]`, "!mug|loyalty").findText("customer")
	consent := func(granted bool) string {
		return fmt.Sprintf("{'customer':'%s','purpose':'marketing','granted':%t}", id, granted)
	}
	s.ask(ann, "POST guide/consents", consent(true), isApplied)
	if want := []string{"nameless POST /v1/guide/cards " + id, "ann POST /v1/guide/consents " + id}; !slices.Equal(s.Audited, want) {
		t.Errorf("audited %q; want %q", s.Audited, want)
	}
	s.ask(ann, "POST guide/consents", consent(true), "'outcome':'duplicate'")
	s.await(ann, openCard, mei, "'allows_advice':true")
	s.ask(ann, openCard, mei, "'sku':'mug','reason':'viewed','in_stock':true", `'sku':'lamp','reason':'viewed','in_stock':false,'elsewhere':\[{'location':'A'`, "Blue lamp")
	s.ask(ann, openCard, "{'type':'loyalty','value':'mei','location':'A'}", isForbidden)

	s.SendEvent("stock.asked", "'sku':'lamp','location':'B','channel':'own_store','customer':[%s]", mei)
	s.await(ann, "GET guide/alerts", "", "'kind':'ship_or_hold'")
	alert := s.ask(ann, "GET guide/alerts", "", `^{'items':\[{[^}]*'about':'customer'[^}]*'customer':'`+id+"','sku':'lamp'").findText("id")
	s.ask(ann, "GET alerts?about=customer", "", alert, "!lamp")
	s.ask(ann, "GET alerts/"+alert, "", "ship_or_hold", "!lamp")
	s.ask(ann, "GET alerts?customer="+id, "", "role_missing")
	s.send(bob, "alert.acknowledged", "'alert':'"+alert+"','staff':'ann'", "role_missing")
	s.send(bob, "alert.acknowledged", "'alert':'"+alert+"','staff':'bob'", isApplied)

	s.auditFault = errors.New("no broker")
	s.ask(ann, openCard, mei, "audit_failed", "!"+id)
	s.ask(ann, "GET guide/alerts", "", "audit_failed", "!"+id)
	s.ask(ann, "POST guide/consents", consent(false), "audit_failed")
	s.auditFault = nil

	// A withdrawal counts although its key was used before.
	s.ask(ann, "POST guide/consents", consent(false), isApplied)
	s.await(ann, openCard, mei, "'allows_advice':false")

	s.enterStore("mei", "A")
	s.await(ann, openCard, mei, "'status':404")
	if got := s.ask(ann, openCard, mei).answer; got != closed {
		t.Errorf("the card of who has left = %s; want that of a stranger, %s", got, closed)
	}
	s.ask(ann, "POST guide/consents", consent(true), "'status':404")
	s.ask(ann, "GET guide/alerts", "", alert, "!"+id, "!'about':'customer'[^}]*lamp")
	s.send(ann, "alert.outcome", "'alert':'"+alert+"','outcome':'not_met'", isApplied)
}

func TestGuideKeepsOwnCustomers(t *testing.T) {
	s := openGuidedShop(t)
	serve := func(number, staff string, ago time.Duration) {
		s.SendEvent("staff.assisted", "'staff':'%s','location':'B','customer':[%s],'time':'%s'", staff, nameMember(number), time.Now().Add(-ago).Format(time.RFC3339))
	}
	serve("li", ann, 72*time.Hour)
	s.await(ann, openCard, nameMember("li"), "'own':true")
	s.ask(bob, openCard, nameMember("li"), "'status':404")
	s.ask(nameless, openCard, nameMember("li"), "'status':404")
	serve("li", bob, 48*time.Hour)
	s.await(bob, openCard, nameMember("li"), "'own':true")
	s.ask(ann, openCard, nameMember("li"), "'status':404")

	s.SendEvent("agent.dedicated", "'staff':'ann','customer':[%s]", nameMember("wu"))
	s.enterStore("wu", "A")
	s.Await("the visit", func() bool {
		return strings.Contains(s.Call(http.MethodGet, "customers/loyalty/wu", "").Body.String(), `"presence":{"location":"A"`)
	})
	s.ask(ann, openCard, nameMember("wu"), "'own':true", "!in_store")

	// Naming a customer in an event would link them, or put them into the store.
	s.send(bob, "coupon.redeemed", "'code':'X','location':'B','staff':'bob','customer':["+nameMember("wu")+"]", `'dropped_fields':\['customer'\]`)
	s.send(bob, "staff.assisted", "'staff':'bob','location':'B','customer':["+nameMember("wu")+"]", "role_missing")
	s.ask(bob, openCard, nameMember("wu"), "'status':404")
}

func TestGuideWorksOffOrders(t *testing.T) {
	s := openGuidedShop(t)
	s.SendEvent("policy.published", "'name':'credit','credit':{'enabled':true}")
	const online = "'channel':'own_online','currency':'EUR'"
	s.SendEvent("order.placed", "'order':'split',%s,'lines':[%s,%s]", online, oneLamp, oneMug)
	s.SendEvent("order.placed", "'order':'pickup',%s,'pickup':{'location':'B'},'lines':[%s]", online, oneMug)
	s.SendEvent("order.placed", "'order':'theirs',%s,'lines':[%s]", online, oneLamp)
	s.await(ann, "GET guide/orders", "", "'total':2")
	s.ask(ann, "GET guide/orders", "", "'order':'pickup'.*'step':'ready'.*'order':'split'.*'step':'ship'", "Blue mug", "!lamp|theirs")
	s.ask(ann, "GET guide/orders?limit=1", "", "'order':'pickup'", "'total':2", "!split")
	s.ask(ann, "GET guide/orders?location=A", "", isForbidden)
	s.ask(ann, "GET guide/alerts?location=A", "", isForbidden)
	s.ask(ann, "GET orders/theirs", "", isForbidden)
	s.send(ann, "order.shipped", "'order':'theirs','location':'B'", isForbidden)
	s.send(ann, "order.shipped", "'order':'split','location':'A'", isForbidden)
	s.send(ann, "order.cancelled", "'order':'pickup'", "role_missing")

	s.send(ann, "order.picking", "'order':'split','location':'B'", isApplied)
	s.send(ann, "order.ready", "'order':'pickup','location':'B'", isApplied)
	s.ask(ann, "GET guide/orders?prefix=SP", "", "'pickup':false,'state':'picking'", "'total':1")
	s.ask(ann, "GET guide/orders?prefix=pi", "", "'pickup':true,'state':'ready','step':'collect'")
	s.send(ann, "order.shipped", "'order':'split','location':'B'", isApplied)
	s.send(bob, "order.shipped", "'order':'split','location':'B','document':'again'") // from a list that was out of date
	wantPatterns(s, "the split order", s.Call(http.MethodGet, "orders/split", "").Body.String(), "'sku':'lamp'[^}]*'shipped':0", "'sku':'mug'[^}]*'shipped':1")
	s.send(ann, "order.collected", "'order':'pickup','location':'B'", isApplied)
	s.ask(ann, "GET guide/orders", "", `'items':\[\]`)

	s.SendEvent("sale.completed", "'receipt':'1','location':'B','staff':'ann',%s,'lines':[%s]", inStore, oneMug)
	s.await(ann, "GET guide/credit", "", "'account':'staff:ann'")
	s.ask(bob, "GET guide/credit", "", "!ann")
	s.ask(nameless, "GET guide/credit", "", "no staff id")
}

func TestGuideRecordsNoGrantUnderAFamilyPhone(t *testing.T) {
	s := openGuidedShop(t)
	h := household{s.Shop}
	h.logIn(bobsEmail, familyPhone)
	const partnersEmail = `{"type":"email","value":"partner@mail.de"}`
	h.logIn(partnersEmail, familyPhone)
	s.SendEvent("identity.split", "'identifiers':[%s,%s]", partnersEmail, bobsEmail)
	s.Await("a contested phone", func() bool { return h.preview(familyPhone).Refused })
	s.SendEvent("code.scanned", "'code':'door','location':'B','channel':'own_store','customer':[%s]", bobsEmail)
	s.await(ann, openCard, bobsEmail, "'in_store':'B'")
	id := s.ask(ann, openCard, bobsEmail, "'allows_advice':false").findText("customer")
	s.ask(ann, "POST guide/consents", "{'customer':'"+id+"','purpose':'marketing','granted':true}", isApplied)
	s.await(ann, openCard, bobsEmail, "'allows_advice':true")
}
