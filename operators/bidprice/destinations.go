package bidprice

import (
	"math"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/fixed"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Destinations clusters a sample of all orders into areas, by sequential k-means. Its only key is
// [event.DestinationsKey].
type Destinations struct {
	Sampled   operators.In[event.OrderSampled] `name:"order.sampled" call:"addOrder" since:"feature.BidPrices"`
	Published operators.Publication[DemandMap] `name:"demand_map" since:"feature.BidPrices"`

	current operators.Table[DemandMap] `name:"current" opts:"main"`
}

// DemandMap says where orders go. Its counts are of the sample, and halve every [halfLife].
type DemandMap struct {
	Areas     []Area        `v:"areas"`
	Orders    state.Decimal `v:"orders"`
	SKUs      state.Decimal `v:"skus"` // summed over the orders
	Published state.Time    `v:"published"`
}

// Area is the centre of some destinations.
type Area struct {
	Lat    state.Decimal `v:"lat"`
	Lon    state.Decimal `v:"lon"`
	Orders state.Decimal `v:"orders"`
}

const (
	pole = 90 * state.One
	// No limit: it is the resolution of the map, and every order counts in the nearest area.
	maxAreas = 32
	halfLife = 28 * state.Day
	// minOrders is the smallest sample that the solver trusts.
	minOrders = 16 * state.One
	// Once the sample has enoughOrders, only one order in sampleEvery joins it.
	enoughOrders = 512 * state.One
	sampleEvery  = 32
)

// IsSampled picks a fixed share of all orders, by the hashes of their numbers.
func IsSampled(order string) bool { return state.ShardOf(order, sampleEvery) == 0 }

// Wants reports whether an order belongs into the sample. The map may be nil.
func (m *DemandMap) Wants(order string) bool {
	return m == nil || m.Orders < enoughOrders || IsSampled(order)
}

// addOrder publishes the map every hour, and whenever the sample has doubled.
func (o *Destinations) addOrder(c operators.Context, e *event.OrderSampled) error {
	m, _ := o.current.Get(c, "")
	m.Areas = slices.Clone(m.Areas)
	age := c.LogTime() - m.Published
	isDue := age < 0 || age >= state.Hour
	if isDue {
		m.decayCounts(max(0, age))
		m.freeArea()
		m.Published = c.LogTime()
	}
	m.addDestination(Area{Lat: min(max(e.Lat, -pole), pole), Lon: wrapLongitude(e.Lon), Orders: state.One})
	m.Orders, m.SKUs = m.Orders+state.One, m.SKUs+state.Decimal(e.SKUs)*state.One
	o.current.Set(c, "", m)
	if last := o.Published.Get(c, c.Key()); isDue || last == nil || m.Orders >= 2*last.Orders {
		o.Published.Publish(c, c.Key(), m)
	}
	return nil
}

func (m *DemandMap) decayCounts(age state.Time) {
	m.Orders, m.SKUs = 0, fixed.Halve(m.SKUs, age, halfLife)
	for i := range m.Areas {
		m.Areas[i].Orders = fixed.Halve(m.Areas[i].Orders, age, halfLife)
		m.Orders += m.Areas[i].Orders
	}
	m.Areas = slices.DeleteFunc(m.Areas, func(a Area) bool { return a.Orders == 0 })
}

// addDestination begins a new area if there is room, and otherwise moves the nearest.
func (m *DemandMap) addDestination(to Area) {
	from, nearest, least := reference.NewPoint(to.Lat, to.Lon), 0, int64(math.MaxInt64)
	for i, a := range m.Areas {
		if far := from.Rank(a.Lat, a.Lon); far < least {
			nearest, least = i, far
		}
	}
	if least > 0 && len(m.Areas) < maxAreas {
		m.Areas = append(m.Areas, to)
		return
	}
	m.Areas[nearest].absorb(to)
}

// freeArea lets areas follow demand into new markets. If all are in use, it merges the two whose
// union blurs the map least, by Ward's criterion.
func (m *DemandMap) freeArea() {
	if len(m.Areas) < maxAreas {
		return
	}
	first, second, least := 0, 1, int64(math.MaxInt64)
	for i, a := range m.Areas {
		from := reference.NewPoint(a.Lat, a.Lon)
		for j, b := range m.Areas[:i] {
			if blur := fixed.MulDiv(from.Rank(b.Lat, b.Lon), fixed.MulDiv(a.Orders, b.Orders, a.Orders+b.Orders), m.Orders); blur < least {
				first, second, least = j, i, blur
			}
		}
	}
	m.Areas[first].absorb(m.Areas[second])
	m.Areas = slices.Delete(m.Areas, second, second+1)
}

// absorb moves an area to the centre of gravity of both, across the date line too.
func (a *Area) absorb(b Area) {
	a.Orders += b.Orders
	share := fixed.MulDiv(state.One, b.Orders, a.Orders)
	a.Lat += (b.Lat - a.Lat) * share / state.One
	a.Lon = wrapLongitude(a.Lon + wrapLongitude(b.Lon-a.Lon)*share/state.One)
}

func wrapLongitude(lon state.Decimal) state.Decimal {
	const turn = 360 * state.One
	return (lon%turn+turn+turn/2)%turn - turn/2
}
