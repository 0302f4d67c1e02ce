package retailapi_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

const (
	bareNumber    = "phone/+13145550100"
	annsExtension = bareNumber + "x48213"
	bobsExtension = bareNumber + "x90377"

	// Parts of a lookup's response.
	hasGranted   = `"granted":true`
	hasWithdrawn = `"granted":false`
	isErased     = "this person was erased"
	isUnknown    = "no customer has this identifier"
)

func (s upgradedShop) consent(granted bool, who ...string) {
	s.sendNext("consent.changed",
		fmt.Sprintf("'purpose':'marketing','granted':%t,'identifiers':%s", granted, listIdentifiers(who...)))
}

func (s upgradedShop) erase(who ...string) {
	s.sendNext("subject.erased", "'identifiers':"+listIdentifiers(who...))
}

func storeAnn(s upgradedShop) { s.consent(false, "account/ann", annsExtension) }

func TestExtensionFallsBackToItsNumber(t *testing.T) {
	s := newUpgradedShop(t, storeAnn)
	s.wantProfile(annsExtension, hasWithdrawn)
	if got := s.previewErasure(annsExtension); !strings.Contains(got, "account:") {
		t.Errorf("preview = %s; want Ann's account", got)
	}
	s.erase(annsExtension)
	s.wantProfile("account/ann", isErased)

	// This erasure was for one extension.
	s.wantProfile(bobsExtension, isUnknown)
	s.consent(false, bobsExtension)
	s.wantProfile(bobsExtension, hasWithdrawn)
}

func TestExtensionWithACustomerDoesNotFallBack(t *testing.T) {
	s := newUpgradedShop(t, storeAnn)
	s.consent(true, bobsExtension)
	s.wantProfile(bobsExtension, hasGranted)
	for range 2 {
		s.erase(bobsExtension)
		s.wantProfile(bobsExtension, isErased)
		s.wantProfile("account/ann", hasWithdrawn)
	}
}

func TestFallbackLeavesAnotherAccount(t *testing.T) {
	s := newUpgradedShop(t, storeAnn)
	s.erase("account/bob", bobsExtension)
	s.wantProfile("account/ann", hasWithdrawn)
}

func TestErasureUnderABareNumberHolds(t *testing.T) {
	s := newUpgradedShop(t, func(s upgradedShop) { s.erase(annsExtension) })
	s.wantProfile(annsExtension, isErased)
	s.view(annsExtension)
	s.wantProfile(annsExtension, isErased)

	s.consent(true, bobsExtension)
	s.view(bobsExtension)
	s.wantProfile(bobsExtension, hasGranted)
	s.wantProfile(bareNumber, isErased)
}

func TestExtensionOfASharedNumberIsNotShared(t *testing.T) {
	s := newUpgradedShop(t, func(s upgradedShop) {
		for i := range 9 {
			s.view(fmt.Sprint(bareNumber, "x10", i), fmt.Sprint("account/a", i))
		}
	})
	s.wantProfile(bareNumber, "shared by too many")
	s.wantProfile(bobsExtension, isUnknown)
	s.consent(true, bobsExtension)
	s.wantProfile(bobsExtension, hasGranted)
}

func (s upgradedShop) previewErasure(who ...string) string {
	request := vary("{'identifiers':"+listIdentifiers(who...)+"}", "'", `"`)
	return call(s.t, s.api, "POST", "/v1/erasure-previews", request).Body.String()
}

func (s upgradedShop) sell(receipt string, who ...string) {
	s.sendNext("sale.completed", "'receipt':'"+receipt+"','location':'shop','channel':'own_store','currency':'EUR',"+
		"'lines':[{'line':1,'sku':'A','quantity':1,'unit_price':'5'}],'customer':"+listIdentifiers(who...))
}

func (s upgradedShop) countInProfile(who, text string) int {
	return strings.Count(call(s.t, s.api, "GET", "/v1/customers/"+who, "").Body.String(), text)
}

