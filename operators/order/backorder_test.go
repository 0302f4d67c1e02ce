package order_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// waitingRoom is a story about orders that wait for one SKU. Goods are on order for the store "home".
type waitingRoom struct {
	*operatortest.Story
	t         *testing.T
	decisions int
	served    map[string]int64 // units, by order
}

func newWaitingRoom(t *testing.T, groups int, level uint64) *waitingRoom {
	s := suite(t)
	s.Groups = groups
	story, err := operatortest.NewStory(s)
	if err == nil {
		story.Rig, err = operatortest.NewRigAt(level, groups, s.Plan, story.Now())
	}
	if err != nil {
		t.Fatal(err)
	}
	w := &waitingRoom{Story: story, t: t, served: map[string]int64{}}
	story.Emitted = func(r *operators.Record) {
		if d := operatortest.DeadLetterOf(r); d != nil {
			t.Fatalf("dead letter %+v", d)
		}
		if e, isDecision := r.Payload.Value.(*event.AllocationDecided); isDecision {
			w.decisions++
			for _, l := range e.Lines {
				for _, p := range l.Parts {
					w.served[e.Order] += p.Quantity
				}
			}
		}
	}
	w.say("location location=home kind=store pools=store lat=50 lon=8")
	w.say("stock.ordered sku=A location=home supplier_order=po quantity=1000000 arrives=+1h")
	return w
}

// say carries out a directive, whose further lines are its input.
func (w *waitingRoom) say(format string, args ...any) {
	w.t.Helper()
	line, input, _ := strings.Cut(fmt.Sprintf(format, args...), "\n")
	cmd, fields, err := datadriven.ParseLine(line)
	if err == nil {
		_, err = w.Tell(&datadriven.TestData{Cmd: cmd, CmdArgs: fields, Input: input})
	}
	if err != nil {
		w.t.Fatalf("%s: %v", line, err)
	}
}

func (w *waitingRoom) place(order, terms string, units int64) {
	w.t.Helper()
	w.say("place order=%s backorder %s\nline=1 sku=A qty=%d price=10", order, terms, units)
}

// receive brings units, lets all steps finish, and returns the most work of one message.
func (w *waitingRoom) receive(location, pool string, units int64) core.Work {
	w.t.Helper()
	w.say("receive sku=A location=%s pool=%s qty=%d", location, pool, units)
	peak := w.Peak
	w.say("clock +1s")
	peak.Include(&w.Peak)
	return peak.Work
}

const (
	awayStore = "location location=away kind=store pools=store lat=40 lon=8 "
	poolRule  = "policy\nrule=own pool=outlet channels=marketplace"
)

func TestUnfitBackordersSleep(t *testing.T) {
	for _, c := range []struct {
		name, terms, pool string
		setup             []string
	}{
		{name: "pickup", terms: "pickup.location=home"},
		{name: "location group", terms: "location_group=north", setup: []string{"location location=home kind=store pools=store groups=north"}},
		{name: "pool", terms: "channel=marketplace", pool: "outlet", setup: []string{poolRule}},
		{name: "franchise", terms: "channel=marketplace",
			setup: []string{awayStore + "owner=kim", "policy\nrule=own owner=kim channels=marketplace"}},
		{name: "distance", terms: "destination.lat=50.# destination.lon=8",
			setup: []string{"policy\nrule=far effect=forbid when=(place.metres > 500000)"}},
		{name: "service", terms: "service=van",
			setup: []string{"delivery_service service=van locations=home days=1", "delivery_service service=post days=2"}},
		{name: "closed", terms: "promised_by=+3d destination.region=DE",
			setup: []string{"delivery_service service=van days=1", awayStore + "closed=(mon,tue,wed,thu)"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			var peaks []core.Work
			for _, waiters := range []int{300, 900} {
				w := newWaitingRoom(t, 1, core.Level)
				for _, directive := range append([]string{awayStore}, c.setup...) {
					w.say("%s", directive)
				}
				for i := range waiters {
					w.place(fmt.Sprint("O", i), strings.ReplaceAll(c.terms, "#", fmt.Sprint(i)), 1)
				}
				w.place("last", "", 1)
				w.decisions = 0
				peaks = append(peaks, w.receive("away", cmp.Or(c.pool, "store"), 5))
				w.say("clock +25h")
				if w.decisions != 1 || w.served["last"] != 1 {
					t.Fatalf("%d decisions for %d waiters served %v; want one, for the last", w.decisions, waiters, w.served)
				}
				if w.receive("home", "store", 1); w.served["O0"] != 1 {
					t.Fatalf("served %v; want the first, which has waited for this store", w.served)
				}
			}
			if peaks[1].Exceeds(peaks[0]) {
				t.Errorf("work = %v, and %v with three times the waiters; want no more", peaks[0], peaks[1])
			}
		})
	}
}

