package retailapi_test

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi/access"
)

const (
	boss        = "boss" // a supervisor's token
	isClosed    = "'status':404"
	lacksRole   = "'code':'role_missing'"
	isDuplicate = "'outcome':'duplicate'"
	solved      = "{'outcome':'solved'}"
)

func listServiceTokens() []access.Token {
	agent := []access.Role{"agent"}
	return []access.Token{
		{Secret: "secret-" + ann, Name: ann, Roles: agent, Staff: ann},
		{Secret: "secret-" + bob, Name: bob, Roles: agent, Staff: bob},
		{Secret: "secret-" + nameless, Name: nameless, Roles: agent},
		{Secret: "secret-" + boss, Name: boss, Roles: []access.Role{"supervisor"}},
	}
}

// openServiceDesk has the agents ann, who is available, and bob, who has never signed in.
func openServiceDesk(t *testing.T) *guidedShop {
	s := openShopFor(t, listServiceTokens())
	s.SendEvent("policy.published", "'name':'service','service':{'enabled':true}")
	s.SendEvent("agent.status", "'staff':'ann','available':true,'capacity':7,'skills':['sales']")
	s.await(boss, "GET service", "", "'enabled':true")
	return s
}

func TestAgentSeesACustomerOnlyWhileTheyHaveTheContact(t *testing.T) {
	s := openServiceDesk(t)
	s.SendEvent("product.viewed", "'session':'s','channel':'own_online','sku':'mug','customer':[%s]", nameMember("mei"))
	s.SendEvent("service.contacted", "'case':'K','medium':'text','customer':[%s]", nameMember("mei"))
	s.await(ann, "GET contacts/K", "", "'action':'service_recovery'")
	s.ask(ann, "GET service/work", "", "'contact':'K'", "!customer")
	s.Audited = nil
	card := s.ask(ann, "GET contacts/K", "", `'cases':\['K'\]`, "Blue mug", "!loyalty")
	if want := []string{"ann GET /v1/contacts/{contact} " + card.findText("customer")}; !slices.Equal(s.Audited, want) {
		t.Errorf("audited %q; want %q", s.Audited, want)
	}
	s.auditFault = errors.New("disk full")
	s.ask(ann, "GET contacts/K", "", "'status':503", "!mug")
	s.auditFault = nil

	firstAlert := "{'alert':'" + card.findText("id") + "'}"
	for _, other := range []string{bob, nameless} {
		s.ask(other, "GET contacts/K", "", isClosed)
		s.ask(other, "POST contacts/K/resolve", solved, isClosed)
		s.ask(other, "POST contacts/K/acknowledge", firstAlert, isClosed)
		s.ask(other, "POST contacts/K/transfer", "{'from_staff':'ann','to_staff':'bob'}", lacksRole)
	}
	for _, path := range []string{"K/transfer", "K/transfer?source=web", "unknown/transfer"} {
		s.ask(bob, "POST contacts/"+path, "{'to_staff':'bob'}", "'status':409", "not with bob")
	}
	for range 2 { // a refusal that is asked again is no duplicate
		s.ask(ann, "POST contacts/K/transfer", "{'to_staff':'eve'}", "'status':409", "eve is not known")
	}

	s.ask(bob, "POST agents/bob/status", "{'available':true}", isApplied)
	s.ask(ann, "GET service/targets?prefix=b", "", "'agent':'bob'", "!'ann'|sales", "'more':false")
	s.ask(ann, "GET service/targets?limit=1", "", "'skill':'sales'", "'more':true")
	s.ask(ann, "POST contacts/K/transfer", "{'to_staff':'bob'}", isApplied)
	s.ask(ann, "GET contacts/K", "", isClosed)
	s.ask(ann, "POST contacts/K/transfer", "{'to_staff':'bob'}", isDuplicate)

	s.await(bob, "GET contacts/K", "", "'action':'service_recovery'")
	wantPatterns(s, "the first alert", s.Call(http.MethodGet, "alerts/"+card.findText("id"), "").Body.String(), "'state':'withdrawn'")
	s.ask(bob, "POST contacts/K/acknowledge", firstAlert, isClosed)
	s.ask(bob, "POST contacts/K/acknowledge", "{'alert':'"+s.ask(bob, "GET contacts/K", "").findText("id")+"'}", isApplied)
	s.await(boss, "GET contacts/K", "", "'state':'acknowledged'")

	s.ask(bob, "POST contacts/K/resolve", solved, isApplied)
	s.ask(bob, "GET contacts/K", "", "'state':'resolved'", "!customer")
	s.ask(bob, "POST contacts/K/resolve", solved, isDuplicate)
	s.awaitResolution("mei")
}

func (s *guidedShop) awaitResolution(member string) {
	s.Helper()
	s.Await("the resolution in the profile of "+member, func() bool {
		profile := s.Call(http.MethodGet, "customers/loyalty/"+member, "").Body.String()
		return strings.Contains(profile, "service.resolved") && strings.Contains(profile, `cases":[]`)
	})
}

