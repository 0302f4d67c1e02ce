package bidprice

import (
	"fmt"
	"testing"

	"anabranch.dev/state"
)

// Three towns order alike, but the stores of the first have a tenth of the others' stock.
func TestZonesPriceScarceAreas(t *testing.T) {
	demand := &DemandMap{Orders: 300 * state.One, SKUs: 300 * state.One}
	var places []Place
	for town, free := range []int64{1, 10, 10} {
		lat := state.Decimal(48+2*town) * state.One
		demand.Areas = append(demand.Areas, Area{Lat: lat, Lon: 9 * state.One, Orders: 100 * state.One})
		for store := range 400 {
			places = append(places, Place{Location: fmt.Sprint(town, "-", store), Free: free,
				Origin: Origin{Lat: lat + state.Decimal(store%20-10)*state.One/100, Lon: 9*state.One + state.Decimal(store/20-10)*state.One/100}})
		}
	}
	for town := range 8 { // these order little, and have no store
		demand.Areas = append(demand.Areas, Area{Lat: state.Decimal(40+town) * state.One, Lon: 20 * state.One, Orders: state.One / 100})
	}
	demand.Orders += 8 * state.One / 100
	zoning := NewZoning(demand)
	zoning.AddPlaces(places[:700])
	zoning.AddPlaces(places[700:])
	problem := &Problem{Map: demand, Demand: 6000 * Unit, OrderSize: Unit, PerKM: state.One / 1000}
	new(Solver).SolveZones(&zoning, problem)

	if sold, _, _ := problem.ExpectSales(); sold != 6000*Unit || zoning.Zones[1].Free != 400 || zoning.Zones[3].Free != 4000 {
		t.Errorf("%d are expected to sell from the zones %+v; want all that is asked for, from each town's own stock", sold, zoning.Zones)
	}
	priceAt := func(place int) state.Decimal {
		return new(zoning.CurveOf(&places[place])).PriceUnits(places[place].Free, 1)
	}
	if scarce, last, ample := priceAt(0), priceAt(399), priceAt(1199); scarce <= ample || last != scarce {
		t.Errorf("prices are %s and %s in the first town, and %s in the last; want the first two equal and higher", scarce, last, ample)
	}
}
