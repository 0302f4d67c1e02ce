package credit_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/credits"
)

var buyer = []event.Identifier{{Type: "loyalty", Value: "w"}}

// shop is a cluster with credit on, in which no event may become a dead letter.
type shop struct {
	*operatortest.Story
	t *testing.T
}

func newShop(t *testing.T) shop {
	s, p := shop{newStory(t, 2), t}, event.DefaultCreditPolicy()
	p.Enabled, p.MediaModel = true, event.MediaLinear
	s.send("policy.published", &event.PolicyPublished{Name: "credit", Credit: p})
	return s
}

// send applies an event, and lets a second pass.
func (s shop) send(kind string, e state.Visitable) {
	s.t.Helper()
	effects, err := s.Rig.Tell(kind, e, operatortest.Envelope{})
	if err == nil {
		_, err = s.Step(state.Second)
	}
	if err != nil {
		s.t.Fatal(err)
	}
	for _, r := range effects.Records {
		if letter, is := r.Payload.Value.(*operators.DeadLetter); is {
			s.t.Fatalf("%s gives the dead letter %s at %s", kind, letter.Code, letter.Stage)
		}
	}
}

// sell returns the sale's name.
func (s shop) sell(location, receipt, staff string) string {
	s.t.Helper()
	s.send("sale.completed", &event.SaleCompleted{Receipt: receipt, Channel: "own_store", Location: location, Staff: staff, Currency: "EUR",
		Customer: buyer, Lines: []event.Line{{Line: 1, SKU: "A", Quantity: 1, UnitPrice: 100 * state.One}}})
	return event.ReceiptSale(location+"/"+receipt, s.Now())
}

func (s shop) wantShares(sale, role string, want int) []event.CreditShare {
	s.t.Helper()
	a, err := s.Query(credits.StageLedger, "credit", sale, &credit.SaleQuestion{Role: role})
	if err != nil {
		s.t.Fatal(err)
	}
	shares := a.(*credit.SaleAnswer).Shares
	if len(shares) != want {
		s.t.Fatalf("%d shares as %s; want %d", len(shares), role, want)
	}
	return shares
}

// A home of more than 32 identifiers merges and splits by other code.
func TestCreditMovesInLargeHome(t *testing.T) {
	s := newShop(t)
	pair := func(n int) []event.Identifier {
		return []event.Identifier{buyer[0], {Type: "session", Value: fmt.Sprint(n)}}
	}
	for n := range 50 {
		s.send("identity.linked", &event.IdentityLinked{Identifiers: pair(n), Rule: "login", Authenticated: true})
	}
	s.send("staff.assisted", &event.StaffAssisted{Staff: "G1", Customer: pair(7)[1:]})
	s.send("staff.assisted", &event.StaffAssisted{Staff: "G2", Customer: pair(99)[1:]})
	sale := s.sell("S1", "R1", "")
	s.wantShares(sale, "assister", 1)
	s.send("identity.linked", &event.IdentityLinked{Identifiers: pair(99), Rule: "login", Authenticated: true})
	s.wantShares(sale, "assister", 2)
	s.send("identity.split", &event.IdentitySplit{Identifiers: pair(7)})
	if got := s.wantShares(sale, "assister", 1)[0].Account; got != "staff:G2" {
		t.Errorf("assister after the split = %s; want staff:G2", got)
	}

	// Many other sessions push G2's out, which must not cost G2 the share.
	for n := range 50 {
		s.send("ad.shown", &event.AdShown{Medium: "video", Customer: pair(n)[1:]})
	}
	s.send("identity.split", &event.IdentitySplit{Identifiers: pair(8)})
	s.wantShares(sale, "assister", 1)
}

func TestAdvertisementsDisplaceNoGuide(t *testing.T) {
	s := newShop(t)
	s.send("staff.assisted", &event.StaffAssisted{Staff: "G1", Customer: buyer})
	for n := range 150 {
		s.send("ad.shown", &event.AdShown{Medium: fmt.Sprint(n), Customer: buyer})
	}
	sale := s.sell("S1", "R1", "")
	s.wantShares(sale, "assister", 1)
	if path := s.wantShares(sale, "media", 16); path[0].Account != "media:51" || path[1].Account != "media:135" {
		t.Errorf("path begins with %s, %s; want the oldest that is kept, 51, and then 135", path[0].Account, path[1].Account)
	}
}

func TestLongestNamesFitIntoRows(t *testing.T) {
	s := newShop(t)
	for n := range 70 {
		name := fmt.Sprintf("%0*d", state.MaxKeyBytes, n)
		s.send("staff", &event.Staff{Staff: name, Department: name})
		s.send("ad.shown", &event.AdShown{Medium: strings.Repeat(name, 2), Customer: buyer})
		s.send("staff.assisted", &event.StaffAssisted{Staff: name, Kind: "contact_captured", Customer: buyer})
		s.wantShares(s.sell(name, name, name), "fulfiller", 1)
	}
}
