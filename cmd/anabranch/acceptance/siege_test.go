package acceptance

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/testing/apachekafka"
	"anabranch.dev/internal/testing/tier"
)

// siegeSeed is the variable that has a siege go as an earlier one went. ANABRANCH_SEED would set the flag of anabranch sim.
const siegeSeed = "ANABRANCH_TEST_SEED"

// siege is a cluster of three processes on three brokers of Apache Kafka, whose
// customers never stop, and to which one thing after the other happens.
type siege struct {
	*trial
	market  *market
	brokers *apachekafka.Cluster
	network *network
	next    map[string]int64 // by input partition: the position seen last
	met     map[string]int   // by kind of fault: how often it took effect
	healed  []time.Duration  // after each fault, until all that had been ordered was decided
}

// Three processes lose leaders, followers, brokers and their network, again and
// again, while orders and goods come in. Each time all that was ordered is decided
// soon after; at the end nothing is lost, doubled, oversold or out of order, and all
// replicas agree.
func TestSiege(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI) // kills processes and brokers for minutes
	plan := siegePlan{leaderKills: 3, followerKills: 2, cuts: 3, brokerKills: 1}
	if tier.IsFull() {
		plan = siegePlan{leaderKills: 12, followerKills: 8, cuts: 10, brokerKills: 3, pauses: 6, fullDisks: 1, recreations: 1, restarts: 1}
	}
	seed := chooseSeed(t)
	t.Logf("seed %d; the same again: ANABRANCH_TIER=%s %s=%d go test ./cmd/anabranch/acceptance -run 'TestSiege$' -count=1 -v -timeout 1h", seed, tier.Current(), siegeSeed, seed)
	strikes := plan.strikes(rand.New(rand.NewPCG(seed, 0)))
	s := newSiege(t, seed, plan)
	for _, k := range strikes {
		s.strike(k)
	}
	s.reckon()
	for _, what := range plan.kinds() {
		if t.Logf("%s: %d", what, s.met[what]); s.met[what] == 0 {
			t.Errorf("no %s took effect", what)
		}
	}
}

// chooseSeed is the seed that the environment names, or a new one.
func chooseSeed(t *testing.T) uint64 {
	t.Helper()
	seed := uint64(time.Now().UnixNano())
	if text := os.Getenv(siegeSeed); text != "" {
		var err error
		if seed, err = strconv.ParseUint(text, 10, 64); err != nil {
			t.Fatalf("%s: %v", siegeSeed, err)
		}
	}
	return seed
}

// siegePlan is how often each thing happens.
type siegePlan struct {
	leaderKills, followerKills, cuts, brokerKills, pauses int
	fullDisks, recreations, restarts                      int
}

// patientBrokers don't take each other for dead when three of them and three nodes
// share two processors with other work: controllers that are missed too soon never
// end their elections.
var patientBrokers = map[string]string{
	"controller.quorum.fetch.timeout.ms":    "5000",
	"controller.quorum.election.timeout.ms": "3000",
	"broker.session.timeout.ms":             "9000",
}

func newSiege(t *testing.T, seed uint64, plan siegePlan) *siege {
	t.Helper()
	s := &siege{brokers: apachekafka.Run(t, apachekafka.Config{Brokers: 3, Properties: patientBrokers}), next: map[string]int64{}, met: map[string]int{}}
	broker := strings.Join(s.brokers.Addrs(), ",")
	f := planFleet(t)
	f.kafka, f.managed, f.patience = ", on_gap: skip", true, siegePatience
	s.network = newNetwork(t, f.peers, seed)
	for i := range f.reached {
		f.reached[i] = s.network.gates[i].Addr()
	}
	if plan.fullDisks > 0 {
		mountSmallDisk(t, f.data(smallDiskNode), "1g")
	}
	f.configure(broker, newKey(t), ", groups: 2", func(int) string { return snapshots })
	f.form()
	s.market = newMarket(t, broker, seed)
	s.trial = &trial{t: t, fleet: f, shop: s.market.sales, also: s.market.heard}
	t.Cleanup(s.explain)
	s.leader()
	s.market.begin()
	s.begin(flow(t, siegeRate, s.market.place))
	return s
}

