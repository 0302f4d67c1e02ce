package order_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/ordering"
)

// shopSize is the size of a shop and of a random day in it.
type shopSize struct {
	name                              string
	places, skus, lines, groups, days int
	units                             int64 // the most at a place
	limited                           bool  // places have a daily capacity
}

// Level 6 stores orders, claims and explanations in other forms than level 5, and sorts explanations
// only when they are read. Nobody must be able to tell, even if the level rises in the middle of the day.
func TestLevelsDecideAndExplainAlike(t *testing.T) {
	for _, size := range []shopSize{
		{"small", 3, 2, 3, 1, 1, 9, false},
		{"limited", 7, 5, 8, 1, 1, 4, true},
		{"answers by message", 9, 5, 8, 3, 1, 9, true},
		{"more places than candidates", 20, 14, 20, 1, 1, 4, false},
		{"more places than are listed", 45, 2, 8, 2, 1, 60, false},
		{"more claims than share a row", 3, 1, 2, 1, 9, 900, false},
	} {
		for seed := range uint64(2) {
			t.Run(fmt.Sprint(size.name, "/", seed), func(t *testing.T) {
				raise := seed == 1
				want, got := runRandomShop(t, size, seed, 5, false), runRandomShop(t, size, seed, 6-seed, raise)
				for i := range min(len(got), len(want)) {
					if got[i] != want[i] {
						t.Fatalf("result %d differs:\n got %s\nwant %s", i, got[i], want[i])
					}
				}
				if len(got) != len(want) {
					t.Errorf("%d results; want %d", len(got), len(want))
				}
			})
		}
	}
}

// randomShop tells a rig random events, and logs decisions, dead letters and the answers to queries.
type randomShop struct {
	shopSize
	*rand.Rand
	t      *testing.T
	rig    *operatortest.Rig
	orders int
	log    []string
}

func runRandomShop(t *testing.T, size shopSize, seed, level uint64, raise bool) []string {
	rig, err := operatortest.NewRigAt(level, size.groups, retailPlan(t), start)
	s := &randomShop{shopSize: size, Rand: rand.New(rand.NewPCG(seed, 7)), t: t, rig: rig}
	s.check(err)
	rig.Emitted = func(r *operators.Record) {
		if strings.HasPrefix(r.Type, "allocation") {
			s.note(r.Type, r.ID, r.Payload.Value)
		} else if d := operatortest.DeadLetterOf(r); d != nil {
			s.note(d.Code, d.Stage, d.Type)
		}
	}
	for p := range s.places {
		s.describePlace(namePlace(p))
		for range s.skus + 1 { // an SKU may be in both pools, or in none
			s.tellEvent("stock.counted", &event.StockCounted{SKU: s.pickSKU(), Location: namePlace(p), Pool: s.pickPool(), Quantity: s.Int64N(s.units)})
		}
	}
	rig.Slow(s.groups > 1)
	for step, steps := 0, 100*s.days; step < steps; step++ {
		if raise && step == steps/3 {
			s.check(rig.Raise(6))
		}
		s.takeStep(fmt.Sprint("D", step))
		s.deliverSome()
		s.query(s.pickOrder())
	}
	for n := range s.orders {
		s.query(fmt.Sprint("O", n))
	}
	return s.log
}

func (s *randomShop) takeStep(document string) {
	switch s.IntN(20) {
	case 0:
		s.tellEvent("order.placed", s.makeOrder(s.pickOrder())) // an edit
	case 1:
		s.tellEvent("order.cancelled", &event.OrderCancelled{Order: s.pickOrder(), Document: document})
	case 2:
		s.tellEvent("order.shipped", &event.OrderShipped{Order: s.pickOrder(), Document: document})
	case 3, 4:
		s.tellEvent("order.rejected", &event.OrderRejected{Order: s.pickOrder(), Document: document, Location: s.pickPlace()})
	case 5, 6, 7:
		s.tellEvent("stock.counted", &event.StockCounted{SKU: s.pickSKU(), Location: s.pickPlace(), Pool: s.pickPool(),
			Quantity: s.Int64N(2) * s.Int64N(3*s.units), Document: document})
	case 8:
		s.describePlace(s.pickPlace())
	case 9:
		s.tellEvent("policy.published", &event.PolicyPublished{Name: "allocation", Allocation: s.makePolicy()})
	case 10:
		_, err := s.rig.Step([]state.Time{state.Second, 31 * state.Second, 20 * state.Minute}[s.IntN(3)])
		s.check(err)
	default:
		s.tellEvent("order.placed", s.makeOrder(fmt.Sprint("O", s.orders)))
		s.orders++
	}
}

