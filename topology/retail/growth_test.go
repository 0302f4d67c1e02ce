package retail_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// A growingThing is something of which a cluster can come to store very many.
type growingThing struct {
	name   string
	step   int    // how many fill one step of the work that deals with them
	table  string // the name of a table that has a row for each, up to its limit
	setup  string // directives before the first one is added
	add    string // directives that add one; "#" stands for its number
	probes string // further directives that touch them, besides those of testdata/growth/probes
}

var growingThings = []growingThing{
	{name: "dead letters", step: 65, table: "letter", add: "ping device=stranger-# beacon.uuid=unknown"},
	{name: "backorders", step: 257, table: "backorders", setup: "count sku=HAT location=A quantity=0\nstock.ordered sku=HAT location=A quantity=100000 supplier_order=first arrives=+9d",
		add: "place order=O# channel=own_online backorder pickup.location=A sku=HAT line=1 quantity=1 unit_price=50"},
	{name: "open claims", step: 513, table: "claims",
		setup: "location location=A kind=store lat=30 lon=120 takes_returns daily_capacity=1000000\ncount sku=HAT location=A quantity=1000000",
		add:   "place order=O# channel=own_online sku=HAT line=1 quantity=1 unit_price=50",
		probes: "ship order=O1 document=grown-1\norder.cancelled order=O2 document=grown-2\nreject order=O3 location=A document=grown-3\n" +
			"count sku=HAT location=A quantity=400"},
	{name: "receipts", step: 100, table: "cases", add: "sell receipt=R# location=A ANN sku=HAT line=1 quantity=1 unit_price=50"},
	{name: "contacts that wait", step: 200, table: "tickets", add: "chat case=C# customer.type=phone customer.value=P#"},
	{name: "contacts of a customer", step: 256, table: "tickets", add: "chat case=C# ANN"},
	{name: "coupons of a campaign", step: 64, table: "holdings", add: "coupon.claimed campaign=K customer.type=phone customer.value=P#"},
	{name: "coupons of a customer", step: 100, table: "holdings", add: "campaign campaign=K# budget=5 coupons\ncoupon.claimed campaign=K# ANN"},
	{name: "SKUs of a customer", step: 70, table: "cases", // a profile knows 2,240
		add: "view sku=V# ANN\nsell receipt=R# location=A ANN" + listNewSKUs(32)},
	{name: "stock movements", step: 512, table: "movements", add: "receive sku=HAT location=B quantity=1 document=D#\nclock +1ms"},
	{name: "transfers", step: 2_048, table: "transfers", add: "stock.transferred sku=HAT location=B to=A quantity=1 document=D# arrives=+3d"},
	{name: "supplier orders", step: 2_048, table: "supplier_orders", add: "stock.ordered sku=HAT location=A quantity=1 supplier_order=P# arrives=+3d"},
	{name: "reminders of an SKU", step: 200, table: "watchers", // two batches, since a timer sends the second
		add:    "consent type=phone value=P#\nask sku=HAT location=A customer.type=phone customer.value=P#",
		probes: "subject.erased type=phone value=P1\nreceive sku=HAT location=A quantity=1 document=grown-1\nclock +2h"},
	{name: "agents", step: 64, table: "agents", add: "agent staff=B#"},
}

// listNewSKUs returns the lines of a receipt whose SKUs no other has.
func listNewSKUs(count int) (lines string) {
	for n := 1; n <= count; n++ {
		lines += fmt.Sprintf("\n  sku=S#-%d line=%[1]d quantity=1 unit_price=50", n)
	}
	return lines
}

// No event's work grows with what is stored: with a hundred times as many of a thing, adding one and every type of input
// cause at most twice the work in any one message or step.
func TestWorkDoesNotGrowWithWhatIsStored(t *testing.T) {
	tier.Require(t, tier.Full) // a million events
	for _, thing := range growingThings {
		t.Run(thing.name, func(t *testing.T) {
			t.Parallel()
			few, fewRows := measureProbes(t, thing, thing.step)
			many, manyRows := measureProbes(t, thing, 100*thing.step)
			if manyRows <= 5*fewRows { // not a hundred times, because some have a limit
				t.Errorf("the table %s grew from %d to only %d rows", thing.table, fewRows, manyRows)
			}
			for i, small := range few {
				double := core.Work{Calls: 2 * small.Calls, Rows: 2 * small.Rows, Bytes: 2 * small.Bytes}
				if large := many[i]; large.Exceeds(double) {
					t.Errorf("%s: %s with %d, and %s with %d (%s at stage %s)", small.probe, small.Work, thing.step, large.Work, 100*thing.step, large.Type, large.Stage)
				}
			}
		})
	}
}

