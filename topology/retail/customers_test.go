package retail_test

import (
	"fmt"
	"strings"
	"syscall"
	"testing"

	"github.com/cespare/xxhash/v2"

	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/stores"
)

// work is what operators have done.
type work struct{ calls, read, written int }

func (w work) sum() int { return w.calls + w.read + w.written }

// counting is a call whose rows are counted.
type counting struct {
	operators.Context
	*work
}

func (c counting) Row(t *state.Table, row string) state.Visitable {
	c.read++
	return c.Context.Row(t, row)
}

func (c counting) ScanRows(t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	c.Context.ScanRows(t, prefix, from, func(row string, v state.Visitable) bool {
		c.read++
		return fn(row, v)
	})
}

func (c counting) SetRow(t *state.Table, row string, v state.Visitable) {
	c.written++
	c.Context.SetRow(t, row, v)
}

func (c counting) DeleteRow(t *state.Table, row string) {
	c.written++
	c.Context.DeleteRow(t, row)
}

// meteredShop is the shipped topology with all its work counted.
type meteredShop struct {
	t    testing.TB
	rig  *operatortest.Rig
	work work
	n    int
}

func newMeteredShop(t testing.TB) *meteredShop {
	s := &meteredShop{t: t}
	plan, err := retail.Plan()
	s.must(nil, err)
	for _, stage := range plan.Stages {
		for _, in := range stage.Decl.Ins {
			in.Handle = counted(&s.work, in.Handle)
		}
		for _, timer := range stage.Decl.Timers {
			timer.Fire = counted(&s.work, timer.Fire)
		}
	}
	s.rig, err = operatortest.NewRig(plan, 1_780_308_000_000_000)
	s.must(nil, err)
	s.rig.LetIdle()
	s.rig.Emitted = func(r *operators.Record) {
		if d := operatortest.DeadLetterOf(r); d != nil {
			t.Fatalf("dead letter %s at %s: %s", d.Code, d.Stage, d.Type)
		}
	}
	s.tell("location", &event.Location{Location: "S1", Kind: "store", Timezone: "UTC", Channel: "own_store", Pools: []string{"store"}})
	s.tell("beacon", &event.Beacon{Beacon: "B1/0/0", Location: "S1"})
	s.tell("stock.counted", &event.StockCounted{SKU: "K1", Location: "S1", Pool: "store", Quantity: 1_000_000})
	return s
}

func counted[E any](w *work, handle func(operators.Context, E) error) func(operators.Context, E) error {
	return func(c operators.Context, e E) error {
		w.calls++
		return handle(counting{c, w}, e)
	}
}

func (s *meteredShop) must(_ *operatortest.Effects, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *meteredShop) tell(eventType string, e state.Visitable) {
	s.n++
	s.must(s.rig.Tell(eventType, e, operatortest.Envelope{}))
}

// person has accounts, and for each some hundreds of devices: one identifier can't be linked
// with them all.
type person struct {
	*meteredShop
	name    string
	devices int
}

const devicesPerAccount = 900

func (p *person) identifier(typ string, n int) event.Identifier {
	return event.Identifier{Type: typ, Value: fmt.Sprintf("%016x", xxhash.Sum64String(fmt.Sprint(p.name, typ, n)))} // as pseudonyms are
}

func (p *person) account() event.Identifier { return p.identifier("wechat_openid", 0) }

func (p *person) anyDevice() event.Identifier { return p.identifier("device", p.n*7%p.devices) }

func (s *meteredShop) link(ids ...event.Identifier) {
	s.tell("identity.linked", &event.IdentityLinked{Identifiers: ids, Rule: "login", Authenticated: true})
}

func (s *meteredShop) click(i event.Identifier) {
	s.tell("product.viewed", &event.Click{Session: "s", Customer: []event.Identifier{i}, SKU: fmt.Sprint("K", s.n%200), Channel: "own_online"})
}

