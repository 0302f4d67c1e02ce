package replay

import (
	"fmt"
	"strconv"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rfid/epc"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// streamLoads are the loads of [BenchmarkCore] that have a warm-up. Their shop has products,
// beacons and readers.
var streamLoads = []eventLoad{
	streamLoad("click", retail.TopicClicks, 25, visitors+60_000, newClicks),
	streamLoad("ping", retail.TopicBeacons, devicesInStores, pingWarmupSeconds*devicesInStores, newPings),
	streamLoad("count", retail.TopicStock, 1000, 2*shopSKUs*shopPlaces, newCounts),
	streamLoad("sale", retail.TopicSales, 20, 60_000, newSales),
	streamLoad("credited", retail.TopicSales, 20, 60_000, newSales).withCredit(),
	newShipmentLoad(),
	streamLoad("read", retail.TopicRFID, 200, 30_000, newReads),
	streamLoad("link", retail.TopicIdentities, 200, 10_000, newLinks).afterViews(visitors / 2),
	{name: "single", topic: retail.TopicSales, skus: shopSKUs, places: shopPlaces, perEntry: 1, interval: state.Millisecond, warmup: 50_000,
		prepare: (*machine).describeShop, newEvents: orderLoad{skus: shopSKUs, lines: 1, customers: 5000}.newOrders},
}

const (
	shopSKUs   = 2000
	shopPlaces = 8
	shopZones  = 4
	visitors   = 100_000
	beaconUUID = "f7826da6-4fa2-4e98-8024-bc5b71e0893e"
)

func streamLoad(name, topic string, perSecond, warmup int, newEvents func() eventMaker) eventLoad {
	return eventLoad{name: name, topic: topic, skus: shopSKUs, places: shopPlaces, perEntry: linesPerEntry, interval: state.Second / state.Time(perSecond),
		warmup: warmup, prepare: (*machine).describeShop, newEvents: newEvents}
}

// newShipmentLoad ships the orders that its warm-up has placed.
func newShipmentLoad() eventLoad {
	const orders = 20_000
	load := streamLoad("shipment", retail.TopicSales, 20, orders+orders/2, func() eventMaker {
		newOrder := orderLoad{skus: shopSKUs, lines: 1}.newOrders()
		return func(n int) (string, state.Visitable) {
			if n < orders {
				return newOrder(n)
			}
			return "order.shipped", &event.OrderShipped{Order: "o" + strconv.Itoa(1e8+n-orders), Document: "1"}
		}
	})
	load.maxEvents = orders / 2
	return load
}

// describeShop adds a product for each SKU, and at each place a beacon for each zone and a reader in the fitting room.
func (m *machine) describeShop() {
	var products, beacons, readers []state.Visitable
	for i := range shopSKUs {
		products = append(products, &event.Product{SKU: skuName(i), GTIN: epc.Identify(tagCode(i, 1)).GTIN,
			Brand: "brand-" + strconv.Itoa(i%20), Category: "category-" + strconv.Itoa(i%50), Price: 9_990_000, Currency: "EUR"})
	}
	for p := range shopPlaces {
		readers = append(readers, &event.Reader{Reader: placeName(p), Antenna: 1, Location: placeName(p), Zone: "fitting", Role: event.RoleFitting})
		for z := range shopZones {
			beacons = append(beacons, &event.Beacon{Beacon: fmt.Sprintf("%s/%d/%d", beaconUUID, p, z), Location: placeName(p), Zone: "zone-" + strconv.Itoa(z)})
		}
	}
	at := loadStart + 30*state.Second
	m.applyBytes(m.encodeEvents(retail.TopicReference, "product", at, products...))
	m.applyBytes(m.encodeEvents(retail.TopicReference, "beacon", at, beacons...))
	m.applyBytes(m.encodeEvents(retail.TopicReference, "reader", at, readers...))
}

func tagCode(sku, serial int) string {
	return "urn:epc:id:sgtin:0614141." + strconv.Itoa(800_000+sku) + "." + strconv.Itoa(serial)
}

// clickTypes has each type by its share.
var clickTypes = [...]string{"product.viewed", "product.viewed", "product.viewed", "product.viewed", "product.viewed",
	"product.clicked", "product.clicked", "product.listed", "product.favourited", "cart.added"}

// newClicks begins with one click of each visitor. Then they come back at random, 200 at a time,
// for sessions of 1 to 19 clicks. A tenth are logged in.
func newClicks() eventMaker {
	random := newRandom()
	var sessions [200]struct{ visitor, clicks int }
	return func(n int) (string, state.Visitable) {
		visitor := n
		if n >= visitors {
			s := &sessions[random.IntN(len(sessions))]
			if s.clicks == 0 {
				s.visitor, s.clicks = random.IntN(visitors), 1+random.IntN(19)
			}
			visitor, s.clicks = s.visitor, s.clicks-1
		}
		c := clickOf(visitor, random.IntN(shopSKUs))
		if visitor%10 == 0 {
			c.Customer = append(c.Customer, event.Identifier{Type: "loyalty", Value: pseudonymOf(visitor), Authenticated: true})
		}
		return clickTypes[random.IntN(len(clickTypes))], c
	}
}

func clickOf(visitor, sku int) *event.Click {
	return &event.Click{Customer: []event.Identifier{{Type: "cookie", Value: pseudonymOf(visitor)}}, Channel: "own_online", SKU: skuName(sku)}
}

const (
	devicesInStores = 500
	staySeconds     = 60
	// A visit ends almost five minutes after its last ping. Until then, the load would lack the work of ending visits.
	pingWarmupSeconds = staySeconds + 300
)

// newPings has each device ping once a second. It stays a minute and passes three zones; then another comes.
func newPings() eventMaker {
	random := newRandom()
	return func(n int) (string, state.Visitable) {
		slot := n % devicesInStores
		second := n/devicesInStores + slot
		device := (second/staySeconds*devicesInStores + slot) % visitors
		return "beacon.ping", &event.BeaconPing{Device: pseudonymOf(device), RSSI: state.Decimal(-55-random.IntN(10)) * state.One,
			Beacon: event.BeaconSignal{UUID: beaconUUID, Major: int64(device % shopPlaces), Minor: int64(device+second%staySeconds/20) % shopZones}}
	}
}

// newCounts counts shelves at random. Each count differs from the book.
func newCounts() eventMaker {
	random := newRandom()
	return func(n int) (string, state.Visitable) {
		return "stock.counted", &event.StockCounted{SKU: skuName(random.IntN(shopSKUs)), Location: placeName(random.IntN(shopPlaces)), Pool: "store",
			Quantity: int64(1000 + random.IntN(1000)), Document: "d" + strconv.Itoa(n)}
	}
}

// newSales sells one unit at a till. Two in three buyers show one of 5,000 cards.
func newSales() eventMaker {
	random := newRandom()
	return func(n int) (string, state.Visitable) {
		s := &event.SaleCompleted{Receipt: "r" + strconv.Itoa(1e8+n), Channel: "own_store", Location: placeName(random.IntN(shopPlaces)), Currency: "EUR",
			Lines: []event.Line{{Line: 1, SKU: skuName(random.IntN(shopSKUs)), Quantity: 1, UnitPrice: 9_990_000}}}
		if n%3 != 2 {
			s.Customer = []event.Identifier{{Type: "loyalty", Value: pseudonymOf(random.IntN(5000))}}
		}
		return "sale.completed", s
	}
}

// newReads reads each tag in a fitting room, in three seconds in a row.
func newReads() eventMaker {
	const perSecond, seconds = 200, 3
	return func(n int) (string, state.Visitable) {
		tag := n/(perSecond*seconds)*perSecond + n%perSecond
		return "tag.read", &event.TagRead{EPC: tagCode(tag*7919%shopSKUs, tag), Reader: placeName(tag % shopPlaces), Antenna: 1, RSSI: -60 * state.One}
	}
}

// newLinks logs one cookie after the other in. Every second one joins a card that has a cookie already.
func newLinks() eventMaker {
	return func(n int) (string, state.Visitable) {
		return "identity.linked", &event.IdentityLinked{Authenticated: true, Rule: "login",
			Identifiers: []event.Identifier{{Type: "cookie", Value: pseudonymOf(n)}, {Type: "loyalty", Value: pseudonymOf(n / 2)}}}
	}
}

// afterViews lets the first cookies view a product before the load begins.
func (l eventLoad) afterViews(cookies int) eventLoad {
	l.prepare = func(m *machine) {
		m.describeShop()
		m.openTopics(retail.TopicClicks)
		for from := 0; from < cookies; from += linesPerEntry {
			var views []state.Visitable
			for n := from; n < from+linesPerEntry; n++ {
				views = append(views, clickOf(n, n%shopSKUs))
			}
			m.applyBytes(m.encodeEvents(retail.TopicClicks, "product.viewed", loadStart+30*state.Second, views...))
		}
		m.markIdle(retail.TopicClicks)
	}
	return l
}

// withCredit switches credit on before the load.
func (l eventLoad) withCredit() eventLoad {
	l.prepare = func(m *machine) {
		m.describeShop()
		p := &event.PolicyPublished{Name: "credit", Credit: event.DefaultCreditPolicy()}
		p.Credit.Enabled = true
		e := operators.Event{Source: "bench", ID: "credit", Type: "policy.published", Time: loadStart, Payload: state.Nested{Value: p}}
		m.applyBytes(m.encodeEntry(loadStart+state.Minute, []core.Item{{Command: &core.Command{Event: e}}}))
	}
	return l
}
