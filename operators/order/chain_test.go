package order_test

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// In a random chain of 1 to 3,000 places, under random policies, each order gets as many units as all places have. It costs
// what brute force finds, if one place is best or it has up to four units. Otherwise it costs no more than the best single place.
func TestSearchEqualsBruteForce(t *testing.T) {
	var larger largeSplits
	for seed := range uint64(tier.Pick(t, 12, 40, 600)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			for _, fault := range checkRandomChain(t, seed, &larger, (*chainWorld).checkLookups) {
				t.Error(fault)
			}
		})
	}
	t.Log(&larger)
}

// clusterKinds are the rigs that chains are tried in. The last begins at the level of 0.3.0, and is raised when its stock is in.
var clusterKinds = []func(*topology.Plan) (*operatortest.Rig, error){
	func(p *topology.Plan) (*operatortest.Rig, error) { return operatortest.NewRig(p, start) },
	func(p *topology.Plan) (*operatortest.Rig, error) { return operatortest.NewRigOf(3, p, start) },
	func(p *topology.Plan) (*operatortest.Rig, error) { return operatortest.NewReservedRig(2, p, start) },
	func(p *topology.Plan) (*operatortest.Rig, error) {
		return operatortest.NewRigAt(feature.PlaceSearch-1, 2, p, start)
	},
}

func checkRandomChain(t *testing.T, seed uint64, larger *largeSplits, checkBetween func(*chainWorld) []string) (faults []string) {
	const mostPlaces, orders = 3000, 80
	r := rand.New(rand.NewPCG(seed, 0))
	places := int(math.Round(math.Pow(mostPlaces, math.Sqrt(r.Float64())))) // most are too many to list
	switch seed {
	case 0:
		places = 1
	case 1:
		places = mostPlaces
	}
	w := newChainWorld(t, seed, places, clusterKinds[seed%uint64(len(clusterKinds))])
	if err := w.rig.Raise(feature.Newest); err != nil {
		t.Fatal(err)
	}
	w.formGroups()
	w.addDrawbacks()
	for n := 0; n < orders && len(faults) == 0; n++ {
		o := w.drawOrder(n)
		for _, fault := range w.checkOrder(o, larger) {
			faults = append(faults, fmt.Sprintf("%d places with %+v: %s: %s", places, w.traits, sketchOrder(o), fault))
		}
		w.changeChain()
		faults = append(faults, checkBetween(w)...)
	}
	return faults
}

func sketchOrder(o *event.OrderPlaced) string {
	return fmt.Sprintf("%s of %v units by %s, pickup %v, to %v, promise %v", o.Order, quantitiesOf(o), o.Channel, o.Pickup, o.Destination, o.PromisedBy)
}

// placeOrder returns an order's decision, and its comparison with the shadow policy if there is one.
func (w *chainWorld) placeOrder(o *event.OrderPlaced) (d *event.AllocationDecided, compared *event.ShadowCompared) {
	w.records = nil
	w.sendEvent("order.placed", o)
	for steps := 0; d == nil; steps++ {
		if steps == 1000 {
			w.t.Fatalf("%s is not decided", sketchOrder(o))
		}
		w.passTime(state.Millisecond)
		for _, record := range w.records {
			switch e := record.(type) {
			case *event.AllocationDecided:
				d = e
			case *event.ShadowCompared:
				compared = e
			}
		}
	}
	return d, compared
}