// addDevice has a new device look around, as a customer of its own, and then log in.
func (p *person) addDevice() {
	account, device := p.identifier("wechat_openid", p.devices/devicesPerAccount), p.identifier("device", p.devices)
	if p.devices > 0 && p.devices%devicesPerAccount == 0 {
		p.link(p.account(), account)
	}
	p.devices++
	p.click(device)
	p.link(account, device)
}

func (p *person) grow(devices int) *person {
	for p.devices < devices {
		p.addDevice()
		p.must(p.rig.Step(5 * state.Millisecond))
	}
	p.must(p.rig.Step(state.Hour)) // until their sessions have ended
	return p
}

// size returns the customer's number of identifiers.
func (p *person) size() int {
	key := event.IdentifierKey(p.identifier("device", 0))
	place, err := p.rig.Query(customers.StageIdentifier, "place", key, &operators.NoQuestion{})
	if p.must(nil, err); place.(*identity.Status).Home == "" {
		return 0
	}
	view, err := p.rig.Query(customers.StageCustomer, "customer", place.(*identity.Status).Home, &customer.Question{Identifier: key})
	if p.must(nil, err); view == nil {
		p.t.Fatalf("%s is still on his way", key)
	}
	return len(view.(*customer.View).Identifiers)
}

var personEvents = []struct {
	name string
	tell func(p *person)
}{
	{"click", func(p *person) { p.click(p.anyDevice()) }},
	{"ping", func(p *person) { // enough of them for a visit to begin
		device := p.anyDevice().Value
		for range 4 {
			p.tell("beacon.ping", &event.BeaconPing{Device: device, Beacon: event.BeaconSignal{UUID: "B1"}, RSSI: -60 * state.One})
			p.must(p.rig.Step(state.Second))
		}
	}},
	{"order", func(p *person) {
		p.tell("order.placed", &event.OrderPlaced{Order: fmt.Sprint("O", p.n), Channel: "own_online", Currency: "EUR",
			Customer: []event.Identifier{p.anyDevice()}, Lines: []event.Line{{Line: 1, SKU: "K1", Quantity: 1, UnitPrice: state.One}}})
	}},
	{"link", (*person).addDevice},
}

func manyDevices() int {
	if tier.IsFull() {
		return 4_960
	}
	return 1_200
}

func TestCostDoesNotGrowWithIdentifiers(t *testing.T) {
	const events = 20
	measure := func(devices int) map[string]int {
		p := (&person{meteredShop: newMeteredShop(t)}).grow(devices)
		cost := map[string]int{"building up": p.work.sum() / devices}
		for _, e := range personEvents {
			p.work = work{}
			for range events {
				e.tell(p)
				p.must(p.rig.Step(state.Second))
			}
			cost[e.name] = p.work.sum() / events
		}
		if got := p.size(); got <= p.devices {
			t.Errorf("he has %d identifiers; want his %d devices and his accounts", got, p.devices)
		}
		t.Logf("%d devices: calls and rows per event: %v", devices, cost)
		return cost
	}
	few := measure(100)
	for name, many := range measure(manyDevices()) {
		if many > few[name]*3/2 {
			t.Errorf("%s takes %d calls and rows with %d devices; with 100 it takes %d", name, many, manyDevices(), few[name])
		}
	}
}

