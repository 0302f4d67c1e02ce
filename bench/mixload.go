package bench

import (
	"fmt"
	"math"
	"time"

	"github.com/cespare/xxhash/v2"

	"anabranch.dev/operators"
	"anabranch.dev/operators/rfid/epc"
	"anabranch.dev/topology/retail"
)

// mixGenerator generates the events of [Mix] in rounds. Every round has the same event
// types, for different customers and SKUs.
//
// Each round introduces a visitor, who consents to marketing, views a product and logs
// in on a device. The device then pings once a second, so the pings of one round belong
// to different visitors.
type mixGenerator struct {
	shop
	schedule
	pingRounds int // rounds between two pings of a device: a second or a little more
}

// roundSlot is one position in a round.
type roundSlot struct {
	stream string // input topic's alias
	make   func(m *mixGenerator, n int) []byte
}

// Events per round and per order. Every fifth event is an order, so orders are evenly spaced too.
const (
	perRound = 25
	perOrder = 5
)

// Positions in the round of the events that trigger alerts.
const (
	cartSlot    = 6
	arrivalSlot = 12
)

// roundSlots defines the mix.
var roundSlots = [perRound]roundSlot{
	{retail.TopicSales, (*mixGenerator).orderEvent},
	{retail.TopicIdentities, (*mixGenerator).consentEvent},
	{retail.TopicBeacons, pingEvent(1)},
	{retail.TopicClicks, (*mixGenerator).viewEvent},
	{retail.TopicStock, (*mixGenerator).deliveryEvent},
	{retail.TopicSales, (*mixGenerator).orderEvent},
	cartSlot: {retail.TopicClicks, clickEvent("cart.added")},
	{retail.TopicBeacons, pingEvent(2)},
	{retail.TopicSales, (*mixGenerator).saleEvent},
	{retail.TopicRFID, (*mixGenerator).tagReadEvent},
	{retail.TopicSales, (*mixGenerator).orderEvent},
	{retail.TopicIdentities, (*mixGenerator).loginEvent},
	arrivalSlot: {retail.TopicBeacons, pingEvent(3)},
	{retail.TopicClicks, clickEvent("product.clicked")},
	{retail.TopicSales, (*mixGenerator).saleEvent},
	{retail.TopicSales, (*mixGenerator).orderEvent},
	{retail.TopicClicks, clickEvent("product.viewed")},
	{retail.TopicBeacons, pingEvent(4)},
	{retail.TopicClicks, clickEvent("product.viewed")},
	{retail.TopicStock, (*mixGenerator).deliveryEvent},
	{retail.TopicSales, (*mixGenerator).orderEvent},
	{retail.TopicSales, (*mixGenerator).saleEvent},
	{retail.TopicBeacons, pingEvent(5)},
	{retail.TopicRFID, (*mixGenerator).tagReadEvent},
	{retail.TopicClicks, clickEvent("product.favourited")},
}

func newMixGenerator(w Workload, s schedule) *mixGenerator {
	return &mixGenerator{shop: shop{w: w, began: s.began}, schedule: s, pingRounds: roundsPerSecond(s.rate)}
}

// roundsPerSecond rounds up.
func roundsPerSecond(rate float64) int { return int(math.Ceil(rate / float64(perRound))) }

// firstAlertRound is the first round whose arriving visitor is known well enough for an alert.
func firstAlertRound(rate float64) int { return 3 * roundsPerSecond(rate) }

// eventAt returns the topic alias and record value of the n-th event.
func (m *mixGenerator) eventAt(n int) (stream string, value []byte) {
	h := &roundSlots[n%perRound]
	return h.stream, h.make(m, n)
}

func (m *mixGenerator) beginEvent(n int, kind string) []byte {
	b := append(make([]byte, 0, 512), `{"source":"bench","time":"`...)
	b = m.dueAt(n).UTC().AppendFormat(b, time.RFC3339Nano)
	return fmt.Appendf(b, `","id":"m%d","type":"%s",`, n, kind)
}

func hashInt(n int) int { return int(xxhash.Sum64String(fmt.Sprint(n)) >> 1) }

// customerField names one of 100,000 loyalty cards.
func customerField(h int) string {
	return fmt.Sprintf(`"customer":[{"type":"loyalty","value":"%d"}],`, h%100_000)
}

// orderEvent is an order; one in five is anonymous.
func (m *mixGenerator) orderEvent(n int) []byte {
	order, h, who := n/perOrder, hashInt(n), ""
	if order%5 != 4 {
		who = customerField(h)
	}
	return fmt.Appendf(m.beginEvent(n, "order.placed"), `"order":"%s","channel":"own_online","location":"%s","currency":"EUR",%s`+
		`"destination":{"lat":50.%02d,"lon":0.%02d,"region":"EU"},"lines":[{"line":1,"sku":"%s","quantity":1,"unit_price":"9.99"}]}`,
		orderID(order), locationName(0), who, h%100, h>>8%100, skuName(h>>16%m.w.SKUs))
}

// saleEvent is a sale at a till; one in three is anonymous.
func (m *mixGenerator) saleEvent(n int) []byte {
	h, who := hashInt(n), ""
	if n/perRound%3 != 2 {
		who = customerField(h)
	}
	return fmt.Appendf(m.beginEvent(n, "sale.completed"), `"receipt":"r%d","channel":"own_store","location":"%s","currency":"EUR",%s`+
		`"lines":[{"line":1,"sku":"%s","quantity":1,"unit_price":"9.99"}]}`, n, locationName(h%m.w.Locations), who, skuName(h>>16%m.w.SKUs))
}

