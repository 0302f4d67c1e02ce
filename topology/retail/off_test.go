package retail_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// tellForOff returns the answers which say that an event's feature is off.
func (s *moneyShop) tellForOff(eventType string, e state.Visitable) (answers []*policy.FeatureOff) {
	s.t.Helper()
	effects, err := s.Rig.Tell(eventType, e, operatortest.Envelope{})
	if err != nil {
		s.t.Fatal(err)
	}
	for _, r := range effects.Records {
		if d := operatortest.DeadLetterOf(r); d != nil {
			s.t.Fatalf("%s: dead letter %+v", eventType, d)
		}
		if off, isOff := r.Payload.Value.(*policy.FeatureOff); isOff {
			answers = append(answers, off)
			if r.Cause.ID == "" {
				s.t.Errorf("%s: the answer names no event", eventType)
			}
		}
	}
	return answers
}

func (s *moneyShop) switchFeatures(isOn bool) {
	credit, service, coupons := policy.Default("credit").Credit, policy.Default("service").Service, policy.Default("coupons").Coupons
	allocation, stock := policy.Default("allocation").Allocation, policy.Default("stock").Stock
	credit.Enabled, service.Enabled, coupons.Enabled, stock.Proposals.Enabled = isOn, isOn, isOn, isOn
	allocation.BidPrices = &event.BidPricePolicy{Enabled: isOn}
	for _, p := range []event.PolicyPublished{
		{Name: "credit", Credit: credit}, {Name: "service", Service: service}, {Name: "coupons", Coupons: coupons},
		{Name: "allocation", Allocation: allocation}, {Name: "stock", Stock: stock},
	} {
		s.tellForOff("policy.published", &p)
	}
}

func TestEventForAFeatureThatIsOffIsAnswered(t *testing.T) {
	for _, c := range []struct {
		level uint64
		isOn  bool
		want  int
	}{{feature.Newest, false, 1}, {feature.Newest, true, 0}, {feature.OffAnswers - 1, false, 0}} {
		s := openMoneyShop(t, c.level, 3, false)
		s.switchFeatures(c.isOn)
		for eventType, e := range map[string]state.Visitable{
			"service.contacted": &event.ServiceContacted{Customer: ada, Medium: "text", Case: "C"},
			"agent.status":      &event.AgentStatus{Staff: "A", Available: true},
			"agent.dedicated":   &event.AgentDedicated{Customer: ada, Staff: "A"},
			"code.scanned":      &event.CodeScanned{Code: "invitation", Referrer: ada},
			"stock.valued":      &event.StockValued{SKU: "bag", Until: s.Now() + state.Hour},
			"campaign":          &event.Campaign{Campaign: "K", Coupons: true},
		} {
			got := s.tellForOff(eventType, e)
			if len(got) != c.want {
				t.Errorf("%s with %+v: %d answers", eventType, c, len(got))
			}
			for _, off := range got {
				if off.EventType != eventType || !policy.FindSwitch(off.Feature).Serves(e) {
					t.Errorf("%s is answered by %+v", eventType, off)
				}
			}
		}
		effects, err := s.Rig.Tell("proposal.answered",
			&event.ProposalAnswered{Location: "S1", Kind: event.ProposalTransfer, From: "kiosk", SKU: "bag", Outcome: event.ProposalDeclined}, operatortest.Envelope{})
		if err != nil {
			t.Fatal(err)
		}
		if d := operatortest.DeadLetterOf(effects.Records[0]); strings.Count(fmt.Sprint(d.Fields), "policy enable proposals") != c.want {
			t.Errorf("an unknown proposal with %+v: %s", c, fmt.Sprint(d.Fields))
		}
	}
}

// The record is stored, so released levels must keep their wording.
func TestFeatureOffWordingByLevel(t *testing.T) {
	for level, want := range map[uint64]struct{ credit, bidPrices string }{
		feature.PlainTexts - 1: {"sales and referrals are credited to nobody", "bid prices steer no order"},
		feature.PlainTexts:     {"sales and referrals are not attributed", "order sourcing does not use bid prices"},
	} {
		s := openMoneyShop(t, level, 1, false)
		s.switchFeatures(false)
		for _, c := range []struct {
			eventType string
			event     state.Visitable
			effect    string
		}{
			{"code.scanned", &event.CodeScanned{Code: "invitation", Referrer: ada}, want.credit},
			{"stock.valued", &event.StockValued{SKU: "bag", Until: s.Now() + state.Hour}, want.bidPrices},
			{"agent.status", &event.AgentStatus{Staff: "A", Available: true}, "contacts are not routed to agents"},
		} {
			got := s.tellForOff(c.eventType, c.event)
			if len(got) != 1 {
				t.Fatalf("level %d, %s: %d records; want 1", level, c.eventType, len(got))
			}
			if got[0].Effect != c.effect {
				t.Errorf("level %d, %s: effect %q; want %q", level, c.eventType, got[0].Effect, c.effect)
			}
		}
	}
}

func TestAnswersOfAFeatureThatIsOffAreBounded(t *testing.T) {
	s := openMoneyShop(t, feature.Newest, 2, false)
	for range 2 {
		var got []*policy.FeatureOff
		for range 25 {
			got = append(got, s.tellForOff("service.contacted", &event.ServiceContacted{Medium: "text"})...)
		}
		if len(got) != 20 || got[18].QuietUntil != 0 || got[19].QuietUntil <= s.Now() {
			t.Fatalf("%d answers; want 20, of which only the last announces a pause", len(got))
		}
		if len(s.tellForOff("agent.status", &event.AgentStatus{Staff: "A"})) != 1 {
			t.Error("the contacts have silenced another type of event")
		}
		s.tellDirective("clock +1h")
	}
}
