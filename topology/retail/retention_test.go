package retail_test

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/erasuretest"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/customer/customerstats"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/customers"
)

// dailyTotals have rows for each day, however many visitors come.
var dailyTotals = []string{"stages stages/daily_flows", "stages stages/own_flows", "stages stages/worth"}

func TestRetentionStopsGrowth(t *testing.T) {
	tier.Require(t, tier.CI)                   // years of timers in four groups
	const visitors, pause = 15, 32 * state.Day // of one phase, which outlasts the lifetimes of all rows
	inRetentionShops(t, func(t *testing.T, s retentionShop) {
		for i := range 9 {
			s.logIn(fmt.Sprint("device:tablet account:n", i))
		}
		s.setPeriods(128*state.Day, 0)
		runPhase := func(phase string) map[string]int {
			for i := range visitors {
				s.sendVisitor(fmt.Sprint(phase, i))
				s.wait(pause)
			}
			return s.countRows()
		}
		before, after := runPhase("a"), runPhase("b")
		for name, rows := range after {
			// Rows with a lifetime are deleted in batches. A leak would add at least one row for each visitor.
			if rows >= before[name]+visitors/2 && !slices.Contains(dailyTotals, name) {
				t.Errorf("%s has grown from %d to %d rows with %d visitors", name, before[name], rows, visitors)
			}
		}
		s.requireProfiles("at the end", "cookie:b14", "cookie:b9")
	})
}

func TestRetentionLeavesNothing(t *testing.T) {
	inRetentionShops(t, func(t *testing.T, s retentionShop) {
		cast := erasuretest.Before
		s.send(slices.DeleteFunc(erasuretest.ListSamples(cast), func(x erasuretest.Sample) bool {
			return x.Type == "consent.changed"
		})...)
		for i := range 300 { // documents and purchases of brands for several steps
			s.send(erasuretest.Cast{Round: fmt.Sprint(i), Customer: "phone:buyer email:buyer"}.Fill(erasuretest.Sale)...)
		}
		s.sendAs("phone:buyer email:buyer", "service.contacted", `"customer":$customer,"medium":"text"`)
		s.sendVisitor("visitor")
		s.wait(70 * state.Day)
		s.setPeriods(0, 30*state.Day)
		s.wait(3 * state.Day)
		s.requireNoCustomers()
		if !slices.ContainsFunc(s.records, func(r *operators.Record) bool {
			left, ok := r.Payload.Value.(*event.SegmentChanged)
			return ok && left.Reason == event.SegmentExpired
		}) {
			t.Error("no customer has left a segment as expired")
		}
	})
}

func TestRetentionReachesExistingCustomers(t *testing.T) {
	inRetentionShops(t, func(_ *testing.T, s retentionShop) {
		for _, who := range []string{"cookie:old", "loyalty:old cookie:known", "crm:old", "device:a cookie:a"} {
			s.click(who)
		}
		s.click("account:b")
		s.logIn("account:b cookie:b")
		s.wait(40 * state.Day)
		s.click("device:a")
		s.setPeriods(50*state.Day, 0)
		s.wait(2 * state.Hour)
		s.requireProfiles("within the period", "cookie:old", "")

		s.setPeriods(30*state.Day, 0)
		s.wait(2 * state.Hour)
		s.requireProfiles("with a shorter period", "cookie:known crm:old cookie:a", "cookie:old")

		s.setPeriods(30*state.Day, 45*state.Day)
		s.logIn("account:b cookie:b")
		s.wait(8 * state.Day)
		s.requireProfiles("with a period for known customers", "cookie:a account:b", "loyalty:old cookie:known crm:old")

		s.setPeriods(0, 0)
		s.wait(100 * state.Day)
		s.requireProfiles("without retention", "cookie:a account:b", "")
	})
}