func (m *mixGenerator) deliveryEvent(n int) []byte {
	h := hashInt(n)
	return fmt.Appendf(m.beginEvent(n, "stock.received"), `"sku":"%s","location":"%s","pool":"store","quantity":1,"document":"d%d"}`,
		skuName(h>>16%m.w.SKUs), locationName(h%m.w.Locations), n)
}

func clickEvent(kind string) func(m *mixGenerator, n int) []byte {
	return func(m *mixGenerator, n int) []byte {
		h := hashInt(n)
		return fmt.Appendf(m.beginEvent(n, kind), `%s"channel":"own_online","location":"%s","sku":"%s","quantity":1}`,
			customerField(h), locationName(0), skuName(h>>16%m.w.SKUs))
	}
}

// viewEvent is a product view by the round's visitor, before they arrive.
func (m *mixGenerator) viewEvent(n int) []byte {
	return fmt.Appendf(m.beginEvent(n, "product.viewed"), `"customer":[{"type":"cookie","value":"c%d"}],"channel":"own_online","sku":"%s"}`,
		n/perRound, skuName(hashInt(n)%m.w.SKUs))
}

// consentEvent is the visitor's consent to marketing.
func (m *mixGenerator) consentEvent(n int) []byte {
	return fmt.Appendf(m.beginEvent(n, "consent.changed"), `"identifiers":[{"type":"device","value":"d%d"}],"purpose":"marketing","granted":true}`, n/perRound)
}

// loginEvent links the visitor's cookie and device.
func (m *mixGenerator) loginEvent(n int) []byte {
	return fmt.Appendf(m.beginEvent(n, "identity.linked"), `"identifiers":[{"type":"cookie","value":"c%[1]d"},{"type":"device","value":"d%[1]d"}],`+
		`"authenticated":true,"rule":"login"}`, n/perRound)
}

// pingEvent returns the generator of a device's first, second, … ping.
func pingEvent(time int) func(m *mixGenerator, n int) []byte {
	return func(m *mixGenerator, n int) []byte {
		visitor, places := n/perRound-time*m.pingRounds, m.w.Locations
		return fmt.Appendf(m.beginEvent(n, "beacon.ping"), `"device":"d%d","beacon":{"uuid":"%s","major":1,"minor":%d},"rssi_dbm":-60}`,
			visitor, beaconUUID, (visitor%places+places)%places)
	}
}

// tagReadEvent is a tag read in a fitting room.
func (m *mixGenerator) tagReadEvent(n int) []byte {
	h := hashInt(n)
	return fmt.Appendf(m.beginEvent(n, "tag.read"), `"epc":"%s","reader":"%s","antenna":1,"rssi_dbm":-60}`, tagEPC(h%m.w.SKUs, n), locationName(h>>16%m.w.Locations))
}

// beaconUUID is shared by all beacons; the minor number is the location's.
const beaconUUID = "f7826da6-4fa2-4e98-8024-bc5b71e0893e"

func tagEPC(item, serial int) string {
	return fmt.Sprintf("urn:epc:id:sgtin:0614141.8%05d.%d", item, serial)
}

// fixtureRecords returns the reference data for products, beacons, readers and staff.
func (m *mixGenerator) fixtureRecords() ([]input, error) {
	var all []input
	add := func(kind, name string, body map[string]any) {
		all = append(all, input{kind + "/" + name, m.marshalEvent(body, kind, kind+"-"+name)})
	}
	for i := range m.w.SKUs {
		code, err := epc.Parse(tagEPC(i, 1))
		if err != nil {
			return nil, err
		}
		add("product", skuName(i), map[string]any{"sku": skuName(i), "gtin": code.GTIN(), "brand": fmt.Sprintf("brand-%d", i%20),
			"category": fmt.Sprintf("category-%d", i%50), "price": "9.99", "currency": "EUR"})
	}
	for i := range m.w.Locations {
		at := locationName(i)
		name := fmt.Sprintf("%s/1/%d", beaconUUID, i)
		add("beacon", name, map[string]any{"beacon": name, "location": at, "zone": "entrance"})
		add("reader", at+"/1", map[string]any{"reader": at, "antenna": 1, "location": at, "zone": "fitting", "role": "fitting"})
		add("staff", "guide-"+at, map[string]any{"staff": "guide-" + at, "role": "guide", "location": at})
	}
	return all, nil
}

// MixLoad is the load of [Mix] without a cluster, for the core's benchmark in bench/replay.
type MixLoad struct {
	Before []Record        // reference data and stock, in order
	Rules  operators.Event // the policy to publish after them
	load   *mixGenerator
}

// Record is the value of a record for an input topic.
type Record struct {
	Stream string // the topic's alias
	Value  []byte
}

// NewMixLoad schedules the mix from began on, at rate events a second.
func NewMixLoad(w Workload, began time.Time, rate float64) (*MixLoad, error) {
	s := &MixLoad{Rules: policyEvent(newActionPolicy(), began), load: newMixGenerator(w, schedule{began: began, rate: rate})}
	around, err := s.load.fixtureRecords()
	if err != nil {
		return nil, err
	}
	for _, e := range append(s.load.locationRecords(), around...) {
		s.Before = append(s.Before, Record{retail.TopicReference, e.value})
	}
	for _, e := range s.load.stockRecords() {
		s.Before = append(s.Before, Record{retail.TopicStock, e.value})
	}
	return s, nil
}

// EventAt returns the n-th event and when it is due.
func (s *MixLoad) EventAt(n int) (Record, time.Time) {
	stream, value := s.load.eventAt(n)
	return Record{stream, value}, s.load.dueAt(n)
}
