package acceptance

import (
	"encoding/json"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/apachekafka"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// Variables of the mixed soak.
const (
	soakDurationVar = "ANABRANCH_SOAK"        // for how long faults are begun, such as 1h
	soakFaultsVar   = "ANABRANCH_SOAK_FAULTS" // kinds, with commas between them; all by default
)

const soakGroups = 2

// soakFault is a kind of fault. inject returns when it has taken effect and is over,
// and says what it has hit.
type soakFault struct {
	name   string
	inject func(*soak) string
}

var soakFaults = []soakFault{
	{"kill", (*soak).killNode},
	{"output-deleted", (*soak).deleteOutput},
	{"progress-deleted", (*soak).deleteProgress},
	{"progress-shortened", (*soak).shortenProgress},
	{"clock", (*soak).stepClock},
	{"identifiers", (*soak).clickWithManyIdentifiers},
	{"unknown-types", (*soak).sendUnknownTypes},
	{"second-cluster", (*soak).runSecondCluster},
}

// soakPlan is the size of a soak.
type soakPlan struct {
	duration    time.Duration // 0: one round, in the order of faults
	rate        int           // orders a second
	between     int           // orders that are decided between two faults
	identifiers int           // of the largest customer
	faults      []soakFault
}

// soak is three processes on Apache Kafka under a light load on every stream, with an operator
// who does only what the status tells him to.
type soak struct {
	*trial
	plan    soakPlan
	random  *rand.Rand
	round   int // from 0; in the first no two faults overlap
	broker  apache
	load    *soakLoad
	silence silence
	trouble string // the worst of the last status that named any
	turn    int    // of the nodes in being asked

	outputs   *tail // all but the allocations
	published published
	refused   map[string]int // by id of an event that no stage takes: its dead letters
	second    *secondCluster // nil before the first
}

// Nodes are killed, topics deleted and shortened, clocks set wrong, and odd customers,
// events and neighbours turn up, in seeded order. No event or decision is lost or doubled,
// no replica is quarantined, and the status does not say that all is well while orders wait.
func TestMixedSoak(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full) // kills processes and deletes topics for minutes
	plan, seed := planSoak(t), chooseSeed(t)
	t.Logf("the same again: ANABRANCH_TIER=%s %s=%v %s=%s %s=%d go test ./cmd/anabranch/acceptance -run 'TestMixedSoak$' -count=1 -v -timeout 0",
		tier.Current(), soakDurationVar, plan.duration, soakFaultsVar, os.Getenv(soakFaultsVar), siegeSeed, seed)
	s := newSoak(t, plan, seed)
	took := map[string][]time.Duration{}
	defer s.logCounts(took) // of a soak that fails too
	end := time.Now().Add(plan.duration)
	goesOn := func() bool { return s.round == 0 || time.Now().Before(end) }
	for ; goesOn(); s.round++ {
		turns := s.random.Perm(len(plan.faults))
		if plan.duration == 0 {
			slices.Sort(turns)
		}
		for _, i := range turns {
			if f := plan.faults[i]; goesOn() {
				took[f.name] = append(took[f.name], s.runFault(f))
			}
		}
	}
	s.checkTotals()
}

func planSoak(t *testing.T) soakPlan {
	t.Helper()
	plan := soakPlan{duration: 10 * time.Minute, rate: 10, between: 5, identifiers: 200, faults: soakFaults}
	if text := os.Getenv(soakDurationVar); text != "" {
		var err error
		if plan.duration, err = time.ParseDuration(text); err != nil {
			t.Fatalf("%s: %v", soakDurationVar, err)
		}
	}
	if plan.duration > 0 {
		plan.rate, plan.between, plan.identifiers = 2, 30, 5000
	}
	if text := os.Getenv(soakFaultsVar); text != "" {
		plan.faults = nil
		for name := range strings.SplitSeq(text, ",") {
			i := slices.IndexFunc(soakFaults, func(f soakFault) bool { return f.name == name })
			if i < 0 {
				t.Fatalf("%s: no kind of fault is called %q; docs/internals/soak.md lists them", soakFaultsVar, name)
			}
			plan.faults = append(plan.faults, soakFaults[i])
		}
	}
	return plan
}