// deliverSome delivers the messages that wait, in up to three waves.
func (s *randomShop) deliverSome() {
	for range s.IntN(4) {
		for left, more := -1, true; more && left != 0; left-- {
			var err error
			_, more, err = s.rig.Deliver(func(waiting int) int {
				if left < 0 {
					left = waiting
				}
				return 0
			})
			s.check(err)
		}
	}
}

func (s *randomShop) describePlace(name string) {
	l := &event.Location{Location: name, Lat: state.Decimal(s.IntN(5)) * 1_234_567, Lon: state.One, Pools: []string{"store", "online"},
		Owner: []string{"", "", "franchise"}[s.IntN(3)], HandlingCost: state.Decimal(s.IntN(3)) * 333_333, ShippingCost: state.Decimal(s.IntN(2)) * state.One}
	if s.limited {
		l.DailyCapacity = s.Int64N(4)
	}
	s.tellEvent("location", l)
}

func (s *randomShop) makeOrder(number string) *event.OrderPlaced {
	lines := make([]event.Line, 1+s.IntN(s.lines))
	for i := range lines {
		lines[i] = event.Line{SKU: s.pickSKU(), Quantity: 1 + s.Int64N(4)}
	}
	o := newOrder(number, lines...)
	if s.IntN(4) > 0 {
		o.Destination = &event.Destination{Lat: state.Decimal(s.IntN(6e6))}
	}
	return o
}

func (s *randomShop) makePolicy() *event.AllocationPolicy {
	p := &event.AllocationPolicy{ShippingPerParcel: state.Decimal(s.IntN(4)) * state.One, ShippingPerKM: state.Decimal(s.IntN(9000)),
		SplitPerParcel: state.Decimal(s.IntN(2)) * state.One, HandlingPerUnit: 200_001, CapacityPrice: state.One, RejectionCost: 5 * state.One,
		ReturnDays: 30, ReturnsTo: "on_hand", OrderTimeout: 30 * state.Second, ReservationTTL: state.Time(s.days*s.days) * state.Hour,
		PartialOrders: s.IntN(4) > 0, SafetyStock: s.Int64N(2), ConfidenceFloor: state.Decimal(s.IntN(2)) * 950_000}
	for _, r := range []event.AllocationRule{
		{Rule: "owner", When: `place.owner == "franchise"`, Effect: "cost", Cost: state.One},
		{Rule: "far", When: `line.sku == "S0" && place.metres > 300000`, Effect: "forbid"},
	} {
		if s.IntN(3) == 0 {
			p.Rules = append(p.Rules, r)
		}
	}
	return p
}

func namePlace(n int) string { return fmt.Sprint("p", strings.Repeat("lace ", n%4*n%11), n) }

func (s *randomShop) pickPlace() string { return namePlace(s.IntN(s.places)) }
func (s *randomShop) pickPool() string  { return []string{"store", "online"}[s.IntN(2)] }
func (s *randomShop) pickSKU() string   { return fmt.Sprint("S", s.IntN(s.skus)) }
func (s *randomShop) pickOrder() string { return fmt.Sprint("O", max(0, s.orders-1-s.IntN(6))) }

func (s *randomShop) tellEvent(eventType string, e state.Visitable) {
	_, err := s.rig.Tell(eventType, e, operatortest.Envelope{})
	s.check(err)
}

func (s *randomShop) query(number string) {
	decision, err := s.rig.Query(ordering.StageAllocation, "decision", number, &order.DecisionQuestion{})
	s.check(err)
	whole, err := s.rig.Query(ordering.StageAllocation, "order", number, &order.Question{Explained: true})
	s.check(err)
	if known, ok := whole.(*orderrow.State); ok && known != nil {
		for i := range known.Lines {
			known.Lines[i].Excess = 0 // only level 6 notes what an edit has removed after it had shipped
		}
	}
	s.note(decision, whole)
}

// knownDifferences are an empty list, and the reason that level 6 gives a line that timed out.
var knownDifferences = strings.NewReplacer("[]", "null", "no answer in time", "short")

func (s *randomShop) note(values ...any) {
	text, err := json.Marshal(values)
	s.check(err)
	s.log = append(s.log, knownDifferences.Replace(string(text)))
}

func (s *randomShop) check(err error) {
	if s.t.Helper(); err != nil {
		s.t.Fatal(err)
	}
}