// siegePatience is how soon all must be decided after a fault, on a machine that may
// be busy with much else. How soon it is, is in the log.
const siegePatience = 5 * time.Minute

// siegeRate is how many orders come in a second.
const siegeRate = 50

// strike does one thing to the cluster, heals it, and wants all that was ordered
// until then to be decided.
func (s *siege) strike(k strike) {
	s.t.Helper()
	began := time.Now()
	heal := k.begin(s, &k)
	s.met[k.what]++
	if k.amid != nil {
		s.strike(*k.amid)
	}
	heal()
	healed := time.Now()
	s.decided(healed)
	took := time.Since(healed)
	s.healed = append(s.healed, took)
	for i := range s.nodes {
		s.caughtUp(i)
	}
	s.forward()
	s.t.Logf("%2d %s: %v, all ordered until then decided %v later", len(s.healed), k, healed.Sub(began).Round(time.Millisecond), took.Round(time.Millisecond))
}

// decided waits until every order placed before a moment is decided.
func (s *siege) decided(moment time.Time) {
	s.t.Helper()
	var open []string
	s.orders.mu.Lock()
	for id, at := range s.orders.placed {
		if _, decided := s.sent[id]; !decided && at.Before(moment) {
			open = append(open, id)
		}
	}
	s.orders.mu.Unlock()
	s.read("all that was ordered is decided", func() bool {
		for len(open) > 0 {
			if _, decided := s.sent[open[0]]; !decided {
				return false
			}
			open = open[1:]
		}
		return true
	})
}

// forward wants no position to have gone back since the last strike. All nodes
// have caught up; some are a moment behind the others.
func (s *siege) forward() {
	s.t.Helper()
	before := maps.Clone(s.next)
	for i, n := range s.nodes {
		next := map[string]int64{}
		for _, in := range n.Status().Inputs { // of a topic made anew, both are there
			next[fmt.Sprintf("%s/%d", in.Topic, in.Partition)] += in.Next
		}
		for at, now := range next {
			if now < before[at] {
				s.t.Errorf("n%d: input %s is at %d; it was at %d", i+1, at, now, before[at])
			}
			s.next[at] = max(s.next[at], now)
		}
	}
}

// reckon ends the orders and checks everything.
func (s *siege) reckon() {
	s.t.Helper()
	s.market.close()
	// A late order that lacks stock waits for a timer, while the cluster looks settled.
	s.orders.end()
	s.decided(time.Now())
	status := s.finish(s.market.supply)
	events, dead := accounted(s.t, &status)
	var duplicates int64
	for _, in := range status.Inputs {
		duplicates += in.Duplicates
	}
	if want := s.market.sales.sent() + s.market.supply.sent(); events != want || duplicates != s.market.twice || dead != 0 {
		s.t.Errorf("%d events, %d duplicates, %d dead letters; want %d, %d and none", events, duplicates, dead, want, s.market.twice)
	}
	s.market.balance(s.nodes)
	for _, left := range s.stop() {
		if left.rows == 0 {
			s.t.Error("a node has left no rows")
		}
	}
	if s.log.out.Failed == 0 {
		s.t.Error("every order got something: goods were not scarce")
	}
	if s.hung > 0 {
		s.t.Logf("nodes that ended because their disk hung, and were started again: %d", s.hung)
	}
	slices.Sort(s.healed)
	s.t.Logf("%d events, %d sent twice; %d orders got nothing, %d were cancelled, %d shipped; after a fault all was decided within %v, half the time within %v",
		events, duplicates, s.log.out.Failed, s.market.cancelled, s.market.shipped, s.healed[len(s.healed)-1].Round(time.Millisecond), s.healed[len(s.healed)/2].Round(time.Millisecond))
}
