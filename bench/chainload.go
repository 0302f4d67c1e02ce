package bench

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sort"
	"strings"
	"time"

	"anabranch.dev/internal/lib/towns"
	"anabranch.dev/topology/retail"
)

// basketLines are 50 evenly spaced quantiles of the lines of an invoice in the data set Online Retail (Chen, UCI Machine Learning
// Repository, CC BY 4.0), from December 2010 to October 2011.
var basketLines = [...]int{1, 1, 1, 1, 2, 2, 3, 3, 4, 4, 5, 6, 6, 7, 8, 8, 9, 10, 10, 11, 12, 13, 13, 14, 15,
	16, 16, 17, 18, 19, 20, 21, 22, 23, 24, 26, 27, 29, 31, 33, 35, 38, 42, 45, 50, 56, 64, 76, 109, 212}

// chainGenerator generates the records and requests of [Chain].
//
// The n-th SKU sells an n-th of what the first does. The first tenth of the SKUs is in every store, and the others in ever
// fewer, down to a tenth of the stores. Every store has a shelf for every SKU, as a nightly feed would give it.
type chainGenerator struct {
	stores, skus int
	orders       int // of the whole run
	maxLines     int
	meanLines    float64

	random   *rand.Rand
	upTo     []float64 // by SKU: the demand for it and all before it, where the first has 1
	carriers [][]int32 // by SKU: the stores that have it
}

func newChainGenerator(stores, skus, orders, maxLines int) *chainGenerator {
	g := &chainGenerator{stores: stores, skus: skus, orders: orders, maxLines: min(maxLines, skus), random: rand.New(rand.NewPCG(1, 2))}
	for _, lines := range basketLines {
		g.meanLines += float64(min(lines, g.maxLines)) / float64(len(basketLines))
	}
	demand := 0.0
	for sku := range skus {
		demand += 1 / float64(sku+1)
		carriers := []int32{int32(sku % stores)} // so that each SKU is somewhere
		for store := range stores {
			if store != sku%stores && g.random.Float64() < float64(skus)/10/float64(sku+1) {
				carriers = append(carriers, int32(store))
			}
		}
		slices.Sort(carriers)
		g.upTo, g.carriers = append(g.upTo, demand), append(g.carriers, carriers)
	}
	return g
}

func (g *chainGenerator) drawSKU() int {
	at := g.random.Float64() * g.upTo[g.skus-1]
	return sort.SearchFloat64s(g.upTo, at)
}

// drawSKUs returns different SKUs.
func (g *chainGenerator) drawSKUs(n int) (skus []int) {
	for len(skus) < min(n, g.skus) {
		if sku := g.drawSKU(); !slices.Contains(skus, sku) {
			skus = append(skus, sku)
		}
	}
	return skus
}

func (g *chainGenerator) drawCarrier(sku int) string {
	return locationName(int(g.carriers[sku][g.random.IntN(len(g.carriers[sku]))]))
}

// unitsOf returns the opening stock of a store that has an SKU. All of them together have about four times what the run sells,
// so single stores sell out and the chain does not.
func (g *chainGenerator) unitsOf(sku int) int64 {
	const tillUnitsPerOrder = 2
	perOrder := min(1, g.meanLines/float64(sku+1)/g.upTo[g.skus-1]) + tillUnitsPerOrder/float64(sku+1)/g.upTo[g.skus-1]
	return max(6, int64(math.Ceil(4*perOrder*float64(g.orders)/float64(len(g.carriers[sku])))))
}

func beginChainEvent(id, kind string, at time.Time) []byte {
	return fmt.Appendf(make([]byte, 0, 256), `{"source":"bench","id":"%s","type":"%s","time":"%s",`, id, kind, at.UTC().Format(time.RFC3339Nano))
}

// describeStore gives a store about five times the capacity that the run's orders need.
func (g *chainGenerator) describeStore(store int, at time.Time) []byte {
	const parcelsPerOrder = 2
	lat, lon := towns.DrawPoint(g.random)
	return fmt.Appendf(beginChainEvent(locationName(store), "location", at), `"location":"%s","kind":"store","channel":"own_store","lat":%s,"lon":%s,`+
		`"timezone":"UTC","daily_capacity":%d,"groups":["%s"]}`, locationName(store), lat, lon, 10+5*parcelsPerOrder*g.orders/g.stores, towns.NameRegion(lat))
}

