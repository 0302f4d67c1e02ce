package badday

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
)

// The day's timetable, from the start of the run.
const (
	opensAt      = 5 * state.Second
	storeCloseAt = 20 * state.Second
	lastOrderAt  = 45 * state.Second
	supplyAt     = 50 * state.Second
	endsAt       = lastOrderAt + promisedIn + 30*state.Second

	promisedIn   = 2 * state.Minute // from its order
	ordersPerDay = 60
)

// shop is the workload. It acts only from its agenda, so all is sent before the run can end.
type shop struct {
	plan      *topology.Plan
	cluster   sim.Live
	list      operators.List // of orders
	deadlines event.DeadlinesPolicy

	changingPerDay int

	rand       *rand.Rand
	emit       func(sim.Input)
	start, now state.Time
	agenda     []appointment
	serial     int
	lastSent   state.Time
	read       int // records

	locations map[string]event.Location
	closedAt  map[string]state.Time
	shelves   map[shelf]int64
	orders    []*order
	byNumber  map[string]*order
	changing  map[string]*changingOrder // by number
	ledger    ledger
	credited  map[string]bool // sales that the cluster is known to have
	coupons   couponBook
	alerts    map[string]int64 // that returns must raise, by kind and location
	downtimes []period

	counts map[string]int64
	errs   []error
}

type appointment struct {
	at  state.Time
	run func()
}

type shelf struct{ sku, location string }

// Run simulates one day. The seed chooses the policy, and every fourth has an outage of the whole cluster.
// changingOrders is the number of changing orders (changing.go) beside the usual orders.
func Run(cfg sim.Config, changingOrders int) (*sim.Report, error) {
	plan, err := retail.Plan()
	if err != nil {
		return nil, err
	}
	s := &shop{plan: plan, list: findOrderList(plan), deadlines: choosePolicy(cfg.Seed), locations: map[string]event.Location{}, closedAt: map[string]state.Time{},
		shelves: map[shelf]int64{}, byNumber: map[string]*order{}, ledger: ledger{}, credited: map[string]bool{},
		alerts: map[string]int64{}, counts: map[string]int64{},
		changing: map[string]*changingOrder{}, changingPerDay: changingOrders}
	cfg.Shards, cfg.Warmup, cfg.Spacing, cfg.Lateness, cfg.RealLimits = 8, opensAt, 6, state.Second, true
	// A ledger needs all input, a promise needs clocks that do not jump, and no release has deadlines. The other two
	// faults only keep the output waiting for an administrator.
	cfg.Calm = true
	cfg.Without = slices.Concat(cfg.Without, []string{sim.Clocks, sim.Upgrades, sim.Twins, sim.ProgressLosses})
	if cfg.Seed%4 == 0 {
		cfg.Outage = &sim.Outage{After: 35 * state.Second, Lasts: 30 * state.Second}
	}
	return sim.Run(cfg, s, s.check)
}

// Plan implements sim.Workload.
func (s *shop) Plan() *topology.Plan { return s.plan }

const salesPartitions = 2

// Topics implements sim.Workload.
func (s *shop) Topics() []sim.Topic {
	return []sim.Topic{{Alias: retail.TopicReference, Partitions: 1}, {Alias: retail.TopicSales, Partitions: salesPartitions},
		{Alias: retail.TopicStock, Partitions: 1}, {Alias: retail.TopicInteractions, Partitions: 1}}
}

// Watch implements sim.Watcher.
func (s *shop) Watch(cluster sim.Live) { s.cluster = cluster }

// Delivered implements sim.Workload. The shop reads the records itself, since it needs them in order.
func (s *shop) Delivered(*operators.Record, *rand.Rand, state.Time, func(sim.Input)) {}

// Produce implements sim.Workload.
func (s *shop) Produce(r *rand.Rand, now state.Time, emit func(sim.Input)) bool {
	if s.start != 0 && !s.cluster.IsUp() {
		s.downtimes = append(s.downtimes, period{s.now, now})
		s.counts["milliseconds down"] += int64((now - s.now) / state.Millisecond)
	}
	s.rand, s.now, s.emit = r, now, emit
	if s.start == 0 {
		s.start = now
		s.planDay()
	}
	s.readRecords()
	for _, o := range s.orders {
		s.noteConcerns(o)
		s.lookAtList(o)
	}
	agenda := s.agenda
	s.agenda = nil
	for _, a := range agenda {
		if a.at <= now {
			a.run()
		} else {
			s.agenda = append(s.agenda, a)
		}
	}
	return now < s.start+endsAt
}

