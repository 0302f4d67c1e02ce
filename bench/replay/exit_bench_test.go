package replay

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rfid/epc"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// tagLoads are the loads of [BenchmarkCore] whose figures are per tag read.
var tagLoads = []eventLoad{
	{name: "exit", topic: retail.TopicRFID, skus: exitSKUs, places: exitStores, newRounds: newExitRounds,
		maxEvents: exitStores * exitReadsPerStore},
	{name: "handheld", topic: retail.TopicRFID, places: 1, newRounds: newHandheldRounds},
}

const (
	exitStores        = 50
	exitSKUs          = 200
	exitReadsPerStore = 60 // in one round
	exitRoundLength   = 5 * state.Minute
	exitWarmupRounds  = 7 // more than the half hour for which a sale waits for its tag
	exitReadsPerEntry = 10

	theftPercent = 3  // of departures
	strayPercent = 10 // of the tags that pass a door or hang near it
	displayTags  = 5  // per store
)

// exitRounds has customers pay by barcode at the start of a round, and leave during the round. Only the reads of one
// round are measured, so that the cost of the sales does not hide a change in the cost of a read.
type exitRounds struct {
	*machine
	random *rand.Rand
	start  state.Time // of the round
	serial int
	reads  []*event.TagsRead // of the round, in order

	unpaid, alerted int // tags
}

func newExitRounds(m *machine) loadRounds {
	r := &exitRounds{machine: m, random: newRandom(), start: loadStart + 10*state.Hour, serial: displayTags}
	m.describeTaggedProducts(exitSKUs)
	var doors []state.Visitable
	for p := range exitStores {
		doors = append(doors, &event.Reader{
			Reader: placeName(p), Antenna: 1, Location: placeName(p), Zone: "door", Role: event.RoleExit,
		})
	}
	m.applyBytes(m.encodeEvents(retail.TopicReference, "reader", loadStart+state.Minute, doors...))
	m.markIdle(retail.TopicReference)
	m.openTopics(retail.TopicSales)
	m.observe = r.countAlertedTags
	for range exitWarmupRounds {
		r.beginRound()
		entries, _ := r.encodeRound()
		m.prepareEntries(entries)()
	}
	r.unpaid, r.alerted = 0, 0
	r.beginRound()
	return r
}

func (m *machine) describeTaggedProducts(skus int) {
	var products []state.Visitable
	for i := range skus {
		products = append(products, &event.Product{SKU: skuName(i), GTIN: epc.Identify(tagCode(i, 1)).GTIN,
			Category: "category-" + strconv.Itoa(i%50), Price: 9_990_000, Currency: "EUR"})
	}
	m.applyBytes(m.encodeEvents(retail.TopicReference, "product", loadStart+state.Minute, products...))
}

// beginRound applies the round's sales, and draws its reads.
func (r *exitRounds) beginRound() {
	r.start += exitRoundLength
	r.reads = nil
	for p := range exitStores {
		r.applyBytes(r.encodeEvents(retail.TopicSales, "sale.completed", r.start, r.drawCustomers(p)...))
	}
	r.markIdle(retail.TopicSales)
	slices.SortStableFunc(r.reads, func(a, b *event.TagsRead) int { return cmp.Compare(a.Sent, b.Sent) })
}

// drawCustomers adds one store's reads, and returns its sales.
func (r *exitRounds) drawCustomers(place int) (sales []state.Visitable) {
	for end := len(r.reads) + exitReadsPerStore; len(r.reads) < end; {
		at := r.start + state.Time(10+r.random.IntN(int(exitRoundLength/state.Second)-15))*state.Second
		if r.random.IntN(100) < strayPercent {
			shown := r.random.IntN(displayTags)
			r.addRead(place, at, tagCode((place+shown*31)%exitSKUs, 1e8+place), -70-r.random.IntN(9), 1)
			continue
		}
		r.serial++
		sku := r.random.IntN(exitSKUs)
		for second := range min(1+r.random.IntN(2), end-len(r.reads)) {
			rssi, count := -45-r.random.IntN(14), 3+r.random.IntN(7)
			r.addRead(place, at+state.Time(second)*state.Second, tagCode(sku, r.serial), rssi, count)
		}
		if r.random.IntN(100) < theftPercent {
			r.unpaid++
			continue
		}
		sales = append(sales, &event.SaleCompleted{
			Receipt: "r" + strconv.Itoa(1e8+r.serial), Channel: "own_store", Location: placeName(place),
			Currency: "EUR", Lines: []event.Line{{Line: 1, SKU: skuName(sku), Quantity: 1, UnitPrice: 9_990_000}},
		})
	}
	return sales
}

func (r *exitRounds) addRead(place int, at state.Time, code string, rssi, count int) {
	read := newEpochRead(code, at, rssi, count)
	r.reads = append(r.reads, &event.TagsRead{Reader: placeName(place), Sent: at, Reads: []event.EpochRead{read}})
}

func newEpochRead(code string, at state.Time, rssi, count int) event.EpochRead {
	return event.EpochRead{
		EPC: code, Antenna: 1, Epoch: int64(at / event.Epoch), Count: int64(count),
		RSSI: state.Decimal(rssi) * state.One,
	}
}

func (r *exitRounds) encodeRound() (entries [][]byte, reads int) {
	if r.reads == nil {
		r.t.Fatal("the load has only one round")
	}
	for batch := range slices.Chunk(r.reads, exitReadsPerEntry) {
		payloads := make([]state.Visitable, len(batch))
		for i, read := range batch {
			payloads[i] = read
		}
		entries = append(entries, r.encodeEvents(retail.TopicRFID, "tags.read", batch[len(batch)-1].Sent, payloads...))
	}
	reads, r.reads = len(r.reads), nil
	return entries, reads
}

func (r *exitRounds) countAlertedTags(record *operators.Record) {
	switch e := record.Payload.Value.(type) {
	case *event.StockAlert:
		if e.Kind == event.AlertUnsoldExit {
			r.alerted += len(e.Gate.Tags)
		}
	case *event.AlertRevised:
		if record.Type == "alert.extended" {
			r.alerted += len(e.Tags)
		}
	}
}

// checkResults has wide bounds: a theft can use another customer's sale, and a stray read can raise an alert.
func (r *exitRounds) checkResults() {
	if r.alerted < r.unpaid/4 || r.alerted > 4*r.unpaid {
		r.t.Fatalf("%d tags were alerted; want about the %d that left unpaid", r.alerted, r.unpaid)
	}
}