// checkOrder places an order, compares what it gets with the model's decision, and books that in the model.
func (w *chainWorld) checkOrder(o *event.OrderPlaced, larger *largeSplits) (faults []string) {
	want := w.decideOrder(o, w.inForce)
	var instead *modelDecision
	if w.shadow != nil {
		instead = w.decideOrder(o, w.shadow)
	}
	var quote *order.Quote
	if w.oneIn(3) {
		quote = cmp.Or(w.quoteOrder(o), &order.Quote{Because: "there is none"})
	}
	got, compared := w.placeOrder(o)
	faultf := func(format string, args ...any) { faults = append(faults, fmt.Sprintf(format, args...)) }
	if quote != nil && want.filled <= sourcing.MaxExactUnits && !reflect.DeepEqual(quote.Cost, got.Cost) {
		faultf("its quote costs %s because %q, and its decision %s", quote.Cost.Total, quote.Because, got.Cost.Total)
	}
	if fault := w.checkWhyNot(o, want); fault != "" {
		faultf("%s", fault)
	}

	var from []string
	for i, line := range got.Lines {
		var units int64
		for _, part := range line.Parts {
			from, units = append(from, part.Location), units+part.Quantity
			shelves := w.findPlace(part.Location).shelves[line.SKU]
			if shelves[part.Pool] -= part.Quantity; shelves[part.Pool] < w.safety {
				faultf("%s is oversold at %s", line.SKU, part.Location)
			}
		}
		if units != want.units[i] {
			faultf("line %d gets %d units because %q, %q; want %d", line.Line, units, got.Because, line.Reason, want.units[i])
		}
	}
	slices.Sort(from)
	from = slices.Compact(from)
	for _, location := range from {
		at := slices.IndexFunc(want.offers, func(f *modelOffer) bool { return f.place.Location.Location == location })
		if at < 0 {
			return append(faults, location+" serves, but is out")
		}
		if f := want.offers[at]; f.place.row().DailyCapacity > 0 {
			f.place.parcels[f.day]++
		}
	}
	if fault := want.comparePlan(from, got.Cost.Total); fault != "" {
		faultf("%s", fault)
	}
	if fault := want.checkReason(from, got.Because); fault != "" {
		faultf("%s", fault)
	}
	if want.isKnown && got.Cost.Total != want.cost && readDecision(w.t, w.rig, o.Order).Optimality == explanation.Proven {
		faultf("%v serve for %s, which is called optimal; want %s", from, got.Cost.Total, want.cost)
	}
	if want.isKnown && want.filled > sourcing.MaxExactUnits && want.cost < want.singleCost {
		larger.add(got.Cost.Total, want.cost)
	}
	switch {
	case instead == nil:
	case compared == nil:
		faultf("it is not compared with the shadow policy")
	case w.traits.capacities && !w.isSearched(o): // the shadow then knows only the capacities that the order has asked
	case compared.Instead.Filled != instead.filled:
		faultf("the shadow policy fills %d units; want %d", compared.Instead.Filled, instead.filled)
	case !w.traits.bids: // which a comparison leaves out
		if fault := instead.comparePlan(compared.Instead.From, compared.Instead.Cost); fault != "" {
			faultf("in the shadow, %s", fault)
		}
	}
	return faults
}

// isSearched reports whether an order has an SKU with too many shelves to list.
func (w *chainWorld) isSearched(o *event.OrderPlaced) bool {
	return slices.ContainsFunc(o.Lines, func(l event.Line) bool {
		shelves := 0
		for _, p := range w.places {
			shelves += len(p.shelves[l.SKU])
		}
		return shelves > 64
	})
}

// comparePlan says what is wrong with a plan from some places at a cost, or "".
func (d *modelDecision) comparePlan(from []string, cost state.Decimal) string {
	switch isSingleBest := d.isKnown && d.cost == d.singleCost; {
	case d.filled == 0:
	case isSingleBest && !slices.Equal(from, []string{d.single.place.Location.Location}):
		return fmt.Sprintf("%v serve for %s; want %s for %s", from, cost, d.single.place.Location.Location, d.cost)
	case (isSingleBest || d.filled <= sourcing.MaxExactUnits) && cost != d.cost:
		return fmt.Sprintf("%v serve for %s; want %s", from, cost, d.cost)
	case cost > d.singleCost:
		return fmt.Sprintf("%v serve for %s, but %s would for %s", from, cost, d.single.place.Location.Location, d.singleCost)
	case d.isKnown && cost < d.cost:
		return fmt.Sprintf("%v serve for %s, but nobody can for less than %s", from, cost, d.cost)
	}
	return ""
}

// checkReason says what is untrue in a decision's reason, or "".
func (d *modelDecision) checkReason(from []string, because string) string {
	if strings.Contains(because, "none has all") && d.single != nil {
		return fmt.Sprintf("the reason is %q, but %s has all", because, d.single.place.Location.Location)
	}
	if !strings.HasPrefix(because, explanation.BecauseNearest) {
		return ""
	}
	chosen := d.offers[slices.IndexFunc(d.offers, func(f *modelOffer) bool { return f.place.Location.Location == from[0] })]
	for _, f := range d.offers {
		if f.metres < chosen.metres && f.place.row().Lat != 0 && f.hasAll(d.units) {
			return fmt.Sprintf("the reason is %q, but %s is nearer", because, f.place.Location.Location)
		}
	}
	return ""
}

// largeSplits measures how far splits of more than four units are from the best.
type largeSplits struct {
	excess []float64 // of each, as a share of the best cost
}

func (s *largeSplits) add(cost, best state.Decimal) {
	s.excess = append(s.excess, float64(cost-best)/float64(best))
}

func (s *largeSplits) String() string {
	if len(s.excess) == 0 {
		return "no larger split"
	}
	slices.Sort(s.excess)
	var sum float64
	for _, share := range s.excess {
		sum += share
	}
	n := len(s.excess)
	best, _ := slices.BinarySearch(s.excess, math.SmallestNonzeroFloat64)
	return fmt.Sprintf("of %d larger splits %d are the best; they cost %.1f %% more on average, %.1f %% at the 95th percentile and %.1f %% at most",
		n, best, 100*sum/float64(n), 100*s.excess[n*95/100], 100*s.excess[n-1])
}