func TestFallbackLeavesAStrangerOfAnotherType(t *testing.T) {
	s := newUpgradedShop(t, func(s upgradedShop) { s.consent(false, "loyalty/ann", bareNumber) })
	got := s.previewErasure("email/bob@example.org", bobsExtension)
	if !strings.Contains(got, `"customers":[]`) || !strings.Contains(got, "contested") {
		t.Errorf("preview = %s; want no customer, and the number left", got)
	}
	s.erase("email/bob@example.org", bobsExtension)
	s.wantProfile("loyalty/ann", hasWithdrawn)
	s.wantProfile(bareNumber, hasWithdrawn)
}

func TestFallbackTakesANumberThatIsNobodyElses(t *testing.T) {
	for _, stored := range [][]string{{annsExtension}, {annsExtension, "email/ann@example.org"}} {
		s := newUpgradedShop(t, func(s upgradedShop) { s.view(stored...) })
		s.erase("email/ann@example.org", annsExtension)
		s.wantProfile(bareNumber, isErased)
	}
}

func TestNoFallbackToANumberStoredAfterTheUpgrade(t *testing.T) {
	s := newUpgradedShop(t, func(upgradedShop) {})
	s.consent(false, "email/ann@example.org", bareNumber)
	s.wantProfile(bobsExtension, isUnknown)
	if got := s.previewErasure(bobsExtension); !strings.Contains(got, `"customers":[]`) {
		t.Errorf("preview = %s; want no customer", got)
	}
	s.erase(bobsExtension)
	s.wantProfile("email/ann@example.org", hasWithdrawn)
	s.wantProfile(bareNumber, hasWithdrawn)
}

func TestInheritedErasureSparesOtherBuyers(t *testing.T) {
	const ann, bob = "email/ann@example.org", "email/bob@example.org"
	s := newUpgradedShop(t, func(s upgradedShop) {
		s.view(ann, annsExtension)
		s.erase(ann)
	})
	s.view(annsExtension)
	s.sell("R1", ann, annsExtension, "cookie/anns")
	s.sell("R2", annsExtension, "cookie/anns")
	s.wantProfile(ann, isErased)
	s.wantProfile(annsExtension, isErased)
	s.wantProfile("cookie/anns", isUnknown)

	s.sell("R3", bob, bobsExtension)
	s.sell("R4", bob, bobsExtension, "cookie/bobs")
	s.sendNext("return.received", "'document':'X1','location':'shop','lines':[{'line':1,'sku':'A','quantity':1}],"+
		"'receipt':'R4','receipt_location':'shop','receipt_day':'"+s.rig.Now().Wall().Format(time.DateOnly)+"'")
	s.wantProfile("cookie/bobs", `"receipt":"R3"`, `"receipt":"R4"`, `"kind":"return.received"`)

	// After an erasure of the extension itself, only an email address still takes a sale.
	s.erase(bobsExtension)
	s.sell("R5", bob, bobsExtension)
	s.sell("R6", "weibo/bob", bobsExtension)
	s.wantProfile(bob, `"receipt":"R5"`)
	s.wantProfile("weibo/bob", isUnknown)
	s.wantProfile(bobsExtension, isErased)
}

func TestExtensionInheritsEarlierWithdrawals(t *testing.T) {
	const cleosExtension = bareNumber + "x11111"
	change := func(s upgradedShop, purpose string, granted bool, who string) {
		s.sendNext("consent.changed",
			fmt.Sprintf("'purpose':'%s','granted':%t,'identifiers':%s", purpose, granted, listIdentifiers(who)))
	}
	s := newUpgradedShop(t, func(s upgradedShop) {
		change(s, "marketing", false, annsExtension)
		change(s, "automated_decision", true, annsExtension)
	})
	change(s, "marketing", false, bobsExtension) // it replaces Ann's at the number
	change(s, "profiling", false, bobsExtension)
	s.view(annsExtension)
	s.wantProfile(annsExtension, `"purpose":"marketing"`, hasWithdrawn)
	if s.countInProfile(annsExtension, `"purpose":"profiling"`)+s.countInProfile(annsExtension, hasGranted) != 0 {
		t.Error("the extension has inherited a grant, or Bob's withdrawal")
	}

	s.consent(true, cleosExtension)
	s.view(cleosExtension)
	s.wantProfile(cleosExtension, hasGranted)
}