func TestFullStoreWakesFewBackorders(t *testing.T) {
	w := newWaitingRoom(t, 1, core.Level)
	w.say(awayStore + "daily_capacity=1")
	for i := range 100 {
		w.place(fmt.Sprint("O", i), "", 1)
	}
	w.decisions = 0
	w.receive("away", "store", 10)
	w.say("clock +5m")
	if len(w.served) != 3 || w.decisions > 30 {
		t.Errorf("%d decisions served %v; want at most three for each unit, and a parcel on each of three days", w.decisions, w.served)
	}
	if w.say("clock +25h"); w.served["O3"] != 1 {
		t.Errorf("served %v; want the fourth on the next day", w.served)
	}
}

func TestBackorderJoinsItsParcelAtAFullStore(t *testing.T) {
	for _, isPicked := range []bool{false, true} {
		w := newWaitingRoom(t, 1, core.Level)
		w.say(awayStore + "daily_capacity=1")
		w.say("receive sku=B location=away pool=store qty=1")
		for i := range 5 {
			w.place(fmt.Sprint("O", i), "", 1)
		}
		w.say("place order=last backorder\nline=1 sku=B qty=1 price=10\nline=2 sku=A qty=1 price=10")
		want := int64(2)
		if isPicked {
			w.say("order.picking order=last")
			want = 1
		}
		w.decisions = 0
		w.receive("away", "store", 10)
		w.say("clock +20m")
		if w.served["last"] != want || w.decisions > 10 {
			t.Errorf("picked: %t: %d decisions served %v; want %d units for the last order, in at most 10",
				isPicked, w.decisions, w.served, want)
		}
	}
}

func TestBackorderJoinsAParcelThatAnotherBackorderHasOpened(t *testing.T) {
	w := newWaitingRoom(t, 1, core.Level)
	w.say(awayStore + "daily_capacity=1")
	w.say("stock.ordered sku=B location=home supplier_order=po quantity=1 arrives=+1h")
	for i := range 5 {
		w.place(fmt.Sprint("O", i), "", 1)
	}
	w.say("place order=last backorder\nline=1 sku=B qty=1 price=10\nline=2 sku=A qty=1 price=10")
	w.say("receive sku=B location=away pool=store qty=1")
	w.say("clock +1s")
	w.receive("away", "store", 10)
	if w.say("clock +20m"); w.served["last"] != 2 {
		t.Errorf("served %v; want 2 units for the last order", w.served)
	}
}

// Among a hundred stores an order searches, and knows most of them only by their loads.
func TestOneOrderFindsAllStoresFull(t *testing.T) {
	for _, stores := range []int{50, 100} {
		w := newWaitingRoom(t, 1, core.Level)
		for i := range stores {
			w.say("location location=s%d kind=store pools=store lat=40.%03d lon=8 daily_capacity=1", i, i)
			w.receive(fmt.Sprint("s", i), "store", 40)
		}
		for i := range 5 * stores {
			w.place(fmt.Sprint("O", i), "", 1)
			w.say("clock +1s")
		}
		w.say("clock +20m")
		w.decisions = 0
		w.receive("s7", "store", 1)
		w.say("clock +20m")
		if len(w.served) != 3*stores || w.decisions > 2 {
			t.Errorf("%d stores: %d are served, and a unit has made %d decisions; want three days' parcels, and one each for the unit and the review",
				stores, len(w.served), w.decisions)
		}
		w.say("clock +%ds", int64((state.Day-w.Now()%state.Day)/state.Second)+10)
		if len(w.served) != 4*stores {
			t.Errorf("%d stores: %d are served just after midnight; want the parcels of a fourth day", stores, len(w.served))
		}
	}
}

