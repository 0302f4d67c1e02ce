package retail_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/erasuretest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// These tests erase a person who goes on shopping without opting back in.

func TestErasedPersonLeavesOnlyWhatDocsList(t *testing.T) {
	for _, groups := range []int{1, 3} {
		t.Run(fmt.Sprint(groups, " groups"), func(t *testing.T) {
			s := newErasureShop(t, core.Level, groups)
			s.sendRound(erasuretest.Before)
			s.wait(state.Minute)
			if tables, _ := s.auditState(0); len(tables) < 30 {
				t.Fatalf("before the erasure the person is in %v; want at least 30 tables", tables)
			}
			s.send(erasuretest.Erasure)
			for _, cast := range erasuretest.Absent {
				s.sendRound(cast)
				s.requireListed(cast.Round, 0)
			}
			s.send(erasuretest.Pointless...)
			s.send(erasuretest.Hiring)
			s.requireNoLetters()
			for _, input := range s.plan.Inputs {
				if canNamePerson(input.Port.New()) && !s.named[input.Type] {
					t.Errorf("%s can name a person; give it a sample that does in package erasuretest", input.Type)
				}
			}
			since := s.rig.Now()
			for _, age := range []state.Time{state.Hour, 3 * state.Day, 34 * state.Day, 99 * state.Day} {
				s.wait(since + age - s.rig.Now())
				s.requireListed(fmt.Sprint("after ", age/state.Hour, " hours"), age)
			}
			s.sendRound(erasuretest.Cast{Round: "much-later", Customer: "loyalty:gone device:gone", Referrer: "account:gone", Others: erasuretest.Gone})
			s.requireListed("much later", 0)
		})
	}
}

// An erased phone number passes events on to their email address, and notes that. The address's erasure must reach
// those notes, and the receipts.
func TestErasureReachesEventsOfErasedPhone(t *testing.T) {
	s := newErasureShop(t, core.Level, 2)
	s.send(erasuretest.Erasure)
	s.wait(state.Minute)
	s.sendRound(erasuretest.Cast{Round: "new-card", Customer: "phone:gone email:gone card:stranger",
		Referrer: "loyalty:friend", Others: "stranger"})
	s.requireListed("with a new card", 0)

	for _, groups := range []int{1, 3} {
		s := newErasureShop(t, core.Level, groups)
		s.send(erasuretest.Sample{Type: "subject.erased",
			Fields: `"identifiers":` + erasuretest.ListIdentifiers("phone:other", false)})
		s.wait(state.Minute)
		s.sendRound(erasuretest.Cast{Round: "deferred", Customer: "phone:other email:gone", Referrer: "loyalty:friend",
			Others: erasuretest.Gone})
		s.wait(state.Minute)
		s.send(erasuretest.Erasure)
		s.wait(state.Minute)
		s.requireListed(fmt.Sprint(groups, " groups"), 0)
	}
}

