package retail_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/service"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/contacts"
)

const (
	couponsOn     = "policy.published name=coupons coupons.enabled coupons.valid_for_us=30d coupons.bundle_size=2 coupons.offline=decline"
	linkWithAnnAs = "link rule=login authenticated\ntype=loyalty value=ann\ntype=cookie value=%s"
)

// countRows returns the rows of a table under one key.
func (s *regularsShop) countRows(stage, key, table string) (n int) {
	err := s.Rows(stage, key, func(t *state.Table, _ string, _ state.Visitable) {
		if t.Name == table {
			n++
		}
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return n
}

// countAnnsCases returns the receipts and cases that know Ann as their customer.
func (s *regularsShop) countAnnsCases() (n int) {
	err := s.Stored(func(row state.StoredRow) {
		if row.Cell.Stage == state.StageID(state.IDOf("case")) && strings.Contains(string(row.Value), "loyalty") {
			n++
		}
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return n
}

func TestRaiseErasesManyReceiptsInSteps(t *testing.T) {
	const receipts = 1_000
	for _, first := range []string{"view sku=bun " + annsCard, "consent type=loyalty value=ann"} {
		s := openRegularsShop(t, feature.ErasedBuyers-1)
		s.tellDirective("subject.erased type=loyalty value=ann")
		s.tellDirective("clock +1s")
		for i := range receipts {
			s.tellDirective("sell receipt=R%05d location=S1 %s line=1 sku=bun quantity=1 unit_price=2", i, annsCard)
		}
		s.tellDirective("clock +1s")
		if n := s.countAnnsCases(); n != receipts {
			t.Fatalf("the released level has stored %d receipts; want %d", n, receipts)
		}
		if err := s.Raise(feature.Newest); err != nil {
			t.Fatal(err)
		}
		for i, directive := range []string{first, "clock +1s"} {
			s.tellDirective("%s", directive)
			if _, unfinished := s.Erasure(); s.Peak.Calls > 200 || unfinished != (i == 0) {
				t.Errorf("%s causes %s, and leaves the erasure unfinished: %t; want at most 200 calls, and steps that end", directive, s.Peak.Work, unfinished)
			}
		}
		if n := s.countAnnsCases(); n > 0 {
			t.Errorf("after %s, %d receipts name her; want none", first, n)
		}
	}
}

func TestManyStaysAreErasedInSteps(t *testing.T) {
	const stores = 120
	s := openRegularsShop(t, feature.Newest)
	must := func(_ *operatortest.Effects, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for i := range stores {
		uuid := fmt.Sprint("B", i)
		must(s.Rig.Tell("beacon", &event.Beacon{Beacon: uuid + "/0/0", Location: fmt.Sprint("L", i)}, operatortest.Envelope{}))
		for range 90 {
			must(s.Rig.Tell("beacon.ping", &event.BeaconPing{Device: "d", Beacon: event.BeaconSignal{UUID: uuid}, RSSI: -60 * state.One}, operatortest.Envelope{}))
			must(s.Step(state.Second))
		}
	}
	s.tellDirective("clock +1h")
	for _, c := range []struct {
		directive string
		stays     int
	}{{"clock +1s", stores}, {"subject.erased type=device value=d", stores - 100}, {"clock +1s", 0}} {
		s.tellDirective("%s", c.directive)
		if got := s.countRows("visit", "device:d", "stays"); got != c.stays {
			t.Fatalf("after %s she has stays at %d stores; want %d", c.directive, got, c.stays)
		}
	}
	if _, unfinished := s.Erasure(); unfinished {
		t.Error("the erasure is unfinished after a second")
	}
}

func TestFullTablesOfCausesMergeInOneSearch(t *testing.T) {
	s := openRegularsShop(t, feature.Newest)
	for i := range 256 {
		s.tellDirective("contact medium=phone kind=complaint case=A%d %s", i, annsCard)
		s.tellDirective("contact medium=phone kind=complaint case=K%d %s", i, annsCookie)
	}
	before := s.Forgotten["handled_causes"]
	s.tellDirective(linkWithAnnAs, "k")
	if dropped := s.Forgotten["handled_causes"] - before; s.Peak.Rows > 5_000 || dropped == 0 {
		t.Errorf("the merge causes %s and drops %d causes; want at most 5,000 rows, and some dropped", s.Peak.Work, dropped)
	}
}

func TestFullWalletIsSplitInSteps(t *testing.T) {
	const coupons = 2_000
	s := openRegularsShop(t, feature.Newest)
	s.tellDirective(couponsOn)
	for i := range coupons {
		s.tellDirective("campaign campaign=K%d budget=2 coupons", i)
		s.tellDirective("coupon.claimed campaign=K%d %s", i, annsCard)
	}
	s.tellDirective("clock +1s")
	s.tellDirective("view sku=bun %s", annsCookie)
	s.tellDirective(linkWithAnnAs, "k")
	for _, directive := range []string{"clock +1s", "split\ntype=loyalty value=ann\ntype=cookie value=k", "clock +1s"} {
		s.tellDirective("%s", directive)
		if s.Peak.Rows > 1_500 {
			t.Errorf("%s causes %s; want at most 1,500 rows", directive, s.Peak.Work)
		}
	}
	if told := s.tellDirective("coupon.claimed campaign=K999 %s", annsCookie); !strings.Contains(told, "reason=limit") {
		t.Errorf("a claim of the cookie: %s; want it refused, since the last coupon counts for both", told)
	}
}

func TestMergeDoesNotReadFlaggedCoupons(t *testing.T) {
	const merges = 100
	s := openRegularsShop(t, feature.Newest)
	var handed work
	for _, in := range s.plan.Stage("wallet").Decl.Ins {
		if in.Name == "coupons.handed" {
			in.Handle = counted(&handed, in.Handle)
		}
	}
	s.tellDirective(couponsOn)
	s.tellDirective("campaign campaign=K budget=1000 coupons")
	s.tellDirective("coupon.claimed campaign=K %s", annsCard)
	told := s.tellDirective("clock +1s")
	for i := range merges {
		handed = work{}
		s.tellDirective("coupon.claimed campaign=K customer.type=cookie customer.value=k%d", i)
		told += s.tellDirective(linkWithAnnAs, fmt.Sprint("k", i)) + s.tellDirective("clock +1s")
	}
	if flagged := strings.Count(told, "coupon.flagged"); flagged != merges || handed.read == 0 || handed.read > 20 {
		t.Errorf("%d coupons are flagged, and the last merge reads %d rows; want %d, and 1 to 20", flagged, handed.read, merges)
	}
}

func TestOverviewSaysThatItLacksGroups(t *testing.T) {
	s := openRegularsShop(t, feature.Newest)
	for i := range 1_000 { // the group of all agents has a line too
		s.tellDirective("agent staff=A%d skills=(s%d)", i, i)
		if i < 998 {
			continue
		}
		v := s.ask(contacts.StageDesk, "service", event.DeskKey, &service.OverviewQuestion{Limit: 1}).(*service.Overview)
		if len(v.Groups) != 1_000 || v.GroupsLeftOut != (i == 999) {
			t.Errorf("with %d skills there are %d groups, and others left out: %t", i+1, len(v.Groups), v.GroupsLeftOut)
		}
	}
}