func TestRetentionDefaultsOnlyInNewClusters(t *testing.T) {
	for founded, want := range map[uint64]state.Time{feature.Retention - 1: 0, feature.Retention: 400 * state.Day} {
		s := newFoundedShop(t, founded)
		p := query[policy.Answer](s, "policy", "policy", policy.NameIdentity, &policy.Question{}).Current.Identity
		if p.AnonymousRetention != want || p.KnownRetention != 0 {
			t.Errorf("founded at %d: periods %d and %d; want %d and 0",
				founded, p.AnonymousRetention, p.KnownRetention, want)
		}
		s.click("cookie:a")
		s.click("loyalty:b")
		s.wait(399 * state.Day)
		s.requireProfiles("after 399 days", "cookie:a", "")
		s.wait(16 * state.Day)
		if want == 0 {
			s.requireProfiles("in an upgraded cluster", "cookie:a loyalty:b", "")
		} else {
			s.requireProfiles("in a new cluster", "loyalty:b", "cookie:a")
		}
	}
}

func TestRetentionKeepsWithdrawalsAndErasures(t *testing.T) {
	inRetentionShops(t, func(t *testing.T, s retentionShop) {
		for who, cookies := range []int{1, 40} { // a small home and a large one
			for i := range cookies {
				s.click(fmt.Sprintf("loyalty:n%d cookie:n%d-%d", who, who, i))
			}
			s.consent(fmt.Sprint("loyalty:n", who), true)
			s.consent(fmt.Sprintf("cookie:n%d-0", who), false)
		}
		s.send(erasuretest.Erasure)
		s.consent("email:gone", true)
		s.setPeriods(0, state.Day)
		s.wait(2 * state.Day)
		for _, who := range []string{"loyalty:n0", "loyalty:n1"} {
			oldGrant := erasuretest.Cast{Customer: who}.Fill(erasuretest.Sample{Type: "consent.changed",
				Fields: `"identifiers":$customer,"purpose":"marketing","granted":true`})[0]
			s.tellEvent(s.decodeSample(oldGrant), -3*state.Day)
			s.click(who)
			v := s.findCustomer(who)
			if len(v.Timeline) != 1 || len(v.Profile.Consents) != 1 || v.Profile.Consents[0].Granted {
				t.Errorf("%s has %d facts and %+v; want one, and the withdrawal",
					who, len(v.Timeline), v.Profile.Consents)
			}
		}
		if status := s.findStatus("loyalty:gone"); status == nil || status.Excluded != identity.Erased {
			t.Errorf("status of the erased identifier = %+v; want it erased", status)
		}
		if status := s.findStatus("email:gone"); status == nil || status.Erased == 0 || status.Home != "" {
			t.Errorf("status after an erasure, a return and an expiry = %+v; want only the marker", status)
		}
	})
}

func TestRetentionLetsVisitorsReturn(t *testing.T) {
	inRetentionShops(t, func(t *testing.T, s retentionShop) {
		countCustomers := func() (n int64) {
			key := customerstats.BrandKey("Halda")
			counts := query[customerstats.StagesAnswer](s, "stages", "stages", key, &operators.NoQuestion{})
			for _, x := range counts.Stages {
				n += x.Customers
			}
			return n
		}
		visit := func() (records []string) {
			from := len(s.records)
			s.click("cookie:a")
			s.click("device:a")
			s.logIn("device:a cookie:a")
			for _, r := range s.records[from:] {
				records = append(records, fmt.Sprint(r.Type, " ", r.Key, " ", r.Number))
			}
			return records
		}
		s.setPeriods(2*state.Day, 0)
		first := visit()
		s.wait(5 * state.Day)
		if n := countCustomers(); n != 0 {
			t.Errorf("%d customers are counted after the expiry; want 0", n)
		}
		if second := visit(); len(first) < 3 || !slices.Equal(first, second) {
			t.Errorf("records after the return = %q; want those of the first visit, %q", second, first)
		}
		v := s.findCustomer("device:a")
		entry := query[customer.DirectoryEntry](s, customers.StageDirectory, "entry", v.Profile.Customer,
			&customer.DirectoryQuestion{})
		if n := countCustomers(); n != 1 || len(v.Timeline) != 2 || entry == nil {
			t.Errorf("%d customers, %d facts and the entry %+v; want 1, 2 and an entry", n, len(v.Timeline), entry)
		}
	})
}

