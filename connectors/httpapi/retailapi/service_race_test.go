package retailapi_test

import (
	"cmp"
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// racingNode lets a test come between the steps of a request.
type racingNode struct {
	*assembly.Node
	beforeSubmit func()          // runs once
	staleContact state.Visitable // as if the contact's group were behind the desk's
	staleReads   int             // how often it is still the answer
	level        int             // in force; 0: the node's
}

func (n *racingNode) ReadLevel() int { return cmp.Or(n.level, n.Node.ReadLevel()) }

func (n *racingNode) Submit(ctx context.Context, e operators.Event, answer bool) (connectors.Reply, error) {
	if run := n.beforeSubmit; run != nil {
		n.beforeSubmit = nil
		run()
	}
	return n.Node.Submit(ctx, e, answer)
}

func (n *racingNode) Ask(ctx context.Context, stage, query, key string, question state.Visitable, c connectors.Consistency) (state.Visitable, uint64, error) {
	if query == "contact" && n.staleReads > 0 {
		n.staleReads--
		return n.staleContact, 1, nil
	}
	return n.Node.Ask(ctx, stage, query, key, question, c)
}

// openRacingDesk has mei's case K with ann, and bob available.
func openRacingDesk(t *testing.T) (*guidedShop, *racingNode) {
	s := openServiceDesk(t)
	n := &racingNode{Node: s.Cluster.Nodes[0]}
	var err error
	s.APIs[0], err = httpapi.New(httpapi.Config{Cluster: n, Plan: n.Plan, Decoder: n.Decoder, Encoder: n.Encoder,
		Features: retailapi.Features(), Timeout: time.Minute, Tokens: []string{"all"}, NamedTokens: listServiceTokens()})
	s.Check(err)
	s.SendEvent("policy.published", "'name':'credit','credit':{'enabled':true}")
	s.SendEvent("service.contacted", "'case':'K','medium':'text','customer':[%s]", nameMember("mei"))
	s.await(ann, "GET contacts/K", "", "'state':'assigned'")
	s.SendEvent("agent.status", "'staff':'bob','available':true")
	return s, n
}

func TestRepeatedResolutionSaysThatTheContactGoesOn(t *testing.T) {
	s, n := openRacingDesk(t)
	n.beforeSubmit = func() {
		s.SendEvent("service.contacted", "'case':'K','medium':'phone','time':'%s'", time.Now().Add(time.Minute).Format(time.RFC3339))
		s.await(ann, "GET contacts/K", "", "'medium':'phone'")
	}
	s.ask(ann, "POST contacts/K/resolve", solved, "'status':409", "written again")
	s.ask(ann, "POST contacts/K/resolve", solved, "'status':409", "already processed")
	s.ask(ann, "POST contacts/K/resolve", "{'outcome':'refunded'}", isApplied)
}

func TestRepeatedResolutionOfACaseEndsNoOtherContact(t *testing.T) {
	s, _ := openRacingDesk(t)
	s.Call(http.MethodPost, "events", `{"type":"service.contacted","id":"K","source":"web","medium":"text"}`)
	s.await(boss, "GET contacts/K?source=web", "", "'state':'assigned'")
	s.ask(boss, "POST contacts/K/resolve", solved, isApplied)
	s.ask(boss, "POST contacts/K/resolve", solved, "'status':409")
	s.ask(boss, "GET contacts/K?source=web", "", "'state':'assigned'")
}

func TestRepeatedTransferWaitsForTheContact(t *testing.T) {
	s, n := openRacingDesk(t)
	withAnn, _, err := n.Ask(t.Context(), "contact", "contact", "K", &operators.NoQuestion{}, connectors.Linearizable)
	s.Check(err)
	for _, outcome := range []string{isApplied, isDuplicate} {
		n.staleContact, n.staleReads = withAnn, 3
		s.ask(ann, "POST contacts/K/transfer", "{'to_staff':'bob'}", outcome)
		s.ask(ann, "GET contacts/K", "", isClosed)
	}

	// Once the contact has come back, there is nothing to wait for.
	s.ask(bob, "POST contacts/K/transfer", "{'to_staff':'ann'}", isApplied)
	s.ask(ann, "POST contacts/K/transfer", "{'to_staff':'bob'}", isDuplicate)
}

func TestResolutionCountsForWhoHasTheContactAtItsEnd(t *testing.T) {
	s, n := openRacingDesk(t)
	n.beforeSubmit = func() {
		s.ask(boss, "POST contacts/K/transfer", "{'from_staff':'ann','to_staff':'bob'}", isApplied)
	}
	s.ask(ann, "POST contacts/K/resolve", solved, isApplied)
	s.await(boss, "GET agents/bob", "", "'resolved':1")
	s.ask(boss, "GET contacts/K", "", "'state':'resolved'", "'agent':'bob'") // of the stint that the report counts
	s.awaitResolution("mei")

	s.SendEvent("sale.completed", "'receipt':'1','location':'B',%s,'lines':[%s],'customer':[%s]", inStore, oneMug, nameMember("mei"))
	s.await(boss, "GET agents/bob", "", "'led_sales':1")
	s.Await("the credit for service", func() bool {
		return strings.Contains(s.Call(http.MethodGet, "accounts/staff:bob", "").Body.String(), `"service"`)
	})
}

func TestFreeAgentsAreListedOnlyAfterTheUpgrade(t *testing.T) {
	s, n := openRacingDesk(t)
	s.SendEvent("agent.status", "'staff':'gone','available':false")
	s.ask(boss, "GET service?free=true", "", "'agent':'ann'", "!gone")
	n.level = feature.ContactTransfers - 1
	s.ask(boss, "GET service?free=true", "", "'status':422", "free needs a newer feature level")
	s.ask(boss, "GET service", "", "'agent':'gone'")
}
