package shelf_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/shelf"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/ordering"
	"anabranch.dev/topology/retail/stores"
)

// store is location M in the shipped plan. Stories name tags as A1-5: serials 1 to 5 of the item
// whose GTIN "describe" gives to SKU A.
type store struct {
	*operatortest.Story
	t       *testing.T
	inSight map[string][]event.EpochRead // by fixed reader
}

func newStore(t *testing.T, groups int) *store {
	suite := storytest.NewSuite(storytest.BuildPlan(t, &stores.Feature{}), groups)
	here := map[string]string{"location": "M"}
	maps.Copy(suite.Verbs, map[string]operatortest.Verb{
		"count":   {Type: "stock.counted", Defaults: here},
		"receive": {Type: "stock.received", Defaults: here},
		"adjust":  {Type: "stock.adjusted", Defaults: here},
		"start":   {Type: "count.started", Defaults: here},
		"end":     {Type: "count.ended"},
		"sell":    {Type: "sale.completed", Defaults: map[string]string{"location": "M", "channel": "own_store", "currency": "CNY"}},
		"reader":  {Type: "reader", Defaults: map[string]string{"location": "M", "antenna": "1", "role": "shelf"}},
	})
	suite.Print["stock.alert"] = []string{"kind", "sku", "pool", "expected", "found=", "document", "zone", "home"}
	suite.Print["allocation.decided"], suite.Print["allocation.failed"] = []string{"order", "lines.parts"}, []string{"order"}
	suite.Idles = false
	story, err := operatortest.NewStory(suite)
	checkError(t, err)
	return &store{story, t, map[string][]event.EpochRead{}}
}

func checkError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (s *store) sendEvent(name string, e state.Visitable) string {
	effects, err := s.Rig.Tell(name, e, operatortest.Envelope{})
	checkError(s.t, err)
	return s.Print(effects)
}

func (s *store) stepClock(d state.Time) string {
	effects, err := s.Step(d)
	checkError(s.t, err)
	return s.Print(effects)
}

func askStage[A any](s *store, stage, query, key string, q state.Visitable) *A {
	answer, err := s.Query(stage, query, key, q)
	checkError(s.t, err)
	a, ok := any(answer).(*A)
	if !ok {
		s.t.Fatalf("%s %s is not known", query, key)
	}
	return a
}

func makeGTIN(item int) string {
	digits, sum := fmt.Sprintf("00614141%05d", item), 0
	for i, d := range digits {
		sum += int(d-'0') * (3 - i%2*2)
	}
	return fmt.Sprint(digits, (10-sum%10)%10)
}

func makeReads(item, from, to int) (reads []event.EpochRead) {
	for serial := from; serial <= to; serial++ {
		reads = append(reads, event.EpochRead{EPC: fmt.Sprintf("urn:epc:id:sgtin:0614141.%06d.%d", item, serial), Antenna: 1, Count: 1})
	}
	return reads
}

func (s *store) parseTags(d *datadriven.TestData) (reads []event.EpochRead) {
	arg, _ := d.Arg("tags")
	for _, run := range arg.Vals {
		var item, from, to int
		_, err := fmt.Sscanf(run, "%c%d-%d", &item, &from, &to)
		checkError(s.t, err)
		reads = append(reads, makeReads(item, from, to)...)
	}
	return reads
}

func (s *store) runDirective(t *testing.T, d *datadriven.TestData) (out string) {
	get := func(name string) (value string) {
		d.MaybeScanArgs(t, name, &value)
		return value
	}
	switch d.Cmd {
	case "describe":
		p := &event.Product{SKU: get("sku"), GTIN: makeGTIN(int(get("sku")[0]))[1:], Category: get("category")}
		if d.HasArg("zone") {
			p.Attributes = []event.Attribute{{Name: inventory.AttributeZone, Value: get("zone")}}
		}
		if d.HasArg("part") {
			p.Parts = []event.BundlePart{{SKU: get("part"), Quantity: 1}}
		}
		return s.sendEvent("product", p)
	case "policy":
		p := event.DefaultStockPolicy()
		d.MaybeScanArgs(t, "book", &p.Shelves.Book)
		d.MaybeScanArgs(t, "tagged", &p.Shelves.Tagged)
		p.Shelves.BookLocations, p.Shelves.UntaggedCategories = strings.Fields(get("at")), strings.Fields(get("untagged"))
		p.Shelves.PromiseMissing = d.HasArg("promise_missing")
		return s.sendEvent("policy.published", &event.PolicyPublished{Name: "stock", Stock: p})
	case "scan":
		return s.sendEvent("tags.read", &event.TagsRead{Reader: "H" + get("by"), Session: get("session"), Zone: get("zone"), Reads: s.parseTags(d)})
	case "see":
		s.inSight[get("reader")] = s.parseTags(d)
		return ""
	case "wait":
		span, err := time.ParseDuration(d.CmdArgs[0].Key)
		checkError(t, err)
		return s.runReaders(state.Time(span.Microseconds()))
	case "stock":
		for _, p := range askStage[inventory.StockAnswer](s, ordering.StageInventory, "stock", get("sku"), &inventory.StockQuestion{}).Places {
			out += fmt.Sprintf("%s on_hand=%d missing=%d atp=%d confidence=%s\n", p.Pool, p.OnHand, p.Missing, p.ATP, p.Confidence)
		}
		return out
	case "walk":
		return formatDifferences(&askStage[shelf.ShelfAnswer](s, stores.StageShelf, "shelf", "M", &shelf.Question{Differences: true, Zone: get("zone")}).Page)
	case "result":
		a := askStage[shelf.CountAnswer](s, stores.StageCount, "count", get("session"), &shelf.Question{Differences: true})
		return operatortest.Print(&a.Count, "status", "tags", "unidentified", "outside", "late", "booked", "skipped") + "\n" + formatDifferences(&a.Page)
	}
	out, err := s.Tell(d)
	checkError(t, err)
	return out
}

// runReaders has each fixed reader report what is in its sight, once a second.
func (s *store) runReaders(span state.Time) (out string) {
	for range span / state.Second {
		for _, reader := range slices.Sorted(maps.Keys(s.inSight)) {
			out += s.sendEvent("tags.read", &event.TagsRead{Reader: reader, Reads: s.inSight[reader]})
		}
		out += s.stepClock(state.Second)
	}
	return out
}

func formatDifferences(p *shelf.Page) (out string) {
	for i := range p.Differences {
		out += operatortest.Print(&p.Differences[i], "zone", "kind", "sku", "pool", "units", "home") + "\n"
	}
	return out
}

func TestStories(t *testing.T) {
	for _, groups := range []int{1, 3} {
		t.Run(fmt.Sprintf("%d groups", groups), func(t *testing.T) {
			datadriven.Walk(t, "testdata/stories", func(t *testing.T, path string) {
				datadriven.RunTest(t, path, newStore(t, groups).runDirective)
			})
		})
	}
}