// A probe that the door refuses would measure nothing.
func TestProbesApplyEveryTypeOfInput(t *testing.T) {
	s := openGrowthShop(t)
	probed := map[string]bool{operators.TypeImportClock: true, event.TypeCaptureJob: true} // these two name nothing of a shop
	s.Through = func(e *operators.Event) error {
		probed[e.Type] = true
		return nil
	}
	s.Emitted = func(r *operators.Record) {
		// The shop has no proposal or alert yet. Answers to them are refused only after a search or a wait.
		if l := operatortest.DeadLetterOf(r); l != nil && l.Code != "proposal_unknown" && l.Code != "alert_unknown" {
			t.Errorf("%s failed at stage %s with %s %v", l.Type, l.Stage, l.Code, l.Fields)
		}
	}
	s.runProbes(readGrowthFile(t, "probes"))
	plan := planWith(t, nil)
	for _, in := range plan.Inputs {
		if !probed[in.Type] {
			t.Errorf("testdata/growth/probes has no %s", in.Type)
		}
	}
}

// probeWork is the most work in one message or step that followed from a probe.
type probeWork struct {
	probe string
	core.Peak
}

func measureProbes(t *testing.T, thing growingThing, count int) (work []probeWork, rows int) {
	s := openGrowthShop(t)
	s.tellAll(thing.setup)
	for i := range count {
		s.tellAll(strings.ReplaceAll(thing.add, "#", fmt.Sprint(i)))
	}
	s.tellAll("clock +1m") // the walk of the shop's segments ends
	rows = s.countRows(thing.table)
	oneMore := strings.ReplaceAll(thing.add, "#", "more")
	return s.runProbes(oneMore + "\n" + thing.probes + "\n" + readGrowthFile(t, "probes")), rows
}

// growthShop is a story that fails its test at the first error, which includes work above the budget.
type growthShop struct {
	*operatortest.Story
	t *testing.T
}

func openGrowthShop(t *testing.T) *growthShop {
	story, err := newStory(1, false)
	if err != nil {
		t.Fatal(err)
	}
	s := &growthShop{story, t}
	scores, worklists, stock := event.DefaultScoresPolicy(), event.DefaultWorklistsPolicy(), event.DefaultStockPolicy()
	scores.Enabled, worklists.Enabled, worklists.Currency = true, true, "CNY"
	stock.EPCIS.Sources = []string{"story"}
	for _, policy := range []*event.PolicyPublished{{Name: "scores", Scores: scores}, {Name: "worklists", Worklists: worklists}, {Name: "stock", Stock: stock}} {
		if _, err := s.Rig.Tell("policy.published", policy, operatortest.Envelope{}); err != nil {
			t.Fatal(err)
		}
	}
	s.tellAll(readGrowthFile(t, "shop"))
	return s
}

func (s *growthShop) tellAll(text string) {
	for _, d := range parseDirectives(s.t, text) {
		s.tellOne(d)
	}
}

func (s *growthShop) tellOne(d *datadriven.TestData) {
	if _, err := s.Tell(d); err != nil {
		s.t.Fatalf("%s: %v", d.Pos, err)
	}
}

// countRows counts the stored rows of all tables with a name.
func (s *growthShop) countRows(table string) (rows int) {
	isNamed := map[state.TableID]bool{}
	for _, t := range core.Tables(planWith(s.t, nil)) {
		isNamed[t.ID] = t.Name == table
	}
	err := s.Rig.Stored(func(row state.StoredRow) {
		if isNamed[row.Table] {
			rows++
		}
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return rows
}

// letStepsRun gives work that goes on in steps the time to end.
func (s *growthShop) letStepsRun() {
	if _, err := s.Step(3 * state.Second); err != nil {
		s.t.Fatal(err)
	}
	if err := s.Peak.CheckBudget(); err != nil {
		s.t.Fatal(err)
	}
}

func (s *growthShop) runProbes(text string) (work []probeWork) {
	for _, d := range parseDirectives(s.t, text) {
		s.tellOne(d)
		s.letStepsRun()
		work = append(work, probeWork{d.Pos, s.Peak})
	}
	return work
}

func readGrowthFile(t *testing.T, name string) string {
	text, err := os.ReadFile("testdata/growth/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// parseDirectives reads directives without expected results, one a line. Indented lines are the items of the one above.
func parseDirectives(t *testing.T, text string) (directives []*datadriven.TestData) {
	for line := range strings.Lines(text) {
		switch trimmed := strings.TrimSpace(line); {
		case trimmed == "" || trimmed[0] == '#':
		case line[0] == ' ':
			directives[len(directives)-1].Input += trimmed + "\n"
		default:
			command, args, err := datadriven.ParseLine(strings.ReplaceAll(trimmed, "ANN", "customer.type=loyalty customer.value=ann"))
			if err != nil {
				t.Fatalf("%s: %v", trimmed, err)
			}
			directives = append(directives, &datadriven.TestData{Pos: trimmed, Cmd: command, CmdArgs: args})
		}
	}
	return directives
}
