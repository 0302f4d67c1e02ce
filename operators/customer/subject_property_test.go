package customer_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
)

// Among people whom the evidence keeps apart, nobody is erased or opted in by another's request. Nobody gets marketing
// after a withdrawal. Each request takes effect for the person who made it. A failure prints a shrunk story.
func TestNeverTheWrongPerson(t *testing.T) {
	seeds := tier.Pick[uint64](t, 2, 10, 100)
	counts, runs := map[string]int{}, uint64(0)
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			runs++
			plan := newTownPlan(t, seed)
			for _, groups := range []int{1, 4} {
				w := playTown(t, plan, groups, seed, newTownScript(seed))
				if w.err != nil {
					script := shrinkFailure(newTownScript(seed)[:w.steps], func(script []uint64) bool {
						return playTown(t, plan, groups, seed, script).err != nil
					})
					small := playTown(t, plan, groups, seed, script)
					t.Fatalf("%d groups: %v\nshrunk:\n%s%v", groups, w.err, strings.Join(small.story, ""), small.err)
				}
				for what, n := range w.counts {
					counts[what] += n
				}
				counts["crashes"] += w.rig.crashes
			}
		})
	}
	t.Log(counts)
	if t.Failed() || runs < seeds { // -run has selected a seed
		return
	}
	for _, what := range []string{"crashes", "offers", "offers stopped by a withdrawal", "erased people",
		"repeated erasures", "repairs", "users of shared identifiers", "anonymous withdrawals"} {
		if counts[what] == 0 {
			t.Errorf("the seeds have no %s", what)
		}
	}
}

// newTownPlan returns the shipped stages up to actions. For an odd seed, homes are large as in bothKinds.
func newTownPlan(t *testing.T, seed uint64) *topology.Plan {
	plan := storytest.BuildPlan(t, &customers.Feature{})
	homes := plan.Stage(customers.StageCustomer).Operator.(*customer.Operator)
	// These messages have no bearing on consent, but would change the order in which each seed delivers the others.
	// No feature level opens their ports.
	homes.CurrencyUsed.Since = math.MaxUint8
	plan.Stage(customers.StageAction).Operator.(*action.Operator).Observed.Since = math.MaxUint8
	if seed%2 == 1 {
		homes.SetLimits(2, 60)
	}
	return plan
}

// newTownScript returns a seed for each step.
func newTownScript(seed uint64) []uint64 {
	r, script := rand.New(rand.NewPCG(seed, 4)), make([]uint64, 80)
	for i := range script {
		script[i] = r.Uint64()
	}
	return script
}

// playTown plays a script up to the first violation.
func playTown(t *testing.T, plan *topology.Plan, groups int, seed uint64, script []uint64) *town {
	w := &town{
		rig: newCrashingRig(t, plan, groups, seed), shoppers: newShoppers(rand.New(rand.NewPCG(seed, 5))),
		exclusions: map[string]string{}, withdrawing: map[*shopper]state.Time{}, owedOffers: map[*shopper]bool{},
		probes: map[string]*shopper{}, counts: map[string]int{},
	}
	openTown(w.rig)
	w.rig.Emitted = w.checkOffer
	for _, step := range script {
		w.steps++
		w.playStep(step)
		if w.err != nil {
			return w
		}
	}
	w.checkAtRest()
	return w
}

// openTown adds a store, and an action policy under which only consent decides whether a scan gets an offer.
func openTown(rig *crashingRig) {
	persons := policy.Default(policy.NameIdentity).Identity
	persons.SharedAbove = sharedAbove
	publish(rig.t, rig.Rig, persons)

	offers := policy.Default(policy.NameActions).Actions
	offers.Caps, offers.CoolDown, offers.Nothing = nil, 0, 0
	offers.QuietFrom, offers.QuietUntil = "", ""
	offers.Rules = []event.ActionRule{{Rule: "advertise", Action: "advertise", Purpose: event.PurposeMarketing,
		On: []string{"code.scanned"}, To: event.ToCustomer, Once: event.OncePerTrigger, Valid: state.Minute,
		Propensity: state.One, Context: state.One, Lever: state.One, Say: "mugs are on sale"}}
	published := &event.PolicyPublished{Name: policy.NameActions, Actions: offers}
	rig.requireApplied(rig.Tell("policy.published", published, operatortest.Envelope{}))

	store := &event.Location{Location: "store", Kind: "store", Channel: "own_store", Timezone: "UTC"}
	rig.requireApplied(rig.Tell("location", store, operatortest.Envelope{}))
}