func TestContactsWithoutACaseAreToldApartBySource(t *testing.T) {
	s := openServiceDesk(t)
	for _, source := range []string{"app", "web"} {
		s.Call(http.MethodPost, "events", `{"type":"service.contacted","id":"same","source":"`+source+
			`","medium":"text","customer":[{"type":"loyalty","value":"of-`+source+`"}]}`)
		s.await(ann, "GET service/work", "", "'source':'"+source+"'")
	}
	s.ask(ann, "POST contacts/same/transfer", "{'to_skill':'claims'}", "'status':409", "2 sources")
	s.ask(bob, "POST contacts/same/transfer", "{'to_skill':'claims'}", "'status':409", "not with bob")
	s.ask(ann, "POST contacts/same/resolve", solved, "'status':409", "specify its source")
	s.await(boss, "GET contacts", "", "'source':'web'")
	s.ask(ann, "POST contacts/same/transfer?source=app", "{'to_skill':'claims'}", isApplied)
	s.ask(boss, "GET contacts/same", "", "'state':'waiting'", `'other_sources':\['web'\]`)

	// Nobody has the waiting one, which does not make it that of a token without an employee.
	s.ask(nameless, "GET contacts/same", "", isClosed)
	s.ask(nameless, "POST contacts/same/transfer?source=app", "{'to_staff':'ann'}", lacksRole)
	s.ask(ann, "POST contacts/same/transfer?source=app", "{'to_staff':'ann'}", "'status':409")

	s.ask(ann, "POST contacts/same/resolve?source=web", solved, isApplied)
	s.ask(boss, "POST contacts/same/resolve?source=web", solved, isClosed)
	s.ask(boss, "POST contacts/same/resolve", solved, "'status':409", "specify its source")
	s.awaitResolution("of-web")
	s.ask(boss, "GET contacts/same", "", "'source':'app'", "!other_sources")
	s.ask(boss, "POST contacts/same/resolve?source=app", solved, isApplied)
	s.awaitResolution("of-app")
}

func TestRefusedTransferSaysWhy(t *testing.T) {
	s := openServiceDesk(t)
	s.SendEvent("agent.status", "'staff':'gone','available':false")
	s.SendEvent("agent.status", "'staff':'tired','available':true,'suspended':true")
	s.SendEvent("agent.status", "'staff':'bob','available':true,'capacity':1,'skills':['claims']")
	for _, skill := range []string{"sales", "claims"} {
		s.SendEvent("service.contacted", "'case':'%s','skill':'%[1]s','medium':'text'", skill)
		s.await(boss, "GET contacts/"+skill, "", "'state':'assigned'")
	}
	for body, why := range map[string]string{
		"{'from_staff':'ann','to_staff':'gone'}":  "not transferred: agent gone is away",
		"{'from_staff':'ann','to_staff':'tired'}": "tired is suspended",
		"{'from_staff':'ann','to_staff':'bob'}":   "bob is full",
		"{'from_staff':'ann','to_staff':'ann'}":   "has the contact already",
		"{'from_staff':'ann','to_skill':'sales'}": "straight back",
		"{'from_staff':'bob','to_skill':'other'}": "not with bob",
		"{'to_skill':'other'}":                    "the contact is now assigned to an agent",
	} {
		s.ask(boss, "POST contacts/sales/transfer", body, "'status':409", why)
	}
	s.ask(boss, "POST contacts/unknown/transfer", "{'to_staff':'ann'}", "'status':409", "has not been routed")
	s.SendEvent("policy.published", "'name':'service','service':{'enabled':false}")
	s.await(boss, "GET service", "", "'enabled':false")
	s.ask(ann, "POST contacts/sales/transfer", "{'to_skill':'other'}", "'status':409", "policy enable service")
	s.ask(ann, "GET service/work", "", "'load':1", "'contact':'sales'", "policy enable service")
}

func TestAgentSetsOnlyTheirOwnAvailability(t *testing.T) {
	s := openServiceDesk(t)
	s.ask(boss, "POST agents/ann/status", "{'suspended':true}", isApplied)
	for _, change := range []string{"{'suspended':false}", "{'capacity':1}", "{'skills':[]}"} {
		s.ask(ann, "POST agents/ann/status", change, lacksRole)
	}
	s.ask(bob, "POST agents/ann/status", "{'available':false}", lacksRole)
	s.ask(ann, "POST agents/ann/status", "{}", "'status':422")
	s.ask(ann, "POST agents/ann/status", "{'available':false}", isApplied)
	s.ask(boss, "GET agents/ann", "", "'status':'away'", "'suspended':true")
	s.ask(ann, "POST agents/ann/status", "{'available':true}", isApplied)
	s.ask(ann, "GET service/work", "", "'status':'suspended'", "'capacity':7", `'skills':\['sales'\]`)
	s.ask(boss, "POST agents/ann/status", "{'skills':[]}", isApplied)
	s.ask(ann, "GET service/work", "", "'status':'suspended'", `'skills':\[\]`)
	s.ask(nameless, "GET service/work", "", "no staff id")

	for _, request := range []string{"GET service", "GET contacts", "GET agents/bob"} {
		s.ask(ann, request, "", lacksRole)
	}
	for _, token := range []string{ann, boss} {
		for _, request := range []string{"POST events", "GET customers", "GET customers/loyalty/mei", "GET alerts", "GET orders"} {
			s.ask(token, request, "", lacksRole)
		}
	}
}