func TestRetentionWaitsForImports(t *testing.T) {
	inRetentionShops(t, func(t *testing.T, s retentionShop) {
		importSale := func(who string, age state.Time) {
			e := s.decodeSample(erasuretest.Cast{Round: fmt.Sprint(s.events), Customer: who}.Fill(erasuretest.Sale)[0])
			e.Type, e.Source = "sale.imported", operators.ImportSource
			e.Payload.Value = &event.SaleImported{Sold: e.Payload.Value.(*event.SaleCompleted)}
			s.tellEvent(e, -age)
		}
		s.setPeriods(0, 32*state.Day)
		importSale("loyalty:active", 900*state.Day)
		importSale("loyalty:lapsed", 900*state.Day)
		s.wait(6 * state.Day)
		importSale("loyalty:active", state.Day)
		s.wait(12 * state.Day)
		s.requireProfiles("after the import", "loyalty:active", "loyalty:lapsed")
		if v := s.findCustomer("loyalty:active"); v.Profile.Purchases != 2 {
			t.Errorf("the active customer has %d purchases; want 2", v.Profile.Purchases)
		}
		s.wait(30 * state.Day)
		s.requireNoCustomers()
	})
}

func TestRetentionWaitsAfterAnOutage(t *testing.T) {
	s := retentionShop{newErasureShop(t, core.Level, 1)}
	s.click("cookie:a")
	s.setPeriods(state.Day, 0)
	s.wait(state.Minute)
	s.rig.Skip(5 * state.Day)
	s.wait(23 * state.Hour)
	s.requireProfiles("after the outage", "cookie:a", "")
	s.wait(3 * state.Hour)
	s.requireProfiles("a day later", "", "cookie:a")
}

func TestRetentionEmptiesLargeHomes(t *testing.T) {
	inRetentionShops(t, func(t *testing.T, s retentionShop) {
		for i := range 300 {
			s.click(fmt.Sprint("device:a cookie:n", i))
			s.click(fmt.Sprint("cookie:n", i))
		}
		for i := range 100 { // a chain of customers, whom their loyalty numbers keep apart
			s.click(fmt.Sprintf("loyalty:n%d session:n%d session:n%d", i, i, i+1))
		}
		s.wait(3 * state.Day)
		s.click("loyalty:n50")
		s.rig.Peak = core.Peak{}
		s.setPeriods(0, 2*state.Day)
		s.wait(2 * state.Hour)
		s.requireProfiles("after one walk", "loyalty:n50",
			"device:a cookie:n0 cookie:n299 loyalty:n0 loyalty:n49 loyalty:n99")
		if most := (core.Work{Calls: 500, Rows: 3_000, Bytes: core.Budget.Bytes}); s.rig.Peak.Exceeds(most) {
			t.Errorf("one message has caused %v; want at most %v", s.rig.Peak, most)
		}
		s.wait(5 * state.Day)
		s.requireNoCustomers()
	})
}

func TestRetentionKeepsLaptopContested(t *testing.T) {
	inRetentionShops(t, func(t *testing.T, s retentionShop) {
		s.logIn("loyalty:ann cookie:laptop")
		s.wait(state.Second)
		s.logIn("loyalty:bob cookie:laptop")
		s.setPeriods(0, state.Day)
		for range 4 {
			s.click("loyalty:ann")
			s.wait(12 * state.Hour)
		}
		s.sendAs("cookie:laptop", "subject.erased", `"identifiers":$customer`)
		s.wait(state.Second)
		s.requireProfiles("after the erasure of the laptop", "loyalty:ann", "loyalty:bob")
	})
}

// A withdrawal keeps an expired customer, who must still be told from the erased one whom a split set apart.
func TestRetentionKeepsSplitFromErasedCustomer(t *testing.T) {
	inRetentionShops(t, func(t *testing.T, s retentionShop) {
		const both = "account:bob email:ann"
		send := func(eventType string) {
			s.sendAs(both, eventType, `"identifiers":$customer`)
			s.wait(2 * state.Second)
		}
		s.click(both)
		s.wait(state.Second)
		send("identity.split")
		s.click("email:ann")
		s.consent("email:ann", false)
		send("subject.erased")
		s.setPeriods(state.Day, state.Day)
		s.wait(3 * state.Day)
		if v := s.findCustomer("email:ann"); v == nil || len(v.Timeline) > 0 {
			t.Fatalf("Ann after her retention period = %+v; want only her withdrawal", v)
		}
		send("subject.erased")
		if s.findCustomer("email:ann") == nil {
			t.Error("Bob's repeated request has erased Ann")
		}
	})
}
