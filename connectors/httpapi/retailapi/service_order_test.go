package retailapi_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/operators/order"
	"anabranch.dev/state"
)

const (
	mayOpenOrder = "'order_access':'granted'"
	meisCookie   = "{'type':'cookie','value':'of-mei'}"
)

// placeOrderFor places an order with one mug. customer is the identifiers of its buyer, if it has one.
func (s *guidedShop) placeOrderFor(number, customer string) {
	s.Helper()
	s.SendEvent("order.placed", "'order':'%s','channel':'own_online','currency':'EUR','staff':'clerk','customer':[%s],"+
		"'destination':{'lat':50.25,'lon':8.5,'region':'north'},'lines':[%s]", number, customer, oneMug)
	s.AwaitDecisions()
}

// askAboutOrder opens a contact, and waits until ann has it.
func (s *guidedShop) askAboutOrder(contact, number, customer string) {
	s.Helper()
	s.SendEvent("service.contacted", "'case':'%s','medium':'text','order':'%s','customer':[%s]", contact, number, customer)
	s.await(ann, "GET contacts/"+contact, "", "'state':'assigned'")
}

func TestAgentReadsAnOrderOnlyWhileTheyHaveItsContact(t *testing.T) {
	s := openServiceDesk(t)
	mei := nameMember("mei")
	s.placeOrderFor("asked", mei)
	s.placeOrderFor("other", mei)
	s.SendEvent("order.intervened", "'order':'asked','action':'hold','author':'detective','reason':'fraud'")
	s.askAboutOrder("K", "asked", mei)
	card := s.ask(ann, "GET contacts/K", "", mayOpenOrder)

	const read, isShown = "GET contacts/K/order", "'order':'asked'"
	s.Audited = nil
	s.ask(ann, read, "", isShown, "Blue mug", "'region':'north'", "'hold':{", "'change':'held'", `'decisions':\[\]`,
		`!detective|fraud|clerk|50\.25`)
	if want := []string{"ann GET /v1/contacts/{contact}/order " + card.findText("customer")}; !slices.Equal(s.Audited, want) {
		t.Errorf("audited %q; want %q", s.Audited, want)
	}
	s.auditFault = errors.New("disk full")
	s.ask(ann, read, "", "'status':503", "!mug")
	s.auditFault = nil

	s.ask(boss, read, "", isShown, "!fraud")
	for _, token := range []string{bob, nameless} {
		s.ask(token, read, "", isClosed)
	}
	for _, request := range []string{"GET orders/asked", "GET orders/other", "POST orders/asked/interventions"} {
		s.ask(ann, request, "", lacksRole)
	}

	s.ask(bob, "POST agents/bob/status", "{'available':true}", isApplied)
	s.ask(ann, "POST contacts/K/transfer", "{'to_staff':'bob'}", isApplied)
	s.ask(ann, read, "", isClosed)
	s.await(bob, read, "", isShown)
	s.ask(bob, "POST contacts/K/resolve", solved, isApplied)
	for _, token := range []string{ann, bob, boss} {
		s.ask(token, read, "", isClosed)
	}
	s.ask(bob, "GET contacts/K", "", "'state':'resolved'", "!order")
}

func TestTypedOrderNumberOpensOnlyTheCustomersOwnOrder(t *testing.T) {
	s := openServiceDesk(t)
	mei, li := nameMember("mei"), nameMember("li")
	s.placeOrderFor("of-mei", meisCookie)
	s.placeOrderFor("of-guest", "")
	s.askAboutOrder("unknown", "never-placed", li)
	refusal := s.ask(ann, "GET contacts/unknown/order", "", isClosed).answer
	for _, c := range []struct{ contact, order, customer string }{
		{"foreign", "of-mei", li},
		{"guest", "of-guest", li},
		{"anonymous", "of-guest", ""},
		{"unlinked", "of-mei", mei},
	} {
		s.askAboutOrder(c.contact, c.order, c.customer)
		for _, token := range []string{ann, boss} {
			s.ask(token, "GET contacts/"+c.contact, "", "'order_access':'unverified'")
			if got := s.ask(token, "GET contacts/"+c.contact+"/order", "").answer; got != refusal {
				t.Errorf("the order of contact %s = %s; want the response for an unknown order, %s", c.contact, got, refusal)
			}
		}
	}

	// A login shows that the cookie, which has placed the order, is mei's.
	s.SendEvent("product.viewed", "'session':'s','channel':'own_online','sku':'mug',"+
		"'customer':[{'type':'loyalty','value':'mei','authenticated':true},%s]", meisCookie)
	s.await(ann, "GET contacts/unlinked", "", mayOpenOrder)
	s.ask(ann, "GET contacts/unlinked/order", "", "'order':'of-mei'")

	s.askAboutOrder("general", "", li)
	s.ask(ann, "GET contacts/general", "", "!order_access")
	s.ask(ann, "GET contacts/general/order", "", isClosed, "about no order")
}

// forgetfulNode answers as if each order had outlived the link to its buyer, or fails to answer.
type forgetfulNode struct {
	*assembly.Node
	fault error
}

func (n *forgetfulNode) Ask(ctx context.Context, stage, query, key string, question state.Visitable,
	c connectors.Consistency) (state.Visitable, uint64, error) {
	if query == "buyer" {
		return &order.BuyerAnswer{}, 1, n.fault
	}
	return n.Node.Ask(ctx, stage, query, key, question, c)
}

func TestOldOrderOpensIfTheProfileHasIt(t *testing.T) {
	s := openServiceDesk(t)
	mei := nameMember("mei")
	s.placeOrderFor("old", mei)
	n := &forgetfulNode{Node: s.Cluster.Nodes[0]}
	var err error
	s.APIs[0], err = httpapi.New(httpapi.Config{Cluster: n, Plan: n.Plan, Decoder: n.Decoder, Encoder: n.Encoder,
		Features: retailapi.Features(), Timeout: time.Minute, Tokens: []string{"all"}, NamedTokens: listServiceTokens()})
	s.Check(err)
	s.askAboutOrder("own", "old", mei)
	s.await(ann, "GET contacts/own/order", "", "'order':'old'")

	// The contact itself puts the number into li's profile, which must not count.
	s.askAboutOrder("typed", "old", nameMember("li"))
	s.await(ann, "GET contacts/typed", "", "'kind':'service.contacted'")
	s.ask(ann, "GET contacts/typed/order", "", isClosed)

	n.fault = connectors.ErrUnavailable
	s.ask(ann, "GET contacts/own", "", "'order_access':'unavailable'", "'customer':")
	s.ask(ann, "GET contacts/own/order", "", "'status':503", "!mug")
}