func (s *shop) planDay() {
	s.describeChain()
	s.publishPolicies()
	s.runAt(s.start+2*state.Second, s.fillShelves)
	s.runAt(s.start+opensAt, s.claimCoupons)
	s.runAt(s.start+opensAt, s.keepSalesBusy)
	s.runAt(s.start+storeCloseAt, func() { s.closeStore(storeCloses) })
	s.runAt(s.start+supplyAt, s.receiveSupply)
	for i := range ordersPerDay {
		at := s.start + opensAt + state.Time(s.rand.Int64N(int64(lastOrderAt-opensAt)))
		s.runAt(at, s.placeOrder)
		if i%5 == 0 {
			s.runAt(at, s.sellAtTill)
		}
	}
	if s.changingPerDay > 0 {
		s.describeClothes()
		s.runAt(s.start+2*state.Second, s.stockClothes)
	}
	for range s.changingPerDay {
		s.runAt(s.start+opensAt+state.Time(s.rand.Int64N(int64(lastOrderAt-opensAt))), s.placeChangingOrder)
	}
}

func (s *shop) runAt(at state.Time, run func()) { s.agenda = append(s.agenda, appointment{at, run}) }

// runIn runs something after a random number of seconds, unless the day is over by then.
func (s *shop) runIn(least, most state.Time, run func()) {
	s.runAt(s.now+least*state.Second+state.Time(s.rand.Int64N(int64((most-least)*state.Second))), run)
}

func (s *shop) oneIn(n int) bool { return s.rand.IntN(n) == 0 }

func (s *shop) pick(names ...string) string { return names[s.rand.IntN(len(names))] }

func (s *shop) newName(prefix string) string {
	s.serial++
	return fmt.Sprint(prefix, "-", s.serial)
}

func (s *shop) failf(format string, args ...any) {
	s.errs = append(s.errs, fmt.Errorf(format, args...))
}

// seconds returns a time as the trace shows it.
func (s *shop) seconds(at state.Time) float64 { return float64(at-s.start) / float64(state.Second) }

func (s *shop) newEvent(kind string, payload state.Visitable) operators.Event {
	s.lastSent = max(s.now, s.lastSent+1)
	return operators.Event{Source: "shop", ID: s.newName("e"), Type: kind, Time: s.lastSent, Payload: state.Nested{Value: payload}}
}

func (s *shop) send(topic, kind string, payload state.Visitable) {
	s.emit(sim.Input{Topic: topic, Events: []operators.Event{s.newEvent(kind, payload)}})
}

// sendAbout sends an event about a purchase, which has happened so long ago. Those of one purchase stay in order.
func (s *shop) sendAbout(p *purchase, age state.Time, kind string, payload state.Visitable) {
	e := s.newEvent(kind, payload)
	e.Time -= age
	s.noteStory(p, kind, payload)
	s.emit(sim.Input{Topic: retail.TopicSales, Partition: int(state.ShardOf(p.number, salesPartitions)), Events: []operators.Event{e}})
}

func (s *shop) noteStory(p *purchase, kind string, payload any) {
	p.story += fmt.Sprintf("\n\t%.1f %s %.500s", s.seconds(s.now), kind, fmt.Sprint(payload))
}

// keepSalesBusy sends an event without effect to each partition of sales every second. A quiet partition holds the watermark until one
// leader has watched it for five seconds, and here few leaders last that long.
func (s *shop) keepSalesBusy() {
	for partition := range salesPartitions {
		e := s.newEvent("order.cancelled", &event.OrderCancelled{Order: "none", Document: "none", IfOpen: true})
		s.emit(sim.Input{Topic: retail.TopicSales, Partition: partition, Events: []operators.Event{e}})
	}
	s.runAt(s.now+state.Second, s.keepSalesBusy)
}
