package retail_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/erasuretest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/coupons"
	"anabranch.dev/topology/retail/customers"
)

// retentionShop has every feature on. Identifiers are given as type:value, with spaces between.
type retentionShop struct{ *erasureShop }

// inRetentionShops runs a test in one group and in four.
func inRetentionShops(t *testing.T, test func(t *testing.T, s retentionShop)) {
	for _, groups := range []int{1, 4} {
		t.Run(fmt.Sprint(groups, " groups"), func(t *testing.T) {
			s := retentionShop{newErasureShop(t, core.Level, groups)}
			test(t, s)
			s.requireNoLetters()
		})
	}
}

// setPeriods changes only the retention periods of the identity policy.
func (s retentionShop) setPeriods(anonymous, known state.Time) {
	inForce, err := s.rig.Query("policy", "policy", policy.NameIdentity, &policy.Question{})
	s.must(nil, err)
	p := *inForce.(*policy.Answer).Current.Identity
	p.AnonymousRetention, p.KnownRetention = anonymous, known
	published := &event.PolicyPublished{Name: policy.NameIdentity, Identity: &p}
	s.tellEvent(operators.Event{Type: "policy.published", Payload: state.Nested{Value: published}}, 0)
}

func (s retentionShop) sendAs(identifiers, eventType, fields string) {
	s.send(erasuretest.Cast{Customer: identifiers}.Fill(erasuretest.Sample{Type: eventType, Fields: fields})...)
}

func (s retentionShop) click(identifiers string) {
	s.sendAs(identifiers, "cart.added", `"customer":$customer,"channel":"own_online","sku":"mug"`)
}

func (s retentionShop) logIn(identifiers string) {
	s.sendAs(identifiers, "identity.linked", `"identifiers":$customer,"rule":"login","authenticated":true`)
}

func (s retentionShop) consent(identifiers string, granted bool) {
	s.sendAs(identifiers, "consent.changed",
		fmt.Sprint(`"identifiers":$customer,"purpose":"marketing","granted":`, granted))
}

// sendVisitor sends the clicks, pings, scans, claims and merges of a new anonymous visitor.
func (s retentionShop) sendVisitor(name string) {
	s.click("cookie:" + name)
	s.click("cookie:second-" + name)
	s.click("device:tablet cookie:homeless-" + name)
	s.consent("device:"+name, true)
	cast := erasuretest.Cast{Round: name, Customer: "device:" + name + " cookie:" + name,
		Referrer: "cookie:referrer-" + name, Others: name}
	types := strings.Fields(`beacon.ping product.viewed cart.added code.scanned ad.shown coupon.claimed traits.changed
		identity.linked identity.described staff.assisted`)
	s.send(slices.DeleteFunc(erasuretest.ListSamples(cast), func(x erasuretest.Sample) bool {
		return !slices.Contains(types, x.Type) || strings.Contains(x.Fields, event.RuleRespelled)
	})...)
	s.logIn("device:" + name + " cookie:second-" + name)
}

func (s retentionShop) findKey(identifier string) string {
	typ, value, _ := strings.Cut(identifier, ":")
	pseudonym, _ := s.pseudonyms.Pseudonym(typ, value)
	return typ + ":" + pseudonym
}

// query returns nil if the stage has no answer.
func query[A any](s retentionShop, stage, name, key string, question state.Visitable) *A {
	answer, err := s.rig.Query(stage, name, key, question)
	s.must(nil, err)
	typed, _ := any(answer).(*A)
	return typed
}

func (s retentionShop) findStatus(identifier string) *identity.Status {
	return query[identity.Status](s, customers.StageIdentifier, "place", s.findKey(identifier), &operators.NoQuestion{})
}

func (s retentionShop) findCustomer(identifier string) *customer.View {
	status := s.findStatus(identifier)
	if status == nil || status.Home == "" {
		return nil
	}
	question := &customer.Question{Identifier: s.findKey(identifier)}
	return query[customer.View](s, customers.StageCustomer, "customer", status.Home, question)
}

func (s retentionShop) requireProfiles(when, kept, expired string) {
	s.t.Helper()
	for _, identifier := range strings.Fields(kept) {
		if v := s.findCustomer(identifier); v == nil || len(v.Timeline) == 0 {
			s.t.Errorf("%s: %s has no timeline; want it kept", when, identifier)
		}
	}
	for _, identifier := range strings.Fields(expired) {
		if status := s.findStatus(identifier); status != nil {
			s.t.Errorf("%s: %s has the status %+v; want none", when, identifier, status)
		}
	}
}

// countRows counts all stored rows by stage and table, including the core's timers and record counters. It omits
// records on their way to Kafka, which a rig never delivers.
func (s retentionShop) countRows() map[string]int {
	tables, counts := map[state.TableID]string{}, map[string]int{}
	for _, t := range core.Tables(s.plan) {
		tables[t.ID] = t.String()
	}
	s.must(nil, s.rig.Stored(func(r state.StoredRow) {
		stage := "core"
		for _, x := range s.plan.Stages {
			if x.ID == r.Cell.Stage {
				stage = x.Name
			}
		}
		if !strings.HasPrefix(tables[r.Table], "!outbox/") {
			counts[stage+" "+tables[r.Table]]++
		}
	}))
	return counts
}

// requireNoCustomers checks the stages that an expiry empties.
func (s retentionShop) requireNoCustomers() {
	s.t.Helper()
	stages := []string{customers.StageIdentifier, customers.StageCustomer, customers.StageDirectory, customers.StageBlock,
		customers.StageAction, customers.StageMembership, customers.StageBrandDirectory, coupons.StageWallet}
	counts := s.countRows()
	maps.DeleteFunc(counts, func(name string, _ int) bool { return !slices.Contains(stages, strings.Fields(name)[0]) })
	if len(counts) > 0 {
		s.t.Errorf("rows after all customers have expired = %v; want none", counts)
	}
	if noted, unfinished := s.rig.Erasure(); noted != 0 || unfinished {
		s.t.Errorf("Erasure() = %v, %v; want no sweep after an expiry", noted, unfinished)
	}
}

// newFoundedShop has the built-in policies of a cluster that was founded at a level, and upgraded since.
func newFoundedShop(t *testing.T, level uint64) retentionShop {
	s := retentionShop{newErasureShop(t, core.Level, 1)}
	rig, err := operatortest.NewRigAt(level, 4, s.plan, s.rig.Now())
	s.must(nil, err)
	s.must(nil, rig.MarkNewCluster())
	s.must(nil, rig.Raise(core.Level))
	rig.LetIdle()
	s.rig = rig
	return s
}