// Work on all identifiers of a customer is spread over time; only the links are read at once.
func TestLargeCustomerHoldsNobodyUp(t *testing.T) {
	s, n := newMeteredShop(t), manyDevices()
	a, b := (&person{meteredShop: s, name: "a"}).grow(n/2), (&person{meteredShop: s, name: "b"}).grow(n/2)
	alone, both := a.size(), []event.Identifier{a.account(), b.account()}
	for _, change := range []struct {
		name string
		tell func()
		size int
	}{
		{"merge", func() { s.link(both...) }, 2 * alone},
		{"split", func() { s.tell("identity.split", &event.IdentitySplit{Identifiers: both}) }, alone},
		{"merge again", func() { s.link(both...) }, 2 * alone},
		{"erasure", func() { s.tell("subject.erased", &event.SubjectErased{Identifiers: both[1:]}) }, 0},
	} {
		var most work
		s.work = work{}
		change.tell()
		took := 0
		for ms := range 10_000 {
			if s.work.calls > 0 {
				took = ms
			}
			most, s.work = work{max(most.calls, s.work.calls), max(most.read, s.work.read), max(most.written, s.work.written)}, work{}
			s.must(s.rig.Step(state.Millisecond))
		}
		t.Logf("%s: %d ms of log time, in one of them at most %+v", change.name, took, most)
		// An identifier that is erased tells all its partners in one call.
		if limit := (work{2 * identity.MaxPartners, 4*n + 8*identity.MaxPartners, 3 * identity.MaxPartners}); most.calls > limit.calls || most.read > limit.read || most.written > limit.written {
			t.Errorf("%s: %+v at once; want at most %+v", change.name, most, limit)
		}
		if got := a.size(); got != change.size {
			t.Fatalf("%s: he has %d identifiers; want %d", change.name, got, change.size)
		}
	}
}

// BenchmarkIdentifiers measures an event's cost by the customer's number of devices. Links add
// devices, so run it with -benchtime 300x.
func BenchmarkIdentifiers(b *testing.B) {
	for _, devices := range []int{1, 100, 1_000, 4_600} {
		b.Run(fmt.Sprint(devices), func(b *testing.B) {
			p := (&person{meteredShop: newMeteredShop(b)}).grow(devices)
			for _, e := range personEvents {
				b.Run(e.name, func(b *testing.B) {
					p.t, p.work = b, work{}
					b.ReportAllocs()
					began := processorTime(b)
					for b.Loop() {
						e.tell(p)
						p.must(p.rig.Step(5 * state.Millisecond))
					}
					b.ReportMetric(float64(processorTime(b)-began)/float64(b.N), "cpu-ns/op")
					b.ReportMetric(float64(p.work.sum())/float64(b.N), "work/op")
				})
			}
		})
	}
}

// processorTime is the nanoseconds that this process has used, whatever else the machine does.
func processorTime(b *testing.B) int64 {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return u.Utime.Nano() + u.Stime.Nano()
}

// A store forgets an erased visitor at once, during the visit or after it, and nobody else.
func TestErasureReachesFittingRooms(t *testing.T) {
	for _, wait := range []state.Time{state.Second, state.Hour} {
		s := newMeteredShop(t)
		for _, name := range []string{"erased", "other"} {
			s.tell("staff.assisted", &event.StaffAssisted{Staff: "G1", Location: "S1", Kind: "fitting", SKU: "K1",
				Customer: []event.Identifier{{Type: "loyalty", Value: name}, {Type: "device", Value: name}}})
		}
		s.must(s.rig.Step(state.Minute)) // until the other inputs no longer hold the visits back
		for range 180 {
			for _, name := range []string{"erased", "other"} {
				s.tell("beacon.ping", &event.BeaconPing{Device: name, Beacon: event.BeaconSignal{UUID: "B1"}, RSSI: -60 * state.One})
			}
			s.must(s.rig.Step(state.Second))
		}
		s.must(s.rig.Step(wait))
		countRows := func(name string) (n int) {
			s.must(nil, s.rig.Rows(stores.StageFitting, "S1", func(_ *state.Table, row string, v state.Visitable) {
				if strings.Contains(fmt.Sprint(row, v), name) {
					n++
				}
			}))
			return n
		}
		before := countRows("erased")
		s.tell("subject.erased", &event.SubjectErased{Identifiers: []event.Identifier{{Type: "loyalty", Value: "erased"}}})
		if after, other := countRows("erased"), countRows("other"); before != 3 || after != 0 || other != 3 {
			t.Errorf("after %d µs: %d rows, then %d, and %d of another; want 3, 0, 3", wait, before, after, other)
		}
	}
}
