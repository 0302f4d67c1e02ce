package sample

import (
	"fmt"
	"time"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Boutique is the store in which everything is tagged and fixed readers see all of it. Nobody
// orders its sunglasses, so where each tag is follows from the time alone.
const Boutique = "boutique"

// The boutique lives the same round again and again. These are its seconds.
const (
	deliveryAt   = 6
	saleAt       = 16
	theftAt      = 24
	misplaceAt   = 32
	countAt      = 65
	tidyAt       = 130 // the misplaced pair is put back, and the stolen ones are written off
	roundSeconds = 180

	walkSeconds    = 3 // between a door and the wall
	ticksPerSecond = int64(time.Second / tick)
)

// The models of sunglasses, by their part in a round.
const (
	stolenModel = iota
	soldModel
	misplacedModel
	windowModel
	models
)

const (
	shelfPairs = 6   // of each model when a round begins
	movedPairs = 2   // are delivered and then sold, and as many delivered and stolen
	readRate   = 0.8 // on the shelves; doors miss nothing

	exitRSSI = -48 * state.One // so that a theft alert has a signal strength in its evidence
)

// The antennas of the boutique's reader.
const (
	nowhere = iota
	wall
	window
	frontDoor
	backDoor
)

const gateway = "gateway-" + Boutique

var antennas = [...]struct{ zone, role string }{
	wall:      {"wall", event.RoleShelf},
	window:    {"window", event.RoleShelf},
	frontDoor: {"front-door", event.RoleExit},
	backDoor:  {"back-door", event.RoleDock},
}

var sunglasses = makeSunglasses()

func makeSunglasses() (all [models]event.Product) {
	names := [models]string{"Pilot", "Mirrored", "Polarised", "Oversized"}
	for model := range all {
		all[model] = event.Product{SKU: fmt.Sprintf("sunglasses-%d", model), GTIN: makeGTIN(len(products) + model), Brand: "Sample",
			Name: names[model] + " sunglasses", Category: "sunglasses", Price: fromCents(129900), Currency: currency, ReturnDays: 30}
	}
	return all
}

// newStockPolicy shortens the minutes that a real shop should wait to seconds.
func newStockPolicy() *event.PolicyPublished {
	p := event.DefaultStockPolicy()
	p.Shelves.MissingAfter, p.Shelves.MisplacedAfter = 15*state.Second, 15*state.Second
	p.Shelves.CountGrace, p.Gates.DockQuiet = 5*state.Second, 5*state.Second
	p.Proposals.MinPause = 3 * state.Second
	return &event.PolicyPublished{Name: "stock", Author: "sample", Comment: "seconds instead of minutes, for the sample shop", Stock: p}
}

var boutiqueLocation = event.Location{Location: Boutique, Kind: "store", Format: "street", Channel: "own_store",
	Lat: fromDegrees(45.773), Lon: fromDegrees(126.619), Region: "HL", City: "Harbin"}

// boutiqueSetupEvents returns the boutique's reference data and opening counts.
func boutiqueSetupEvents() []plannedEvent {
	batch := []plannedEvent{describeFact("location", Boutique, &boutiqueLocation)}
	for i := int64(wall); i <= backDoor; i++ {
		batch = append(batch, describeFact("reader", fmt.Sprintf("%s/%d", gateway, i),
			&event.Reader{Reader: gateway, Antenna: i, Location: Boutique, Zone: antennas[i].zone, Role: antennas[i].role}))
	}
	for _, p := range sunglasses {
		batch = append(batch, describeFact("product", p.SKU, &p), newOpeningCount(p.SKU, Boutique, shelfPairs))
	}
	return batch
}

// moment is a second of one of the boutique's rounds.
type moment struct{ round, second int64 }

// boutiqueEventsAt returns what the boutique sends so many seconds after it has opened.
func boutiqueEventsAt(seconds int64, now state.Time) []plannedEvent {
	m := moment{seconds / roundSeconds, seconds % roundSeconds}
	r := newRand(readChance, seconds)
	reads := m.readTags(gateway, now, func(antenna int64) bool { return antennas[antenna].role != event.RoleShelf || r.Float64() < readRate })
	return append(m.planStaffEvents(now), m.newEvent("reads", "rfid", "tags.read", reads))
}

// planStaffEvents returns the documents and the handheld's reads.
func (m moment) planStaffEvents(now state.Time) (batch []plannedEvent) {
	number := func(kind string) string { return fmt.Sprintf("%s-%d", kind, m.round+1) }
	switch m.second {
	case deliveryAt + walkSeconds:
		for _, model := range []int{stolenModel, soldModel} {
			sku := sunglasses[model].SKU
			batch = append(batch, m.newEvent(sku, "stock", "stock.received",
				&event.StockReceived{SKU: sku, Location: Boutique, Quantity: movedPairs, Document: number("delivery")}))
		}
	case saleAt:
		p := &sunglasses[soldModel]
		batch = append(batch, m.newEvent("sale", "sales", "sale.completed", &event.SaleCompleted{Receipt: number("receipt"), Channel: "own_store",
			Location: Boutique, Currency: currency, Lines: []event.Line{{Line: 1, SKU: p.SKU, Quantity: movedPairs, UnitPrice: p.Price}},
			EPCs: event.LineEPCs{{m.nameTag(soldModel, 0), m.nameTag(soldModel, 1)}}}))
	case countAt:
		batch = append(batch, m.newEvent("count", "rfid", "count.started", &event.CountStarted{Session: number("count"), Location: Boutique}))
	case countAt + wall, countAt + window:
		shelf := m.second - countAt
		reads := m.readTags("handheld-"+Boutique, now, func(antenna int64) bool { return antenna == shelf })
		reads.Session, reads.Zone = number("count"), antennas[shelf].zone
		batch = append(batch, m.newEvent("count", "rfid", "tags.read", reads))
	case countAt + window + 1:
		batch = append(batch, m.newEvent("count", "rfid", "count.ended", &event.CountEnded{Session: number("count")}))
	case tidyAt:
		batch = append(batch, m.newEvent("loss", "stock", "stock.adjusted",
			&event.StockAdjusted{SKU: sunglasses[stolenModel].SKU, Location: Boutique, Quantity: -movedPairs, Document: number("loss")}))
	}
	return batch
}

func (m moment) newEvent(what, topic, typ string, payload state.Visitable) plannedEvent {
	return plannedEvent{topic: topic, key: Boutique, id: fmt.Sprintf("T-%d-%d-%s", m.round, m.second, what), typ: typ, payload: payload}
}

// readTags returns a batch of those tags that hears accepts, given the antenna that each is near.
func (m moment) readTags(reader string, now state.Time, hears func(antenna int64) bool) *event.TagsRead {
	batch := &event.TagsRead{Reader: reader, Sent: now}
	for model := range models {
		for pair := range int64(shelfPairs + movedPairs) {
			if antenna := m.locatePair(model, pair); antenna != nowhere && hears(antenna) {
				read := event.EpochRead{EPC: m.nameTag(model, pair), Antenna: antenna, Epoch: int64(now / event.Epoch), Count: 1}
				if antenna == frontDoor {
					read.RSSI = exitRSSI
				}
				batch.Reads = append(batch.Reads, read)
			}
		}
	}
	return batch
}

// leavesAt has the models that are delivered, and the second at which their oldest pairs leave the wall.
var leavesAt = map[int]int64{soldModel: saleAt, stolenModel: theftAt}

// locatePair returns the antenna near one of the round's pairs, which are numbered from the oldest.
func (m moment) locatePair(model int, pair int64) int64 {
	leaves, delivered := leavesAt[model]
	isNew, hasLeft := pair >= shelfPairs, delivered && pair < movedPairs && m.second >= leaves
	switch {
	case isNew && (!delivered || m.second < deliveryAt), hasLeft && m.second >= leaves+2*walkSeconds:
		return nowhere
	case isNew && m.second < deliveryAt+walkSeconds:
		return backDoor
	case hasLeft && m.second < leaves+walkSeconds:
		return nowhere
	case hasLeft:
		return frontDoor
	case model == windowModel, model == misplacedModel && pair == 0 && m.second >= misplaceAt && m.second < tidyAt:
		return window
	}
	return wall
}

func (m moment) nameTag(model int, pair int64) string {
	if _, delivered := leavesAt[model]; delivered {
		pair += m.round * movedPairs
	}
	return makeEPC(&sunglasses[model], pair+1)
}
