package proposal_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Level 6 keeps a few places in one row. With the plain average it must propose the same as level 5: after a raise, when
// shortages begin and end, and when the places become many. No sale runs up a deficit, which the
// levels settle differently.
func TestLevelsProposeAlike(t *testing.T) {
	const steps = 1200
	plan := buildPlan(t)
	old, raised := openShop(t, plan, 5), openShop(t, plan, 5)
	random := rand.New(rand.NewPCG(1, 2))
	onHand := map[string]int64{}
	for step := range steps {
		if step == steps/6 {
			if err := raised.rig.Raise(6); err != nil {
				t.Fatal(err)
			}
			raised.changePolicy(func(p *event.ProposalsPolicy) { p.PlainAverage = true })
		}
		location := fmt.Sprint(random.IntN(3 + step*20/steps))
		supply := max(0, 2-onHand[location])
		if random.IntN(12) == 0 {
			supply = 40
		}
		onHand[location] += supply - 2
		for _, s := range []*shop{old, raised} {
			if supply > 0 {
				s.receiveUnits(location, supply)
			}
			s.sellUnits(location, 2)
			s.passTime(state.Hour)
		}
	}
	if !slices.Equal(raised.alerts, old.alerts) {
		t.Errorf("alerts:\n got %s\nwant %s", raised.alerts, old.alerts)
	}
	if n := strings.Count(fmt.Sprint(old.alerts), "kind=replenish"); n < 20 {
		t.Errorf("only %d shortages", n)
	}
}
