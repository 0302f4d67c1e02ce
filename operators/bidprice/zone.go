package bidprice

import (
	"math"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/fixed"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// The solver's work and its sheet grow with the places. So those of a large chain are first summed, in steps, into one zone
// for each area of the [DemandMap], and the zones are solved as a small chain. That loses little, because the map knows
// nothing of the demand within an area. A place then has the price of its zone, and what its own till would lose.

// Zone is the places that are nearest to one area. The zone at 0, 0 has those without coordinates.
type Zone struct {
	Lat state.Decimal `v:"lat"`
	Lon state.Decimal `v:"lon"`

	// The sums of its places; see [Place].
	Free   int64 `v:"free"`
	Coming int64 `v:"coming"`
	Closed int64 `v:"closed"`
	Till   int64 `v:"till"`

	// The means of its places, by the units that orders can have.
	MeanLat      state.Decimal `v:"mean_lat"`
	MeanLon      state.Decimal `v:"mean_lon"`
	MeanParcel   state.Decimal `v:"mean_parcel"`
	MeanHandling state.Decimal `v:"mean_handling"`

	Price state.Decimal `v:"price"` // what later orders lose with a unit, once it is solved
}

// Zoning is the zones of an SKU.
type Zoning struct {
	Zones []Zone `v:"zones"`

	// Once it is solved.
	Served   state.Decimal `v:"served"`    // the share of all demand that will find stock
	LostSale state.Decimal `v:"lost_sale"` // see [Problem]
}

// NewZoning returns empty zones. The map may be nil.
func NewZoning(demand *DemandMap) Zoning {
	z := Zoning{Zones: []Zone{{}}}
	for i := 0; demand != nil && i < len(demand.Areas); i++ {
		z.Zones = append(z.Zones, Zone{Lat: demand.Areas[i].Lat, Lon: demand.Areas[i].Lon})
	}
	return z
}

func (z *Zoning) findZone(lat, lon state.Decimal) *Zone {
	nearest, least, from := 0, int64(math.MaxInt64), reference.NewPoint(lat, lon)
	for i := 1; i < len(z.Zones) && (lat != 0 || lon != 0); i++ {
		if rank := from.Rank(z.Zones[i].Lat, z.Zones[i].Lon); rank < least {
			nearest, least = i, rank
		}
	}
	return &z.Zones[nearest]
}

// AddPlaces sums places into a copy of the zones.
func (z *Zoning) AddPlaces(places []Place) {
	z.Zones = slices.Clone(z.Zones)
	for i := range places {
		at := &places[i]
		zone := z.findZone(at.Lat, at.Lon)
		zone.Free, zone.Coming, zone.Closed, zone.Till = zone.Free+at.Free, zone.Coming+at.Coming, zone.Closed+at.Closed, zone.Till+at.Till
		units, all := at.Free+at.Coming-at.Closed, zone.Free+zone.Coming-zone.Closed
		if units == 0 {
			continue
		}
		zone.MeanLat, zone.MeanLon = moveMean(zone.MeanLat, at.Lat, units, all), moveMean(zone.MeanLon, at.Lon, units, all)
		zone.MeanParcel, zone.MeanHandling = moveMean(zone.MeanParcel, at.Parcel, units, all), moveMean(zone.MeanHandling, at.Handling, units, all)
	}
}

// moveMean returns a mean over all units, after the last of them have brought a value.
func moveMean(mean, value state.Decimal, units, all int64) state.Decimal {
	if value < mean {
		return mean - fixed.MulDiv(mean-value, units, all)
	}
	return mean + fixed.MulDiv(value-mean, units, all)
}

// SolveZones prices a copy of the zones, and gives them to a problem as its places.
func (s *Solver) SolveZones(z *Zoning, p *Problem) {
	z.Zones, p.Places = slices.Clone(z.Zones), p.Places[:0]
	// A zone without units for orders has no means, and would seem to be near everything. It counts only for the sums.
	var priced []*Zone
	var rest Place
	for i := range z.Zones {
		zone := &z.Zones[i]
		if zone.Free+zone.Coming == zone.Closed {
			rest.Closed, rest.Till = rest.Closed+zone.Closed, rest.Till+zone.Till
			continue
		}
		priced = append(priced, zone)
		p.Places = append(p.Places, Place{Origin: Origin{Lat: zone.MeanLat, Lon: zone.MeanLon, Parcel: zone.MeanParcel},
			Handling: zone.MeanHandling, Free: zone.Free, Coming: zone.Coming, Closed: zone.Closed, Till: zone.Till})
	}
	if len(priced) > 0 {
		rest.Origin, rest.Handling = p.Places[0].Origin, p.Places[0].Handling
	}
	rest.Free = rest.Closed
	p.Places = append(p.Places, rest)
	s.solveAll(p)
	for i, zone := range priced {
		zone.Price = min(s.curves[i].Price, s.curves[i].Ceiling)
	}
	sold, demand, _ := p.ExpectSales()
	z.Served, z.LostSale = fixed.MulDiv(state.One, min(sold, demand), demand), p.LostSale
}

// CurveOf returns the curve of a place, of which it needs only the name, the coordinates, Till and Coming.
func (z *Zoning) CurveOf(at *Place) Curve {
	price := min(z.findZone(at.Lat, at.Lon).Price, event.MaxBidPrice)
	curve := Curve{Location: at.Location, Price: price, Ceiling: price}
	curve.protectTill(fixed.MulDiv(at.Till, z.Served, state.One), at.Coming, z.LostSale)
	return curve
}