func (g *chainGenerator) openingUnits(sku, store int) int64 {
	if _, isCarried := slices.BinarySearch(g.carriers[sku], int32(store)); isCarried {
		return g.unitsOf(sku)
	}
	return 0
}

// countShelves returns the opening counts of an SKU in all stores.
func (g *chainGenerator) countShelves(sku int, at time.Time) (records [][]byte) {
	for store := range g.stores {
		records = append(records, formatCount(fmt.Sprint("opening-", sku, "-", store), at, sku, locationName(store), g.openingUnits(sku, store)))
	}
	return records
}

// isSoldOnlyOnline holds for every third SKU. No till sells it and nobody counts it again, so the decisions alone tell whether it is oversold.
func isSoldOnlyOnline(sku int) bool { return sku%3 == 2 }

// pickTillSKU returns an SKU that tills sell: this one or the one before.
func pickTillSKU(sku int) int {
	if isSoldOnlyOnline(sku) {
		return sku - 1
	}
	return sku
}

func formatCount(id string, at time.Time, sku int, location string, units int64) []byte {
	return fmt.Appendf(beginChainEvent(id, "stock.counted", at), `"sku":"%s","location":"%s","pool":"store","quantity":%d}`, skuName(sku), location, units)
}

func formatLines(skus []int) string {
	lines := make([]string, len(skus))
	for i, sku := range skus {
		lines[i] = fmt.Sprintf(`{"line":%d,"sku":"%s","quantity":1,"unit_price":"9.99"}`, i+1, skuName(sku))
	}
	return `"lines":[` + strings.Join(lines, ",") + `]`
}

// drawOrderFields returns what an order and a quote have in common.
func (g *chainGenerator) drawOrderFields(lines int) string {
	lat, lon := towns.DrawPoint(g.random)
	return fmt.Sprintf(`"channel":"own_online","location":"web","currency":"EUR","destination":{"lat":%s,"lon":%s},%s`, lat, lon, formatLines(g.drawSKUs(lines)))
}

// drawEvent returns the n-th event and the alias of its topic. Every other one is an order. Of the rest, four in five are sales
// of one to three units at a till, and one is a count.
func (g *chainGenerator) drawEvent(n int, at time.Time) (topic string, value []byte) {
	if n%2 == 0 {
		id, lines := orderID(n/2), min(basketLines[g.random.IntN(len(basketLines))], g.maxLines)
		return retail.TopicSales, fmt.Appendf(beginChainEvent(id, "order.placed", at), `"order":"%s",%s}`, id, g.drawOrderFields(lines))
	}
	id, sku := fmt.Sprint("e", n), pickTillSKU(g.drawSKU())
	if n%10 == 9 {
		return retail.TopicStock, formatCount(id, at, sku, g.drawCarrier(sku), g.unitsOf(sku))
	}
	skus := []int{sku}
	for range g.random.IntN(3) {
		skus = append(skus, pickTillSKU(g.random.IntN(max(1, g.skus/10)))) // which every store has
	}
	return retail.TopicSales, fmt.Appendf(beginChainEvent(id, "sale.completed", at), `"receipt":"%s","channel":"own_store","location":"%s","currency":"EUR",%s}`,
		id, g.drawCarrier(sku), formatLines(skus))
}

// lookup is a request of a storefront. One with a body is a POST.
type lookup struct{ path, body string }

// drawLookup returns the n-th lookup. Of twenty, nine ask for the nearest 20 stores with an SKU, four for 24 SKUs in a
// location group, four for an SKU at 20 stores, two for a quote, and one for an SKU's stock in all stores.
func (g *chainGenerator) drawLookup(n int) lookup {
	sku := skuName(g.drawSKU())
	switch slot := n % 20; {
	case slot == 10:
		return lookup{path: "/v1/stock/" + sku}
	case slot%10 == 3:
		return lookup{path: "/v1/quotes", body: "{" + g.drawOrderFields(3) + "}"}
	case slot%5 == 1:
		path := "/v1/availability?location_group=south"
		for _, other := range g.drawSKUs(24) {
			path += "&sku=" + skuName(other)
		}
		return lookup{path: path}
	case slot%5 == 4:
		path := "/v1/availability?sku=" + sku
		for range 20 {
			path += "&location=" + locationName(g.random.IntN(g.stores))
		}
		return lookup{path: path}
	}
	lat, lon := towns.DrawPoint(g.random)
	return lookup{path: fmt.Sprintf("/v1/stock/%s?near=%s,%s&limit=20", sku, lat, lon)}
}