func TestErasureSamplesSwitchEveryFeatureOn(t *testing.T) {
	s, on := newErasureShop(t, core.Level, 1), map[string]bool{}
	for _, sample := range erasuretest.Setup {
		if p, is := s.decodeSample(sample).Payload.Value.(*event.PolicyPublished); is {
			collectSwitches(reflect.ValueOf(p), on)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(on)) {
		if !on[name] {
			t.Errorf("%s is off; switch it on in erasuretest.Setup", name)
		}
	}
}

// collectSwitches notes each struct within a value that has a field Enabled, and whether it was ever set.
func collectSwitches(v reflect.Value, on map[string]bool) {
	switch {
	case v.Kind() == reflect.Pointer && v.IsNil():
		collectSwitches(reflect.Zero(v.Type().Elem()), on)
	case v.Kind() == reflect.Pointer:
		collectSwitches(v.Elem(), on)
	case v.Kind() == reflect.Struct:
		for f, value := range v.Fields() {
			if name := v.Type().Name(); f.Name == "Enabled" {
				on[name] = on[name] || value.Bool()
			}
			collectSwitches(value, on)
		}
	}
}

// Messages between groups take any time, so the erasure overtakes some events, and others overtake it.
func TestErasureMeetsEventsInFlight(t *testing.T) {
	for seed := range uint64(12) {
		s := newErasureShop(t, core.Level, 2+int(seed%3))
		s.random = rand.New(rand.NewPCG(seed, 0))
		s.rig.Slow(true)
		samples := erasuretest.ListSamples(erasuretest.Before)
		s.send(slices.Insert(samples, len(samples)-s.random.IntN(32), erasuretest.Erasure)...)
		s.sendRound(erasuretest.Absent[seed%3])
		s.deliverMessages(1 << 20)
		s.rig.Slow(false)
		s.wait(state.Minute)
		s.requireListed(fmt.Sprint("seed ", seed), 0)
	}
}

// A home with many identifiers has tables of its own for links that it has withdrawn or awaits.
func TestLargeCustomerKeepsNoErasedPartner(t *testing.T) {
	s := newErasureShop(t, core.Level, 2)
	s.send(erasuretest.Erasure)
	for i := range 80 {
		s.send(erasuretest.Sample{Type: "identity.linked", Fields: `"rule":"login","authenticated":true,"identifiers":` +
			erasuretest.ListIdentifiers(fmt.Sprint("loyalty:neighbour cookie:c", i), true)})
	}
	s.sendRound(erasuretest.Absent[4])
	s.wait(state.Minute)
	s.requireListed("beside a large customer", 0)
}

// The identifier refuses the fact of such an order, and so does not list it.
func TestErasureReachesOrderWithTooManyIdentifiers(t *testing.T) {
	s, cast := newErasureShop(t, core.Level, 1), erasuretest.Cast{Round: "crowded", Customer: "loyalty:gone"}
	for i := range 63 {
		cast.Customer += fmt.Sprint(" cookie:c", i)
	}
	s.send(cast.Fill(erasuretest.Sample{Type: "order.placed", Fields: erasuretest.Order.Fields + `,"payment_token":"one-more"`})...)
	s.send(erasuretest.Erasure)
	s.requireListed("after the erasure", 0)
}

// A dead letter may be a sale that has yet to be booked, so it stays, but without its key and its message.
func TestLaterDeadLettersDoNotNameErasedPerson(t *testing.T) {
	s := newErasureShop(t, core.Level, 2)
	s.send(erasuretest.Erasure)
	s.tellEvent(s.decodeSample(erasuretest.Absent[0].Fill(erasuretest.Sale)[0]), 0)
	for _, sample := range erasuretest.ListSamples(erasuretest.Absent[1]) {
		s.tellEvent(s.decodeSample(sample), -40*state.Day)
	}
	if tables := s.requireListed("after failures", 0); slices.Contains(tables, deadLetterTable) || s.countLetters() == 0 {
		t.Errorf("the person is in %v, and there are %d dead letters; want some, and none that names them", tables, s.countLetters())
	}
}

// The number of a case is the sender's text, and may occur in anybody's dead letter. A released level must replay as it ran.
func TestErasureKeepsDeadLettersOfOthers(t *testing.T) {
	for level, want := range map[uint64]int{feature.SteppedLetters - 1: 0, core.Level: 1} {
		s := newErasureShop(t, level, 2)
		s.send(erasuretest.Cast{Customer: "loyalty:gone", Others: "stranger"}.Fill(
			erasuretest.Sample{Type: "service.contacted", Fields: `"customer":$customer,"medium":"phone","case":"beacon"`},
			erasuretest.UnknownPing)...)
		before := s.countLetters()
		s.send(erasuretest.Erasure)
		if after := s.countLetters(); before != 1 || after != want {
			t.Errorf("level %d: %d dead letters, and %d after the erasure; want 1 and %d", level, before, after, want)
		}
	}
}

// These events find what the person's earlier ones have left.
func TestErasedPersonRedeemsCouponAndRepeatsOrders(t *testing.T) {
	s := newErasureShop(t, core.Level, 2)
	s.sendRound(erasuretest.Before)
	s.send(erasuretest.Erasure)
	at := slices.IndexFunc(s.records, func(r *operators.Record) bool { return r.Type == "coupon.granted" })
	if at < 0 {
		t.Fatal("no coupon was granted")
	}
	code := s.pseudonyms.CouponCode(s.records[at].Payload.Value.(*event.CouponGranted).Coupon)
	s.send(erasuretest.Before.Fill(erasuretest.Sample{Type: "coupon.redeemed", Fields: fmt.Sprintf(`"customer":$customer,"code":%q`, code)})...)
	if !slices.ContainsFunc(s.records, func(r *operators.Record) bool { return r.Type == "coupon.accepted" }) {
		t.Error("the coupon was not accepted")
	}
	s.send(erasuretest.ListSamples(erasuretest.Before)...)
	s.wait(state.Hour)
	s.requireListed("after the repeats", state.Hour)
}

func TestErasedPersonStillCounts(t *testing.T) {
	run := func(erase bool) map[string]string {
		s, counted := newErasureShop(t, core.Level, 1), map[string]string{}
		if erase {
			s.tellEvent(s.decodeSample(erasuretest.Erasure), 0)
		}
		s.wait(state.Second)
		for _, cast := range erasuretest.Absent {
			s.sendRound(cast)
			s.send(cast.Fill(erasuretest.Sequels...)...)
		}
		for _, r := range s.records {
			switch r.Type {
			case "allocation.decided", "contact.assigned", "contact.ended":
				counted[r.Type] += "x"
			case "stock.level":
				counted[r.Type+" "+r.Key] = operatortest.Print(r.Payload.Value, "on_hand", "reserved")
			}
		}
		s.must(nil, s.rig.Rows("totals", "EUR", func(_ *state.Table, row string, v state.Visitable) { counted["totals "+row] = operatortest.Print(v) }))
		return counted
	}
	if got, want := run(true), run(false); !maps.Equal(got, want) || len(want) < 6 {
		t.Errorf("with the erasure:\n%v\nwant as without it:\n%v", got, want)
	}
}

func TestNothingOfAbsenceReturns(t *testing.T) {
	absent, back := erasuretest.Absent[0], erasuretest.Cast{Round: "back", Customer: "loyalty:gone"}
	late := erasuretest.Cast{Round: "absent-late", Customer: "loyalty:gone", Referrer: "loyalty:friend", Others: erasuretest.Gone}
	sale := back.Fill(erasuretest.Sale)[0]
	provedSale := erasuretest.Sample{Type: sale.Type, Fields: strings.Replace(sale.Fields,
		erasuretest.ListIdentifiers(back.Customer, false), erasuretest.ListIdentifiers("loyalty:gone account:gone", true), 1)}
	for name, optIn := range map[string][]erasuretest.Sample{"consent": {erasuretest.Consent, sale}, "sale": {provedSale}} {
		for _, level := range []uint64{feature.ErasedBuyers - 1, core.Level} { // of the absence
			s := newErasureShop(t, level, 3)
			s.send(erasuretest.Erasure)
			s.sendRound(absent)
			s.must(nil, s.rig.Raise(core.Level))
			s.wait(state.Minute)
			returned := s.rig.Now()
			s.send(optIn...)
			for _, sample := range erasuretest.ListSamples(late) {
				s.tellEvent(s.decodeSample(sample), returned-state.Second-s.rig.Now())
			}
			for _, cast := range []erasuretest.Cast{absent, late, back} {
				s.send(cast.Fill(erasuretest.Sequels[0])...)
			}
			s.send(slices.Concat(absent.Fill(erasuretest.Sequels[1:]...), late.Fill(erasuretest.Sequels[1:]...))...)
			s.wait(2 * state.Hour)
			var got []string
			for _, f := range s.readTimeline() {
				if f.Time < returned || f.Receipt+f.Order+f.Case != "" {
					got = append(got, f.Kind+" "+cmp.Or(f.Receipt, f.Order, f.Case))
				}
			}
			if want := []string{"return.received R-back", "sale.completed R-back"}; !slices.Equal(got, want) {
				t.Errorf("absent at level %d, back by %s: facts = %q; want %q", level, name, got, want)
			}
		}
	}
}

// A cluster that has stored an erased person's activity deletes it when it next hears of them.
func TestRaiseDeletesActivityOfErasedPerson(t *testing.T) {
	s := newErasureShop(t, feature.ErasedBuyers-1, 3)
	s.send(erasuretest.Erasure)
	s.wait(40 * state.Day)
	s.sendRound(erasuretest.Absent[0])
	if _, faults := s.auditState(0); len(faults) == 0 {
		t.Fatal("the released level has stored nothing, so its replay has changed")
	}
	s.records = slices.DeleteFunc(s.records, func(r *operators.Record) bool { // that level does not know every sample's type
		l := operatortest.DeadLetterOf(r)
		return l != nil && s.plan.Input(l.Type) != nil && s.plan.Input(l.Type).Since >= feature.ErasedBuyers
	})
	s.must(nil, s.rig.Raise(core.Level))
	s.sendRound(erasuretest.Cast{Round: "raised", Customer: "loyalty:gone", Referrer: "loyalty:friend", Others: erasuretest.Gone})
	s.wait(state.Hour)
	s.requireListed("after the raise", 0)
	s.requireNoLetters()
	for _, r := range s.records {
		if e, is := r.Payload.Value.(*event.ContactEnded); is && e.Reason == "erased" {
			t.Errorf("contact %s has ended as erased; want it served", e.Contact)
		}
	}
}
