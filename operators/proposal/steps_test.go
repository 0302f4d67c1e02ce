package proposal_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/worklist"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// lastDigits are those of a pace, which depend on how often its row was written.
var lastDigits = regexp.MustCompile(`(per_day=\d+\.\d\d|runs_out=[-\d]+)[T:\d]*`)

// listReported returns the proposals that the SKU has on worklists.
func (s *shop) listReported() (proposals []string) {
	err := s.rig.Rows("proposal", s.sku, func(_ *state.Table, _ string, value state.Visitable) {
		if e, isReported := value.(*worklist.Entry); isReported {
			proposals = append(proposals, operatortest.Print(&e.Proposal))
		}
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return proposals
}

// buildPlanWithoutSteps has the inventory report all places at once, as at the level of 0.3.0.
func buildPlanWithoutSteps(t *testing.T) *topology.Plan {
	plan := buildPlan(t)
	ins := plan.Stage("inventory").Decl.Ins
	port := ins[slices.IndexFunc(ins, func(in *operators.InPort) bool { return in.Name == "positions.requested" })]
	handle := port.Handle
	port.Handle = func(c operators.Context, _ state.Visitable) error {
		return handle(c, &event.PositionsRequested{SKU: c.Key()})
	}
	return plan
}

// In steps, a review must propose the same as in one call: after a raise, in a campaign, with
// goods on order, and when more places run short than one round refills. Only the outlet, a slow seller, can spare goods, so no other donor competes.
func TestReviewInStepsProposesAlike(t *testing.T) {
	const stores, days = 300, 70
	whole, inSteps := openShop(t, buildPlanWithoutSteps(t), feature.PlaceSearch-1), openShop(t, buildPlan(t), feature.PlaceSearch-1)
	both := func(do func(s *shop)) { do(whole); do(inSteps) }
	name := func(store int) string { return fmt.Sprintf("store-%03d", store) }
	both(func(s *shop) {
		s.changePolicy(func(p *event.ProposalsPolicy) { p.MinTransfer = 21 })
		s.sendEvent("product", &event.Product{SKU: s.sku, Category: "hats", Price: 10 * state.One, Currency: "EUR"})
		s.sendEvent("location", &event.Location{Location: "outlet", Kind: "store"})
		s.receiveUnits("outlet", 30_000)
		for store := range stores {
			s.sendEvent("location", &event.Location{Location: name(store), Kind: "store"})
			s.receiveUnits(name(store), 20)
		}
	})
	random, kinds, mostAtOnce := rand.New(rand.NewPCG(1, 2)), map[string]bool{}, 0
	for day := range days {
		switch day {
		case 3:
			both(func(s *shop) {
				if err := s.rig.Raise(feature.PlaceSearch); err != nil {
					t.Fatal(err)
				}
			})
		case 20:
			both(func(s *shop) {
				if err := s.rig.Raise(feature.RisingDemand); err != nil {
					t.Fatal(err)
				}
			})
		case 30:
			both(func(s *shop) {
				s.sendEvent("campaign", &event.Campaign{Campaign: "hat days", Locations: []string{name(0), name(3), name(297)}, From: s.rig.Now(), Until: s.rig.Now() + 9*state.Day})
			})
		}
		for store := 0; store < stores; store += 3 { // the others never sell
			units, isSupplied, isOrdered := random.Int64N(3), random.IntN(25) == 0, random.IntN(20) == 0
			if day == 55 { // a rush empties them all
				units = 40
			}
			both(func(s *shop) {
				if isSupplied {
					s.receiveUnits(name(store), 12)
				}
				if isOrdered {
					s.sendEvent("stock.ordered", &event.StockOrdered{SKU: s.sku, Location: name(store), SupplierOrder: fmt.Sprint(day), Quantity: 5, Arrives: s.rig.Now() + 3*state.Day})
				}
				if units > 0 {
					s.sellUnits(name(store), units)
				}
			})
		}
		both(func(s *shop) {
			s.passTime(state.Day + 7*state.Second) // no review begins just as the sales come
			for i := range s.alerts {
				s.alerts[i] = lastDigits.ReplaceAllString(s.alerts[i], "$1")
			}
			slices.Sort(s.alerts)
		})
		if !slices.Equal(inSteps.alerts, whole.alerts) {
			t.Fatalf("day %d: alerts:\n got %s\nwant %s", day, strings.Join(inSteps.alerts, "\n"), strings.Join(whole.alerts, "\n"))
		}
		if got, want := inSteps.listReported(), whole.listReported(); !slices.Equal(got, want) {
			t.Fatalf("day %d: worklists:\n got %s\nwant %s", day, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
		text := strings.Join(whole.alerts, "\n")
		for _, kind := range []string{"transfer.suggested", "kind=replenish", "kind=slow_seller", "on_order=", " trend="} {
			kinds[kind] = kinds[kind] || strings.Contains(text, kind)
		}
		mostAtOnce = max(mostAtOnce, strings.Count(text, "transfer.suggested")+strings.Count(text, "kind=replenish"))
		both(func(s *shop) { s.alerts = nil })
	}
	for kind, isSeen := range kinds {
		if !isSeen {
			t.Errorf("no alert has %s: the test sees too little", kind)
		}
	}
	if mostAtOnce <= 32 {
		t.Errorf("at most %d places ran short on one day: the test sees no second round", mostAtOnce)
	}
}

func TestRegionalCampaignsKeepAReviewWithinItsBudget(t *testing.T) {
	s := openShop(t, buildPlan(t), feature.Newest)
	for store := range 300 {
		name := fmt.Sprint("store-", store)
		s.sendEvent("location", &event.Location{Location: name, Kind: "store"})
		s.receiveUnits(name, 20)
	}
	for campaign := range 32 {
		k := &event.Campaign{Campaign: fmt.Sprint(campaign), From: s.rig.Now(), Until: s.rig.Now() + 9*state.Day}
		for district := range 10 {
			k.Districts = append(k.Districts, fmt.Sprint("D", campaign, "-", district))
		}
		s.sendEvent("campaign", k)
	}
	s.rig.Peak = core.Peak{}
	s.passTime(state.Day)
	s.expectAlerts("code=", 0)
	if err := s.rig.Peak.CheckBudget(); err != nil {
		t.Error(err)
	}
}
