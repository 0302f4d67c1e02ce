package bench

import (
	"fmt"
	"math"
	"time"

	"github.com/cespare/xxhash/v2"

	"anabranch.dev/operators/rfid"
	"anabranch.dev/topology/retail"
)

// mixture makes the events of all streams, round by round: in each round the same
// things happen, to other persons and goods.
//
// With each round a visitor becomes known: he allows to be approached, looks at
// something on a screen, and proves whose device it is. Then his device is heard once a
// second, so that in one round the devices of as many visitors are heard as one has
// pings.
type mixture struct {
	shop
	schedule
	apart int // rounds between two pings of a device: a second or a little more
}

// happening is a place in the round.
type happening struct {
	stream string // input topic's alias
	make   func(m *mixture, n int) []byte
}

// A round has so many events. Every fifth is an order, so that orders are due evenly too.
const (
	perRound = 25
	perOrder = 5
)

// Places in the round of what alerts are given for.
const (
	putInCart = 6
	comesIn   = 12
)

// shares is the stated mix.
var shares = [perRound]happening{
	{retail.TopicSales, (*mixture).ordered},
	{retail.TopicIdentities, (*mixture).allowed},
	{retail.TopicBeacons, heard(1)},
	{retail.TopicClicks, (*mixture).lookedUp},
	{retail.TopicStock, (*mixture).received},
	{retail.TopicSales, (*mixture).ordered},
	putInCart: {retail.TopicClicks, clicked("cart.added")},
	{retail.TopicBeacons, heard(2)},
	{retail.TopicSales, (*mixture).sold},
	{retail.TopicRFID, (*mixture).tagged},
	{retail.TopicSales, (*mixture).ordered},
	{retail.TopicIdentities, (*mixture).linked},
	comesIn: {retail.TopicBeacons, heard(3)},
	{retail.TopicClicks, clicked("product.clicked")},
	{retail.TopicSales, (*mixture).sold},
	{retail.TopicSales, (*mixture).ordered},
	{retail.TopicClicks, clicked("product.viewed")},
	{retail.TopicBeacons, heard(4)},
	{retail.TopicClicks, clicked("product.viewed")},
	{retail.TopicStock, (*mixture).received},
	{retail.TopicSales, (*mixture).ordered},
	{retail.TopicSales, (*mixture).sold},
	{retail.TopicBeacons, heard(5)},
	{retail.TopicRFID, (*mixture).tagged},
	{retail.TopicClicks, clicked("product.favourited")},
}

func newMixture(w Workload, s schedule) *mixture {
	return &mixture{shop: shop{w: w, began: s.began}, schedule: s, apart: apart(s.rate)}
}

// apart is how many rounds take a second, or a little more.
func apart(rate float64) int { return int(math.Ceil(rate / float64(perRound))) }

// known is the first round in which somebody comes in of whom all is known that an
// alert needs.
func known(rate float64) int { return 3 * apart(rate) }

// event makes the n-th event as a record for an input topic.
func (m *mixture) event(n int) (stream string, value []byte) {
	h := &shares[n%perRound]
	return h.stream, h.make(m, n)
}

// begin begins an event's record.
func (m *mixture) begin(n int, kind string) []byte {
	b := append(make([]byte, 0, 512), `{"source":"bench","time":"`...)
	b = m.due(n).UTC().AppendFormat(b, time.RFC3339Nano)
	return fmt.Appendf(b, `","id":"m%d","type":"%s",`, n, kind)
}

func hash(n int) int { return int(xxhash.Sum64String(fmt.Sprint(n)) >> 1) }

// person is one of many who are known by their card.
func person(h int) string {
	return fmt.Sprintf(`"customer":[{"type":"loyalty","value":"%d"}],`, h%100_000)
}

// ordered makes an order; one in five names nobody.
func (m *mixture) ordered(n int) []byte {
	order, h, who := n/perOrder, hash(n), ""
	if order%5 != 4 {
		who = person(h)
	}
	return fmt.Appendf(m.begin(n, "order.placed"), `"order":"%s","channel":"own_online","location":"%s","currency":"EUR",%s`+
		`"destination":{"lat":50.%02d,"lon":0.%02d,"region":"EU"},"lines":[{"line":1,"sku":"%s","quantity":1,"unit_price":"9.99"}]}`,
		orderID(order), location(0), who, h%100, h>>8%100, sku(h>>16%m.w.SKUs))
}

