package rfidsim

import (
	"math/rand/v2"
	"strconv"
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/rfid/epc"
	"anabranch.dev/operators/shelf"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/stores"
)

const (
	location   = "S1"
	firstEpoch = 1_800_000_000
)

// planRun feeds a shop's reads to the retail plan on the real core. SKUs, zones and readers are
// named by their numbers.
type planRun struct {
	t     *testing.T
	rig   *operatortest.Rig
	gtins [SKUs]string
	codes map[int]string // by serial number
}

// addPlanRun scores the answers of the shelf query. An epoch's batches arrive in random order, and
// the query comes at a random time before the next ones, so the wait for a sweep counts as error.
func addPlanRun(t *testing.T, score *Score, config Config) {
	p, shop, random := startPlan(t), NewShop(config), rand.New(rand.NewPCG(config.Seed, 1))
	for range WarmUpEpochs + ScoredEpochs {
		shop.RunEpoch()
		for _, zone := range random.Perm(Zones) {
			p.sendBatch(zone, shop.Batches[zone])
		}
		wait := state.Time(random.Int64N(int64(event.Epoch)))
		p.stepClock(wait)
		score.AddEpoch(shop, p.queryCounts())
		p.stepClock(event.Epoch - wait)
	}
}

func startPlan(t *testing.T) *planRun {
	p := &planRun{t: t, codes: map[int]string{}}
	rig, err := operatortest.NewRig(storytest.BuildPlan(t, &stores.Feature{}), (firstEpoch+1)*event.Epoch)
	p.checkError(err)
	p.rig = rig
	p.rig.Emitted = func(r *operators.Record) {
		if letter := operatortest.DeadLetterOf(r); letter != nil {
			t.Fatalf("dead letter: %+v", letter)
		}
	}
	p.sendEvent("location", &event.Location{Location: location, Kind: "store", Channel: "own_store"})
	for sku := range SKUs {
		p.gtins[sku] = epc.Identify("urn:epc:id:sgtin:0614141." + strconv.Itoa(800000+sku) + ".1").GTIN
		p.sendEvent("product", &event.Product{SKU: strconv.Itoa(sku), GTIN: p.gtins[sku]})
	}
	for zone := range Zones {
		name := strconv.Itoa(zone)
		p.sendEvent("reader", &event.Reader{Reader: name, Antenna: 1, Location: location, Zone: name, Role: event.RoleShelf})
	}
	return p
}

func (p *planRun) sendBatch(zone int, batch Batch) {
	e := &event.TagsRead{Reader: strconv.Itoa(zone), Sent: p.rig.Now()}
	for _, r := range batch.Reads {
		if p.codes[r.Tag] == "" {
			code, err := epc.EncodeSGTIN96(p.gtins[r.SKU], uint64(r.Tag))
			p.checkError(err)
			p.codes[r.Tag] = code
		}
		e.Reads = append(e.Reads, event.EpochRead{EPC: p.codes[r.Tag], Antenna: 1, Epoch: firstEpoch + int64(batch.Epoch),
			Count: 1, RSSI: state.Decimal(r.RSSI) * state.One})
	}
	if len(e.Reads) > 0 {
		p.sendEvent("tags.read", e)
	}
}

func (p *planRun) queryCounts() *Counts {
	answer, err := p.rig.Query(stores.StageShelf, "shelf", location, &shelf.Question{})
	p.checkError(err)
	var counts Counts
	for _, item := range answer.(*shelf.ShelfAnswer).Page.Items {
		for _, z := range item.Zones {
			counts[p.parseNumber(item.SKU)][p.parseNumber(z.Zone)] += int(z.Tags)
		}
	}
	return &counts
}

func (p *planRun) sendEvent(eventType string, e state.Visitable) {
	_, err := p.rig.Tell(eventType, e, operatortest.Envelope{})
	p.checkError(err)
}

func (p *planRun) stepClock(d state.Time) {
	_, err := p.rig.Step(d)
	p.checkError(err)
}

func (p *planRun) parseNumber(name string) int {
	n, err := strconv.Atoi(name)
	p.checkError(err)
	return n
}

func (p *planRun) checkError(err error) {
	if err != nil {
		p.t.Helper()
		p.t.Fatal(err)
	}
}