func newSoak(t *testing.T, plan soakPlan, seed uint64) *soak {
	t.Helper()
	f := planFleet(t)
	f.faulty, f.realDisk, f.managed, f.patience = process.NewBuild(t, "faults"), true, true, siegePatience
	s := &soak{plan: plan, random: rand.New(rand.NewPCG(seed, 0)), refused: map[string]int{}}
	s.broker = apache{apachekafka.Run(t, apachekafka.Config{Properties: patientBrokers})}
	f.configure(s.broker.address(), newKey(t), ", groups: 2", func(int) string { return snapshots })
	f.form()
	s.trial = &trial{t: t, fleet: f, shop: newShop(t, s.broker.address()), also: s.logFailedOrder}
	t.Cleanup(s.explain)
	s.shop.opening(1_000_000)
	openKiosk(s.shop)
	s.settle(s.shop.sent())
	s.shop.spread = true
	s.load = &soakLoad{shop: s.shop, ordersPerShopper: plan.rate}
	s.followOutputs()
	s.begin(flow(t, plan.rate, s.load.placeOrder))
	s.awaitDecisions(20) // so that every group has delivered
	return s
}

// runFault injects a fault and returns how long it took until all was well again.
func (s *soak) runFault(f soakFault) time.Duration {
	s.t.Helper()
	began := time.Now()
	s.trouble = ""
	hit := f.inject(s)
	s.awaitDecisions(1)
	s.awaitStatus("all is well after "+f.name, func(r statusReport) bool {
		// A single round ends with the second cluster, whose warning outlasts it by half a minute.
		return r.allWell() || s.plan.duration == 0 && r.code == 0 && strings.Contains(s.trouble, "another cluster with the same name")
	})
	took := time.Since(began).Round(100 * time.Millisecond)
	s.t.Logf("%s round %d, %s: %s; over after %v, no decision for %v; last trouble: %.160q",
		began.Format(time.TimeOnly), s.round+1, f.name, hit, took, s.gaps.within(began, time.Now()), s.trouble)
	s.awaitDecisions(s.plan.between)
	if found := s.log.out.Violations(); len(found) > 0 {
		report(s.t, found)
		s.t.FailNow()
	}
	return took
}

// checkTotals ends the load and accounts for every event.
func (s *soak) checkTotals() {
	s.t.Helper()
	status := s.finish()
	events, dead := accounted(s.t, &status)
	if events != s.load.countEvents() || dead != int64(len(s.refused)) {
		s.t.Errorf("%d events, %d dead letters; want %d and %d", events, dead, s.load.countEvents(), len(s.refused))
	}
	for _, in := range status.Inputs {
		if in.Duplicates > 0 {
			s.t.Errorf("%s/%d: %d duplicates; none was sent", in.Topic, in.Partition, in.Duplicates)
		}
	}
	if n := s.released(); n > 0 {
		s.t.Errorf("%d orders were released; want none", n)
	}
	s.checkStreams()
	s.awaitDeadLetters()
	s.stop()
	s.checkQuarantine()
	s.t.Logf("%d events, of them %d clicks of the largest customer and %d dead letters; %d orders got nothing", events, s.load.clicks, dead, s.log.out.Failed)
}

// logFailedOrder tells of an order that got nothing, though there is stock for all.
func (s *soak) logFailedOrder(r *connectors.RawRecord) {
	var d decided
	if err := json.Unmarshal(r.Value, &d); err != nil {
		s.t.Fatal(err)
	}
	if d.Type == "allocation.failed" {
		s.t.Logf("order %s got nothing: %s", d.Order, d.Lines[0].Reason)
	}
}

func (s *soak) logCounts(took map[string][]time.Duration) {
	for _, f := range s.plan.faults {
		s.t.Logf("%s: %d, the longest %v", f.name, len(took[f.name]), slices.Max(append(took[f.name], 0)))
	}
	s.t.Logf("status asked %d times while orders waited; it said that all was well for at most %v of one order's wait; nodes started again because their disk hung: %d",
		s.silence.samples, s.silence.longest.Round(time.Second), s.hung)
}