// The meter sees each timer as a message of its own, so this counts what happens before time moves on.
func TestShelvesShareOneStep(t *testing.T) {
	const shelves = 60
	w := newWaitingRoom(t, 1, core.Level)
	w.say("product sku=A safety_stock=1")
	for i := range shelves {
		w.receive(fmt.Sprint("s", i), "store", 1)
		w.place(fmt.Sprint("O", i), "", 1)
	}
	w.decisions = 0
	w.say("product sku=A")
	if w.decisions == 0 || w.decisions > shelves/4 {
		t.Errorf("%d decisions at once when %d shelves gain a unit; want those of one step", w.decisions, shelves)
	}
	w.say("clock +1s")
	if len(w.served) != shelves || w.decisions != shelves {
		t.Errorf("%d decisions have served %d; want %d of each", w.decisions, len(w.served), shelves)
	}
}

func TestSubstituteChangesTheTermsOfBackorders(t *testing.T) {
	w := newWaitingRoom(t, 1, core.Level)
	w.say("receive sku=B location=home qty=1")
	w.say("place order=O backorder\nline=1 sku=A qty=1 price=10\nline=2 sku=B qty=1 price=10")
	w.say("policy\nrule=few effect=forbid when=(order.lines < 3)")
	w.receive("home", "store", 1)
	before := w.served["O"]
	w.say("ship order=O document=S location=home substitutes.sku=C substitutes.quantity=1 substitutes.replaces=B")
	w.say("clock +1s")
	if before != 1 || w.served["O"] != 2 {
		t.Errorf("%d units are reserved with two lines, and %d with three; want 1 and 2", before, w.served["O"])
	}
}

func TestBackorderFollowsChanges(t *testing.T) {
	for name, changes := range map[string][]string{
		"edit":                       {"place order=O edit backorder channel=marketplace pickup.location=other\nline=1 sku=A qty=1 price=10", "clock +1s"},
		"rule":                       {"clock +2m", "policy", "clock +24h"},
		"rule, and supply elsewhere": {"clock +2m", "policy", "receive sku=A location=other qty=1", "clock +15m"},
		"stock":                      {"receive sku=A location=home qty=1"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWaitingRoom(t, 1, core.Level)
			w.say("location location=other kind=store pools=store")
			w.say(poolRule)
			w.place("O", "channel=marketplace pickup.location=home", 1)
			w.receive("home", "outlet", 1)
			w.receive("other", "store", 1)
			for _, directive := range changes {
				w.say("%s", directive)
			}
			if w.served["O"] != 1 || w.decisions != 2 {
				t.Errorf("%d decisions served %v; want two, and the order served", w.decisions, w.served)
			}
		})
	}
}

func TestBackordersOfAnEarlierLevel(t *testing.T) {
	w := newWaitingRoom(t, 1, feature.FittingWakes-1)
	w.say(awayStore)
	for i := range 20 {
		w.place(fmt.Sprint("O", i), "pickup.location=home", 1)
	}
	w.place("last", "", 1)
	if err := w.Raise(feature.FittingWakes); err != nil {
		t.Fatal(err)
	}
	w.receive("away", "store", 1) // they have sent no terms yet
	w.decisions = 0
	w.receive("away", "store", 1)
	w.receive("home", "store", 1)
	if w.decisions != 1 || len(w.served) != 2 || w.served["last"] != 1 || w.served["O0"] != 1 {
		t.Errorf("%d decisions served %v; want one, with the last and the first served", w.decisions, w.served)
	}
}

