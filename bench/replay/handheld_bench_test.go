package replay

import (
	"math/rand/v2"
	"slices"
	"strconv"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/shelf"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/stores"
)

const (
	handheldSKUs         = 400
	handheldTagsPerSKU   = 5 // on average
	handheldMissedTags   = handheldSKUs * handheldTagsPerSKU / 20
	handheldWarmupRounds = 5
	readsPerUpload       = 100

	// Entries without events follow a session, in which its grace period ends and its comparison runs.
	ticksAfterSession = 120
)

// handheldRounds counts a whole store once a day. A round includes the comparison with system inventory, which is
// accurate. Each count misses 5 % of the tags.
type handheldRounds struct {
	*machine
	random   *rand.Rand
	tags     []shelvedTag // by zone
	sessions int
}

type shelvedTag struct {
	code string
	zone int
}

func newHandheldRounds(m *machine) loadRounds {
	r := &handheldRounds{machine: m, random: newRandom()}
	m.describeTaggedProducts(handheldSKUs)
	var book []state.Visitable
	for sku := range handheldSKUs {
		units := handheldTagsPerSKU + sku%5 - 2
		for serial := range units {
			r.tags = append(r.tags, shelvedTag{tagCode(sku, 1+serial), sku * shopZones / handheldSKUs})
		}
		book = append(book,
			&event.StockCounted{SKU: skuName(sku), Location: placeName(0), Pool: "store", Quantity: int64(units)})
	}
	m.applyBytes(m.encodeEvents(retail.TopicStock, "stock.counted", loadStart+state.Minute, book...))
	m.markIdle(retail.TopicReference, retail.TopicStock)
	for range handheldWarmupRounds {
		entries, _ := r.encodeRound()
		m.prepareEntries(entries)()
	}
	return r
}

func sessionName(n int) string { return "count-" + strconv.Itoa(n) }

func (r *handheldRounds) encodeRound() (entries [][]byte, reads int) {
	r.sessions++
	session, at := sessionName(r.sessions), loadStart+state.Time(r.sessions)*state.Day+7*state.Hour
	addEvent := func(eventType string, payload state.Visitable) {
		entries = append(entries, r.encodeEvents(retail.TopicRFID, eventType, at, payload))
		at += 10 * state.Second
	}
	addEvent("count.started", &event.CountStarted{Session: session, Location: placeName(0)})
	for zone, codes := range r.drawReadTags() {
		for upload := range slices.Chunk(codes, readsPerUpload) {
			batch := &event.TagsRead{Reader: "handheld", Session: session, Zone: "zone-" + strconv.Itoa(zone), Sent: at}
			batch.Reads, batch.Folded = make([]event.EpochRead, len(upload)), int64(len(upload))
			for i, code := range upload {
				batch.Reads[i] = newEpochRead(code, at, -42-r.random.IntN(20), 2+r.random.IntN(10))
			}
			addEvent("tags.read", batch)
		}
		reads += len(codes)
	}
	addEvent("count.ended", &event.CountEnded{Session: session})
	for range ticksAfterSession {
		entries = append(entries, r.encodeEntry(at, nil))
		at += state.Second
	}
	return entries, reads
}

// drawReadTags returns the codes that one count reads in each zone. Every count has the same number of reads.
func (r *handheldRounds) drawReadTags() (codes [shopZones][]string) {
	toMiss := handheldMissedTags
	for i, tag := range r.tags {
		if r.random.IntN(len(r.tags)-i) < toMiss {
			toMiss--
			continue
		}
		codes[tag.zone] = append(codes[tag.zone], tag.code)
	}
	return codes
}

// checkResults fails if the last comparison has not finished, because the measurement would lack its cost.
func (r *handheldRounds) checkResults() {
	answer, err := r.core.Query(stores.StageCount, "count", sessionName(r.sessions), &shelf.Question{})
	if count, _ := answer.(*shelf.CountAnswer); err != nil || count == nil || count.Count.Status != shelf.StatusDone {
		r.t.Fatalf("the last count = %+v, %v; want it to be done", answer, err)
	}
}
