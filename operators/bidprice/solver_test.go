package bidprice

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// newProblem scatters places and orders over some hundred kilometres.
func newProblem(places int) *Problem {
	random := rand.New(rand.NewPCG(1, 2))
	degrees := func() state.Decimal { return 40*state.One + state.Decimal(random.IntN(5e6)) }
	p := &Problem{Map: &DemandMap{Orders: 500 * state.One}, SellThrough: state.One, PerKM: state.One / 100}
	for range 500 {
		p.Map.addDestination(Area{Lat: degrees(), Lon: degrees(), Orders: state.One})
	}
	for i := range places {
		p.Places = append(p.Places, Place{Location: fmt.Sprintf("place-%04d", i), Origin: Origin{Lat: degrees(), Lon: degrees()}, Free: random.Int64N(100)})
	}
	return p
}

// All demand is at a place that can serve half of it. The exact dual price is then the whole detour.
func TestPriceIsTheDetour(t *testing.T) {
	const detour = 111_195_000 // a degree
	p := &Problem{Map: &DemandMap{Orders: minOrders, Areas: []Area{{Lat: state.One, Orders: minOrders}}}, Demand: 20_000 * Unit, PerKM: state.One,
		Places: []Place{{Location: "far", Origin: Origin{Lat: 2 * state.One}, Free: 30_000}, {Location: "near", Origin: Origin{Lat: state.One}, Free: 10_000}}}
	curves := new(Solver).Solve(p)
	if near := curves[len(curves)-1]; near.PriceUnits(10_000, 1) < detour*6/10 || near.PriceUnits(1, 1) >= detour || len(curves) > 1 && curves[0].Price != 0 {
		t.Errorf("Solve = %+v; want 0 at the far place, and most of %s at the near one", curves, state.Decimal(detour))
	}
	p.Demand = 4_000 * Unit
	if curves := new(Solver).Solve(p); curves != nil {
		t.Errorf("Solve with ample stock = %+v; want none", curves)
	}
}

// Whatever the sizes, nothing overflows, scarcer stock is never cheaper, and a solver's past changes nothing.
func TestSolveKeepsItsBounds(t *testing.T) {
	used := new(Solver)
	rapid.Check(t, func(t *rapid.T) {
		number := func(name string, most int64) int64 { return rapid.Int64Range(0, most).Draw(t, name) }
		p := newProblem(rapid.SampledFrom([]int{1, 2, 5, 600}).Draw(t, "places"))
		p.Demand, p.OrderSize, p.SellThrough = number("demand", 1e15), number("size", 8e12), state.Decimal(number("sell-through", 1e6))
		p.PerKM, p.LostSale = state.Decimal(number("per km", 1e12)), state.Decimal(number("lost sale", 1e12))
		for i := range min(5, len(p.Places)) {
			at := &p.Places[i]
			at.Free, at.Coming, at.Till, at.Handling = number("free", 1e12), number("coming", 64e6), number("till", 1e13), state.Decimal(number("handling", 5e8))
			at.Closed = number("closed", at.Free)
		}
		curves := new(Solver).Solve(p)
		for range 2 {
			if again := used.Solve(p); !slices.Equal(again, curves) || CountFitting(curves) < len(curves) {
				t.Fatalf("a used solver gives %+v, a new one %+v", again, curves)
			}
		}
		left := 2 + number("left", 1e12)
		taken := 2 + number("taken", min(left-2, 8e9))
		for _, c := range curves {
			next, several, last := c.PriceUnits(left, 1), c.PriceUnits(left, taken), c.PriceUnits(1, 1)
			if next < 0 || next > several || several > last || last > event.MaxBidPrice {
				t.Fatalf("%+v prices the next unit at %s, several at %s and the last at %s", c, next, several, last)
			}
		}
	})
}

func TestTillKeepsOnlyItsLastUnits(t *testing.T) {
	p := &Problem{SellThrough: state.One, LostSale: state.One, Places: []Place{{Location: "depot", Free: 800}, {Location: "store", Free: 200, Till: 4 * Unit}}}
	if curves := new(Solver).Solve(p); len(curves) != 1 || curves[0].PriceUnits(200, 1) != 0 || curves[0].PriceUnits(1, 1) < state.One/2 {
		t.Errorf("Solve = %+v; want the store's next unit free, and its last one dear", curves)
	}
}

func TestAreasFollowANewMarket(t *testing.T) {
	m := newProblem(0).Map
	m.decayCounts(halfLife)
	m.freeArea()
	m.addDestination(Area{Lat: -17 * state.One, Lon: 179 * state.One, Orders: state.One})
	m.addDestination(Area{Lat: -17 * state.One, Lon: -177 * state.One, Orders: state.One})
	if want := (Area{Lat: -17 * state.One, Lon: -179 * state.One, Orders: 2 * state.One}); len(m.Areas) != maxAreas || !slices.Contains(m.Areas, want) || m.Orders != 250*state.One {
		t.Errorf("%s earlier orders, areas %v; want 250, and %v among %d", m.Orders, m.Areas, want, maxAreas)
	}
}

// BenchmarkSolve measures one run for an SKU that has the places of the one before, or other places.
func BenchmarkSolve(b *testing.B) {
	for _, places := range []int{8, 64, 512} {
		for _, same := range []bool{true, false} {
			b.Run(fmt.Sprintf("places=%d,same=%t", places, same), func(b *testing.B) {
				p, s := newProblem(places), new(Solver)
				for b.Loop() {
					if !same {
						p.Places[0].Lat ^= 1
					}
					if len(s.Solve(p)) == 0 {
						b.Fatal("nothing is scarce")
					}
				}
			})
		}
	}
}

func TestPoolsShareTheirLocationsPrice(t *testing.T) {
	var sheet Sheet
	for _, location := range []string{"b", "c", "e", "f"} {
		sheet.Curves = append(sheet.Curves, Curve{Location: location, Stock: 10, Slope: 1, Ceiling: 10})
	}
	var places []event.Available
	for _, location := range "aabbbdeffg" {
		places = append(places, event.Available{Location: string(location), ATP: 2})
	}
	sheet.PriceOffers(places, 1, 0)
	for i, want := range []state.Decimal{0, 0, 4, 4, 4, 0, 8, 6, 6, 0} {
		if places[i].BidPrice != want {
			t.Errorf("place %d, at %s, has the price %d; want %d", i, places[i].Location, places[i].BidPrice, want)
		}
	}
}