// A model gives each arriving unit to the first order that may take it. With slow lanes orders race, and then it is only
// certain that none waits beside a unit that it could take.
func TestBackordersAreServedInTurn(t *testing.T) {
	shelves := [][2]string{{"home", "store"}, {"home", "outlet"}, {"away", "store"}, {"away", "outlet"}, {"third", "store"}}
	kinds := []struct {
		terms   string
		shelves []int
	}{
		{"", []int{0, 1, 2, 3, 4}},
		{"pickup.location=home", []int{0, 1}},
		{"pickup.location=away", []int{2, 3}},
		{"location_group=south", []int{2, 3, 4}},
		{"channel=marketplace", []int{0, 2, 4}},
		{"channel=marketplace pickup.location=away", []int{2}},
	}
	for seed := range uint64(30) {
		r, isSlow := rand.New(rand.NewPCG(seed, 1)), seed%3 == 2
		w := newWaitingRoom(t, []int{1, 3, 3}[seed%3], core.Level)
		w.say(awayStore + "groups=south")
		w.say("location location=third kind=store pools=store groups=south")
		w.say("stock.ordered sku=A location=away supplier_order=po quantity=1000000 arrives=+1h")
		w.say(poolRule)
		var kindOf []int
		var wanted, modelled []int64
		for i := range 25 {
			kindOf, wanted, modelled = append(kindOf, r.IntN(len(kinds))), append(wanted, 1+r.Int64N(3)), append(modelled, 0)
			w.place(fmt.Sprint("O", i), kinds[kindOf[i]].terms, wanted[i])
		}
		w.Slow(isSlow)
		deliver := func(most int) {
			for more := isSlow; more && most > 0; most-- {
				var err error
				if _, more, err = w.Deliver(r.IntN); err != nil {
					t.Fatal(err)
				}
			}
		}
		w.decisions = 0
		var arrived int64
		for range 25 {
			shelf, units := r.IntN(len(shelves)), 1+r.Int64N(3)
			w.say("receive sku=A location=%s pool=%s qty=%d", shelves[shelf][0], shelves[shelf][1], units)
			arrived += units
			deliver(r.IntN(8))
			for i := range wanted {
				if slices.Contains(kinds[kindOf[i]].shelves, shelf) {
					taken := min(units, wanted[i]-modelled[i])
					modelled[i], units = modelled[i]+taken, units-taken
				}
				if got := w.served[fmt.Sprint("O", i)]; !isSlow && got != modelled[i] {
					t.Fatalf("seed %d: order %d has %d units; want %d", seed, i, got, modelled[i])
				}
			}
		}
		deliver(1 << 20)
		for shelf, at := range shelves {
			free := w.readATP(at[0], at[1])
			for i := range wanted {
				if free > 0 && w.served[fmt.Sprint("O", i)] < wanted[i] && slices.Contains(kinds[kindOf[i]].shelves, shelf) {
					t.Fatalf("seed %d: order %d waits beside %d units at %v", seed, i, free, at)
				}
			}
		}
		if int64(w.decisions) > 2*arrived {
			t.Errorf("seed %d: %d decisions for %d units", seed, w.decisions, arrived)
		}
	}
}

func (w *waitingRoom) readATP(location, pool string) int64 {
	a, err := w.Query("inventory", "availability", "A", &event.AvailabilityRequested{Resource: "A", Quantity: 1})
	if err != nil {
		w.t.Fatal(err)
	}
	for _, at := range a.(*event.AvailabilityAnswered).Places {
		if at.Location == location && at.Pool == pool {
			return at.ATP
		}
	}
	return 0
}

// The orders that one message wakes, answers or takes units from are decided within it. Every directive checks the budget.
func TestCrowdsAreDecidedInSteps(t *testing.T) {
	const orders = 600
	w := newWaitingRoom(t, 1, core.Level)
	w.say(awayStore + "daily_capacity=10000")
	for i := range orders {
		w.place(fmt.Sprint("O", i), fmt.Sprintf("customer.type=email customer.value=c%d", i), 1)
	}
	t.Log(w.receive("home", "store", orders))
	if len(w.served) != orders {
		t.Fatalf("%d orders are served; want %d", len(w.served), orders)
	}
	w.receive("away", "store", orders)
	w.decisions = 0
	w.say("count sku=A location=home on_hand=0")
	t.Log(w.Peak)
	if w.say("clock +1s"); w.decisions != orders {
		t.Errorf("%d decisions after the goods were lost; want %d", w.decisions, orders)
	}
}