// sold makes a sale at a till; one in three names nobody.
func (m *mixture) sold(n int) []byte {
	h, who := hash(n), ""
	if n/perRound%3 != 2 {
		who = person(h)
	}
	return fmt.Appendf(m.begin(n, "sale.completed"), `"receipt":"r%d","channel":"own_store","location":"%s","currency":"EUR",%s`+
		`"lines":[{"line":1,"sku":"%s","quantity":1,"unit_price":"9.99"}]}`, n, location(h%m.w.Locations), who, sku(h>>16%m.w.SKUs))
}

// received makes a delivery.
func (m *mixture) received(n int) []byte {
	h := hash(n)
	return fmt.Appendf(m.begin(n, "stock.received"), `"sku":"%s","location":"%s","pool":"store","quantity":1,"document":"d%d"}`,
		sku(h>>16%m.w.SKUs), location(h%m.w.Locations), n)
}

// clicked has somebody do something on a screen.
func clicked(kind string) func(m *mixture, n int) []byte {
	return func(m *mixture, n int) []byte {
		h := hash(n)
		return fmt.Appendf(m.begin(n, kind), `%s"channel":"own_online","location":"%s","sku":"%s","quantity":1}`,
			person(h), location(0), sku(h>>16%m.w.SKUs))
	}
}

// lookedUp has the round's visitor look at something before he comes.
func (m *mixture) lookedUp(n int) []byte {
	return fmt.Appendf(m.begin(n, "product.viewed"), `"customer":[{"type":"cookie","value":"c%d"}],"channel":"own_online","sku":"%s"}`,
		n/perRound, sku(hash(n)%m.w.SKUs))
}

// allowed has him allow to be approached.
func (m *mixture) allowed(n int) []byte {
	return fmt.Appendf(m.begin(n, "consent.changed"), `"identifiers":[{"type":"device","value":"d%d"}],"purpose":"marketing","granted":true}`, n/perRound)
}

// linked tells that the device and who looked are one.
func (m *mixture) linked(n int) []byte {
	return fmt.Appendf(m.begin(n, "identity.linked"), `"identifiers":[{"type":"cookie","value":"c%[1]d"},{"type":"device","value":"d%[1]d"}],`+
		`"authenticated":true,"rule":"login"}`, n/perRound)
}

// heard makes a device's ping, the first or a later one.
func heard(time int) func(m *mixture, n int) []byte {
	return func(m *mixture, n int) []byte {
		visitor, places := n/perRound-time*m.apart, m.w.Locations
		return fmt.Appendf(m.begin(n, "beacon.ping"), `"device":"d%d","beacon":{"uuid":"%s","major":1,"minor":%d},"rssi_dbm":-60}`,
			visitor, beacons, (visitor%places+places)%places)
	}
}

// tagged makes a tag's read in a fitting zone.
func (m *mixture) tagged(n int) []byte {
	h := hash(n)
	return fmt.Appendf(m.begin(n, "tag.read"), `"epc":"%s","reader":"%s","antenna":1,"rssi_dbm":-60}`, tag(h%m.w.SKUs, n), location(h>>16%m.w.Locations))
}

// beacons is the UUID of all of them; their minor number is that of the place.
const beacons = "f7826da6-4fa2-4e98-8024-bc5b71e0893e"

// tag is what a tag of an item says.
func tag(item, serial int) string {
	return fmt.Sprintf("urn:epc:id:sgtin:0614141.8%05d.%d", item, serial)
}

// surroundings describe the goods, and what stands and who works at the places.
func (m *mixture) surroundings() ([]input, error) {
	var all []input
	add := func(kind, name string, body map[string]any) {
		all = append(all, input{kind + "/" + name, m.marshal(body, kind, kind+"-"+name)})
	}
	for i := range m.w.SKUs {
		code, err := rfid.ParseEPC(tag(i, 1))
		if err != nil {
			return nil, err
		}
		add("product", sku(i), map[string]any{"sku": sku(i), "gtin": code.GTIN(), "brand": fmt.Sprintf("brand-%d", i%20),
			"category": fmt.Sprintf("category-%d", i%50), "price": "9.99", "currency": "EUR"})
	}
	for i := range m.w.Locations {
		at := location(i)
		name := fmt.Sprintf("%s/1/%d", beacons, i)
		add("beacon", name, map[string]any{"beacon": name, "location": at, "zone": "entrance"})
		add("reader", at+"/1", map[string]any{"reader": at, "antenna": 1, "location": at, "zone": "fitting", "role": "fitting"})
		add("staff", "guide-"+at, map[string]any{"staff": "guide-" + at, "role": "guide", "location": at})
	}
	return all, nil
}
